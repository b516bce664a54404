#include "tools/keyledger/apply/documents.hpp"

#include <yaml.h>

#include <algorithm>
#include <map>
#include <new>
#include <set>
#include <stdexcept>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

// Bounds the memory of all values, including the copies that aliases make.
constexpr std::size_t expanded_bytes_max = std::size_t{128} << 20;
// Leaves room for the section and the list around a request's body.
constexpr std::size_t source_depth_max = json_depth_max + 2;

struct SourceMistake : std::runtime_error {
    SourceMistake(std::size_t at, const std::string& what) : std::runtime_error(what), line(at) {}
    std::size_t line;
};

bool ends_line(std::string_view text, std::size_t at) {
    return text[at] == '\n' || (text[at] == '\r' && text.substr(at, 2) != "\r\n");
}

std::size_t line_of_offset(std::string_view text, std::size_t offset) {
    std::size_t line = 1;
    for (std::size_t at = 0; at < std::min(offset, text.size()); ++at)
        line += ends_line(text, at) ? 1 : 0;
    return line;
}

void require_unique_fields(const JsonValue& object, const SourceLines& lines) {
    std::map<std::string_view, std::size_t> seen;
    for (std::size_t i = 0; i < object.items.size(); ++i) {
        const auto [first, is_new] = seen.emplace(object.items[i].name, lines.items[i].line);
        if (!is_new)
            throw SourceMistake(lines.items[i].line, "this field is already set in line " +
                                                         std::to_string(first->second));
    }
}

// Finds the lines of a valid JSON text, whose parser doesn't report them.
class JsonLineFinder {
public:
    explicit JsonLineFinder(std::string_view text) : text_(text) {}

    SourceLines lines_of(const JsonValue& value) {
        skip_token();
        SourceLines lines{line_};
        for (const JsonValue& item : value.items) {
            if (value.kind == JsonKind::object) skip_token();
            lines.items.push_back(lines_of(item));
        }
        if (value.kind == JsonKind::object) require_unique_fields(value, lines);
        return lines;
    }

private:
    void skip_token() {
        constexpr std::string_view between = " \t\r\n,:]}";
        for (; between.find(text_.at(at_)) != between.npos; ++at_)
            line_ += ends_line(text_, at_) ? 1 : 0;
        const char first = text_[at_++];
        if (first == '"') {
            while (text_.at(at_) != '"') at_ += text_[at_] == '\\' ? 2 : 1;
            ++at_;
        } else if (first != '[' && first != '{') {
            at_ = text_.find_first_of(between, at_);
        }
    }

    std::string_view text_;
    std::size_t at_ = 0, line_ = 1;
};

std::string from_yaml(const yaml_char_t* text) {
    return text ? reinterpret_cast<const char*>(text) : "";
}

JsonValue unquoted_value(JsonValue value) {
    const std::string& text = value.text;
    if (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL")
        return {};
    const bool is_true = text == "true" || text == "True" || text == "TRUE";
    if (is_true || text == "false" || text == "False" || text == "FALSE")
        return {JsonKind::boolean, is_true, {}, {}, {}};
    if (text.find_first_not_of("0123456789+-.eE") == text.npos && parse_answer(text))
        value.kind = JsonKind::number;
    return value;
}

void append_source(SourceValue& parent, SourceValue item) {
    parent.value.items.push_back(std::move(item.value));
    parent.lines.items.push_back(std::move(item.lines));
}

// Implements `<<`: the mapping's own fields win, and then those of earlier sources.
void merge_sources(SourceValue& mapping, const std::vector<SourceValue>& sources) {
    std::set<std::string> names;
    for (const JsonValue& member : mapping.value.items) names.insert(member.name);
    for (const SourceValue& source : sources) {
        if (source.value.kind != JsonKind::object)
            throw SourceMistake(source.lines.line, "`<<` needs a mapping, or a list of mappings");
        for (std::size_t i = 0; i < source.value.items.size(); ++i)
            if (names.insert(source.value.items[i].name).second)
                append_source(mapping, source.item(i));
    }
}

class YamlReader {
public:
    explicit YamlReader(std::string_view text) : text_(text) {
        if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
        yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(text.data()),
                                     text.size());
    }
    YamlReader(const YamlReader&) = delete;
    YamlReader& operator=(const YamlReader&) = delete;
    ~YamlReader() {
        yaml_event_delete(&event_);
        yaml_parser_delete(&parser_);
    }

    std::vector<SourceValue> documents() {
        std::vector<SourceValue> all;
        while (next() != YAML_STREAM_END_EVENT) {
            if (event_.type != YAML_DOCUMENT_START_EVENT) continue;
            anchors_.clear();
            next();
            all.push_back(node(0));
        }
        return all;
    }

private:
    std::size_t line() const { return event_.start_mark.line + 1; }

    yaml_event_type_t next() {
        yaml_event_delete(&event_);
        if (yaml_parser_parse(&parser_, &event_) != 0) return event_.type;
        if (!parser_.problem) throw std::bad_alloc();
        std::string what = parser_.problem;
        if (parser_.error == YAML_READER_ERROR)
            throw SourceMistake(line_of_offset(text_, parser_.problem_offset), what);
        if (parser_.context)
            what += std::string(" ") + parser_.context + " from line " +
                    std::to_string(parser_.context_mark.line + 1);
        if (text_.find("\n\t") != text_.npos) what += "; YAML can't be indented with tabs";
        if (text_.find("\u00a0") != text_.npos) what += "; the file has no-break spaces";
        if (text_.starts_with("```")) what += "; remove the Markdown fence";
        if (text_.starts_with("//") || text_.find("// ") != text_.npos)
            what += "; comments begin with #, not //";
        throw SourceMistake(parser_.problem_mark.line + 1, what);
    }

    void charge(const JsonValue& value, std::size_t depth) {
        bytes_ += sizeof(SourceValue) + value.text.size() + value.name.size();
        if (bytes_ > expanded_bytes_max)
            throw SourceMistake(line(), "the file is too large once its aliases are expanded");
        if (depth > source_depth_max) throw SourceMistake(line(), "the file is nested too deeply");
        for (const JsonValue& item : value.items) charge(item, depth + 1);
    }

    void require_tag(const yaml_char_t* tag, std::string_view usual) const {
        if (tag && from_yaml(tag) != usual)
            throw SourceMistake(line(), "tags are not supported; quote a text that begins with !");
    }

    JsonValue scalar_text() const {
        const auto& scalar = event_.data.scalar;
        require_tag(scalar.tag, YAML_STR_TAG);
        return {JsonKind::string,
                false,
                {reinterpret_cast<const char*>(scalar.value), scalar.length},
                {},
                {}};
    }

    // An anchor counts only once its value is complete, so no value can contain itself.
    SourceValue alias(std::size_t depth) {
        const auto found = anchors_.find(from_yaml(event_.data.alias.anchor));
        if (found == anchors_.end())
            throw SourceMistake(
                line(), "this alias has no anchor before it; quote a text that begins with *");
        charge(found->second.value, depth);
        return {found->second.value,
                {line(), found->second.lines.items, found->second.lines.is_blank}};
    }

    void read_mapping(SourceValue& mapping, std::size_t depth) {
        mapping.value.kind = JsonKind::object;
        std::vector<SourceValue> sources;
        while (next() != YAML_MAPPING_END_EVENT) {
            if (event_.type != YAML_SCALAR_EVENT)
                throw SourceMistake(line(), "a field's name must be a text");
            const std::size_t name_line = line();
            std::string name = scalar_text().text;
            const bool merges = name == "<<" && event_.data.scalar.plain_implicit != 0;
            if (merges && !sources.empty())
                throw SourceMistake(line(), "`<<` is given twice; give it a list");
            // YAML reads the placeholder {code} as a mapping, whose one field lacks even a colon.
            const std::size_t name_end = event_.end_mark.index;
            if (next() == YAML_SCALAR_EVENT && event_.end_mark.index == name_end)
                throw SourceMistake(
                    name_line, "this field has no value; quote a text that has braces or commas");
            SourceValue member = node(depth + 1);
            member.value.name = std::move(name);
            member.lines.line = name_line;
            if (!merges) {
                append_source(mapping, std::move(member));
            } else if (member.value.kind != JsonKind::array) {
                sources.push_back(std::move(member));
            } else {
                for (std::size_t i = 0; i < member.value.items.size(); ++i)
                    sources.push_back(member.item(i));
            }
        }
        require_unique_fields(mapping.value, mapping.lines);
        if (!sources.empty()) merge_sources(mapping, sources);
    }

    SourceValue node(std::size_t depth) {
        if (event_.type == YAML_ALIAS_EVENT) return alias(depth);
        SourceValue read{.lines = {line()}};
        charge(read.value, depth);
        std::string anchor;
        if (event_.type == YAML_SCALAR_EVENT) {
            anchor = from_yaml(event_.data.scalar.anchor);
            read.value = event_.data.scalar.plain_implicit != 0 ? unquoted_value(scalar_text())
                                                                : scalar_text();
            read.lines.is_blank =
                read.value.kind == JsonKind::null && event_.data.scalar.length == 0;
        } else if (event_.type == YAML_SEQUENCE_START_EVENT) {
            anchor = from_yaml(event_.data.sequence_start.anchor);
            require_tag(event_.data.sequence_start.tag, YAML_SEQ_TAG);
            read.value.kind = JsonKind::array;
            while (next() != YAML_SEQUENCE_END_EVENT) append_source(read, node(depth + 1));
        } else if (event_.type == YAML_MAPPING_START_EVENT) {
            anchor = from_yaml(event_.data.mapping_start.anchor);
            require_tag(event_.data.mapping_start.tag, YAML_MAP_TAG);
            read_mapping(read, depth);
        } else {
            throw SourceMistake(line(), "a value is missing");
        }
        if (!anchor.empty()) {
            charge(read.value, depth);
            anchors_[anchor] = read;
        }
        return read;
    }

    std::string_view text_;
    yaml_parser_t parser_{};
    yaml_event_t event_{};
    std::map<std::string, SourceValue> anchors_;
    std::size_t bytes_ = 0;
};

}  // namespace

Result<std::vector<SourceValue>, std::string> read_documents(std::string_view text) {
    if (text.empty()) return {};
    try {
        // libyaml refuses some valid JSON, such as the escaped surrogate pairs of an emoji.
        FaultList faults;
        if (const std::optional<JsonValue> json = parse_json(text, faults))
            return std::vector{SourceValue{*json, JsonLineFinder(text).lines_of(*json)}};
        return YamlReader(text).documents();
    } catch (const SourceMistake& mistake) {
        return std::to_string(mistake.line) + ": " + mistake.what();
    }
}

}}  // namespace keyledger::tools

#include "tools/keyledger/apply/entry_values.hpp"

#include "http/text/plain_words.hpp"
#include "http/text/written_time.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/values/token_text.hpp"
#include "tools/keyledger/commands/webhook_headers.hpp"
#include "tools/keyledger/input/placeholder.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

LimitForm limit_form_of(std::string_view field) {
    return field == "quota" ? LimitForm::quota : LimitForm::rate;
}

Result<JsonValue, std::string> entry_number(const std::string& text) {
    if (text.starts_with('0') && text.find_first_of("0123456789", 1) == 1)
        return "has a leading zero, which some programs read as octal";
    return json_number(TRY(written_number(text)));
}

// What no reader knows is left for the API's rules to refuse.
Result<JsonValue, std::string> entry_value(const JsonValue& field, const JsonValue& parent) {
    const std::string &name = field.name, &text = field.text;
    if (name == "overdraft" && text.ends_with('%')) {
        const auto limit = std::ranges::find(parent.items, "limit", &JsonValue::name);
        const auto whole = written_number(limit == parent.items.end() ? "" : limit->text);
        return json_number(TRY(written_overdraft(text, whole ? *whole : 0)));
    }
    if (name == "overage" && plain_word(text) == "unlimited") return json_text("unlimited");
    if (is_one_of(" limit overdraft overage ", name)) return entry_number(text);
    if (is_one_of(" quota rateLimit keyRateLimit ", name))
        return written_limit(text, limit_form_of(name));
    if (name == "window" && parent.find("meter")) return written_named_window(text, parent);
    if (name == "window") return written_window(text, limit_form_of(parent.name)).value_or(field);
    if (is_one_of(" lease requireCustomer ", name)) {
        const std::optional<bool> truth = written_truth(text);
        return truth ? JsonValue{JsonKind::boolean, *truth, {}, {}, {}} : field;
    }
    if (field.kind != JsonKind::string) return field;
    if (name == "anchor") return written_time(text);
    if (name == "defaultPlan") return json_text(written_plan(text));
    // As a duration, 0 could also mean at once.
    const bool may_be_never = is_one_of(" maxKeyLifetime suspendUnusedAfter ", name);
    return may_be_never && !text.starts_with('0') && says_never(text) ? JsonValue{} : field;
}

class EntryReader {
public:
    EntryReader(const ConfigKind& kind, ConfigEntry& entry) : kind_(kind), entry_(entry) {}

    std::vector<std::string> read() {
        // The other kinds have no limits, but fields that the user names, such as headers.
        read_items(entry_.source.value, entry_.source.lines, "",
                   &kind_ == &workspace_kind || &kind_ == &plan_kind);
        for (JsonValue& field : entry_.source.value.items)
            if (&kind_ == &plan_kind && field.name == "slug") field.text = written_plan(field.text);
        return std::move(mistakes_);
    }

private:
    void read_items(JsonValue& parent, SourceLines& lines, const std::string& path, bool is_typed) {
        for (std::size_t i = 0; i < parent.items.size(); ++i) {
            JsonValue& item = parent.items[i];
            const std::string pointer =
                path + "/" + (parent.kind == JsonKind::array ? std::to_string(i) : item.name);
            if (lines.items[i].is_blank && path == "/meters")
                item.kind = JsonKind::object;  // most meters have only a name
            else if (lines.items[i].is_blank)
                entry_.blanks.push_back(pointer);
            read_items(item, lines.items[i], pointer,
                       is_typed && !is_one_of(" /errors /portal ", pointer));
            if (has_placeholder(item.text)) {
                note_placeholder(pointer, item.name);
            } else if (path == "/headers" &&
                       (lacks_bearer_token(item.text) || plain_word(item.text) == "basic")) {
                doubt(pointer, "The credential after the scheme is missing.");
            } else if (is_typed && !item.text.empty()) {
                replace(item, entry_value(item, parent), pointer);
                lines.items[i].items.resize(item.items.size(), {.line = lines.items[i].line});
            }
            if (const JsonValue* length = is_typed ? minutes_like_months(item) : nullptr)
                doubt(length == &item ? pointer : pointer + "/window",
                      "The unit m means minutes. Write months as days, such as 180d, or minutes "
                      "as seconds.");
        }
    }

    void replace(JsonValue& item, Result<JsonValue, std::string> value,
                 const std::string& pointer) {
        if (!value)
            return mistakes_.push_back(entry_.place(pointer) + ": This " + value.error() + ".");
        value->name = item.name;
        item = std::move(*value);
    }

    // Only a text for people may mean it literally. Elsewhere it would replace a secret, or become
    // the name of a group that anybody can guess.
    void note_placeholder(const std::string& pointer, std::string_view field) {
        if (is_one_of(" name description label ", field) || pointer.starts_with("/errors/"))
            return print_error(entry_.place(pointer) + placeholder_warning);
        doubt(pointer, &kind_ == &webhook_kind
                           ? "Variables are not expanded. Put a secret into `urlFile`, "
                             "`headersFile` or `basicAuthFile`."
                           : "Variables are not expanded. Write the value.");
    }

    void doubt(const std::string& pointer, const char* what) {
        entry_.doubts.push_back(entry_.place(pointer) + ": " + what);
    }

    const ConfigKind& kind_;
    ConfigEntry& entry_;
    std::vector<std::string> mistakes_;
};

}  // namespace

JsonValue* minutes_like_months(JsonValue& field) {
    JsonValue* length = field.name == "maxKeyLifetime" ? &field : nullptr;
    for (JsonValue& member : field.items)
        if (field.name == "quota" && member.name == "window") length = &member;
    return length && may_mean_months(length->text) ? length : nullptr;
}

std::vector<std::string> read_entry_values(const ConfigKind& kind, ConfigEntry& entry) {
    return EntryReader(kind, entry).read();
}

}}  // namespace keyledger::tools

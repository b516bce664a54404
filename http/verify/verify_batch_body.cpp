#include "http/verify/verify_batch_body.hpp"

#include "http/json/json_document.hpp"
#include "http/requests/field_reader.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Finds where JSON values begin and end, without validating them.
class ValueScanner {
public:
    explicit ValueScanner(std::string_view text) : text_(text) {}

    bool is_at_end() {
        skip_blanks();
        return at_ == text_.size();
    }

    bool take(char wanted) {
        if (is_at_end() || text_[at_] != wanted) return false;
        ++at_;
        return true;
    }

    // Returns an empty text if no whole value follows.
    std::string_view take_value() {
        if (is_at_end()) return {};
        const std::size_t begin = at_;
        const char first = text_[at_];
        if (first == '"') {
            if (!skip_string()) return {};
        } else if (first == '{' || first == '[') {
            if (!skip_nested()) return {};
        } else {
            at_ = std::min(text_.find_first_of(",:\"{}[] \t\r\n", at_), text_.size());
        }
        return text_.substr(begin, at_ - begin);
    }

private:
    void skip_blanks() {
        const auto is_blank = [](char c) {
            return c == ' ' || c == '\n' || c == '\r' || c == '\t';
        };
        while (at_ < text_.size() && is_blank(text_[at_])) ++at_;
    }

    bool skip_string() {
        for (std::size_t end = text_.find('"', at_ + 1); end != std::string_view::npos;
             end = text_.find('"', end + 1)) {
            std::size_t backslashes = 0;
            while (text_[end - 1 - backslashes] == '\\') ++backslashes;
            if (backslashes % 2 == 1) continue;
            at_ = end + 1;
            return true;
        }
        return false;
    }

    bool skip_nested() {
        for (std::size_t depth = 0; at_ < text_.size();) {
            const char next = text_[at_];
            if (next == '"') {
                if (!skip_string()) return false;
                continue;
            }
            ++at_;
            if (next == '{' || next == '[') ++depth;
            if ((next == '}' || next == ']') && --depth == 0) return true;
        }
        return false;
    }

    std::string_view text_;
    std::size_t at_ = 0;
};

// The content of a scanned value, if that is a string. `buffer` holds it if it had escapes.
std::optional<std::string_view> scanned_string(std::string_view value, std::string& buffer) {
    if (!value.starts_with('"')) return {};
    if (value.find('\\') == std::string_view::npos) return value.substr(1, value.size() - 2);
    FaultList faults;
    std::optional<JsonValue> parsed = parse_json(value, faults);
    if (!parsed) return {};
    buffer = std::move(parsed->text);
    return buffer;
}

// The members of an item that stand for headers of a single check.
struct HeaderMember {
    std::string_view name;
    std::optional<std::string> VerifyItem::*value;
};
constexpr std::array<HeaderMember, 4> header_members{
    {{"idempotencyKey", &VerifyItem::idempotency_key},
     {"traceparent", &VerifyItem::traceparent},
     {"paid", &VerifyItem::paid},
     {"receipt", &VerifyItem::receipt}}};

}  // namespace

std::vector<std::string_view> split_verify_batch(std::string_view body) {
    ValueScanner scanner(body);
    std::string buffer;
    if (!scanner.take('{') || scanned_string(scanner.take_value(), buffer) != "checks" ||
        !scanner.take(':') || !scanner.take('['))
        return {};
    std::vector<std::string_view> items;
    do {
        items.push_back(scanner.take_value());
        if (items.back().empty() || items.size() > verify_items_max) return {};
    } while (scanner.take(','));
    if (!scanner.take(']') || !scanner.take('}') || !scanner.is_at_end()) return {};
    return items;
}

std::vector<FieldFault> explain_verify_batch(std::string_view body) {
    const auto parsed = read_body<bool>(body, [](Members& members, bool&) {
        const JsonField checks = members.required("checks");
        checks.items(1, verify_items_max);
    });
    if (!parsed) return parsed.faults();
    return {};
}

std::string_view probable_token(std::string_view item) {
    constexpr std::string_view name = R"("token")";
    const std::size_t at = item.find(name);
    if (at == std::string_view::npos) return {};
    ValueScanner scanner(item.substr(at + name.size()));
    const std::string_view value = scanner.take(':') ? scanner.take_value() : "";
    return value.starts_with('"') ? value.substr(1, value.size() - 2) : "";
}

// A member that stays is copied with the separator before it, unless it is the first that stays.
// Whatever can't be scanned is copied whole, and the reader of checks refuses it.
Result<void, FieldFault> read_verify_item(std::string_view text, VerifyItem& item) {
    for (const HeaderMember& member : header_members) (item.*member.value).reset();
    ValueScanner scanner(text);
    std::string buffer;
    std::array<bool, header_members.size()> seen{};
    const char* previous_end = nullptr;
    bool has_member = false, is_whole = scanner.take('{');
    while (is_whole) {
        const std::string_view name = scanner.take_value();
        const std::optional<std::string_view> plain_name = scanned_string(name, buffer);
        const std::string_view value = plain_name && scanner.take(':') ? scanner.take_value() : "";
        is_whole = !value.empty();
        if (!is_whole) break;
        if (!previous_end) item.body.assign(text.begin(), name.begin());
        const auto* member = std::ranges::find(header_members, *plain_name, &HeaderMember::name);
        if (member == header_members.end()) {
            item.body.append(has_member ? previous_end : name.begin(), value.end());
            has_member = true;
        } else {
            const auto fault = [member](FieldProblem problem) {
                return FieldFault{"/" + std::string(member->name), problem, {}};
            };
            if (std::exchange(seen[static_cast<std::size_t>(member - header_members.begin())],
                              true))
                return fault(FieldProblem::duplicate_member);
            const std::optional<std::string_view> content = scanned_string(value, buffer);
            if (!content && value != "null") return fault(FieldProblem::not_a_string);
            if (content) (item.*member->value).emplace(*content);
        }
        previous_end = value.end();
        if (!scanner.take(',')) break;
    }
    if (is_whole && scanner.take('}') && scanner.is_at_end())
        item.body.append(previous_end, text.end());
    else
        item.body = text;
    return {};
}

}}  // namespace keyledger::http

#include "http/verify/error_dialect.hpp"

#include "http/json/json_document.hpp"
#include "http/responses/messages.hpp"
#include "http/responses/problem.hpp"
#include "ledger/base/json_writer.hpp"

#include <algorithm>
#include <cassert>

namespace keyledger { inline namespace http {
namespace {

constexpr std::array<std::string_view, 5> placeholders{"{status}", "{message}", "{code}", "{name}",
                                                       "{requestId}"};
constexpr std::string_view status_placeholder = placeholders[0];
constexpr std::string_view message_placeholder = placeholders[1];
constexpr std::string_view code_placeholder = placeholders[2];
constexpr std::string_view request_id_placeholder = placeholders[4];

// RFC 9457, for workspaces that have no dialect of their own.
constexpr std::string_view problem_template =
    R"({"type":"urn:keyledger:problem:{code}","title":"{name}","status":"{status}",)"
    R"("detail":"{message}","code":"{code}","requestId":"{requestId}"})";

using BodyPiece = CompiledDialect::Piece;

// What stands for the placeholders but the request id, in their order.
using Fillings = std::array<std::string, 4>;

// The placeholder that `text` begins with, as its place in `placeholders`; else their number.
std::size_t placeholder_at(std::string_view text) {
    const auto* found = std::ranges::find_if(
        placeholders, [&](std::string_view placeholder) { return text.starts_with(placeholder); });
    return static_cast<std::size_t>(found - placeholders.begin());
}

bool has_code_placeholder(const JsonValue& body) {
    if (body.kind == JsonKind::string) return body.text.find(code_placeholder) != std::string::npos;
    return std::ranges::any_of(body.items, has_code_placeholder);
}

// The text as it stands within a JSON string.
std::string escaped(std::string_view text) {
    std::string quoted;
    JsonWriter(quoted).value(text);
    return quoted.substr(1, quoted.size() - 2);
}

bool needs_no_escape(std::string_view text) {
    return std::ranges::all_of(text, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '.' || c == '_' || c == '-';
    });
}

// Writes a template as JSON, filled in.
class Compiler {
public:
    explicit Compiler(const Fillings& fillings) : fillings_(fillings) {}

    void add(const JsonValue& value) {
        switch (value.kind) {
            case JsonKind::string:
                add_string(value.text);
                return;
            case JsonKind::array:
                add_items(value, '[', ']');
                return;
            case JsonKind::object:
                add_items(value, '{', '}');
                return;
            case JsonKind::null:
            case JsonKind::boolean:
            case JsonKind::number:
                append_json(written(), value);
                return;
        }
    }

    std::vector<BodyPiece> pieces() { return std::move(pieces_); }

private:
    std::string& written() { return pieces_.back().text; }

    void leave_gap(BodyPiece::Gap gap) {
        pieces_.back().gap = gap;
        pieces_.emplace_back();
    }

    void add_items(const JsonValue& value, char open, char close) {
        char separator = open;
        for (const JsonValue& item : value.items) {
            written().push_back(separator);
            separator = ',';
            if (value.kind == JsonKind::object) {
                JsonWriter(written()).key(item.name);
            }
            add(item);
        }
        if (value.items.empty()) written().push_back(open);
        written().push_back(close);
    }

    void add_string(std::string_view text) {
        if (text == status_placeholder) {
            written() += fillings_[0];
            return;
        }
        written().push_back('"');
        std::size_t plain = 0;
        for (std::size_t at = 0; at < text.size();) {
            const std::size_t which =
                text[at] == '{' ? placeholder_at(text.substr(at)) : placeholders.size();
            if (which == placeholders.size()) {
                ++at;
                continue;
            }
            written() += escaped(text.substr(plain, at - plain));
            at += placeholders[which].size();
            plain = at;
            if (placeholders[which] == request_id_placeholder)
                leave_gap(BodyPiece::Gap::request_id);
            else if (placeholders[which] == message_placeholder)
                leave_gap(BodyPiece::Gap::message);
            else
                written() += escaped(fillings_[which]);
        }
        written() += escaped(text.substr(plain));
        written().push_back('"');
    }

    const Fillings& fillings_;
    std::vector<BodyPiece> pieces_{1};
};

// Null if the workspace has no text of its own for the outcome.
const std::string* look_up(const std::vector<std::pair<std::string, std::string>>& texts,
                           Outcome outcome) {
    const std::string status = std::to_string(status_of(outcome));
    for (const std::string_view wanted : {to_text(outcome), std::string_view(status)}) {
        const auto found = std::ranges::find(
            texts, wanted, [](const auto& pair) -> std::string_view { return pair.first; });
        if (found != texts.end()) return &found->second;
    }
    return nullptr;
}

// The message is left to each answer.
Fillings fillings_of(const WorkspaceDocument& document, const ErrorDialect* dialect,
                     Outcome outcome) {
    const std::string* name = dialect ? look_up(dialect->names, outcome) : nullptr;
    return {std::to_string(status_of(outcome)), std::string(), std::string(to_text(outcome)),
            name ? *name : std::string(title_of(document.locale, outcome))};
}

}  // namespace

std::size_t count_placeholders(const JsonValue& body) {
    std::size_t count = 0;
    if (body.kind == JsonKind::string) {
        const std::string_view text = body.text;
        for (std::size_t at = text.find('{'); at != std::string_view::npos;
             at = text.find('{', at + 1)) {
            if (placeholder_at(text.substr(at)) < placeholders.size()) ++count;
        }
    }
    for (const JsonValue& item : body.items) count += count_placeholders(item);
    return count;
}

CompiledDialect::CompiledDialect(const WorkspaceDocument& document) : locale_(document.locale) {
    FaultList faults;
    const ErrorDialect* dialect = document.errors ? &*document.errors : nullptr;
    std::optional<JsonValue> body;
    if (dialect) body = parse_json(dialect->body, faults);
    if (!body || !faults.empty()) {
        dialect = nullptr;
        body = parse_json(problem_template, faults);
        assert(body);
    }
    shows_code_ = has_code_placeholder(*body);
    content_type_ = dialect ? dialect->content_type : std::string(problem_content_type);
    for (std::size_t i = 0; i < outcomes_count; ++i) {
        const auto outcome = static_cast<Outcome>(i);
        if (outcome == Outcome::valid) continue;
        const Fillings fillings = fillings_of(document, dialect, outcome);
        Compiler compiler(fillings);
        compiler.add(*body);
        Body& compiled = bodies_[i];
        compiled.pieces = compiler.pieces();
        const std::string* own = dialect ? look_up(dialect->messages, outcome) : nullptr;
        const bool has_message = std::ranges::any_of(
            compiled.pieces, [](const Piece& piece) { return piece.gap == Piece::Gap::message; });
        compiled.names_cause = has_message && !own && (shows_code_ || status_of(outcome) != 401);
        if (const auto cause = compiled.names_cause ? usual_cause(outcome) : std::nullopt)
            compiled.message = escaped(text_of(locale_, *cause));
        else
            compiled.message = escaped(own ? std::string_view(*own) : text_of(locale_, outcome));
    }
}

void CompiledDialect::append_body(std::string& out, Outcome outcome, std::string_view request_id,
                                  const DenialCause* cause) const {
    assert(outcome != Outcome::valid);
    const Body& body = bodies_[static_cast<std::size_t>(outcome)];
    assert(!cause || body.names_cause);
    for (const auto& [text, gap] : body.pieces) {
        out += text;
        if (gap == Piece::Gap::message && cause)
            out += escaped(text_of(locale_, *cause));
        else if (gap == Piece::Gap::message)
            out += body.message;
        else if (gap == Piece::Gap::request_id && needs_no_escape(request_id))
            out += request_id;
        else if (gap == Piece::Gap::request_id)
            out += escaped(request_id);
    }
}

}}  // namespace keyledger::http

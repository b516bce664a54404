#pragma once
// How a denial looks to a workspace's clients: the body that its document describes, made ready
// once so that an answer is a few pieces put together.

#include "http/responses/denial_cause.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/outcome.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct JsonValue;

inline constexpr std::size_t placeholders_max = 32;  // in one template: each can become a long text

// How many placeholders ({status}, {message}, {code}, {name}, {requestId}) stand in the template's
// strings.
std::size_t count_placeholders(const JsonValue& body);

// A value: lives with the workspace that it was made of, and may be read on any thread.
//
// Placeholders are filled in once, in the strings of the parsed template (not in member names),
// which is then written as JSON: no text can break out of its string, and no text that was put in
// is looked at again. "{status}" alone is a number. Messages and names are looked up by code, then
// by status, then in the workspace's locale. Without a dialect (or with one that is no JSON) the
// body is RFC 9457.
class CompiledDialect {
public:
    explicit CompiledDialect(const WorkspaceDocument& document);

    // Lasts as long as this.
    std::string_view content_type() const { return content_type_; }
    // Whether the body tells clients the code of a denial.
    bool shows_code() const { return shows_code_; }
    // Whether the message names the cause. It doesn't if the workspace has its own text, or for a
    // 401 whose code the body hides.
    bool names_cause(Outcome outcome) const {
        return bodies_[static_cast<std::size_t>(outcome)].names_cause;
    }
    // Appends the body of a denial; `outcome` is not `valid`. A cause needs names_cause().
    void append_body(std::string& out, Outcome outcome, std::string_view request_id,
                     const DenialCause* cause = nullptr) const;

    // Finished JSON, and what each answer puts behind it.
    struct Piece {
        enum class Gap : std::uint8_t { none, request_id, message };
        std::string text{};
        Gap gap = Gap::none;
    };

private:
    struct Body {
        std::vector<Piece> pieces;
        std::string message;  // escaped; for a denial without a cause
        bool names_cause = false;
    };

    Locale locale_;
    std::string content_type_;
    bool shows_code_ = false;
    std::array<Body, outcomes_count> bodies_;
};

}}  // namespace keyledger::http

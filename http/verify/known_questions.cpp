#include "http/verify/known_questions.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

namespace keyledger::inline http {
namespace {

constexpr std::size_t bytes_max = 1024;  // of a body that is learnt

// Whether eight characters mean themselves in a JSON string, and are ASCII.
bool are_plain(const char* text) {
    constexpr std::uint64_t each = 0x0101010101010101, high = each * 0x80;
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, text, sizeof bytes);
    // A byte's highest bit is set if any is less than `limit`; which one it is need not be right.
    const auto less = [](std::uint64_t of, std::uint64_t limit) {
        return (of - each * limit) & ~of & high;
    };
    return ((bytes & high) | less(bytes, ' ') | less(bytes ^ each * '"', 1) |
            less(bytes ^ each * '\\', 1)) == 0;
}

// Shorter ones are no tokens of anybody's.
bool is_plain(std::string_view text) {
    constexpr std::size_t step = 8;
    if (text.size() < step) return false;
    for (std::size_t i = 0; i + step <= text.size(); i += step) {
        if (!are_plain(text.data() + i)) return false;
    }
    return are_plain(text.data() + text.size() - step);
}

}  // namespace

bool KnownQuestions::find(std::string_view body, Check& out) const {
    for (const Known& known : known_) {
        if (known.before.empty() || !body.starts_with(known.before)) continue;
        const std::string_view rest = body.substr(known.before.size());
        if (!rest.ends_with(known.behind)) continue;
        const std::string_view token = rest.substr(0, rest.size() - known.behind.size());
        // Else it is another question, of which this one is the beginning and the end.
        if (!is_plain(token)) continue;
        out.token = token;
        out.question = known.question;
        out.cost = known.cost;
        out.durable = known.durable;
        out.wants_answer = known.wants_answer;
        return true;
    }
    return false;
}

void KnownQuestions::learn(std::string_view body, std::size_t token_at, const Check& check) {
    const Question& question = check.question;
    if (body.size() > bytes_max || question.address || question.resource) return;
    if (!question.origin.empty()) return;
    // Else it stands there in other words than its own.
    if (!is_plain(check.token) || !body.substr(token_at).starts_with(check.token)) return;
    Known& known = known_[next_];
    next_ = (next_ + 1) % known_.size();
    known.before = body.substr(0, token_at);
    known.behind = body.substr(token_at + check.token.size());
    known.workspace = question.workspace.value_or("");
    known.environment = question.environment.value_or("");
    known.scopes.assign(question.scopes.begin(), question.scopes.end());
    known.scope_views.assign(known.scopes.begin(), known.scopes.end());
    known.question = question;
    known.cost = check.cost;
    known.durable = check.durable;
    known.wants_answer = check.wants_answer;
    if (question.workspace) known.question.workspace = known.workspace;
    if (question.environment) known.question.environment = known.environment;
    known.question.scopes = known.scope_views;
}

}  // namespace keyledger::inline http

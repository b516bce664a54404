#include "http/verify/known_questions.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t bytes_max = 1024;  // of a body that is learnt

// Signed, so that bytes beyond ASCII are less than a space.
using Characters = signed char __attribute__((vector_size(16)));
constexpr std::size_t token_bytes_min = 8;

// Marks those of sixteen characters that are not ASCII, or don't stand for themselves in JSON.
Characters special_characters(const char* text) {
    Characters block;
    std::memcpy(&block, text, sizeof block);
    return (block < ' ') | (block == '"') | (block == '\\');
}

bool is_plain(std::string_view text) {
    constexpr std::size_t step = sizeof(Characters);
    if (text.size() < step) {
        return text.size() >= token_bytes_min && std::ranges::none_of(text, [](signed char c) {
                   return c < ' ' || c == '"' || c == '\\';
               });
    }
    Characters found = special_characters(text.data() + text.size() - step);
    for (std::size_t i = 0; i + step < text.size(); i += step)
        found |= special_characters(text.data() + i);
    const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(found);
    return (halves[0] | halves[1]) == 0;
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

}}  // namespace keyledger::http

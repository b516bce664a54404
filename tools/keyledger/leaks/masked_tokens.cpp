#include "tools/keyledger/leaks/masked_tokens.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/clock.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

std::string_view why_no_key_matches(std::string_view hint) {
    if (hint.empty()) return "so is its hint, which would name its key; pass the original file";
    if (hint.size() == hint_characters) return "no working key was found by its hint";
    return "no working key was found by the start of its hint (if your key lacks the scope "
           "keys:read, try one that has it)";
}

}  // namespace

Result<void, ExitCode> MaskedTokens::add(const LeakedLine& line) {
    constexpr std::size_t stubs_per_call = 2'000;
    for (const std::string& token : line.minted) {
        if (const auto parts = inspect_token(token)) clear_hints_.emplace(parts->hint);
    }
    for (const DerivedClaims& token : line.derived) {
        Derived& of_key = derived_[token.key];
        of_key.lines.add(line.number);
        of_key.last_expiry = std::max(of_key.last_expiry, token.expires_at);
    }
    for (const TokenStub& stub : line.stubs) {
        const std::string text = stub.lead + stub.hint + (stub.is_masked ? "..." : "_");
        if (!masked_.contains(text)) waiting_.try_emplace(text, Masked{line.number, stub.hint});
        if (waiting_.size() < stubs_per_call) continue;
        TRY(ask_about_waiting());
    }
    return {};
}

Result<void, ExitCode> MaskedTokens::ask_about_waiting() {
    if (waiting_.empty()) return {};
    std::vector<std::string> texts;
    texts.reserve(waiting_.size());
    for (const auto& entry : waiting_) texts.push_back(entry.first);
    std::vector<JsonValue> answers;
    TRY(ask_(texts, answers));
    for (std::size_t i = 0; i < texts.size(); ++i) {
        // Only the server knows that "run_all_tests..." doesn't begin like one of its tokens.
        if (!answers[i].find("candidates")) continue;
        std::string& keys = masked_.insert(waiting_.extract(texts[i])).position->second.keys;
        for (const JsonValue& key : items_at(answers[i], "candidates"))
            keys += (keys.empty() ? "" : ", ") + cell_text(&key);
    }
    waiting_.clear();
    return {};
}

Result<void, ExitCode> MaskedTokens::finish(const Api& api, ScannerReport& report) {
    Result<void, ExitCode> outcome = ask_about_waiting();
    std::vector<std::string> problems = report.finish();
    std::vector<Masked> tokens;
    for (const auto& entry : masked_) {
        if (clear_hints_.contains(entry.second.hint)) continue;
        if (entry.first.starts_with("kl_edge_") && entry.second.keys.empty())
            problems.push_back("line " + std::to_string(entry.second.line) +
                               ": an edge group's token is masked; rotate it if it has leaked");
        else
            tokens.push_back(entry.second);
    }
    std::ranges::stable_sort(tokens, {}, &Masked::line);
    std::map<std::string_view, LineNumbers> unmatched;  // by the reason
    for (const Masked& token : tokens) {
        if (token.keys.empty()) {
            unmatched[why_no_key_matches(token.hint)].add(token.line);
            continue;
        }
        problems.push_back("line " + std::to_string(token.line) +
                           ": a token is masked or cut off; its hint matches " + token.keys);
    }
    for (const auto& [why, lines] : unmatched)
        problems.push_back(lines.text() + ": a token is masked, and " + std::string(why));
    for (const auto& [key, found] : derived_) {
        const std::string what = found.lines.text() + ": a derived token of " + to_text(key);
        if (found.last_expiry <= system_clock().now())
            api.fail(what + " has expired", ExitCode::success);
        else
            problems.push_back(what + " may work until " + to_rfc3339(found.last_expiry) +
                               "; to end it sooner, rotate that key with --grace 0s");
    }
    for (const std::string& problem : problems)
        outcome = api.fail(problem, outcome ? ExitCode::error : outcome.error());
    return outcome;
}

}}  // namespace keyledger::tools

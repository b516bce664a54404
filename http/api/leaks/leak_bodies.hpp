#pragma once
// Reports of leaked tokens, as commands. Nothing of a token is kept but its digest. Pure.

#include "http/api/keys/key_bodies.hpp"
#include "http/json/field_fault.hpp"
#include "ledger/values/token_finder.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t leak_source_characters_max = 200;
inline constexpr std::size_t leak_place_characters_max = 2000;

// Of a token as a check would look it up; nothing if no key has it.
std::optional<Digest> known_digest(std::string_view token, const TokenLookup& lookup);

// "leak reported by SOURCE: PLACE", without control characters or tokens, and cut to the length of
// a reason.
std::string leak_reason(std::string_view source, std::string_view place, const TokenLookup& lookup);

// One digest for each item, in their order: the first known token in its text, else the whole text.
// Behind them, all other known tokens of the texts.
struct LeakReport {
    RevokeDigests command;
    bool force = false;
    std::vector<TokenRemains> remains;  // of each item
    FaultList item_faults{};            // reported after the tokens of the other items are revoked
};
Parsed<LeakReport> parse_leak_report(std::string_view body, const TokenLookup& lookup);

struct GithubMatch {
    Digest hash{};  // of the token as it was reported
    std::string type;
    std::optional<Digest> known;
    bool has_good_checksum = false;
    std::string reason;  // of a known one
};
struct GithubReport {
    std::vector<GithubMatch> matches;
    FaultList faults;  // if it isn't one whole array; `matches` has what could be read
};
// A bad item costs no other, and members that GitHub may add one day are ignored.
GithubReport parse_github_report(std::string_view body, const TokenLookup& lookup);

// GitHub's feedback format. An unknown token with a good checksum may be another ledger's, and is
// left out.
std::string github_feedback(const std::vector<GithubMatch>& matches);

}}  // namespace keyledger::http

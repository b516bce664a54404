#pragma once
// Reports of leaked tokens, as commands. Nothing of a token is kept but its digest. Pure.

#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t leak_source_characters_max = 200;
inline constexpr std::size_t leak_place_characters_max = 2000;

// Of a token as a check would look it up; nothing if no key has it.
std::optional<Digest> known_digest(std::string_view token, const KnownDigest& is_known);

// "leak reported by SOURCE: PLACE", without control characters or tokens, and cut to the length of
// a reason.
std::string leak_reason(std::string_view source, std::string_view place,
                        const KnownDigest& is_known);

// One digest for each item, in their order: the first known token in its text, else the whole text.
// Behind them, all other known tokens of the texts.
struct LeakReport {
    RevokeDigests command;
    bool force = false;
};
Parsed<LeakReport> parse_leak_report(std::string_view body, const KnownDigest& is_known);

struct GithubMatch {
    Digest hash{};  // of the token as it was reported
    std::string type;
    std::optional<Digest> known;
    bool has_good_checksum = false;
    std::string reason;  // of a known one
};
// Members that GitHub may add one day are ignored.
Parsed<std::vector<GithubMatch>> parse_github_report(std::string_view body,
                                                     const KnownDigest& is_known);

// GitHub's feedback format. An unknown token with a good checksum may be another ledger's, and is
// left out.
std::string github_feedback(const std::vector<GithubMatch>& matches);

}}  // namespace keyledger::http

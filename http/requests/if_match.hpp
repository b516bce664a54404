#pragma once
// If-Match (RFC 9110, section 13.1.1). Our entity tags are revisions in quotes.

#include "http/wire/message.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

struct IfMatch {
    bool any = true;  // there is no such header, or it says "*"
    // Else one of these. Weak tags and those that we never gave out are left out: they match
    // nothing.
    std::vector<std::uint64_t> revisions;

    bool allows(std::uint64_t revision) const;
    // The revision to hold a change to, where only one can be named: `current` if it is listed.
    // Another one makes the change fail, but for a repeat of a change that was made before.
    std::uint64_t revision_for(std::optional<std::uint64_t> current) const;
};

// Nothing if it is malformed. Several such fields are one list.
std::optional<IfMatch> parse_if_match(const Request& request);

}}  // namespace keyledger::http

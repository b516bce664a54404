#pragma once
// What the columns of an exported table are, and what their cells say about a key's state.

#include "http/text/key_members.hpp"
#include "http/text/plain_words.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

enum class ColumnKind : std::uint8_t {
    unknown,    // a value in it stops the import
    feature,    // the same, but false is no value
    label,      // ignored, unless a value looks like a state, a time, a limit or a permission
    attribute,  // the same, but its name explains numbers, times and truths: "priority"
    harmless,   // it can neither end nor restrict a key
    ignored,    // the user has set it aside
    group,      // the API or tenant of the keys, which must be the same for all
    member,     // of a key, as the API's import has it
    metadata_member,
    // The kinds from here on are combined with each other. A row has one value of each.
    digest,
    token,
    secret,  // its name doesn't say whether it holds digests or tokens
    prefix,  // the first characters of the token
    skips_prefix,
    owner_type,
    other_owner,  // the owner of keys that have none otherwise
    created,      // these four are what the old system says about the key's past
    last_used,
    never_used,
    hint,
    ttl,
    rate,
    rate_window,
    rate_enabled,
    quota,
    quota_window,
    time_zone,
    quota_anchor,
    overdraft,
    remaining,
    used,
    counter,  // of requests: harmless, unless it may be the use of a quota
    budget,   // a quota in dollars
    spend,
    refill_day,
    refilled_at,
    // The kinds from here on say whether the key works.
    ended,     // true, a time or a word, if the key was revoked or suspended: "revoked_at"
    expired,   // the same, but a time there may be one that is to come
    trace,     // has a text if the key ended, or once had: "revoked_by", "revocation_reason"
    working,   // the opposite: "enabled"
    standing,  // a word for the key's state: "status"
};

struct ColumnUse {
    ColumnKind kind = ColumnKind::unknown;
    std::string_view member = {};
    MemberForm form = MemberForm::text;
    // The window of a limit, the resource of scopes, or the name of a member of the metadata.
    std::string detail = {};
    bool is_of_customer = false;  // and not of the key
};

inline bool holds_credential(const ColumnUse& use) {
    return use.kind == ColumnKind::digest || use.kind == ColumnKind::token ||
           use.kind == ColumnKind::secret;
}

constexpr bool tells_past(ColumnKind kind) {
    return kind >= ColumnKind::created && kind <= ColumnKind::hint;
}

// Reads the FIELD of --column FIELD=NAME, such as "owner" or "rateLimit/1m".
std::optional<ColumnUse> parse_import_field(std::string_view field);
std::string field_text(const ColumnUse& use);

// Letter case, accents, blanks and punctuation of the name make no difference.
ColumnUse use_of_column(std::string_view name);

// The same field of a customer, if they have it.
std::optional<ColumnUse> use_for_customer(ColumnUse use);

enum class RowStanding : std::uint8_t { works, ended, unclear };

// Whether the column is of a kind that `standing_of` reads.
constexpr bool says_standing(ColumnKind kind) {
    return kind >= ColumnKind::ended;
}

// What a cell of such a column says.
RowStanding standing_of(ColumnKind kind, std::string_view cell);

}}  // namespace keyledger::http

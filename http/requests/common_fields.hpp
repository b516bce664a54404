#pragma once
// Readers of the values that the bodies of several subjects have. Like those of JsonField, each
// returns nothing for a field without a value.

#include "http/requests/bodies.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/rules/key_fields.hpp"

namespace keyledger { inline namespace http {

std::string read_slug(const JsonField& field);
// The name of an environment, a webhook or the like, as is_name allows it.
std::string read_identifier(const JsonField& field);
std::string read_scope(const JsonField& field);
std::vector<std::string> read_scopes(const JsonField& field, std::size_t least = 0);
std::optional<KeyId> read_key_id(const JsonField& field);
// As tidied() spells it. Older owners may be spelled in any way: compare them as tidied, too.
std::optional<std::string> read_owner(const JsonField& field);
// A date, or an RFC 3339 time that settle_terms() must turn into one.
std::string read_billing_anchor(const JsonField& field);

std::optional<Resource> read_resource(const JsonField& field);
std::optional<RateLimit> read_rate_limit(const JsonField& field);
// The parts of a quota's calendar, in this order. The first returns whether the window is valid.
bool read_quota_window(const JsonField& field, QuotaLimit& quota);
void read_time_zone(const JsonField& field, QuotaLimit& quota);
void read_quota_anchor(const JsonField& field, QuotaLimit& quota);
std::uint64_t read_overage(const JsonField& field);
// Only a plan's can have overage. A customer's own quota is an override.
enum class QuotaOf : std::uint8_t { key, plan };
std::optional<QuotaLimit> read_quota(const JsonField& field, QuotaOf whose = QuotaOf::key);
// Merges the field's members into `current`. A null returns a member to the plan's value, except
// for `window`, where it means a quota that never refills, as in any other quota.
std::optional<QuotaOverride> read_quota_override(const JsonField& field,
                                                 const std::optional<QuotaOverride>& current = {});
// Removes from a patched quota the old time zone and anchor, if its new window can't use them.
void drop_unused_calendar_parts(JsonValue& merged, const JsonValue& patch, const JsonValue& old);

// `revision`: the one that the client has read.
std::optional<std::uint64_t> read_revision(Members& members);
// `reason`, `force` and `refuseWarnings`, which nearly any body may have.
void read_remarks(Members& members, Remarks& remarks);
// The same where all but `reason` are refused as unknown.
void read_unforced_remarks(Members& members, Remarks& remarks);

}}  // namespace keyledger::http

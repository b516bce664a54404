#pragma once
// The parts that keys, workspaces and events have in common, as JSON. What there is none of is
// null; an empty list is [].

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

void write_text_or_null(JsonWriter& writer, std::string_view text);  // empty: null
// The member `beforeImport`, if there is a past.
void write_past(JsonWriter& writer, const std::optional<KeyPast>& past);
void write_texts(JsonWriter& writer, std::span<const std::string> texts);
// The members that the portal's page needs: `texts`, and `maxGrace` and `brand` if they are set.
void write_portal_page(JsonWriter& writer, const PortalSettings& portal);
void write_rate_limit(JsonWriter& writer, const std::optional<RateLimit>& limit);
void write_quota_limit(JsonWriter& writer, const std::optional<QuotaLimit>& limit);
void write_quota_override(JsonWriter& writer, const std::optional<QuotaOverride>& own);
// `limit`, `window` and any `timeZone`, `overdraft` and `anchor`, into an object that is open.
void write_quota_members(JsonWriter& writer, const QuotaLimit& quota);

// Those of `parts` that a complete limit doesn't leave at their defaults, into an open object.
void write_limit_members(JsonWriter& writer, const NamedLimit& limit,
                         unsigned parts = all_limit_parts);
// Each with exactly the parts that it states.
void write_own_limits(JsonWriter& writer, std::span<const OwnLimit> limits);
void write_overage(JsonWriter& writer, std::uint64_t units);
void write_meter_amounts(JsonWriter& writer, const MeterAmounts& amounts);

// `name`, `rateLimit`, `quota` and any other terms that it has, into an object that is open.
void write_plan_terms(JsonWriter& writer, const PlanTerms& terms);
// Only its `scopes` and `namedLimits`, if it has any.
void write_newer_plan_terms(JsonWriter& writer, const PlanTerms& terms);

// Writes the fields in the set `which` into an open object, in the order of Setting.
template <class Text>
void write_settings(JsonWriter& writer, const BasicKeySettings<Text>& settings,
                    std::uint32_t which);

// The members of a workspace document, into an object that is open: all of them, or only those in
// which it differs from `other`.
void write_workspace_members(JsonWriter& writer, const WorkspaceDocument& document,
                             const WorkspaceDocument* other = nullptr);

}}  // namespace keyledger::projections

#include "ledger/values/outcome.hpp"

#include "ledger/base/enum_table.hpp"

namespace keyledger { inline namespace ledger {
namespace {

struct OutcomeCode {
    Outcome value;
    std::string_view code;
    int status;
};

constexpr auto outcome_codes = std::to_array<OutcomeCode>({
    {Outcome::valid, "valid", 200},
    {Outcome::malformed, "malformed", 401},
    {Outcome::unknown, "unknown", 401},
    {Outcome::revoked, "revoked", 401},
    {Outcome::suspended, "suspended", 401},
    {Outcome::pending, "pending", 401},
    {Outcome::expired, "expired", 401},
    {Outcome::wrong_workspace, "wrong_workspace", 401},
    {Outcome::wrong_environment, "wrong_environment", 403},
    {Outcome::ip_not_allowed, "ip_not_allowed", 403},
    {Outcome::wrong_resource, "wrong_resource", 403},
    {Outcome::insufficient_scope, "insufficient_scope", 403},
    {Outcome::rate_limited, "rate_limited", 429},
    {Outcome::quota_exceeded, "quota_exceeded", 429},
    {Outcome::missing, "missing", 401},
    {Outcome::origin_not_allowed, "origin_not_allowed", 403},
});
static_assert(has_row_for_each_value(outcome_codes) && outcome_codes.size() == outcomes_count);

}  // namespace

std::string_view to_text(Outcome outcome) {
    return row_in(outcome_codes, outcome).code;
}

std::optional<Outcome> parse_outcome(std::string_view text) {
    for (const OutcomeCode& row : outcome_codes)
        if (row.code == text) return row.value;
    return std::nullopt;
}

int status_of(Outcome outcome) {
    return row_in(outcome_codes, outcome).status;
}

}}  // namespace keyledger::ledger

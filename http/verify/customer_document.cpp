#include "http/verify/customer_document.hpp"

#include "http/verify/key_document.hpp"
#include "ledger/rules/customer_status.hpp"
#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace http {

void write_customer_members(JsonWriter& writer, const KeyState& customer, const KeyUse& use,
                            const CalendarPeriod& period, Timestamp now) {
    const KeySettings& own = customer.settings;
    writer.field("id", to_text(customer.id));
    write_text_or_null(writer.key("owner"), own.owner);
    write_text_or_null(writer.key("name"), own.name);
    writer.field("status", customer_status_text(customer, now));
    write_text_or_null(writer.key("plan"), own.plan);
    write_text_or_null(writer.key("nextPlan"), own.next_plan);
    writer.field("nextPlanAt", own.next_plan_at);
    write_text_or_null(writer.key("billingAnchor"), own.billing_anchor);
    write_quota_override(writer.key("quota"), own.quota_override);
    write_rate_limit(writer.key("rateLimit"), own.rate_limit);
    write_settings(writer, own, bit_of(Setting::metadata) | bit_of(Setting::expires_at));
    constexpr std::uint32_t if_set = bit_of(Setting::named_limits) | bit_of(Setting::overage_caps);
    write_settings(writer, own, if_set & present_settings(own));

    writer.key("limits").begin_object();
    write_rate_limit(writer.key("rateLimit"), customer.rate_limit());
    write_rate_limit(writer.key("keyRateLimit"), customer.plan.key_rate_limit);
    write_quota_state(writer.key("quota"), customer, use, now);
    write_named_terms(writer, customer, use, now);
    writer.end_object();

    writer.key("period").begin_object().field("from", period.from);
    writer.field("until", period.until).end_object();
    writer.field("createdAt", customer.created_at)
        .field("suspendedAt", customer.suspended_at)
        .field("closedAt", own.closed_at)
        .field("revision", customer.revision);
}

}}  // namespace keyledger::http

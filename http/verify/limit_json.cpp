#include "http/verify/limit_json.hpp"

#include "http/verify/check.hpp"
#include "ledger/base/text.hpp"
#include "ledger/rules/quota.hpp"

#include <array>
#include <cstdlib>

namespace keyledger { inline namespace http {
namespace {

// A limit's JSON around its `remaining`. Customers share a few plans and windows.
struct NamedLimitText {
    std::string name, before, after;
    std::uint64_t size = 0;
    Timestamp end{};

    static const NamedLimitText& of(const NamedLimit& limit, Timestamp end) {
        thread_local std::array<NamedLimitText, 509> texts;
        const std::uint64_t size = limit.allowance.limit;
        NamedLimitText& text = texts[(limit.counter + size) % texts.size()];
        if (text.size == size && text.end == end && text.name == limit.name) return text;
        text.name = limit.name;
        text.size = size;
        text.end = end;
        text.before.clear();
        append_all(text.before, "\"", limit.name, R"(":{"limit":)", Digits(size),
                   R"(,"remaining":)");
        text.after = R"(,"resetsAt":)";
        if (end == Timestamp::max())
            text.after += "null";
        else
            JsonWriter(text.after).value(end);
        return text;
    }
};

// Appends its name and its object. A rate has only a balance.
void append_standing(std::string& out, const NamedLimit& limit, const QuotaStanding& standing,
                     Timestamp end) {
    const std::int64_t left = standing.balance < 0 ? standing.remaining(limit) : standing.balance;
    const NamedLimitText& text = NamedLimitText::of(limit, end);
    out += text.before;
    if (left < 0) out += '-';
    out += std::string_view(Digits(static_cast<std::uint64_t>(std::abs(left))));
    out += text.after;
    if (standing.credits > 0) append_all(out, R"(,"credits":)", Digits(standing.credits));
    if (limit.is_main && (limit.overage > 0 || standing.overage_used(limit) > 0)) {
        const Digits allowed(limit.overage_in_force);
        const bool is_unlimited = limit.overage_in_force == unlimited_overage;
        append_all(out, R"(,"overage":)",
                   is_unlimited ? R"("unlimited")" : std::string_view(allowed),
                   R"(,"overageUsed":)", Digits(standing.overage_used(limit)));
    }
    out += '}';
}

}  // namespace

void write_quota_standing(JsonWriter& writer, const NamedLimit& limit,
                          const QuotaStanding& standing, Timestamp now) {
    const std::optional<Timestamp> end = quota_resets_at(limit.allowance, standing.window, now);
    std::string json;
    append_standing(json, limit, standing, end.value_or(Timestamp::max()));
    writer.raw(std::string_view(json).substr(json.find('{')));
}

void append_named_limits(std::string& body, const Check& check) {
    if (!check.has_named_limit) return;
    body += R"(,"namedLimits":{)";
    for (const CheckedLimit& limit : check.limits) {
        if (!limit.named) continue;
        const QuotaStanding standing =
            limit.rate ? QuotaStanding{.balance = limit.place.left} : *limit.standing;
        append_standing(body, *limit.named, standing, check.end_of(limit));
        body += ',';
    }
    body.back() = '}';
}

void append_counted_meters(std::string& body, const Check& check) {
    const std::span<const MeterAmount> paid = check.paid_meters();
    if (check.meters.empty() && paid.empty()) return;
    body += R"(,"meters":{)";
    for (const auto& [meter, units] : check.meters) {
        const MeterAmount* earlier = find_amount_on(paid, meter);
        append_all(body, "\"", meter, "\":", Digits(units + (earlier ? earlier->units : 0)), ",");
    }
    for (const auto& [meter, units] : paid)
        if (!find_amount_on(check.meters, meter))
            append_all(body, "\"", meter, "\":", Digits(units), ",");
    body.back() = '}';
}

}}  // namespace keyledger::http

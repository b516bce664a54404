#include "http/import/import_limits.hpp"

#include "http/text/written_values.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/anchor.hpp"
#include "ledger/values/calendar.hpp"
#include "ledger/values/limits.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace keyledger { inline namespace http {

namespace {

// All rounding is toward less access.
class LimitReader {
public:
    LimitReader(RowParts& parts, ImportPlan& plan, ImportItem& key)
        : parts_(parts), plan_(plan), key_(key) {}

    void add_rate_limit() {
        const RowCell rate = parts_[ColumnKind::rate], enabled = parts_[ColumnKind::rate_enabled];
        if (!rate || standing_of(ColumnKind::working, enabled.text) == RowStanding::ended) return;
        const JsonValue limit = limit_in(rate, parts_[ColumnKind::rate_window]);
        if (!limit.find("window")) {
            parts_.refuse(rate,
                          "has no window: name the old system's, as in 300/1h, or use --column "
                          "rateLimit/WINDOW=" +
                              log_value(rate.column->name));
        }
        if (number_at(limit, "limit") == 0U) {
            parts_.refuse(
                rate,
                "could mean no limit or no access: write a limit above 0, or leave the row out");
        }
        key_.add_value("rateLimit", limit);
    }

    void add_quota() {
        const RowCell budget = parts_[ColumnKind::budget], left = parts_[ColumnKind::remaining];
        const RowCell amount = budget ? budget : parts_[ColumnKind::quota];
        if (budget && (parts_[ColumnKind::quota] || left))
            return parts_.refuse(budget, "would be a second quota, but a key has only one");
        if (!amount) return add_without_limit();
        const JsonValue quota = with_overdraft(quota_in(amount));
        key_.add_value("quota", quota);
        if (!number_at(quota, "limit")) return add_balance(left, parts_[ColumnKind::used]);

        const std::uint64_t limit = number_at(quota, "limit").value_or(0);
        std::uint64_t remaining = left && !is_refill_due(quota) ? units(left) : limit;
        if (const RowCell used = parts_[budget ? ColumnKind::spend : ColumnKind::used])
            remaining = std::min(remaining, limit - std::min(limit, units(used)));
        else if (const RowCell other = parts_[budget ? ColumnKind::used : ColumnKind::spend])
            parts_.refuse(
                other, "may be the use of the quota in another unit: convert it, and map it to " +
                           std::string(budget ? "spend" : "used") + " with --column");
        else if (const RowCell counter = parts_[ColumnKind::counter]; counter && !left)
            parts_.refuse(counter, "may be the use of the quota: use --column used=NAME");
        if (remaining != limit) key_.add_value("remaining", json_number(remaining));
    }

private:
    // Only the server knows the limit of a plan, so it gets the fields as they are.
    void add_without_limit() {
        const RowCell left = parts_[ColumnKind::remaining], used = parts_[ColumnKind::used];
        for (const ColumnKind kind : {ColumnKind::quota_window, ColumnKind::time_zone,
                                      ColumnKind::quota_anchor, ColumnKind::overdraft}) {
            const RowCell part = parts_[kind];
            if (part && part.column->use.is_of_customer) {
                JsonValue quota = with_overdraft(quota_in({part.column, "0"}));
                std::erase_if(quota.items, [](const auto& item) { return item.name == "limit"; });
                key_.add_value("quota", quota);
                break;
            }
            if (parts_.inherits_window) note_without_quota(part);
        }
        if (!parts_.inherits_window) return add_without_plan(left, used);
        add_balance(left, used);
    }

    void add_balance(const RowCell& left, const RowCell& used) {
        if (left) key_.add_value("remaining", json_number(units(left)));
        if (used) key_.add_value("quotaUsed", json_number(units(used)));
        if (left || used) return;
        if (const RowCell counter = parts_[ColumnKind::counter]) {
            const std::string name = log_value(counter.column->name);
            plan_.add_notice("column " + name + " doesn't count against the plan's quota; if it " +
                             "is this period's use, use --column used=" + name);
        }
        note_without_quota(parts_[ColumnKind::spend]);
    }

    void add_without_plan(const RowCell& left, const RowCell& used) {
        const RowCell balance = left ? left : used;
        if (!balance) return;
        // The products that are recognized count these units for each key.
        if (plan_.choices().brings_customers && plan_.source().name.empty()) {
            return parts_.refuse(
                balance,
                "needs a quota of the key; if it is the customer's, use --column customer." +
                    field_text(balance.column->use) + "=" + log_value(balance.column->name));
        }
        if (!left) return note_without_quota(used);
        plan_.add_notice("column " + log_value(left.column->name) +
                         " never refills in rows without a quota or a plan");
        key_.add_value("quota", with_overdraft(with_limit(units(left))));
    }

    void note_without_quota(const RowCell& cell) {
        if (!cell) return;
        plan_.add_notice("column " + log_value(cell.column->name) +
                         " has no effect in rows without a quota of their own");
    }

    static JsonValue with_limit(std::uint64_t units) {
        JsonValue limit = json_object();
        add_member(limit, "limit", json_number(units));
        return limit;
    }

    JsonValue for_life(JsonValue quota) const {
        if (parts_.inherits_window) add_member(quota, "window", JsonValue{});
        return quota;
    }

    JsonValue with_overdraft(JsonValue quota) {
        const RowCell cell = parts_[ColumnKind::overdraft];
        if (!cell || quota.find("overdraft")) return quota;
        const auto amount = written_overdraft(cell.text, number_at(quota, "limit").value_or(0));
        if (amount)
            add_member(quota, "overdraft", json_number(*amount));
        else
            parts_.refuse(cell, amount.error());
        return quota;
    }

    // Reads the API's object, N/WINDOW, or a number whose window is stated elsewhere.
    JsonValue limit_in(const RowCell& cell, RowCell window) {
        FaultList faults;
        if (cell.text.starts_with('{')) {
            if (auto object = parse_json(cell.text, faults)) return std::move(*object);
        }
        const std::size_t slash = cell.text.find('/');
        JsonValue limit =
            with_limit(units({cell.column, without_blanks(cell.text.substr(0, slash))}));
        if (slash != cell.text.npos)
            window = {cell.column, without_blanks(cell.text.substr(slash + 1))};
        else if (!cell.column->use.detail.empty())
            window = {cell.column, cell.column->use.detail};
        const bool is_never = is_one_of(" never 0 -1 ", case_folded(window.text));
        if (window && !is_never)
            add_member(limit, "window", json_text(window_in(window, cell.column->use.kind)));
        const ColumnKind kind = cell.column->use.kind;
        const bool is_for_life = window ? is_never : kind == ColumnKind::budget;
        return is_for_life && kind != ColumnKind::rate ? for_life(limit) : limit;
    }

    std::string window_in(const RowCell& cell, ColumnKind limit) {
        std::string text(cell.text);
        // LiteLLM resets these budgets on Mondays, and on the first of the month.
        if (limit == ColumnKind::budget && text == "7d") return "week";
        if (limit == ColumnKind::budget && text == "30d") return "month";
        if (plan_.source().counts_milliseconds) {
            if (const auto count = written_number(text)) text = std::to_string(*count) + "ms";
        }
        const std::optional<Duration> length = parse_duration(text);
        if (length && *length > Duration::zero() && *length <= window_max)
            return ledger::to_text(Duration(std::chrono::ceil<std::chrono::seconds>(*length)));
        const LimitForm form = limit == ColumnKind::rate ? LimitForm::rate : LimitForm::quota;
        if (const auto named = written_window(text, form); named && !length) return named->text;
        parts_.refuse(cell, "is not a window: write it with a unit, from 1s to 366d, or as month");
        return {};
    }

    // Reads N/WINDOW@ANCHOR, and takes the parts that it lacks from other columns.
    JsonValue quota_in(RowCell amount) {
        RowCell anchor = parts_[ColumnKind::quota_anchor];
        const std::size_t at = amount.text.find('@');
        if (at != std::string_view::npos) {
            anchor = {amount.column, without_blanks(amount.text.substr(at + 1))};
            if (anchor.text.empty()) parts_.refuse(amount, "has no anchor after the @");
            amount.text = amount.text.substr(0, at);
        }
        JsonValue quota = limit_in(amount, parts_[ColumnKind::quota_window]);
        // Unkey refills every day, unless a key has a day of the month.
        const RowCell day = parts_[ColumnKind::refill_day];
        if (day.column && !quota.find("window"))
            add_member(quota, "window", json_text(day ? "month" : "day"));
        if (!anchor && !is_one_of(" 1 1.0 ", day.text) && text_at(quota, "window") == "month")
            anchor = day;
        if (const RowCell zone = parts_[ColumnKind::time_zone]; zone && !quota.find("timeZone"))
            add_member(quota, "timeZone", json_text(std::string(zone.text)));
        if (anchor && !quota.find("anchor")) add_anchor(quota, anchor);
        return quota;
    }

    void add_anchor(JsonValue& quota, const RowCell& cell) {
        const auto unit = parse_calendar_unit(text_at(quota, "window"));
        const auto anchor = written_time(cell.text);
        if (!anchor) return parts_.refuse(cell, anchor.error());
        if (!unit || !parse_anchor(*unit, anchor->text, std::string(utc_zone))) {
            parts_.refuse(cell,
                          "is not an anchor for this window: write 17 for a month, sunday for a "
                          "week, 03-17 for a year, or a date like 2026-03-17");
        }
        add_member(quota, "anchor", *anchor);
    }

    // better-auth refills a key only at its next use, so the table can show less than the key has.
    bool is_refill_due(const JsonValue& quota) {
        const RowCell cell = parts_[ColumnKind::refilled_at];
        const ForeignTime time = read_foreign_time(cell.text, DayOrder::unknown);
        const auto last = parse_rfc3339(std::max(time.text, time.or_else));
        const auto window = parse_duration(text_at(quota, "window"));
        return last && window && *last + *window < plan_.choices().exported_at;
    }

    std::uint64_t units(const RowCell& cell) {
        const ColumnKind kind = cell.column->use.kind;
        if (kind == ColumnKind::budget || kind == ColumnKind::spend) return units_of_dollars(cell);
        const auto number = written_number(cell.text);
        const std::uint64_t greatest = kind == ColumnKind::rate ? rate_limit_max : quota_limit_max;
        if (number && *number <= greatest) return *number;
        parts_.refuse(cell, number ? "is not a whole number from 0 to " + std::to_string(greatest)
                                   : number.error());
        return 0;
    }

    std::uint64_t units_of_dollars(const RowCell& cell) {
        const std::uint64_t scale = plan_.choices().units_per_dollar;
        plan_.add_notice("budgets become quotas of " + std::to_string(scale) +
                         " units for each dollar (--units-per-dollar); charge each call's cost");
        double dollars = -1;
        const char* const end = cell.text.data() + cell.text.size();
        const bool is_number = std::from_chars(cell.text.data(), end, dollars).ptr == end;
        const double exact = dollars * static_cast<double>(scale);
        if (!is_number || !(exact >= 0 && exact <= static_cast<double>(quota_limit_max))) {
            parts_.refuse(cell, "is not an amount like 12.50 that fits into a quota");
            return 0;
        }
        constexpr double noise = 1e-6;  // 0.29 * 100 is 28.999999999999996
        const bool is_spent = cell.column->use.kind == ColumnKind::spend;
        return static_cast<std::uint64_t>(is_spent ? std::ceil(exact - noise)
                                                   : std::floor(exact + noise));
    }

    RowParts& parts_;
    ImportPlan& plan_;
    ImportItem& key_;
};

}  // namespace

void add_imported_limits(RowParts& parts, ImportPlan& plan, ImportItem& key) {
    LimitReader reader(parts, plan, key);
    reader.add_rate_limit();
    reader.add_quota();
}

}}  // namespace keyledger::http

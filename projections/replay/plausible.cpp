#include "projections/replay/plausible.hpp"

#include "ledger/rules/edges.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/review.hpp"
#include "ledger/values/calendar.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace projections {
namespace {

using std::chrono::sys_days;

// What to_rfc3339 writes; and from 1970 on for what the sequencer's clock has given.
constexpr Timestamp first_written = sys_days(std::chrono::year(1) / 1 / 1);
constexpr Timestamp last_written = sys_days(std::chrono::year(10'000) / 1 / 1) - Duration(1);
constexpr Timestamp first_counted{};

bool is_past(Timestamp time) {
    return time >= first_counted && time <= last_written;
}

bool is_written(Timestamp time) {
    return time >= first_written && time <= last_written;
}

bool is_sound(const std::optional<Timestamp>& time) {
    return !time || is_written(*time);
}

bool is_window(Duration window) {
    return window > Duration{} && window <= duration_max;
}

bool is_window_end(std::int64_t window) {
    return is_past(Timestamp(Duration(window)));
}

bool is_sound(const std::optional<RateLimit>& rate) {
    return !rate || is_window(rate->window);
}

bool is_sound(const std::optional<QuotaLimit>& quota) {
    if (quota && quota->is_calendar()) return is_zone_name(quota->time_zone);
    return !quota || !quota->window || is_window(*quota->window);
}

bool is_sound(const std::optional<QuotaOverride>& own) {
    if (!own) return true;
    const QuotaLimit& values = own->values;
    return (values.time_zone.empty() || is_zone_name(values.time_zone)) &&
           (!values.window || is_window(*values.window));
}

bool is_sound(const std::optional<WorkloadTrust>& trust) {
    return !trust || is_window(trust->session_lifetime);
}

// Answers contain the names of meters and limits without escaping.
bool is_absent_or_name(std::string_view name) {
    return name.empty() || is_meter_name(name);
}

bool has_sound_parts(const NamedLimit& limit) {
    const QuotaLimit& size = limit.allowance;
    return is_meter_name(limit.name) && is_absent_or_name(limit.meter) &&
           is_sound(QuotaOverride{.values = size}) && size.limit <= quota_limit_max &&
           size.overdraft <= overdraft_max && limit.overage <= unlimited_overage;
}

bool is_whole_limit(const NamedLimit& limit) {
    const QuotaLimit& size = limit.allowance;
    return has_sound_parts(limit) && !limit.meter.empty() && is_sound(size) &&
           (limit.is_quota() || (size.window && size.limit <= rate_limit_max));
}

bool is_sound(const std::vector<OwnLimit>& limits) {
    return std::ranges::all_of(limits, has_sound_parts, &OwnLimit::values);
}

bool is_sound(const MeterAmounts& caps) {
    return std::ranges::all_of(caps, is_meter_name, &MeterAmount::meter);
}

// Far above all real usage, but a few such numbers can be added without an overflow.
constexpr std::int64_t metered_units_max = std::int64_t{1} << 61;

bool is_sound_balance(const MeterBalance& balance) {
    return is_meter_name(balance.meter) && balance.credits <= metered_units_max &&
           std::ranges::all_of(balance.counts, [](const MeterCount& one) {
               return is_window_end(one.window) && is_window_end(one.ended_window) &&
                      std::max({one.used, one.from_credits, one.overage, one.ended_spent}) <=
                          metered_units_max;
           });
}

bool is_sound(const RowMeters& row) {
    return is_absent_or_name(row.exceeded) && row.uncounted_checks <= metered_units_max &&
           std::ranges::all_of(row.balances, is_sound_balance) &&
           std::ranges::all_of(row.uses, [](const MeterUse& use) {
               const auto [least, most] = std::minmax({use.units, use.from_credits, use.overage});
               return is_meter_name(use.meter) && is_past(use.used_at) &&
                      least >= -metered_units_max && most <= metered_units_max;
           });
}

// No arithmetic is done on these.
bool is_sound(const OneOf<Erasable, std::string, std::vector<std::string>, std::optional<KeyId>,
                          std::vector<AddressRange>, std::optional<Resource>> auto&) {
    return true;
}

bool is_sound(const StatedSettings& settings) {
    const std::string& anchor = settings.billing_anchor;
    if (!anchor.empty() && !parse_rfc3339(anchor + "T00:00:00Z")) return false;
    return settings_where([&](const auto& field) { return !is_sound(field.of(settings)); }) == 0;
}

bool is_sound(const WorkspaceDocument& document) {
    // Answers contain these scopes without escaping.
    for (const auto& [kind, scopes] : document.resource_scopes)
        if (!is_name(kind) || !std::ranges::all_of(scopes, is_scope)) return false;
    if (!std::ranges::all_of(document.meters, is_meter_name, &Meter::name)) return false;
    if (document.token_from.size() > token_places_max) return false;
    if (!std::ranges::all_of(document.token_from, is_token_place)) return false;
    for (const WorkspaceField& field : workspace_table) {
        const auto* length = std::get_if<WorkspaceMember<std::optional<Duration>>>(&field.member);
        if (length && document.**length && !is_window(*(document.**length))) return false;
    }
    return is_slug(document.slug) && is_tag(document.prefix) &&
           (document.default_plan.empty() || is_slug(document.default_plan)) &&
           (!document.suspend_unused_after || document.slug != system_slug) &&
           std::ranges::all_of(document.environments, [](const Environment& environment) {
               return is_name(environment.name) && is_tag(environment.tag) &&
                      is_sound(environment.rate_limit);
           });
}

bool is_sound(const PlanTerms& terms) {
    return is_sound(terms.rate_limit) && is_sound(terms.quota) && is_sound(terms.key_rate_limit) &&
           std::ranges::all_of(terms.named_limits, is_whole_limit) &&
           (!terms.scopes || std::ranges::all_of(*terms.scopes, is_scope));
}

bool is_sound(const PlanSet& set) {
    return is_slug(set.slug) && is_sound(set.before) && is_sound(set.after) &&
           std::ranges::is_sorted(set.ends, {}, &AnchoredEnd::anchor) &&
           std::ranges::all_of(set.ends, is_window_end, &AnchoredEnd::window);
}

// A row splits its own units, or moves those of a refund or a debt.
bool is_sound_split(const BilledUse& bill) {
    const std::uint64_t most = bill.has_split ? std::max(bill.units, quota_limit_max) : 0;
    const auto fits = [most](std::int64_t part) {
        const auto bits = static_cast<std::uint64_t>(part);
        return (part < 0 ? 0 - bits : bits) <= most;
    };
    return fits(bill.from_credits) && fits(bill.overage);
}

bool has_sound_notes(const UseRow& row) {
    return row.credits_spent >= -credits_max && row.credits_spent <= credits_max &&
           row.debt_refunded >= 0 && row.debt_refunded <= credits_max;
}

bool is_sound_day(const PaidDay& paid) {
    return is_past(paid.day) && is_past(paid.units.used_at);
}

bool is_sound(const UseRow& row) {
    return is_past(row.first) && is_past(row.last) && is_window_end(row.window) &&
           is_past(row.used_at) && (!row.meters || is_sound(*row.meters)) &&
           (row.billed ? is_sound_split(*row.billed) : has_sound_notes(row)) &&
           std::max(row.beyond_limit, row.excess) <= (row.overdrawn ? row.cost : 0) &&
           (row.overdrawn || !row.charged) &&
           row.unrestored <= row.refunded && row.recredited <= row.refunded - row.unrestored &&
           (!row.billed || row.count == 0) && (row.refunded == 0 || row.cost + row.count == 0);
}

bool is_sound_posting(const StatementsPosted& posted, std::uint64_t seq) {
    const auto is_span = [](const PlanSpan& span) {
        return is_written(span.from) && is_written(span.until);
    };
    const auto is_period = [&](const Statement& one) {
        return is_written(one.from) && is_past(one.until) && one.from < one.until &&
               is_sound(one.plan_since) && std::ranges::all_of(one.earlier_plans, is_span);
    };
    const auto is_book = [&](const CustomerBook& book) {
        return is_past(book.final_until) && (book.terms.is_closed || !book.open.empty()) &&
               is_sound(book.terms.expires_at) && std::ranges::all_of(book.open, is_period);
    };
    return posted.saved_until <= posted.as_of && posted.as_of <= seq &&
           std::ranges::all_of(posted.statements, is_period, &FinalStatement::statement) &&
           std::ranges::all_of(posted.books, is_book);
}

}  // namespace

bool is_plausible(const Event& event) {
    if (!is_past(event.envelope.time)) return false;
    return visit(
        Overloaded{
            [](const WorkspaceCreated& e) { return is_sound(e.document); },
            [](const WorkspaceChanged& e) {
                return is_sound(e.before) && is_sound(e.after) && e.before.slug == e.after.slug;
            },
            [](const KeyCreated& e) {
                if (e.settings.trust.has_value() != (e.origin == Origin::workload)) return false;
                if (e.past && (e.origin != Origin::imported || !is_sound(e.past->created_at) ||
                               !is_sound(e.past->last_used_at)))
                    return false;
                return is_sound(e.settings) && (e.old_hash.empty() || parse_recipe(e.old_hash));
            },
            [](const KeyRehashed&) { return true; },
            [](const KeyChanged& e) {
                return is_sound(e.before) && is_sound(e.after) && is_window_end(e.window) &&
                       is_sound(e.plan_quota_before) && is_sound(e.plan_quota_after) &&
                       is_sound(e.effective_at) && e.resting_debt <= quota_limit_max;
            },
            [](const KeyCredited& e) {
                return std::max({e.units, e.withdrawn, e.spent}) <= quota_limit_max &&
                       is_absent_or_name(e.meter);
            },
            [](const KeyRotated& e) { return is_written(e.older_valid_until); },
            [](const KeysUsed& e) {
                return std::ranges::all_of(e.rows, [](const UseRow& row) { return is_sound(row); });
            },
            [](const UsageGap& e) { return is_written(e.from) && is_written(e.until); },
            [](const QuotaLeased& e) { return is_past(e.until) && is_window_end(e.window); },
            [](const QuotaRecounted& e) {
                return is_window_end(e.window) && std::min(e.credits, e.debt) == 0 &&
                       std::max(e.credits, e.debt) <= quota_limit_max;
            },
            [](const RequestAnswered& e) { return is_past(e.first) && is_past(e.last); },
            [](const HistoryRead& e) { return is_past(e.first) && is_past(e.last); },
            [](const UsageSummarized& e) {
                return std::ranges::all_of(e.rows, [](const StatedUse& row) {
                    return is_past(row.use.last_used_at.value_or(first_counted)) &&
                           is_window_end(row.use.quota_window) &&
                           is_window_end(row.use.ended.number) &&
                           std::ranges::all_of(row.paid, is_sound_day) &&
                           std::ranges::all_of(row.use.meters.all(), is_sound_balance) &&
                           row.use.beyond_limit <= quota_limit_max &&
                           row.use.credits >= -credits_max && row.use.credits <= credits_max;
                });
            },
            [](const NoticeRaised& e) {
                return is_written(e.subject.moment) &&
                       (e.type != NoticeType::unused || is_written(e.subject.unused_since()));
            },
            [](const DetailsRemoved& e) { return is_past(e.before); },
            [](const RetentionSet& e) {
                return e.uses >= Duration{} && e.uses <= duration_max && e.reads >= Duration{} &&
                       e.reads <= duration_max;
            },
            [](const IdentitySet& e) {
                return !e.document.sso || is_window(e.document.sso->session_lifetime);
            },
            [](const EdgeGroupSet& e) {
                return is_well_formed(e) && (!e.older_token || is_past(e.older_token->valid_until));
            },
            [](const ReviewOpened& e) { return is_past(e.due_at) && e.count <= review_items_max; },
            [](const OfReview auto&) { return true; },  // review_misfit() checks the others
            [](const EdgeStarted& e) { return is_well_formed(e); },
            [](const UsageReported& e) {
                return std::ranges::all_of(e.reports, [](const ReportHeader& report) {
                    return is_well_formed(report);
                });
            },
            [](const PlanSet& e) { return is_sound(e); },
            [](const OneOf<TokenKeySet, FormatRaised, SettingsStated> auto&) { return true; },
            [&](const StatementsPosted& e) { return is_sound_posting(e, event.envelope.seq); },
            [](const OneOf<KeyScoped, KeySuspended, KeyResumed, KeyRevoked, LedgerStarted,
                           LedgerStopped, StreamHeadsSealed, LogKeyRotated, TablesDigest, NodeAdded,
                           NodeRemoved, QuotaReturned, EventsArchived, ValuesErased,
                           ErasureFinished, WebhookSet, DeliveriesStated, EdgeStopped, FeedSealed,
                           EventRemoved> auto&) { return true; },
        },
        event.body);
}

}}  // namespace keyledger::projections

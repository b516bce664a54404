#include "projections/history/refusal_cause.hpp"

#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <sstream>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::int64_t no_quota_bound = std::numeric_limits<std::int64_t>::max();

// Of the quota with that name, or `absent` if there is none.
std::int64_t units_left(const KeyStanding& standing, Refuser whose, std::string_view name = {},
                        std::int64_t absent = no_quota_bound) {
    const PastKey* payer = standing.of(whose);
    if (!payer) return absent;
    const auto quota = find_quota(payer->state, name);
    return quota ? standing_of(*quota, payer->use, standing.at).room(*quota) : absent;
}

// Nothing if retention has removed it, an edge reported it late, or too many checks follow it.
std::optional<UseRow> newest_refused_row(const History& history, std::uint64_t applied,
                                         Timestamp until, const RefusalCause& cause) {
    constexpr std::size_t events_max = 500;
    constexpr std::chrono::seconds recording_delay{15};
    const KeyId& key = cause.now.key.state.id;
    const std::uint64_t end = history.seq_at(until + recording_delay, applied).value_or(0) + 1;
    const auto seqs = history.newest_key_events(key, end, events_max, KeyEvents::with_uses);
    std::optional<UseRow> found;
    for (auto seq = seqs.rbegin(); seq != seqs.rend() && !found; ++seq) {
        const std::optional<PastEvent> past = history.event(*seq);
        const auto* used = past ? get_if<KeysUsed>(&past->event.body) : nullptr;
        if (!used) continue;
        for (const UseRow& row : used->rows) {
            const Timestamp newest = found ? found->last : cause.last;
            if (row.key == key && row.outcome == cause.code && row.last >= newest) found = row;
        }
    }
    return found;
}

class RefusalExplainer {
public:
    RefusalExplainer(const History& history, std::uint64_t applied, std::optional<UseRow> row,
                     RefusalCause& cause)
        : history_(history),
          applied_(applied),
          row_(std::move(row)),
          cause_(cause),
          key_(cause.now.key.state),
          seq_(std::max(history.seq_at(cause.last, applied).value_or(0), key_.created_seq)) {}

    void explain() {
        if (row_ && !row_->meters->exceeded.empty()) return named();
        cause_.by = refuser_of(cause_.code, cause_.now);
        switch (cause_.code) {
            case Outcome::revoked:
                return revocation();
            case Outcome::suspended:
            case Outcome::pending:
            case Outcome::expired:
                return status();
            case Outcome::quota_exceeded:
                return quota();
            case Outcome::rate_limited:
                return rate();
            case Outcome::insufficient_scope:
                return scopes();
            default:
                return restriction();
        }
    }

private:
    KeyStanding standing_then() const {
        KeyStanding then{.key = history_.key_at(key_.id, seq_).value_or(cause_.now.key),
                         .at = cause_.last};
        if (const auto& account = then.key.state.settings.account)
            then.account = history_.key_at(*account, seq_);
        return then;
    }

    WorkspaceDocument workspace_at(std::uint64_t seq) const {
        return history_.workspace_at(key_.workspace, seq).value_or(WorkspaceState{}).document;
    }

    void revocation() {
        if (cause_.by == Refuser::account) {
            cause_.effective_at = cause_.now.of(cause_.by)->state.settings.closed_at;
            return;
        }
        cause_.effective_at = key_.revoked_at;
        if (key_.revoked_at || !row_) return;
        const auto secret = std::ranges::find(key_.secrets, row_->secret_version, &Secret::version);
        const bool is_known = secret != key_.secrets.end();
        const bool has_ended =
            !is_known || secret->valid_until.value_or(Timestamp::max()) <= cause_.now.at;
        cause_.by = has_ended ? Refuser::secret : Refuser::derived_token;
        if (is_known && has_ended) cause_.effective_at = secret->valid_until;
    }

    void status() {
        if (const PastKey* refuser = cause_.now.of(cause_.by)) {
            cause_.effective_at = refuser->state.suspended_at;
            if (cause_.code == Outcome::pending) cause_.effective_at = key_.settings.not_before;
            if (cause_.code == Outcome::expired)
                cause_.effective_at = refuser->state.settings.expires_at;
            return;
        }
        cause_.by = refuser_of(cause_.code, standing_then());
        if (cause_.by == Refuser::unknown && cause_.code == Outcome::expired && row_)
            cause_.by = Refuser::derived_token;
        else
            cause_.is_resolved = true;
    }

    // If units are left now, either they were added since, or the check cost more than that.
    void quota() {
        const WorkspaceDocument workspace = workspace_at(applied_);
        cause_.is_resolved = terms_under(cause_.now, workspace).is_free;
        if (cause_.by != Refuser::unknown || cause_.is_resolved) return;
        const KeyStanding then = standing_then();
        const auto own = units_left(then, Refuser::key),
                   shared = units_left(then, Refuser::account);
        const auto is_counted = [](const PastKey& one) {
            return !one.state.quota() || (one.has_all_uses && one.has_exact_quota);
        };
        const bool is_exact =
            row_ && is_counted(then.key) && (!then.account || is_counted(*then.account));
        if (is_exact || std::max(own, shared) == no_quota_bound)
            cause_.by = shared < own ? Refuser::account : Refuser::key;
        cause_.is_resolved =
            is_exact ? units_left(cause_.now, cause_.by) > std::min(own, shared)
                     : may_be_refilled(Refuser::key) || may_be_refilled(Refuser::account);
    }

    bool may_be_refilled(Refuser whose) const {
        const PastKey* payer = cause_.now.of(whose);
        return payer && (std::max(payer->state.seq, payer->state.plan.seq) > seq_ ||
                         start_of_quota(payer->state.quota(), cause_.now.at) > cause_.last);
    }

    static KeyTerms terms_under(const KeyStanding& standing, const WorkspaceDocument& document) {
        return {standing.key.state, document,
                standing.account ? &standing.account->state : nullptr};
    }

    static double speed(const RateLimit& limit) {
        return limit.limit / static_cast<double>(limit.window.count());
    }

    void named() {
        cause_.exceeded = row_->meters->exceeded;
        const KeyStanding then = standing_then();
        const NamedLimit* before = then.named_limit(cause_.exceeded);
        const NamedLimit* now = cause_.now.named_limit(cause_.exceeded);
        cause_.by = before && before->is_per_key ? Refuser::key : Refuser::account;
        if (before && !before->is_quota())
            (before->is_per_key ? cause_.rate_limit : cause_.account_rate_limit) = before->rate;
        const auto room = [&](const KeyStanding& when) {
            return units_left(when, Refuser::account, cause_.exceeded, 0);
        };
        if (!now || now->is_quota() != (cause_.code == Outcome::quota_exceeded))
            cause_.is_resolved = true;
        else if (now->is_quota())
            cause_.is_resolved = room(cause_.now) > std::max<std::int64_t>(room(then), 0) ||
                                 terms_under(cause_.now, workspace_at(applied_)).is_free;
        else
            cause_.is_resolved =
                before && !before->is_quota() && speed(now->rate) > speed(before->rate);
    }

    void rate() {
        const KeyStanding standing = standing_then();
        const WorkspaceDocument before = workspace_at(seq_), after = workspace_at(applied_);
        const KeyTerms then = terms_under(standing, before), terms = terms_under(cause_.now, after);
        const bool is_burst =
            then.rate(Limit::rate, true) && exceeded_of_two(*then.rate()) == Refuser::account;
        const RateLimit* own = is_burst ? then.rate(Limit::rate, true) : then.rate();
        const RateLimit* shared = then.rate(Limit::account_rate);
        if (own) cause_.rate_limit = *own;
        if (shared) cause_.account_rate_limit = *shared;
        if (own && shared)
            cause_.by = exceeded_of_two(*own);
        else if (own || shared)
            cause_.by = own ? Refuser::key : Refuser::account;
        const RateLimit* exceeded = cause_.by == Refuser::key ? own : shared;
        if (cause_.by == Refuser::unknown || !exceeded) return;
        const RateLimit* own_now = is_burst ? terms.rate(Limit::rate, true) : terms.rate();
        const RateLimit* now =
            cause_.by == Refuser::key ? own_now : terms.rate(Limit::account_rate);
        cause_.is_resolved = !now || speed(*now) > speed(*exceeded);
    }

    // Counts by minute can show that the key stayed below its limit. They show that it reached the
    // limit only if the window consists of whole minutes.
    Refuser exceeded_of_two(const RateLimit& own) const {
        const Timestamp end = window_end(cause_.last, own.window), start = end - own.window;
        if (!row_ || cause_.now.at - start > std::chrono::days(6)) return Refuser::unknown;
        const auto sums =
            history_.usage_of({&key_.id, 1}, bucket_start(start, BucketWidth::minute), end);
        if (sums.at(key_.id).by_outcome.front() < own.limit) return Refuser::account;
        const bool is_whole = own.window % std::chrono::minutes(1) == Duration::zero();
        return is_whole ? Refuser::key : Refuser::unknown;
    }

    void scopes() {
        cause_.by = Refuser::key;
        if (!row_ || row_->scope.empty() || row_->scope == "other") return;
        std::vector<std::string> names;
        std::istringstream listed(row_->scope);
        for (std::string name; std::getline(listed, name, ',');) names.push_back(name);
        const std::vector<std::string_view> asked(names.begin(), names.end());
        const auto missing_under = [&](const KeyStanding& standing, std::uint64_t seq) {
            const WorkspaceDocument workspace = workspace_at(seq);
            KeyState key = standing.key.state;
            terms_under(standing, workspace).standing().limit_scopes_of(key);
            auto lacking = missing_scopes(key, workspace, asked);
            key = standing.key.state;
            key.plan.scopes = {};
            if (missing_scopes(key, workspace, asked) != lacking) cause_.by = Refuser::plan;
            return lacking;
        };
        auto missing = missing_under(cause_.now, applied_);
        if (missing.empty()) {
            missing = missing_under(standing_then(), seq_);
            cause_.is_resolved = !missing.empty();
            if (missing.empty()) cause_.by = Refuser::derived_token;
        }
        cause_.values.assign(missing.begin(), missing.end());
    }

    // The log doesn't say what such a check asked for, so only a lifted restriction resolves it.
    void restriction() {
        cause_.by = Refuser::key;
        cause_.values = allowed_by(key_);
        if (!cause_.values.empty()) return;
        cause_.is_resolved = !allowed_by(standing_then().key.state).empty();
        if (!cause_.is_resolved) cause_.by = Refuser::unknown;
    }

    std::vector<std::string> allowed_by(const KeyState& key) const {
        const KeySettings& settings = key.settings;
        if (cause_.code == Outcome::wrong_workspace) return {key.workspace};
        if (cause_.code == Outcome::wrong_environment) return {key.environment};
        if (cause_.code == Outcome::origin_not_allowed) return settings.allowed_origins;
        if (cause_.code == Outcome::wrong_resource && settings.resource)
            return {settings.resource->kind + '/' + settings.resource->id};
        std::vector<std::string> ranges;
        if (cause_.code != Outcome::ip_not_allowed) return ranges;
        ranges.reserve(settings.allowed_ranges.size());
        for (const AddressRange& range : settings.allowed_ranges) ranges.push_back(to_text(range));
        return ranges;
    }

    const History& history_;
    const std::uint64_t applied_;
    const std::optional<UseRow> row_;
    RefusalCause& cause_;
    const KeyState& key_;
    const std::uint64_t seq_;  // the last event before the refusal
};

}  // namespace

const PastKey* KeyStanding::of(Refuser by) const {
    if (by == Refuser::account && account) return &*account;
    return by == Refuser::key ? &key : nullptr;
}

const NamedLimit* KeyStanding::named_limit(const std::string& name) const {
    if (!account) return nullptr;
    const auto limits = account->state.named_limits();
    const auto found = std::ranges::find(limits, name, &NamedLimit::name);
    return found == limits.end() ? nullptr : &*found;
}

Refuser refuser_of(Outcome code, const KeyStanding& standing) {
    for (const Refuser whose : {Refuser::account, Refuser::key}) {
        const PastKey* one = standing.of(whose);
        if (!one || (one->state.revoked_at && code != Outcome::revoked)) continue;
        const KeySettings& settings = one->state.settings;
        if ((code == Outcome::revoked && (one->state.revoked_at || one->state.is_closed())) ||
            (code == Outcome::suspended && one->state.suspended_at) ||
            (code == Outcome::pending && settings.not_before > standing.at) ||
            (code == Outcome::expired && settings.expires_at &&
             settings.expires_at <= standing.at) ||
            (code == Outcome::quota_exceeded && units_left(standing, whose) <= 0))
            return whose;
    }
    return Refuser::unknown;
}

void explain_refusals(const History& history, std::uint64_t applied, Timestamp until,
                      RefusalCause& cause) {
    std::optional<UseRow> row = newest_refused_row(history, applied, until, cause);
    if (row) cause.last = row->last;
    RefusalExplainer(history, applied, std::move(row), cause).explain();
    // A revocation ends the key's other troubles.
    if (cause.now.key.state.revoked_at && cause.code != Outcome::revoked &&
        cause.by != Refuser::account)
        cause.is_resolved = true;
}

}}  // namespace keyledger::projections

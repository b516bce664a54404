#include "ledger/rules/apply_event.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

namespace keyledger { inline namespace ledger {
namespace {

EdgeProgressList::iterator place_of_progress(EdgeProgressList& list, const EdgeRunId& run) {
    return std::ranges::lower_bound(list, run, {}, &EdgeProgressList::value_type::first);
}

EdgeProgress* find_progress(EdgeProgressList& list, const EdgeRunId& run) {
    const auto found = place_of_progress(list, run);
    return found != list.end() && found->first == run ? &found->second : nullptr;
}

// It has no default case, so a new event doesn't compile until it is listed here.
class EventApplier {
public:
    EventApplier(LedgerState& state, KeyStore& keys, const Event& event, const Digest& leaf)
        : state_(state), keys_(keys), event_(event), envelope_(event.envelope), leaf_(leaf) {}

    void run(Timestamp previous) {
        // Readers must see a new format before anything that needs it.
        if (format_of(event_.body) > std::max(quota_leases_format, state_.formats->agreed))
            change(state_.formats, event_, *state_.nodes);
        visit([this](const auto& fact) { this->on(fact); }, event_.body);
        // A wrong clock shows as a jump, and retention pauses after one.
        if (envelope_.seq > 0 && envelope_.time - previous >= time_jump_min) {
            state_.retention.edit().jumped_at = envelope_.time;
            keys_.state_changed();
        }
    }

private:
    void change(auto& part, const auto&... fact) {
        evolve(part.edit(), fact...);
        keys_.state_changed();
    }

    void change_leases(const KeyId& id, const auto&... fact) {
        QuotaLeases leases = keys_.quota_leases(id);
        evolve(leases, fact...);
        keys_.set_quota_leases(id, std::move(leases));
    }

    void change_balance(const auto& fact) {
        keys_.change_use(envelope_.seq, fact.of_key, [&fact](KeyUse& use) { evolve(use, fact); });
    }

    // Workspaces and keys.

    void on(const WorkspaceCreated& fact) { keys_.apply_workspace(event_, fact.document.slug); }
    void on(const WorkspaceChanged& fact) { keys_.apply_workspace(event_, fact.after.slug); }
    void on(const TokenKeySet&) { keys_.apply_workspace(event_, std::string(system_slug)); }
    void on(const PlanSet& set) { keys_.apply_plan_event(event_, set); }
    void on(const KeyCreated& created) { keys_.apply_created(event_, created, leaf_); }
    void on(const OfOneKey auto& fact) { keys_.apply_life_cycle(event_, fact.key, leaf_); }

    void on(const KeyChanged& changed) {
        if (!keys_.quota_leases(changed.key).empty()) change_leases(changed.key, changed);
        keys_.apply_life_cycle(event_, changed.key, leaf_);
    }

    // Usage.

    void on(const KeysUsed& used) {
        keys_.apply_uses(event_, used);
        const auto& flush = used.flush;
        if (flush.number == 0 || state_.edges->find_run({flush.node, flush.boot})) return;
        NodeRun& run = state_.runs.edit()[flush.node];
        run.last_flush = std::max(run.last_flush, flush.number);
        // Not `last`, because later parts of the same backlog can hold checks from before it.
        for (const UseRow& row : used.rows)
            run.last_counted = std::max(run.last_counted, row.first);
        keys_.state_changed();
    }

    void on(const QuotaLeased& leased) {
        change_leases(leased.of_key, leased, envelope_.time);
        change_balance(leased);
    }

    void on(const QuotaReturned& returned) {
        change_leases(returned.of_key, returned);
        change_balance(returned);
    }

    void on(const QuotaRecounted& recounted) { change_balance(recounted); }

    // Nodes.

    void on(const LedgerStarted& start) {
        // A member that starts while it is cut off may answer checks long before this event.
        const bool may_have_answered = state_.runs->contains(start.node) &&
                                       state_.nodes->size() > 1 && keys_.serves_while_stale();
        NodeRun& run = state_.runs.edit()[start.node];
        run = {.boot = start.boot,
               .last_flush = 0,
               .last_counted = may_have_answered ? run.last_counted : envelope_.time,
               .stopped = false};
        change(state_.formats, start, *state_.nodes);
    }

    void on(const LedgerStopped& stop) {
        state_.runs.edit()[stop.node].stopped = true;
        keys_.state_changed();
    }

    void on(const NodeAdded& added) { change(state_.nodes, added); }

    void on(const NodeRemoved& removed) {
        change(state_.nodes, removed);
        change(state_.formats, removed, *state_.nodes);
    }

    // Light edges.

    void on(const EdgeGroupSet& set) { change(state_.edges, envelope_, set); }

    void on(const EdgeStarted& started) {
        const EdgeRunId run{started.edge, started.boot};
        EdgeProgressList& list = state_.reported.edit();
        auto place = place_of_progress(list, run);
        if (place == list.end() || place->first != run) place = list.insert(place, {run, {}});
        place->second = {.last_counted = state_.edges->beginning_of(started, envelope_.time)};
        change(state_.edges, envelope_, started);
    }

    void on(const EdgeStopped& stopped) {
        evolve(state_.edges.edit(), envelope_, stopped);
        std::erase_if(state_.reported.edit(), [this](const EdgeProgressList::value_type& entry) {
            const EdgeRun* run = state_.edges->find_run(entry.first);
            return !run || run->state == EdgeRunState::stopped;
        });
        keys_.state_changed();
        keys_.end_quota_leases(stopped);
    }

    void on(const UsageReported& reported) {
        EdgeProgressList& list = state_.reported.edit();
        for (const ReportHeader& report : reported.reports)
            if (EdgeProgress* progress = find_progress(list, {report.edge, report.boot}))
                evolve(*progress, envelope_, report);
        keys_.state_changed();
    }

    // Retention and erasure. The keys change first, because readers of the state rely on that.

    void on(const OfRetention auto& fact) { change(state_.retention, envelope_, fact); }

    void on(const UsageSummarized& summarized) {
        keys_.apply_summary(event_, summarized);
        if (!summarized.runs.empty()) restate_runs(summarized.runs);
        change(state_.retention, envelope_, summarized);
    }

    // A summary replaces the flushes and reports that retention removes.
    void restate_runs(const std::vector<StatedRun>& stated_runs) {
        EdgeProgressList& list = state_.reported.edit();
        NodeRuns& runs = state_.runs.edit();
        for (const StatedRun& stated : stated_runs) {
            if (EdgeProgress* progress = find_progress(list, {stated.node, stated.boot})) {
                progress->last_report = std::max(progress->last_report, stated.last_flush);
                progress->last_counted = std::max(progress->last_counted, stated.last_counted);
            }
            const auto found = runs.find(stated.node);
            if (found == runs.end() || found->second.boot != stated.boot) continue;
            NodeRun& run = found->second;
            run.last_flush = std::max(run.last_flush, stated.last_flush);
            run.last_counted = std::max(run.last_counted, stated.last_counted);
        }
    }

    void on(const ValuesErased& erased) {
        std::set<std::string_view> workspaces;
        for (const ErasedKey& one : erased.keys) {
            workspaces.insert(keys_.workspace_of_key(one.key));
            if (one.lost != 0) keys_.apply_erasure(envelope_.seq, one);
        }
        Edges& edges = state_.edges.edit();
        for (auto& entry : edges.running) {
            EdgeRun& run = entry.second;
            const auto has = [&](std::string_view slug) { return edges.has_disclosed(run, slug); };
            if (std::ranges::any_of(workspaces, has)) run.erasures_due.push_back(envelope_.seq);
        }
        change(state_.retention, envelope_, erased);
    }

    void on(const ErasureFinished& finished) {
        if (state_.edges->running.contains(finished.node))
            change(state_.edges, envelope_, finished);
        else
            change(state_.retention, envelope_, finished);
    }

    // Admin resources.

    void on(const IdentitySet& set) { change(state_.identity, envelope_.seq, set); }
    void on(const WebhookSet& set) { change(state_.webhooks, envelope_, set); }
    void on(const OfReview auto&) { change(state_.reviews, event_); }

    void on(const LogKeyRotated& rotated) {
        state_.log_key.edit() = rotated.after;
        keys_.state_changed();
    }

    // These change nothing, except perhaps the format.
    void on(const OneOf<FormatRaised, SettingsStated, RequestAnswered, UsageGap, HistoryRead,
                        StreamHeadsSealed, TablesDigest, NoticeRaised, DeliveriesStated, FeedSealed,
                        StatementsPosted, EventRemoved> auto&) {}

    LedgerState& state_;
    KeyStore& keys_;
    const Event& event_;
    const Envelope& envelope_;
    const Digest& leaf_;
};

}  // namespace

void apply_event(LedgerState& state, KeyStore& keys, const Event& event, const Digest& leaf,
                 Timestamp previous) {
    EventApplier(state, keys, event, leaf).run(previous);
}

}}  // namespace keyledger::ledger

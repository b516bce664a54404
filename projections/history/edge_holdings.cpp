#include "projections/history/edge_holdings.hpp"

#include "ledger/values/edge_version.hpp"
#include "projections/indexes/index_cursor.hpp"

#include <algorithm>
#include <set>
#include <variant>

namespace keyledger { inline namespace projections {

bool EdgeHoldings::read_on() {
    constexpr int events_per_call = 256;
    const std::uint64_t end = tables_.applied() + 1;
    // The tables always keep the newest runs, so this ledger has never had an edge.
    if (const auto edges = tables_.edges(); edges->running.empty() && edges->ended.empty())
        return false;
    IndexCursor cursor(tables_.event_index());
    for (const EventClass kind : {class_of(EdgeGroupSet{}), class_of(EdgeStarted{}),
                                  class_of(EdgeStopped{}), class_of(ErasureFinished{})})
        cursor.add({.events = kind});
    for (int read = 0; read < events_per_call && next_seq_ < end; ++read) {
        const std::optional<std::uint64_t> seq = cursor.first_in({next_seq_, end});
        const std::optional<PastEvent> past = seq ? history_.event(*seq) : std::nullopt;
        is_stuck_ = seq && !past;
        if (is_stuck_) return false;
        next_seq_ = seq ? *seq + 1 : end;
        const auto take = [&]<class Fact>(const Fact& fact) {
            if constexpr (OfEdges<Fact> || OneOf<Fact, ErasureFinished>)
                this->apply(past->event.envelope, fact);
        };
        if (past) std::visit(take, past->event.body);
    }
    return next_seq_ < end;
}

std::vector<HoldingEdge> EdgeHoldings::holders_of(const PastErasure& erasure) const {
    std::set<std::string> workspaces;
    for (const ErasedKey& time : erasure.times) {
        const ReadGuard reading = tables_.read();
        if (const KeyEntry* key = tables_.find_key(time.key))
            workspaces.insert(key->workspace.slug);
    }
    std::vector<HoldingEdge> holders;
    for (const auto& entry : holdings_) {
        const Holding& holding = entry.second;
        if (holding.erased_until > erasure.last) continue;
        const auto had_values = [&](const std::string& slug) {
            const auto since = holding.values_since.find(slug);
            return since != holding.values_since.end() && since->second < erasure.seq;
        };
        // An erasure doesn't record which addresses it concerned, so any of them may count.
        const bool had_addresses = holding.addresses_since.value_or(erasure.seq) < erasure.seq;
        if (had_addresses || std::ranges::any_of(workspaces, had_values))
            holders.push_back(holding.edge);
    }
    return holders;
}

std::optional<EdgeRunId> EdgeHoldings::ended_run(std::uint64_t edge) const {
    const auto found = holdings_.find(edge);
    if (found == holdings_.end() || !found->second.edge.has_ended) return {};
    return found->second.edge.run;
}

void EdgeHoldings::disclose_to(Holding& holding, std::uint64_t seq) {
    for (const std::string& slug : disclosed_[holding.group])
        holding.values_since.try_emplace(slug, seq);
}

void EdgeHoldings::apply(const Envelope& envelope, const EdgeGroupSet& set) {
    if (set.removes()) {
        disclosed_.erase(set.group);
        return;
    }
    disclosed_[set.group] = set.disclose == 0 ? std::vector<std::string>() : set.workspaces;
    for (auto& [edge, holding] : holdings_) {
        if (holding.group == set.group && !holding.edge.has_ended)
            disclose_to(holding, envelope.seq);
    }
}

// A new run loads its keys again, but inherits the reports on the disk.
void EdgeHoldings::apply(const Envelope& envelope, const EdgeStarted& started) {
    Holding& holding = holdings_[started.edge];
    holding.edge = {.run = {started.edge, started.boot}, .name = started.name};
    holding.group = started.group;
    holding.values_since.clear();
    disclose_to(holding, envelope.seq);
    if (may_spool_addresses(started.version))
        holding.addresses_since = holding.addresses_since.value_or(envelope.seq);
    else
        holding.addresses_since.reset();
}

void EdgeHoldings::apply(const Envelope& envelope, const EdgeStopped& stopped) {
    const auto found = holdings_.find(stopped.edge);
    if (found == holdings_.end()) return;
    Holding& holding = found->second;
    holding.edge.has_ended = true;
    // An operator who forgets an edge vouches for it. One who removes its whole group doesn't.
    const bool is_vouched_for =
        envelope.actor.kind == ActorKind::admin_key && disclosed_.contains(holding.group);
    const bool holds_nothing = holding.values_since.empty() && !holding.addresses_since;
    if (stopped.clean || is_vouched_for || holds_nothing) holdings_.erase(found);
}

void EdgeHoldings::apply(const Envelope& envelope, const ErasureFinished& finished) {
    const auto found = holdings_.find(finished.node);
    if (found == holdings_.end()) return;
    if (envelope.actor.kind == ActorKind::admin_key)
        holdings_.erase(found);
    else
        found->second.erased_until = std::max(found->second.erased_until, finished.until);
}

}}  // namespace keyledger::projections

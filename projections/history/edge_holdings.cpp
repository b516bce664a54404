#include "projections/history/edge_holdings.hpp"

#include "ledger/log/read_watch.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/values/edge_version.hpp"
#include "projections/indexes/index_cursor.hpp"

#include <algorithm>
#include <string_view>
#include <variant>

namespace keyledger { inline namespace projections {
namespace {

// For each workspace, the event that created the oldest of its erased keys.
std::map<std::string, std::uint64_t> oldest_erased_keys(const Tables& tables,
                                                        const PastErasure& erasure) {
    std::map<std::string, std::uint64_t> oldest;
    for (const ErasedKey& time : erasure.times) {
        const ReadGuard reading = tables.read();
        const KeyEntry* key = tables.find_key(time.key);
        if (!key) continue;
        const std::uint64_t created = key->state().created_seq;
        std::uint64_t& seq = oldest.try_emplace(key->workspace.slug, created).first->second;
        seq = std::min(seq, created);
    }
    return oldest;
}

bool is_erased_address(const ErasedValue& value) {
    const std::string_view name = personal_name(value.ordinal);
    return name == "address" || name == "actorAddress";
}

}  // namespace

bool EdgeHoldings::read_on() {
    constexpr int events_per_call = 256;
    const std::uint64_t end = tables_.applied() + 1;
    // The tables always keep the newest runs, so this ledger has never had an edge.
    if (const auto edges = tables_.edges(); edges->running.empty() && edges->ended.empty())
        return false;
    IndexCursor cursor(tables_.event_index());
    for (const EventClass kind :
         {class_of(EdgeGroupSet{}), class_of(EdgeStarted{}), class_of(EdgeStopped{}),
          class_of(ValuesErased{}), class_of(ErasureFinished{})})
        cursor.add({.events = kind});
    for (int read = 0; read < events_per_call && next_seq_ < end; ++read) {
        const std::optional<std::uint64_t> seq = cursor.first_in({next_seq_, end});
        const std::optional<PastEvent> past = seq ? history_.event(*seq) : std::nullopt;
        is_stuck_ = seq && !past;
        if (is_stuck_) break;
        const auto take = [&]<class Fact>(const Fact& fact) {
            if constexpr (OfEdges<Fact> || OneOf<Fact, ErasureFinished>)
                this->apply(past->event.envelope, fact);
            else if constexpr (OneOf<Fact, ValuesErased>)
                this->note_erasure(past->event.envelope.seq);
        };
        const ReadWatch reads;
        if (past) visit(take, past->event.body);
        is_stuck_ = reads.has_failed();
        if (is_stuck_) break;
        next_seq_ = seq ? *seq + 1 : end;
    }
    count_outstanding(next_seq_ >= end);
    return !is_stuck_ && next_seq_ < end;
}

void EdgeHoldings::count_outstanding(bool has_read_all) {
    const auto count = std::ranges::count_if(holdings_, [](const auto& entry) {
        return entry.second.due_until > entry.second.erased_until;
    });
    outstanding_ = count == 0 && !has_read_all ? 1 : static_cast<std::size_t>(count);
}

void EdgeHoldings::note_erasure(std::uint64_t seq) {
    erasures_until_ = seq + 1;
    if (holdings_.empty()) return;
    const std::optional<PastErasure> erasure = erasure_at(history_, seq);
    if (!erasure) return;
    for (const HoldingEdge& edge : holders_of(*erasure))
        holdings_.at(edge.run.edge).due_until = erasure->last + 1;
}

std::vector<HoldingEdge> EdgeHoldings::holders_of(const PastErasure& erasure) const {
    if (holdings_.empty()) return {};
    const auto oldest_keys = oldest_erased_keys(tables_, erasure);
    // Such an address may also have been used with any other key, at any time.
    const bool takes_addresses = std::ranges::any_of(erasure.values, is_erased_address);
    std::vector<HoldingEdge> holders;
    for (const auto& entry : holdings_) {
        const Holding& holding = entry.second;
        if (holding.erased_until > erasure.last) continue;
        const bool was_gone = holding.edge.has_ended && holding.ended_seq < erasure.seq;
        const auto had_key = [&](const auto& oldest) {
            return !was_gone || oldest.second < holding.ended_seq;
        };
        const auto had_values = [&](const auto& oldest) {
            const auto since = holding.values_since.find(oldest.first);
            return since != holding.values_since.end() && since->second < erasure.seq &&
                   had_key(oldest);
        };
        const bool had_addresses =
            holding.addresses_since.value_or(erasure.seq) < erasure.seq &&
            (!was_gone || takes_addresses || std::ranges::any_of(oldest_keys, had_key));
        if (had_addresses || std::ranges::any_of(oldest_keys, had_values))
            holders.push_back(holding.edge);
    }
    return holders;
}

bool EdgeHoldings::may_have_feed_copies() const {
    return is_stuck_ || std::ranges::any_of(copies_, [](const auto& entry) {
               return !entry.second.values_since.empty();
           });
}

std::map<EdgeGroupId, std::string> EdgeHoldings::unattended_copies(
    const PastErasure& erasure) const {
    if (!may_have_feed_copies()) return {};
    std::map<EdgeGroupId, std::string> groups;
    for (const auto& [slug, created] : oldest_erased_keys(tables_, erasure)) {
        for (const auto& [group, copy] : copies_) {
            const auto since = copy.values_since.find(slug);
            if (since != copy.values_since.end() && since->second < erasure.seq &&
                created < copy.written_until && copy.erased_until <= erasure.last)
                groups.emplace(group, copy.name);
        }
    }
    for (const auto& [edge, holding] : holdings_)
        if (!holding.edge.has_ended) groups.erase(holding.group);
    return groups;
}

std::optional<EdgeRunId> EdgeHoldings::ended_run(std::uint64_t edge) const {
    const auto found = holdings_.find(edge);
    if (found == holdings_.end() || !found->second.edge.has_ended) return {};
    return found->second.edge.run;
}

void EdgeHoldings::disclose_to(Holding& holding, std::uint64_t seq) {
    for (const std::string& slug : disclosed_[holding.group]) {
        holding.values_since.try_emplace(slug, seq);
        copies_[holding.group].values_since.try_emplace(slug, seq);
    }
}

void EdgeHoldings::apply(const Envelope& envelope, const EdgeGroupSet& set) {
    if (set.removes()) {
        disclosed_.erase(set.group);
        return;
    }
    copies_[set.group].name = set.name;
    disclosed_[set.group] = set.disclose == 0 ? std::vector<std::string>() : set.workspaces;
    for (auto& [edge, holding] : holdings_) {
        if (holding.group == set.group && !holding.edge.has_ended)
            disclose_to(holding, envelope.seq);
    }
}

// A new run loads its keys again, but may inherit reports or a copy of the feed.
void EdgeHoldings::apply(const Envelope& envelope, const EdgeStarted& started) {
    Holding& holding = holdings_[started.edge];
    holding.edge = {.run = {started.edge, started.boot}, .name = started.name};
    holding.group = started.group;
    copies_[started.group].written_until = UINT64_MAX;
    if (!may_keep_feed_copy(started.version)) {
        holding.values_since.clear();
        holding.due_until = 0;
    }
    if (may_spool_addresses(started.version)) {
        holding.addresses_since = holding.addresses_since.value_or(envelope.seq);
        if (*holding.addresses_since < erasures_until_) holding.due_until = erasures_until_;
    } else {
        holding.addresses_since.reset();
    }
    disclose_to(holding, envelope.seq);
}

void EdgeHoldings::apply(const Envelope& envelope, const EdgeStopped& stopped) {
    const auto found = holdings_.find(stopped.edge);
    if (found == holdings_.end()) return;
    Holding& holding = found->second;
    holding.edge.has_ended = true;
    holding.ended_seq = envelope.seq;
    copies_[holding.group].written_until = envelope.seq;
    // An operator who forgets an edge vouches for it. One who removes its whole group doesn't.
    const bool is_vouched_for =
        envelope.actor.kind == ActorKind::admin_key && disclosed_.contains(holding.group);
    const bool holds_nothing = holding.values_since.empty() && !holding.addresses_since;
    if (stopped.clean || is_vouched_for || holds_nothing) holdings_.erase(found);
}

void EdgeHoldings::apply(const Envelope& envelope, const ErasureFinished& finished) {
    const auto found = holdings_.find(finished.node);
    if (found == holdings_.end()) return;
    if (envelope.actor.kind == ActorKind::admin_key) {
        holdings_.erase(found);
        return;
    }
    found->second.erased_until = std::max(found->second.erased_until, finished.until);
    GroupCopy& copy = copies_[found->second.group];
    copy.erased_until = std::max(copy.erased_until, finished.until);
}

}}  // namespace keyledger::projections

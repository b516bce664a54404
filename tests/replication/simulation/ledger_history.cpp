#include "tests/replication/simulation/ledger_history.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/replay.hpp"
#include "tests/support/random_history.hpp"

#include <set>

namespace keyledger {

void LedgerHistory::shown(const std::string& node, const EventLog& log, std::uint64_t from,
                          Tables& tables, Timestamp latest) {
    const std::uint64_t end = log.next_seq();
    for (std::uint64_t seq = from; seq < end; ++seq) {
        const auto event = log.read(seq);
        if (seq == events_.size()) {
            events_.push_back(*event);
            if (decode(event->leaf, event->personal)->envelope.time > latest)
                violated("the ledger's time ran ahead with event " + std::to_string(seq));
        }
        if (events_[seq].leaf != event->leaf || events_[seq].personal != event->personal)
            violated(node + " holds another event " + std::to_string(seq));
    }
    if (tables.next_seq() != end) return violated(node + " shows other events than it holds");
    const auto [known, is_new] = digests_.emplace(end, tables.digest());
    if (!is_new && known->second != tables.digest())
        violated(node + " has other tables after " + std::to_string(end) + " events");
}

void LedgerHistory::answered(std::uint64_t first_seq, std::uint64_t events, const Digest& slot) {
    if (first_seq + events > events_.size())
        return violated("a client was told of event " + std::to_string(first_seq) +
                        ", which no node shows");
    const StoredEvent& stored = events_[first_seq];
    const auto event = decode(stored.leaf, stored.personal);
    if (!event->envelope.idempotency || event->envelope.idempotency->slot != slot)
        violated("a client was told of event " + std::to_string(first_seq) +
                 ", which is another's");
    told_ = std::max(told_, first_seq + events - 1);
}

void LedgerHistory::used(std::uint64_t seq, const KeyId& key) {
    const std::string told = "a client was told of event " + std::to_string(seq);
    if (seq >= events_.size()) return violated(told + ", which no node shows");
    const auto event = decode(events_[seq].leaf, events_[seq].personal);
    const auto* used = get_if<KeysUsed>(&event->body);
    if (!used || std::ranges::count(used->rows, key, &UseRow::key) == 0)
        violated(told + ", which tells of no use of its key");
    told_ = std::max(told_, seq);
}

void LedgerHistory::answered_without_events(std::uint64_t seq, std::uint64_t asked) {
    if (seq < asked)
        violated("a client was told that nothing is left to do as of event " + std::to_string(seq) +
                 ", when another had been told of " + std::to_string(asked));
}

std::uint64_t LedgerHistory::uses_told_by(std::uint64_t node) const {
    std::uint64_t uses = 0;
    for (const StoredEvent& stored : events_) {
        const auto event = decode(stored.leaf, stored.personal);
        const auto* used = get_if<KeysUsed>(&event->body);
        if (!used || used->flush.node != node) continue;
        for (const UseRow& row : used->rows) uses += row.count;
    }
    return uses;
}

void LedgerHistory::check_rules() {
    std::set<Digest> slots;
    std::map<KeyId, std::uint64_t> limits, spent;
    std::set<KeyId> revoked;
    for (const StoredEvent& stored : events_) {
        const auto event = decode(stored.leaf, stored.personal);
        const auto& asked = event->envelope.idempotency;
        if (asked && !slots.insert(asked->slot).second) violated("a command was applied twice");
        if (const auto* created = get_if<KeyCreated>(&event->body)) {
            if (created->settings.quota) limits[created->key] = created->settings.quota->limit;
        } else if (const auto* gone = get_if<KeyRevoked>(&event->body)) {
            revoked.insert(gone->key);
        } else if (const auto* credited = get_if<KeyCredited>(&event->body)) {
            limits[credited->key] += credited->units;
        } else if (const auto* used = get_if<KeysUsed>(&event->body)) {
            if (used->is_charge()) continue;  // it may overshoot, and be of a revoked key
            for (const UseRow& row : used->rows) {
                if (row.count == 0) ++shared_checks_;
                if (revoked.contains(row.key)) violated("a revoked key was used");
                spent[row.key] += row.cost;
            }
        } else if (const auto* leased = get_if<QuotaLeased>(&event->body)) {
            spent[leased->of_key] += leased->units;
        } else if (const auto* returned = get_if<QuotaReturned>(&event->body)) {
            if (returned->units > spent[returned->of_key]) violated("units came back twice");
            spent[returned->of_key] -= returned->units;
        }
    }
    for (const auto& [key, limit] : limits)
        if (spent[key] > limit) violated("a quota was overshot");
}

void LedgerHistory::check_rows(const std::vector<const EventLog*>& logs) {
    MemoryLog rebuilt;
    copy_events(*logs.front(), rebuilt, logs.front()->next_seq());
    Tables tables;
    const RestoreResult restored = restore(rebuilt, tables, Rebuild::always);
    if (const auto problem = problem_of(restored)) return violated("replayed: " + *problem);
    if (tables.digest() != digests_.rbegin()->second)
        violated("a rebuild makes other tables than the nodes have");
    for (const EventLog* log : logs)
        for (const Family family :
             {Family::streams, Family::idempotency, Family::access, Family::tree})
            if (rows_of(*log, family) != rows_of(rebuilt, family))
                violated("rows of family " + std::to_string(static_cast<int>(family)) +
                         " are not those that a rebuild makes");
}

bool LedgerHistory::has_told(const EventLog& log) const {
    for (std::uint64_t seq = 0; seq <= told_; ++seq) {
        const auto event = log.read(seq);
        if (!event || event->leaf != events_[seq].leaf) return false;
    }
    return true;
}

LedgerHistory LedgerHistory::until(std::uint64_t events) const {
    LedgerHistory first;
    first.events_.assign(events_.begin(), events_.begin() + static_cast<std::ptrdiff_t>(events));
    first.digests_.insert(digests_.begin(), digests_.upper_bound(events));
    return first;
}

void LedgerHistory::violated(std::string what) {
    if (violation_.empty()) violation_ = std::move(what);
}

}  // namespace keyledger

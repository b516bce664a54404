#pragma once
// Keys from the tables and events from the log, for resolving credentials outside the ledger
// thread.

#include "ledger/rules/authority.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <map>

namespace keyledger { inline namespace projections {

// Lives for one question, on one thread: it keeps a copy of every key that it has returned.
class StoredKeys final : public KeyRecords {
public:
    // Without a history, no session or link can be resolved.
    StoredKeys(const Tables& tables, const History* history) : tables_(tables), history_(history) {}

    const KeyState* key(const KeyId& id) const override {
        if (const auto known = copies_.find(id); known != copies_.end()) return &known->second;
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = tables_.find_key(id);
        return entry ? &copies_.emplace(id, entry->state()).first->second : nullptr;
    }

    std::optional<Envelope> envelope(std::uint64_t seq) const override {
        std::optional<PastEvent> past = history_ ? history_->event(seq) : std::nullopt;
        return past ? std::optional(std::move(past->event.envelope)) : std::nullopt;
    }

    std::optional<PastChanges> changes_since(const KeyId& id, LedgerMoment since) const override {
        constexpr std::size_t events_read_max = 256;
        if (!history_) return {};
        const auto seqs =
            history_->newest_key_events(id, UINT64_MAX, events_read_max, KeyEvents::life_cycle);
        PastChanges changes;
        for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
            if (*seq < since.seq) return changes;
            const std::optional<PastEvent> past = history_->event(*seq);
            if (!past) return {};
            if (past->event.envelope.time < since.time) return changes;
            if (const auto* fact = get_if<KeyChanged>(&past->event.body))
                changes.push_back({*seq, *fact});
        }
        if (seqs.size() == events_read_max) return {};
        return changes;
    }

    // The events of the key's stream before `end`, oldest first; nothing if one is unreadable.
    std::optional<std::vector<Event>> life_cycle(const KeyId& id, std::uint64_t end) const {
        if (!history_) return {};
        std::vector<Event> events;
        for (const auto seq :
             history_->newest_key_events(id, end, SIZE_MAX, KeyEvents::life_cycle)) {
            std::optional<PastEvent> past = history_->event(seq);
            if (!past) return {};
            events.push_back(std::move(past->event));
        }
        return events;
    }

    const IdentityState& identity() const override {
        if (!identity_) identity_ = tables_.identity();
        return *identity_;
    }

private:
    const Tables& tables_;
    const History* history_;
    mutable std::map<KeyId, KeyState> copies_;
    mutable std::shared_ptr<const IdentityState> identity_;
};

}}  // namespace keyledger::projections

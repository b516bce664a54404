#pragma once
// Answers a decision's questions about the past, from the log and the batch that is being decided.

#include "ledger/log/event_log.hpp"
#include "ledger/policy/ledger_view.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/sealed_event.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

class Readings;

class PendingHistory final : public DecisionHistory {
public:
    // `view` shows the tables with the batch. All three must outlive this object.
    PendingHistory(const EventLog& log, const Tables& tables, const LedgerView& view)
        : log_(log), tables_(tables), view_(view) {}

    // Begins a new batch.
    void clear();
    // The batch's events must stay where they are until `clear`, but more may be added.
    void follow(const std::vector<SealedEvent>& events) { sealed_ = &events; }
    // Takes note of the batch's next event.
    void note(const Event& event);

    // Brings these up to date, and answers `units` from them until the next call. Null: reads the
    // log on this thread.
    void answer_from(Readings* readings);

    // As in KeyRecords.
    std::optional<Envelope> envelope(std::uint64_t seq) const;
    std::optional<PastChanges> changes_since(const KeyId& id, LedgerMoment since) const;

    std::uint64_t seq_at(Timestamp time) const override;
    std::optional<KeyId> account_at(const KeyId& id, Timestamp time) const override;
    std::vector<PastTerms> terms_since(const KeyId& id, Timestamp time) const override;
    std::optional<std::vector<Event>> life_cycle(const KeyId& id) const override;
    std::vector<PastLifetime> key_lifetimes(const std::string& workspace) const override;
    bool has_returned(const KeyId& id, const LeaseTag& run, std::uint64_t after) const override;
    std::optional<Timestamp> joined_start(const KeyId& id, Timestamp boundary) const override;
    BookMarks book_marks() const override;
    UnitsAnswer units(const UnitsQuestion& question) const override;

private:
    const Event* logged(std::uint64_t seq) const;
    // The events of a key or plan after that time, the newest first. `revision` and `seq` are those
    // of its newest.
    std::vector<const Event*> events_after(const KeyId& id, std::uint64_t revision,
                                           std::uint64_t seq, Timestamp time) const;
    bool bills_earlier_use(const KeyChanged& move) const;
    void catch_up(Readings& readings) const;
    // Nothing if the batch has an event that must be committed first.
    std::optional<UnitsAnswer> read_here(const UnitsQuestion& question) const;

    const EventLog& log_;
    const Tables& tables_;
    const LedgerView& view_;
    Readings* readings_ = nullptr;
    // By seq. The commands that return from their reads all lack the same last few events, and the
    // customers of a report all ask for the same edit of their plan.
    mutable std::map<std::uint64_t, std::optional<Event>> recent_;
    // By workspace, as committed. An adoption or a portal asks once for each key.
    mutable std::map<std::string, std::vector<PastLifetime>> lifetimes_;

    // The rest describes the batch, which the log doesn't show yet.
    const std::vector<SealedEvent>* sealed_ = nullptr;
    std::vector<QuotaReturned> returned_;
    std::uint64_t posted_seq_ = 0;  // of a StatementsPosted
};

}}  // namespace keyledger::replication

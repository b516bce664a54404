#pragma once
// Makes a batch of commands: decides each in order, gives its events their place, time and bytes.

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/decide/check_batch.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/lost_history.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/growing_batch.hpp"
#include "replication/disk/disk_level.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace replication {

// What a command came to, once its batch is committed.
struct Receipt {
    std::uint64_t first_seq = 0;  // of its events
    std::uint64_t events = 0;     // 0: there was nothing left to do
    std::uint64_t seq = 0;        // the newest event that the answer must reflect
    Timestamp time{};             // at which it was decided
    bool replayed = false;        // the same request had been answered before: these are its events
    UseVerdict use;
    std::vector<DigestResult> digests;
    BatchVerdicts checks{};
    std::vector<AdoptionResult> adoptions{};
    bool is_partial = false;  // as in Decision
    ImportPreview preview{};
    std::uint64_t refunded_earlier = 0;  // as in Decision
    ChangeWarnings warnings{};
};

// Lives on the ledger thread. All outlive it.
class BatchBuilder {
public:
    BatchBuilder(const EventLog& log, const Tables& tables, const Clock& clock, Random& random)
        : log_(log), tables_(tables), clock_(clock), random_(random), growing_(log, tables) {
        growing_.view().rank_ids_by(random);
    }

    // Forgets the last batch, which by now is in the tables. `tree` is as for a GrowingBatch.
    void clear(const TreeWriter* tree = nullptr);
    // Forgets it where it is not: it came to nothing, or nobody knows what it came to. Then it is
    // to be cleared.
    void drop();
    // Creates nothing new from now on if this disk is nearly full.
    void set_disk(const DiskSpace& disk) { disk_ = disk; }
    // Decides one command against the tables and the commands before it. A refusal adds nothing.
    // With `readings`, past usage comes from them and not from the log. If they have missed a
    // question, the refusal means nothing: fetch them, and add the command again.
    Result<Receipt> add(const Submission& submission, Readings* readings = nullptr);
    // The same for a UseKey that shares its event with those before and after it, and so can't be
    // known again: it has no Idempotency. That event is there when anything else is added, or
    // `end_uses` was called.
    Result<Receipt> add_use(const Submission& submission, Readings* readings = nullptr);
    void end_uses();
    // Whether it is one of those.
    static bool may_share(const Submission& submission) {
        return !submission.idempotency && holds_alternative<UseKey>(submission.command);
    }

    // Adds the record of a restore or recovery, whose period ends now at the latest. This is
    // deliberately not a command, so that no caller, node or edge can submit it.
    void add_loss(const LostHistory& lost);

    GrowingBatch& growing() { return growing_; }
    const LogBatch& batch() const { return growing_.batch(); }
    const std::vector<SealedEvent>& events() const { return growing_.events(); }
    std::size_t bytes() const { return growing_.bytes(); }

    static constexpr Duration idempotency_kept = std::chrono::hours(24);

private:
    friend class CheckBatches;

    Timestamp now() const;
    // As a command of the server, before the one that would otherwise meet the old plan.
    // It fails only if `readings` miss a question.
    Result<void> start_due_plans(const Command& command, Timestamp now, Readings* readings);
    Result<Decision> decide_from(Readings* readings, const Submission& submission, Timestamp now);
    std::uint64_t newest_seq() const;
    void join(Draft event, Timestamp decided_at);
    std::optional<Result<Receipt>> answered_before(const Idempotency& asked) const;
    void fill(Event& event, const Submission& submission, Draft&& draft, std::size_t position,
              std::size_t count, Timestamp now);
    void seal(const Submission& submission, std::span<Draft> drafts, Timestamp now);

    const EventLog& log_;
    const Tables& tables_;
    const Clock& clock_;
    Random& random_;
    GrowingBatch growing_;
    DiskSpace disk_;
    Timestamp first_due_plan_ = Timestamp::max();
    struct Answered {
        Digest request{};
        Receipt receipt;
        std::uint32_t shared = 0;  // as in IdempotencyRow
    };
    std::map<Digest, Answered> answered_;  // of this batch, by slot
    // For CheckBatches. The retries, withdrawals and refunds of one batch all read its event.
    std::optional<Event> last_read_;
    // Uses whose event is still open.
    struct OpenUses {
        Draft event;
        std::size_t bytes = 0;
        Timestamp newest{};
    };
    std::optional<OpenUses> uses_;
};

}}  // namespace keyledger::replication

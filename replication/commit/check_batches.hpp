#pragma once
// The leader's side of numbered checks: decides each once, and refunds those that are withdrawn.
// docs/contributing/forwarding.md describes the protocol.

#include "ledger/log/idempotency_row.hpp"
#include "ledger/policy/circumstances.hpp"
#include "replication/commit/batch_builder.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace keyledger { inline namespace replication {

// A part of BatchBuilder. All that it remembers is in idempotency rows. None is ever
// overwritten, which `audit verify --derived` would report as damage.
class CheckBatches {
public:
    // `readings` are as in BatchBuilder::add.
    explicit CheckBatches(BatchBuilder& builder, Readings* readings = nullptr)
        : builder_(builder), view_(builder.growing_.view()), readings_(readings) {}

    // With `unstarted`, a check stays undecided if its customer's next plan is due and needs past
    // usage. The caller must start the plans of the customers that it then finds there.
    Receipt add(const CheckBatch& checks, std::set<KeyId>* unstarted = nullptr);
    // Whether `add` has decided no check, and must be repeated once the readings are fetched.
    bool must_wait() const { return must_wait_; }
    // For the retry of a check that was charged in its slot. If that charge was refunded, returns
    // the slot in which the retry must be decided again.
    std::optional<Digest> claim(const Submission& retry);
    // Refunds a check for its receipt, once, whichever attempts rely on its charge.
    Result<Receipt> refund_keyed(Submission refund, const KeyedCheck& check);

private:
    // The attempts that rely on one charge. None: it was refunded.
    using Claims = std::vector<std::uint64_t>;
    // The newest of a series of rows, each of which supersedes the one before it.
    struct Series {
        std::optional<IdempotencyRow> newest{};
        std::size_t size = 0;
    };

    bool has_missed() const;
    void start_due_plans(const CheckBatch& checks, Timestamp now, std::set<KeyId>* unstarted);
    void decide_checks(const CheckBatch& checks, const Digest& slot, const Circumstances& given,
                       BatchVerdicts& result);
    bool may_share(const CheckBatch& checks, const Digest& slot,
                   const std::vector<SharedCheck>& shared) const;
    void decide_keyed_checks(const CheckBatch& checks, BatchVerdicts& result);
    void recall_checks(const CheckBatch& checks, const IdempotencyRow& row, BatchVerdicts& result);
    void withdraw(const Digest& sender, const Withdrawal& withdrawal);
    void withdraw_claim(const Digest& sender, const Withdrawal& withdrawal);
    void refund(const Event& event, std::span<const UseRow> rows, const Digest& slot);

    Series charges_in(const Digest& slot, std::uint64_t until_seq = UINT64_MAX) const;
    // A charge is known by its row.
    Series claim_rows(const IdempotencyRow& charge) const;
    Claims claims_on(const IdempotencyRow& charge) const;
    void state_claims(const IdempotencyRow& charge, const Claims& claims);
    // Null if it can't be read. The result lasts until the next call.
    const Event* event_at(std::uint64_t seq) const;
    std::optional<IdempotencyRow> slot_row(const Digest& slot) const;
    void seal_in_slot(Idempotency idempotency, std::span<Draft> drafts, Timestamp time);
    Circumstances circumstances() const { return {view_, anonymous_, builder_.now()}; }

    BatchBuilder& builder_;
    PendingView& view_;
    Readings* readings_;
    bool must_wait_ = false;
    const Submission anonymous_{};
    std::set<std::size_t> postponed_;  // positions of the checks that wait for a next plan
};

}}  // namespace keyledger::replication

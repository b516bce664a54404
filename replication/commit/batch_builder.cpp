#include "replication/commit/batch_builder.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/log/idempotency_row.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/policy/circumstances.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/stored/event_codec.hpp"
#include "replication/commit/check_batches.hpp"
#include "replication/commit/due_customers.hpp"
#include "replication/commit/payer_changes.hpp"
#include "replication/commit/readings.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// What the ledger holds forever. Sessions and a recovered root key, which has no authority, are
// left out: administrators need these to revoke keys.
bool creates(const Submission& submission, const LedgerView& state) {
    const Command& command = submission.command;
    if (const auto* set = get_if<SetCustomer>(&command))
        return !state.customer(set->workspace, tidied(set->owner));
    if (const auto* adopt = get_if<AdoptCustomers>(&command)) return !adopt->is_dry_run;
    return holds_alternative<ImportKeys>(command) || holds_alternative<OpenReview>(command) ||
           holds_alternative<CreateWorkspace>(command) || holds_alternative<CreatePlan>(command) ||
           (holds_alternative<CreateKey>(command) && submission.authority);
}

// A refund or recount that is based on part of the history would stay wrong. But damage must not
// stop checks, the server's own records, or an administrator who signs in to disable a token.
bool needs_complete_reads(const Submission& submission) {
    const auto needs = [&]<class Kind>(const Kind&) {
        if (OneOf<Kind, RefundKey, SetCustomer, StartNextPlans, RecountPlanUsers, PostStatements,
                  RemoveDetails>)
            return true;
        return submission.authority.has_value() &&
               !OneOf<Kind, UseKey, OpenSession, RevokeKey, RevokeKeys, RevokeDigests, SuspendKey,
                      RotateKey, RetireSecrets>;
    };
    return visit(needs, submission.command);
}

Submission signed_in_as(Submission submission, const ActingIdentity& identity) {
    submission.actor.kind = ActorKind::admin_key;
    submission.actor.id = identity.id;
    submission.actor.identity = identity;
    return submission;
}

// An erasure can't find records that still wait on a node, and a later one can't link them.
bool has_missed_erasure(const Submission& submission, const LedgerView& state) {
    const auto* records = get_if<RecordHistoryReads>(&submission.command);
    if (!records || state.retention().recent_erasures.empty()) return false;
    const Timestamp erased_at = state.retention().recent_erasures.back().time;
    const auto is_older = [&](const auto& record) { return record.first <= erased_at; };
    if (std::ranges::none_of(records->reads, is_older) &&
        std::ranges::none_of(records->requests, is_older))
        return false;
    const KeyState* caller = state.key(submission.actor.id);
    if (const auto opened = caller ? sign_in_of(*caller) : std::nullopt)
        caller = state.key(opened->by);
    return caller != nullptr && caller->settings.name.empty() && caller->settings.owner.empty();
}

Submission without_actor_address(Submission submission) {
    submission.actor.address = {};
    return submission;
}

// Only the last part of a command answers its repeats.
Submission without_idempotency(Submission submission) {
    submission.idempotency.reset();
    return submission;
}

// Draws random bytes in blocks, so that an import doesn't make two system calls for each key. It
// must not outlive its command: a restored virtual machine would use the remaining bytes again.
class BufferedRandom final : public Random {
public:
    explicit BufferedRandom(Random& source) : source_(source) {}

    void fill(std::span<std::uint8_t> bytes) override {
        constexpr std::size_t block_bytes = 4096;
        if (unused_.size() < bytes.size()) {
            unused_.resize(std::max(block_bytes, bytes.size()));
            source_.fill(unused_);
        }
        std::ranges::copy(std::span(unused_).last(bytes.size()), bytes.begin());
        unused_.resize(unused_.size() - bytes.size());
    }
    std::uint16_t id_rank(std::int64_t millisecond, std::uint16_t drawn) override {
        return source_.id_rank(millisecond, drawn);
    }

private:
    Random& source_;
    std::vector<std::uint8_t> unused_;
};

}  // namespace

void BatchBuilder::clear(const TreeWriter* tree) {
    growing_.clear(tree);
    if (growing_.view().has_customers()) first_due_plan_ = first_due_plan(tables_);
    answered_.clear();
    last_read_.reset();
    uses_.reset();
}

void BatchBuilder::drop() {
    growing_.drop();
    answered_.clear();
    last_read_.reset();
    uses_.reset();
}

// No event is earlier than the one before it, whatever the clock says.
Timestamp BatchBuilder::now() const {
    const Timestamp newest = uses_ ? uses_->newest : growing_.view().ledger_time();
    return std::max(clock_.now(), newest);
}

// That an answer must reflect. Of open uses it is the one that they will be.
std::uint64_t BatchBuilder::newest_seq() const {
    const std::uint64_t next_seq = growing_.view().next_seq();
    return uses_ || next_seq == 0 ? next_seq : next_seq - 1;
}

std::optional<Result<Receipt>> BatchBuilder::answered_before(const Idempotency& asked) const {
    const auto here = answered_.find(asked.slot);
    if (here != answered_.end()) {
        const auto& [request, earlier, shared] = here->second;
        if (request != asked.request) return Rejection{Refusal::idempotency_mismatch};
        Receipt receipt = earlier;
        receipt.replayed = true;
        return receipt;
    }
    const auto value = log_.row(Family::idempotency, view_of(asked.slot));
    const auto row = value ? decode_idempotency_row(*value) : std::nullopt;
    if (!row || row->time + idempotency_kept <= now()) return {};
    if (row->request != asked.request) return Rejection{Refusal::idempotency_mismatch};
    Receipt receipt;
    receipt.first_seq = row->first_seq;
    receipt.events = row->count;
    receipt.seq = row->first_seq + row->count - 1;
    receipt.time = row->time;
    receipt.replayed = true;
    return receipt;
}

// All but the id and the seq. `draft` is number `position` of the `count` events of its command.
void BatchBuilder::fill(Event& event, const Submission& submission, Draft&& draft,
                        std::size_t position, std::size_t count, Timestamp now) {
    Envelope& envelope = event.envelope;
    const bool is_new_key = holds_alternative<KeyCreated>(draft.body);
    const StreamHead head = is_new_key ? StreamHead{} : growing_.view().head(draft.stream);
    envelope.time = now;
    envelope.workspace = std::move(draft.workspace);
    envelope.stream = draft.stream;
    envelope.stream_revision = head.revision + 1;
    envelope.previous = head.leaf;
    envelope.actor = submission.actor;
    envelope.request_id.assign(draft.request_prefix).append(submission.request_id);
    envelope.reason = draft.reason.empty() ? submission.reason : draft.reason;
    if (position == 0) envelope.idempotency = submission.idempotency;
    envelope.command_events = position == 0 ? static_cast<std::uint32_t>(count) : 0;
    event.body = std::move(draft.body);
    // Its window was taken from when it was decided: whoever applies it must know where.
    if (auto* used = get_if<KeysUsed>(&event.body); used && used->flush.number == 0) {
        used->flush.node = tables_.own_run().node;
        used->flush.boot = tables_.own_run().boot;
    }
}

// Turns the drafts of one command into events and appends them. The drafts are moved from.
void BatchBuilder::seal(const Submission& submission, std::span<Draft> drafts, Timestamp now) {
    constexpr std::size_t buffered_events_min = 8;
    BufferedRandom buffered(random_);
    Random& random = drafts.size() >= buffered_events_min ? buffered : random_;
    for (std::size_t i = 0; i < drafts.size(); ++i) {
        if (holds_alternative<RecordUses>(submission.command) ||
            holds_alternative<RecordEdgeUses>(submission.command))
            give_way();
        Event event;
        fill(event, submission, std::move(drafts[i]), i, drafts.size(), now);
        event.envelope.id = mint_uuid7(now, random);
        event.envelope.seq = growing_.view().next_seq();
        StoredEvent stored = encode(event, random);
        assert(stored.leaf.size() <= leaf_bytes_max && "decide keeps events small enough");
        growing_.append(std::move(event), std::move(stored));
    }
    if (!drafts.empty()) growing_.finish_appending();
}

// A check takes places in rate windows while it is decided, so its decision is never discarded.
Result<Decision> BatchBuilder::decide_from(Readings* readings, const Submission& submission,
                                           Timestamp now) {
    PendingView& view = growing_.view();
    if (!holds_alternative<UseKey>(submission.command)) view.answer_from(readings);
    Result<Decision> decision = decide(view, submission, now);
    view.answer_from(nullptr);
    if (readings && readings->has_missed()) return Rejection{Refusal::stale_revision};
    return decision;
}

Result<void> BatchBuilder::start_due_plans(const Command& command, Timestamp now,
                                           Readings* readings) {
    const auto* use = get_if<UseKey>(&command);
    if (now < first_due_plan_ && !(use && customer_to_recount(growing_.view(), *use, now)))
        return {};
    std::vector<KeyId> due = due_customers(growing_.view(), command, now);
    if (due.empty()) return {};
    end_uses();
    Submission own;
    own.command = StartNextPlans{std::move(due)};
    const ReadWatch reads;
    Result<Decision> decision = decide_from(readings, own, now);
    if (readings && readings->has_missed()) return decision.error();
    if (decision && !reads.has_failed()) seal(own, decision->events, now);
    return {};
}

Result<Receipt> BatchBuilder::add_use(const Submission& submission, Readings* readings) {
    const Timestamp decided_at = now();
    TRY(start_due_plans(submission.command, decided_at, readings));
    Decision decision = TRY(decide(growing_.view(), submission, decided_at));
    for (Draft& event : decision.events) join(std::move(event), decided_at);
    Receipt receipt;
    receipt.first_seq = growing_.view().next_seq();
    receipt.events = decision.events.size();
    receipt.seq = newest_seq();
    receipt.time = decided_at;
    receipt.use = decision.use;
    return receipt;
}

// `event` holds one check: the key's row, and perhaps its account's, which stay together.
void BatchBuilder::join(Draft event, Timestamp decided_at) {
    std::vector<UseRow>& rows = get<KeysUsed>(event.body).rows;
    std::size_t bytes = 0;
    for (const UseRow& row : rows) bytes += stored_bytes(row) + row_widening_bytes;
    if (uses_ && uses_->bytes + bytes > use_rows_bytes_max) {
        end_uses();
        for (UseRow& row : rows) row.prev_seq = growing_.view().use(row.key).last_seq;
    }
    for (const UseRow& row : rows) growing_.view().count(row);
    if (uses_) {
        std::ranges::move(rows, std::back_inserter(get<KeysUsed>(uses_->event.body).rows));
    } else {
        uses_.emplace(OpenUses{.event = std::move(event)});
    }
    uses_->bytes += bytes;
    uses_->newest = decided_at;
}

void BatchBuilder::end_uses() {
    if (!uses_) return;
    OpenUses uses = std::move(*uses_);
    uses_.reset();
    seal({}, {&uses.event, 1}, uses.newest);
}

void BatchBuilder::add_loss(const LostHistory& lost) {
    end_uses();
    Submission own;
    own.request_id = lost_history_request_id(lost);
    const Timestamp time = now();
    Draft gap = on_ledger_stream(UsageGap{.from = lost.from, .until = std::min(lost.until, time)});
    seal(own, {&gap, 1}, time);
}

Result<Receipt> BatchBuilder::add(const Submission& submission, Readings* readings) {
    const ReadWatch reads;
    end_uses();
    const auto* refund = get_if<RefundKey>(&submission.command);
    if (refund && refund->receipt && refund->receipt->keyed)
        return CheckBatches(*this, readings).refund_keyed(submission, *refund->receipt->keyed);
    if (submission.idempotency) {
        if (auto before = answered_before(*submission.idempotency)) {
            const auto* use = get_if<UseKey>(&submission.command);
            if (!use || !*before) return std::move(*before);
            const std::optional<Digest> next_slot = CheckBatches(*this).claim(submission);
            if (!next_slot) {
                (*before)->use = judge_again({growing_.view(), submission, now()}, *use);
                return std::move(*before);
            }
            Submission retry = submission;
            retry.idempotency->slot = *next_slot;
            return add(retry, readings);
        }
    }
    if (disk_.level != DiskLevel::ok && creates(submission, growing_.view()))
        return disk_refusal(disk_);
    Timestamp decided_at = now();
    // Flushed checks are attributed by their time, so the change must be later than every check
    // that came first. Those have the clock's time, or the ledger's if the clock is behind it.
    if (changes_payer(submission.command)) {
        const bool is_new = creates(submission, growing_.view());
        const Timestamp checked =
            std::max(clock_.now(), is_new ? Timestamp{} : tables_.ledger_time());
        decided_at = std::max(decided_at, checked + Duration(1));
    }
    TRY(start_due_plans(submission.command, decided_at, readings));
    Decision decision = TRY(decide_from(readings, submission, decided_at));
    // The sequencer answers any refusal that follows a failed read as unavailable.
    if (reads.has_failed() && needs_complete_reads(submission))
        return Rejection{Refusal::stale_revision};
    // A node says only once what it has spent of a lease. So the return stands, but pays no debt.
    if (reads.has_failed() && holds_alternative<ReturnQuota>(submission.command)) {
        std::erase_if(decision.events, [](const Draft& event) {
            return !holds_alternative<QuotaReturned>(event.body);
        });
    }
    Receipt receipt;
    receipt.first_seq = growing_.view().next_seq();
    receipt.events = decision.events.size();
    receipt.time = decided_at;
    receipt.use = decision.use;
    receipt.digests = std::move(decision.digests);
    receipt.preview = std::move(decision.preview);
    receipt.adoptions = std::move(decision.adoptions);
    receipt.refunded_earlier = decision.refunded_earlier;
    receipt.warnings = std::move(decision.warnings);
    receipt.is_partial = decision.is_partial;
    if (decision.is_partial)
        seal(without_idempotency(submission), decision.events, decided_at);
    else if (decision.signed_in)
        seal(signed_in_as(submission, *decision.signed_in), decision.events, decided_at);
    else if (has_missed_erasure(submission, growing_.view()))
        seal(without_actor_address(submission), decision.events, decided_at);
    else
        seal(submission, decision.events, decided_at);
    receipt.seq = newest_seq();
    if (decision.notice) {
        Draft notice{.workspace = std::string(system_slug),
                     .stream = {.kind = StreamKind::audit, .key = {}},
                     .body = *decision.notice};
        seal({}, {&notice, 1}, decided_at);
    }
    if (submission.idempotency && receipt.events > 0 && !receipt.is_partial)
        answered_[submission.idempotency->slot] = {submission.idempotency->request, receipt};
    return receipt;
}

}}  // namespace keyledger::replication

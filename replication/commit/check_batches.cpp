#include "replication/commit/check_batches.hpp"

#include "ledger/base/text.hpp"
#include "ledger/decide/decide_refunds.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/stored/event_codec.hpp"
#include "replication/commit/batch_mark.hpp"
#include "replication/commit/due_customers.hpp"
#include "replication/commit/readings.hpp"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t check_claims_max = sizeof(Digest) / sizeof(std::uint64_t);
// A charge becomes final when a series is this long, because each look-up walks it.
constexpr std::size_t check_series_max = 16;
// The claim of an attempt that can't be withdrawn. All others are odd.
constexpr std::uint64_t lasting_claim = 2;

std::uint64_t claim_of(const Digest& sender, const BatchTag& batch, std::size_t position) {
    const Digest hash =
        sha256({view_of(sender), std::to_string(batch.number), " ", std::to_string(position)});
    return load_u64(view_of(hash)) >> 8 | 1;
}

// A check's first claim is its event's request ID, so that only retries need another event.
std::uint64_t claim_in(const std::string& request_id) {
    std::uint64_t number = 0;
    const char* end = request_id.data() + request_id.size();
    const auto [last, error] = std::from_chars(request_id.data(), end, number);
    return error == std::errc() && last == end ? number : lasting_claim;
}

std::string name_of_charge(const IdempotencyRow& charge) {
    const std::string seq = std::to_string(charge.first_seq);
    return charge.shared == 0 ? seq : seq + "." + std::to_string(charge.shared);
}

Digest claims_slot(const IdempotencyRow& charge, std::size_t number) {
    return sha256({"claims\n", name_of_charge(charge), " ", std::to_string(number)});
}

// Where the next attempt is stored, once the charge was refunded.
Digest retry_slot(const IdempotencyRow& charge) {
    return sha256({"retry\n", name_of_charge(charge)});
}

const SharedCheck* shared_check_in(const Event& event, const IdempotencyRow& charge) {
    const auto& stated = event.envelope.idempotency;
    const bool is_listed = stated && charge.shared > 0 && charge.shared <= stated->checks.size();
    return is_listed ? &stated->checks[charge.shared - 1] : nullptr;
}

void expect_keys_of(const CheckBatch& checks, const Tables& tables) {
    std::vector<Digest> digests;
    digests.reserve(checks.uses.size());
    for (const auto& use : checks.uses)
        if (use) digests.push_back(use->digest);
    tables.expect_checks(digests);
}

Draft event_without_rows() {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::uses, .key = {}},
            .body = KeysUsed{}};
}

// The rows of one check in the event of its batch.
std::span<const UseRow> rows_at_position(const Event& event, std::size_t position) {
    const auto* used = get_if<KeysUsed>(&event.body);
    if (!used || !event.envelope.idempotency) return {};
    const BatchMark mark(event.envelope.idempotency->request);
    std::span<const UseRow> rest = used->rows;
    for (std::size_t i = 0; i <= position && !rest.empty(); ++i) {
        if (!mark.is_charged(i)) continue;
        const std::size_t rows = rest.size() > 1 && rest[1].count == 0 ? 2 : 1;
        if (i == position) return rest.first(rows);
        rest = rest.subspan(rows);
    }
    return {};
}

// The rows of a check with an Idempotency-Key. None if the slot is that of another request.
std::span<const UseRow> rows_of_charge(const Event* event, const IdempotencyRow& charge) {
    const auto* used = event ? get_if<KeysUsed>(&event->body) : nullptr;
    if (!used || used->is_charge()) return {};
    if (charge.shared == 0) return used->rows;
    const SharedCheck* check = shared_check_in(*event, charge);
    return check ? rows_at_position(*event, check->position) : std::span<const UseRow>();
}

}  // namespace

Receipt CheckBatches::add(const CheckBatch& checks, std::set<KeyId>* unstarted) {
    builder_.end_uses();
    Receipt receipt;
    receipt.first_seq = view_.next_seq();
    receipt.checks.verdicts.resize(checks.uses.size());
    for (const Withdrawal& withdrawal : checks.withdrawals) withdraw(checks.sender, withdrawal);
    const Digest slot = batch_slot(checks.sender, checks.tag);
    const std::optional<IdempotencyRow> earlier = slot_row(slot);
    const Circumstances given = circumstances();
    expect_keys_of(checks, builder_.tables_);
    if (!earlier) start_due_plans(checks, given.now, unstarted);
    must_wait_ = has_missed();
    if (must_wait_) return receipt;
    if (earlier) {
        recall_checks(checks, *earlier, receipt.checks);
    } else if (!checks.uses.empty()) {
        decide_checks(checks, slot, given, receipt.checks);
        decide_keyed_checks(checks, receipt.checks);
    }
    receipt.events = view_.next_seq() - receipt.first_seq;
    receipt.seq = builder_.newest_seq();
    return receipt;
}

// Whether or not its time is over.
std::optional<IdempotencyRow> CheckBatches::slot_row(const Digest& slot) const {
    if (const auto here = builder_.answered_.find(slot); here != builder_.answered_.end())
        return IdempotencyRow{.request = here->second.request,
                              .first_seq = here->second.receipt.first_seq,
                              .shared = here->second.shared};
    const auto value = builder_.log_.row(Family::idempotency, view_of(slot));
    return value ? decode_idempotency_row(*value) : std::nullopt;
}

void CheckBatches::seal_in_slot(Idempotency idempotency, std::span<Draft> drafts, Timestamp time) {
    const auto note = [&](const Digest& slot, const Digest& request, std::uint32_t shared) {
        auto& answered = builder_.answered_[slot];
        answered.request = request;
        answered.receipt.first_seq = answered.receipt.seq = view_.next_seq();
        answered.shared = shared;
    };
    std::uint32_t shared = 0;
    note(idempotency.slot, idempotency.request, shared);
    for (const SharedCheck& check : idempotency.checks) note(check.slot, check.request, ++shared);
    Submission submission;
    submission.idempotency = std::move(idempotency);
    builder_.seal(submission, drafts, time);
}

// A lone check is smaller in an event of its own, and a retry must claim the earlier charge.
bool CheckBatches::may_share(const CheckBatch& checks, const Digest& slot,
                             const std::vector<SharedCheck>& shared) const {
    return checks.uses.size() > 1 && std::ranges::count(shared, slot, &SharedCheck::slot) == 0 &&
           !slot_row(slot);
}

bool CheckBatches::has_missed() const {
    return readings_ != nullptr && readings_->has_missed();
}

void CheckBatches::start_due_plans(const CheckBatch& checks, Timestamp now,
                                   std::set<KeyId>* unstarted) {
    postponed_.clear();
    const auto awaits_recount = [&](const auto& use) {
        return use && customer_to_recount(view_, *use, now);
    };
    if (now < builder_.first_due_plan_ && std::ranges::none_of(checks.uses, awaits_recount)) return;
    for (std::size_t i = 0; i < checks.uses.size(); ++i) {
        const auto& use = checks.uses[i];
        if (!use) continue;
        Readings none;
        const Result<void> started =
            builder_.start_due_plans(*use, now, unstarted ? &none : readings_);
        if (started || !unstarted) continue;
        postponed_.insert(i);
        unstarted->insert(due_customers(view_, *use, now).front());
    }
}

// The checks share one event. Any that don't fit, or may not share it, stay undecided.
void CheckBatches::decide_checks(const CheckBatch& checks, const Digest& slot,
                                 const Circumstances& given, BatchVerdicts& result) {
    BatchMark mark(checks.tag.number);
    std::vector<SharedCheck> shared;
    for (std::size_t i = 0; i < checks.uses.size(); ++i) {
        const auto& use = checks.uses[i];
        if (!use || postponed_.contains(i)) continue;
        // A sender that named the slot could occupy those of other kinds of request.
        const Digest own_slot = use->idempotency ? check_slot(use->repeat_name) : Digest{};
        if (use->idempotency && !may_share(checks, own_slot, shared)) continue;
        // Its row may also state the balances of the built-in meters, and repeat another.
        const std::size_t bytes =
            stored_bytes_max(*use) + (use->meters.size() + 3) * meter_stored_bytes;
        if (builder_.uses_ && builder_.uses_->bytes + bytes > use_rows_bytes_max) break;
        Result<Decision> decision = decision_on(given, *use);
        if (!decision) continue;
        result.verdicts[i] = {VerdictKind::decided, std::move(decision->use)};
        if (decision->events.empty()) continue;
        builder_.join(std::move(decision->events.front()), given.now);
        // Rows are large, and most checks have two.
        get<KeysUsed>(builder_.uses_->event.body).rows.reserve(2 * checks.uses.size());
        mark.set_charged(i);
        if (!use->idempotency) continue;
        const std::uint64_t claim = claim_of(checks.sender, checks.tag, i);
        shared.push_back({own_slot, use->idempotency->request, claim, i});
        builder_.uses_->bytes += shared_check_bytes;
    }
    // A repeat leaves its mark even without rows, or a late copy could still be charged.
    if (!builder_.uses_ && !checks.is_repeat) return;
    Draft event = builder_.uses_ ? std::move(builder_.uses_->event) : event_without_rows();
    builder_.uses_.reset();
    result.event = view_.next_seq();
    seal_in_slot({slot, mark.bytes(), std::move(shared)}, {&event, 1}, given.now);
}

void CheckBatches::decide_keyed_checks(const CheckBatch& checks, BatchVerdicts& result) {
    for (std::size_t i = 0; i < checks.uses.size(); ++i) {
        const auto& use = checks.uses[i];
        if (!use || !use->idempotency || result.verdicts[i].kind != VerdictKind::undecided ||
            postponed_.contains(i))
            continue;
        Submission submission;
        submission.command = *use;
        submission.idempotency = {check_slot(use->repeat_name), use->idempotency->request};
        submission.request_id = std::to_string(claim_of(checks.sender, checks.tag, i));
        const Result<Receipt> receipt = builder_.add(submission, readings_);
        if (has_missed()) return;  // its next plan has become due this moment
        if (!receipt && customer_to_recount(view_, *use, builder_.now(), true)) continue;
        EdgeVerdict& verdict = result.verdicts[i];
        verdict.kind = VerdictKind::mismatched;
        if (!receipt) continue;
        verdict = {receipt->replayed ? VerdictKind::replayed : VerdictKind::decided, receipt->use};
    }
}

// Nothing says why a check was denied. It stays undecided, and goes into another batch.
void CheckBatches::recall_checks(const CheckBatch& checks, const IdempotencyRow& row,
                                 BatchVerdicts& result) {
    const BatchMark mark(row.request);
    result.event = row.first_seq;
    for (std::size_t i = 0; i < checks.uses.size(); ++i) {
        const auto& use = checks.uses[i];
        EdgeVerdict& verdict = result.verdicts[i];
        if (use && use->idempotency) {
            const std::optional<IdempotencyRow> own =
                charges_in(check_slot(use->repeat_name)).newest;
            const Claims claims = own ? claims_on(*own) : Claims{};
            if (std::ranges::count(claims, claim_of(checks.sender, checks.tag, i)) > 0)
                verdict = {VerdictKind::replayed, judge_again(circumstances(), *use)};
        }
        if (!mark.is_charged(i)) continue;
        if (use) verdict.use = judge_again(circumstances(), *use);
        // It was valid when it was charged, and its caller has been waiting since before then.
        verdict.kind = VerdictKind::decided;
        verdict.use.outcome = Outcome::valid;
    }
}

void CheckBatches::withdraw(const Digest& sender, const Withdrawal& withdrawal) {
    if (withdrawal.slot) return withdraw_claim(sender, withdrawal);
    const Digest slot = sha256({"withdrawal\n", std::to_string(withdrawal.event), " ",
                                std::to_string(withdrawal.position)});
    const Event* event = slot_row(slot) ? nullptr : event_at(withdrawal.event);
    if (!event) return;
    const auto& stated = event->envelope.idempotency;
    if (!stated || stated->slot != batch_slot(sender, withdrawal.batch)) return;
    // Other attempts may rely on a keyed check, so only its claim can be withdrawn.
    if (std::ranges::count(stated->checks, withdrawal.position, &SharedCheck::position) == 0)
        refund(*event, rows_at_position(*event, withdrawal.position), slot);
}

void CheckBatches::withdraw_claim(const Digest& sender, const Withdrawal& withdrawal) {
    const auto [charge, charges] = charges_in(*withdrawal.slot);
    if (!charge || charges >= check_series_max) return;
    Claims claims = claims_on(*charge);
    const Event* event = event_at(charge->first_seq);
    const std::span<const UseRow> rows = rows_of_charge(event, *charge);
    if (rows.empty()) return;
    if (std::erase(claims, claim_of(sender, withdrawal.batch, withdrawal.position)) == 0) return;
    if (!claims.empty()) return state_claims(*charge, claims);
    refund(*event, rows, claims_slot(*charge, claim_rows(*charge).size));
}

void CheckBatches::refund(const Event& event, std::span<const UseRow> rows, const Digest& slot) {
    const Circumstances given = circumstances();
    // After that time, the row of an earlier refund may be gone.
    if (event.envelope.time + BatchBuilder::idempotency_kept <= given.now) return;
    const ReadWatch reads;
    view_.answer_from(readings_);
    Result<Decision> decision = refund_check(given, rows);
    view_.answer_from(nullptr);
    if (decision && !decision->events.empty() && !reads.has_failed() && !has_missed())
        seal_in_slot({.slot = slot}, decision->events, given.now);
}

// Like the last withdrawal, the refund ends all claims, so that a retry of the check pays again.
// Where a withdrawal could not, the refund has a slot of its own, and a retry stays free.
Result<Receipt> CheckBatches::refund_keyed(Submission refund, const KeyedCheck& check) {
    const auto [charge, charges] = charges_in(check.slot, check.seq);
    const Event* event = charge ? event_at(charge->first_seq) : nullptr;
    const auto rows = event ? rows_of_charge(event, *charge) : std::span<const UseRow>();
    if (rows.empty()) return Rejection{Refusal::check_not_recorded};
    // A retry gets a new receipt, but no more time.
    if (event->envelope.time + receipt_lifetime < builder_.now())
        return Rejection{Refusal::receipt_expired};
    refund.command = refund_of_rows(rows);
    const std::size_t changes = claim_rows(*charge).size;
    Digest slot = sha256({"refunded check\n", name_of_charge(*charge)});
    if (claims_on(*charge).empty())
        slot = claims_slot(*charge, changes - 1);  // of the refund that this one repeats
    else if (!slot_row(slot) && charges < check_series_max)
        slot = claims_slot(*charge, changes);
    refund.idempotency = Idempotency{.slot = slot};
    return builder_.add(refund, readings_);
}

std::optional<Digest> CheckBatches::claim(const Submission& retry) {
    const std::optional<IdempotencyRow> charge = slot_row(retry.idempotency->slot);
    if (!charge) return {};
    Claims claims = claims_on(*charge);
    if (claims.empty()) return retry_slot(*charge);
    const std::uint64_t own = claim_in(retry.request_id);
    if (claims.front() == lasting_claim || std::ranges::count(claims, own) > 0) return {};
    claims.push_back(own);
    if (own == lasting_claim || claims.size() > check_claims_max ||
        claim_rows(*charge).size >= check_series_max)
        claims.assign(1, lasting_claim);
    state_claims(*charge, claims);
    return {};
}

CheckBatches::Series CheckBatches::charges_in(const Digest& slot, std::uint64_t until_seq) const {
    Series series;
    for (auto row = slot_row(slot); row && row->first_seq <= until_seq;
         row = slot_row(retry_slot(*row)))
        series = {row, series.size + 1};
    return series;
}

CheckBatches::Series CheckBatches::claim_rows(const IdempotencyRow& charge) const {
    Series series;
    while (const auto row = slot_row(claims_slot(charge, series.size)))
        series = {row, series.size + 1};
    return series;
}

CheckBatches::Claims CheckBatches::claims_on(const IdempotencyRow& charge) const {
    const std::optional<IdempotencyRow> row = claim_rows(charge).newest;
    if (!row) {
        const Event* event = event_at(charge.first_seq);
        if (!event) return {lasting_claim};
        const SharedCheck* check = shared_check_in(*event, charge);
        return {check ? check->claim : claim_in(event->envelope.request_id)};
    }
    Claims claims;
    for (std::size_t at = 0; at < sizeof(Digest); at += sizeof(std::uint64_t))
        if (const auto one = load_u64(view_of(row->request).substr(at))) claims.push_back(one);
    return claims;
}

void CheckBatches::state_claims(const IdempotencyRow& charge, const Claims& claims) {
    std::string bytes;
    for (const std::uint64_t one : claims) append_u64(bytes, one);
    Idempotency stated{.slot = claims_slot(charge, claim_rows(charge).size)};
    std::ranges::copy(bytes, stated.request.begin());
    Draft event = event_without_rows();
    seal_in_slot(std::move(stated), {&event, 1}, builder_.now());
}

const Event* CheckBatches::event_at(std::uint64_t seq) const {
    std::optional<Event>& last = builder_.last_read_;
    if (!last || last->envelope.seq != seq) {
        const std::uint64_t first = builder_.batch().first_seq;
        last.reset();
        if (seq < first)
            last = logged_event(builder_.log_, seq);
        else if (seq - first < builder_.events().size())
            last = builder_.events()[seq - first].event;
    }
    return last ? &*last : nullptr;
}

}}  // namespace keyledger::replication

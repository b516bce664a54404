#include "replication/edges/allowance_messages.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/values/meter_codec.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::uint64_t limits_version = 1;
constexpr std::uint64_t check_batch_version = 2;
// An answer has the balances of each key and its account. Signed numbers leave room for sums.
constexpr FieldFormat limits_format{.items_max = 2 * allowance_items_max, .zigzag_max = 1ULL << 60};

bool is_of_named_limit(const LimitLeft& left) {
    return left.which == Limit::named;
}

bool has_named_parts(const LimitsAnswer& answer) {
    for (const EdgeVerdict& verdict : answer.verdicts)
        if (std::ranges::any_of(verdict.use.limits, is_of_named_limit)) return true;
    return std::ranges::any_of(answer.balances, [](const KeyBalance& balance) {
        return !balance.use.meters.empty() || !balance.further_rates.empty();
    });
}

}  // namespace

void fields(auto& io, MaybeConst<Address> auto& address) {
    io(address.bytes);
}
void fields(auto& io, MaybeConst<Resource> auto& resource) {
    io(resource.kind, resource.id);
}
void fields(auto& io, MaybeConst<Idempotency> auto& idempotency) {
    io(idempotency.request);
}
void fields(auto& io, MaybeConst<UseKey> auto& use) {
    io(use.digest, use.workspace, use.environment, use.scopes, use.resource, use.address);
    const auto [record_address, derived, is_further, has_meters, assumes] =
        io.flags(use.record_address, use.derived, use.is_further, !use.meters.empty(),
                 use.assumed_meters.has_value());
    io.derive(use.is_further, is_further);
    io.derive(use.record_address, record_address);
    io.derive(use.derived, derived);
    io(use.cost, use.origin, use.idempotency, use.repeat_name);
    if (has_meters) io(use.meters, use.paid_meters);
    if (assumes) io(io.present(use.assumed_meters));
}
void fields(auto& io, MaybeConst<RateDraw> auto& draw) {
    io(draw.key, draw.length, draw.window, draw.counted, draw.needed, draw.expected, draw.returned,
       draw.pool);
}
void fields(auto& io, MaybeConst<RateGrant> auto& grant) {
    io(grant.places, grant.left, grant.pool);
}
void fields(auto& io, MaybeConst<LeaseChange> auto& change) {
    io(change.key, change.is_return, change.number, change.units);
}
void fields(auto& io, MaybeConst<LeaseHolders> auto& holders) {
    if (const auto [has_own] = io.flags(holders.own.has_value()); has_own) {
        auto& lease = io.present(holders.own);
        io(lease.holder.number, lease.units, lease.window, lease.key_revision, lease.lasts);
    }
    io(holders.others);
}
void fields(auto& io, MaybeConst<KeyBalance> auto& balance) {
    auto& use = balance.use;
    io(balance.key, balance.revision, use.total, use.last_used_at, use.quota_spent,
       use.quota_window, use.credits, balance.rate_bits, balance.holders);
}
void fields(auto& io, MaybeConst<LimitLeft> auto& left) {
    auto& [window, used, credits, balance, is_known] = left.standing;
    io(left.name, left.counter, window, used, credits, balance, is_known);
}
template <class Io>
void fields(Io& io, MaybeConst<EdgeVerdict> auto& verdict) {
    io.up_to(verdict.kind, VerdictKind::replayed);
    io.require(std::to_underlying(verdict.kind) != 1);  // no kind has that number
    io.up_to(verdict.use.outcome, static_cast<Outcome>(outcomes_count - 1));
    io.up_to(verdict.use.exceeded, Limit::named);
    if (verdict.use.exceeded == Limit::named) io(verdict.use.exceeded_name);
    for (const Limit which : {Limit::quota, Limit::account_quota}) {
        std::int64_t remaining = verdict.use.remaining(which);
        io(remaining);
        if constexpr (Io::is_reading) verdict.use.add_remaining(which, remaining);
    }
}
void fields(auto& io, MaybeConst<AllowanceRequest> auto& request) {
    io.constant(limits_version);
    io(request.draws, request.changes, request.balances);
    if (!io.has_more(1, std::ranges::any_of(request.draws, &RateDraw::counter))) return;
    io.constant(limits_version);  // or a stray byte would pass for a counter
    for (auto& draw : request.draws) io(draw.counter);
    io.require(std::ranges::any_of(request.draws, &RateDraw::counter));
}
template <class Io>
void fields(Io& io, MaybeConst<LimitsAnswer> auto& answer) {
    io.constant(limits_version);
    io(answer.seq, answer.grants, answer.verdicts, answer.balances);
    if (!io.has_more(1, has_named_parts(answer))) return;
    for (auto& verdict : answer.verdicts) {
        auto& limits = verdict.use.limits;
        std::vector<LimitLeft> named;
        std::ranges::copy_if(limits, std::back_inserter(named), is_of_named_limit);
        io(named);
        if constexpr (Io::is_reading) std::ranges::move(named, std::back_inserter(limits));
    }
    for (auto& balance : answer.balances) io(balance.use.meters, balance.further_rates);
    io.require(has_named_parts(answer));
}
void fields(auto& io, MaybeConst<Withdrawal> auto& withdrawal) {
    io(withdrawal.batch.lane, withdrawal.batch.number, withdrawal.event, withdrawal.position,
       withdrawal.slot);
}
void fields(auto& io, MaybeConst<CheckBatch> auto& batch) {
    io.constant(check_batch_version);
    io(batch.sender, batch.tag.lane, batch.tag.number, batch.is_repeat, batch.uses,
       batch.withdrawals);
    io.require(batch.uses.size() + batch.withdrawals.size() <= batch_checks_max);
}
void fields(auto& io, MaybeConst<BatchAnswer> auto& answer) {
    io.constant(check_batch_version);
    io.constant(1);  // says that the event follows
    io(answer.event, answer.limits);
}

template <class Message>
std::string encode_limits(const Message& message) {
    return encode_fields(message, limits_format);
}

template <class Message>
std::optional<Message> decode_limits(std::string_view bytes) {
    return decode_fields<Message>(bytes, limits_format);
}

template std::string encode_limits(const AllowanceRequest&);
template std::string encode_limits(const LimitsAnswer&);
template std::string encode_limits(const CheckBatch&);
template std::string encode_limits(const BatchAnswer&);
template std::optional<CheckBatch> decode_limits(std::string_view);
template std::optional<BatchAnswer> decode_limits(std::string_view);
template std::optional<AllowanceRequest> decode_limits(std::string_view);
template std::optional<LimitsAnswer> decode_limits(std::string_view);

}}  // namespace keyledger::replication

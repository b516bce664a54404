#include "ledger/stored/retention_writer.hpp"

#include "ledger/stored/numbers.hpp"
#include "ledger/stored/value_writer.hpp"

#include <cassert>
#include <chrono>

namespace keyledger { inline namespace ledger {
namespace {

// `init` makes a list of that size, `write_one` fills an element of it.
template <class Value, class Init, class Write>
void write_list(const std::vector<Value>& values, Init init, Write write_one) {
    if (values.empty()) return;
    auto list = init(size32(values.size()));
    for (capnp::uint i = 0; i < list.size(); ++i) write_one(values[i], list[i]);
}

template <class Builder>
void write_key(const KeyId& key, Builder& out) {
    const Halves both = halves(key.uuid);
    out.setKeyHigh(both.high);
    out.setKeyLow(both.low);
}

void write_stated_lease(const QuotaLease& lease, stored::StatedLease::Builder out) {
    out.setNode(lease.holder.node);
    out.setBoot(lease.holder.boot);
    out.setNumber(lease.holder.number);
    out.setUnits(lease.units);
    out.setKeyRevision(lease.key_revision);
    out.setLasts(lease.lasts.count());
    out.setWindow(lease.window);
}

void write_secret(const StatedSecret& secret, stored::StatedSecret::Builder out) {
    out.setVersion(secret.version);
    out.setTime(milliseconds(secret.time));
    out.setSeq(secret.seq);
}

void write_day(const DayOfUse& use, stored::DayOfUse::Builder out) {
    const auto day = std::chrono::floor<std::chrono::days>(use.day.time_since_epoch());
    assert(Timestamp(day) == use.day && day.count() >= 0);
    out.setDay(static_cast<std::uint32_t>(day.count()));
    out.setOutcome(static_cast<std::uint32_t>(use.outcome));
    out.setCount(use.count);
    out.setCost(use.cost);
}

void write_use(const StatedUse& row, stored::StatedUse::Builder out) {
    write_key(row.key, out);
    out.setTotal(row.use.total);
    out.setLastSeq(row.use.last_seq);
    out.setQuotaSpent(row.use.quota_spent);
    out.setQuotaWindow(row.use.quota_window);
    out.setCredits(row.use.credits);
    if (row.use.last_used_at) out.initLastUsedAt().setAt(milliseconds(*row.use.last_used_at));
    write_list(
        row.leases, [&](capnp::uint size) { return out.initLeases(size); }, write_stated_lease);
    write_list(
        row.secrets, [&](capnp::uint size) { return out.initSecrets(size); }, write_secret);
    write_list(
        row.days, [&](capnp::uint size) { return out.initDays(size); }, write_day);
}

void write_run(const StatedRun& run, stored::StatedRun::Builder out) {
    out.setNode(run.node);
    out.setBoot(run.boot);
    out.setLastFlush(run.last_flush);
    out.setLastCounted(milliseconds(run.last_counted));
}

void write_erased(const ErasedKey& erased, stored::ErasedKey::Builder out) {
    write_key(erased.key, out);
    out.setFrom(erased.from);
    out.setUntil(erased.until);
    out.setLost(erased.lost);
}

}  // namespace

void write(const RetentionSet& fact, stored::RetentionSet::Builder out) {
    out.setUses(fact.uses.count());
    out.setReads(fact.reads.count());
    out.setNeedsArchive(fact.needs_archive ? 1 : 0);
}

void write(const UsageSummarized& fact, stored::UsageSummarized::Builder out) {
    out.setFirst(fact.first);
    out.setNext(fact.next);
    write_list(
        fact.rows, [&](capnp::uint size) { return out.initRows(size); }, write_use);
    write_list(
        fact.runs, [&](capnp::uint size) { return out.initRuns(size); }, write_run);
}

void write(const DetailsRemoved& fact, stored::DetailsRemoved::Builder out) {
    out.setDetails(static_cast<std::uint64_t>(fact.details));
    out.setUntil(fact.until);
    out.setBefore(milliseconds(fact.before));
}

void write(const EventsArchived& fact, stored::EventsArchived::Builder out) {
    out.setUntil(fact.until);
    if (!fact.label.empty()) out.setLabel(text(fact.label));
}

void write(const ValuesErased& fact, stored::ValuesErased::Builder out) {
    write_list(
        fact.keys, [&](capnp::uint size) { return out.initKeys(size); }, write_erased);
}

void write(const ErasureFinished& fact, stored::ErasureFinished::Builder out) {
    out.setNode(fact.node);
    out.setUntil(fact.until);
}

}}  // namespace keyledger::ledger

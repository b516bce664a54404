#pragma once
// What the events of retention_facts.hpp say in a stored event.

#include "ledger/rules/event.hpp"
#include "ledger/stored/spelling.hpp"
#include "ledger/stored/spending_reader.hpp"

#include <ledger/stored/event.capnp.h>

#include <cstdint>

namespace keyledger { inline namespace ledger {

// `out` is new. False if a field has no value that a writer gives it.
struct RetentionReader : SpendingReader {
    using SpendingReader::read;

    static bool read(stored::StatedLease::Reader in, QuotaLease& out) {
        out.holder = {.node = in.getNode(), .boot = in.getBoot(), .number = in.getNumber()};
        out.units = in.getUnits();
        out.window = in.getWindow();
        out.key_revision = in.getKeyRevision();
        out.lasts = Duration(in.getLasts());
        return true;
    }

    static bool read(stored::StatedSecret::Reader in, StatedSecret& out) {
        out.time = at(in.getTime());
        out.seq = in.getSeq();
        return number(in.getVersion(), UINT32_MAX, out.version);
    }

    static bool read(stored::DayOfUse::Reader in, DayOfUse& out) {
        out.day = Timestamp(std::chrono::days(in.getDay()));
        out.count = in.getCount();
        out.cost = in.getCost();
        return number(in.getOutcome(), last_outcome, out.outcome);
    }

    static bool read(stored::StatedUse::Reader in, StatedUse& out) {
        out.key.uuid = joined({in.getKeyHigh(), in.getKeyLow()});
        out.use.total = in.getTotal();
        out.use.last_seq = in.getLastSeq();
        out.use.quota_spent = in.getQuotaSpent();
        out.use.quota_window = in.getQuotaWindow();
        out.use.credits = in.getCredits();
        const auto read_one = [](auto element, auto& into) { return read(element, into); };
        if (in.hasLastUsedAt()) {
            if (!is_known(in.getLastUsedAt())) return false;
            read(in.getLastUsedAt(), out.use.last_used_at.emplace());
        }
        return read_list(in.hasLeases(), in.getLeases(), out.leases, read_one) &&
               read_list(in.hasSecrets(), in.getSecrets(), out.secrets, read_one) &&
               read_list(in.hasDays(), in.getDays(), out.days, read_one);
    }

    static bool read(stored::StatedRun::Reader in, StatedRun& out) {
        out = {.node = in.getNode(),
               .boot = in.getBoot(),
               .last_flush = in.getLastFlush(),
               .last_counted = at(in.getLastCounted())};
        return true;
    }

    static bool read(stored::ErasedKey::Reader in, ErasedKey& out) {
        out.key.uuid = joined({in.getKeyHigh(), in.getKeyLow()});
        out.from = in.getFrom();
        out.until = in.getUntil();
        return number(in.getLost(), (1U << settings_count) - 1, out.lost);
    }

    static bool read(stored::RetentionSet::Reader in, RetentionSet& out) {
        out = {.uses = Duration(in.getUses()),
               .reads = Duration(in.getReads()),
               .needs_archive = in.getNeedsArchive() == 1};
        return in.getNeedsArchive() <= 1;
    }

    static bool read(stored::UsageSummarized::Reader in, UsageSummarized& out) {
        out.first = in.getFirst();
        out.next = in.getNext();
        const auto read_one = [](auto element, auto& into) { return read(element, into); };
        return read_list(in.hasRows(), in.getRows(), out.rows, read_one) &&
               read_list(in.hasRuns(), in.getRuns(), out.runs, read_one);
    }

    static bool read(stored::DetailsRemoved::Reader in, DetailsRemoved& out) {
        out.until = in.getUntil();
        out.before = at(in.getBefore());
        return number(in.getDetails(), Details::reads, out.details);
    }

    static bool read(stored::EventsArchived::Reader in, EventsArchived& out) {
        out.until = in.getUntil();
        return text(in.hasLabel(), in.getLabel(), out.label);
    }

    static bool read(stored::ValuesErased::Reader in, ValuesErased& out) {
        const auto read_one = [](auto element, auto& into) { return read(element, into); };
        return read_list(in.hasKeys(), in.getKeys(), out.keys, read_one);
    }

    static bool read(stored::ErasureFinished::Reader in, ErasureFinished& out) {
        out = {.node = in.getNode(), .until = in.getUntil()};
        return true;
    }
};

}}  // namespace keyledger::ledger

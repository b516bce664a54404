#pragma once
// Reads the parts of stored events that spend or add quota units: uses, leases and credits.

#include "ledger/rules/event.hpp"
#include "ledger/stored/limits_reader.hpp"
#include "ledger/stored/spelling.hpp"

#include <ledger/stored/event.capnp.h>

namespace keyledger { inline namespace ledger {

// `out` is new. False if a field has no value that a writer gives it.
struct SpendingReader : LimitsReader {
    using LimitsReader::read;

    static bool read(stored::UseRow::Reader in, UseRow& out) {
        out.key.uuid = joined({in.getKeyHigh(), in.getKeyLow()});
        out.secret_version = in.getSecretVersion();
        out.count = in.getCount();
        out.first = at(in.getFirst());
        out.last = at(in.getLast());
        out.total = in.getTotal();
        out.prev_seq = in.getPrevSeq();
        out.spent = in.getSpent();
        out.cost = in.getCost();
        out.window = in.getWindow();
        out.balance = {.remaining = in.getRemaining(), .credits = in.getCredits()};
        return number(in.getOutcome(), last_outcome, out.outcome) &&
               text(in.hasScope(), in.getScope(), out.scope) &&
               text(in.hasResource(), in.getResource(), out.resource) &&
               digest(in.hasAddress(), in.getAddress(), out.address.commitment);
    }

    static bool read(stored::KeyCredited::Reader in, KeyCredited& out) {
        out.units = in.getUnits();
        return true;
    }

    template <class Reader, class Fact>
    static bool read_lease(Reader in, Fact& out) {
        out.of_key.uuid = joined({in.getOfKeyHigh(), in.getOfKeyLow()});
        out.holder = {.node = in.getNode(), .boot = in.getBoot(), .number = in.getNumber()};
        out.units = in.getUnits();
        return true;
    }

    static bool read(stored::QuotaLeased::Reader in, QuotaLeased& out) {
        out.until = at(in.getUntil());
        out.window = in.getWindow();
        out.key_revision = in.getKeyRevision();
        return read_lease(in, out);
    }

    static bool read(stored::QuotaReturned::Reader in, QuotaReturned& out) {
        out.spent = in.getSpent();
        return read_lease(in, out);
    }
};

}}  // namespace keyledger::ledger

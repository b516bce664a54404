#pragma once
// What the numbers of a stored event say that limit a key: times, rates, quotas and addresses.

#include "ledger/stored/numbers.hpp"
#include "ledger/stored/spelling.hpp"
#include "ledger/values/address.hpp"
#include "ledger/values/limits.hpp"

#include <ledger/stored/event.capnp.h>

#include <cstdint>

namespace keyledger { inline namespace ledger {

// `out` is new. False if the numbers are none that a writer gives.
struct LimitsReader {
    static bool read(stored::Moment::Reader in, Timestamp& out) {
        out = at(in.getAt());
        return true;
    }

    static bool read(stored::RateLimit::Reader in, RateLimit& out) {
        out.window = Duration(in.getWindow());
        return number(in.getLimit(), UINT32_MAX, out.limit);
    }

    static bool read(stored::QuotaLimit::Reader in, QuotaLimit& out) {
        out.limit = in.getLimit();
        if (in.getWindow() != 0) out.window = Duration(in.getWindow());
        out.lease = in.getLease() == 1;
        return in.getLease() <= 1 && number(in.getUnit(), CalendarUnit::month, out.unit) &&
               text(in.hasTimeZone(), in.getTimeZone(), out.time_zone) &&
               out.is_calendar() == in.hasTimeZone() && !(out.is_calendar() && out.window);
    }

    static bool read(stored::KeyRef::Reader in, KeyId& out) {
        out.uuid = joined({in.getKeyHigh(), in.getKeyLow()});
        return true;
    }

    static bool read(stored::AddressRange::Reader in, AddressRange& out) {
        out.base.bytes = joined({in.getBaseHigh(), in.getBaseLow()});
        return number(in.getPrefixBits(), std::uint8_t{128}, out.prefix_bits);
    }
};

}}  // namespace keyledger::ledger

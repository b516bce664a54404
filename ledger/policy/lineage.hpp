#pragma once
// Who could act as a key, and when. This follows from the key's own events, in every format.

#include "ledger/policy/ledger_view.hpp"

namespace keyledger { inline namespace ledger {

// The admin key, person or workload behind an actor, which may be a session. Zero for the server.
KeyId principal_of(const KeyRecords& records, const Actor& actor);

// An event whose actor saw a new token of the key, or chose who can sign in as it.
struct Handover {
    KeyId by{};  // a principal
    LedgerMoment from{};
    // The rotation that replaced the token, and the end of its grace period.
    std::optional<LedgerMoment> until{};

    bool holds_at(LedgerMoment moment) const {
        return from.seq < moment.seq &&
               (!until || moment.seq <= until->seq || moment.time < until->time);
    }
};

// `events` are a key's life cycle. Both lists are in the ledger's order.
std::vector<Handover> handovers_in(const KeyRecords& records, std::span<const Event> events);

// Whether a chain leads on from an inviter to the invited person, and from earlier editors of a
// workload's trust as well as the last one.
enum class Invitations : std::uint8_t { ignored, followed };

// Whether `key` is `ancestor`, or a chain of handovers leads from `ancestor` to it, also through
// keys that have ended since. True if the chain is unreadable or too long to follow.
// The answer is for the moment `at`, or else for now.
bool descends_from(const LedgerView& state, const KeyState& key, const KeyId& ancestor,
                   Invitations invitations = Invitations::ignored,
                   std::optional<LedgerMoment> at = {});

}}  // namespace keyledger::ledger

#pragma once
// The checks that a node or light edge asks the leader to decide, in batches that are safe to
// repeat. docs/contributing/forwarding.md describes the protocol.

#include "ledger/base/sha256.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/rules/command.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The longest list in a batch.
inline constexpr std::size_t batch_checks_max = 160;

// The idempotency slot of a check, from UseKey::repeat_name.
inline Digest check_slot(std::string_view repeat_name) {
    return sha256({"check\n", repeat_name});
}

// A sender has at most one unanswered batch in each lane, and its numbers rise.
struct BatchTag {
    std::uint8_t lane = 0;
    std::uint64_t number = 0;
};

// Asks for the refund of a check whose caller never got the answer.
struct Withdrawal {
    BatchTag batch{};
    std::uint64_t event = 0;       // the seq of that batch's event
    std::uint8_t position = 0;     // of the check in that batch
    std::optional<Digest> slot{};  // of its Idempotency-Key, in place of `event`
};

struct CheckBatch {
    Digest sender{};  // random, and new for each run
    BatchTag tag{};
    bool is_repeat = false;  // an earlier copy may have arrived, or may still arrive
    // An empty one is no longer wanted. Its verdict says whether an earlier copy was charged.
    std::vector<std::optional<UseKey>> uses{};
    std::vector<Withdrawal> withdrawals{};
};

// Sent by number: append only.
enum class VerdictKind : std::uint8_t { undecided = 0, mismatched = 2, decided = 3, replayed = 4 };

struct EdgeVerdict {
    VerdictKind kind = VerdictKind::undecided;
    UseVerdict use{};  // sent without key and secret_version

    bool is_charged() const {
        return kind == VerdictKind::decided && use.outcome == Outcome::valid;
    }
};

struct BatchVerdicts {
    std::uint64_t event = 0;              // the seq of the batch's event, or 0
    std::vector<EdgeVerdict> verdicts{};  // one for each use
};

}}  // namespace keyledger::ledger

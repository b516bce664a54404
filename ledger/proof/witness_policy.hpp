#pragma once
// Which signatures a checkpoint needs before anybody relies on it (C2SP tlog-policy).
//
// Everything here is pure and may be called on any thread.

#include "ledger/proof/signed_note.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

struct PolicyWitness {
    std::string name;  // in the policy only; without spaces, unique among witnesses and groups
    VerifierKey key;
    std::string url;  // where to submit checkpoints; may be empty

    friend bool operator==(const PolicyWitness&, const PolicyWitness&) = default;
};

struct WitnessGroup {
    std::string name;
    std::size_t needed = 0;  // of its witnesses; 0: they are listed, and none has to sign
    std::vector<PolicyWitness> witnesses;

    friend bool operator==(const WitnessGroup&, const WitnessGroup&) = default;
};

// One of the log's keys must have signed, and in each group as many witnesses as it needs. Without
// any key, the reader knows the log from elsewhere.
struct WitnessPolicy {
    std::vector<VerifierKey> log;
    WitnessGroup nodes;    // of the log's own cluster
    WitnessGroup outside;  // run by others

    friend bool operator==(const WitnessPolicy&, const WitnessPolicy&) = default;
};

std::string to_text(const WitnessPolicy& policy);

// What a checkpoint's signatures are worth under a policy. One bad signature by a witness makes
// readers refuse all, so it then counts as having none.
struct PolicyStanding {
    bool is_agreed = false;   // the log and enough of its nodes have signed
    bool is_met = false;      // and enough outside witnesses: everyone accepts it
    std::size_t outside = 0;  // witnesses that have signed
};
PolicyStanding standing_under(const WitnessPolicy& policy, const SignedNote& checkpoint);

}}  // namespace keyledger::ledger

#include "ledger/proof/witness_policy.hpp"

namespace keyledger { inline namespace ledger {
namespace {

constexpr const char* both_groups = "all";

struct Signers {
    std::size_t count = 0;
    bool is_one_bad = false;
};

Signers signers_of(const WitnessGroup& group, const SignedNote& checkpoint) {
    std::vector<VerifierKey> keys;
    keys.reserve(group.witnesses.size());
    for (const PolicyWitness& witness : group.witnesses) keys.push_back(witness.key);
    const NoteCheck check = check_signatures(checkpoint, keys);
    return {.count = check.signers.size(),
            .is_one_bad = check.verdict == NoteVerdict::bad_signature};
}

void append_group(std::string& text, const WitnessGroup& group) {
    text += "group " + group.name + " " + std::to_string(group.needed);
    for (const PolicyWitness& witness : group.witnesses) text += " " + witness.name;
    text += "\n";
}

}  // namespace

std::string to_text(const WitnessPolicy& policy) {
    std::string text;
    for (const VerifierKey& key : policy.log) text += "log " + to_text(key) + "\n";
    for (const WitnessGroup* group : {&policy.nodes, &policy.outside}) {
        for (const PolicyWitness& witness : group->witnesses) {
            text += "witness " + witness.name + " " + to_text(witness.key);
            text += (witness.url.empty() ? "" : " " + witness.url) + "\n";
        }
    }
    std::string quorum = "none";
    for (const WitnessGroup* group : {&policy.nodes, &policy.outside}) {
        if (group->needed == 0) continue;
        append_group(text, *group);
        quorum = group->name;
    }
    if (policy.nodes.needed > 0 && policy.outside.needed > 0) {
        quorum = both_groups;
        text += "group " + quorum + " all " + policy.nodes.name + " " + policy.outside.name + "\n";
    }
    return text + "quorum " + quorum + "\n";
}

PolicyStanding standing_under(const WitnessPolicy& policy, const SignedNote& checkpoint) {
    const bool is_signed =
        policy.log.empty() || check_signatures(checkpoint, policy.log).verdict == NoteVerdict::good;
    const Signers nodes = signers_of(policy.nodes, checkpoint);
    const Signers outside = signers_of(policy.outside, checkpoint);
    if (!is_signed || nodes.is_one_bad || outside.is_one_bad) return {};
    const bool is_agreed = nodes.count >= policy.nodes.needed;
    return {.is_agreed = is_agreed,
            .is_met = is_agreed && outside.count >= policy.outside.needed,
            .outside = outside.count};
}

}}  // namespace keyledger::ledger

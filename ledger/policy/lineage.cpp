#include "ledger/policy/lineage.hpp"

#include "ledger/rules/sign_in.hpp"

#include <map>
#include <set>
#include <utility>

namespace keyledger { inline namespace ledger {

KeyId principal_of(const KeyRecords& records, const Actor& actor) {
    if (actor.kind != ActorKind::admin_key) return {};
    if (actor.identity) return actor.identity->id;
    const KeyState* key = records.key(actor.id);
    const std::optional<SignIn> session = key ? sign_in_of(*key) : std::nullopt;
    return session ? session->by : actor.id;
}

std::vector<Handover> handovers_in(const KeyRecords& records, std::span<const Event> events) {
    std::vector<Handover> all;
    std::map<Digest, std::size_t> working;  // the tokens' positions in `all`
    for (const Event& event : events) {
        const LedgerMoment moment{event.envelope.seq, event.envelope.time};
        const auto add = [&] {
            all.push_back({principal_of(records, event.envelope.actor), moment});
            return all.size() - 1;
        };
        if (const auto* created = get_if<KeyCreated>(&event.body)) {
            working[created->digest] = add();
        } else if (const auto* changed = get_if<KeyChanged>(&event.body)) {
            if (changed->has(Setting::trust)) add();
        } else if (const auto* rehashed = get_if<KeyRehashed>(&event.body)) {
            working[rehashed->digest] = 0;
        } else if (const auto* rotated = get_if<KeyRotated>(&event.body)) {
            for (auto token = working.begin(); token != working.end();) {
                std::optional<LedgerMoment>& until = all.at(token->second).until;
                if (!until || rotated->older_valid_until < until->time)
                    until = LedgerMoment{moment.seq, rotated->older_valid_until};
                token = until->time < moment.time ? working.erase(token) : std::next(token);
            }
            // A known token is stated again to end others, and nobody sees it.
            if (const auto known = working.find(rotated->digest); known != working.end())
                all[known->second].until.reset();
            else
                working[rotated->digest] = add();
        }
    }
    return all;
}

bool descends_from(const LedgerView& state, const KeyState& key, const KeyId& ancestor,
                   Invitations invitations, std::optional<LedgerMoment> at) {
    constexpr std::uint64_t events_read_max = 10'000;
    std::uint64_t events_read = 0;
    std::map<KeyId, std::vector<Handover>> handovers;
    std::set<std::uint64_t> followed;
    const std::optional<Envelope> newest = state.envelope(state.next_seq() - 1);
    const LedgerMoment now{state.next_seq(), newest ? newest->time : key.created_at};
    std::vector<std::pair<KeyId, LedgerMoment>> open{{key.id, at.value_or(now)}};
    while (!open.empty()) {
        const auto [id, moment] = open.back();
        open.pop_back();
        if (id == ancestor) return true;
        const KeyState* link = state.key(id);
        if (!link) continue;
        if (link->origin == Origin::person && invitations == Invitations::ignored) continue;
        if (!handovers.contains(id)) {
            events_read += link->revision;
            const auto events =
                events_read <= events_read_max ? state.history().life_cycle(id) : std::nullopt;
            if (!events) return true;
            handovers[id] = handovers_in(state, *events);
        }
        const std::vector<Handover>& all = handovers[id];
        for (auto handover = all.rbegin(); handover != all.rend(); ++handover) {
            if (!handover->holds_at(moment)) continue;
            if (followed.insert(handover->from.seq).second)
                open.emplace_back(handover->by, handover->from);
            // Otherwise nobody could review a workload whose trust all reviewers have edited.
            if (link->origin == Origin::workload && invitations == Invitations::ignored) break;
        }
    }
    return false;
}

}}  // namespace keyledger::ledger

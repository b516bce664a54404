#include "projections/history/admin_history.hpp"

#include "ledger/rules/authority.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/index_rows.hpp"

#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

class PastAdminRecords final : public KeyRecords {
public:
    PastAdminRecords(AdminHistory& admins, std::uint64_t seq) : admins_(admins), seq_(seq) {}

    const KeyState* key(const KeyId& id) const override { return admins_.key_at(id, seq_); }
    std::optional<Envelope> envelope(std::uint64_t seq) const override {
        return admins_.envelope(seq);
    }
    const IdentityState& identity() const override { return admins_.identity_at(seq_); }

    // Asks about the time of its creation, so that the result tells when it expires.
    std::optional<Authority> session(const KeyState& opened) const {
        return authority_of(*this, opened, opened.secrets.back().digest, opened.created_at);
    }

private:
    AdminHistory& admins_;
    std::uint64_t seq_;
};

template <class Value>
void add_seqs_of(AdminHistory::Seqs& seqs, const std::map<std::uint64_t, Value>& states,
                 std::uint64_t first, std::uint64_t last) {
    for (auto at = states.lower_bound(first); at != states.end() && at->first <= last; ++at)
        seqs.insert(at->first);
}

}  // namespace

void replay_event(KeyState& key, const PastEvent& past) {
    if (const auto* created = get_if<KeyCreated>(&past.event.body))
        key = born(past.event.envelope, *created, past.leaf);
    else
        evolve(key, past.event, past.leaf);
}

std::optional<PastEvent> AdminHistory::read(std::uint64_t seq) {
    ++events_read_;
    std::optional<PastEvent> past = history_.event(seq);
    has_failed_ = has_failed_ || !past;
    return past;
}

const Envelope& AdminHistory::envelope(std::uint64_t seq) {
    const auto [known, is_new] = envelopes_.try_emplace(seq);
    if (auto past = is_new ? read(seq) : std::nullopt)
        known->second = std::move(past->event.envelope);
    return known->second;
}

bool AdminHistory::read_on(std::uint64_t seq) {
    constexpr int events_per_call = 256;
    if (next_seq_ > seq) return false;
    IndexCursor cursor(tables_.event_index());
    cursor.add({.events = class_of(IdentitySet{})});
    cursor.add({.events = class_of(EdgeGroupSet{})});
    for (int count = 0; count < events_per_call && next_seq_ <= seq; ++count) {
        const std::optional<std::uint64_t> at = cursor.first_in({next_seq_, seq + 1});
        next_seq_ = at.value_or(seq) + 1;
        const std::optional<PastEvent> past = at ? read(*at) : std::nullopt;
        if (!past) continue;
        if (const auto* set = get_if<IdentitySet>(&past->event.body))
            evolve(identities_.emplace(*at, identities_.rbegin()->second).first->second, *at, *set);
        if (const auto* set = get_if<EdgeGroupSet>(&past->event.body)) {
            Edges& edges = edges_.emplace(*at, edges_.rbegin()->second).first->second;
            evolve(edges, past->event.envelope, *set);
        }
    }
    return next_seq_ <= seq;
}

void AdminHistory::read_until(std::uint64_t seq) {
    while (next_seq_ <= seq) read_on(seq);
}

const IdentityState& AdminHistory::identity_at(std::uint64_t seq) {
    if (tables_.identity()->revision > 0) read_until(seq);
    return std::prev(identities_.upper_bound(seq))->second;
}

const Edges& AdminHistory::edges_at(std::uint64_t seq) {
    read_until(seq);
    return std::prev(edges_.upper_bound(seq))->second;
}

// A session has its person's scopes, and a resource that names the person's revision.
void AdminHistory::add_sessions(const KeyState& person, Seqs& sign_ins) const {
    if (person.scopes.empty()) return;
    const Resource resource = resource_of({.by = person.id, .revision = person.revision});
    const std::string first =
        access_prefix(system_slug, person.scopes.front(), resource_text(resource));
    std::string end = first;
    ++end.back();
    history_.log().rows(Family::access, first, end,
                        [&](std::string_view row_key, std::string_view sign) {
                            const auto row = parse_access_row_key(row_key);
                            if (row && sign == "+") sign_ins.insert(row->seq);
                            return true;
                        });
}

// Erasures and exports drop a person's metadata. The first sign-in tells all but the subject.
std::string AdminHistory::metadata_of(const KeyState& person, const Seqs& sign_ins) {
    if (sign_ins.empty()) return std::string(invitation_metadata);
    const std::uint64_t first = *sign_ins.begin();
    const auto& sso = identity_at(first).document.sso;
    return sso ? person_metadata(*sso, "", first != person.created_seq) : std::string();
}

const AdminHistory::Life& AdminHistory::life_of(const KeyId& id) {
    const auto [known, is_new] = lives_.try_emplace(id);
    Life& life = known->second;
    if (!is_new) return life;
    KeyState key;
    for (const std::uint64_t seq : history_.key_events(id, 0, no_end, KeyEvents::life_cycle)) {
        const std::optional<PastEvent> past = read(seq);
        if (!past) break;
        const Envelope& said = envelopes_.emplace(seq, past->event.envelope).first->second;
        replay_event(key, *past);
        if (key.origin == Origin::person) {
            if (said.actor.identity && said.actor.identity->id == id) life.sign_ins.insert(seq);
            key.settings.metadata = metadata_of(key, life.sign_ins);
            add_sessions(key, life.sign_ins);
        }
        life.states.emplace(seq, key);
    }
    return life;
}

const KeyState* AdminHistory::key_at(const KeyId& id, std::uint64_t seq) {
    const auto& states = life_of(id).states;
    const auto later = states.upper_bound(seq);
    return later == states.begin() ? nullptr : &std::prev(later)->second;
}

std::vector<AdminGrant> AdminHistory::grants(const KeyState& key, std::uint64_t seq) {
    if (is_sign_in(key)) {
        const std::optional<Authority> authority = PastAdminRecords(*this, seq).session(key);
        if (!authority) return {};
        return {AdminGrant{authority->scopes, authority->bound_workspace}};
    }
    if (!key.is_identity()) return grants_of(key, {}, nullptr);
    const Seqs& sign_ins = life_of(key.id).sign_ins;
    const auto later = sign_ins.upper_bound(seq);
    const auto& before =
        identity_at(later == sign_ins.begin() ? 0 : *std::prev(later)).document.sso;
    const KeyState* restored = key_at(key.id, seq);
    if (!restored) return {};
    return grants_of(*restored, identity_at(seq).document, before ? &*before : nullptr);
}

std::optional<Timestamp> AdminHistory::end_of(const KeyState& key, std::uint64_t seq) {
    Restrictions bounds = restrictions_of(key.settings);
    if (const auto own = is_sign_in(key) ? PastAdminRecords(*this, seq).session(key) : std::nullopt)
        bounds.end_by(own->restrictions.until);
    return bounds.until;
}

AdminHistory::Seqs AdminHistory::changes(const KeyId& id, std::uint64_t seq) {
    Seqs seqs;
    const KeyState* key = key_at(id, seq);
    if (!key) return seqs;
    const std::uint64_t first = key->created_seq;
    const PastAdminRecords records(*this, seq);
    for (std::size_t depth = 0; key && depth <= sign_in_depth_max; ++depth) {
        add_seqs_of(seqs, life_of(key->id).states, first, seq);
        if (key->is_identity()) {
            read_until(seq);
            add_seqs_of(seqs, identities_, first, seq);
        }
        key = is_sign_in(*key) ? creator_of(records, *key) : nullptr;
    }
    // Only the first sign-in after a change tells anything new.
    const Life& life = life_of(id);
    for (const std::uint64_t change : Seqs(seqs)) {
        const auto next = life.sign_ins.upper_bound(change);
        if (next == life.sign_ins.end() || *next > seq) break;
        seqs.insert(*next);
        // A sign-in takes two events to change both the workspace and the scopes.
        if (*next == change + 1 && life.sign_ins.contains(change) && life.states.contains(*next))
            seqs.erase(change);
    }
    return seqs;
}

AdminHistory::Seqs AdminHistory::document_changes(std::uint64_t seq) {
    read_until(seq);
    Seqs seqs;
    add_seqs_of(seqs, identities_, 1, seq);
    add_seqs_of(seqs, edges_, 1, seq);
    return seqs;
}

}}  // namespace keyledger::projections

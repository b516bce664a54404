#pragma once
// What the keys of `system` could do after any event. It rebuilds the records of that time, and
// passes them to the rules that decide requests.

#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/edges.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace keyledger { inline namespace projections {

// Applies the key's next event, which may be its creation.
void replay_event(KeyState& key, const PastEvent& past);

// Serves one request, on one thread at a time. Its arguments outlive it.
class AdminHistory {
public:
    using Seqs = std::set<std::uint64_t>;

    AdminHistory(const History& history, const Tables& tables)
        : history_(history), tables_(tables) {}

    // Reads some more changes of the identity document and of edge groups, up to the event `seq`.
    // True if more are left. Other calls read the rest at once, which is slow without an index.
    bool read_on(std::uint64_t seq);

    // These return the state after the event `seq`.
    const IdentityState& identity_at(std::uint64_t seq);
    const Edges& edges_at(std::uint64_t seq);  // only its groups
    const KeyState* key_at(const KeyId& id, std::uint64_t seq);

    // As grants_of(), and for sessions and links too. `key` is as it stood after the event `seq`.
    std::vector<AdminGrant> grants(const KeyState& key, std::uint64_t seq);
    // When time alone ends those grants.
    std::optional<Timestamp> end_of(const KeyState& key, std::uint64_t seq);

    // The events up to `seq` that may have changed what the key can do.
    Seqs changes(const KeyId& id, std::uint64_t seq);
    // The same for sign-on rules and edge groups.
    Seqs document_changes(std::uint64_t seq);

    std::optional<PastEvent> read(std::uint64_t seq);
    const Envelope& envelope(std::uint64_t seq);
    // An event could not be read, so no answer can be trusted.
    bool has_failed() const { return has_failed_; }
    std::size_t events_read() const { return events_read_; }

private:
    struct Life {
        std::map<std::uint64_t, KeyState> states{};
        Seqs sign_ins{};  // of a person: the events that show that their claims were judged
    };

    const Life& life_of(const KeyId& id);
    std::string metadata_of(const KeyState& person, const Seqs& sign_ins);
    void add_sessions(const KeyState& person, Seqs& sign_ins) const;
    void read_until(std::uint64_t seq);

    const History& history_;
    const Tables& tables_;
    std::map<std::uint64_t, IdentityState> identities_{{0, IdentityState{}}};
    std::map<std::uint64_t, Edges> edges_{{0, Edges{}}};
    std::uint64_t next_seq_ = 0;  // these two are complete before this event
    std::map<KeyId, Life> lives_;
    std::map<std::uint64_t, Envelope> envelopes_;
    std::size_t events_read_ = 0;
    bool has_failed_ = false;
};

}}  // namespace keyledger::projections

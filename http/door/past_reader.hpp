#pragma once
// Keys as of an event, for the answers of administrative routes.

#include "http/requests/query.hpp"
#include "http/verify/checker.hpp"
#include "http/verify/key_document.hpp"
#include "projections/history/history.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

// What `asOf` means: after which event, and at which moment, which may lie after it.
struct AsOf {
    std::uint64_t seq = 0;
    Timestamp at{};
};

// A view that any thread may use. Its sources outlive it.
class PastReader {
public:
    PastReader(const Tables& tables, const History& history, const Checker& checker)
        : tables_(tables), history_(history), checker_(checker) {}

    // The key after the event `seq`; from the tables where it has not changed since. Its uses may
    // be newer.
    std::optional<PastKey> key_at(const KeyId& key, std::uint64_t seq) const;
    // The same with its uses as of then: so a command and its repeat are answered alike.
    std::optional<PastKey> key_as_of(const KeyId& key, std::uint64_t seq) const;
    // The same for a recent event. If the key has had too many uses to count its quota from the
    // history, the counts are the current ones.
    std::optional<PastKey> key_after(const KeyId& key, std::uint64_t seq) const;
    // As it is now, with PastKey::is_last_charged.
    std::optional<PastKey> key_to_change(const KeyId& key) const;
    // The key's counts as that reader sees them. Customers don't see accounts, so
    // they get what is left of a quota that their keys share, where that is less.
    KeyUse use_for(KeyReader reader, const KeyState& key, KeyUse use) const;
    // Writes a customer's members, with their next plan in force if it is due at that time.
    void write_customer(JsonWriter& writer, KeyState customer, KeyUse use, Timestamp at) const;
    // The keys of a command's events, in their order.
    std::vector<KeyId> keys_of(const Receipt& receipt) const;
    // The key that a command created: `asked`, unless the request is a repeat.
    KeyId created_key(const KeyId& asked, const Receipt& receipt) const;
    // Without a moment: now. A number beyond the newest event is a Unix time, which
    // check_asked_filters has made sure of. Nothing before the first event.
    std::optional<AsOf> as_of(const std::optional<AskedMoment>& moment) const;

private:
    std::optional<PastKey> key_alone(const KeyId& key, std::uint64_t seq) const;
    std::optional<PastKey> with_account(std::optional<PastKey> key, std::uint64_t seq) const;
    Timestamp now() const { return checker_.now(); }

    const Tables& tables_;
    const History& history_;
    const Checker& checker_;
};

}}  // namespace keyledger::http

#pragma once
// Making a ledger of another's events: fewer of them, or as another log.
//
// Nothing removes events from a log, so a shorter ledger is a copy. If it lacks events that were
// signed, it continues under a new key, because no key may sign two histories.

#include "http/requests/query.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/retention_facts.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

using EventProgress = std::function<void(std::uint64_t done, std::uint64_t total)>;

// What is left of a ledger where the events after `until` go.
struct KeptEvents {
    std::uint64_t in_place = 0;
    std::size_t behind = 0, behind_all = 0;  // of those that only the Raft log holds
};
// A number beyond the newest event must be a Unix time between the first event and now.
Result<KeptEvents, Failure> events_until(const EventLog& log, const Moment& until);

// Makes a ledger in `directory`, which is not there, with the first `end` events of `from` and all
// that follows from them; it says itself which details were removed there (unsaid_removals). What
// is wrong, in words; then the directory is of no use.
Result<void, Failure> make_shorter_ledger(const EventLog& from, std::uint64_t end,
                                          const std::vector<DetailsRemoved>& removals,
                                          const std::string& directory,
                                          const EventProgress& progress);

// Says in the ledger of `directory` that `after` signs from here on, and not `before`.
Result<void, Failure> make_other_log(const std::string& directory, const VerifierKey& before,
                                     const VerifierKey& after);
Result<SignedNote, Failure> sign_all_events(const EventLog& log, const SignerKey& key);

// A warning if the ledger in `data` has webhooks; else empty.
std::string told_of_webhooks(const std::string& data);

}}  // namespace keyledger::tools

#pragma once
// The routes that gateways call: verify, authorize, ext-authz, errors, introspect, me.
// A check runs on the thread that took the request:
//
//   DataPlane::answer_now        admits the caller
//   DataPlane::answer_check      holds a ReadGuard around the three steps:
//     CheckReader::read          reads what is asked
//     Checker::decide            looks up, judges, spends and counts
//     CheckWriter::write_answer  writes the answer
//
// A check that must wait, for a commit, a slow hash or a light edge's leader, enters by
// DataPlane::answer.

#include "http/responses/exchange.hpp"
#include "http/verify/authenticate.hpp"
#include "http/verify/caller_trust.hpp"
#include "http/verify/check.hpp"
#include "http/verify/check_reader.hpp"
#include "http/verify/check_writer.hpp"
#include "http/verify/checker.hpp"
#include "http/verify/credential.hpp"
#include "http/verify/data_route.hpp"
#include "http/verify/receipt_keys.hpp"
#include "http/verify/use_committer.hpp"
#include "http/wire/caller_line.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct OldHashes;

// A check whose commit is all that remains. The answer needs the members beside `use`, which leaves
// for the leader.
struct DueCommit {
    UseKey use;
    Digest digest = use.digest;
    MeterAmounts meters = use.meters;  // those of a scope may change meanwhile
    bool has_fallback = use.has_fallback;
    std::optional<Digest> slot =
        use.idempotency ? std::optional(use.idempotency->slot) : std::nullopt;
};

// How far DataPlane::answer_now came with a check that must wait, so that nothing counts twice.
// The uses are on the heap because most checks have none, and would pay for clearing their room.
struct CheckProgress {
    std::unique_ptr<UseKey> caller_use{};  // must be committed to judge the caller's key
    Admitted caller{};                     // CallerKey::shown once that key is accepted and counted
    std::unique_ptr<DueCommit> due{};
    PendingCharge charge{};                // refunded unless DataPlane::deliver keeps it
    bool leader_has_failed = false;  // as in LimitWait
    bool awaits_record = false;  // a durable check was denied, counted and answered
    bool has_receipt = false;    // in its answer
};

// One for all HTTP threads. All outlive it.
class DataPlane {
public:
    DataPlane(const Checker& checker, const CallerTrust& trust, const Authenticator& authenticator,
              UseCommitter& committer, OldHashes& old_hashes, std::size_t threads)
        : checker_(checker),
          trust_(trust),
          authenticator_(authenticator),
          committer_(committer),
          old_hashes_(old_hashes),
          reader_(checker.tables(), trust),
          writer_(checker.tables(), threads) {}

    // Whether the body of that route is worth taking in: whoever may not ask is not listened to.
    bool may_send_body(const Request& request) const;
    // Whether the caller is trusted, or names a key that may check from there. Counts nothing.
    bool may_check(const Request& request) const;

    // As Tables::expect_checks.
    void expect_checks(std::span<const Digest> digests) const {
        const ReadGuard reading = checker_.tables().read();
        checker_.tables().expect_checks(digests);
    }

    // Answers at once and returns true, or returns false if `answer` must be awaited with the same
    // `progress`. `rest` is the path behind the route's own part.
    bool answer_now(DataRoute route, std::string_view rest, Exchange& exchange,
                    CheckProgress& progress);
    boost::asio::awaitable<void> answer(DataRoute route, std::string_view rest, Exchange& exchange,
                                        CheckProgress& progress);
    // For a check that `answer_now` has left with `progress.due`, after its commit. Returns like
    // `answer_now`.
    bool answer_committed(DataRoute route, std::string_view rest, Exchange& exchange,
                          CheckProgress& progress, CommittedUse committed);
    // The last step after `answer`: the check keeps its cost if the caller is still there.
    static boost::asio::awaitable<void> deliver(Exchange& exchange, CheckProgress& progress);

    UseCommitter& committer() const { return committer_; }
    ReceiptKeys& receipt_keys() { return receipt_keys_; }
    // For a full edge. It is empty if this node has none.
    std::string receipt_key_text();

private:
    // The credential of the caller itself, where it names one; `differing` if it can't be told. Its
    // token may be in `decoded`.
    Credential caller_credential(DataRoute route, const Request& request,
                                 std::string& decoded) const;
    bool is_trusted(DataRoute route, const Exchange& exchange) const;
    Presented presented_by(DataRoute route, std::string_view token, const Request& request) const;
    std::optional<bool> admit_key_now(DataRoute route, std::string_view token, Exchange& exchange,
                                      CheckProgress& progress) const;
    boost::asio::awaitable<bool> admit(DataRoute route, std::string_view rest, Exchange& exchange,
                                       CheckProgress& progress);
    std::optional<bool> answers_stale(DataRoute route, std::string_view rest,
                                      const Admitted& caller, Exchange& exchange) const;
    // Reads, decides and answers; or leaves a use in `progress` that must be committed first; or
    // leaves a search or limits that must be waited for.
    void answer_check(DataRoute route, std::string_view rest, CheckProgress& progress,
                      HashSearch& search, LimitWait& limits, Exchange& exchange);
    bool awaits_receipt_key(DataRoute route, const Exchange& exchange);
    void add_receipt(const Check& check, const std::optional<KeyedCheck>& keyed,
                     CheckProgress& progress, Exchange& exchange);
    boost::asio::awaitable<void> record_denial();

    const Checker& checker_;
    const CallerTrust& trust_;
    const Authenticator& authenticator_;
    UseCommitter& committer_;
    OldHashes& old_hashes_;
    CheckReader reader_;
    CheckWriter writer_;
    ReceiptKeys receipt_keys_;
};

}}  // namespace keyledger::http

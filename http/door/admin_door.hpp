#pragma once
// What all administrative routes share: who asks, what may be repeated, and how a command becomes
// an answer.

#include "http/door/history_thread.hpp"
#include "http/door/past_reader.hpp"
#include "http/door/recorded_read.hpp"
#include "http/requests/bodies.hpp"
#include "http/requests/query.hpp"
#include "http/responses/request_problem.hpp"
#include "http/verify/authenticate.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct OldHashes;

enum class BodyType : std::uint8_t { any, json, merge_patch };

using PendingReceipt = boost::asio::awaitable<OrProblem<Receipt>>;

// One for all HTTP threads. All outlive it.
class AdminDoor {
public:
    AdminDoor(const Tables& tables, const History& history, Sequencer& sequencer,
              const Authenticator& authenticator, const Checker& checker, Random& random,
              HistoryThread& history_thread, OldHashes& old_hashes)
        : tables_(tables),
          history_(history),
          history_thread_(history_thread),
          sequencer_(sequencer),
          authenticator_(authenticator),
          checker_(checker),
          random_(random),
          old_hashes_(old_hashes) {}

    // A write: the caller, the body's remarks and the request's headers become the circumstances.
    // Raises the exchange's seq to the command's own.
    PendingReceipt submit(Exchange& exchange, const Caller& caller, Command&& command,
                          Remarks remarks, std::optional<std::uint64_t> revision = {});
    // The same for signing in and out, where If-Match and Idempotency-Key mean nothing.
    PendingReceipt submit_plain(Exchange& exchange, const Caller& caller, Command&& command);

    // What makes the request's Idempotency-Key known again; nothing without a well-formed one. It
    // hashes the body, so do it ahead for a long one: see Exchange::idempotency. Any thread.
    std::optional<Idempotency> idempotency_of(const Exchange& exchange, const Caller& caller) const;

    // Submits a command for an unauthenticated caller who has presented a leaked token.
    enum class Awaited : std::uint8_t { commit, every_node };
    PendingReceipt submit_for_stranger(Exchange& exchange, Command&& command, Awaited awaited);

    // Submits the sign-in of a person or workload.
    PendingReceipt submit_sign_in(Exchange& exchange, Command&& command);

    // The key whose id the path names, or 404, to a customer for another's too; 403 if it is
    // outside the caller's bounds.
    Result<KeyId> key_in_path(const Exchange& exchange, const Caller& caller) const;
    // The same for any key.
    Result<void> may_see(const Caller& caller, const KeyId& id) const;
    // The customer whose owner the path names, in a workspace that the caller reaches; or 404.
    Result<KeyId> customer_in_path(const Exchange& exchange) const;
    // The same for a workspace's slug.
    Result<void> workspace_in_path(const Exchange& exchange, const Caller& caller) const;

    // The history was read: an event will say so.
    void note_read(const Caller& caller, const QueryReader& query, HistoryView view) const;
    std::optional<WorkspaceState> workspace_now(std::string_view slug) const;

    const Authenticator& authenticator() const { return authenticator_; }
    const Checker& checker() const { return checker_; }
    PastReader past() const { return {tables_, history_, checker_}; }
    const Tables& tables() const { return tables_; }
    const History& history() const { return history_; }
    // Where to read more of the history than a request's own event.
    HistoryThread& history_thread() const { return history_thread_; }
    // Reads what a revocation's response needs, which must not queue behind searches and exports.
    HistoryThread& revocation_thread() const { return revocation_thread_; }
    static constexpr std::size_t long_body = 16'384;  // some 50 keys, and a tenth of a millisecond
    // Calls `work`, which takes the longer the longer the request's body is: here where that is
    // short, else on the history thread, since a body of thousands of keys takes as long as
    // thousands of checks. `work` lasts until this resumes.
    template <class Work>
    boost::asio::awaitable<void> work_on_body(const Exchange& exchange, const Work& work) const {
        if (exchange.request.body.size() < long_body) {
            work();
        } else {
            co_await history_thread_.once(work);
        }
    }
    OldHashes& old_hashes() const { return old_hashes_; }
    // For the checks and leases of light edges, which have no administrator to answer.
    Sequencer& sequencer() const { return sequencer_; }
    Random& random() const { return random_; }
    Timestamp now() const { return checker_.now(); }

private:
    PendingReceipt commit(Exchange& exchange, OrProblem<std::unique_ptr<Submission>> made,
                          Awaited awaited = Awaited::every_node);

    // `stale_answers`: nodes that are not reached may go on giving some.
    boost::asio::awaitable<void> wait_until_everywhere(Exchange& exchange,
                                                       std::string_view workspace,
                                                       bool stale_answers, bool concerns_all);
    // The revision that If-Match allows, or one of them; a `revision` that is there already stays.
    // Fails if If-Match is malformed, can match none, or does not allow that one.
    OrProblem<void> read_if_match(const Exchange& exchange,
                                  std::optional<std::uint64_t>& revision) const;
    // Of the key or workspace that the path names, as it is shown now.
    std::optional<std::uint64_t> revision_in_path(const Exchange& exchange) const;
    OrProblem<std::unique_ptr<Submission>> submission(const Exchange& exchange,
                                                      const Caller& caller, Command&& command,
                                                      Remarks remarks,
                                                      std::optional<std::uint64_t> revision) const;

    const Tables& tables_;
    const History& history_;
    HistoryThread& history_thread_;
    // A revocation is confirmed even if the key's recent usage can't be read.
    mutable HistoryThread revocation_thread_{"revocations", Pace::busy, OnReadFault::go_on};
    Sequencer& sequencer_;
    const Authenticator& authenticator_;
    const Checker& checker_;
    Random& random_;
    OldHashes& old_hashes_;
};

OrProblem<void> require_no_query(const Request& request);
// An empty body may be of any type.
bool has_type(const Request& request, BodyType type);

bool is_bound_elsewhere(const Caller& caller, std::string_view workspace);
std::string etag_of(std::uint64_t revision);

}}  // namespace keyledger::http

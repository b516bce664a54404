#pragma once
// What all administrative routes share: who asks, what may be repeated, and how a command becomes
// an answer.

#include "http/door/history_thread.hpp"
#include "http/door/past_reader.hpp"
#include "http/door/reads.hpp"
#include "http/requests/bodies.hpp"
#include "http/requests/query.hpp"
#include "http/responses/exchange.hpp"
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
#include <variant>

namespace keyledger { inline namespace http {

struct OldHashes;

enum class BodyType : std::uint8_t { any, json, merge_patch };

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

    // A write: the caller, the body's remarks and the request's headers become the circumstances. A
    // refusal is answered, and there is no receipt. Raises the exchange's seq to the command's own.
    boost::asio::awaitable<std::optional<Receipt>> submit(
        Exchange& exchange, const Caller& caller, Command command, Remarks remarks,
        std::optional<std::uint64_t> revision = {});
    // The same, with the refusal handed back (for a patch that merges again).
    boost::asio::awaitable<std::variant<Receipt, Rejection, std::monostate>> try_submit(
        Exchange& exchange, const Caller& caller, Command&& command, Remarks remarks,
        std::optional<std::uint64_t> revision = {});

    // What makes the request's Idempotency-Key known again; nothing without a well-formed one. It
    // hashes the body, so do it ahead for a long one: see Exchange::idempotency. Any thread.
    std::optional<Idempotency> idempotency_of(const Request& request, const Caller& caller) const;

    // The same for signing in and out, where If-Match and Idempotency-Key mean nothing. False if a
    // refusal was answered.
    boost::asio::awaitable<bool> submit_plain(Exchange& exchange, const Caller& caller,
                                              Command command);

    // Submits a command for an unauthenticated caller who has presented a leaked token.
    // Nothing if a refusal was answered.
    enum class Awaited : std::uint8_t { commit, every_node };
    boost::asio::awaitable<std::optional<Receipt>> submit_for_stranger(Exchange& exchange,
                                                                       Command command,
                                                                       Awaited awaited);

    // Submits the sign-in of a person or workload, and hands a refusal back.
    boost::asio::awaitable<std::variant<Receipt, Rejection, std::monostate>> submit_sign_in(
        Exchange& exchange, Command&& command);

    // The key whose id the path names, or 404 is answered, to a customer for another's too; 403 if
    // it is outside the caller's bounds.
    std::optional<KeyId> key_in_path(Exchange& exchange, const Caller& caller) const;
    // The same for any key. False if a refusal was answered.
    bool may_see(Exchange& exchange, const Caller& caller, const KeyId& id) const;
    // The same for a workspace's slug.
    bool workspace_in_path(Exchange& exchange, const Caller& caller) const;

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
    boost::asio::awaitable<std::variant<Receipt, Rejection, std::monostate>> commit(
        Exchange& exchange, std::unique_ptr<const Submission> asked,
        Awaited awaited = Awaited::every_node);

    // `stale_answers`: nodes that are not reached may go on giving some.
    boost::asio::awaitable<void> wait_until_everywhere(Exchange& exchange,
                                                       std::string_view workspace,
                                                       bool stale_answers) const;
    // The revision that If-Match allows, or one of them; a `revision` that is there already stays.
    // False, and that is answered, if If-Match is malformed, can match none, or does not allow that
    // one.
    bool read_if_match(Exchange& exchange, std::optional<std::uint64_t>& revision) const;
    // Of the key or workspace that the path names, as it is shown now.
    std::optional<std::uint64_t> revision_in_path(const Exchange& exchange) const;
    // Null if a refusal was answered.
    std::unique_ptr<Submission> submission(Exchange& exchange, const Caller& caller,
                                           Command&& command, Remarks remarks,
                                           std::optional<std::uint64_t> revision) const;
    // By which a repeat is known, and another request with the same key.
    Digest hash_of_body(const Request& request, std::string_view key, const Digest& slot) const;

    const Tables& tables_;
    const History& history_;
    HistoryThread& history_thread_;
    Sequencer& sequencer_;
    const Authenticator& authenticator_;
    const Checker& checker_;
    Random& random_;
    OldHashes& old_hashes_;
};

// These return true if the query or body has faults, which they have then answered.
bool answer_faults(Exchange& exchange, const QueryReader& query);
template <class Body>
bool answer_faults(Exchange& exchange, const Parsed<Body>& body) {
    if (!body) answer_problem(exchange, body.faults());
    return !body;
}
// Returns false, and answers 400, if the request has any query parameter.
bool has_no_query(Exchange& exchange);
// False, and 415 is answered, unless the body is of that type; an empty one may be of any.
bool has_type(Exchange& exchange, BodyType type);

bool is_bound_elsewhere(const Caller& caller, std::string_view workspace);
std::string etag_of(std::uint64_t revision);

}}  // namespace keyledger::http

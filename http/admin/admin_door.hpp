#pragma once
// What all administrative routes share: who asks, what may be repeated, and how a command becomes
// an answer.

#include "http/admin/history_thread.hpp"
#include "http/admin/reads.hpp"
#include "http/requests/bodies.hpp"
#include "http/requests/query.hpp"
#include "http/responses/documents.hpp"
#include "http/responses/exchange.hpp"
#include "http/verify/authenticate.hpp"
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

// What `asOf` means: after which event, and at which moment, which may lie after it.
struct AsOf {
    std::uint64_t seq = 0;
    Timestamp at{};
};

enum class BodyType : std::uint8_t { json, merge_patch };

// One for all HTTP threads. All outlive it.
class AdminDoor {
public:
    AdminDoor(const Tables& tables, const History& history, Sequencer& sequencer,
              const Authenticator& authenticator, const Checker& checker, Random& random,
              HistoryThread& history_thread)
        : tables_(tables),
          history_(history),
          history_thread_(history_thread),
          sequencer_(sequencer),
          authenticator_(authenticator),
          checker_(checker),
          random_(random) {}

    boost::asio::awaitable<std::optional<Caller>> require(std::string_view scope,
                                                          Exchange& exchange) const {
        return authenticator_.require(scope, exchange);
    }

    // For what concerns the whole ledger: refuses a caller that is bound to a workspace.
    boost::asio::awaitable<std::optional<Caller>> require_unbound(std::string_view scope,
                                                                  Exchange& exchange) const;

    boost::asio::awaitable<std::optional<Caller>> require_either(std::string_view scope,
                                                                 std::string_view other,
                                                                 Exchange& exchange) const {
        return authenticator_.require_either(scope, other, exchange);
    }

    boost::asio::awaitable<std::optional<Caller>> require_sign_in(Exchange& exchange) const {
        return authenticator_.require_sign_in(exchange);
    }

    bool is_known_admin(const Request& request) const {
        return authenticator_.is_known_admin(request);
    }
    bool is_known_customer(const Request& request, std::string_view workspace) const {
        return authenticator_.is_known_customer(request, workspace);
    }
    bool still_holds(const Authority& authority, std::string_view scope) const {
        return authenticator_.still_holds(authority, scope);
    }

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

    // False, and 415 is answered, unless the body is of that type; an empty one may be of any.
    bool has_type(Exchange& exchange, BodyType type) const;
    // The revision that If-Match allows, or one of them; a `revision` that is there already stays.
    // False, and that is answered, if If-Match is malformed, can match none, or does not allow that
    // one.
    bool read_if_match(Exchange& exchange, std::optional<std::uint64_t>& revision) const;
    // Of the key or workspace that the path names first, as it is shown now.
    std::optional<std::uint64_t> revision_in_path(const Exchange& exchange) const;
    // The key whose id the path names, or 404 is answered, to a customer for another's too; 403 if
    // it is outside the caller's bounds.
    std::optional<KeyId> key_in_path(Exchange& exchange, const Caller& caller) const;
    // The same for any key. False if a refusal was answered.
    bool may_see(Exchange& exchange, const Caller& caller, const KeyId& id) const;
    // The same for a workspace's slug.
    bool workspace_in_path(Exchange& exchange, const Caller& caller) const;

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
    // The key that a command created: `asked`, unless the request is a repeat.
    KeyId created_key(const KeyId& asked, const Receipt& receipt) const;
    // Without a moment: now. Not beyond what is applied; nothing before the first event.
    std::optional<AsOf> as_of(const std::optional<AskedMoment>& moment) const;
    // The history was read: an event will say so.
    void note_read(const Caller& caller, const QueryReader& query, HistoryView view) const;
    std::optional<WorkspaceState> workspace_now(std::string_view slug) const;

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
    Random& random() const { return random_; }
    Timestamp now() const { return checker_.now(); }

private:
    boost::asio::awaitable<std::variant<Receipt, Rejection, std::monostate>> commit(
        Exchange& exchange, std::unique_ptr<const Submission> asked,
        Awaited awaited = Awaited::every_node);

    // `stale_answers`: nodes that are not reached may go on giving some.
    boost::asio::awaitable<void> wait_until_everywhere(Exchange& exchange,
                                                       bool stale_answers) const;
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
};

bool is_bound_elsewhere(const Caller& caller, std::string_view workspace);
std::string etag_of(std::uint64_t revision);

}}  // namespace keyledger::http

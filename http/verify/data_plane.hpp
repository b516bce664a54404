#pragma once
// The routes that gateways call: verify, authorize, ext-authz, errors, introspect, me. check.cpp
// has what happens to a check, in order.

#include "http/responses/exchange.hpp"
#include "http/verify/answers.hpp"
#include "http/verify/authenticate.hpp"
#include "http/verify/caller_trust.hpp"
#include "http/verify/check.hpp"
#include "http/verify/checker.hpp"
#include "http/verify/credential.hpp"
#include "http/verify/data_route.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// One for all HTTP threads. All outlive it.
class DataPlane {
public:
    DataPlane(const Checker& checker, const CallerTrust& trust, const Authenticator& authenticator,
              Sequencer& sequencer, std::size_t threads)
        : checker_(checker),
          trust_(trust),
          authenticator_(authenticator),
          sequencer_(sequencer),
          dialects_(threads) {}

    // Whether the body of that route is worth taking in: whoever may not ask is not listened to.
    bool may_send_body(const Request& request) const;

    // Answers at once and returns true; or returns false where something must be committed before
    // the answer, and then `answer` must be awaited. It is given the `use` that this one found to
    // be all that is left to do, if it did. `rest` is the path behind the route's own part.
    bool answer_now(DataRoute route, std::string_view rest, Exchange& exchange,
                    std::optional<UseKey>& use);
    boost::asio::awaitable<void> answer(DataRoute route, std::string_view rest, Exchange& exchange,
                                        std::optional<UseKey>& use);

private:
    // What is known of a caller that may ask.
    struct Admitted {
        CallerKey key = CallerKey::none;
        std::optional<std::string> workspace;  // the only one that its key may ask about
    };
    // The credential of the caller itself, where it names one; `differing` if it can't be told. Its
    // token may be in `decoded`.
    Credential caller_credential(DataRoute route, const Request& request,
                                 std::string& decoded) const;
    bool is_trusted(DataRoute route, const Exchange& exchange) const;
    boost::asio::awaitable<bool> admit(DataRoute route, std::string_view rest, Exchange& exchange,
                                       Admitted& caller);
    std::optional<bool> answers_stale(DataRoute route, std::string_view rest,
                                      const Admitted& caller, Exchange& exchange) const;
    // Reads, decides and answers; or returns what must be committed first.
    std::optional<UseKey> answer_check(DataRoute route, std::string_view rest,
                                       const Admitted& caller, Exchange& exchange);
    void answer_committed(DataRoute route, std::string_view rest, const Admitted& caller,
                          const Digest& digest, const UseVerdict& verdict, Exchange& exchange);
    void write_answer(DataRoute route, Exchange& exchange, const Check& check);
    void write_denied(Exchange& exchange, const WorkspaceEntry& entry, const Check& check);
    // Verify with "answer": true (client_answer.cpp).
    void write_client_answer(Exchange& exchange, const Check& check);
    void answer_errors(std::string_view rest, Exchange& exchange);

    // Fill in what is asked (read_check.cpp). False if the answer is written already.
    bool read_check(DataRoute route, std::string_view rest, const Admitted& caller,
                    Exchange& exchange, Check& out) const;
    bool read_verify(Exchange& exchange, Check& out) const;
    bool has_workspace(std::string_view slug, Exchange& exchange) const;
    bool read_form(Exchange& exchange, Check& out) const;
    bool read_path(DataRoute route, std::string_view rest, const Admitted& caller,
                   Exchange& exchange, Check& out) const;
    void read_client(const Request& request, const Admitted& caller, Check& out) const;
    bool read_idempotency(Exchange& exchange, UseKey& use) const;

    const Checker& checker_;
    const CallerTrust& trust_;
    const Authenticator& authenticator_;
    Sequencer& sequencer_;
    DialectCache dialects_;
};

}}  // namespace keyledger::http

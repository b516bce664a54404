#pragma once
// What came of one attempt to deliver a message.

#include "http/client/send_error.hpp"
#include "ledger/base/time.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// The command line recognizes a trial copy by this cause.
inline constexpr std::string_view trial_copy_cause =
    "this is a trial copy, which calls no webhooks";

// As the API, the log and the command line say it; empty for `none`.
constexpr std::string_view to_text(SendError error) {
    switch (error) {
        case SendError::none:
            break;
        case SendError::bad_status:
            return "bad_status";
        case SendError::address_not_allowed:
            return "address_not_allowed";
        case SendError::name_not_resolved:
            return "name_not_resolved";
        case SendError::connection_failed:
            return "connection_failed";
        case SendError::tls_failed:
            return "tls_failed";
        case SendError::timeout:
            return "timeout";
        case SendError::invalid_response:
            return "invalid_response";
        case SendError::secret_missing:
            return "secret_missing";
        case SendError::proxy_failed:
            return "proxy_failed";
    }
    return "";
}

// Never the answer's body, or the address that was called: a test call must not become a scanner.
struct Attempt {
    SendError error = SendError::none;
    int status = 0;  // 0: there was no answer
    Timestamp time{};
    Duration took{};
    std::string cause{};  // of tls_failed and proxy_failed
    std::optional<Duration> retry_after{};

    bool is_delivered() const { return error == SendError::none; }
    bool asks_for_pause() const { return status == 429 || (status == 503 && retry_after); }
    bool says_gone() const { return status == 410; }
};

}}  // namespace keyledger::http

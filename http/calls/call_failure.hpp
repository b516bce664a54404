#pragma once
// Why work that calls the API has failed. A command ends with an exit code for it, and a route
// with a status.

#include "http/client/http_call.hpp"
#include "ledger/base/result.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

enum class FailureKind : std::uint8_t {
    error,
    usage,  // the options make no sense
    not_found,
    not_authorised,
    conflict,
    integrity,  // a proof, a hash or a signature does not hold
    unavailable,
};

struct CallFailure {
    FailureKind kind = FailureKind::error;
    std::vector<std::string> lines{};
    int status = 0;                     // of the response that caused it, if one did
    std::vector<std::string> places{};  // "FILE:LINE: what" of each row that `lines` are about
};

template <class T = void>
using Called = Result<T, CallFailure>;

CallFailure call_failure(std::string what, FailureKind kind = FailureKind::error);
// Fails without a message: only the output knows why it took no more, and whom to tell.
Called<> check_written(bool is_written);

// Its places and lines, with newlines between them.
std::string failure_text(const CallFailure& failure);

// 0 is no answer at all.
FailureKind failure_kind_of(int status);

// Gives the place of a fault (a pointer into the body, or the name of a parameter or header)
// another name: "/items/17/name" -> "FILE:18: /name".
using PlaceNames = std::function<std::string(std::string_view place)>;

// A line for each fault that a problem document (RFC 9457) lists, else one for the whole of it.
// Without newlines; control characters are escaped.
std::vector<std::string> failure_lines(const HttpAnswer& answer, const PlaceNames& names = {});

}}  // namespace keyledger::http

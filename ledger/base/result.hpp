#pragma once
// The outcome of an operation that may be refused, or fail.

#include <boost/system/result.hpp>

#include <utility>

namespace keyledger { inline namespace ledger {

struct Rejection;

// A value, or the reason there is none. Boost 1.81's own type is not nodiscard: a dropped one of
// these is a warning, and warnings are errors.
template <class T, class Error = Rejection>
class [[nodiscard]] Result : public boost::system::result<T, Error> {
public:
    using boost::system::result<T, Error>::result;
};

}}  // namespace keyledger::ledger

// Unwraps a Result, or returns its error from the enclosing function.
// Plain functions only: GCC 12 cannot compile a co_await inside it.
#define TRY(expression)                                      \
    __extension__({                                          \
        auto try_result = (expression);                      \
        if (!try_result) [[unlikely]] return try_result.error(); \
        *std::move(try_result);                              \
    })

#pragma once
// The outcome of an operation that may be refused, or fail.

#include <boost/system/result.hpp>

#include <type_traits>
#include <utility>

namespace keyledger { inline namespace ledger {

struct Rejection;

template <class From, class To, class Other>
concept ConvertsOnlyTo = std::is_convertible_v<From, To> && !std::is_convertible_v<From, Other>;

// A value, or the reason there is none. Boost 1.81's own type is not nodiscard: a dropped one of
// these is a warning, and warnings are errors. It is true on success, and `error()` returns a copy.
template <class T, class Error = Rejection>
class [[nodiscard]] Result : public boost::system::result<T, Error> {
    using Base = boost::system::result<T, Error>;

public:
    using Base::Base;
    Result() = default;

    // These ask what `From` converts to. Boost 1.81 asks what can be constructed from it, which
    // makes a text ambiguous between std::string and any struct that begins with one.
    template <ConvertsOnlyTo<T, Error> From = T>
    Result(From&& from) : Base(boost::system::in_place_value, std::forward<From>(from)) {}
    template <ConvertsOnlyTo<Error, T> From, class = void>  // distinct even if T is Error
    Result(From&& from) : Base(boost::system::in_place_error, std::forward<From>(from)) {}
};

}}  // namespace keyledger::ledger

// Unwraps a Result, or returns its error from the enclosing function.
// Plain functions only: a coroutine cannot use `return`.
#define TRY(expression)                                      \
    __extension__({                                          \
        auto try_result = (expression);                      \
        if (!try_result) [[unlikely]] return try_result.error(); \
        *std::move(try_result);                              \
    })

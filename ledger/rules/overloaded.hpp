#pragma once
// Several lambdas as one visitor of a variant.

#include <concepts>

namespace keyledger { inline namespace ledger {

template <class... Visitors>
struct Overloaded : Visitors... {
    using Visitors::operator()...;
};
template <class... Visitors>
Overloaded(Visitors...) -> Overloaded<Visitors...>;

// Lets one visitor name several alternatives, where `auto` would also accept those added later.
template <class Fact, class... Kinds>
concept OneOf = (std::same_as<Fact, Kinds> || ...);

}}  // namespace keyledger::ledger

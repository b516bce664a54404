#pragma once
// A variant for the two types that have dozens of alternatives: events and commands.
//
// std::variant nests one union in the next, so the functions that it compiles grow with the square
// of their number: for these two, a third of all functions in this layer. This one keeps its
// value in plain bytes. It has the part of std::variant's interface that we use, without `std::`.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <new>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace keyledger { inline namespace ledger {

// Derive a struct from it. Its short name then stands for the list in every symbol.
template <class... Types>
struct TypeList {
    static constexpr std::size_t size = sizeof...(Types);
    static constexpr std::size_t bytes = std::max({sizeof(Types)...});
    static constexpr std::size_t alignment = std::max({alignof(Types)...});

    template <std::size_t Index>
    using At = std::tuple_element_t<Index, std::tuple<Types...>>;

    // `size` if it isn't listed.
    template <class Type>
    static constexpr std::size_t index_of = [] {
        std::size_t index = 0;
        (void)((std::is_same_v<Type, Types> || (++index, false)) || ...);
        return index;
    }();
};

template <class Type, class List>
concept ListedIn = List::template index_of<Type> != List::size;

// Always has a value, at first of the first type. Declare each use of it as an `extern template`,
// so that one file compiles the copying and destroying of all its alternatives.
template <class List>
class WideVariant {
    static_assert(List::size <= UINT8_MAX);

public:
    WideVariant();
    WideVariant(const WideVariant& other);
    WideVariant(WideVariant&& other) noexcept;
    WideVariant& operator=(const WideVariant& other);
    WideVariant& operator=(WideVariant&& other) noexcept;
    ~WideVariant();

    template <class Value>
    requires ListedIn<std::remove_cvref_t<Value>, List> WideVariant(Value&& value) {
        construct<std::remove_cvref_t<Value>>(std::forward<Value>(value));
    }

    std::size_t index() const { return index_; }

    template <ListedIn<List> Type>
    Type& emplace() noexcept {
        destroy();
        return construct<Type>();
    }

    // The value, which must be of that type.
    template <class Type>
    Type& as() {
        return *std::launder(reinterpret_cast<Type*>(bytes_));
    }
    template <class Type>
    const Type& as() const {
        return *std::launder(reinterpret_cast<const Type*>(bytes_));
    }

private:
    template <class Type, class... From>
    Type& construct(From&&... from) {
        index_ = List::template index_of<Type>;
        return *::new (static_cast<void*>(bytes_)) Type(std::forward<From>(from)...);
    }
    void take(WideVariant& other) noexcept;
    void destroy() noexcept;

    alignas(List::alignment) std::byte bytes_[List::bytes];
    std::uint8_t index_ = 0;
};

template <class Type, class List>
requires ListedIn<Type, List>
bool holds_alternative(const WideVariant<List>& variant) {
    return variant.index() == List::template index_of<Type>;
}

template <class Type, class List>
Type* get_if(WideVariant<List>* variant) {
    return holds_alternative<Type>(*variant) ? &variant->template as<Type>() : nullptr;
}
template <class Type, class List>
const Type* get_if(const WideVariant<List>* variant) {
    return holds_alternative<Type>(*variant) ? &variant->template as<Type>() : nullptr;
}

template <class Type, class List>
Type& get(WideVariant<List>& variant) {
    if (!holds_alternative<Type>(variant)) throw std::bad_variant_access();
    return variant.template as<Type>();
}
template <class Type, class List>
const Type& get(const WideVariant<List>& variant) {
    if (!holds_alternative<Type>(variant)) throw std::bad_variant_access();
    return variant.template as<Type>();
}

template <class Type, class Visitor, class Variant>
decltype(auto) visit_as(Visitor& visitor, Variant& variant) {
    return visitor(variant.template as<Type>());
}

// The visitor must return the same type for each alternative.
template <class Visitor, class Variant, class... Types>
decltype(auto) visit_among(TypeList<Types...> /*list*/, Visitor& visitor, Variant& variant) {
    static constexpr std::array cases{&visit_as<Types, Visitor, Variant>...};
    return cases[variant.index()](visitor, variant);
}

template <class List>
decltype(auto) visit(auto&& visitor, WideVariant<List>& variant) {
    return visit_among(List{}, visitor, variant);
}
template <class List>
decltype(auto) visit(auto&& visitor, const WideVariant<List>& variant) {
    return visit_among(List{}, visitor, variant);
}

template <class List>
WideVariant<List>::WideVariant() {
    construct<typename List::template At<0>>();
}

template <class List>
WideVariant<List>::WideVariant(const WideVariant& other) {
    visit([this]<class Type>(const Type& value) { this->template construct<Type>(value); }, other);
}

template <class List>
WideVariant<List>::WideVariant(WideVariant&& other) noexcept {
    take(other);
}

// Copies first, so that a failure leaves the old value.
template <class List>
WideVariant<List>& WideVariant<List>::operator=(const WideVariant& other) {
    if (this != &other) *this = WideVariant(other);
    return *this;
}

template <class List>
WideVariant<List>& WideVariant<List>::operator=(WideVariant&& other) noexcept {
    if (this == &other) return *this;
    destroy();
    take(other);
    return *this;
}

template <class List>
WideVariant<List>::~WideVariant() {
    destroy();
}

template <class List>
void WideVariant<List>::take(WideVariant& other) noexcept {
    visit([this]<class Type>(Type& value) { this->template construct<Type>(std::move(value)); },
          other);
}

template <class List>
void WideVariant<List>::destroy() noexcept {
    visit([]<class Type>(Type& value) { value.~Type(); }, *this);
}

}}  // namespace keyledger::ledger

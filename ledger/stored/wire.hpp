#pragma once
// The part of Cap'n Proto's encoding that events use. The build describes event.capnp in these
// terms, in the generated header event_layout.hpp. All positions and sizes count 8-byte words.

#include "ledger/stored/numbers.hpp"
#include "ledger/stored/words.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>

namespace keyledger { inline namespace ledger { namespace wire {

// The sizes of a struct's two sections.
struct Shape {
    std::size_t numbers = 0, pointers = 0;

    constexpr std::size_t words() const { return numbers + pointers; }
    bool fits(Shape known) const { return numbers <= known.numbers && pointers <= known.pointers; }
    // The upper half of a struct pointer or of a list's tag.
    std::uint64_t bits() const { return numbers << 32 | pointers << 48; }
};

enum class PointerKind : std::uint8_t { to_struct = 0, to_list = 1 };
enum class Elements : std::uint8_t { bytes = 2, pointers = 6, structs = 7 };

// A pointer, or the tag that precedes a list of structs.
struct Pointer {
    std::uint64_t value = 0;
    std::size_t position = 0;

    bool is_null() const { return value == 0; }
    PointerKind kind() const { return static_cast<PointerKind>(value & 3); }
    bool is_list_of(Elements elements) const {
        return kind() == PointerKind::to_list && static_cast<Elements>(value >> 32 & 7) == elements;
    }
    // The offset is signed. A target before the message wraps around to one far beyond its end.
    std::size_t target() const {
        return position + 1 + static_cast<std::size_t>(static_cast<std::int32_t>(value) >> 2);
    }
    Shape shape() const { return {value >> 32 & 0xffff, value >> 48}; }
    // A list of structs states its words here, and its elements in its tag.
    std::size_t length() const { return value >> 35; }
    std::size_t tag_count() const { return static_cast<std::uint32_t>(value) >> 2; }
};

// An empty struct points at its own pointer, because a word of zeros means null.
inline constexpr std::uint64_t empty_struct_pointer = 0xffff'fffc;

inline std::uint64_t struct_pointer(std::size_t position, std::size_t target, Shape shape) {
    return shape.words() == 0 ? empty_struct_pointer : (target - position - 1) << 2 | shape.bits();
}

inline std::uint64_t list_pointer(std::size_t position, std::size_t target, Elements elements,
                                  std::uint64_t length) {
    return (target - position - 1) << 2 | static_cast<std::uint64_t>(PointerKind::to_list) |
           static_cast<std::uint64_t>(elements) << 32 | length << 35;
}

// The types of fields, besides the schema's structs. `xHigh` and `xLow` form one field of Halves.
using UInt8 = std::uint8_t;
using UInt16 = std::uint16_t;
using UInt32 = std::uint32_t;
using UInt64 = std::uint64_t;
using Int64 = std::int64_t;
struct Text {};
struct Data {};
template <class Element>
struct List {};

// A field, together with the C++ value that it is written from or read into.
template <class AnyField, class Value>
struct Bound : AnyField {
    Value& value;
};

// `Index` counts the fields of a struct. `Offset` is a number's first bit, or a pointer's slot.
template <class FieldType, std::size_t Index, std::size_t Offset>
struct Field {
    using Type = FieldType;
    static constexpr bool is_number = std::is_integral_v<Type> || std::is_same_v<Type, Halves>;
    static constexpr std::size_t index = Index, slot = Offset, word = Offset / 64;
    static constexpr unsigned shift = Offset % 64;

    template <class Value>
    Bound<Field, Value> operator()(Value& value) const {
        return {{}, value};
    }
};

// A pointer to one of several structs. A number in the enclosing struct says which.
template <std::size_t TagBit, class... Cases>
struct Union {
    static constexpr Field<UInt16, 0, TagBit> tag{};
    static constexpr std::size_t case_count = sizeof...(Cases);

    template <class Case>
    static constexpr UInt16 tag_of = [] {
        constexpr std::array matches{std::is_same_v<Case, Cases>...};
        static_assert(std::ranges::count(matches, true) == 1);
        return static_cast<UInt16>(std::ranges::find(matches, true) - matches.begin());
    }();
};

template <class Type>
inline constexpr bool is_union = false;
template <std::size_t TagBit, class... Cases>
inline constexpr bool is_union<Union<TagBit, Cases...>> = true;

template <class Type>
concept Struct = std::is_same_v<decltype(Type::shape), const Shape>;

// A struct in a message. Whoever creates the view has checked that it is inside the message.
struct StructView {
    std::string_view message;
    std::size_t begin = 0;
    Shape shape;

    // Fields beyond the stored size of a struct are zero or null.
    std::uint64_t word(std::size_t index) const {
        return index < shape.numbers ? load_word(message, (begin + index) * leaf_word_bytes) : 0;
    }
    Pointer pointer(std::size_t slot) const {
        if (slot >= shape.pointers) return {};
        const std::size_t position = begin + shape.numbers + slot;
        return {load_word(message, position * leaf_word_bytes), position};
    }

    template <class Type, std::size_t Index, std::size_t Offset>
    [[gnu::always_inline]] auto operator[](Field<Type, Index, Offset> field) const {
        if constexpr (std::is_same_v<Type, Halves>)
            return joined({word(field.word), word(field.word + 1)});
        else if constexpr (std::is_integral_v<Type>)
            return static_cast<Type>(word(field.word) >> field.shift);
        else
            return pointer(field.slot);
    }
};

// `message` has at least one word.
inline Pointer root_of(std::string_view message) {
    return {load_word(message, 0), 0};
}

// The value of a pointer field that must stay null.
struct Absent {};
inline constexpr Absent absent;

// The highest value of a stored enumeration. event_mapping.hpp specializes it for each.
template <class Enumeration>
inline constexpr auto last_value = nullptr;

// Whether `Fields` are all fields of `Schema`, with the pointers in the order of their slots, which
// is the order of their targets in a canonical message.
template <class Schema, class... Fields>
constexpr bool is_complete_mapping() {
    [[maybe_unused]] std::size_t index = 0, slot = 0;
    return sizeof...(Fields) == Schema::field_count &&
           ((Fields::index == index++ && (Fields::is_number || Fields::slot == slot++)) && ...);
}

}}}  // namespace keyledger::ledger::wire

#pragma once
// Describes a binary record once, for both directions:
//
//   void fields(auto& io, MaybeConst<RateLimit> auto& rate) { io(rate.limit, rate.window); }
//
// `io` is a FieldWriter with a const value, or a FieldReader with an empty one. `fields` is found
// through its arguments, so it may be in an anonymous namespace only together with its type. A type
// has only one in the whole program; give a second encoding a function with another name.
//
//   unsigned, bool                 an integer; the reader checks that it fits
//   int64, Duration, Timestamp     a signed integer; times are in milliseconds
//   string, string_view            the length, then the bytes
//   array, pair, ID, shared_ptr    only the contents
//   optional                       0, or 1 and the value
//   variant                        the index, then the value
//   vector, deque, map             the count, then the items

#include "ledger/base/byte_reader.hpp"

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

namespace keyledger { inline namespace ledger {

template <class Value, class Type>
concept MaybeConst = std::same_as<std::remove_const_t<Value>, Type>;

struct FieldFormat {
    // Integers are big-endian and as wide as their type, and lengths and counts take four bytes.
    // Otherwise all are variable, as in byte_reader.hpp.
    bool is_fixed = false;
    // The reader refuses longer lists, and variable signed integers with a greater zigzag code.
    std::uint64_t items_max = UINT32_MAX, zigzag_max = UINT64_MAX;
};
inline constexpr FieldFormat fixed_integers{.is_fixed = true};

// Appends to a string. FieldReader explains the functions.
class FieldWriter {
public:
    static constexpr bool is_reading = false;
    explicit FieldWriter(std::string& out, FieldFormat format = {})
        : out_(out), is_fixed_(format.is_fixed) {}

    void operator()(const auto&... values) { (write(values), ...); }
    // The same bytes. The balances in rows have many numbers, for which one append is much cheaper.
    void numbers(std::integral auto... values) {
        if (is_fixed_) return (*this)(values...);
        std::array<char, 10 * sizeof...(values)> bytes{};
        char* end = bytes.data();
        ((end = put(end, static_cast<std::uint64_t>(values), std::is_signed_v<decltype(values)>)),
         ...);
        out_.append(bytes.data(), static_cast<std::size_t>(end - bytes.data()));
    }

    template <class Value>
    void up_to(Value value, std::type_identity_t<Value> /*most*/) {
        integer(static_cast<std::uint64_t>(value), sizeof value);
    }
    auto flags(std::same_as<bool> auto... are_set) {
        const std::array all{are_set...};
        std::uint64_t bits = 0;
        for (std::size_t i = 0; i < all.size(); ++i) bits |= std::uint64_t{all[i]} << i;
        integer(bits, 1);
        return all;
    }
    void unsigned_time(Timestamp time) {
        write(static_cast<std::uint64_t>(time.time_since_epoch().count()));
    }
    void constant(std::uint64_t value) { write(value); }
    void literal(std::string_view text) { out_ += text; }
    void sized(std::string_view text, std::size_t size) { out_ += text.substr(0, size); }
    void rest(std::string_view text) { out_ += text; }
    void list(const auto& items, auto describe) {
        length(items.size());
        for (const auto& item : items) describe(item);
    }

    static const auto& present(const auto& optional) { return *optional; }
    static bool has_more(std::size_t /*size*/, bool is_written = true) { return is_written; }
    static void derive(const auto& /*member*/, const auto& /*value*/) {}
    static void require(bool /*condition*/) {}

private:
    static char* put(char* at, std::uint64_t value, bool is_signed) {
        if (is_signed) value = zigzag(value);
        for (; value >= 0x80; value >>= 7) *at++ = static_cast<char>(value | 0x80);
        *at = static_cast<char>(value);
        return at + 1;
    }
    void integer(std::uint64_t value, std::size_t width);
    void length(std::size_t size) { integer(size, sizeof(std::uint32_t)); }

    void write(std::int64_t value);
    void write(Duration span) { write(span.count()); }
    void write(Timestamp time) { write(time.time_since_epoch()); }
    void write(std::string_view text);
    void write(const std::string& text) { write(std::string_view(text)); }
    template <class Item, std::size_t Size>
    void write(const std::array<Item, Size>& items) {
        if constexpr (std::same_as<Item, std::uint8_t>)
            out_.append(reinterpret_cast<const char*>(items.data()), Size);
        else
            for (const Item& item : items) write(item);
    }
    template <class First, class Second>
    void write(const std::pair<First, Second>& pair) {
        (*this)(pair.first, pair.second);
    }
    template <class Value>
    void write(const std::shared_ptr<const Value>& shared) {
        write(*shared);
    }
    template <class Value>
    void write(const std::optional<Value>& value) {
        write(value.has_value());
        if (value) write(*value);
    }
    template <class... Kinds>
    void write(const std::variant<Kinds...>& choice) {
        integer(choice.index(), 1);
        std::visit(*this, choice);
    }
    template <class Value>
    void write(const Value& value) {
        if constexpr (std::unsigned_integral<Value>)
            integer(value, sizeof value);
        else if constexpr (requires { value.uuid; })
            write(value.uuid);
        else if constexpr (requires { typename Value::value_type; })
            list(value, *this);
        else
            fields(*this, value);
    }

    std::string& out_;
    bool is_fixed_;
};

// The values are meaningless once it has failed. A string_view points into the bytes.
class FieldReader : public ByteReader {
public:
    static constexpr bool is_reading = true;
    explicit FieldReader(std::string_view from, FieldFormat format = {})
        : ByteReader(from), format_(format) {}

    void operator()(auto&... values) { (read(values), ...); }
    void numbers(std::integral auto&... values) { (read(values), ...); }

    // An unsigned integer or an enumerator.
    template <class Value>
    void up_to(Value& value, std::type_identity_t<Value> most) {
        value = static_cast<Value>(integer(sizeof value, static_cast<std::uint64_t>(most)));
    }
    // Bits in one integer, the lowest first. Takes those to write, and returns the record's.
    auto flags(std::same_as<bool> auto... are_set) {
        static_assert(sizeof...(are_set) <= 8);
        std::array all{are_set...};
        const std::uint64_t bits = integer(1, (1U << all.size()) - 1);
        for (std::size_t i = 0; i < all.size(); ++i) all[i] = (bits >> i & 1) != 0;
        return all;
    }
    // A time without zigzag.
    void unsigned_time(Timestamp& time) {
        time = Timestamp(Duration(static_cast<std::int64_t>(integer(sizeof time))));
    }
    void constant(std::uint64_t value) { require(integer(sizeof value) == value); }
    // These three store no length.
    void literal(std::string_view expected) { require(bytes(expected.size()) == expected); }
    void sized(std::string& into, std::size_t size) { into = bytes(size); }
    void rest(std::string& into) { into = bytes(left()); }
    // A list whose items have no `fields`. It grows as they arrive, whatever its count claims.
    void list(auto& items, auto describe) {
        items.clear();
        for (std::size_t more = item_count(); more > 0 && !failed(); --more)
            describe(items.emplace_back());
    }

    // The value of an optional that the record is known to have.
    static auto& present(auto& optional) { return optional.emplace(); }
    // Whether a part of this size follows, which older programs leave out.
    bool has_more(std::size_t size, bool /*is_written*/ = true) const { return left() >= size; }
    // Sets a member that is computed from stored values.
    static void derive(auto& member, const auto& value) { member = value; }

private:
    std::uint64_t integer(std::size_t width, std::uint64_t most = UINT64_MAX) {
        return bounded(format_.is_fixed ? big_endian(width) : number(), most);
    }
    std::size_t item_count();

    void read(std::int64_t& value);
    void read(Duration& span);
    void read(Timestamp& time);
    void read(std::string_view& into) { into = bytes(integer(sizeof(std::uint32_t))); }
    void read(std::string& into);
    template <class Item, std::size_t Size>
    void read(std::array<Item, Size>& items) {
        if constexpr (std::same_as<Item, std::uint8_t>) {
            const std::string_view taken = bytes(Size);
            if (!taken.empty()) std::memcpy(items.data(), taken.data(), Size);
        } else {
            for (Item& item : items) read(item);
        }
    }
    template <class First, class Second>
    void read(std::pair<First, Second>& pair) {
        (*this)(pair.first, pair.second);
    }
    template <class Value>
    void read(std::shared_ptr<const Value>& shared) {
        auto value = std::make_shared<Value>();
        read(*value);
        shared = std::move(value);
    }
    template <class Value>
    void read(std::optional<Value>& value) {
        if (integer(1, 1) == 1) read(value.emplace());
    }
    template <class... Kinds>
    void read(std::variant<Kinds...>& choice) {
        const std::uint64_t chosen = integer(1, sizeof...(Kinds) - 1);
        std::uint64_t index = 0;
        ((index++ == chosen ? read(choice.template emplace<Kinds>()) : void()), ...);
    }
    template <class Value>
    void read(Value& value) {
        if constexpr (std::unsigned_integral<Value>) {
            up_to(value, std::numeric_limits<Value>::max());
        } else if constexpr (requires { value.uuid; }) {
            static_assert(sizeof value == sizeof value.uuid);
            read(value.uuid);
        } else if constexpr (requires { typename Value::mapped_type; }) {
            for (std::size_t more = item_count(); more > 0 && !failed(); --more) {
                std::pair<typename Value::key_type, typename Value::mapped_type> entry{};
                read(entry);
                value[entry.first] = std::move(entry.second);
            }
        } else if constexpr (requires { typename Value::value_type; }) {
            list(value, [this](auto& item) { this->read(item); });
        } else {
            fields(*this, value);
        }
    }

    FieldFormat format_;
};

std::string encode_fields(const auto& value, FieldFormat format = {}) {
    std::string bytes;
    FieldWriter{bytes, format}(value);
    return bytes;
}

// Returns nothing unless the bytes are exactly one valid record.
template <class Value>
std::optional<Value> decode_fields(std::string_view bytes, FieldFormat format = {}) {
    FieldReader in(bytes, format);
    Value value{};
    in(value);
    if (!in.is_complete()) return {};
    return value;
}

// The same, but it ignores what follows the record, such as the fields of a later version.
template <class Value>
std::optional<Value> decode_leading_fields(std::string_view bytes, FieldFormat format = {}) {
    FieldReader in(bytes, format);
    Value value{};
    in(value);
    if (in.failed()) return {};
    return value;
}

}}  // namespace keyledger::ledger

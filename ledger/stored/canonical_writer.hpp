#pragma once
// Writes a message by the mappings of event_mapping.hpp, directly in canonical form: objects follow
// each other in preorder, a struct drops its trailing zero words and null pointers, and all
// elements of a list have the size of the largest. Empty values are null pointers.

#include "ledger/base/sparse.hpp"
#include "ledger/base/wide_variant.hpp"
#include "ledger/stored/wire.hpp"
#include "ledger/values/erasable.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/meter_codec.hpp"

#include <cassert>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger { namespace wire {

class CanonicalWriter {
public:
    // Returns the message, which is valid until the next call. Asserts the mappings' conditions,
    // because an event that breaks one could be stored but never read.
    template <class Schema>
    std::string_view write_root(Schema type, const auto& value) {
        std::memset(buffer_.data(), 0, end_ * leaf_word_bytes);
        end_ = 0;
        write(type, allocate(1), value);
        return {buffer_.data(), end_ * leaf_word_bytes};
    }

private:
    // The first pass over a struct widens `shape` to hold every field that is set.
    struct MeasureFields {
        Shape& shape;

        template <class... Fields>
        bool operator()(Fields... fields) const {
            (measure(fields), ...);
            return true;
        }

        template <class Mapped>
        void measure(Mapped field) const {
            each_word(field, [&](std::size_t word, std::uint64_t bits) {
                if (word >= shape.numbers && bits != 0) shape.numbers = word + 1;
            });
            if constexpr (!Mapped::is_number) {
                if (field.slot >= shape.pointers && is_set(field.value))
                    shape.pointers = field.slot + 1;
            }
        }
    };

    // The second pass fills the struct at `begin`, and appends what it points to.
    template <class Schema>
    struct WriteFields {
        CanonicalWriter& writer;
        std::size_t begin;
        Shape shape;

        template <class... Fields>
        bool operator()(Fields... fields) const {
            std::array<std::uint64_t, Schema::shape.numbers> words{};
            [[maybe_unused]] const auto add = [&](std::size_t word, std::uint64_t bits) {
                words[word] |= bits;
            };
            (each_word(fields, add), ...);
            for (std::size_t i = 0; i < std::min(shape.numbers, words.size()); ++i)
                writer.set(begin + i, words[i]);
            (follow(fields), ...);
            return true;
        }

        template <class Mapped>
        void follow([[maybe_unused]] Mapped field) const {
            if constexpr (!Mapped::is_number) {
                if (field.slot >= shape.pointers || !is_set(field.value)) return;
                writer.write(typename Mapped::Type{}, begin + shape.numbers + field.slot,
                             field.value);
            }
        }
    };

    // Calls `visit(word, bits)` with what the field contributes to its struct's numbers.
    template <class Mapped>
    static void each_word([[maybe_unused]] Mapped field, const auto& visit) {
        using Type = typename Mapped::Type;
        if constexpr (std::is_same_v<Type, Halves>) {
            visit(field.word, half(field.value, 0));
            visit(field.word + 1, half(field.value, 1));
        } else if constexpr (Mapped::is_number) {
            const auto value = number_of(field.value);
            static_assert(sizeof(value) <= sizeof(Type), "the member is wider than its field");
            static_assert(std::is_signed_v<decltype(value)> == std::is_signed_v<Type>);
            visit(field.word, static_cast<std::uint64_t>(value) << field.shift);
        } else if constexpr (is_union<Type>) {
            visit(Type::tag.word, std::uint64_t{field.value.index()} << Type::tag.shift);
        }
    }

    template <class Number>
    static Number number_of(Number value) {
        if constexpr (std::is_enum_v<Number>) assert(value <= last_value<Number>);
        return value;
    }
    static Int64 number_of(Timestamp time) { return milliseconds(time); }
    static Int64 number_of(Duration duration) { return duration.count(); }
    static Int64 number_of(const std::optional<Duration>& duration) {
        return duration ? duration->count() : 0;
    }

    static bool is_set(const Absent&) { return false; }
    static bool is_set(const Digest& digest) { return !is_all_zero(digest); }
    static bool is_set(const Erasable& value) { return is_set(value.commitment); }
    static bool is_set(const std::string& text) { return !text.empty(); }
    static bool is_set(const Sparse<RowMeters>& meters) { return static_cast<bool>(meters); }
    static bool is_set(const MeterBalances& balances) { return !balances.empty(); }
    template <class Value>
    static bool is_set(const std::vector<Value>& values) {
        return !values.empty();
    }
    template <class Value>
    static bool is_set(const std::optional<Value>& value) {
        return value.has_value();
    }
    template <class RequiredStruct>
    static bool is_set(const RequiredStruct&) {
        return true;
    }

    // Each `write` appends a value that is set, and stores the pointer to it at `from`.
    // The attributes give each struct one function with its mapping inlined.
    template <Struct Schema, class Value>
    [[gnu::flatten, gnu::noinline]] void write(Schema type, std::size_t from, const Value& value) {
        Shape shape;
        measure(type, value, shape);
        const std::size_t begin = allocate(shape.words());
        set(from, struct_pointer(from, begin, shape));
        map(WriteFields<Schema>{*this, begin, shape}, type, value);
    }

    template <Struct Schema, class Value>
    void write(Schema type, std::size_t from, const std::optional<Value>& value) {
        write(type, from, *value);
    }

    template <Struct Schema>
    void write(Schema, std::size_t, const Absent&) {}

    template <std::size_t TagBit, class... Cases, class Types>
    void write(Union<TagBit, Cases...> type, std::size_t from, const WideVariant<Types>& variant) {
        assert(variant.index() < sizeof...(Cases));
        const auto write_as = [&]<class Case>(Case schema) {
            constexpr std::size_t index = decltype(type)::template tag_of<Case>;
            const auto* held = get_if<typename Types::template At<index>>(&variant);
            if (held) write(schema, from, *held);
        };
        (write_as(Cases{}), ...);
    }

    void write(Text, std::size_t from, const std::string& text) {
        text.copy(add_bytes(from, text.size() + 1), text.size());
    }

    void write(Data, std::size_t from, const Digest& digest) {
        std::memcpy(add_bytes(from, digest.size()), digest.data(), digest.size());
    }

    void write(Data type, std::size_t from, const Erasable& value) {
        write(type, from, value.commitment);
    }

    void write(Data type, std::size_t from, const Sparse<RowMeters>& meters) {
        write(type, from, *meters);
    }

    [[gnu::noinline]] void write(Data, std::size_t from, const auto& value) {
        record_.clear();
        FieldWriter{record_}(value);
        record_.copy(add_bytes(from, record_.size()), record_.size());
    }

    void write(List<Text>, std::size_t from, const std::vector<std::string>& texts) {
        const std::size_t begin = add_list(from, Elements::pointers, texts.size(), texts.size());
        for (std::size_t i = 0; i < texts.size(); ++i) {
            if (is_set(texts[i])) write(Text{}, begin + i, texts[i]);
        }
    }

    template <Struct Schema, class Value>
    [[gnu::flatten, gnu::noinline]] void write(List<Schema>, std::size_t from,
                                               const std::vector<Value>& values) {
        Shape shape;
        for (const Value& value : values) measure(Schema{}, value, shape);
        const std::size_t length = values.size() * shape.words();
        const std::size_t tag = add_list(from, Elements::structs, length, length + 1);
        set(tag, values.size() << 2 | shape.bits());
        std::size_t begin = tag + 1;
        for (const Value& value : values) {
            map(WriteFields<Schema>{*this, begin, shape}, Schema{}, value);
            begin += shape.words();
        }
    }

    static void measure(auto type, const auto& value, Shape& shape) {
        [[maybe_unused]] const bool is_valid = map(MeasureFields{shape}, type, value);
        assert(is_valid);
    }

    char* add_bytes(std::size_t from, std::size_t size) {
        const std::size_t begin = add_list(from, Elements::bytes, size, whole_words(size));
        return buffer_.data() + begin * leaf_word_bytes;
    }

    std::size_t add_list(std::size_t from, Elements elements, std::size_t length,
                         std::size_t size) {
        const std::size_t begin = allocate(size);
        set(from, list_pointer(from, begin, elements, length));
        return begin;
    }

    std::size_t allocate(std::size_t size) {
        const std::size_t bytes = (end_ + size) * leaf_word_bytes;
        if (bytes > buffer_.size()) buffer_.resize(2 * bytes);
        end_ += size;
        return end_ - size;
    }

    void set(std::size_t position, std::uint64_t word) {
        store_word(buffer_, position * leaf_word_bytes, word);
    }

    std::string record_;
    std::string buffer_;  // all zero from `end_` on
    std::size_t end_ = 0;
};

}}}  // namespace keyledger::ledger::wire

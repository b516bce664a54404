#pragma once
// Reads a message by the mappings of event_mapping.hpp, and refuses all bytes that CanonicalWriter
// would not have written.
//
// A canonical message stores its objects in preorder without gaps, so each pointer has only one
// valid target: the first word that has not been read. One pass therefore both checks and reads.

#include "ledger/base/sparse.hpp"
#include "ledger/base/wide_variant.hpp"
#include "ledger/stored/wire.hpp"
#include "ledger/values/erasable.hpp"
#include "ledger/values/meter_codec.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger { namespace wire {

class CanonicalReader {
public:
    // `message` is one or more whole words, at any address.
    explicit CanonicalReader(std::string_view message) : message_(message) {}

    // Overwrites all of `out` and reuses its memory. After a refusal, `out` is unspecified.
    template <class Schema>
    bool read_root(Schema type, auto& out) {
        return read(type, root_of(message_), out) && next_ == words();
    }

    // Whether the refusal was for a type, field or enumerator that a later schema may have added.
    bool met_unknown() const { return met_unknown_; }

private:
    // Empty list elements take no bytes, so these limits bound what a short message can allocate.
    static constexpr std::size_t empty_elements_per_word_max = 3,
                                 empty_elements_per_list_max = 8192;

    template <class Schema>
    struct ReadFields {
        CanonicalReader& reader;
        const StructView& in;

        template <class... Fields>
        bool operator()(Fields... fields) const {
            static_assert(is_complete_mapping<Schema, Fields...>(),
                          "a mapping must list all fields in the order of event.capnp");
            return (reader.read_field(in, fields) && ...);
        }
    };

    bool require_known(bool is_known) {
        if (!is_known) met_unknown_ = true;
        return is_known;
    }

    template <class Mapped>
    bool read_field(const StructView& in, Mapped field) {
        using Type = typename Mapped::Type;
        if constexpr (Mapped::is_number)
            return convert(in[field], field.value);
        else if constexpr (is_union<Type>)
            return read_case(Type{}, in[Type::tag], in[field], field.value);
        else
            return read(Type{}, in[field], field.value);
    }

    template <class Stored, class Value>
    bool convert(Stored stored, Value& out) {
        if constexpr (std::is_enum_v<Value>) {
            static_assert(std::is_enum_v<decltype(last_value<Value>)>, "specialize last_value");
            return require_known(number(stored, last_value<Value>, out));
        } else if constexpr (std::is_same_v<Value, std::optional<Duration>>) {
            out = stored == 0 ? Value() : Duration(stored);
            return true;
        } else if constexpr (std::is_same_v<Value, Duration> || std::is_same_v<Value, Timestamp>) {
            out = Value(Duration(stored));
            return true;
        } else {
            out = static_cast<Value>(stored);
            return std::is_same_v<Stored, Value> || static_cast<Stored>(out) == stored;
        }
    }

    template <std::size_t TagBit, class... Cases, class Types>
    bool read_case(Union<TagBit, Cases...> type, std::size_t tag, Pointer from,
                   WideVariant<Types>& out) {
        const auto read_as = [&]<class Case>(Case schema) {
            constexpr std::size_t index = decltype(type)::template tag_of<Case>;
            if (tag != index) return false;
            using Type = Types::template At<index>;
            Type* held = get_if<Type>(&out);
            return read(schema, from, held ? *held : out.template emplace<Type>());
        };
        return require_known(tag < sizeof...(Cases)) && (read_as(Cases{}) || ...);
    }

    // The attributes give each struct one function with its mapping inlined, which replay needs.
    template <Struct Schema, class Value>
    [[gnu::flatten, gnu::noinline]] bool read(Schema type, Pointer from, Value& out) {
        const StructView in{message_, next_, from.shape()};
        return from.value == struct_pointer(from.position, next_, in.shape) &&
               advance(in.shape.words()) && require_known(in.shape.fits(Schema::shape)) &&
               needs_numbers(in) && needs_pointers(in) &&
               map(ReadFields<Schema>{*this, in}, type, out);
    }

    template <Struct Schema, class Value>
    bool read(Schema type, Pointer from, std::optional<Value>& out) {
        out.reset();
        return from.is_null() || read(type, from, out.emplace());
    }

    template <Struct Schema>
    bool read(Schema, Pointer from, const Absent&) {
        return from.is_null();
    }

    bool read(Text, Pointer from, std::string& out) {
        out.clear();
        if (from.is_null()) return true;
        const char* bytes = message_.data() + next_ * leaf_word_bytes;
        const std::size_t size = from.length();  // includes the final NUL
        if (size < 2 || !enter(from, Elements::bytes, size, whole_words(size))) return false;
        out.append(bytes, size - 1);
        return word(next_ - 1) >> (size - 1) % leaf_word_bytes * 8 == 0;  // the NUL and padding
    }

    bool read(Data, Pointer from, Digest& out) {
        out = {};
        if (from.is_null()) return true;
        const char* bytes = message_.data() + next_ * leaf_word_bytes;
        if (!enter(from, Elements::bytes, out.size(), whole_words(out.size()))) return false;
        std::memcpy(out.data(), bytes, out.size());
        return !is_all_zero(out);
    }

    bool read(Data type, Pointer from, Erasable& out) {
        out.value.clear();
        out.erased = false;
        return read(type, from, out.commitment);
    }

    bool read(Data, Pointer from, Sparse<RowMeters>& out) {
        if (!from.is_null()) return read_record(from, out.edit());
        out = {};
        return true;
    }

    bool read(Data, Pointer from, auto& out) {
        out = {};
        return from.is_null() || read_record(from, out);
    }

    // A number can be spelled in several ways, so the record is written again and compared.
    template <class Record>
    [[gnu::noinline]] bool read_record(Pointer from, Record& out) {
        const std::size_t begin = next_ * leaf_word_bytes, size = from.length();
        if (!enter(from, Elements::bytes, size, whole_words(size))) return false;
        FieldReader in(message_.substr(begin, size));
        in(out);
        if (!in.is_complete() || out == Record{}) return false;
        if constexpr (std::same_as<Record, RowMeters>) {
            // Rows are many, and their only other spelling is a number that ends in a needless 0.
            const auto is_padded = [](char one, char next) {
                return next == 0 && (one & 0x80) != 0;
            };
            const std::string_view bytes = message_.substr(begin, size);
            const std::string_view words =
                message_.substr(begin, whole_words(size) * leaf_word_bytes);
            if (std::ranges::adjacent_find(bytes, is_padded) == bytes.end())
                return words.find_first_not_of('\0', size) == std::string_view::npos;
        }
        thread_local std::string again;
        again.clear();
        FieldWriter{again}(out);
        if (again.size() != size) return false;
        again.resize(whole_words(size) * leaf_word_bytes);
        return message_.substr(begin).starts_with(again);
    }

    bool read(List<Text>, Pointer from, std::vector<std::string>& out) {
        const std::size_t count = from.length();
        const StructView list{message_, next_, {.pointers = count}};
        if (!from.is_null() && (count == 0 || !enter(from, Elements::pointers, count, count)))
            return false;
        out.resize(count);
        for (std::size_t i = 0; i < count; ++i) {
            if (!read(Text{}, list.pointer(i), out[i])) return false;
        }
        return true;
    }

    template <Struct Schema, class Value>
    [[gnu::flatten, gnu::noinline]] bool read(List<Schema>, Pointer from, std::vector<Value>& out) {
        if (from.is_null()) {
            out.clear();
            return true;
        }
        StructView element;
        out.resize(enter_structs(from, Schema::shape, element));
        // Otherwise every reused event would grow to the longest list in the ledger.
        if (out.capacity() > 4 * out.size()) out.shrink_to_fit();
        // All elements have the size of the largest, so at least one must need each section in
        // full.
        bool numbers_needed = false, pointers_needed = false;
        for (Value& value : out) {
            numbers_needed = numbers_needed || needs_numbers(element);
            pointers_needed = pointers_needed || needs_pointers(element);
            if (!map(ReadFields<Schema>{*this, element}, Schema{}, value)) return false;
            element.begin += element.shape.words();
        }
        return numbers_needed && pointers_needed;
    }

    // Returns the number of elements, or 0 if the list is invalid.
    std::size_t enter_structs(Pointer from, Shape known, StructView& first) {
        const std::size_t begin = next_, length = from.length();
        if (!enter(from, Elements::structs, length, length + 1)) return 0;
        const Pointer tag{word(begin), begin};
        const std::size_t count = tag.tag_count();
        first = {message_, begin + 1, tag.shape()};
        if (length == 0) {
            empty_elements_ += count;
            if (count > empty_elements_per_list_max) return 0;
            if (empty_elements_ >= empty_elements_per_word_max * words()) return 0;
        }
        const bool is_valid = tag.kind() == PointerKind::to_struct &&
                              count * first.shape.words() == length &&
                              require_known(first.shape.fits(known));
        return is_valid ? count : 0;
    }

    bool enter(Pointer from, Elements elements, std::size_t length, std::size_t size) {
        return from.value == list_pointer(from.position, next_, elements, length) && advance(size);
    }

    // This is the only bounds check: no word is read before it has passed here.
    bool advance(std::size_t size) {
        next_ += size;
        return next_ <= words();
    }

    // A canonical struct has no trailing zero word in either section.
    static bool needs_numbers(const StructView& in) {
        return in.shape.numbers == 0 || in.word(in.shape.numbers - 1) != 0;
    }
    static bool needs_pointers(const StructView& in) {
        return in.shape.pointers == 0 || !in.pointer(in.shape.pointers - 1).is_null();
    }

    std::size_t words() const { return message_.size() / leaf_word_bytes; }
    std::uint64_t word(std::size_t position) const {
        return load_word(message_, position * leaf_word_bytes);
    }

    std::string_view message_;
    std::size_t next_ = 1;  // the first word that has not been read
    std::size_t empty_elements_ = 0;
    bool met_unknown_ = false;
};

}}}  // namespace keyledger::ledger::wire

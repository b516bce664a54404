#pragma once
// Reads a Cap'n Proto message and checks that it is canonical in the same pass.
//
// A canonical message stores its objects in preorder without gaps, so there is only one valid
// target for each pointer: the first word not read yet. The caller must therefore follow every
// pointer of a struct, in order and depth first. Values must also be spelled as spelling.hpp
// demands. After any function has returned false, the cursor is of no further use.

#include "ledger/base/bytes.hpp"
#include "ledger/stored/words.hpp"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

class CanonicalCursor {
public:
    // The size of a struct, in words.
    struct Shape {
        std::size_t numbers = 0, pointers = 0;
        std::size_t words() const { return numbers + pointers; }
    };
    struct Struct {
        std::size_t begin = 0;
        Shape shape;
    };
    struct Pointer {
        std::uint64_t value = 0;
        std::size_t position = 0;
        bool is_null() const { return value == 0; }
    };

    // `message` is one or more whole words, at any address.
    explicit CanonicalCursor(std::string_view message) : message_(message) {}

    Pointer root() const { return {word(0), 0}; }
    bool at_end() const { return next_ * leaf_word_bytes == message_.size(); }

    // Fields beyond the stored size of a struct are zero or null.
    std::uint64_t number(const Struct& in, std::size_t index) const {
        return index < in.shape.numbers ? word(in.begin + index) : 0;
    }
    Pointer pointer(const Struct& in, std::size_t index) const {
        if (index >= in.shape.pointers) return {};
        const std::size_t position = in.begin + in.shape.numbers + index;
        return {word(position), position};
    }

    // False for a null pointer, and for a struct with more fields than `known`.
    bool read_struct(Pointer from, Shape known, Struct& out) {
        out = {};
        if (from.value == empty_struct) return true;
        out = {next_, shape_of(from.value)};
        return out.shape.words() > 0 && fits(out.shape, known) &&
               advance(from, struct_kind, out.shape.words()) && needs_numbers(out) &&
               needs_pointers(out);
    }

    bool read_text(Pointer from, std::string& out) {
        out.clear();
        if (from.is_null()) return true;
        std::string_view bytes;
        if (!read_bytes(from, bytes) || bytes.size() < 2 || bytes.back() != '\0') return false;
        out.append(bytes.data(), bytes.size() - 1);
        return true;
    }

    bool read_digest(Pointer from, Digest& out) {
        out = {};
        if (from.is_null()) return true;
        std::string_view bytes;
        if (!read_bytes(from, bytes) || bytes.size() != out.size()) return false;
        std::memcpy(out.data(), bytes.data(), out.size());
        return (word(next_ - 4) | word(next_ - 3) | word(next_ - 2) | word(next_ - 1)) != 0;
    }

    bool read_texts(Pointer from, std::vector<std::string>& out) {
        const Struct list{next_, {0, length_of(from)}};
        if (!from.is_null() && !enter_list(from, pointer_elements, list.shape.pointers))
            return false;
        out.resize(list.shape.pointers);
        for (std::size_t i = 0; i < out.size(); ++i) {
            if (!read_text(pointer(list, i), out[i])) return false;
        }
        return true;
    }

    // Calls `read(Struct, Value&)` for each element of a list of structs.
    template <class Value, class Read>
    bool read_structs(Pointer from, Shape known, std::vector<Value>& out, Read read) {
        if (from.is_null()) {
            out.clear();
            return true;
        }
        const std::size_t tag_position = next_;
        if (!enter_list(from, struct_elements, length_of(from) + 1)) return false;
        const std::uint64_t tag = word(tag_position);
        const std::size_t count = (tag & low_half) >> 2;
        Struct element{tag_position + 1, shape_of(tag)};
        if ((tag & 3) != struct_kind || !fits(element.shape, known) || length_of(from) == 0 ||
            count * element.shape.words() != length_of(from)) {
            return false;
        }
        out.resize(count);
        // All elements have the size of the largest.
        bool numbers_needed = false, pointers_needed = false;
        for (Value& value : out) {
            numbers_needed = numbers_needed || needs_numbers(element);
            pointers_needed = pointers_needed || needs_pointers(element);
            if (!read(element, value)) return false;
            element.begin += element.shape.words();
        }
        return numbers_needed && pointers_needed;
    }

private:
    static constexpr std::uint64_t low_half = 0xffff'ffff;
    static constexpr std::uint64_t empty_struct = 0xffff'fffc;  // points at itself
    static constexpr std::uint64_t struct_kind = 0, list_kind = 1;
    static constexpr std::uint64_t byte_elements = 2, pointer_elements = 6, struct_elements = 7;

    static Shape shape_of(std::uint64_t value) { return {value >> 32 & 0xffff, value >> 48}; }
    static std::size_t length_of(Pointer list) { return list.value >> 35; }
    static bool fits(Shape shape, Shape known) {
        return shape.numbers <= known.numbers && shape.pointers <= known.pointers;
    }

    std::uint64_t word(std::size_t position) const {
        return load_word(message_, position * leaf_word_bytes);
    }

    // Trailing zero words of both sections must have been cut off.
    bool needs_numbers(const Struct& in) const {
        return in.shape.numbers == 0 || word(in.begin + in.shape.numbers - 1) != 0;
    }
    bool needs_pointers(const Struct& in) const {
        return in.shape.pointers == 0 || word(in.begin + in.shape.words() - 1) != 0;
    }

    // The only bounds check: no word is read that this has not passed.
    bool advance(Pointer from, std::uint64_t kind, std::size_t words) {
        const std::uint64_t offset = next_ - from.position - 1;
        if ((from.value & low_half) != (offset << 2 | kind)) return false;
        next_ += words;
        return next_ <= message_.size() / leaf_word_bytes;
    }

    bool enter_list(Pointer from, std::uint64_t elements, std::size_t words) {
        return (from.value >> 32 & 7) == elements && words > 0 && advance(from, list_kind, words);
    }

    bool read_bytes(Pointer from, std::string_view& out) {
        const std::size_t begin = next_, size = length_of(from);
        if (!enter_list(from, byte_elements, (size + leaf_word_bytes - 1) / leaf_word_bytes))
            return false;
        out = {message_.data() + begin * leaf_word_bytes, size};
        const std::size_t in_last_word = size % leaf_word_bytes;
        return in_last_word == 0 || word(next_ - 1) >> (8 * in_last_word) == 0;  // zero padding
    }

    std::string_view message_;
    std::size_t next_ = 1;  // the first word not read yet
};

}}  // namespace keyledger::ledger

#pragma once
// The rows of a KeysUsed leaf as event.capnp has them, and what each of their fields most likely
// says. Shared by the two directions of packed_uses.hpp.

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/numbers.hpp"
#include "ledger/stored/wire.hpp"

#include <ledger/stored/event_layout.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

namespace keyledger { inline namespace ledger {

using LeafBody = decltype(schema::Event::body)::Type;

// Words of the leaf, from its frame on. The event directly follows the root pointer.
inline constexpr std::size_t leaf_root_word = leaf_frame_bytes / leaf_word_bytes,
                             leaf_event_word = leaf_root_word + 1,
                             leaf_seq_word = leaf_event_word + schema::Event::seq.word,
                             leaf_time_word = leaf_event_word + schema::Event::time.word,
                             leaf_kinds_word = leaf_event_word + LeafBody::tag.word;
inline constexpr std::size_t leaf_words_max = leaf_bytes_max / leaf_word_bytes;

// The numbers of a row but for its key, in the order of their columns: each is expected by those
// before it.
enum class UseField : std::uint8_t {
    version,
    count,
    last,
    first,
    total,
    prev_seq,
    outcome,
    spent,
    cost,
    window,
    remaining,
    credits,
    refunded,
    recredited,
    overdrawn,
    charged,
    beyond_limit,
    excess,
    unrestored,
    billed,
    billed_checks,
    billed_units,
    billed_refund,
    billed_late_refund,
    derived,
    has_split,
    from_credits,
    overage,
    used_at
};
inline constexpr std::size_t use_fields = 29, use_row_texts = schema::UseRow::shape.pointers;
static_assert(1 + use_fields + use_row_texts == schema::UseRow::field_count,
              "each number of UseRow except its key needs a column");

struct UseFieldPlace {
    std::size_t word;  // of the row
    unsigned shift;
    std::uint64_t mask;

    template <class Field>
    constexpr UseFieldPlace(Field field)
        : word(field.word),
          shift(field.shift),
          mask(~std::uint64_t{0} >> (64 - 8 * sizeof(typename Field::Type))) {}
};
inline constexpr std::array<UseFieldPlace, use_fields> use_field_places{
    schema::UseRow::secret_version, schema::UseRow::count,
    schema::UseRow::last,           schema::UseRow::first,
    schema::UseRow::total,          schema::UseRow::prev_seq,
    schema::UseRow::outcome,        schema::UseRow::spent,
    schema::UseRow::cost,           schema::UseRow::window,
    schema::UseRow::remaining,      schema::UseRow::credits,
    schema::UseRow::refunded,       schema::UseRow::recredited,
    schema::UseRow::overdrawn,      schema::UseRow::charged,
    schema::UseRow::beyond_limit,   schema::UseRow::excess,
    schema::UseRow::unrestored,     schema::UseRow::billed,
    schema::UseRow::billed_checks,  schema::UseRow::billed_units,
    schema::UseRow::billed_refund,  schema::UseRow::billed_late_refund,
    schema::UseRow::derived,        schema::UseRow::has_split,
    schema::UseRow::from_credits,   schema::UseRow::overage,
    schema::UseRow::used_at};
inline constexpr std::size_t use_row_words_max = schema::UseRow::shape.numbers, use_key_words = 2;
static_assert(schema::UseRow::key.word == 0);

struct UseNumbers {
    Halves key;
    std::array<std::uint64_t, use_fields> fields{};
    bool is_of_same_key = false;  // as the row before

    std::uint64_t& operator[](UseField field) { return fields[static_cast<std::size_t>(field)]; }
    std::uint64_t operator[](UseField field) const {
        return fields[static_cast<std::size_t>(field)];
    }
};

// Where a leaf has its rows, in words.
struct UseRowsPlace {
    std::size_t begin, count, words, pointers;
    std::size_t stride() const { return words + pointers; }
    std::size_t end() const { return begin + count * stride(); }
};

// As the list's tag says, which stands before them. Nothing if no leaf has such a list.
inline std::optional<UseRowsPlace> use_rows_behind(wire::Pointer tag) {
    const UseRowsPlace rows{.begin = tag.position + 1,
                            .count = tag.tag_count(),
                            .words = tag.shape().numbers,
                            .pointers = tag.shape().pointers};
    if (rows.words < use_key_words || rows.words > use_row_words_max) return {};
    if (rows.pointers > use_row_texts || rows.count == 0 || rows.begin > leaf_words_max) return {};
    if (rows.count > (leaf_words_max - rows.begin) / rows.stride()) return {};
    return rows;
}

// Turns a field of an event's rows, taken in order, into its distance from what was to be expected,
// and back. What is less than that is so most of the time: times, and events that came before.
class ExpectedUses {
public:
    ExpectedUses(std::uint64_t seq, std::uint64_t time) : seq_(seq), time_(time) {}

    // `before` is the row before; the same row where there is none.
    template <UseField field>
    std::uint64_t distance(const UseNumbers& row, const UseNumbers& before) const {
        const std::uint64_t value = row[field], likely = expected<field>(row, before);
        return is_below(field) ? likely - value : value - likely;
    }
    template <UseField field>
    std::uint64_t value(std::uint64_t distance, const UseNumbers& row,
                        const UseNumbers& before) const {
        const std::uint64_t likely = expected<field>(row, before);
        return (is_below(field) ? likely - distance : likely + distance) &
               use_field_places[static_cast<std::size_t>(field)].mask;
    }

private:
    static constexpr bool is_below(UseField field) {
        return field == UseField::last || field == UseField::first || field == UseField::prev_seq ||
               field == UseField::spent;
    }

    template <UseField field>
    std::uint64_t expected(const UseNumbers& row, const UseNumbers& before) const {
        if constexpr (field == UseField::count) return 1;
        if constexpr (field == UseField::last) return time_;
        if constexpr (field == UseField::first) return row[UseField::last];
        if constexpr (field == UseField::total)
            return row[UseField::count] + (row.is_of_same_key ? before[field] : 0);
        if constexpr (field == UseField::prev_seq) return row.is_of_same_key ? before[field] : seq_;
        if constexpr (field == UseField::spent) return row[UseField::count];
        if constexpr (field == UseField::billed_units)
            return row[UseField::billed] * row[UseField::cost];
        return 0;
    }

    std::uint64_t seq_, time_;
};

// Calls `visit` with each field that rows of so many words have, as a template argument.
template <class Visit>
void each_use_field(std::size_t row_words, Visit visit) {
    const auto visit_one = [&]<std::size_t field>() {
        if (use_field_places[field].word < row_words) visit.template operator()<UseField(field)>();
    };
    [&]<std::size_t... fields>(std::index_sequence<fields...>) {
        (visit_one.template operator()<fields>(), ...);
    }
    (std::make_index_sequence<use_fields>());
}

}}  // namespace keyledger::ledger

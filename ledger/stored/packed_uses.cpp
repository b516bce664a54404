#include "ledger/stored/packed_uses.hpp"

#include "ledger/base/byte_reader.hpp"
#include "ledger/stored/use_fields.hpp"
#include "ledger/stored/words.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view packed_frame = "KL\0\3"sv;
constexpr std::size_t time_in_id_bytes = 6, rest_of_id_bytes = 10;
// Most events have few texts. Where each row has its own there is nothing to find.
constexpr std::size_t texts_compared_max = 16;
constexpr std::size_t packed_number_bytes_max = 10;

// Numbers as LEB128, and words without their zeros.
class PackedWriter {
public:
    explicit PackedWriter(std::string& out) : out_(out) {}

    void number(std::uint64_t value) {
        numbers(1, [value](std::size_t) { return value; });
    }
    // What `next` gives for 0, 1, 2...
    template <class Next>
    void numbers(std::size_t count, Next next) {
        const std::size_t before = out_.size();
        out_.resize(before + count * packed_number_bytes_max);
        char* at = out_.data() + before;
        for (std::size_t i = 0; i < count; ++i) {
            std::uint64_t value = next(i);
            for (; value >= 0x80; value >>= 7) *at++ = static_cast<char>(value | 0x80);
            *at++ = static_cast<char>(value);
        }
        out_.resize(static_cast<std::size_t>(at - out_.data()));
    }
    void word(std::uint64_t value) {
        const std::size_t mask_at = out_.size();
        out_ += '\0';
        unsigned mask = 0;
        for (unsigned i = 0; value != 0; ++i, value >>= 8) {
            if ((value & 0xff) == 0) continue;
            mask |= 1U << i;
            out_ += static_cast<char>(value);
        }
        out_[mask_at] = static_cast<char>(mask);
    }

private:
    std::string& out_;
};

std::uint64_t read_packed_word(ByteReader& in) {
    std::uint64_t value = 0;
    for (std::uint64_t mask = in.byte(), shift = 0; mask != 0; mask >>= 1, shift += 8)
        if ((mask & 1) != 0) value |= in.byte() << shift;
    return value;
}

// A number ends with a byte whose top bit is clear. Those are counted eight bytes at a time.
void skip_numbers(ByteReader& in, std::size_t count) {
    constexpr std::uint64_t low_bits = 0x0101'0101'0101'0101;
    while (count >= leaf_word_bytes && in.left() >= leaf_word_bytes)
        count -= (~load_word(in.bytes(leaf_word_bytes), 0) >> 7 & low_bits) * low_bits >> 56;
    for (; count > 0; --count) in.number();
}

std::uint64_t word_of(std::string_view leaf, std::size_t index) {
    return index < leaf.size() / leaf_word_bytes ? load_word(leaf, index * leaf_word_bytes) : 0;
}

// Its target may be anywhere.
wire::Pointer pointer_in(std::string_view leaf, std::size_t index) {
    return {word_of(leaf, index), index};
}

// Only what would lead out of the leaf is looked at: the packed form is compared with it anyway.
std::optional<UseRowsPlace> find_rows(std::string_view leaf) {
    const std::size_t event_words = pointer_in(leaf, leaf_root_word).shape().numbers;
    const auto body = pointer_in(leaf, leaf_event_word + event_words + schema::Event::body.slot);
    const auto list =
        pointer_in(leaf, body.target() + body.shape().numbers + schema::KeysUsed::rows.slot);
    const auto rows = use_rows_behind(pointer_in(leaf, list.target()));
    const bool is_inside =
        rows && rows->begin > leaf_kinds_word + 1 && rows->end() <= leaf.size() / leaf_word_bytes;
    return is_inside ? rows : std::nullopt;
}

std::vector<UseNumbers> read_rows(std::string_view leaf, const UseRowsPlace& place) {
    std::vector<UseNumbers> rows(place.count);
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const std::size_t at = place.begin + i * place.stride();
        UseNumbers& row = rows[i];
        row.key = {word_of(leaf, at), word_of(leaf, at + 1)};
        each_use_field(place.words, [&]<UseField field>() {
            constexpr UseFieldPlace stands = use_field_places[static_cast<std::size_t>(field)];
            row[field] = word_of(leaf, at + stands.word) >> stands.shift & stands.mask;
        });
        row.is_of_same_key =
            i > 0 && rows[i - 1].key.low == row.key.low && rows[i - 1].key.high == row.key.high;
    }
    return rows;
}

void append_keys(std::string& packed, const std::vector<UseNumbers>& rows, KeyNumbers* numbers) {
    std::vector<KeyId> keys;
    keys.reserve(rows.size());
    for (const UseNumbers& row : rows)
        if (!row.is_of_same_key) keys.push_back({joined(row.key)});
    std::vector<std::optional<std::uint64_t>> known(keys.size());
    if (numbers) known = numbers->numbers_of(keys);
    std::string rest;
    std::size_t next = 0;
    std::uint64_t last_number = 0, last_time = 0;
    PackedWriter(packed).numbers(rows.size(), [&](std::size_t i) -> std::uint64_t {
        const UseNumbers& row = rows[i];
        if (row.is_of_same_key) return 0;
        const KeyId& key = keys[next];
        if (const auto number = known[next++])
            return zigzag(*number - std::exchange(last_number, *number)) * 2 + 1;
        rest.append(reinterpret_cast<const char*>(key.uuid.data()) + time_in_id_bytes,
                    rest_of_id_bytes);
        const std::uint64_t time = row.key.high >> 16;
        return zigzag(time - std::exchange(last_time, time)) * 2 + 2;
    });
    packed += rest;
}

bool read_keys(ByteReader& in, std::vector<UseNumbers>& rows, KeyNumbers* numbers) {
    std::vector<std::uint64_t> codes(rows.size());
    std::vector<std::uint64_t> asked;
    asked.reserve(rows.size());
    for (std::uint64_t number = 0; std::uint64_t & code : codes) {
        code = in.number();
        if (code % 2 == 1) asked.push_back(number += unzigzag(code / 2));
    }
    const auto keys = numbers ? numbers->keys_of(asked) : std::vector<KeyId>();
    if (!keys || keys->size() != asked.size()) return false;
    auto key = keys->begin();
    std::uint64_t time = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        UseNumbers& row = rows[i];
        if (codes[i] == 0) {
            if (i == 0) return false;
            row.key = rows[i - 1].key;
            row.is_of_same_key = true;
        } else if (codes[i] % 2 == 1) {
            row.key = {half(key->uuid, 0), half(key->uuid, 1)};
            ++key;
        } else {
            time += unzigzag(codes[i] / 2 - 1);
            const std::string_view rest = in.bytes(rest_of_id_bytes);
            if (in.failed()) return false;
            row.key = {time << 16 | load_u64(rest) >> 48, load_u64(rest.substr(2))};
        }
    }
    return true;
}

// Gathers the columns, since what is the same in all rows is said before them.
class ColumnsWriter {
public:
    explicit ColumnsWriter(std::size_t rows) : column_(rows) {}

    template <class Code>
    void add(Code code_of_row) {
        bool varies = false;
        for (std::size_t i = 0; i < column_.size(); ++i) {
            column_[i] = code_of_row(i);
            varies |= column_[i] != column_[0];
        }
        if (varies) varying_ |= std::uint64_t{1} << count_;
        ++count_;
        out_.numbers(varies ? column_.size() : 1, [&](std::size_t i) { return column_[i]; });
    }
    void append_to(std::string& packed) const {
        PackedWriter(packed).number(varying_);
        packed += bytes_;
    }

private:
    std::vector<std::uint64_t> column_;
    std::string bytes_;
    PackedWriter out_{bytes_};
    std::uint64_t varying_ = 0;
    unsigned count_ = 0;
};

struct PlacedUse {
    std::size_t place = 0;  // among the event's rows
    UseNumbers row{};
};

// Like read_keys, but returns only the rows of one key.
std::vector<PlacedUse> find_key_rows(ByteReader& in, std::size_t count, const KeyId& key,
                                     std::uint64_t key_number) {
    const std::string_view id(reinterpret_cast<const char*>(key.uuid.data()), key.uuid.size());
    const std::uint64_t key_time = load_u64(id) >> 16;
    ByteReader codes = in;
    skip_numbers(in, count);
    std::vector<PlacedUse> found;
    std::uint64_t number = 0, time = 0;
    bool matches = false;
    for (std::size_t i = 0; i < count; ++i) {
        const std::uint64_t code = codes.number();
        if (code % 2 == 1) {
            number += unzigzag(code / 2);
            matches = number == key_number;
        } else if (code != 0) {
            time += unzigzag(code / 2 - 1);
            const std::string_view rest = in.bytes(rest_of_id_bytes);
            matches = time == key_time && rest == id.substr(time_in_id_bytes);
        }
        if (matches) found.push_back({i, {.key = {}, .is_of_same_key = code == 0}});
    }
    in.require(!codes.failed());
    return found;
}

class ColumnsReader {
public:
    explicit ColumnsReader(ByteReader& in) : in_(in), varying_(in.number()) {}

    template <class Take>
    void next(std::size_t rows, Take take) {
        const bool varies = (varying_ & 1) != 0;
        varying_ >>= 1;
        const std::uint64_t same = varies ? 0 : in_.number();
        for (std::size_t i = 0; i < rows; ++i) take(i, varies ? in_.number() : same);
    }
    // Only for the `wanted` rows. `take` gets positions in `wanted`.
    template <class Take>
    void next(std::size_t rows, const std::vector<PlacedUse>& wanted, Take take) {
        if ((varying_ & 1) == 0) return next(wanted.size(), take);
        varying_ >>= 1;
        std::size_t passed = 0;
        for (std::size_t i = 0; i < wanted.size(); ++i) {
            skip_numbers(in_, wanted[i].place - passed);
            take(i, in_.number());
            passed = wanted[i].place + 1;
        }
        skip_numbers(in_, rows - passed);
    }

private:
    ByteReader& in_;
    std::uint64_t varying_;
};

// Different texts of the rows, in the order in which they come.
class TextTable {
public:
    // From 1 on; 0 for a null pointer. Nothing if it leads to no bytes.
    std::optional<std::uint64_t> place_of(std::string_view leaf, std::size_t pointer_at) {
        const wire::Pointer pointer = pointer_in(leaf, pointer_at);
        if (pointer.is_null()) return 0;
        const std::size_t begin = pointer.target(), size = pointer.length();
        if (begin > leaf.size() / leaf_word_bytes) return {};
        if (size > leaf.size() - begin * leaf_word_bytes) return {};
        const std::string_view text = leaf.substr(begin * leaf_word_bytes, size);
        for (std::size_t i = 0; i < std::min(texts_.size(), texts_compared_max); ++i)
            if (texts_[texts_.size() - 1 - i] == text) return texts_.size() - i;
        texts_.push_back(text);
        return texts_.size();
    }
    void append_to(std::string& packed) const {
        PackedWriter out(packed);
        out.number(texts_.size());
        for (const std::string_view text : texts_) {
            out.number(text.size());
            packed += text;
        }
    }

private:
    std::vector<std::string_view> texts_;
};

bool append_columns(std::string& packed, std::string_view leaf, const UseRowsPlace& place,
                    const std::vector<UseNumbers>& rows) {
    const ExpectedUses expected(word_of(leaf, leaf_seq_word), word_of(leaf, leaf_time_word));
    ColumnsWriter columns(rows.size());
    each_use_field(place.words, [&]<UseField field>() {
        columns.add([&](std::size_t i) {
            return expected.distance<field>(rows[i], rows[i > 0 ? i - 1 : 0]);
        });
    });
    TextTable texts;
    bool are_texts = true;
    for (std::size_t pointer = 0; pointer < place.pointers; ++pointer) {
        columns.add([&](std::size_t i) {
            const std::size_t row = place.begin + i * place.stride();
            const auto found = texts.place_of(leaf, row + place.words + pointer);
            are_texts = are_texts && found;
            return found.value_or(0);
        });
    }
    columns.append_to(packed);
    texts.append_to(packed);
    return are_texts;
}

void write_numbers(std::string& leaf, const UseRowsPlace& place,
                   const std::vector<UseNumbers>& rows) {
    std::size_t at = place.begin * leaf_word_bytes;
    for (const UseNumbers& row : rows) {
        std::array<std::uint64_t, use_row_words_max> words{row.key.high, row.key.low};
        each_use_field(place.words, [&]<UseField field>() {
            constexpr UseFieldPlace stands = use_field_places[static_cast<std::size_t>(field)];
            words[stands.word] |= row[field] << stands.shift;
        });
        for (std::size_t i = 0; i < place.words; ++i)
            store_word(leaf, at + i * leaf_word_bytes, words[i]);
        at += place.stride() * leaf_word_bytes;
    }
}

std::vector<std::string_view> read_texts(ByteReader& in) {
    std::vector<std::string_view> texts;
    for (std::uint64_t left = in.number(); left > 0 && !in.failed(); --left)
        texts.push_back(in.bytes(in.number()));
    return texts;
}

// Behind the rows, in their order; `places` are those of the first row, then those of the next.
bool write_texts(std::string& leaf, const UseRowsPlace& place,
                 const std::vector<std::string_view>& texts,
                 const std::vector<std::uint64_t>& places) {
    std::size_t end = place.end();
    for (const std::uint64_t text : places) {
        if (text > texts.size()) return false;
        if (text > 0) end += whole_words(texts[text - 1].size());
        if (end > leaf_words_max) return false;
    }
    leaf.resize(end * leaf_word_bytes);
    std::size_t begin = place.end();
    auto next = places.begin();
    for (std::size_t row = place.begin; row < place.end(); row += place.stride()) {
        for (std::size_t at = row + place.words; at < row + place.stride(); ++at, ++next) {
            if (*next == 0) continue;
            const std::string_view text = texts[*next - 1];
            store_word(leaf, at * leaf_word_bytes,
                       wire::list_pointer(at, begin, wire::Elements::bytes, text.size()));
            text.copy(leaf.data() + begin * leaf_word_bytes, text.size());
            begin += whole_words(text.size());
        }
    }
    return true;
}

// Fills `leaf` up to its first row.
std::optional<UseRowsPlace> read_packed_head(ByteReader& in, std::string& leaf) {
    const std::uint64_t head = in.number();
    if (head <= leaf_kinds_word + 1 || head > leaf_words_max) return {};
    leaf.resize(head * leaf_word_bytes);
    for (std::size_t i = 0; i < head; ++i)
        store_word(leaf, i * leaf_word_bytes, read_packed_word(in));
    return in.failed() ? std::nullopt : use_rows_behind(pointer_in(leaf, head - 1));
}

void count_row(UsesOfKey& uses, const UseRow& row) {
    uses.total = std::max(uses.total, row.total);
    if (row.is_use() && uses.last_use < row.last) uses.last_use = row.last;
}

std::optional<UsesOfKey> packed_uses_of_key(ByteReader in, const KeyId& key, std::uint64_t number) {
    std::string head;
    const auto place = read_packed_head(in, head);
    if (!place) return {};
    std::vector<PlacedUse> own = find_key_rows(in, place->count, key, number);
    const std::uint64_t time = word_of(head, leaf_time_word);
    const ExpectedUses expected(word_of(head, leaf_seq_word), time);
    ColumnsReader columns(in);
    each_use_field(place->words, [&]<UseField field>() {
        columns.next(place->count, own, [&](std::size_t i, std::uint64_t distance) {
            UseNumbers& row = own[i].row;
            row[field] = expected.value<field>(distance, row, own[i > 0 ? i - 1 : 0].row);
        });
    });
    for (std::size_t pointer = 0; pointer < place->pointers; ++pointer)
        columns.next(place->count, own, [](std::size_t, std::uint64_t) {});
    read_texts(in);
    if (!in.is_complete()) return {};
    UsesOfKey uses{.recorded_at = at(static_cast<std::int64_t>(time))};
    for (const PlacedUse& placed : own) {
        UseRow row;
        row.outcome = static_cast<Outcome>(placed.row[UseField::outcome]);
        row.count = static_cast<std::uint32_t>(placed.row[UseField::count]);
        row.last = at(static_cast<std::int64_t>(placed.row[UseField::last]));
        row.total = placed.row[UseField::total];
        count_row(uses, row);
    }
    return uses;
}

}  // namespace

bool is_packed(std::string_view stored) {
    return stored.starts_with(packed_frame);
}

bool tells_of_uses(std::string_view leaf) {
    const auto tag =
        static_cast<wire::UInt16>(word_of(leaf, leaf_kinds_word) >> LeafBody::tag.shift);
    return has_leaf_frame(leaf) && tag == LeafBody::tag_of<schema::KeysUsed>;
}

std::optional<std::string> pack_uses(std::string_view leaf, KeyNumbers* numbers) {
    if (!tells_of_uses(leaf)) return {};
    const auto place = find_rows(leaf);
    if (!place) return {};
    std::string packed(packed_frame);
    PackedWriter head(packed);
    head.number(place->begin);
    for (std::size_t i = 0; i < place->begin; ++i) head.word(word_of(leaf, i));
    const std::vector<UseNumbers> rows = read_rows(leaf, *place);
    append_keys(packed, rows, numbers);
    if (!append_columns(packed, leaf, *place, rows) || packed.size() >= leaf.size()) return {};
    if (unpack_uses(packed, numbers) != leaf) return {};
    return packed;
}

std::optional<std::string> unpack_uses(std::string_view packed, KeyNumbers* numbers) {
    if (!is_packed(packed)) return {};
    ByteReader in(packed.substr(packed_frame.size()));
    std::string leaf;
    const auto place = read_packed_head(in, leaf);
    if (!place) return {};
    std::vector<UseNumbers> rows(place->count);
    if (!read_keys(in, rows, numbers)) return {};

    const ExpectedUses expected(word_of(leaf, leaf_seq_word), word_of(leaf, leaf_time_word));
    ColumnsReader columns(in);
    each_use_field(place->words, [&]<UseField field>() {
        columns.next(rows.size(), [&](std::size_t i, std::uint64_t distance) {
            rows[i][field] = expected.value<field>(distance, rows[i], rows[i > 0 ? i - 1 : 0]);
        });
    });
    std::vector<std::uint64_t> places(place->count * place->pointers);
    for (std::size_t pointer = 0; pointer < place->pointers; ++pointer)
        columns.next(rows.size(), [&](std::size_t i, std::uint64_t text) {
            places[i * place->pointers + pointer] = text;
        });
    const std::vector<std::string_view> texts = read_texts(in);
    if (in.failed() || !in.at_end()) return {};

    if (!write_texts(leaf, *place, texts, places)) return {};
    write_numbers(leaf, *place, rows);
    return leaf;
}

std::optional<UsesOfKey> uses_of_key(std::string_view stored, const KeyId& key,
                                     std::uint64_t number) {
    if (is_packed(stored))
        return packed_uses_of_key(ByteReader(stored.substr(packed_frame.size())), key, number);
    const std::optional<Event> event = decode(stored, std::string_view());
    const auto* used = event ? get_if<KeysUsed>(&event->body) : nullptr;
    if (!used) return {};
    UsesOfKey uses{.recorded_at = event->envelope.time};
    for (const UseRow& row : used->rows)
        if (row.key == key) count_row(uses, row);
    return uses;
}

}}  // namespace keyledger::ledger

// The layouts here follow event.capnp. A field added there must be added here too:
// wire_writer_test.cpp compares the bytes with those of the generic writer.
//
// Canonical form: objects follow each other in pre-order, and a struct drops its trailing zero
// words and null pointers. The elements of a list all have the size of the largest one.

#include "ledger/stored/wire_writer.hpp"

#include "ledger/stored/numbers.hpp"
#include "ledger/stored/words.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

// Discriminants of Event.body.
constexpr std::uint64_t key_created_case = 2, keys_used_case = 9;

bool is_present(const Digest& digest) {
    return digest != Digest{};
}

std::uint64_t wire(std::int64_t number) {
    return static_cast<std::uint64_t>(number);
}

std::uint64_t wire(Timestamp time) {
    return wire(milliseconds(time));
}

// The length without trailing zeros.
template <class Values>
std::size_t trimmed_size(const Values& values) {
    std::size_t size = values.size();
    while (size > 0 && !std::data(values)[size - 1]) --size;
    return size;
}

std::size_t words_of_text(const std::string& text) {
    return text.empty() ? 0 : text.size() / leaf_word_bytes + 1;  // with its NUL
}

// Positions count words from the root pointer. `at` is where the pointer to the new object goes.
// An absent value writes nothing, so its pointer need not exist.
class WireWriter {
public:
    explicit WireWriter(std::string& out) : out_(out), begin_(out.size()) { allocate(1); }

    void finish() { out_.resize(offset(end_)); }

    // Avoids growing the string step by step.
    void reserve(std::size_t words) {
        const std::size_t bytes = offset(end_ + words);
        if (bytes > out_.size()) out_.resize(std::max(bytes, out_.capacity()));
    }

    void set(std::size_t at, std::uint64_t word) { store_word(out_, offset(at), word); }

    // `pointers` says which ones will be set. Returns the position of the first.
    std::size_t add_struct(std::size_t at, std::initializer_list<std::uint64_t> data,
                           std::initializer_list<bool> pointers = {}) {
        const std::size_t words = trimmed_size(data);
        const std::size_t count = trimmed_size(pointers);
        const std::size_t begin = allocate(words + count);
        // An empty struct points at its own pointer, since an all-zero word means null.
        set(at, distance(at, words + count == 0 ? at : begin) | struct_size(words, count));
        for (std::size_t i = 0; i < words; ++i) set(begin + i, std::data(data)[i]);
        return begin + words;
    }

    // Returns the position of the first element.
    std::size_t add_structs(std::size_t at, std::size_t count, std::size_t words,
                            std::size_t pointers) {
        const std::size_t total = count * (words + pointers);
        const std::size_t tag = add_list(at, Element::composite, total, total + 1);
        set(tag, std::uint64_t{count} << 2 | struct_size(words, pointers));
        return tag + 1;
    }

    void add_text(std::size_t at, const std::string& text) {
        if (!text.empty()) add_required_text(at, text);
    }

    // Not null even if it is empty.
    void add_required_text(std::size_t at, const std::string& text) {
        const std::size_t begin =
            add_list(at, Element::byte, text.size() + 1, text.size() / leaf_word_bytes + 1);
        text.copy(out_.data() + offset(begin), text.size());
    }

    void add_texts(std::size_t at, const std::vector<std::string>& texts) {
        if (texts.empty()) return;
        std::size_t next = add_list(at, Element::pointer, texts.size(), texts.size());
        for (const std::string& text : texts) add_text(next++, text);
    }

    void add_digest(std::size_t at, const Digest& digest) {
        if (!is_present(digest)) return;
        const std::size_t begin =
            add_list(at, Element::byte, digest.size(), digest.size() / leaf_word_bytes);
        std::memcpy(out_.data() + offset(begin), digest.data(), digest.size());
    }

private:
    enum class Element : std::uint8_t { byte = 2, pointer = 6, composite = 7 };

    static std::uint64_t distance(std::size_t at, std::size_t target) {
        return static_cast<std::uint32_t>((target - at - 1) << 2);
    }
    static std::uint64_t struct_size(std::uint64_t words, std::uint64_t pointers) {
        return words << 32 | pointers << 48;
    }

    std::size_t offset(std::size_t at) const { return begin_ + at * leaf_word_bytes; }

    // The new words are zero.
    std::size_t allocate(std::size_t words) {
        reserve(words);
        end_ += words;
        return end_ - words;
    }

    std::size_t add_list(std::size_t at, Element element, std::uint64_t count, std::size_t words) {
        const std::size_t begin = allocate(words);
        set(at, distance(at, begin) | 1 | static_cast<std::uint64_t>(element) << 32 | count << 35);
        return begin;
    }

    std::string& out_;
    const std::size_t begin_;
    std::size_t end_ = 0;
};

// Returns the position of the pointer to the body.
std::size_t add_envelope(WireWriter& out, const Envelope& envelope, std::uint64_t body_case) {
    const Uuid& key = envelope.stream.key.uuid;
    const Actor& actor = envelope.actor;
    const std::uint64_t kinds = envelope.command_events |
                                static_cast<std::uint64_t>(envelope.stream.kind) << 32 |
                                static_cast<std::uint64_t>(actor.kind) << 40 | body_case << 48;
    // The body is the last pointer and never null, so none is dropped.
    const std::size_t at =
        out.add_struct(0,
                       {envelope.seq, half(envelope.id, 0), half(envelope.id, 1),
                        wire(envelope.time), envelope.stream_revision, kinds, half(key, 0),
                        half(key, 1), half(actor.id.uuid, 0), half(actor.id.uuid, 1)},
                       {true, true, true, true, true, true, true});
    out.add_text(at, envelope.workspace);
    out.add_digest(at + 1, envelope.previous);
    out.add_text(at + 2, envelope.request_id);
    out.add_digest(at + 3, actor.address.commitment);
    out.add_digest(at + 4, envelope.reason.commitment);
    if (const auto& idempotency = envelope.idempotency) {
        const std::size_t slot = out.add_struct(
            at + 5, {}, {is_present(idempotency->slot), is_present(idempotency->request)});
        out.add_digest(slot, idempotency->slot);
        out.add_digest(slot + 1, idempotency->request);
    }
    return at + 6;
}

using UseRowWords = std::array<std::uint64_t, 12>;

UseRowWords wire(const UseRow& row) {
    return {half(row.key.uuid, 0),
            half(row.key.uuid, 1),
            row.secret_version | std::uint64_t{row.count} << 32,
            wire(row.first),
            wire(row.last),
            row.total,
            row.prev_seq,
            static_cast<std::uint64_t>(row.outcome) | std::uint64_t{row.spent} << 32,
            row.cost,
            wire(row.window),
            wire(row.balance.remaining),
            wire(row.balance.credits)};
}

void add_use_rows(WireWriter& out, std::size_t at, std::span<const UseRow> rows) {
    std::size_t words = 0;
    std::size_t text_words = 0;
    std::array<bool, 3> has_pointer{};
    for (const UseRow& row : rows) {
        words = std::max(words, trimmed_size(wire(row)));
        text_words += words_of_text(row.scope) + words_of_text(row.resource);
        has_pointer[0] |= !row.scope.empty();
        has_pointer[1] |= !row.resource.empty();
        if (is_present(row.address.commitment)) {
            has_pointer[2] = true;
            text_words += sizeof(Digest) / leaf_word_bytes;
        }
    }
    const std::size_t pointers = trimmed_size(has_pointer);
    out.reserve(1 + rows.size() * (words + pointers) + text_words);
    std::size_t next = out.add_structs(at, rows.size(), words, pointers);
    for (const UseRow& row : rows) {
        const UseRowWords data = wire(row);
        for (std::size_t i = 0; i < words; ++i) out.set(next++, data[i]);
        out.add_text(next, row.scope);
        out.add_text(next + 1, row.resource);
        if (has_pointer[2]) out.add_digest(next + 2, row.address.commitment);
        next += pointers;
    }
}

void add_keys_used(WireWriter& out, std::size_t at, const KeysUsed& used) {
    const FlushTag& flush = used.flush;
    at = out.add_struct(at, {flush.node, flush.boot, flush.number}, {!used.rows.empty()});
    if (!used.rows.empty()) add_use_rows(out, at, used.rows);
}

void add_ranges(WireWriter& out, std::size_t at, std::span<const AddressRange> ranges) {
    if (ranges.empty()) return;
    const auto data_of = [](const AddressRange& range) {
        assert(range.prefix_bits <= 128);
        const Halves base = halves(range.base.bytes);
        return std::array<std::uint64_t, 3>{base.high, base.low, range.prefix_bits};
    };
    std::size_t words = 0;
    for (const AddressRange& range : ranges) words = std::max(words, trimmed_size(data_of(range)));
    std::size_t next = out.add_structs(at, ranges.size(), words, 0);
    for (const AddressRange& range : ranges) {
        const auto data = data_of(range);
        for (std::size_t i = 0; i < words; ++i) out.set(next++, data[i]);
    }
}

void add_quota(WireWriter& out, std::size_t at, const QuotaLimit& quota) {
    assert(quota.window != Duration::zero());
    at = out.add_struct(at,
                        {quota.limit, wire(quota.window.value_or(Duration::zero()).count()),
                         quota.lease ? 1U : 0U, static_cast<std::uint64_t>(quota.unit)},
                        {quota.is_calendar()});
    if (quota.is_calendar()) out.add_required_text(at, quota.time_zone);
}

// Without `resource` and `not_before`: KeyCreated has its own fields for them.
void add_settings(WireWriter& out, std::size_t at, const StatedSettings& settings) {
    at =
        out.add_struct(at, {},
                       {is_present(settings.name.commitment), is_present(settings.owner.commitment),
                        is_present(settings.metadata.commitment), settings.expires_at.has_value(),
                        settings.rate_limit.has_value(), settings.quota.has_value(),
                        !settings.allowed_ranges.empty(), false, false,
                        settings.account.has_value(), !settings.allowed_origins.empty()});
    out.add_digest(at, settings.name.commitment);
    out.add_digest(at + 1, settings.owner.commitment);
    out.add_digest(at + 2, settings.metadata.commitment);
    if (settings.expires_at) out.add_struct(at + 3, {wire(*settings.expires_at)});
    if (const auto& rate = settings.rate_limit)
        out.add_struct(at + 4, {rate->limit, wire(rate->window.count())});
    if (settings.quota) add_quota(out, at + 5, *settings.quota);
    add_ranges(out, at + 6, settings.allowed_ranges);
    if (const auto& account = settings.account)
        out.add_struct(at + 9, {half(account->uuid, 0), half(account->uuid, 1)});
    out.add_texts(at + 10, settings.allowed_origins);
}

void add_key_created(WireWriter& out, std::size_t at, const KeyCreated& created) {
    const StatedSettings& settings = created.settings;
    at = out.add_struct(
        at, {static_cast<std::uint64_t>(created.origin)},
        {true, !created.environment.empty(), is_present(created.digest), !created.hint.empty(),
         !created.scopes.empty(), settings.resource.has_value(), settings.not_before.has_value()});
    add_settings(out, at, settings);
    out.add_text(at + 1, created.environment);
    out.add_digest(at + 2, created.digest);
    out.add_text(at + 3, created.hint);
    out.add_texts(at + 4, created.scopes);
    if (const auto& resource = settings.resource) {
        const std::size_t kind =
            out.add_struct(at + 5, {}, {!resource->kind.empty(), !resource->id.empty()});
        out.add_text(kind, resource->kind);
        out.add_text(kind + 1, resource->id);
    }
    if (settings.not_before) out.add_struct(at + 6, {wire(*settings.not_before)});
}

}  // namespace

bool append_wire_message(const Event& event, std::string& out) {
    const auto* used = std::get_if<KeysUsed>(&event.body);
    const auto* created = std::get_if<KeyCreated>(&event.body);
    if (!used && !created) return false;
    WireWriter writer(out);
    if (used)
        add_keys_used(writer, add_envelope(writer, event.envelope, keys_used_case), *used);
    else
        add_key_created(writer, add_envelope(writer, event.envelope, key_created_case), *created);
    writer.finish();
    return true;
}

}}  // namespace keyledger::ledger

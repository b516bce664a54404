#include "ledger/stored/removed_event.hpp"

#include "ledger/proof/merkle_tree.hpp"
#include "ledger/stored/numbers.hpp"

#include <cassert>
#include <cstddef>

namespace keyledger { inline namespace ledger {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view removed_frame = "KL\0\2"sv;
constexpr std::string_view unused = "\0\0\0"sv;
constexpr std::size_t numbers_at = 8, leaf_at = numbers_at + 3 * 8;
constexpr std::size_t removed_bytes = leaf_at + sizeof(Digest);

std::uint64_t number_at(std::string_view stored, std::size_t place) {
    return load_u64(stored.substr(numbers_at + place * 8, 8));
}

}  // namespace

bool is_removed(std::string_view stored) {
    return stored.size() == removed_bytes && stored.starts_with(removed_frame);
}

Digest stored_leaf_hash(std::string_view stored) {
    if (!is_removed(stored)) return leaf_hash(stored);
    return digest_from_bytes(stored.substr(leaf_at)).value_or(Digest{});
}

std::string removed_form(const Envelope& envelope, const Digest& leaf) {
    assert(envelope.stream.kind != StreamKind::key);
    std::string stored(removed_frame);
    stored += static_cast<char>(envelope.stream.kind);
    stored += unused;
    append_u64(stored, envelope.seq);
    append_u64(stored, envelope.stream_revision);
    append_u64(stored, static_cast<std::uint64_t>(milliseconds(envelope.time)));
    stored += view_of(leaf);
    return stored;
}

std::optional<Event> read_removed(std::string_view stored) {
    if (!is_removed(stored) || stored.substr(removed_frame.size() + 1, unused.size()) != unused)
        return {};
    Event event;
    Envelope& envelope = event.envelope;
    const auto kind = static_cast<std::uint8_t>(stored[removed_frame.size()]);
    if (!number(kind, StreamKind::audit, envelope.stream.kind)) return {};
    if (envelope.stream.kind == StreamKind::key) return {};
    envelope.seq = number_at(stored, 0);
    envelope.stream_revision = number_at(stored, 1);
    envelope.time = at(static_cast<std::int64_t>(number_at(stored, 2)));
    event.body = EventRemoved{stored_leaf_hash(stored)};
    return event;
}

}}  // namespace keyledger::ledger

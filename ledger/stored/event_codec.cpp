#include "ledger/stored/event_codec.hpp"

#include "ledger/stored/canonical_reader.hpp"
#include "ledger/stored/canonical_writer.hpp"
#include "ledger/stored/event_mapping.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/stored/removed_event.hpp"

namespace keyledger { inline namespace ledger {

namespace {

using namespace std::string_view_literals;

// "KL", the format's version, then the schema's, which is 1.
constexpr std::string_view frame = "KL\0\1\0\0\0\1"sv;
static_assert(frame.size() == leaf_frame_bytes);

}  // namespace

StoredEvent encode(Event& event, Random& salts) {
    StoredEvent stored;
    stored.personal = commit(event, salts);
    stored.leaf = encode_leaf(event);
    return stored;
}

std::string encode_leaf(const Event& event) {
    thread_local wire::CanonicalWriter writer;
    const std::string_view message = writer.write_root(schema::Event{}, event);
    std::string leaf;
    leaf.reserve(frame.size() + message.size());
    leaf.append(frame).append(message);
    return leaf;
}

bool has_leaf_frame(std::string_view leaf) {
    return leaf.size() > frame.size() && leaf.size() <= leaf_bytes_max && leaf.size() % 8 == 0 &&
           leaf.starts_with(frame);
}

std::optional<Event> decode(std::string_view leaf, std::string_view personal) {
    std::optional<Event> event;
    decode_into(leaf, personal, event);
    return event;
}

void decode_into(std::string_view leaf, std::string_view personal, std::optional<Event>& event) {
    if (!has_leaf_frame(leaf)) {
        event = personal.empty() ? read_removed(leaf) : std::nullopt;
        return;
    }
    if (!event) event.emplace();
    wire::CanonicalReader reader(leaf.substr(frame.size()));
    if (!reader.read_root(schema::Event{}, *event) || !restore(*event, personal)) event.reset();
}

bool is_of_newer_format(std::string_view leaf) {
    if (!has_leaf_frame(leaf))
        return leaf.size() > frame.size() && leaf.starts_with(frame.substr(0, 4)) &&
               leaf.substr(0, frame.size()) > frame;
    thread_local Event event;  // keeps its memory, since verifiers ask this of every leaf
    wire::CanonicalReader reader(leaf.substr(frame.size()));
    return !reader.read_root(schema::Event{}, event) && reader.met_unknown();
}

}}  // namespace keyledger::ledger

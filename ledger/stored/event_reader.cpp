#include "ledger/stored/event_reader.hpp"

#include "ledger/stored/frequent_events.hpp"
#include "ledger/stored/spelling.hpp"

#include <capnp/any.h>
#include <capnp/message.h>
#include <kj/exception.h>

#include <cstddef>
#include <cstdint>
#include <cstring>

namespace keyledger { inline namespace ledger {

namespace {

// An event nests: root, body, settings or document, list, element, rate limit or text.
constexpr int nesting_max = 10;
// How many times over a message may be read: once to see that it is canonical, then its fields.
constexpr std::uint64_t readings_max = 8;

std::optional<Event> read_words(kj::ArrayPtr<const capnp::word> words) {
    capnp::ReaderOptions options;
    options.nestingLimit = nesting_max;
    options.traversalLimitInWords = readings_max * words.size();
    const kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>> segments(&words, 1);
    capnp::SegmentArrayMessageReader reader(segments, options);
    std::optional<Event> event;
    if (!reader.isCanonical()) return event;
    const auto root = reader.getRoot<capnp::AnyStruct>();
    event.emplace();
    if (!read_event(root, *event)) event.reset();
    return event;
}

}  // namespace

std::optional<Event> read_message(std::string_view message) {
    std::optional<Event> event;
    read_message(message, event);
    return event;
}

void read_message(std::string_view message, std::optional<Event>& event) {
    if (!event) event.emplace();
    if (!read_frequent_event(message, *event)) event = read_message_generic(message);
}

std::optional<Event> read_message_generic(std::string_view message) {
    const std::size_t size = message.size() / sizeof(capnp::word);
    if (size == 0 || size > words_max || message.size() % sizeof(capnp::word) != 0) return {};

    // The one place where Cap'n Proto's exceptions are caught: it throws at what is out of bounds
    // or of another shape than the schema's, and reads no words but aligned ones.
    try {
        if (reinterpret_cast<std::uintptr_t>(message.data()) % alignof(capnp::word) == 0)
            return read_words({reinterpret_cast<const capnp::word*>(message.data()), size});
        thread_local auto aligned = kj::heapArray<capnp::word>(words_max);
        std::memcpy(static_cast<void*>(aligned.begin()), message.data(), message.size());
        return read_words({aligned.begin(), size});
    } catch (const kj::Exception&) {
        return {};
    }
}

}}  // namespace keyledger::ledger

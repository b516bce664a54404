#pragma once
// Events as a stream that may follow the ledger: a line each (NDJSON), or server-sent events.

#include "http/api/audit/event_progress.hpp"
#include "http/api/audit/event_query.hpp"
#include "http/wire/body_stream.hpp"
#include "replication/commit/applied_signal.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>

namespace keyledger { inline namespace http {

enum class EventFraming : std::uint8_t { ndjson, server_sent };

struct EventStreamSettings {
    EventFraming framing = EventFraming::ndjson;
    bool follow = false;  // goes on when new events come
    std::size_t limit = std::numeric_limits<std::size_t>::max();
    bool reports_progress = false;
};

// Lives on the session's thread; what it was made of outlives it.
class EventStream final : public BodyStream {
public:
    EventStream(const AdminDoor& door, AppliedSignal& signal, EventSearch search,
                EventStreamSettings settings, Authority reader)
        : door_(door),
          signal_(signal),
          search_(std::move(search)),
          settings_(settings),
          reader_(std::move(reader)) {}

    boost::asio::awaitable<std::string> next() override;
    // Its reader may read no more, or an event can't be read.
    bool is_cut() const override { return is_cut_; }

private:
    bool gather(std::uint64_t newest, std::string& piece);

    const AdminDoor& door_;
    AppliedSignal& signal_;
    EventSearch search_;
    EventStreamSettings settings_;
    Authority reader_;  // whose stream it is: it ends when that credential may read no more
    EventProgress progress_;
    bool is_cut_ = false;
};

}}  // namespace keyledger::http

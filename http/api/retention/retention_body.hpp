#pragma once
// The JSON bodies of requests about what the ledger keeps. Pure.

#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/rules/retention.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

// Records of who has read the history are kept for so long if the first rule doesn't say.
inline constexpr Duration reads_kept_usually = std::chrono::days(400);

struct RetentionBody {
    RetentionSet rule;
    bool is_merged = false;                 // some of it is as before
    std::optional<std::uint64_t> revision;  // that the client has read
    Remarks remarks;
};

// What the body leaves out stays as it is. A client may send back what it has read.
Parsed<RetentionBody> parse_retention(std::string_view body, const RetentionState& current);

struct ArchiveBody {
    EventsArchived archived;
    Remarks remarks;
};

// The ledger has `size` events.
Parsed<ArchiveBody> parse_archive(std::string_view body, std::uint64_t size);

}}  // namespace keyledger::http

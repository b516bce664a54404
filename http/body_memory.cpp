#include "http/body_memory.hpp"

#include "http/wire/body_buffer.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

// A short item of a batch becomes a command, an event and a part of the response, each much larger
// than its JSON. The number of items is limited, and so is this growth.
constexpr std::size_t batch_growth = 32;
constexpr std::size_t copies_bytes_max = std::size_t{32} * 1024 * 1024;
// The encoded request is kept for the next leader while a copy waits to be sent.
constexpr std::size_t forwarded_copies = 2;
// Defaults can turn a small table into large batches, so its size says little. This covers the
// job's own requests too, which would otherwise compete with it and fail halfway through the file.
constexpr std::size_t table_import_bytes = std::size_t{40} * 1024 * 1024;

bool revokes_keys(const Route& row) {
    return row.pattern.ends_with("revoke") || row.pattern == "/v1/leaks";
}

}  // namespace

BodyMemory::BodyMemory(std::size_t bytes_max)
    : urgent_copies_(bytes_max),
      urgent_bodies_(urgent_copies_.up_to(bytes_max / 8 * 7)),
      copies_(urgent_copies_.up_to(bytes_max / 8 * 6)),
      bodies_(urgent_copies_.up_to(bytes_max / 8 * 5)),
      customer_bodies_(urgent_copies_.up_to(bytes_max / 8 * 2)) {}

const BodyBudget& BodyMemory::for_arriving(const Routed& routed) const {
    if (!routed.portal.empty()) return customer_bodies_;
    // Anyone can send these, so they must not use up the administrators' room.
    if (routed.body == BodyRead::grant_form) return customer_bodies_;
    const bool is_check = routed.row == nullptr;
    return is_check || revokes_keys(*routed.row) ? urgent_bodies_ : bodies_;
}

std::optional<std::shared_ptr<const void>> BodyMemory::reserve(Work work, const Route& row,
                                                               const Request& request) const {
    const std::size_t size = request.body.size();
    const bool is_urgent = revokes_keys(row);
    const bool is_batch = row.input.body == BodyRead::import;
    const bool is_small = size <= kept_body_bytes_max && (is_urgent || !is_batch);
    // GitHub's reports have a budget of their own.
    if (is_small || request.is_of_job || row.input.body == BodyRead::signed_report) return nullptr;
    const std::size_t copies = work == Work::forward ? forwarded_copies : batch_growth;
    const std::size_t copied = row.pattern.ends_with(":import-table")
                                   ? table_import_bytes
                                   : std::min(size * copies, copies_bytes_max);
    // No connection of this node has paid for a body that another node forwarded.
    const std::size_t bytes = copied + (request.passed_by != 0 ? size : 0);
    auto slot = (is_urgent ? urgent_copies_ : copies_).reserve(bytes);
    if (!slot) return std::nullopt;
    return slot;
}

}}  // namespace keyledger::http

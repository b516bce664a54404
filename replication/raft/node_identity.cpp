#include "replication/raft/node_identity.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace replication {
namespace {

template <std::size_t size>
std::string draw(Random& random) {
    std::array<std::uint8_t, size> bytes{};
    random.fill(bytes);
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

Row number_row(std::string_view key, std::uint64_t number) {
    Row row{Family::meta, std::string(key), {}};
    append_u64(row.value, number);
    return row;
}

std::optional<std::uint64_t> number(const EventLog& log, std::string_view key) {
    const auto bytes = log.row(Family::meta, key);
    if (!bytes || bytes->size() != 8) return {};
    return load_u64(*bytes);
}

}  // namespace

std::uint64_t draw_node_id(Random& random) {
    std::uint64_t id = 0;
    while (id == 0) id = load_u64(draw<8>(random));
    return id;
}

std::string draw_cluster_id(Random& random) {
    return to_hex(draw<16>(random));
}

std::optional<std::uint64_t> node_id(const EventLog& log) {
    return number(log, node_id_row);
}

std::optional<std::string> cluster_id(const EventLog& log) {
    return log.row(Family::meta, cluster_id_row);
}

bool is_edge(const EventLog& log) {
    return log.row(Family::meta, edge_row).has_value();
}

std::uint64_t copied_until(const EventLog& log) {
    return number(log, copied_row).value_or(0);
}

Row row_of_copied(std::uint64_t events) {
    return number_row(copied_row, events);
}

Row row_of_node_id(std::uint64_t node) {
    return number_row(node_id_row, node);
}

Result<std::uint64_t, LogFault> next_boot(EventLog& log, const Tables& tables, std::uint64_t node) {
    const auto told = tables.runs().find(node);
    const std::uint64_t known = told == tables.runs().end() ? 0 : told->second.boot;
    const std::uint64_t boot = std::max(known, number(log, boot_row).value_or(0)) + 1;
    TRY(log.change({.erased = {}, .written = {number_row(boot_row, boot)}}, Durability::synced));
    return boot;
}

}}  // namespace keyledger::replication

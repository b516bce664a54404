#include "replication/net/peer_hello.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <cassert>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::string_view magic = "KLPEER";
constexpr std::size_t fixed_fields_bytes = 17;  // those before the cluster's id
constexpr std::size_t ledger_format_bytes = 4;
constexpr std::size_t address_size_bytes = 2;

std::size_t load_u16(std::string_view bytes) {
    return std::size_t{static_cast<unsigned char>(bytes[0])} << 8 |
           static_cast<unsigned char>(bytes[1]);
}

void append_u16(std::string& bytes, std::size_t number) {
    bytes.push_back(static_cast<char>(number >> 8));
    bytes.push_back(static_cast<char>(number & 0xff));
}

}  // namespace

std::string encode_hello(const PeerHello& hello) {
    assert(hello.cluster_id.size() <= cluster_id_bytes_max);
    assert(hello.address.size() <= peer_address_bytes_max);
    std::string bytes(magic);
    append_u16(bytes, fixed_fields_bytes + hello.cluster_id.size() + ledger_format_bytes +
                          address_size_bytes + hello.address.size());
    append_u32(bytes, hello.format_min);
    append_u32(bytes, hello.format_max);
    append_u64(bytes, static_cast<std::uint64_t>(hello.node));
    bytes.push_back(static_cast<char>(hello.cluster_id.size()));
    bytes += hello.cluster_id;
    append_u32(bytes, hello.ledger_format);
    append_u16(bytes, hello.address.size());
    bytes += hello.address;
    return bytes;
}

std::optional<std::size_t> decode_hello_head(std::string_view head) {
    if (head.size() != peer_hello_head_bytes || !head.starts_with(magic)) return std::nullopt;
    const std::size_t fields_bytes = load_u16(head.substr(magic.size()));
    if (fields_bytes > peer_hello_fields_bytes_max) return std::nullopt;
    return fields_bytes;
}

std::optional<PeerHello> decode_hello_fields(std::string_view fields) {
    if (fields.size() < fixed_fields_bytes) return std::nullopt;
    PeerHello hello{.format_min = load_u32(fields),
                    .format_max = load_u32(fields.substr(4)),
                    .node = NodeId{load_u64(fields.substr(8))},
                    .cluster_id = {}};
    const std::size_t cluster_id_bytes = static_cast<unsigned char>(fields[fixed_fields_bytes - 1]);
    fields.remove_prefix(fixed_fields_bytes);
    if (fields.size() < cluster_id_bytes || hello.node == no_node) return std::nullopt;
    hello.cluster_id = fields.substr(0, cluster_id_bytes);
    fields.remove_prefix(cluster_id_bytes);
    if (fields.size() < ledger_format_bytes) return hello;
    hello.ledger_format = load_u32(fields);
    fields.remove_prefix(ledger_format_bytes);
    if (fields.size() < address_size_bytes) return hello;
    const std::size_t address_bytes = load_u16(fields);
    fields.remove_prefix(address_size_bytes);
    if (address_bytes <= std::min(fields.size(), peer_address_bytes_max))
        hello.address = fields.substr(0, address_bytes);
    return hello;
}

bool is_left_behind(const PeerHello& one, const PeerHello& other) {
    return one.cluster_id == other.cluster_id && one.format_max < other.ledger_format;
}

PeerVerdict judge_hello(const PeerHello& own, const PeerHello& other) {
    if (other.cluster_id != own.cluster_id) {
        // Behind the id itself stands what all nodes must have alike.
        const auto alone = [](std::string_view id) { return id.substr(0, id.find(',')); };
        return alone(other.cluster_id) == alone(own.cluster_id)
                   ? PeerVerdict::other_election_timeout
                   : PeerVerdict::other_cluster;
    }
    if (other.format_max < own.format_min || own.format_max < other.format_min)
        return PeerVerdict::no_common_format;
    if (is_left_behind(own, other) || is_left_behind(other, own))
        return PeerVerdict::no_common_format;
    if (other.node == own.node) return PeerVerdict::same_node;
    return PeerVerdict::welcome;
}

std::string_view reason_of(PeerVerdict verdict) {
    switch (verdict) {
        case PeerVerdict::welcome:
            return "welcome";
        case PeerVerdict::other_cluster:
            return "other_cluster";
        case PeerVerdict::no_common_format:
            return "no_common_format";
        case PeerVerdict::same_node:
            return "same_node";
        case PeerVerdict::other_node:
            return "other_node";
        case PeerVerdict::not_a_member:
            return "not_a_member";
        case PeerVerdict::other_election_timeout:
            return "other_election_timeout";
    }
    return "unknown_reason";
}

}}  // namespace keyledger::replication

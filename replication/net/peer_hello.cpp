#include "replication/net/peer_hello.hpp"

#include "ledger/base/fields.hpp"

#include <cassert>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::string_view magic = "KLPEER";

}  // namespace

void fields(auto& io, MaybeConst<PeerHello> auto& hello) {
    auto node = static_cast<std::uint64_t>(hello.node);
    auto cluster_id_bytes = static_cast<std::uint8_t>(hello.cluster_id.size());
    io(hello.format_min, hello.format_max, node, cluster_id_bytes);
    io.derive(hello.node, NodeId{node});
    io.require(hello.node != no_node);
    io.sized(hello.cluster_id, cluster_id_bytes);
    if (!io.has_more(sizeof hello.ledger_format)) return;
    io(hello.ledger_format);
    auto address_bytes = static_cast<std::uint16_t>(hello.address.size());
    if (!io.has_more(sizeof address_bytes)) return;
    io(address_bytes);
    if (address_bytes <= peer_address_bytes_max && io.has_more(address_bytes))
        io.sized(hello.address, address_bytes);
}

std::string encode_hello(const PeerHello& hello) {
    assert(hello.cluster_id.size() <= cluster_id_bytes_max);
    assert(hello.address.size() <= peer_address_bytes_max);
    const std::string body = encode_fields(hello, fixed_integers);
    const auto size = static_cast<std::uint16_t>(body.size());
    return std::string(magic) + encode_fields(size, fixed_integers) + body;
}

std::optional<std::size_t> decode_hello_head(std::string_view head) {
    if (head.size() != peer_hello_head_bytes || !head.starts_with(magic)) return std::nullopt;
    const std::size_t fields_bytes = ByteReader(head.substr(magic.size())).big_endian(2);
    if (fields_bytes > peer_hello_fields_bytes_max) return std::nullopt;
    return fields_bytes;
}

std::optional<PeerHello> decode_hello_fields(std::string_view fields) {
    return decode_leading_fields<PeerHello>(fields, fixed_integers);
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

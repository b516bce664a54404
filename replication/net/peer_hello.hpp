#pragma once
// How two nodes find out whether they belong together, before any frame. Both say the same things,
// who dialled and who was dialled, without waiting for each other:
//
//   hello   := "KLPEER" fields_bytes:u16 fields
//   fields  := format_min:u32 format_max:u32 node:u64 cluster_id_bytes:u8 cluster_id
//              [ledger_format:u32 [address_bytes:u16 address rest]]
//   verdict := u8
//
// Integers are big-endian. The oldest programs say neither ledger_format nor address, and pass them
// over; `rest` is what later ones may add, and is passed over likewise. After the other's hello
// each sends its verdict on it, and the link stands if both are 0. All of this stays as it is for
// ever, so that programs of any two versions can tell each other that they can't talk.

#include "replication/net/node_id.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

struct PeerHello {
    std::uint32_t format_min = 0, format_max = 0;
    NodeId node = no_node;
    std::string cluster_id;  // of at most cluster_id_bytes_max
    // What the ledger holds already, as far as the node knows: who can't read that has no place in
    // the cluster any more, whatever else it has in common with the node.
    std::uint32_t ledger_format = 1;
    // "host:port" where others reach it, for who has not heard of it yet; may be empty.
    std::string address{};
    bool operator==(const PeerHello&) const = default;
};

inline constexpr std::size_t cluster_id_bytes_max = 255;
inline constexpr std::size_t peer_address_bytes_max = 300;  // a host's name has at most 253
inline constexpr std::size_t peer_hello_head_bytes = 8;  // those before the fields
inline constexpr std::size_t peer_hello_fields_bytes_max = 4096;

// The numbers are part of the format: none is used twice.
enum class PeerVerdict : std::uint8_t {
    welcome = 0,
    other_cluster = 1,
    no_common_format = 2,
    same_node = 3,   // it says that it is who it speaks to
    other_node = 4,  // not the one that was dialled
    not_a_member = 5,
    other_election_timeout = 6,  // in the same cluster
};

std::string encode_hello(const PeerHello& hello);
// How many bytes of fields follow; nothing if this is no hello.
std::optional<std::size_t> decode_hello_head(std::string_view head);
std::optional<PeerHello> decode_hello_fields(std::string_view fields);

// What `own` has to say to `other`, as far as the two hellos tell.
PeerVerdict judge_hello(const PeerHello& own, const PeerHello& other);
// Whether `one` can't read the ledger of their cluster, as the other knows it.
bool is_left_behind(const PeerHello& one, const PeerHello& other);

// For the log, also of a verdict that only a later program knows.
std::string_view reason_of(PeerVerdict verdict);

}}  // namespace keyledger::replication

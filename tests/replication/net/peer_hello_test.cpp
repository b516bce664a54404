#include "replication/net/peer_hello.hpp"

#include "ledger/base/bytes.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <string_view>

namespace keyledger {

namespace {

std::optional<PeerHello> decode(std::string_view bytes) {
    const auto fields_bytes = decode_hello_head(bytes.substr(0, peer_hello_head_bytes));
    if (!fields_bytes || bytes.size() != peer_hello_head_bytes + *fields_bytes) return std::nullopt;
    return decode_hello_fields(bytes.substr(peer_hello_head_bytes));
}

const PeerHello own{.format_min = 3, .format_max = 5, .node = NodeId{7}, .cluster_id = "a"};

}  // namespace

TEST_CASE("a hello has the form that it will always have") {
    const PeerHello hello{.format_min = 1,
                          .format_max = 2,
                          .node = NodeId{0x0102030405060708},
                          .cluster_id = "acme",
                          .ledger_format = 3,
                          .address = "a:1"};
    const std::string bytes = encode_hello(hello);
    CHECK(to_hex(bytes) == to_hex("KLPEER") + "001e" +
                               "00000001"
                               "00000002"
                               "0102030405060708"
                               "04" +
                               to_hex("acme") + "00000003" + "0003" + to_hex("a:1"));
    CHECK(decode(bytes) == hello);
    const PeerHello longest{1, 1, NodeId{1}, std::string(cluster_id_bytes_max, 'x')};
    CHECK(decode(encode_hello(longest)) == longest);
}

TEST_CASE("what a later program adds to its hello is passed over") {
    std::string fields = encode_hello(own).substr(peer_hello_head_bytes);
    CHECK(decode_hello_fields(fields + "more") == own);
}

TEST_CASE("older programs say nothing of their address, the oldest nothing of the format") {
    PeerHello said = own;
    said.ledger_format = 4;
    const std::string fields = encode_hello(said).substr(peer_hello_head_bytes);
    CHECK(decode_hello_fields(fields) == said);
    CHECK(decode_hello_fields(fields.substr(0, fields.size() - 2)) == said);
    CHECK(decode_hello_fields(fields.substr(0, fields.size() - 6)) == own);
}

TEST_CASE("an address that is cut short or too long is none") {
    PeerHello said = own;
    said.address = std::string(peer_address_bytes_max, 'a');
    std::string fields = encode_hello(said).substr(peer_hello_head_bytes);
    CHECK(decode_hello_fields(fields) == said);
    CHECK(decode_hello_fields(fields.substr(0, fields.size() - 1)) == own);
    fields[fields.size() - said.address.size() - 1] += 1;
    CHECK(decode_hello_fields(fields + "a") == own);
}

TEST_CASE("what is no hello is refused at once") {
    const std::string bytes = encode_hello(own);
    const std::string_view fields = std::string_view(bytes).substr(peer_hello_head_bytes);
    for (std::size_t size = 0; size < fields.size() - 6; ++size)
        CHECK_FALSE(decode_hello_fields(fields.substr(0, size)));
    CHECK_FALSE(decode_hello_head("GET / HT"));
    CHECK_FALSE(decode_hello_head("KLPEER\x10\x01"));  // 4097 bytes
    CHECK_FALSE(decode_hello_head("KLPEER"));
    CHECK_FALSE(decode(encode_hello({1, 1, no_node, "a"})));
}

TEST_CASE("two nodes talk if they are of one cluster, are not the same, and their formats meet") {
    CHECK(judge_hello(own, {5, 9, NodeId{8}, "a"}) == PeerVerdict::welcome);
    CHECK(judge_hello(own, {1, 3, NodeId{8}, "a"}) == PeerVerdict::welcome);
    CHECK(judge_hello(own, {4, 4, NodeId{8}, "a"}) == PeerVerdict::welcome);
    CHECK(judge_hello(own, {6, 9, NodeId{8}, "a"}) == PeerVerdict::no_common_format);
    CHECK(judge_hello(own, {1, 2, NodeId{8}, "a"}) == PeerVerdict::no_common_format);
    CHECK(judge_hello(own, {3, 5, NodeId{7}, "a"}) == PeerVerdict::same_node);
    CHECK(judge_hello(own, {3, 5, NodeId{8}, "b"}) == PeerVerdict::other_cluster);
    CHECK(judge_hello({3, 5, NodeId{7}, "a, election_timeout=1s"},
                      {3, 5, NodeId{8}, "a, election_timeout=2s"}) ==
          PeerVerdict::other_election_timeout);
}

TEST_CASE("who can't read the ledger as the other has it is refused by both") {
    const PeerHello ahead{3, 6, NodeId{8}, "a", 6};
    CHECK(judge_hello(own, ahead) == PeerVerdict::no_common_format);
    CHECK(judge_hello(ahead, own) == PeerVerdict::no_common_format);
    CHECK(is_left_behind(own, ahead));
    CHECK_FALSE(is_left_behind(ahead, own));
    CHECK_FALSE(is_left_behind(own, {3, 6, NodeId{8}, "b", 6}));
    // A newer program alone leaves nobody behind.
    CHECK_FALSE(is_left_behind(own, {6, 9, NodeId{8}, "a", 5}));
    CHECK(judge_hello(own, {3, 6, NodeId{8}, "a", 5}) == PeerVerdict::welcome);
}

}  // namespace keyledger

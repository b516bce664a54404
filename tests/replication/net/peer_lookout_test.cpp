// Who is found where a node was, by a program that is no node.

#include "replication/net/peer_lookout.hpp"

#include "tests/support/net/raw_peer.hpp"
#include "tests/support/net/test_peer.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <string>
#include <thread>

namespace keyledger {

namespace {

constexpr std::chrono::milliseconds patience{2'000};

std::string at(std::uint16_t port) {
    return "127.0.0.1:" + std::to_string(port);
}

PeerSighting look_at(const std::string& address, const TestAuthority::Files& own = {}) {
    const PeerSightings found = look_for_peers({address}, own.certificate, own.key, patience);
    REQUIRE(found.problem.empty());
    REQUIRE(found.seen.size() == 1);
    return found.seen.front();
}

}  // namespace

TEST_CASE("a node says who it is, and of which cluster") {
    TestPeer node(test_peer_settings(7));
    const PeerSighting seen = look_at(node.address().address);
    REQUIRE(seen.presence == PeerPresence::node);
    CHECK(seen.hello.node == NodeId{7});
    CHECK(seen.hello.cluster_id == "acme");
    CHECK(node.guests().empty());
}

TEST_CASE("a node that speaks TLS says so to its own kind alone") {
    const TemporaryDirectory directory;
    TestAuthority authority(directory, "nodes");
    TestPeer node(test_peer_settings(7, authority));
    CHECK(look_at(node.address().address).presence == PeerPresence::guarded);
    TestAuthority others(directory, "others");
    CHECK(look_at(node.address().address, others.issue("stranger")).presence ==
          PeerPresence::guarded);
    const PeerSighting seen = look_at(node.address().address, authority.issue("looker"));
    REQUIRE(seen.presence == PeerPresence::node);
    CHECK(seen.hello.node == NodeId{7});
}

TEST_CASE("nobody, somebody else and somebody silent are told apart") {
    RawDoor door;
    const std::string address = at(door.port());
    CHECK(look_at(address).presence == PeerPresence::silent);
    std::thread other([&door] {
        for (int i = 0; i < 4; ++i) door.accept().send("220 mail.example.com ready\r\n");
    });
    CHECK(look_at(address).presence == PeerPresence::stranger);
    other.join();
    door.close();
    CHECK(look_at(address).presence == PeerPresence::absent);
    CHECK(look_at("no-port").presence == PeerPresence::unreachable);
}

TEST_CASE("many are looked at in the time of one") {
    RawDoor door;
    const auto began = std::chrono::steady_clock::now();
    const PeerSightings found =
        look_for_peers(std::vector<std::string>(20, at(door.port())), "", "", patience);
    CHECK(found.seen.size() == 20);
    CHECK(std::chrono::steady_clock::now() - began < 3 * patience);
}

TEST_CASE("a certificate that can't be used is named") {
    CHECK(look_for_peers({}, "/none.pem", "/none.key", patience).problem.find("/none.pem") !=
          std::string::npos);
}

}  // namespace keyledger

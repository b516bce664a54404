// What a node does with peers that are damaged, mute, or strangers.

#include "tests/support/net/raw_peer.hpp"
#include "tests/support/net/test_peer.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger {

namespace {

using std::chrono::milliseconds;

const PeerHello second{ledger_format_newest, ledger_format_newest, NodeId{2}, "acme"};

std::string address_of(const RawDoor& door) {
    return "127.0.0.1:" + std::to_string(door.port());
}

PeerSettings attentive_settings(std::uint64_t node) {
    PeerSettings settings = test_peer_settings(node);
    settings.beat = milliseconds(50);
    return settings;
}

}  // namespace

TEST_CASE("garbage instead of a hello ends that connection, and nothing else") {
    TestPeer node(test_peer_settings(1));
    TestPeer other(test_peer_settings(2));
    node.link_with(other);
    for (const std::string& garbage :
         {std::string("GET / HTTP/1.1\r\n\r\n"), std::string(100, '\0'), std::string(100'000, 'x'),
          "KLPEER" + std::string(100, '\xff'), "KLPEER" + std::string(100, '\0')}) {
        RawPeer stranger(node.network.port());
        stranger.send(garbage);
        CHECK(stranger.ended());
    }
    CHECK(node.logs("it sent no valid greeting"));
    CHECK(other.ask(node.node, "all is well") == PeerAnswer("all is well"));
}

TEST_CASE("a damaged frame ends its link, and nothing of it is heard") {
    TestPeer node(test_peer_settings(1));
    std::string damaged;
    const PeerFrame good{PeerFrameKind::notice, PeerSubject::raft, 0, "good"};
    append_frame_header(damaged, good);
    RawPeer peer(node.network.port());
    REQUIRE(peer.say_hello(second) == PeerVerdict::welcome);
    CHECK(peer.send(good));
    CHECK(peer.send(PeerFrame{PeerFrameKind::notice, PeerSubject{200}, 0, "of a later program"}));
    CHECK(peer.send(good));
    CHECK(peer.send(damaged + "evil"));
    CHECK(peer.ended());
    CHECK(
        node.logs("inbound_peer_disconnected node=2 address=127.0.0.1 reason=\"a message is "
                  "damaged or too large\""));
    const TestPeer::Said heard{NodeId{2}, PeerSubject::raft, "good"};
    CHECK(node.said() == std::vector{heard, heard});
}

TEST_CASE("strangers who say nothing are closed, and keep no peer out") {
    PeerSettings settings = test_peer_settings(1);
    settings.links_max = 3;
    TestPeer node(settings);
    std::vector<RawPeer> strangers;
    for (int i = 0; i < 5; ++i) strangers.emplace_back(node.network.port());
    CHECK(strangers[0].ended());
    CHECK(strangers[1].ended());
    TestPeer other(test_peer_settings(2));
    node.link_with(other);

    settings.hello_deadline = milliseconds(20);
    TestPeer impatient(settings);
    CHECK(RawPeer(impatient.network.port()).ended());
    CHECK(impatient.logs("it did not identify itself in time"));
}

TEST_CASE("more peers than links_max are not let in") {
    PeerSettings settings = test_peer_settings(1);
    settings.links_max = 1;
    TestPeer node(settings);
    RawPeer peer(node.network.port());
    REQUIRE(peer.say_hello(second) == PeerVerdict::welcome);
    REQUIRE(becomes_true([&] { return node.network.counts().links == 1; }));
    CHECK(RawPeer(node.network.port()).ended());
    CHECK(node.times_logged("peer_connection_limit_reached") == 1);
}

TEST_CASE("a node's newer link takes the place of its older one") {
    TestPeer node(test_peer_settings(1));
    RawPeer older(node.network.port());
    REQUIRE(older.say_hello(second) == PeerVerdict::welcome);
    RawPeer newer(node.network.port());
    REQUIRE(newer.say_hello(second) == PeerVerdict::welcome);
    CHECK(older.ended());
    CHECK(newer.send(PeerFrame{PeerFrameKind::question, PeerSubject::request, 5, "?"}));
    const std::string answer = newer.read(peer_frame_header_bytes + 1);
    CHECK(answer.ends_with("?"));
}

TEST_CASE("a peer that vanished without a word is noticed, and linked again when it is back") {
    TestPeer node(attentive_settings(1));
    RawDoor door;
    node.dial({NodeId{2}, address_of(door)});
    RawPeer mute = door.accept();
    REQUIRE(mute.say_hello(second) == PeerVerdict::welcome);
    CHECK(node.ask(NodeId{2}, "who hears me?") == PeerAnswer(PeerFailure::no_answer));
    CHECK(node.logs("outbound_peer_disconnected node=2 address=" + address_of(door) +
                    " reason=\"it stopped responding\""));
    door.close();
    PeerSettings settings = test_peer_settings(2);
    settings.port = door.port();
    TestPeer back(settings);
    REQUIRE(back.fault.empty());
    CHECK(node.ask(NodeId{2}, "and now?") == PeerAnswer("and now?"));
}

TEST_CASE("a peer that hangs is told from a program that is no node") {
    PeerSettings settings = attentive_settings(1);
    settings.hello_deadline = milliseconds(1'000);
    TestPeer node(settings);
    RawDoor hanging, program;
    node.dial({NodeId{2}, address_of(hanging)});
    node.dial({NodeId{3}, address_of(program)});
    // After this one, its kernel still accepts connections.
    REQUIRE(hanging.accept().say_hello(second) == PeerVerdict::welcome);
    CHECK(node.logs("node=2 address=" + address_of(hanging) +
                    " reason=\"it accepts connections, but no longer responds\""));
    CHECK(node.logs("node=3 address=" + address_of(program) +
                    " reason=\"it did not identify itself in time\""));
}

TEST_CASE("a peer that reads nothing holds neither memory nor anybody up") {
    PeerSettings settings = attentive_settings(1);
    settings.queue_bytes_max = std::size_t{4} * 1024 * 1024;
    TestPeer node(settings);
    RawDoor door;
    node.dial({NodeId{2}, address_of(door)});
    RawPeer deaf = door.accept();
    REQUIRE(deaf.say_hello(second) == PeerVerdict::welcome);
    REQUIRE(becomes_true([&] { return node.network.is_linked(NodeId{2}); }));
    // It says all the time that it is there, while the kernel's buffers fill, and then the queue.
    const std::string message(std::size_t{1} * 1024 * 1024, 'x');
    CHECK(becomes_true([&] {
        node.network.say(NodeId{2}, PeerSubject::raft, message);
        return !deaf.send(PeerFrame{});
    }));
    CHECK(node.logs("reason=\"it stopped reading\""));
    CHECK(node.network.counts().lost > 0);
}

TEST_CASE("questions without answers are bounded at both ends") {
    PeerSettings settings = test_peer_settings(1);
    settings.questions_max = 100;
    std::atomic<int> not_sent = 0;
    std::vector<TestPeer::Answer> owed;
    TestPeer node(settings, [&](const TestPeer::Said&, const TestPeer::Answer& answer) {
        owed.push_back(answer);
    });
    RawDoor door;
    node.dial({NodeId{2}, address_of(door)});
    RawPeer mute = door.accept();
    REQUIRE(mute.say_hello(second) == PeerVerdict::welcome);
    for (int i = 0; i < 150; ++i) {
        node.network.ask(NodeId{2}, PeerSubject::request, "?", test_patience,
                         [&](const PeerAnswer& answer) {
                             if (answer == PeerAnswer(PeerFailure::not_sent)) ++not_sent;
                         });
    }
    CHECK(becomes_true([&] { return not_sent == 50; }));

    RawPeer asking(node.network.port());
    REQUIRE(asking.say_hello(second) == PeerVerdict::welcome);
    for (std::uint64_t i = 1; i <= 150; ++i)
        asking.send(PeerFrame{PeerFrameKind::question, PeerSubject::request, i, "?"});
    CHECK(becomes_true([&] { return node.network.counts().lost >= 50; }));
    node.network.stop();
    CHECK(owed.size() <= 100);
    CHECK(owed.size() > 90);
}

TEST_CASE("idle links stand") {
    PeerSettings settings = test_peer_settings(1);
    settings.beat = milliseconds(10);
    TestPeer node(settings);
    settings.node = NodeId{2};
    TestPeer other(settings);
    node.link_with(other);
    // Many more beats than it takes to be called silent.
    const auto beats = [&] { return node.network.counts().frames_received; };
    CHECK(becomes_true([&] { return beats() > 20; }));
    CHECK(node.times_logged("outbound_peer_connected") == 1);
    CHECK(node.network.counts().links == 2);
}

}  // namespace keyledger

// Who is not let in, and how both sides learn why.

#include "tests/support/net/raw_peer.hpp"
#include "tests/support/net/test_peer.hpp"
#include "tests/support/net/tls_client.hpp"

#include <catch2/catch.hpp>
#include <openssl/pem.h>

#include <atomic>
#include <string>
#include <vector>

namespace keyledger {

namespace {

struct Authorities {
    TemporaryDirectory directory;
    TestAuthority nodes{directory, "nodes"}, others{directory, "others"};
};

const PeerHello other_cluster{1, 1, NodeId{2}, "another"};

// The same key, but behind a passphrase.
void lock(const std::string& key_file) {
    BIO* bio = BIO_new_file(key_file.c_str(), "r");
    EVP_PKEY* const key = PEM_read_bio_PrivateKey(bio, nullptr, nullptr, nullptr);
    BIO_free(bio);
    bio = BIO_new_file(key_file.c_str(), "w");
    const unsigned char passphrase[] = "secret";
    PEM_write_bio_PrivateKey(bio, key, EVP_aes_256_cbc(), passphrase, 6, nullptr, nullptr);
    BIO_free(bio);
    EVP_PKEY_free(key);
}

}  // namespace

TEST_CASE("two nodes that don't belong together both say why") {
    struct Case {
        std::string says, reason;
        PeerSettings outside = test_peer_settings(2);
        NodeId dialled = NodeId{1};
    };
    Case cluster{"peer_rejected", "other_cluster"};
    cluster.outside.cluster_id = "another";
    Case formats{"peer_rejected", "no_common_format"};
    formats.outside.format_min = formats.outside.format_max = ledger_format_newest + 1;
    Case twin{"peer_rejected", "same_node", test_peer_settings(1), NodeId{3}};
    Case wrong_address{"rejected_by_peer", "other_node", test_peer_settings(2), NodeId{3}};
    const auto [says, reason, outside, dialled] =
        GENERATE_COPY(cluster, formats, twin, wrong_address);
    TestPeer asked(test_peer_settings(1));
    TestPeer asking(outside);
    asking.dial({dialled, asked.address().address});
    CHECK(asked.logs(says + " node="));
    CHECK(asked.times_logged("reason=" + reason) == 1);
    CHECK(asking.logs("peer_rejected node="));
    CHECK(asking.times_logged("reason=" + reason) == 1);
    CHECK_FALSE(asking.network.is_linked(dialled));
    CHECK(asked.network.counts().links == 0);
}

TEST_CASE("a node learns that the ledger of its cluster is beyond what it reads") {
    PeerSettings settings = test_peer_settings(1);
    settings.format_max = ledger_format_oldest_written;
    TestPeer older(settings);
    std::atomic<std::uint32_t> beyond{0};
    older.network.set_left_behind([&](std::uint32_t format) { beyond = format; });
    TestPeer upgraded(test_peer_settings(2));
    older.link_with(upgraded);
    CHECK(beyond == 0);
    TestPeer ahead(test_peer_settings(3));
    ahead.network.set_ledger_format(ledger_format_newest);
    older.dial(ahead.address());
    CHECK(becomes_true([&] { return beyond == ledger_format_newest; }));
    CHECK(ahead.logs("peer_rejected node=1"));
    CHECK(ahead.times_logged("reason=no_common_format") == 1);
}

TEST_CASE("a node that reads no format which is still written gets no link") {
    PeerSettings settings = test_peer_settings(1);
    settings.format_min = ledger_format_oldest;
    settings.format_max = ledger_format_oldest_written - 1;
    TestPeer older(settings);
    TestPeer upgraded(test_peer_settings(2));
    older.dial(upgraded.address());
    CHECK(upgraded.logs("peer_rejected node=1"));
    CHECK(upgraded.times_logged("reason=no_common_format") == 1);
}

TEST_CASE("what is wrong is said once, and again when something else is") {
    TestPeer node(test_peer_settings(1));
    RawDoor door;
    node.dial({NodeId{2}, "127.0.0.1:" + std::to_string(door.port())});
    for (int i = 0; i < 5; ++i)
        CHECK(door.accept().say_hello(other_cluster) == PeerVerdict::other_cluster);
    CHECK(node.times_logged("other_cluster") == 1);
    CHECK(door.accept().say_hello({9, 9, NodeId{2}, "acme"}) == PeerVerdict::no_common_format);
    CHECK(door.accept().say_hello(other_cluster) == PeerVerdict::other_cluster);
    CHECK(becomes_true([&] { return node.times_logged("other_cluster") == 2; }));
    CHECK(node.times_logged("no_common_format") == 1);
}

TEST_CASE("a certificate of another authority opens no link, whoever has it") {
    Authorities authorities;
    TestPeer inside(test_peer_settings(1, authorities.nodes));
    // It trusts its own authority alone; then that of the others, but shows its own certificate.
    PeerSettings settings = test_peer_settings(2, authorities.others);
    const bool trusts = GENERATE(false, true);
    if (trusts) settings.authority = authorities.nodes.authority();
    TestPeer outside(settings);
    outside.dial(inside.address());
    inside.dial(outside.address());
    CHECK(outside.logs(trusts ? "alert unknown ca" : "certificate verify failed"));
    CHECK(inside.logs("certificate verify failed"));
    CHECK_FALSE(outside.network.is_linked(inside.node));
    CHECK_FALSE(inside.network.is_linked(outside.node));
    CHECK(inside.network.counts().links == 0);
}

TEST_CASE("without a certificate, or without TLS, nobody gets in") {
    Authorities authorities;
    TestPeer inside(test_peer_settings(1, authorities.nodes));
    CHECK(TlsClient(inside.network.port(), authorities.nodes.authority()).ended());
    CHECK(inside.logs("peer did not return a certificate"));
    RawPeer plain(inside.network.port());
    CHECK(plain.send(encode_hello({1, 1, NodeId{2}, "acme"})));
    CHECK(plain.ended());
    CHECK(inside.network.counts().links == 0);
}

TEST_CASE("a link ends when the authority of its certificate is taken out") {
    Authorities authorities;
    const TemporaryDirectory& directory = authorities.directory;
    const std::string both = directory.read("nodes.crt") + directory.read("others.crt");
    directory.write("both.crt", both);
    PeerSettings settings = test_peer_settings(1, authorities.nodes);
    settings.authority = directory.file("both.crt");
    TestPeer node(settings);
    CHECK(node.network.certificates().size() == 3);
    TestPeer older(test_peer_settings(2, authorities.nodes));
    PeerSettings of_others = test_peer_settings(3, authorities.others);
    of_others.authority = directory.file("both.crt");
    TestPeer newer(of_others);
    node.link_with(older);
    node.link_with(newer);
    CHECK(node.network.reload_certificates().empty());
    CHECK(node.ask(older.node, "still there") == PeerAnswer("still there"));

    directory.write("both.crt", directory.read("others.crt"));
    CHECK(node.network.reload_certificates().empty());
    CHECK(node.logs("outbound_peer_disconnected node=2"));
    CHECK(node.logs("the CA of its certificate is no longer trusted"));
    CHECK(becomes_true([&] {
        return node.network.problem_with(older.node).find("certificate") != std::string::npos;
    }));
    CHECK(node.times_logged("outbound_peer_disconnected node=3") == 0);
    CHECK(node.ask(newer.node, "still there") == PeerAnswer("still there"));
    CHECK(node.network.problem_with(newer.node).empty());
}

TEST_CASE("new certificates are for new links, and wrong files change nothing") {
    Authorities authorities;
    const TemporaryDirectory& directory = authorities.directory;
    const PeerSettings settings = test_peer_settings(1, authorities.nodes);
    TestPeer node(settings);
    TestPeer before(test_peer_settings(2, authorities.nodes));
    node.link_with(before);
    const PeerSettings settings_after = test_peer_settings(3, authorities.others);
    authorities.others.issue("node1");  // Takes the place of the node's files.
    directory.write("nodes.crt", directory.read("others.crt") + directory.read("nodes.crt"));
    CHECK(node.network.reload_certificates().empty());
    TestPeer after(settings_after);
    node.link_with(after);
    CHECK(node.ask(before.node, "still there") == PeerAnswer("still there"));

    directory.write("node1.key", "no key");
    CHECK(node.network.reload_certificates().starts_with("peers: key " + settings.key));
    TestPeer latest(test_peer_settings(4, authorities.others));
    node.link_with(latest);
}

TEST_CASE("a network that can't be as it is told to does not start, and says why") {
    Authorities authorities;
    const PeerSettings good = test_peer_settings(1, authorities.nodes);
    PeerSettings settings = good;
    settings.authority.clear();
    CHECK(TestPeer(settings).fault ==
          "peers: peer_cert, peer_key and peer_ca must be set together");
    settings = good;
    settings.authority = authorities.directory.file("none");
    CHECK(TestPeer(settings).fault.starts_with("peers: authority " + settings.authority));
    settings = test_peer_settings(1);
    settings.listen_host = "0.0.0.0";
    CHECK(TestPeer(settings).fault ==
          "peers: listen 0.0.0.0:0: without TLS, peer_listen must be a loopback address");
    const TestPeer running(good);
    settings = good;
    settings.port = running.network.port();
    CHECK(TestPeer(settings).fault.ends_with(": Address already in use"));
    lock(good.key);
    CHECK(TestPeer(good).fault.starts_with("peers: key " + good.key +
                                           " is protected by a passphrase"));
}

TEST_CASE("without TLS a node dials nothing but loopback addresses") {
    TestPeer node(test_peer_settings(1));
    node.dial({NodeId{2}, "192.0.2.1:7000"});
    CHECK(node.logs("without TLS, nodes can only connect to loopback addresses"));
    node.dial({NodeId{3}, "no address"});
    CHECK(node.logs("node=3 address=\"no address\" reason=\"its address is not host:port\""));
}

}  // namespace keyledger

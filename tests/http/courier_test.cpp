// Nothing here opens a socket or looks up a name: the connector is a fake.

#include "http/notices/courier.hpp"

#include "http/client/address_rules.hpp"
#include "http/client/own_address.hpp"
#include "http/notices/signature.hpp"
#include "tests/support/test_clock.hpp"

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch.hpp>

#include <map>

namespace keyledger { namespace {

using AddressTexts = std::vector<std::string>;

const std::string public_v4 = "93.184.215.14", public_v6 = "2606:2800:21f:cb07::1";

struct FakeNetwork final : Connector {
    boost::asio::awaitable<std::vector<Address>> resolve(const std::string& host) override {
        looked_up.push_back(host);
        std::vector<Address> addresses;
        for (const std::string& text : names[host]) addresses.push_back(*parse_address(text));
        co_return addresses;
    }
    bool is_own(const Address& address) const override { return to_text(address) == "10.0.0.1"; }
    bool has_idle(const SendPath&) const override { return false; }
    void cancel() override {}
    boost::asio::awaitable<Connector::Outcome> post(
        const SendPath& path, const std::string& bytes,
        std::chrono::steady_clock::time_point) override {
        const std::string& tunnel = path.tunnel_request;
        called.push_back(tunnel.empty() ? to_text(path.address)
                                        : tunnel.substr(0, tunnel.find(" HTTP")));
        request = bytes;
        co_return outcome;
    }

    // To a URL whose host is a.example, which has these addresses.
    Attempt send(const std::string& url, AddressTexts addresses) {
        names["a.example"] = std::move(addresses);
        Courier courier(*this, clock, {allowed, [this] { return listeners; }, proxy}, false);
        boost::asio::io_context context;
        std::optional<Attempt> attempt;
        boost::asio::co_spawn(context, courier.send({url, {.secrets = {"secret"}}, "evt_1", "{}"}),
                              [&](const std::exception_ptr& thrown, const Attempt& ended) {
                                  if (!thrown) attempt = ended;
                              });
        context.run();
        return attempt.value();
    }

    TestClock clock{Timestamp(std::chrono::seconds(1614265330))};
    std::map<std::string, AddressTexts> names;
    std::vector<AddressRange> allowed;
    std::vector<OwnListener> listeners;
    ProxyRules proxy;
    Connector::Outcome outcome{SendError::none, 204, true};
    AddressTexts looked_up, called;
    std::string request;
};

void check_class(AddressClass kind, std::initializer_list<const char*> texts) {
    const std::vector<AddressRange> all{*parse_range("0.0.0.0/0"), *parse_range("::/0")};
    for (const char* text : texts) {
        CAPTURE(text);
        const Address address = parse_address(text).value();
        CHECK(class_of(address) == kind);
        CHECK(may_call(address, true, {}) == (kind == AddressClass::global));
        CHECK_FALSE(may_call(address, false, {}));
        CHECK(may_call(address, false, all) == (kind != AddressClass::forbidden));
    }
}

TEST_CASE("global addresses may be called, internal ones by permission, and forbidden ones never") {
    check_class(AddressClass::global,
                {"1.0.0.0", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0",
                 "172.15.255.255", "172.32.0.0", "198.20.0.0", "223.255.255.255",
                 "2000::", "2001:200::1", "3fff:1000::", "::ffff:11.0.0.1", "64:ff9b::b00:1"});
    check_class(AddressClass::internal,
                {"10.0.0.1", "100.64.0.0", "100.127.255.255", "127.0.0.1", "172.31.255.255",
                 "192.0.0.1", "192.0.2.1", "192.88.99.1", "192.168.0.1", "198.19.255.255",
                 "198.51.100.1", "203.0.113.1", "240.0.0.1"});
    check_class(AddressClass::internal,
                {"::1", "::7f00:1", "::ffff:127.0.0.1", "64:ff9b::a00:1", "64:ff9b:1::1", "2001::1",
                 "2001:db8::1", "2002:7f00:1::", "3fff::1", "4000::", "fc00::1", "fec0::1"});
    check_class(AddressClass::forbidden,
                {"0.0.0.0", "0.1.2.3", "169.254.169.254", "168.63.129.16", "100.100.100.200",
                 "192.0.0.192", "224.0.0.1", "255.255.255.255"});
    check_class(AddressClass::forbidden,
                {"::", "fe80::1", "ff02::1", "fd00:ec2::254", "fd20:ce::254", "fd00:c1::a9fe:a9fe",
                 "::ffff:169.254.169.254", "64:ff9b::a9fe:a9fe"});
}

TEST_CASE("a message goes signed to the address that was checked, after a single look-up") {
    FakeNetwork network;
    const Attempt attempt = network.send("https://a.example:8443/in?a=b", {public_v4, public_v6});
    CHECK(attempt.is_delivered());
    CHECK(attempt.status == 204);
    CHECK(network.looked_up == AddressTexts{"a.example"});
    CHECK(network.called == AddressTexts{public_v4});
    CHECK(network.request.starts_with("POST /in?a=b HTTP/1.1\r\nHost: a.example:8443\r\n"));
    CHECK(network.request.ends_with("Content-Length: 2\r\n\r\n{}"));
    for (const auto& [name, value] : signature_headers({"secret"}, "evt_1", attempt.time, "{}"))
        CHECK_THAT(network.request, Catch::Contains("\r\n" + name + ": " + value + "\r\n"));
}

TEST_CASE("no connection is attempted to an address that is not allowed") {
    FakeNetwork network;
    const auto is_refused = [&](const char* url, AddressTexts addresses) {
        return network.send(url, std::move(addresses)).error == SendError::address_not_allowed;
    };
    CHECK(is_refused("https://a.example", {"10.0.0.2", "127.0.0.1", "::1", "169.254.169.254"}));
    CHECK(is_refused("http://a.example", {public_v4}));
    CHECK(is_refused("https://a.example:25", {public_v4}));
    CHECK(is_refused("", {public_v4}));
    network.allowed = {*parse_range("0.0.0.0/0"), *parse_range("::/0")};
    CHECK(is_refused("http://a.example", {"169.254.169.254", "fd00:ec2::254", "0.0.0.0"}));
    CHECK(network.send("https://a.example", {}).error == SendError::name_not_resolved);
    CHECK(network.called.empty());
}

TEST_CASE("of mixed addresses the allowed ones are tried, until one takes the connection") {
    FakeNetwork network;
    network.outcome = {SendError::connection_failed, 0, false};
    const AddressTexts mixed{"10.0.0.2", public_v6, "169.254.169.254", public_v4, "::1"};
    CHECK(network.send("https://a.example", mixed).error == SendError::connection_failed);
    CHECK(std::exchange(network.called, {}) == AddressTexts{public_v6, public_v4});
    network.outcome = {SendError::bad_status, 302, true};
    CHECK(network.send("https://a.example", mixed).status == 302);
    CHECK(network.called == AddressTexts{public_v6});
}

TEST_CASE("the cluster's own listeners are never called, but other ports of their hosts are") {
    FakeNetwork network;
    network.allowed = {*parse_range("10.0.0.0/8")};
    network.names["node-2"] = {"10.0.0.2"};
    network.listeners = {{"", 7420}, {"node-2", 7420}};
    CHECK(network.send("http://a.example:7420", {"10.0.0.1", "10.0.0.2"}).error ==
          SendError::address_not_allowed);
    CHECK(network.called.empty());
    network.send("http://a.example:7420", {"10.0.0.2", "10.0.0.3"});
    network.send("http://a.example:9000", {"10.0.0.1"});
    CHECK(network.called == AddressTexts{"10.0.0.3", "10.0.0.1"});
}

TEST_CASE("a proxy is asked only for allowed addresses and trusted names") {
    FakeNetwork network;
    network.proxy.server = parse_server_url("http://proxy:3128");
    network.names["proxy"] = {"10.0.0.9"};
    const auto called = [&](AddressTexts addresses, const char* url = "https://a.example") {
        network.called.clear();
        network.send(url, std::move(addresses));
        return network.called.empty() ? "nothing" : network.called.front();
    };
    CHECK(called({"10.0.0.2", public_v6}) == "CONNECT [" + public_v6 + "]:443");
    network.proxy.by_name = {"ample"};
    CHECK(called({}) == "nothing");
    network.proxy.by_name = {"*.EXAMPLE"};
    CHECK(called({}) == "CONNECT a.example:443");
    CHECK(called({}, "http://a.example") == "nothing");
    CHECK(called({"10.0.0.2"}) == "nothing");
    CHECK(called({"10.0.0.2", public_v4}) == "CONNECT " + public_v4 + ":443");
    for (const char* exception : {"a.example", ".example", "93.184.0.0/16", "*"}) {
        network.proxy.direct = {exception};
        CHECK(called({"10.0.0.2", public_v4}) == public_v4);
    }
    network.proxy.direct.clear();
    network.names["proxy"].clear();
    CHECK(called({public_v4}) == "nothing");
}

TEST_CASE("if the interfaces can't be listed, binding tells whether an address is our own") {
    const Address address = parse_address("10.0.0.2").value();
    const auto no_list = [] { return std::optional<std::vector<Address>>(); };
    const auto empty_list = [] { return std::optional(std::vector<Address>()); };
    CHECK_FALSE(is_own_address(address, no_list, [](const Address&) { return EADDRNOTAVAIL; }));
    CHECK(is_own_address(address, no_list, [](const Address&) { return 0; }));
    CHECK(is_own_address(address, no_list, [](const Address&) { return EMFILE; }));
    CHECK_FALSE(is_own_address(address, empty_list, [](const Address&) { return 0; }));
}

}}  // namespace keyledger

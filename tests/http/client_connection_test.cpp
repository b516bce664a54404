// Every server here is the test's own, on loopback, and names are looked up by a fake.

#include "http/client/client_tls.hpp"
#include "http/client/connection_pool.hpp"
#include "http/client/resolver.hpp"
#include "tests/support/net/certificates.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <catch2/catch.hpp>
#include <openssl/ssl.h>

#include <atomic>
#include <future>

namespace keyledger { namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

ClientConnection::Time from_now(std::chrono::milliseconds length) {
    return std::chrono::steady_clock::now() + length;
}

struct ClientLoop {
    template <class T>
    using Pending = std::shared_ptr<std::optional<T>>;

    template <class T>
    Pending<T> start(asio::awaitable<T> work, asio::cancellation_slot slot = {}) {
        auto result = std::make_shared<std::optional<T>>();
        const auto ended = [result](const std::exception_ptr& thrown, T value) {
            CHECK_FALSE(thrown);
            *result = std::move(value);
        };
        asio::co_spawn(context, std::move(work), asio::bind_cancellation_slot(slot, ended));
        context.restart();
        context.poll();
        return result;
    }

    template <class T>
    T finish(const Pending<T>& result) {
        while (!*result) REQUIRE(context.run_one_for(30s) == 1);
        return **result;
    }

    template <class T>
    T run(asio::awaitable<T> work) {
        return finish(start(std::move(work)));
    }

    asio::io_context context;
};

struct LoopbackPeers : ClientLoop {
    // The server's end becomes the last of `peers`.
    SharedConnection connect() {
        auto link = std::make_shared<ClientConnection>(context.get_executor());
        REQUIRE_FALSE(run(link->connect({&path, 1})));
        peers.push_back(listener.accept());
        return link;
    }

    asio::ip::tcp::endpoint any_port{asio::ip::address_v4::loopback(), 0};
    asio::ip::tcp::acceptor listener{context, any_port};
    SendPath path{*parse_server_url("http://127.0.0.1"), *parse_address("127.0.0.1"),
                  listener.local_endpoint().port()};
    std::vector<asio::ip::tcp::socket> peers;
};

TEST_CASE_METHOD(LoopbackPeers, "a client connection carries bytes until the server ends it") {
    const SharedConnection link = connect();
    CHECK_FALSE(run(link->write("ping")));
    std::string text(4, ' ');
    peers.back().receive(asio::buffer(text));
    peers.back().send(asio::buffer(text));
    peers.clear();
    CHECK(run(link->read(16)).value() == "ping");
    CHECK(link->text_of(run(link->read(16)).error()) == "the server closed the connection");
}

TEST_CASE_METHOD(LoopbackPeers, "a client connection tries each path, unless it was closed") {
    const asio::ip::tcp::socket not_listening(context, any_port);
    std::vector<SendPath> paths{path, path};
    paths[0].port = not_listening.local_endpoint().port();
    ClientConnection link(context.get_executor());
    CHECK(run(link.connect({paths.data(), 1})) == asio::error::connection_refused);
    CHECK_FALSE(run(link.connect(paths)));
    CHECK(link.path() == path);
    link.close();
    CHECK(run(link.connect(paths)) == asio::error::operation_aborted);
    CHECK_FALSE(link.is_open());
}

TEST_CASE_METHOD(LoopbackPeers, "closing or the newest deadline ends a client's read") {
    const SharedConnection link = connect();
    link->close_at(from_now(0ms));
    link->close_at(from_now(1h));
    const auto reading = start(link->read(16));
    CHECK_FALSE(reading->has_value());
    const bool by_deadline = GENERATE(true, false);
    if (by_deadline)
        link->close_at(from_now(1ms));
    else
        link->close();
    CHECK(finish(reading).has_error());
    CHECK(link->has_timed_out() == by_deadline);
}

TEST_CASE_METHOD(LoopbackPeers, "a client checks the certificate, and sees bytes that TLS holds") {
    const auto [host, is_trusted, refusal] = GENERATE(table<std::string, bool, std::string>(
        {{"127.0.0.1", true, ""},
         {"a.example", true, "its certificate is not valid for a.example"},
         {"127.0.0.1", false, "its certificate is not trusted"}}));
    const TemporaryDirectory directory;
    TestAuthority authority(directory, "ca");
    const auto files = authority.issue("server");
    const TlsContext identity(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    REQUIRE(use_identity(*identity, files.certificate, files.key).empty());
    path.receiver.host = host;
    const SharedConnection link = connect();
    const std::shared_ptr<SSL> server(SSL_new(identity.get()), SSL_free);
    SSL_set_fd(server.get(), peers.back().native_handle());
    [[maybe_unused]] const auto serving = std::async(std::launch::async, [&server] {
        if (SSL_accept(server.get()) == 1) SSL_write(server.get(), "ab", 2);
    });
    const TlsLoaded tls = client_tls(is_trusted ? authority.authority() : "", false);
    CHECK(run(link->shake_hands(tls.context)).failed() == !refusal.empty());
    CHECK(link->why_distrusted("--ca").starts_with(refusal));
    if (!refusal.empty()) return;
    CHECK(run(link->read(1)).value() == "a");
    CHECK_FALSE(link->is_quiet());
    CHECK(run(link->read(1)).value() == "b");
    CHECK(link->is_quiet());
}

TEST_CASE_METHOD(LoopbackPeers, "the pool hands out the newest quiet connection of a path") {
    const SharedConnection oldest = connect(), newer = connect(), disturbed = connect();
    peers.back().send(asio::buffer("unasked"));
    CHECK(run(disturbed->read(1)).has_value());
    ConnectionPool pool;
    for (const auto& link : {oldest, newer, disturbed}) pool.keep(link, from_now(1h));
    SendPath other = path;
    other.receiver.host = "a.example";
    CHECK(pool.count(&other) == 0);
    CHECK_FALSE(pool.take(&other));
    CHECK(pool.take(&path) == newer);
    CHECK(pool.take() == oldest);
    CHECK(pool.count() == 0);
}

TEST_CASE_METHOD(LoopbackPeers, "pooled connections run out, or end with their pool") {
    ConnectionPool pool;
    const bool runs_out = GENERATE(true, false);
    pool.keep(connect(), from_now(runs_out ? 20ms : 1h));
    if (!runs_out) pool.clear();
    context.restart();
    context.run_for(30s);
    CHECK(context.stopped());
    CHECK_FALSE(pool.take());
}

// Looking up `slow` takes until the gate opens or is destroyed.
struct GatedNames {
    HostResolver::LookUpName look_up() {
        return [opened = gate.get_future().share(), count = asked](const std::string& host) {
            ++*count;
            if (host == "slow") opened.wait();
            return HostAddresses{.all = {Address{}}};
        };
    }

    const std::string slow = "slow", fast = "fast", literal = "127.0.0.1";
    std::promise<void> gate;
    std::shared_ptr<std::atomic<int>> asked = std::make_shared<std::atomic<int>>();
};

TEST_CASE_METHOD(GatedNames, "a slow name delays no other, and its callers share one look-up") {
    ClientLoop loop;
    HostResolver resolver({}, look_up());
    const auto first = loop.start(resolver.resolve(slow));
    const auto second = loop.start(resolver.resolve(slow));
    CHECK_FALSE(loop.run(resolver.resolve(fast)).error);
    CHECK(loop.run(resolver.resolve(literal)).all.at(0) == *parse_address(literal));
    gate.set_value();
    CHECK_FALSE(loop.finish(first).error);
    CHECK_FALSE(loop.finish(second).error);
    CHECK(*asked == 2);
    CHECK_FALSE(loop.run(resolver.resolve(slow)).error);
    CHECK(*asked == 3);
}

TEST_CASE_METHOD(GatedNames, "a wait for a name can end before its look-up") {
    constexpr auto aborted = asio::error::operation_aborted;
    asio::cancellation_signal signal;
    ClientLoop loop;
    const auto gated = look_up();
    HostResolver resolver({}, gated), impatient(1ms, gated);
    const auto patient = loop.start(resolver.resolve(slow));
    CHECK(loop.run(impatient.resolve(slow)).error == aborted);
    CHECK(loop.run(resolver.resolve(slow, from_now(1ms))).error == aborted);

    std::function<void()> stop;
    const auto stopped = loop.start(resolver.resolve(slow, from_now(1h), &stop));
    stop();
    CHECK(loop.finish(stopped).error == aborted);
    stop();

    const auto cancelled = loop.start(resolver.resolve(slow), signal.slot());
    signal.emit(asio::cancellation_type::terminal);
    CHECK(loop.finish(cancelled).error == aborted);

    CHECK_FALSE(patient->has_value());
    resolver.cancel();
    CHECK(loop.finish(patient).error == aborted);
    CHECK(loop.run(resolver.resolve(fast)).error == aborted);
}

TEST_CASE_METHOD(GatedNames, "a look-up may outlive its resolver, its caller and their context") {
    std::future<void> ended;
    {
        // The thread holds the last copy, and so breaks the promise after it has replied.
        const auto alive = std::make_shared<std::promise<void>>();
        ended = alive->get_future();
        ClientLoop loop;
        HostResolver resolver(
            {}, [alive, gated = look_up()](const std::string& host) { return gated(host); });
        loop.start(resolver.resolve(slow));
    }
    gate.set_value();
    REQUIRE(ended.wait_for(30s) == std::future_status::ready);
    CHECK(*asked == 1);
}

}}  // namespace keyledger

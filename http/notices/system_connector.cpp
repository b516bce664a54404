// One request on one connection, with or without TLS.

#include "http/client/client_messages.hpp"
#include "http/notices/network.hpp"
#include "replication/net/ledger_coroutines.hpp"
#include "replication/net/tls_identity.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/write.hpp>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using std::chrono::steady_clock;

constexpr std::chrono::seconds connect_time_max{5};
// The status decides. The body is read only so that the receiver sees an orderly end.
constexpr std::chrono::seconds drain_time_max{1};
constexpr std::size_t read_bytes_max = 64 * 1024;

// A socket that is closed at a deadline.
struct TimedSocket : std::enable_shared_from_this<TimedSocket> {
    explicit TimedSocket(const asio::any_io_executor& executor)
        : socket(executor), timer(executor) {}

    void close_at(steady_clock::time_point deadline) {
        timer.expires_at(deadline);
        timer.async_wait([weak = weak_from_this()](const boost::system::error_code&) {
            const auto self = weak.lock();
            if (self && self->timer.expiry() <= steady_clock::now()) self->time_out();
        });
    }

    void time_out() {
        has_timed_out = true;
        boost::system::error_code ignored;
        socket.close(ignored);
    }

    SendError or_timeout(SendError error) const {
        return has_timed_out ? SendError::timeout : error;
    }

    tcp::socket socket;
    asio::steady_timer timer;
    bool has_timed_out = false;
};

tcp::endpoint endpoint_of(const Address& address, std::uint16_t port) {
    const asio::ip::address_v6 any(address.bytes);
    if (any.is_v4_mapped()) return {asio::ip::make_address_v4(asio::ip::v4_mapped, any), port};
    return {any, port};
}

bool expect_host(SSL& tls, const std::string& host) {
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(&tls), host.c_str()) == 1) return true;
    SSL_set_hostflags(&tls, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    return SSL_set_tlsext_host_name(&tls, host.c_str()) == 1 &&
           SSL_set1_host(&tls, host.c_str()) == 1;
}

template <class Stream>
asio::awaitable<Connector::Outcome> send_and_read(Stream& stream, TimedSocket& timed,
                                                  const std::string& request) {
    // If this fails, an answer may have come all the same.
    co_await asio::async_write(stream, asio::buffer(request), as_tuple);
    AnswerReader reader({}, read_bytes_max);
    std::array<char, 4096> buffer{};
    std::size_t total = 0;
    while (!reader.done() && total < read_bytes_max) {
        const auto read = co_await stream.async_read_some(asio::buffer(buffer), as_tuple);
        const std::size_t bytes = std::get<1>(read);
        const bool had_status = reader.answer().status != 0;
        total += bytes;
        if (bytes == 0 || !reader.put({buffer.data(), bytes})) break;
        if (!had_status && reader.answer().status != 0)
            timed.close_at(std::min(timed.timer.expiry(), steady_clock::now() + drain_time_max));
    }
    const int status = reader.answer().status;
    SendError error = status / 100 == 2 ? SendError::none : SendError::bad_status;
    if (status == 0)
        error = timed.or_timeout(total == 0 ? SendError::connection_failed
                                            : SendError::invalid_response);
    co_return Connector::Outcome{error, status, true};
}

class SystemConnector final : public Connector {
public:
    std::string trust(const std::string& authority) {
        SSL_CTX& context = *tls_.native_handle();
        SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION);
        SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, nullptr);
        return authority.empty() ? std::string() : use_authority(context, "notices.ca", authority);
    }

    asio::awaitable<Outcome> post(const Address& address, const WebhookUrl& url,
                                  const std::string& request,
                                  steady_clock::time_point deadline) override {
        if (is_cancelled_) co_return Outcome{SendError::timeout, 0, false};
        const asio::any_io_executor executor = co_await asio::this_coro::executor;
        const auto timed = std::make_shared<TimedSocket>(executor);
        open_.insert(timed);
        const Outcome outcome = co_await call(*timed, address, url, request, deadline);
        open_.erase(timed);
        co_return outcome;
    }

    void cancel() override {
        is_cancelled_ = true;
        for (const auto& timed : open_) timed->time_out();
    }

private:
    asio::awaitable<Outcome> call(TimedSocket& timed, const Address& address, const WebhookUrl& url,
                                  const std::string& request, steady_clock::time_point deadline) {
        timed.close_at(std::min(deadline, steady_clock::now() + connect_time_max));
        const tcp::endpoint endpoint = endpoint_of(address, url.port);
        const auto connected = co_await timed.socket.async_connect(endpoint, as_tuple);
        if (std::get<0>(connected))
            co_return Outcome{timed.or_timeout(SendError::connection_failed), 0, false};
        timed.close_at(deadline);
        if (!url.has_tls()) co_return co_await send_and_read(timed.socket, timed, request);

        trust_system();
        asio::ssl::stream<tcp::socket&> stream(timed.socket, tls_);
        if (!expect_host(*stream.native_handle(), url.server.host))
            co_return Outcome{SendError::tls_failed, 0, true};
        const auto shaken =
            co_await stream.async_handshake(asio::ssl::stream_base::client, as_tuple);
        if (std::get<0>(shaken))
            co_return Outcome{timed.or_timeout(SendError::tls_failed), 0, true};
        co_return co_await send_and_read(stream, timed, request);
    }

    // Not before it is needed: the system's bundle takes time and memory at every start.
    void trust_system() {
        if (!std::exchange(trusts_system_, true))
            SSL_CTX_set_default_verify_paths(tls_.native_handle());
    }

    asio::ssl::context tls_{asio::ssl::context::tls_client};
    std::set<std::shared_ptr<TimedSocket>> open_;
    bool trusts_system_ = false;
    bool is_cancelled_ = false;
};

}  // namespace

std::unique_ptr<Connector> make_system_connector(const std::string& authority,
                                                 std::string& problem) {
    auto connector = std::make_unique<SystemConnector>();
    problem = connector->trust(authority);
    if (!problem.empty()) connector.reset();
    return connector;
}

}}  // namespace keyledger::http

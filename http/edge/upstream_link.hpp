#pragma once
// One connection from a light edge to a server, with or without TLS.

#include "http/client/client_messages.hpp"
#include "http/client/client_tls.hpp"
#include "ledger/base/time.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// Lives on the upstream thread, and carries one request at a time. Its coroutines return the
// problem, or an empty text.
class UpstreamLink : public std::enable_shared_from_this<UpstreamLink> {
public:
    using Time = std::chrono::steady_clock::time_point;

    UpstreamLink(const boost::asio::any_io_executor& executor, ServerUrl url)
        : url_(std::move(url)), socket_(executor), deadline_(executor), resolving_(executor) {}

    // Tries all addresses of the host, beginning with number `first_address`.
    boost::asio::awaitable<std::string> open(const TlsContext& tls, std::size_t first_address);
    // With `silence_max`, each piece of the response moves the deadline that far ahead.
    boost::asio::awaitable<std::string> ask(const std::string& request, AnswerReader& reader,
                                            std::optional<Duration> silence_max);

    // Whether it is open, and the server has neither ended it nor sent anything unasked.
    bool is_quiet();
    bool is_open() const { return socket_.is_open(); }
    void close_at(Time deadline);
    void close();

private:
    using Protocol = boost::asio::ip::tcp;

    boost::asio::awaitable<void> resolve();
    boost::asio::awaitable<std::string> shake_hands(const TlsContext& context);
    std::string problem_of(const boost::system::error_code& error) const;

    const ServerUrl url_;
    Protocol::socket socket_;
    std::optional<boost::asio::ssl::stream<Protocol::socket&>> tls_;
    boost::asio::steady_timer deadline_, resolving_;
    std::vector<Protocol::endpoint> addresses_;
    std::vector<char> buffer_;
    bool is_closed_ = false;
};

}}  // namespace keyledger::http

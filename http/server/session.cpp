#include "http/server/session.hpp"

#include "http/server/conversation.hpp"
#include "http/server/session_pool.hpp"
#include "http/wire/body_stream.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <openssl/ssl.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <algorithm>
#include <cassert>
#include <ctime>
#include <exception>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;

using TlsStream = asio::ssl::stream<HttpSocket>;

std::chrono::sys_seconds wall_clock() {
    return std::chrono::sys_seconds(std::chrono::seconds(std::time(nullptr)));
}

// A plain connection or one with TLS. A plain one first tries to write without waiting.
template <class Stream>
class Connection final : public Session {
public:
    template <class... StreamArguments>
    Connection(SessionPool& pool, Gate gate, StreamArguments&&... arguments)
        : Session(pool, gate), stream_(std::forward<StreamArguments>(arguments)...) {
        if constexpr (plain) stream_.non_blocking(true, ignored_);
    }

    // The whole life of the connection. `self` is this one; it ends with the coroutine.
    HttpTask<void> run(std::unique_ptr<Connection> self, Peer peer);

private:
    using Step = Conversation::Step;
    static constexpr bool plain = std::is_same_v<Stream, HttpSocket>;

    auto& socket() {
        if constexpr (plain) {
            return stream_;
        } else {
            return stream_.next_layer();
        }
    }
    void close_socket() override { socket().close(ignored_); }
    void cancel_reads() override { socket().cancel(ignored_); }
    int native_socket() override { return socket().native_handle(); }
    asio::awaitable<bool> send_byte(char byte) override {
        const auto [error, bytes] = co_await stream_.async_write_some(
            asio::buffer(&byte, 1), asio::as_tuple(asio::use_awaitable));
        co_return !error;
    }

    // Each is false if the connection cannot go on.
    HttpTask<bool> shake_hands(Peer& peer);
    HttpTask<bool> write();
    HttpTask<bool> send_stream();

    HttpTask<void> await_answer();
    HttpTask<void> abandon_stream();
    HttpTask<void> close_gently();

    bool write_at_once();
    HttpTask<error_code> read_discarded();
    void wait_for_bytes();
    bool take_received(error_code error);
    auto cancellable() {
        return asio::bind_cancellation_slot(service_cancelled_.slot(), as_result);
    }

    Stream stream_;
    std::optional<Conversation> talk_;
    std::size_t received_ = 0;         // of them, by the last read
    std::size_t written_ = 0;          // of the conversation's output
    std::uint64_t timed_request_ = 0;  // the number of the request that began then; 0: none yet
    TimePoint request_began_{};
    error_code ignored_;
    Step step_ = Step::read;
};

template <class Stream>
HttpTask<void> Connection<Stream>::run(std::unique_ptr<Connection> self, Peer peer) {
    assert(self.get() == this);
    if constexpr (!plain) {
        if (!co_await shake_hands(peer)) co_return;
    }
    peer.line = this;
    talk_.emplace(pool_.service, pool_.log, pool_.counts, pool_.date, peer);
    if (gate_ == Gate::refused) step_ = talk_->refuse(TransportFault::overloaded, wall_clock());
    for (;;) {
        if (!write_at_once()) {
            if (!co_await write()) co_return co_await abandon_stream();
        }
        switch (step_) {
            case Step::read: {
                // Asio reads before it waits, and right after a response that finds nothing. After
                // the other connections' turns the next request may be there: a system call less.
                if (talk_->idle()) co_await asio::post(pool_.executor, as_result);
                if (is_over() && talk_->idle()) co_return;
                const std::span<char> space = talk_->space();
                wait_for_bytes();
                // Not in a coroutine of its own, since each request is waited for.
                const auto [error, bytes] = co_await stream_.async_read_some(
                    asio::buffer(space.data(), space.size()), as_result);
                received_ = bytes;
                if (!take_received(error)) co_return;
                break;
            }
            case Step::send:
                step_ = talk_->advance(wall_clock(), pool_.serving);
                break;
            case Step::wait:
                co_await await_answer();
                break;
            case Step::stream:
                if (!co_await send_stream()) co_return co_await abandon_stream();
                step_ = talk_->end_stream();
                break;
            case Step::close:
                co_await close_gently();
                co_return;
        }
    }
}

template <class Stream>
HttpTask<bool> Connection<Stream>::shake_hands(Peer& peer) {
    if constexpr (!plain) {
        wait_for(Waiting::handshake, pool_.limits.handshake);
        const auto [error] =
            co_await stream_.async_handshake(asio::ssl::stream_base::server, as_result);
        end_wait();
        if (error) {
            pool_.log.debug("handshake_failed error=\"{}\"", error.message());
            co_return false;
        }
        tls_ = stream_.native_handle();
        peer.client_certificate = client_verified(tls_);
        co_return is_accepted();
    }
    co_return true;
}

template <class Stream>
void Connection<Stream>::wait_for_bytes() {
    const SessionLimits& limits = pool_.limits;
    if (talk_->idle()) return wait_for(Waiting::idle, limits.idle);
    if (timed_request_ != talk_->requests() + 1) {
        timed_request_ = talk_->requests() + 1;
        request_began_ = pool_.now;
    }
    const std::chrono::seconds for_body(talk_->body_bytes() / limits.body_bytes_per_second_min);
    wait_for(Waiting::request, limits.request);
    deadline_ = request_began_ + limits.request + for_body + limits.sweep;
    if (const BodyAllowance& allowed = talk_->allowance(); allowed.slot)
        deadline_ = request_began_ + allowed.slot_time_max + limits.sweep;
}

// What the last read came to. False if the connection cannot go on.
template <class Stream>
bool Connection<Stream>::take_received(error_code error) {
    const bool too_slow = end_wait();
    if (too_slow && error) {
        step_ = talk_->refuse(TransportFault::too_slow, wall_clock());
        return true;
    }
    if (error) return false;
    talk_->received(received_);
    step_ = talk_->advance(wall_clock(), pool_.serving);
    return true;
}

// True if nothing is left to be written.
template <class Stream>
bool Connection<Stream>::write_at_once() {
    if constexpr (plain) {
        while (written_ < talk_->output().size()) {
            const std::string_view rest = talk_->output().substr(written_);
            error_code error;
            written_ += stream_.write_some(asio::buffer(rest.data(), rest.size()), error);
            // What is wrong with the connection comes to light in write().
            if (error) return false;
        }
    }
    if (written_ < talk_->output().size()) return false;
    if (written_ > 0) talk_->sent_all();
    written_ = 0;
    return true;
}

template <class Stream>
HttpTask<bool> Connection<Stream>::write() {
    while (written_ < talk_->output().size()) {
        wait_for(Waiting::write, pool_.limits.write_stall);
        const std::string_view rest = talk_->output().substr(written_);
        const auto buffer = asio::buffer(rest.data(), rest.size());
        const auto [error, bytes] = co_await stream_.async_write_some(buffer, as_result);
        end_wait();
        if (error) co_return false;
        written_ += bytes;
    }
    talk_->sent_all();
    written_ = 0;
    co_return true;
}

template <class Stream>
HttpTask<void> Connection<Stream>::await_answer() {
    wait_for(Waiting::service, pool_.limits.look_for_peer);
    awaited_since_ = std::chrono::steady_clock::now();
    auto answer = talk_->take_answer();
    const auto [failure] =
        co_await asio::co_spawn(pool_.any_executor, std::move(answer), cancellable());
    end_wait();
    step_ = talk_->answered(failure, pool_.serving);
    written_ = std::exchange(sent_early_, 0);
}

// The head has been written. A stream that is cut short ends without its last chunk, by which the
// client can tell.
template <class Stream>
HttpTask<bool> Connection<Stream>::send_stream() {
    BodyStream& stream = *talk_->response().stream;
    for (;;) {
        if (stream.is_brief())
            wait_for(Waiting::service, pool_.limits.look_for_peer);
        else
            wait_without_limit(Waiting::stream);
        auto next = stream.next();
        const auto [failure, piece] =
            co_await asio::co_spawn(pool_.any_executor, std::move(next), cancellable());
        end_wait();
        if (pool_.serving == Serving::ending && !stream.is_brief()) co_return false;
        if (failure) {
            pool_.log.error("stream_broke");
            co_return false;
        }
        if (piece.empty()) co_return !stream.is_cut();
        talk_->piece(piece);
        if (stream.is_finished()) co_return true;  // one write takes the piece and the end
        if (!write_at_once()) {
            if (!co_await write()) co_return false;
        }
    }
}

// A server that stops waits for its sessions, so this keeps it until the stream has cleaned up.
template <class Stream>
HttpTask<void> Connection<Stream>::abandon_stream() {
    if (step_ != Step::stream || !talk_->response().stream->is_brief()) co_return;
    close_socket();
    auto abandoning = talk_->response().stream->abandon();
    co_await asio::co_spawn(pool_.any_executor, std::move(abandoning), as_result);
}

// The last answer is written. To close at once would throw it away at the client's end if bytes of
// the client's were still on their way: so only our direction is closed, and the rest is read.
template <class Stream>
HttpTask<void> Connection<Stream>::close_gently() {
    const SessionLimits& limits = pool_.limits;
    const TimePoint end = pool_.now + limits.linger;
    const auto wait = pool_.serving == Serving::ending ? limits.sweep : limits.linger_idle;
    wait_for(Waiting::linger, wait);
    if constexpr (!plain) co_await stream_.async_shutdown(as_result);
    ::shutdown(native_socket(), SHUT_WR);
    std::size_t drained = 0;
    while (drained < drained_bytes_max) {
        const error_code error = co_await read_discarded();
        if (error) co_return;
        drained += received_;
        wait_for(Waiting::linger, wait);
        deadline_ = std::min(deadline_, end);
    }
}

template <class Stream>
HttpTask<error_code> Connection<Stream>::read_discarded() {
    const auto [error, bytes] =
        co_await socket().async_read_some(asio::buffer(pool_.discarded), as_result);
    received_ = bytes;
    co_return error;
}

template <class Stream, class... StreamArguments>
void launch(SessionPool& pool, Session::Gate gate, const Peer& peer,
            StreamArguments&&... arguments) {
    auto connection = std::make_unique<Connection<Stream>>(
        pool, gate, std::forward<StreamArguments>(arguments)...);
    Connection<Stream>& started = *connection;
    asio::co_spawn(pool.executor, started.run(std::move(connection), peer), LogFailure{pool.log});
}

}  // namespace

Sessions::Sessions(boost::asio::io_context& io, Service& service, spdlog::logger& log,
                   ConnectionGate& gate, const SessionLimits& limits)
    : pool_(std::make_unique<SessionPool>(io, service, log, gate, limits)) {
    pool_->start();
}

Sessions::~Sessions() = default;

HttpExecutor Sessions::executor() const {
    return pool_->executor;
}

void Sessions::drop(HttpSocket socket) {
    pool_->counts.refused.add(1);
    boost::system::error_code ignored;
    socket.close(ignored);
}

void Sessions::hold_to(std::span<const TlsContext> contexts) {
    pool_->hold_to(contexts);
}

void Sessions::stop(std::function<void()> when_empty) {
    pool_->stop(std::move(when_empty));
}

void Sessions::stop_now() {
    pool_->stop_now();
}

const ThreadCounts& Sessions::counts() const {
    return pool_->counts;
}

void Sessions::start(HttpSocket socket, const Peer& peer) {
    if (pool_->serving == Serving::ending) return pool_->gate.leave();
    pool_->counts.accepted.add(1);
    launch<HttpSocket>(*pool_, Session::Gate::entered, peer, std::move(socket));
}

void Sessions::start_tls(HttpSocket socket, const Peer& peer, const TlsContext& tls) {
    if (pool_->serving == Serving::ending) return pool_->gate.leave();
    SSL* const connection = SSL_new(tls.get());  // The stream takes it over.
    if (connection == nullptr) return pool_->gate.leave();
    pool_->counts.accepted.add(1);
    launch<TlsStream>(*pool_, Session::Gate::entered, peer, std::move(socket), connection);
}

void Sessions::refuse(HttpSocket socket, const Peer& peer) {
    pool_->counts.refused.add(1);
    if (pool_->serving == Serving::ending || pool_->refusals >= pool_->limits.refusals_max) return;
    launch<HttpSocket>(*pool_, Session::Gate::refused, peer, std::move(socket));
}

}}  // namespace keyledger::http

// Names by getaddrinfo, which blocks. Each name gets a thread while it is looked up, so that a slow
// name server delays only the webhooks that use it.

#include "http/notices/network.hpp"
#include "http/notices/own_address.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <netdb.h>

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

namespace asio = boost::asio;

constexpr std::chrono::seconds look_up_time_max{5};
// The hosts of all webhooks and of a large cluster.
constexpr std::size_t look_ups_max = 200;

std::vector<Address> look_up(const std::string& host, int flags) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = flags;
    addrinfo* found = nullptr;
    std::vector<Address> addresses;
    if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return addresses;
    for (const addrinfo* one = found; one; one = one->ai_next)
        if (const auto address = address_in(one->ai_addr)) addresses.push_back(*address);
    ::freeaddrinfo(found);
    return addresses;
}

class SystemResolver final : public Resolver {
public:
    explicit SystemResolver(asio::io_context& context)
        : context_(context), mailbox_(std::make_shared<Mailbox>()) {}
    ~SystemResolver() override { close_mailbox(); }
    SystemResolver(const SystemResolver&) = delete;
    SystemResolver& operator=(const SystemResolver&) = delete;

    asio::awaitable<std::vector<Address>> resolve(std::string host) override {
        std::vector<Address> addresses = look_up(host, AI_NUMERICHOST);
        if (!addresses.empty() || is_cancelled_) co_return addresses;
        const std::shared_ptr<LookUp> running = join_or_start(host);
        if (!running || running->over.expiry() <= std::chrono::steady_clock::now())
            co_return addresses;
        co_await running->over.async_wait(as_tuple);
        co_return running->addresses;
    }

    bool is_own(const Address& address) const override { return is_own_address(address); }

    void cancel() override {
        is_cancelled_ = true;
        close_mailbox();
        for (const auto& [host, running] : look_ups_) running->over.cancel();
    }

private:
    struct LookUp {
        asio::steady_timer over;  // cancelled when the addresses are there
        std::vector<Address> addresses;
    };
    // Shared with the threads, which may outlive the resolver: nothing can interrupt them.
    struct Mailbox {
        std::mutex mutex;
        bool is_open = true;
    };

    void close_mailbox() {
        const std::scoped_lock lock(mailbox_->mutex);
        mailbox_->is_open = false;
    }

    // Null if no thread can be started.
    std::shared_ptr<LookUp> join_or_start(const std::string& host) {
        if (const auto found = look_ups_.find(host); found != look_ups_.end()) return found->second;
        if (look_ups_.size() >= look_ups_max) return nullptr;
        try {
            std::thread([this, host, mailbox = mailbox_] {
                std::vector<Address> addresses = look_up(host, 0);
                const std::scoped_lock lock(mailbox->mutex);
                if (!mailbox->is_open) return;
                asio::post(context_, [this, host, addresses] { finish(host, addresses); });
            }).detach();
        } catch (const std::system_error&) {
            return nullptr;
        }
        auto started =
            std::make_shared<LookUp>(LookUp{asio::steady_timer(context_, look_up_time_max), {}});
        return look_ups_[host] = std::move(started);
    }

    void finish(const std::string& host, const std::vector<Address>& addresses) {
        const std::shared_ptr<LookUp> ended = look_ups_.extract(host).mapped();
        ended->addresses = addresses;
        ended->over.cancel();
    }

    asio::io_context& context_;
    const std::shared_ptr<Mailbox> mailbox_;
    std::map<std::string, std::shared_ptr<LookUp>> look_ups_;  // whose threads run
    bool is_cancelled_ = false;
};

}  // namespace

std::unique_ptr<Resolver> make_system_resolver(asio::io_context& context) {
    return std::make_unique<SystemResolver>(context);
}

}}  // namespace keyledger::http

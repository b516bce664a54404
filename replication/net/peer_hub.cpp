#include "replication/net/peer_hub.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace keyledger { inline namespace replication {

namespace {

// How much longer than its deadline anything may last.
constexpr std::chrono::milliseconds sweep_pause{50};
// Strangers could come from any number of addresses.
constexpr std::size_t troubles_max = 1'024;
// Many times as long as a node waits between two attempts.
constexpr std::chrono::seconds stranger_kept{5};

}  // namespace

PeerHub::PeerHub(PeerSettings chosen, spdlog::logger& logger)
    : settings(std::move(chosen)), log(logger) {}

PeerHello PeerHub::hello() const {
    return {.format_min = settings.format_min,
            .format_max = settings.format_max,
            .node = settings.node,
            .cluster_id = settings.cluster_id,
            .ledger_format = ledger_format,
            .address = settings.address};
}

void PeerHub::start_sweep() {
    boost::asio::co_spawn(executor(), sweep_for_ever(), LogFailure{log});
}

NetTask<void> PeerHub::sweep_for_ever() {
    NetTimer timer(executor());
    for (;;) {
        timer.expires_after(sweep_pause);
        const auto [error] = co_await timer.async_wait(as_result);
        if (error) co_return;
        const PeerTimePoint now = std::chrono::steady_clock::now();
        for (auto next = swept_.begin(); next != swept_.end();) (next++)->sweep(now);
    }
}

void PeerHub::tell_trouble(const std::string& whose, const std::string& trouble) {
    if (troubles_.size() >= troubles_max) troubles_.clear();
    std::string& told = troubles_[whose];
    if (told == trouble) return;
    log.warn("{}", trouble);
    told = trouble;
}

void PeerHub::note_stranger(PeerAddress stranger) {
    const std::lock_guard lock(stranger_mutex_);
    stranger_ = std::move(stranger);
    stranger_until_ = std::chrono::steady_clock::now() + stranger_kept;
}

std::optional<PeerAddress> PeerHub::stranger() const {
    const std::lock_guard lock(stranger_mutex_);
    if (std::chrono::steady_clock::now() >= stranger_until_) return {};
    return stranger_;
}

}}  // namespace keyledger::replication

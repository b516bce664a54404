#pragma once
// What the links of one node share: its thread's io_context, its settings, and the sweep that keeps
// all their deadlines.

#include "replication/async/coroutines.hpp"
#include "replication/net/peer_hello.hpp"
#include "replication/net/peer_network.hpp"
#include "replication/net/tls_identity.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/intrusive/list.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

namespace keyledger { inline namespace replication {

using PeerTimePoint = std::chrono::steady_clock::time_point;

// Written and read by any thread.
struct PeerCounters {
    std::atomic<std::uint64_t> links{0}, frames_sent{0}, frames_received{0};
    std::atomic<std::uint64_t> bytes_sent{0}, bytes_received{0}, lost{0};
};

// Whoever is looked after by the sweep, on the network's thread.
class PeerSwept : public boost::intrusive::list_base_hook<
                      boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
public:
    virtual void sweep(PeerTimePoint now) = 0;

protected:
    ~PeerSwept() = default;
};

// Lives on the network's thread, but for its constructor and destructor, which run while that
// thread does not, and for what is constant or atomic.
class PeerHub {
public:
    PeerHub(PeerSettings chosen, spdlog::logger& logger);
    PeerHub(const PeerHub&) = delete;
    PeerHub& operator=(const PeerHub&) = delete;

    PeerHello hello() const;

    // Until it is destroyed.
    void look_after(PeerSwept& swept) { swept_.push_back(swept); }
    void start_sweep();

    // Peers try again for ever: of each, a trouble is told when it begins or changes, and not again
    // until it is over.
    void tell_trouble(const std::string& whose, const std::string& trouble);
    void end_trouble(const std::string& whose) { troubles_.erase(whose); }

    // A node of another cluster's ledger has dialled this one. It tries again every second, so that
    // it counts as gone soon after its last attempt.
    void note_stranger(PeerAddress stranger);
    std::optional<PeerAddress> stranger() const;  // any thread

    NetExecutor executor() { return io.get_executor(); }

    const PeerSettings settings;
    spdlog::logger& log;
    PeerCounters counters;
    TlsContext tls;                                  // null: none
    std::function<bool(NodeId)> may_enter;           // empty: everybody may
    std::function<void(NodeId)> entered;             // who has dialled this node; on its thread
    std::function<void(std::uint32_t)> left_behind;  // as PeerNetwork has it; may be empty
    std::atomic<std::uint32_t> ledger_format{ledger_format_oldest};
    std::atomic<bool> turned_away{false};  // by the last node that was dialled, as no member

private:
    using List = boost::intrusive::list<PeerSwept, boost::intrusive::constant_time_size<false>>;

    NetTask<void> sweep_for_ever();

    List swept_;
    std::map<std::string, std::string> troubles_;

    mutable std::mutex stranger_mutex_;
    PeerAddress stranger_;  // guarded by the mutex, as is the next
    PeerTimePoint stranger_until_{};

public:
    // The last member, so that it goes first: what still waits in it uses the others.
    boost::asio::io_context io{1};
};

}}  // namespace keyledger::replication

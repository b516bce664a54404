#include "tools/keyledger/server/join_watch.hpp"

#include "replication/commit/checkpoint_signer.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"
#include "tools/keyledger/server/cluster_door.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <cstddef>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::chrono::seconds join_asked_every{1};

}  // namespace

JoinWatch::JoinWatch(const Settings& settings, const EventLog& log, std::function<void(bool)> tell,
                     spdlog::logger& logger)
    : settings_(settings), log_(log), tell_(std::move(tell)), logger_(logger) {
    if (step()) thread_.start([this] { return step(); }, join_asked_every);
}

// Two ledgers can have one name, and even one key. But a node that is alone has all events that a
// checkpoint of its own ledger can cover.
std::optional<bool> JoinWatch::leads_to_other_ledger() const {
    constexpr std::size_t note_bytes_max = std::size_t{64} * 1024;
    // A new connection each time, because a load balancer may lead to this node and to others.
    const auto client = join_client(settings_);
    if (!client) return {};
    HttpCall call;
    call.target = "/checkpoint";
    const HttpAnswer answer =
        client->call(call, {.body_bytes = note_bytes_max, .time = std::chrono::seconds(2)});
    if (answer.status != 200) return {};
    const auto tree = tree_in_note(answer.body);
    if (!tree) return {};
    return contradiction(log_, *tree).has_value();
}

PeriodicThread::Next JoinWatch::step() {
    // The node at `url` may become a member by joining this one.
    const bool is_alone = !is_one_of_several(log_);
    const std::optional<bool> is_other = is_alone ? leads_to_other_ledger() : false;
    if (is_other && std::exchange(is_other_, is_other) != is_other) {
        tell_(*is_other);
        if (*is_other)
            logger_.error("join_leads_to_other_ledger url={} what=\"{}\"", settings_.cluster.join,
                          stray_node_advice);
        else if (is_alone)
            logger_.info("join_leads_to_own_ledger");
    }
    return is_alone ? PeriodicThread::Next(join_asked_every) : std::nullopt;
}

}}  // namespace keyledger::tools

#include "tools/keyledger/server/join_watch.hpp"

#include "replication/commit/checkpoint_signer.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::chrono::seconds join_asked_every{1};

}  // namespace

JoinWatch::JoinWatch(std::string url, const EventLog& log, std::function<void(bool)> tell,
                     spdlog::logger& logger)
    : url_(std::move(url)), log_(log), tell_(std::move(tell)), logger_(logger) {
    if (step()) thread_.start([this] { return step(); }, join_asked_every);
}

// Two ledgers can have one name, and even one key. But a node that is alone has all events that a
// checkpoint of its own ledger can cover.
std::optional<bool> JoinWatch::leads_to_other_ledger() const {
    const auto tree = tree_in_note(checkpoint_served_at(url_));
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
            logger_.error("join_leads_to_other_ledger url={} what=\"{}\"", url_, stray_node_advice);
        else if (is_alone)
            logger_.info("join_leads_to_own_ledger");
    }
    return is_alone ? PeriodicThread::Next(join_asked_every) : std::nullopt;
}

}}  // namespace keyledger::tools

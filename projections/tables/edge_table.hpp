#pragma once
// The part of the tables that holds edge groups, the runs of light edges, and their progress.

#include "ledger/base/shared_value.hpp"
#include "ledger/rules/edges.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string_view>

namespace keyledger { inline namespace projections {

class EdgeTable {
public:
    struct Contents {
        Edges edges{};
        std::map<EdgeRunId, EdgeProgress> progress{};
        friend bool operator==(const Contents&, const Contents&) = default;
    };

    // Any thread may read.
    std::shared_ptr<const Edges> edges() const { return edges_.load(); }
    EdgeProgress progress(const EdgeRunId& run) const;
    Contents contents() const;

    // Only the ledger thread writes.
    void load(const Contents& contents);
    void apply(const Envelope& envelope, const EdgeGroupSet& set);
    void apply(const Envelope& envelope, const EdgeStarted& started);
    void apply(const Envelope& envelope, const EdgeStopped& stopped);
    void apply(const Envelope& envelope, const ErasureFinished& finished);
    void apply(const Envelope& envelope, const UsageReported& reported);
    // A summary replaces the reports that retention removes.
    void apply(const StatedRun& stated);
    // The event `seq` has erased values of keys in these workspaces.
    void note_erasure(std::uint64_t seq, const std::set<std::string_view>& workspaces);

private:
    void change(const Envelope& envelope, const auto& fact);
    void drop_finished_progress();

    SharedValue<Edges> edges_{std::make_shared<const Edges>()};
    mutable std::mutex progress_mutex_;
    std::map<EdgeRunId, EdgeProgress> progress_;
};

}}  // namespace keyledger::projections

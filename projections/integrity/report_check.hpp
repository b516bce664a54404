#pragma once
// Holds the uses of light edges to the headers that the edges signed: every report is there once,
// with as many checks as its header says, unless a UsageGap declares otherwise.

#include "ledger/rules/edges.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace projections {

// Takes in all events of a ledger, in order. Lives on one thread.
class ReportCheck {
public:
    // Returns a static text that says what is wrong with the event, or null.
    const char* add(std::string_view leaf, const LeafLinks& links);

private:
    struct Run {
        EdgePublicKey key{};
        std::uint64_t last_report = 0;
        std::uint64_t seq = 0;  // of that report, or of the start
    };
    // The events that lead up to the next UsageReported.
    struct Pending {
        std::optional<FlushTag> flush{};
        std::uint64_t checks = 0;
        std::optional<EdgeRunId> gap{};
        bool lacks_rows = false;  // retention may have removed some
    };

    const char* add_rows(const LeafLinks& links);
    const char* add_report(std::uint64_t seq, const ReportHeader& report);
    const char* add_unrelated();

    std::map<EdgeRunId, Run> runs_;
    Pending pending_;
    std::uint64_t last_removed_ = 0;  // the seq of the newest use that retention has removed
};

}}  // namespace keyledger::projections

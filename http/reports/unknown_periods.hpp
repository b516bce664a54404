#pragma once
// The one list of periods for which the ledger may lack something, folded from events as the API
// answers them. Reports name these periods in their titles, and in a row's `unknown`.

#include "http/json/json_document.hpp"
#include "ledger/base/time.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// In the order in which a title names them.
enum class UnknownCause : std::uint8_t {
    restore,
    recovery,
    not_visible,
    crash,
    edge_gap,
    edge_silent,
    retention,
    not_recorded,
};

// Kinds of facts, as the bits of a set.
inline constexpr unsigned lacks_changes = 1, lacks_checks = 2, lacks_requests = 4, lacks_reads = 8,
                          lacks_anything = 15;

struct UnknownPeriod {
    UnknownCause cause = UnknownCause::restore;
    unsigned missing = lacks_anything;
    Timestamp from = Timestamp::min(), until = Timestamp::max();  // both are included
    std::optional<std::uint64_t> seq{};                           // of the event that shows it
    std::string node{};
    std::string detail{};
    bool has_minimums = false;  // counts that a node still had in memory were lost
    // Only for a restore or recovery itself: how many events come from the earlier history.
    std::optional<std::uint64_t> kept{};
};

// The values of the column `unknown`.
using UnknownReasons = std::set<std::string_view>;
JsonValue unknown_json(const UnknownReasons& reasons);

class UnknownPeriods {
public:
    UnknownPeriods() = default;
    // For reports as of that event. A loss is recorded afterwards, so later events count too, but
    // not for the column `unknown`, which released programs recompute.
    explicit UnknownPeriods(std::uint64_t as_of) : as_of_(as_of) {}

    // Events of one type must come in order, as must those of edges and of workspaces.
    void take(const JsonValue& event);
    void add(UnknownPeriod period) { periods_.push_back(std::move(period)); }
    // Retention has removed the checks, or else the reads and requests, before that event.
    // An export may still have those before the event `first` and the time `from`.
    void add_removal(unsigned missing, std::uint64_t until, std::uint64_t first = 0,
                     Timestamp from = Timestamp::min());
    std::set<std::string> running_edges() const;
    void hear_edge(const std::string& id, Timestamp until) { edges_.at(id).heard = until; }
    // Whether a restore or recovery precedes that event, with no start between them.
    bool follows_loss(std::uint64_t seq) const;
    // Completes the list. Leaves out the edges that never served `workspace`.
    void finish(Timestamp now, const std::optional<std::string>& workspace);

    // By their beginning.
    const std::vector<UnknownPeriod>& all() const { return periods_; }

    // Whether retention has removed checks that the state as of the event `seq` needs.
    bool lacks_details(std::uint64_t seq) const {
        return seq >= first_removed_ && seq < checks_from_;
    }
    std::uint64_t reads_from() const { return reads_from_; }
    // Why checks in the workspace after `since` may be missing, apart from retention.
    UnknownReasons after(const std::string& workspace, Timestamp since) const;
    // The same, but only while a node may not have known of a change at that time.
    UnknownReasons while_spreading(const std::string& workspace, Timestamp change) const;

    std::optional<Timestamp> requests_since;  // from when the records of requests are left
    bool has_all_requests = false;            // none can have come before that time
    bool has_removed_requests = false;

private:
    struct Gap {
        std::uint64_t seq = 0;
        std::string node{}, boot{};
        Timestamp from{}, until{};
        Timestamp latest{};  // no gap so far ends later
    };
    struct Removal {
        std::uint64_t seq = 0, until = 0;
        bool is_of_checks = false;
        Timestamp before{};
    };
    struct Edge {
        std::set<std::string> groups{};
        Timestamp heard{};  // it has reported, or a gap covers, all checks before this
        bool is_running = false;
    };
    struct Staleness {
        bool serves = false;
        std::optional<Duration> limit{};
        Duration longest{};  // for which a node could ever answer without a lease
    };

    void take_gap(const JsonValue& event, const JsonValue& data);
    void take_workspace(const std::string& slug, const JsonValue& data);
    void add_node_gap(const Gap& gap, std::uint64_t start,
                      const std::vector<UnknownPeriod>& losses);
    void add_silences(Timestamp now, const std::optional<std::string>& workspace);
    bool serves(const std::string& group, const std::string& workspace) const;
    bool serves(const Edge& edge, const std::string& workspace) const;
    UnknownReasons find(const std::string& workspace, Timestamp since, bool only_spreading) const;

    std::uint64_t as_of_ = 0, first_removed_ = 0, checks_from_ = 0, reads_from_ = 0;
    std::vector<UnknownPeriod> periods_;
    std::vector<Gap> gaps_;
    std::vector<Removal> removals_;
    std::map<std::uint64_t, Timestamp> starts_;                                  // of nodes, by seq
    std::map<std::pair<std::string, std::string>, std::uint64_t> start_of_run_;  // by node and boot
    std::map<std::string, Edge> edges_;
    std::set<std::string> unsettled_;                      // the edges that haven't stopped cleanly
    std::map<std::string, std::set<std::string>> groups_;  // all workspaces that each ever had
    std::map<std::string, Staleness> staleness_;
    // When the unsettled edges were last heard, by their group. finish() fills both.
    std::map<std::string, std::set<Timestamp>> running_, dropped_;
};

}}  // namespace keyledger::http

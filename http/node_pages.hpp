#pragma once
// The public pages of a node: health, metrics, version, API description, console and portal.

#include "http/console/page.hpp"
#include "http/door/history_thread.hpp"
#include "http/responses/exchange.hpp"
#include "projections/tables/tables.hpp"
#include "replication/disk/disk_level.hpp"

#include <atomic>
#include <functional>
#include <string>

namespace keyledger { inline namespace projections {
class EdgeHoldings;
}}  // namespace keyledger::projections

namespace keyledger { inline namespace http {

// What the pages show. Only the atomic members change after the server has started.
struct NodeFacts {
    const Tables& tables;
    std::function<std::string()> metrics{};
    std::function<DiskSpace()> disk{};
    std::function<bool()> serves_stale{};  // whether it is ready even without a lease
    std::function<bool()> may_check{};     // false while a light edge refuses all checks
    std::string quarantine{};              // the reason, or empty
    bool console = true;
    std::atomic<bool> stopping{false};
    std::atomic<bool> is_stray{false};  // it should have joined a cluster with another ledger

    bool has_console() const { return console && !console_document.plain.empty(); }
};

void show_liveness(const NodeFacts& node, Exchange& exchange);
void show_readiness(const NodeFacts& node, Exchange& exchange);
void show_metrics(const NodeFacts& node, Exchange& exchange);
// First counts the light edges that erasures wait for, which only the history thread can tell.
boost::asio::awaitable<void> show_fresh_metrics(const NodeFacts& node, HistoryThread& history,
                                                EdgeHoldings& holdings, Exchange& exchange);
void show_version(const NodeFacts& node, Exchange& exchange);
void show_openapi(const NodeFacts& node, Exchange& exchange);
void show_console(const NodeFacts& node, Exchange& exchange);
void show_portal(const NodeFacts& node, Exchange& exchange);

}}  // namespace keyledger::http

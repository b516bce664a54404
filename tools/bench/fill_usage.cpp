// Makes a ledger in which every key was used on each of some days. Run by `ranking`
// and `statements`.
//
//     fill_usage DIR KEYS FIRST_DAY DAYS
//     fill_usage DIR KEYS customers
//
// Each key has its own owner, and a tenth as many accounts share them at random. FIRST_DAY counts
// from 1970. Prints the root key, and the allowed checks of all days but the first.
// In the second form, the accounts are customers on the plan `pro`, and the keys were used just
// now.

#include "ledger/base/sha256.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/replay/replay.hpp"
#include "projections/usage/daily_sums.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/commit/batch_builder.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <random>

namespace keyledger { inline namespace tools { namespace {

[[noreturn]] void abandon(const std::string& reason) {
    std::fprintf(stderr, "%s\n", reason.c_str());
    std::_Exit(1);
}

void abandon_on(const Result<void, LogFault>& result) {
    if (!result) abandon(result.error().what);
}

WorkspaceDocument bench_workspace() {
    WorkspaceDocument document;
    document.slug = "bench";
    document.name = "Bench";
    document.prefix = "be";
    document.environments.push_back({.name = "live", .tag = "live", .rate_limit = {}});
    return document;
}

class UsageFiller {
public:
    explicit UsageFiller(EventLog& log)
        : log_(log), builder_(log, tables_, system_clock(), system_random()) {
        if (const auto problem = problem_of(restore(log, tables_, Rebuild::if_needed)))
            abandon(*problem);
        // These events bypass the Raft log, so the cluster is founded again after them.
        abandon_on(forget_cluster(log));
        // The rows for a single key's usage would take most of the time, and no ranking reads them.
        tables_.use_tail().begin_at(no_end);
        builder_.clear();
        const auto nodes = tables_.nodes();
        node_ = nodes->empty() ? 1 : nodes->begin()->first;
        add(RecordStart{{node_, 1, version_with_format("bench", ledger_format_newest)}});
        add(CreateWorkspace{bench_workspace()});
    }

    void create_keys(std::size_t count) {
        const std::size_t accounts = count / 10;
        keys_.resize(accounts + count);
        for (KeyId& id : keys_) id = {mint_uuid7(system_clock().now(), system_random())};
        std::ranges::sort(keys_);
        for (std::size_t i = 0; i < keys_.size(); ++i) {
            CreateKey create;
            create.key = keys_[i];
            create.workspace = "bench";
            create.environment = "live";
            create.settings.name = "number " + std::to_string(i);
            create.digest = sha256(create.settings.name);
            if (i < accounts) {
                create.origin = Origin::account;
            } else {
                create.settings.owner = "owner-" + std::to_string(i);
                create.settings.account = keys_[engine_() % accounts];
            }
            add(std::move(create));
        }
        commit();
        keys_.erase(keys_.begin(), keys_.end() - static_cast<std::ptrdiff_t>(count));
    }

    void create_customers(std::size_t keys) {
        const QuotaLimit quota{1'000'000'000, {}, false, CalendarUnit::month, "UTC"};
        add(RaiseFormat{split_format});
        add(CreatePlan{"bench", "pro", {.name = "Pro", .quota = quota}});
        const std::size_t customers = keys / 10;
        for (std::size_t i = 0; i < customers; ++i) {
            add(SetCustomer{.workspace = "bench",
                            .owner = "customer-" + std::to_string(i),
                            .changed = bit_of(Setting::name) | bit_of(Setting::plan),
                            .settings = {.name = "number " + std::to_string(i), .plan = "pro"}});
            // Each new owner is compared with the keys of its batch.
            if (i % 100 == 0) commit();
        }
        commit();
        for (std::size_t i = 0; i < keys; ++i) {
            CreateKey create;
            create.key =
                keys_.emplace_back(KeyId{mint_uuid7(system_clock().now(), system_random())});
            create.workspace = "bench";
            create.environment = "live";
            create.settings.name = "number " + std::to_string(i);
            create.settings.owner = "customer-" + std::to_string(engine_() % customers);
            create.digest = sha256(create.settings.name);
            add(std::move(create));
        }
        commit();
        std::ranges::sort(keys_);
    }

    // Returns the number of allowed checks.
    std::uint64_t use_all(Timestamp time) {
        std::uint64_t allowed = 0;
        std::vector<UseRow> rows;
        for (const KeyId& key : keys_) {
            UseRow& row = rows.emplace_back();
            row.key = key;
            row.secret_version = 1;
            row.first = row.last = time;
            row.count = 1 + static_cast<std::uint32_t>(engine_() % (2U << engine_() % 12));
            if (engine_() % 10 == 0) {
                row.outcome = Outcome::rate_limited;
            } else {
                row.cost = row.count * (1 + engine_() % 3);
                allowed += row.count;
            }
            if (rows.size() == 10'000 || key == keys_.back())
                add(RecordUses{{node_, 1, ++flushes_}, std::exchange(rows, {})});
        }
        return allowed;
    }

    void finish() {
        commit();
        abandon_on(log_.put({use_rows_end_row(log_.next_seq())}));
        abandon_on(found_if_none(log_, tables_, system_clock(), system_random()));
    }

private:
    void add(Command command) {
        if (builder_.bytes() > 2'000'000) commit();
        Submission submission;
        submission.command = std::move(command);
        if (!builder_.add(submission)) abandon("a command was refused");
    }

    void commit() {
        abandon_on(log_.append(builder_.batch()));
        for (const SealedEvent& sealed : builder_.events())
            tables_.apply(sealed.event, sealed.leaf);
        tables_.publish();
        builder_.clear();
    }

    EventLog& log_;
    Tables tables_;
    BatchBuilder builder_;
    std::vector<KeyId> keys_;
    std::mt19937_64 engine_{1};
    std::uint64_t node_ = 0, flushes_ = 0;
};

}}}  // namespace keyledger::tools

int main(int argc, char** argv) {
    using namespace keyledger;
    const auto number = [&](int i) {
        return static_cast<std::uint32_t>(std::strtoul(argv[i], nullptr, 10));
    };
    const bool has_customers = argc == 4 && std::string_view(argv[3]) == "customers";
    if ((argc != 5 && !has_customers) || number(2) < 100)
        abandon("usage: fill_usage DIR KEYS (FIRST_DAY DAYS | customers)");
    const MadeLedger made = make_ledger(argv[1], "bench.example/ledger");
    if (!made.root) abandon(made.problem);
    const OpenedLedger opened = open_ledger(argv[1], abandon_on);
    if (!opened.log) abandon(opened.problem);
    UsageFiller filler(*opened.log);
    unsigned long long allowed = 0;
    if (has_customers) {
        filler.create_customers(number(2));
        allowed = filler.use_all(system_clock().now());
    } else {
        filler.create_keys(number(2));
        filler.use_all(start_of_day(number(3)));
        for (DayNumber day = 1; day < number(4); ++day)
            allowed += filler.use_all(start_of_day(number(3) + day));
    }
    filler.finish();
    std::printf("%s %llu\n", std::string(made.root->token.text()).c_str(), allowed);
}

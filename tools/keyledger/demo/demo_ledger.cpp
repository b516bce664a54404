#include "tools/keyledger/demo/demo_ledger.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/version.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/demo/plan.hpp"
#include "tools/keyledger/demo/requests.hpp"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t seed = 8470;

class SetClock final : public Clock {
public:
    Timestamp now() const override { return now_; }
    void set(Timestamp now) { now_ = now; }

private:
    Timestamp now_{};
};

DemoStep of_server(Timestamp time, Command command) {
    DemoStep step{.time = time, .key = {}, .submission = {}};
    step.submission.command = std::move(command);
    return step;
}

// As if the server had run from `begin` to `now`.
DemoPlan plan(const KeyId& root, Timestamp begin, Timestamp now, OwnRun run, Dice& dice) {
    DemoPlanner planner(begin, now, dice);
    const std::string version = version_with_format(program_version(), ledger_format_newest);
    planner.add_step(
        of_server(begin, RecordStart{{.node = run.node, .boot = run.boot, .version = version}}));
    const DemoStaff staff = plan_staff(planner, root);
    plan_customers(planner, hostreach_product(), staff.backend, staff.support);
    plan_customers(planner, horneross_product(), staff.horneross_backend, staff.support);
    plan_scenes(planner, staff);
    planner.add_step(of_server(now, RecordStop{{.node = run.node, .boot = run.boot}}));
    return planner.finish();
}

// Puts the plan's steps and the uses of all keys in the order in which a server would have written
// them. Uses are counted in longer pieces the older they are, to keep the ledger small.
class Story {
public:
    Story(DemoPlan plan, Timestamp begin, Timestamp now, OwnRun run, SetClock& clock, Dice& dice)
        : plan_(std::move(plan)),
          step_(plan_.steps.begin()),
          flush_(begin),
          now_(now),
          run_(run),
          clock_(clock),
          dice_(dice) {}

    const Submission* next(const LedgerView& state) {
        while (step_ != plan_.steps.end() || flush_ <= now_) {
            const bool is_step = step_ != plan_.steps.end() && step_->time < flush_;
            clock_.set(is_step ? step_->time : flush_);
            std::vector<UseRow> rows = is_step ? uses_before(state, *step_) : all_uses(state);
            if (!rows.empty()) {
                uses_.command = RecordUses{
                    .flush = {.node = run_.node, .boot = run_.boot, .number = ++flushes_},
                    .rows = std::move(rows)};
                return &uses_;
            }
            if (is_step) return &(step_++)->submission;
            flush_ = flush_after(flush_);
        }
        return nullptr;
    }

private:
    std::vector<UseRow> all_uses(const LedgerView& state) {
        std::vector<UseRow> rows;
        for (DemoClient& client : plan_.clients) count_requests(state, client, flush_, dice_, rows);
        return rows;
    }

    // What was asked before a change is judged by the key as it was.
    std::vector<UseRow> uses_before(const LedgerView& state, const DemoStep& step) {
        std::vector<UseRow> rows;
        for (DemoClient& client : plan_.clients)
            if (client.key == step.key) count_requests(state, client, step.time, dice_, rows);
        return rows;
    }

    Timestamp flush_after(Timestamp time) const {
        if (time == now_) return now_ + 1ms;
        const Duration length = time < now_ - std::chrono::days(8) ? Duration(24h)
                                : time < now_ - 3h                 ? Duration(1h)
                                                                   : Duration(5min);
        const Duration passed = time.time_since_epoch() % length;
        return std::min(time - passed + length, now_);
    }

    DemoPlan plan_;
    std::vector<DemoStep>::iterator step_;  // the next
    Timestamp flush_;                       // the next
    const Timestamp now_;
    const OwnRun run_;
    SetClock& clock_;
    Dice& dice_;
    std::uint64_t flushes_ = 0;
    Submission uses_;
};

// Empty, or what went wrong.
std::string write_story(EventLog& log, Tables& tables, const KeyId& root, Timestamp begin,
                        Timestamp now) {
    const std::uint64_t node = *node_id(log);
    const auto boot = next_boot(log, tables, node);
    if (const auto* fault = std::get_if<LogFault>(&boot)) return fault->what;
    const OwnRun run{node, std::get<std::uint64_t>(boot)};
    tables.set_own_run(run);
    SetClock clock;
    const auto opened = StoppedNode::open(log, tables, clock, system_random());
    if (const auto* fault = std::get_if<LogFault>(&opened)) return fault->what;
    Dice dice(seed);
    Story story(plan(root, begin, now, run, dice), begin, now, run, clock, dice);
    const auto failed = std::get<std::unique_ptr<StoppedNode>>(opened)->commit_each(
        [&story](const LedgerView& state) { return story.next(state); });
    if (!failed) return {};
    if (const auto* fault = std::get_if<LogFault>(&*failed)) return fault->what;
    return "the ledger refused its sample data";
}

}  // namespace

std::string fill_demo_ledger(const std::string& data, const KeyId& root, Timestamp begin,
                             Timestamp now) {
    const OpenedLedger opened = open_ledger(data, {});
    if (!opened.log) return opened.problem;
    EventLog& log = *opened.log;
    Tables tables;
    if (const auto damage = problem_of(restore(log, tables, Rebuild::if_needed))) return *damage;
    std::string problem = write_story(log, tables, root, begin, now);
    if (!problem.empty()) return problem;
    const SigningKeyFile signer = read_signing_key_file(signing_key_path(data));
    const auto tree = stored_range(log, log.next_seq());
    if (!signer.key || !tree) return "the sample data can't be signed";
    const auto fault =
        write_checkpoint_file(checkpoint_path(data), sign_checkpoint(tree->head(), *signer.key));
    return fault ? fault->what : std::string();
}

}}  // namespace keyledger::tools

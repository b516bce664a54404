#include "replication/notices/plan_keeper.hpp"

#include "ledger/policy/recount.hpp"
#include "ledger/rules/meter_quota.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::size_t next_plans_per_command = 100;
constexpr std::size_t plan_users_scanned_max = 20'000;
// A new leader repeats the recounts of changes this recent, in case they were interrupted.
constexpr std::chrono::days recounts_resumed_for{7};

bool has_joined_since(const History& history, const KeyState& key, std::uint64_t seq) {
    if (key.seq < seq) return false;
    const auto gives_plan = [&](std::uint64_t later) {
        const std::optional<PastEvent> past = history.event(later);
        return past && !plan_given_by(past->event.body).empty();
    };
    return std::ranges::any_of(history.key_events(key.id, seq, SIZE_MAX, KeyEvents::life_cycle),
                               gives_plan);
}

}  // namespace

bool PlanKeeper::step(Timestamp now) {
    bool has_more = false;
    for (std::size_t i = 0; i < tables_.workspaces().size(); ++i) {
        const WorkspaceEntry& workspace = tables_.workspaces()[i];
        std::vector<KeyId> due = workspace.plan_counts.due(now, next_plans_per_command);
        if (!due.empty() && commit_(StartNextPlans{std::move(due)})) has_more = true;
        if (recount_plans(workspace, now)) has_more = true;
        if (settle_some(workspace, now)) has_more = true;
    }
    return has_more;
}

// The balances themselves show what is left to do, so a new leader only has to look at them once.
bool PlanKeeper::settle_some(const WorkspaceEntry& workspace, Timestamp now) {
    MeterScan& scan = meters_[workspace.number];
    if (scan.left == 0) {
        const ReadGuard reading = tables_.read();
        for (const Plan& plan : workspace.state.load()->plans.all())
            if (plan.revision > 1 && plan.seq > scan.seen_seq && plan.seq <= tables_.applied())
                scan = {plan.seq, workspace.keys.size()};
    }
    StartNextPlans command;
    std::size_t left = std::min(scan.left, workspace.keys.size());
    const std::size_t end = left - std::min(left, plan_users_scanned_max);
    KeyState key;
    for (std::int64_t meters = 0; left > end && meters < recounts_per_command_max;) {
        const ReadGuard reading = tables_.read();
        const KeyEntry& entry = *workspace.keys[--left];
        if (!entry.record().has_plan()) continue;
        // Only a key with a token has a last use.
        const KeyUse use = entry.use();
        if (use.total == 0 || (use.last_used_at && use.meters.empty())) continue;
        entry.read(key);
        const std::int64_t unsettled = std::ssize(unsettled_meters(key, use, now));
        if (unsettled > 0) command.customers.push_back(key.id);
        meters += unsettled;
    }
    if (!command.customers.empty() && !commit_(std::move(command))) return false;
    scan.left = left;
    return left > 0;
}

bool PlanKeeper::recount_plans(const WorkspaceEntry& workspace, Timestamp now) {
    const Plans plans = [&] {
        const ReadGuard reading = tables_.read();
        return workspace.state.load()->plans;
    }();
    const Timestamp oldest = now - recounts_resumed_for;
    return std::ranges::any_of(plans.all(), [&](const Plan& plan) {
        if (plan.revision == 1 || plan.changed_at < oldest || plan.seq > tables_.applied())
            return false;
        Progress& progress = plans_[{workspace.number, plan.slug}];
        if (progress.seen_seq != plan.seq) find_change(workspace, plan, oldest, progress);
        return recount_some(workspace, progress.recount) ||
               recount_some(workspace, progress.payment);
    });
}

void PlanKeeper::find_change(const WorkspaceEntry& workspace, const Plan& plan, Timestamp oldest,
                             Progress& progress) const {
    const std::uint64_t seen = std::exchange(progress.seen_seq, plan.seq);
    // The change itself has recounted a small plan. The margin is for users who have left since.
    const auto [keys, accounts, customers] = workspace.plan_counts.of(plan.slug);
    bool seeks_windows = keys + accounts > recounts_per_command_max / 2;
    bool seeks_limit = accounts > 0;
    if (!seeks_windows && !seeks_limit) return;
    const auto seqs = history_.plan_events(workspace.slug, plan.slug, plan.seq);
    for (auto seq = seqs.rbegin(); seq != seqs.rend() && *seq > seen; ++seq) {
        const std::optional<PastEvent> past = history_.event(*seq);
        const auto* set = past ? get_if<PlanSet>(&past->event.body) : nullptr;
        if (!set || past->event.envelope.time < oldest) return;
        const RecountPlanUsers command{{}, *set, *seq, past->event.envelope.time};
        if (moves_windows(*set) && std::exchange(seeks_windows, false))
            progress.recount = {.command = command};
        if (raises_limit(*set) && std::exchange(seeks_limit, false))
            progress.payment = {.command = command, .only_debtors = true};
    }
}

bool PlanKeeper::recount_some(const WorkspaceEntry& workspace, Scan& scan) {
    if (!scan.command) return false;
    RecountPlanUsers command = *scan.command;
    std::size_t place = scan.place;
    const std::size_t end = std::min(workspace.keys.size(), place + plan_users_scanned_max);
    KeyState key;
    for (; place < end && std::ssize(command.keys) < recounts_per_command_max; ++place) {
        {
            const ReadGuard reading = tables_.read();
            const KeyEntry& entry = *workspace.keys[place];
            if (!entry.record().has_plan()) continue;
            if (scan.only_debtors && entry.use().credits >= 0) continue;
            entry.read(key);
            if (scan.only_debtors && !key.is_customer()) continue;
            if (!key.is_account() && entry.use().total == 0) continue;
        }
        if (key.settings.plan == command.change.slug &&
            !has_joined_since(history_, key, command.seq))
            command.keys.push_back(key.id);
    }
    if (!command.keys.empty() && !commit_(std::move(command))) return false;
    scan.place = place;
    if (place == workspace.keys.size()) scan.command.reset();
    return true;
}

}}  // namespace keyledger::replication

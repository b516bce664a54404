#include "replication/notices/unused_key_finder.hpp"

#include "projections/history/limited_checks.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/notice_rows.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

constexpr Duration unused_walk_every = std::chrono::hours(1);
constexpr Duration believable_jump_max = std::chrono::days(2);
constexpr std::size_t walked_keys_per_step = 4096, gaps_per_step = 256;
constexpr std::size_t account_starts_max = 100'000;
constexpr std::size_t without_limit = std::numeric_limits<std::size_t>::max();

// Whether the key may have been unusable until this event.
bool is_fresh_start(const Event& event) {
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (!changed) return holds_alternative<KeyResumed>(event.body);
    const StatedSettings& before = changed->before;
    const Timestamp time = event.envelope.time;
    return before.account || before.not_before || (before.expires_at && *before.expires_at <= time);
}

}  // namespace

bool UnusedKeyFinder::step(Timestamp now) {
    if (now - std::exchange(now_, now) > believable_jump_max) steady_since_ = now;
    for (; status_ && next_workspace_ < tables_.workspaces().size(); ++next_workspace_) {
        const WorkspaceEntry& workspace = tables_.workspaces()[next_workspace_];
        // Read first, so that `decide` notices every change that this step may have missed.
        const std::uint64_t newest = tables_.applied();
        Watch* const watch = watch_of(workspace);
        if (watch && !walk_ && begin_walk(workspace.slug, *watch)) return true;
        if (watch && walk_ && walk_->next_key < workspace.keys.size())
            return !read_gaps(newest) || walk_on(workspace, *watch, newest);
        walk_.reset();
        account_starts_.clear();
    }
    next_workspace_ = 0;
    return false;
}

UnusedKeyFinder::Watch* UnusedKeyFinder::watch_of(const WorkspaceEntry& workspace) {
    const ReadGuard reading = tables_.read();
    const WorkspaceState& state = *workspace.state.load();
    const std::optional<Duration>& period = state.document.suspend_unused_after;
    if (!period) return nullptr;
    Watch& watch = watches_[workspace.slug];
    if (watch.read_seq == state.seq) return &watch;
    const std::string prefix = workspace_prefix(workspace.slug);
    const auto find_setting = [&](std::string_view row_key, std::string_view) {
        const std::uint64_t seq = load_u64(row_key.substr(prefix.size()));
        if (seq <= watch.read_seq) return false;
        const std::optional<Event> event = read_event(seq);
        const auto* changed = event ? get_if<WorkspaceChanged>(&event->body) : nullptr;
        if (changed && changed->before.suspend_unused_after != changed->after.suspend_unused_after)
            watch.setting_seq = seq;
        return watch.setting_seq != seq;
    };
    history_.log().rows_backward(Family::access, prefix, workspace_prefix_end(workspace.slug),
                                 find_setting);
    watch.period = *period;
    watch.read_seq = state.seq;
    watch.next_walk = now_;
    return &watch;
}

bool UnusedKeyFinder::begin_walk(const std::string& slug, Watch& watch) {
    const bool is_time = now_ >= watch.next_walk;
    if (!is_time && !watch.awaited) return false;
    const RecordedUntil recorded = hooks_.recorded(slug);
    if (watch.awaited && recorded.time < *watch.awaited) {
        if (!is_time) return false;
        hooks_.held(slug, recorded.slowest);
    }
    watch.awaited.reset();
    watch.next_walk = now_ + unused_walk_every;
    walk_ = Walk{.recorded_until = recorded.time};
    return true;
}

// Returns whether all gaps up to `newest` are known now.
bool UnusedKeyFinder::read_gaps(std::uint64_t newest) {
    IndexCursor gaps(tables_.event_index());
    gaps.add({.events = class_of(UsageGap{})});
    for (std::size_t read = 0; read < gaps_per_step && next_gap_seq_ <= newest; ++read) {
        const std::optional<std::uint64_t> seq = gaps.first_in({next_gap_seq_, newest + 1});
        next_gap_seq_ = seq.value_or(newest) + 1;
        const std::optional<Event> event = seq ? read_event(*seq) : std::nullopt;
        if (const auto* gap = event ? get_if<UsageGap>(&event->body) : nullptr) take_gap(*gap);
    }
    return next_gap_seq_ > newest;
}

// Any key that the node could check may have been used in the gap's last moment.
void UnusedKeyFinder::take_gap(const UsageGap& gap) {
    const std::shared_ptr<const Edges> edges = tables_.edges();
    const EdgeRun* const run = edges->find_run({gap.node, gap.boot});
    const EdgeGroup* const group = run ? edges->find_group(run->group) : nullptr;
    // The tables don't record which workspaces a group loses after a run has stopped.
    if (!group || run->state == EdgeRunState::stopped) {
        gap_end_ = std::max(gap_end_, gap.until);
        return;
    }
    for (const auto* slugs : {&group->workspaces, &run->former_workspaces})
        for (const std::string& slug : *slugs)
            edge_gap_ends_[slug] = std::max(edge_gap_ends_[slug], gap.until);
}

bool UnusedKeyFinder::walk_on(const WorkspaceEntry& workspace, Watch& watch, std::uint64_t newest) {
    const Timestamp latest =
        now_ - watch.period + lead_time(UnusedStep::first_warning, watch.period);
    walk_->gap_end = std::max(gap_end_, edge_gap_ends_[workspace.slug]);
    std::map<UnusedStep, std::vector<UnusedKey>> due;
    std::size_t place = walk_->next_key;
    const std::size_t end = std::min(workspace.keys.size(), place + walked_keys_per_step);
    for (std::size_t found = 0; place < end && found < due_keys_per_step; ++place) {
        const ReadGuard reading = tables_.read();
        const KeyEntry& entry = *workspace.keys[place];
        const std::optional<Timestamp> since = unused_since(entry, latest);
        if (!since) continue;
        const UnusedKey key{entry.id, *since};
        if (const std::optional<UnusedStep> next = due_step(key, watch)) {
            due[*next].push_back(key);
            ++found;
        }
    }
    for (auto& [next, keys] : due)
        if (!status_ || !hooks_.commit({workspace.slug, next, std::move(keys), newest}))
            return false;
    walk_->next_key = place;
    return true;
}

std::optional<Timestamp> UnusedKeyFinder::unused_since(const KeyEntry& entry, Timestamp latest) {
    const KeyUse use = entry.use();
    Timestamp since{};
    // The cheapest tests come first, so that keys in use cause no reads of the disk.
    const auto is_recent = [&](std::optional<Timestamp> time) {
        since = std::max(since, time.value_or(since));
        return since > latest;
    };
    if (is_recent(use.last_used_at)) return {};
    entry.read(key_);
    if (!key_.has_token() || status_of(key_, now_) != KeyStatus::active) return {};
    if (is_recent(key_.created_at) || is_recent(key_.settings.not_before) ||
        is_recent(token_rotated_at(key_)))
        return {};
    if (const auto& id = key_.settings.account) {
        tables_.find_key(*id)->read(account_);
        if (status_of(account_, now_) != KeyStatus::active) return {};
        if (account_starts_.size() >= account_starts_max) account_starts_.clear();
        const auto [start, is_new] = account_starts_.try_emplace(account_.seq);
        if (is_new) start->second = last_fresh_start(account_);
        if (is_recent(start->second)) return {};
    }
    if (is_recent(last_fresh_start(key_))) return {};
    // Warnings are matched by this time, so it must stay the same once retention leaves only days.
    const Timestamp tomorrow = now_ + std::chrono::days(1);
    if (use.total > 0 && is_recent(end_of_limited_day(history_, key_.id, since, tomorrow)))
        return {};
    return since;
}

Timestamp UnusedKeyFinder::last_fresh_start(const KeyState& key) {
    if (key.seq == key.created_seq) return {};
    const std::vector<std::uint64_t> seqs =
        history_.key_events(key.id, key.created_seq + 1, without_limit, KeyEvents::life_cycle);
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq)
        if (const std::optional<Event> event = read_event(*seq); event && is_fresh_start(*event))
            return event->envelope.time;
    return {};
}

std::optional<UnusedStep> UnusedKeyFinder::due_step(const UnusedKey& key, Watch& watch) const {
    const std::optional<NoticeSubject> warned =
        announced(history_.log(), {NoticeType::unused, key.key, {}}, watch.setting_seq);
    if (!warned || warned->unused_since() != key.since) return UnusedStep::first_warning;
    const Duration last_lead = lead_time(UnusedStep::last_warning, watch.period);
    if (!warned->is_last_warning()) {
        if (now_ < warned->moment - last_lead) return {};
        return UnusedStep::last_warning;
    }
    // A use in answer to the warning may be lost in a gap, so the holder gets another chance.
    // Waiting until the warning has run out keeps a series of crashes from flooding the receivers.
    if (now_ >= warned->moment && walk_->gap_end >= warned->moment - last_lead)
        return UnusedStep::last_warning;
    // The warning's time may have passed in an outage. Waiting only half of it again lets a server
    // that restarts every night still suspend keys.
    const Timestamp due = std::max(warned->moment, steady_since_ + last_lead / 2);
    if (now_ < due) return {};
    if (walk_->recorded_until >= due) return UnusedStep::suspension;
    watch.awaited = std::max(watch.awaited.value_or(due), due);
    return {};
}

std::optional<Event> UnusedKeyFinder::read_event(std::uint64_t seq) {
    if (std::optional<PastEvent> past = history_.event(seq)) return std::move(past->event);
    status_ = LogFault{"event seq=" + std::to_string(seq) + " can't be read back"};
    return {};
}

}}  // namespace keyledger::replication

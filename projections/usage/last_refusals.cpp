#include "projections/usage/last_refusals.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/history/history.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {

namespace {

constexpr std::int64_t packed_outcomes = 256;
constexpr std::size_t keys_recalled_per_step = 64;

// The start of the key's newest minute with refusals, and their most frequent outcome.
std::optional<LastRefusal> last_refused_minute(const EventLog& log, const KeyId& key,
                                               Timestamp used, Timestamp since, Timestamp now) {
    constexpr BucketWidth width = BucketWidth::minute;
    std::optional<LastRefusal> found;
    const auto look_at = [&](std::string_view row_key, std::string_view value) {
        const std::optional<UsageRowKey> row = parse_usage_row_key(row_key);
        const std::optional<UsageCounts> counts = decode_usage_counts(value);
        if (!row || !counts) return true;
        const auto& all = counts->by_outcome;
        const auto* most = std::max_element(all.begin() + 1, all.end());
        if (*most == 0) return true;
        found = LastRefusal{.at = row->start, .outcome = static_cast<Outcome>(most - all.begin())};
        // If none was allowed, a last use in this minute was a denial by a limit.
        if (all.front() == 0 && bucket_start(used, width) == row->start) found->at = used;
        return false;
    };
    log.rows_backward(Family::usage, usage_row_key(key, width, bucket_start(since, width)),
                      usage_row_key(key, width, now + length_of(width)), look_at);
    return found;
}

}  // namespace

void LastRefusals::note(std::size_t workspace, const LastRefusal& refusal) {
    std::vector<std::int64_t>& packed = workspaces_[workspace].packed;
    if (packed.size() <= refusal.place) packed.resize(std::size_t{refusal.place} + 1);
    const std::int64_t value = refusal.at.time_since_epoch().count() * packed_outcomes +
                               static_cast<std::int64_t>(refusal.outcome);
    packed[refusal.place] = std::max(packed[refusal.place], value);
}

bool LastRefusals::has_recalled(const WorkspaceEntry& workspace) {
    return workspaces_[workspace.number].recalled >=
           std::min(workspace.keys.size(), keys_at_start_);
}

bool LastRefusals::recall_on(const WorkspaceEntry& workspace, const DailySums& sums,
                             Timestamp now) {
    // Uses move from the tail to the rows, so reading them in this order misses none.
    if (!std::exchange(has_tail_, true)) recall_tail();
    OfWorkspace& known = workspaces_[workspace.number];
    std::uint32_t& place = known.recalled;
    const UsagePage first{.workspace = static_cast<std::uint32_t>(workspace.number),
                          .block = place / keys_per_usage_page,
                          .day = day_number_of(now - health_period)};
    std::vector<UsageSums> page(keys_per_usage_page);
    if (!sums.read(first, day_number_of(now) + 1, page)) return false;
    const std::size_t end = std::min(workspace.keys.size(), (first.block + 1) * page.size());
    for (std::size_t read = 0; place < end && read < keys_recalled_per_step; ++place) {
        const bool is_noted = place < known.packed.size() && known.packed[place] != 0;
        if (is_noted || page[place % keys_per_usage_page].denied == 0) continue;
        give_way();
        const ReadWatch reads;
        recall_key(workspace, place, now);
        if (reads.has_failed()) return false;
        ++read;
    }
    return true;
}

void LastRefusals::recall_tail() {
    for (const auto& block : tables_.use_tail().blocks()) {
        give_way();
        const ReadGuard reading = tables_.read();
        for (const RecordedUse& use : block->uses) {
            if (use.outcome == Outcome::valid || use.count == 0) continue;
            if (const auto found = places_.find(use.key))
                note(found->key->workspace.number, {use.last, found->place, use.outcome});
        }
    }
}

void LastRefusals::recall_key(const WorkspaceEntry& workspace, std::uint32_t place, Timestamp now) {
    const KeyId& key = workspace.keys[place]->id;
    const KeyUse use = present_key(tables_, key).use;
    const Timestamp used = use.last_used_at.value_or(Timestamp{});
    const Timestamp since = std::clamp(used, now - health_period, now - rate_refusal_lasts);
    const std::optional<LastRefusal> minute = last_refused_minute(log_, key, used, since, now);
    if (!minute) return;
    note(workspace.number, {minute->at, place, minute->outcome});
    if (minute->at != used && minute->at != bucket_start(used, BucketWidth::minute)) return;
    // The key was also used in that minute, and only the event says what came last.
    const std::optional<Event> event = read_impersonal_event(log_, use.last_seq);
    if (!event) return;
    for (const UseRow& row : rows_of(*event))
        if (row.key == key && row.outcome != Outcome::valid)
            note(workspace.number, {row.last, place, row.outcome});
}

std::vector<LastRefusal> LastRefusals::recent(const WorkspaceEntry& workspace, Timestamp now) {
    const std::vector<std::int64_t>& packed = workspaces_[workspace.number].packed;
    const std::int64_t oldest = (now - health_period).time_since_epoch().count() * packed_outcomes;
    std::vector<LastRefusal> found;
    for (std::uint32_t place = 0; place < packed.size(); ++place) {
        if (packed[place] <= oldest) continue;
        found.push_back({Timestamp(Duration(packed[place] / packed_outcomes)), place,
                         static_cast<Outcome>(packed[place] % packed_outcomes)});
    }
    return found;
}

}}  // namespace keyledger::projections

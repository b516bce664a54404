#include "tools/keyledger/offline/older_cells.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/bytes.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string_view>

namespace keyledger { inline namespace tools {
namespace {

// A spreadsheet may have saved it with a space.
std::optional<Timestamp> time_in_cell(const ReportCells& row, const std::string& name) {
    std::string text = cell_at(row, name);
    std::ranges::replace(text, ' ', 'T');
    return parse_rfc3339(text);
}

// The newest summary before `end` that names the key.
std::optional<PastEvent> newest_summary_of(const History& history, const KeyId& key,
                                           std::uint64_t end) {
    std::optional<PastEvent> found;
    history.log().rows_backward(Family::history, summary_row_key(key, 0), summary_row_key(key, end),
                                [&](std::string_view row_key, std::string_view) {
                                    row_key.remove_prefix(row_key.size() - u64_bytes);
                                    found = history.event(load_u64(row_key));
                                    return false;
                                });
    return found;
}

// Among the events before `end`. The summaries of those versions state this time too, and are all
// that is left of removed checks.
std::optional<Timestamp> last_allowed_check(const History& history, const KeyId& key,
                                            std::uint64_t end) {
    constexpr std::size_t events_per_page = 64;
    std::optional<Timestamp> last;
    const std::optional<PastEvent> stated = newest_summary_of(history, key, end);
    if (const auto* summary = stated ? get_if<UsageSummarized>(&stated->event.body) : nullptr) {
        const auto row = std::ranges::find(summary->rows, key, &StatedUse::key);
        if (row != summary->rows.end()) last = row->use.last_used_at;
    }
    for (;;) {
        const auto seqs =
            history.newest_key_events(key, end, events_per_page, KeyEvents::with_uses);
        for (const std::uint64_t seq : std::views::reverse(seqs)) {
            const std::optional<PastEvent> past = history.event(seq);
            if (!past) continue;
            if (past->event.envelope.time < last) return last;
            if (const auto* used = get_if<KeysUsed>(&past->event.body)) {
                for (const UseRow& row : used->rows)
                    if (row.key == key && row.is_valid_check() && last < row.last) last = row.last;
            }
        }
        if (seqs.size() < events_per_page) return last;
        end = seqs.front();
    }
}

// They left out the refusals in a revocation's own millisecond.
bool lacks_tied_refusals(const ReportCells& saved, const ReportCells& right,
                         const std::string& name) {
    if (name == "refusedAtLeast" &&
        decimal_number(cell_at(saved, name)) < decimal_number(cell_at(right, name)))
        return true;
    constexpr auto following = std::to_array<std::string_view>(
        {"refusedAfter", "firstRefusedAt", "lastRefusedAt", "firstRefusalMs", "refusedAtLeast",
         "acceptedAtLeast", "unknown"});
    return cell_at(right, "firstRefusalMs") == "0" && std::ranges::count(following, name) > 0;
}

}  // namespace

bool has_older_meaning(const History& history, const ReportCells& head, const ReportCells& saved,
                       const ReportCells& right, const std::string& name) {
    if (lacks_tied_refusals(saved, right, name)) return true;
    // They didn't count a denial by a limit as a use. The other cells follow from the last use.
    if (name != "lastUsedAt" && name != "idleSince" && name != "idleDays" && name != "unknown")
        return false;
    const std::optional<Timestamp> used = time_in_cell(saved, "lastUsedAt");
    const auto key = parse_key_id(cell_at(right, right.contains("keyId") ? "keyId" : "id"));
    const auto seq = decimal_number(cell_at(head, "asOf.seq"));
    const auto as_of = time_in_cell(head, "asOf.time");
    if (!key || !seq || !as_of || used >= time_in_cell(right, "lastUsedAt") ||
        used != last_allowed_check(history, *key, *seq + 1))
        return false;
    if (name == "lastUsedAt") return used || cell_at(saved, name).empty();
    if (name == "unknown") return true;
    const auto idle_since = std::max(used, time_in_cell(right, "createdAt"));
    if (name == "idleSince") return time_in_cell(saved, name) == idle_since;
    const auto days = std::chrono::floor<std::chrono::days>(*as_of - idle_since.value_or(*as_of));
    return cell_at(saved, name) == std::to_string(days.count());
}

}}  // namespace keyledger::tools

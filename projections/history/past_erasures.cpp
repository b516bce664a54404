#include "projections/history/past_erasures.hpp"

#include "ledger/base/text.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/stored/personal.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <set>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t erasures_at_once = 100;

std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

// The events from `from` on are block records with two events each, revocations, and then other
// changes, such as the closing of customers. Thousands of customers' keys may be revoked, so this
// reads inwards from both ends.
std::size_t count_revoked_keys(const History& history, std::uint64_t from, std::uint64_t until) {
    for (; from + 1 < until; from += 2) {
        const std::optional<PastEvent> read = history.event(from);
        if (!read || !holds_alternative<KeyCreated>(read->event.body)) break;
    }
    std::size_t count = until - from;
    while (until > from) {
        const std::optional<PastEvent> read = history.event(--until);
        if (!read || !holds_alternative<KeyRevoked>(read->event.body))
            --count;
        else if (read->event.envelope.workspace != system_slug)
            break;
    }
    return count;
}

}  // namespace

std::optional<PastErasure> erasure_at(const History& history, std::uint64_t seq) {
    std::optional<PastErasure> erasure;
    std::uint64_t end = seq + 1;
    for (std::uint64_t at = seq; at < end; ++at) {
        const std::optional<PastEvent> read = history.event(at);
        const auto* erased = read ? get_if<ValuesErased>(&read->event.body) : nullptr;
        if (!erased) break;
        if (!erasure) {
            // A later part of another one.
            if (read->event.envelope.command_events == 0) return {};
            end = seq + read->event.envelope.command_events;
            erasure.emplace().seq = seq;
            erasure->time = read->event.envelope.time;
        }
        erasure->last = at;
        erasure->times.insert(erasure->times.end(), erased->keys.begin(), erased->keys.end());
        erasure->values.insert(erasure->values.end(), erased->values.begin(), erased->values.end());
    }
    if (erasure) erasure->revoked = count_revoked_keys(history, erasure->last + 1, end);
    return erasure;
}

std::vector<PastErasure> erasures_of(const History& history, std::uint64_t from,
                                     std::size_t limit) {
    std::vector<PastErasure> found;
    while (found.size() < limit) {
        const auto seqs = erasures_from(history.log(), from, 1);
        if (seqs.empty()) break;
        from = seqs.front() + 1;
        std::optional<PastErasure> erasure = erasure_at(history, seqs.front());
        if (!erasure) continue;
        from = erasure->last + 1;
        found.push_back(std::move(*erasure));
    }
    return found;
}

std::string erasure_list(const History& history) {
    const std::optional<PastEvent> first = history.event(0);
    std::string list(erasure_list_head);
    if (first) list += ledger::to_text(first->event.envelope.id);
    list += '\n';
    for (std::uint64_t from = 0;;) {
        const std::vector<PastErasure> some = erasures_of(history, from, erasures_at_once);
        for (const PastErasure& erasure : some) {
            for (const ErasedKey& time : erasure.times)
                append_all(list, Digits(erasure.seq), " ", to_text(time.key), " ",
                           Digits(time.from), " ", Digits(time.until), "\n");
            for (const ErasedValue& value : erasure.values)
                append_all(list, Digits(erasure.seq), " ", personal_name(value.ordinal), " ",
                           Digits(value.seq), " ", Digits(value.row), " ", to_rfc3339(value.time),
                           "\n");
            from = erasure.last + 1;
        }
        if (some.size() < erasures_at_once) break;
    }
    append_all(list, erasure_list_end, "\n");
    return list;
}

std::string merged_erasure_list(const std::string& list, std::string_view saved) {
    std::string_view rest = list;
    if (take_line(rest) != take_line(saved)) return list;
    std::set<std::string_view> known;
    while (!rest.empty()) known.insert(take_line(rest));
    std::string missing;
    while (!saved.empty())
        if (const auto line = take_line(saved); known.insert(line).second)
            append_all(missing, line, "\n");
    return std::string(list).insert(list.rfind(erasure_list_end), missing);
}

}}  // namespace keyledger::projections

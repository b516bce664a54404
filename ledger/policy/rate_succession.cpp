#include "ledger/policy/rate_succession.hpp"

#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Keys that have replaced each other in the current window.
struct KeyLine {
    const KeyState* newest = nullptr;
    std::uint32_t places = 0;
};

// Which key replaced which is not stored. It follows from their order, so every call agrees on it.
std::uint32_t places_to_continue(const Circumstances& given, std::span<const KeyState> owned,
                                 const KeyState& key, const RateLimit& rate) {
    const Timestamp start = window_end(given.now, rate.window) - rate.window;
    std::vector<KeyLine> lines;
    const auto line_before = [&](const KeyState& next) {
        return std::ranges::find_if(
            lines, [&](const KeyLine& line) { return has_ended_before(*line.newest, next); });
    };
    for (const KeyState& other : owned) {
        const RateLimit* its =
            end_of(other) < start ? nullptr : terms_of(given.state, other).rate();
        if (!its || its->window != rate.window) continue;
        if (*its != rate && other.environment != key.environment) continue;
        std::uint32_t places = given.state.rate_taken({other.id}, rate, given.now);
        const auto line = other.created_at < start ? lines.end() : line_before(other);
        if (line != lines.end()) {
            places = std::max(places, line->places);  // other nodes report a moment later
            lines.erase(line);
        }
        if (has_ended(other, given.now)) lines.push_back({&other, places});
    }
    return lines.empty() ? 0 : lines.front().places;
}

// Takes `places` in the rate window of the new key, without counting any usage.
void open_rate_window(const Circumstances& given, const KeyId& id, std::uint32_t places,
                      std::vector<Draft>& events) {
    if (places == 0) return;
    UseRow row = opening_row(given, id, events.size() - 1);
    row.spent = places;
    events.push_back(on_uses_stream(system_slug, KeysUsed{{}, {std::move(row)}}));
    events.back().reason = "continues the rate window of an earlier key";
}

}  // namespace

void continue_rate_window(const Circumstances& given, std::span<const KeyState> owned,
                          std::vector<Draft>& events) {
    const KeyState key = key_created_by(given, events.front());
    const RateLimit* rate = terms_of(given.state, key).rate();
    const KeyState* account = account_of(given.state, key);
    if (!rate || (account && is_within(account->rate_limit(), std::optional(*rate)))) return;
    const std::uint32_t places = places_to_continue(given, owned, key, *rate);
    open_rate_window(given, key.id, places, events);
    // A light edge allows its share of a new key's limit without asking for the count.
    if (places < rate->limit || given.state.edges().running.empty()) return;
    StatedSettings& settings = get<KeyCreated>(events.front().body).settings;
    const Timestamp next_window = std::min(window_end(given.now, rate->window), end_of(key));
    settings.not_before = std::max(settings.not_before, std::optional(next_window));
}

}}  // namespace keyledger::ledger

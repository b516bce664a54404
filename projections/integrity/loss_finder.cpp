#include "projections/integrity/loss_finder.hpp"

#include "ledger/rules/event.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace projections {

bool rotation_shows_loss(std::string_view before, std::string_view after,
                         std::string_view request_id) {
    const auto origin = [](std::string_view key) { return key.substr(0, key.find('+')); };
    return request_id != nothing_lost_request_id &&
           (before == after || origin(before) != origin(after));
}

bool is_written_by_restores(std::string_view type, std::string_view request_id) {
    if (type == "FormatRaised") return request_id == old_format_request_id;
    constexpr std::array<std::string_view, 6> types{"NodeAdded",      "NodeRemoved",  "UsageGap",
                                                    "DetailsRemoved", "ValuesErased", "WebhookSet"};
    return std::ranges::count(types, type) > 0;
}

void LossFinder::add(const Event& event) {
    const Envelope& envelope = event.envelope;
    const auto* const rotated = get_if<LogKeyRotated>(&event.body);
    if (const auto record = lost_history_in(event)) {
        // The record replaces what the LogKeyRotated of the same restore showed.
        if (!found_.empty() && found_.back().until == Timestamp::max() &&
            found_.back().seq >= record->kept && found_.back().from < record->until)
            found_.pop_back();
        found_.push_back(*record);
        awaits_start_ = true;
    } else if (rotated && !awaits_start_ &&
               rotation_shows_loss(rotated->before, rotated->after, envelope.request_id)) {
        found_.push_back(
            {.kept = kept_, .from = kept_time_, .until = Timestamp::max(), .seq = envelope.seq});
        awaits_start_ = true;
    } else if (holds_alternative<LedgerStarted>(event.body)) {
        awaits_start_ = false;
    }
    if (!is_written_by_restores(type_name(event.body), envelope.request_id))
        skip(envelope.seq, envelope.time);
}

}}  // namespace keyledger::projections

#include "ledger/rules/lost_history.hpp"

#include "ledger/rules/event.hpp"

#include <charconv>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

// Returns the numbers in "CAUSE:1:2:3", or none if the ID has any other form.
std::vector<std::uint64_t> numbers_after_cause(std::string_view id, LossCause cause) {
    if (!id.starts_with(to_text(cause))) return {};
    std::vector<std::uint64_t> numbers;
    const char* const end = id.data() + id.size();
    for (const char* at = id.data() + to_text(cause).size(); at != end;) {
        const auto [stop, error] = std::from_chars(at + 1, end, numbers.emplace_back());
        if (*at != ':' || error != std::errc()) return {};
        at = stop;
    }
    return numbers;
}

}  // namespace

std::string_view to_text(LossCause cause) {
    return cause == LossCause::restore ? "restore" : "recovery";
}

std::string lost_history_request_id(const LostHistory& lost) {
    std::string id = std::string(to_text(lost.cause)) + ':' + std::to_string(lost.kept);
    if (lost.cause == LossCause::restore)
        id += ':' + std::to_string(lost.backup_made.time_since_epoch().count()) + ':' +
              std::to_string(lost.backup_size);
    return id;
}

std::optional<LostHistory> lost_history_in(const Event& event) {
    constexpr std::uint64_t year_10000_ms = 253'402'300'800'000;  // RFC 3339 ends here
    const auto* gap = get_if<UsageGap>(&event.body);
    if (!gap || gap->node != 0) return {};
    LostHistory lost{.cause = LossCause::recovery,
                     .kept = event.envelope.seq,
                     .from = gap->from,
                     .until = gap->until,
                     .seq = event.envelope.seq};
    const auto recovered = numbers_after_cause(event.envelope.request_id, LossCause::recovery);
    if (recovered.size() == 1) lost.kept = recovered[0];
    const auto restored = numbers_after_cause(event.envelope.request_id, LossCause::restore);
    if (restored.size() == 3 && restored[1] < year_10000_ms) {
        lost.cause = LossCause::restore;
        lost.kept = restored[0];
        lost.backup_made = Timestamp(Duration(static_cast<Duration::rep>(restored[1])));
        lost.backup_size = restored[2];
    }
    return lost;
}

std::string to_text(const LostHistory& lost) {
    std::string text = "event " + std::to_string(lost.seq);
    if (lost.until == Timestamp::max()) {
        return text + " shows a restore or recovery that has no record of its own; anything from " +
               to_rfc3339(lost.from) + " to the next start may be missing";
    }
    text += " records a ";
    text += to_text(lost.cause);
    if (lost.cause == LossCause::restore)
        text += " from the backup of " + to_rfc3339(lost.backup_made);
    return text + ", which kept " + std::to_string(lost.kept) + " events; anything from " +
           to_rfc3339(lost.from) + " to " + to_rfc3339(lost.until) + " may be missing";
}

}}  // namespace keyledger::ledger

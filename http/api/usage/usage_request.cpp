#include "http/api/usage/usage_request.hpp"

#include "ledger/base/unicode.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// A distance of whole days, such as -7d, means the start of that day.
std::optional<Timestamp> read_period_end(QueryReader& query, std::string_view name, Timestamp now,
                                         TimeRole role) {
    constexpr DayNumber last_writable_day = 2'932'896;  // 9999-12-31
    const std::optional<Timestamp> time = query.time(name, now, role);
    if (!time) return {};
    const bool is_days_away = (*time - now) % std::chrono::days(1) == Duration{} &&
                              !parse_rfc3339(query.text(name, query_word_bytes_max).value_or(""));
    return std::clamp(is_days_away ? start_of_day(day_number_of(*time)) : *time, Timestamp{},
                      start_of_day(last_writable_day));
}

UsagePeriod read_usage_period(QueryReader& query, Timestamp now) {
    constexpr DayNumber days_by_default = 7;
    UsagePeriod period;
    period.until = read_period_end(query, "until", now, TimeRole::range_end)
                       .value_or(start_of_day(day_number_of(now) + 1));
    const DayNumber end = period.days().until;
    period.since = read_period_end(query, "since", now, TimeRole::past)
                       .value_or(start_of_day(end - std::min(end, days_by_default)));
    if (period.is_empty()) query.add_fault("since", FieldProblem::empty_period);
    return period;
}

// The ID of a plain key would pass for a period without usage, and nobody would be billed.
Result<void, Rejection> check_usage_selection(const Tables& tables,
                                              const UsageSelection& selection) {
    const ReadGuard reading = tables.read();
    if (!selection.account) return {};
    const KeyEntry* account = tables.find_key(*selection.account);
    if (account && &account->workspace == selection.workspace && account->record().is_account())
        return {};
    return Rejection{Refusal::unknown_account};
}

std::shared_ptr<PeriodMargins> round_usage_periods(const Tables& tables, UsageRequest& request) {
    const Timestamp details_since = tables.retention()->removal(Details::uses).before;
    std::vector<UsagePeriod> periods;
    const auto round = [&](UsagePeriod& period) {
        periods.push_back(period.as_known(details_since));
        request.is_rounded |= std::exchange(period, periods.back()) != periods.back();
    };
    round(request.selection.period);
    if (request.previous) round(*request.previous);
    return std::make_shared<PeriodMargins>(*request.selection.workspace, periods);
}

}  // namespace

UsageSelection read_usage_selection(QueryReader& query, const WorkspaceEntry& workspace,
                                    Timestamp now) {
    constexpr std::size_t characters_max = 256;
    UsageSelection selection{.workspace = &workspace, .period = read_usage_period(query, now)};
    selection.by =
        static_cast<UsageSubject>(query.word("by", {"key", "owner", "account"}).value_or(0));
    selection.only_excess = query.word("units", {"all", "excess"}) == 1U;
    selection.environment = query.text("environment", characters_max);
    if (const auto owner = query.text("owner", characters_max)) selection.owner = tidied(*owner);
    const auto read_id = [&](std::string_view name, std::string_view text) {
        const std::optional<KeyId> id = parse_key_id(text);
        if (!id) query.add_fault(name, FieldProblem::not_a_key_id);
        return id.value_or(KeyId{});
    };
    if (const auto account = query.text("account", characters_max))
        selection.account = read_id("account", *account);
    if (query.has("keys")) {
        std::vector<KeyId>& keys = selection.keys.emplace();
        for (const std::string& text : query.list("keys")) keys.push_back(read_id("keys", text));
        std::ranges::sort(keys);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    }
    return selection;
}

boost::asio::awaitable<UsageIndex*> current_usage_index(AdminDoor& door) {
    UsageIndex* const index = door.history().usage_index();
    auto reading = UsageIndex::Reading::unavailable;
    std::size_t steps_left = UsageIndex::request_steps_max;
    const auto read_on = [&] {
        if (!index) return false;
        reading = index->read_on();
        return reading == UsageIndex::Reading::unfinished && --steps_left > 0;
    };
    co_await door.history_thread().run(read_on);
    co_return reading == UsageIndex::Reading::complete ? index : nullptr;
}

boost::asio::awaitable<std::optional<Handled>> prepare_usage(AdminDoor& door,
                                                             UsageRequest& request) {
    request.index = co_await current_usage_index(door);
    if (!request.index) co_return Handled(ApiError::unavailable);
    const std::shared_ptr<PeriodMargins> margins = round_usage_periods(door.tables(), request);
    UsageSelection& selection = request.selection;
    std::optional<Handled> error;
    const auto go_on = [&] {
        if (!std::exchange(selection.margins, margins)) {
            selection.seq = request.index->end();
            if (const auto known = check_usage_selection(door.tables(), selection); !known) {
                error = known.error();
                return false;
            }
        }
        const UsageIndex::Reading reading = request.index->read_margins(*margins);
        if (reading == UsageIndex::Reading::unavailable) error = ApiError::unavailable;
        return reading == UsageIndex::Reading::unfinished;
    };
    co_await door.history_thread().run(go_on);
    co_return error;
}

UsageSelection for_period(UsageSelection selection, UsagePeriod period) {
    selection.period = period;
    return selection;
}

std::string_view subject_member(UsageSubject by) {
    return std::array{"keyId", "owner", "account"}.at(static_cast<std::size_t>(by));
}

std::optional<std::string> subject_text(UsageIndex& index, const UsageSelection& selection,
                                        std::uint32_t place) {
    if (selection.by == UsageSubject::owner) return index.owner_of(selection, place);
    return to_text(selection.workspace->keys[place]->id);
}

void write_usage_sums(JsonWriter& writer, const UsageSums& sums) {
    writer.field("allowed", sums.allowed).field("denied", sums.denied);
    writer.field("cost", sums.signed_cost());
}

void write_usage_period(JsonWriter& writer, const UsageRequest& request) {
    const UsagePeriod& period = request.selection.period;
    writer.field("since", period.since).field("until", period.until);
    if (request.is_rounded) writer.field("rounded", true);
}

}}  // namespace keyledger::http

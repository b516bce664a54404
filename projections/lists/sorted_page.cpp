#include "projections/lists/sorted_page.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>
#include <functional>

namespace keyledger { inline namespace projections {

namespace {

constexpr std::size_t ranked_name_bytes = 256;  // keeps a cursor short

std::int64_t ranked_share(const std::optional<QuotaShare>& share) {
    return share ? static_cast<std::int64_t>(share->fullness(1'000'000'000)) : -1;
}

KeyRank rank_in_list(const ListedKey& key, KeySorting::By by, Timestamp now) {
    const KeySettings& settings = key.state.settings;
    KeyRank rank{.place = key.place};
    switch (by) {
        case KeySorting::By::creation:
            break;
        case KeySorting::By::name:
            rank.text = folded_without_marks(settings.name);
            if (rank.text.size() > ranked_name_bytes) rank.text.resize(ranked_name_bytes);
            break;
        case KeySorting::By::last_use:
            rank.number = listed_last_use(key.state, key.use)
                              .value_or(Timestamp::min())
                              .time_since_epoch()
                              .count();
            break;
        case KeySorting::By::expiry:
            rank.number = settings.expires_at.value_or(Timestamp::max()).time_since_epoch().count();
            break;
        case KeySorting::By::quota:
            rank.number = ranked_share(fullest_share_of(key.state, key.use, now));
            break;
    }
    return rank;
}

std::string rank_cursor_head(KeySorting sorting) {
    return {sorting.descends ? '-' : '+', static_cast<char>(sorting.by)};
}

}  // namespace

void fields(auto& io, MaybeConst<KeyRank> auto& rank) {
    io(rank.number, rank.place);
    io.rest(rank.text);
}

std::string rank_cursor(KeySorting sorting, const KeyRank& rank) {
    return to_base64url(rank_cursor_head(sorting) + encode_fields(rank, fixed_integers));
}

std::optional<KeyRank> parse_rank_cursor(KeySorting sorting, std::string_view cursor) {
    const std::string head = rank_cursor_head(sorting);
    const std::optional<std::string> bytes = from_base64url(cursor);
    if (!bytes || !bytes->starts_with(head)) return {};
    return decode_fields<KeyRank>(std::string_view(*bytes).substr(head.size()), fixed_integers);
}

void SortedPage::offer(const ListedKey& key, Timestamp now) {
    KeyRank rank = rank_in_list(key, sorting_.by, now);
    if (first_dropped_ && !precedes(rank, *first_dropped_)) return;
    if (after_ && !precedes(*after_, rank)) return;
    kept_.push_back(std::move(rank));
    if (kept_.size() > 2 * limit_) drop_surplus();
}

void SortedPage::drop_surplus() {
    if (kept_.size() <= limit_) return;
    const auto end = kept_.begin() + static_cast<std::ptrdiff_t>(limit_);
    std::ranges::nth_element(kept_, end, std::bind_front(&SortedPage::precedes, this));
    first_dropped_ = std::move(*end);
    kept_.resize(limit_);
}

std::vector<KeyRank> SortedPage::take() {
    drop_surplus();
    std::ranges::sort(kept_, std::bind_front(&SortedPage::precedes, this));
    return std::move(kept_);
}

}}  // namespace keyledger::projections

#include "projections/notices/notice_feed.hpp"

#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

namespace keyledger { inline namespace projections {

namespace {

// Each webhook may be at a page of its own.
constexpr std::size_t feed_pages_max = webhooks_max + 1;

}  // namespace

NoticeFeed::Step NoticeFeed::next(const Webhook& webhook, std::uint64_t after) {
    const std::uint64_t newest = tables_.applied(), first = after + 1;
    Step step{.notice = {}, .read = after, .fault = {}};
    if (first > newest) return step;
    Page& page = page_of(first);
    step.fault = read_on(page, std::min((first / page_events + 1) * page_events, newest + 1));
    if (step.fault) return step;
    const auto found = std::find_if(
        std::ranges::lower_bound(page.notices, first, {}, &Notice::seq), page.notices.end(),
        [&](const Notice& notice) { return webhook.wants(notice.type, notice.workspace); });
    if (found != page.notices.end()) step.notice = *found;
    step.read = step.notice ? step.notice->seq : page.end - 1;
    return step;
}

NoticeFeed::Page& NoticeFeed::page_of(std::uint64_t seq) {
    const std::uint64_t begin = seq / page_events * page_events;
    if (!pages_.contains(begin) && pages_.size() >= feed_pages_max)
        pages_.erase(
            std::ranges::min_element(pages_, {}, [](const auto& one) { return one.second.used; }));
    Page& page = pages_[begin];
    page.end = std::max(page.end, begin);
    page.used = ++steps_;
    return page;
}

std::optional<LogFault> NoticeFeed::read_on(Page& page, std::uint64_t until) {
    if (page.end >= until) return {};
    const std::unique_ptr<EventCursor> cursor = history_.log().scan(page.end);
    for (; page.end < until; ++page.end) {
        const auto item = cursor->next();
        if (item && (is_removed(item->leaf) || stream_kind_of(item->leaf) == StreamKind::uses))
            continue;
        const auto event = item ? decode(item->leaf, item->personal) : std::nullopt;
        if (!event)
            return cursor->fault().value_or(
                LogFault{"event seq=" + std::to_string(page.end) + " can't be read back"});
        if (auto notice = notice_of(*event, tables_, history_))
            page.notices.push_back(std::move(*notice));
    }
    return {};
}

}}  // namespace keyledger::projections

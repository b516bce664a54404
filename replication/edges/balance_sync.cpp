#include "replication/edges/balance_sync.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/values/meter_codec.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::uint64_t balances_version = 1;
// A voter answers only under a read lease, which it can't renew while it lags.
constexpr Duration voter_lag_max = std::chrono::seconds(5);
// Such a request passes proxies that allow only 8 KiB.
constexpr std::size_t asked_balances_max = 400;
constexpr FieldFormat balance_request_format{.items_max = asked_balances_max};
constexpr FieldFormat balance_page_format{.items_max = balance_page_keys_max + asked_balances_max,
                                          .zigzag_max = 2 * quota_limit_max};
// A page ends with the group of keys that takes it to balance_page_keys_max meters.
constexpr std::size_t listed_at_once = 250;

// Visits the counter of each quota with an overdraft, and what is left of it.
void each_overdraft(const KeyState& key, const KeyUse& use, Timestamp now, auto visit) {
    if (key.quota() && key.quota()->overdraft > 0)
        visit(0, standing_of(*key.quota(), use, now).room(key.overage_in_force()));
    for (const NamedLimit& limit : key.named_limits()) {
        if (limit.allowance.overdraft > 0 && use.meters.find(limit.meter))
            visit(limit.counter, standing_of(limit, use, now).room(limit));
    }
}

}  // namespace

void fields(auto& io, MaybeConst<QuotaCounts> auto& counts) {
    io(counts.key, counts.revision, counts.plan_revision, counts.spent, counts.window,
       counts.credits, counts.is_running_out);
}
void fields(auto& io, MaybeConst<BalanceCursor> auto& cursor) {
    io(cursor.node, cursor.boot, cursor.position.seq, cursor.position.number);
}
void fields(auto& io, MaybeConst<BalanceRequest> auto& request) {
    io.constant(balances_version);
    io(request.from_seq, request.cursor, request.keys);
}
void fields(auto& io, MaybeConst<BalancePage> auto& page) {
    io.constant(balances_version);
    io(page.seq, page.counts, page.next);
    if (!io.has_more(1, std::ranges::any_of(page.counts, &QuotaCounts::has_meters))) return;
    for (auto& counts : page.counts) io(counts.total, counts.meters, counts.running_out);
    io.require(std::ranges::any_of(page.counts, &QuotaCounts::has_meters));
}

std::string encode_balances(const BalanceRequest& request) {
    return encode_fields(request, balance_request_format);
}

std::string encode_balances(const BalancePage& page) {
    return encode_fields(page, balance_page_format);
}

std::optional<BalanceRequest> decode_balance_request(std::string_view bytes) {
    return decode_fields<BalanceRequest>(bytes, balance_request_format);
}

std::optional<BalancePage> decode_balance_page(std::string_view bytes) {
    return decode_fields<BalancePage>(bytes, balance_page_format);
}

QuotaCounts counts_of(const KeyEntry& entry, const KeyState& key) {
    const KeyUse use = entry.use();
    return {.key = key.id,
            .revision = key.revision,
            .plan_revision = key.plan.revision,
            .spent = use.quota_spent,
            .window = use.quota_window,
            .credits = use.credits,
            .total = key.named_limits().empty() ? 0 : use.total,
            .meters = use.meters};
}

void restate_counts(Tables& tables, const KeyEntry& entry, const QuotaCounts& counts) {
    KeyUse use = entry.use();
    use.quota_spent = counts.spent;
    use.quota_window = counts.window;
    use.credits = counts.credits;
    use.total = std::max(use.total, counts.total);
    use.meters = counts.meters;
    tables.restate_use(counts.key, use);
}

BalancePage list_balances(const Tables& tables, const EdgeGroup& group,
                          const BalanceRequest& request, Timestamp now, std::size_t keys_max) {
    BalancePage page{.seq = tables.applied()};
    const auto [node, boot] = tables.own_run();
    const auto& cursor = request.cursor;
    const bool continues = cursor && cursor->node == node && cursor->boot == boot;
    const BalanceWatch& watch = tables.balances();
    const ReadGuard reading = tables.read();
    KeyState key;
    std::size_t meters = 0;
    const auto add = [&](const KeyEntry* entry) {
        if (!entry || !group.has_workspace(entry->workspace.slug)) return;
        entry->read(key);
        if (!is_watched(key)) return;
        QuotaCounts& counts = page.counts.emplace_back(counts_of(*entry, key));
        meters += counts.meters.all().size();
        each_overdraft(key, entry->use(), now, [&](std::uint64_t counter, std::int64_t left) {
            if (!watch.is_running_out({entry, counter}, left, now)) return;
            if (counter == 0)
                counts.is_running_out = true;
            else
                counts.running_out.push_back(counter);
        });
    };
    WatchedChanges changes{.last = continues ? cursor->position : WatchPosition{request.from_seq}};
    do {
        changes = watch.changes_after(changes.last, std::min(keys_max, listed_at_once));
        keys_max -= changes.keys.size();
        std::ranges::for_each(changes.keys, add);
    } while (changes.has_more && keys_max > 0 && meters < balance_page_keys_max);
    if (changes.has_more) page.next = BalanceCursor{node, boot, changes.last};
    for (const KeyId& id : request.keys) add(tables.find_key(id));
    return page;
}

BalanceRequest BalanceSync::request() {
    asked_.clear();
    std::copy_n(unshown_.begin(), std::min(unshown_.size(), asked_balances_max),
                std::back_inserter(asked_));
    return {.from_seq = from_seq_, .cursor = cursor_, .keys = asked_};
}

bool BalanceSync::take(BalancePage& page, Timestamp now) {
    BalanceWatch& watch = tables_.balances();
    if (page.seq < watch.heard_seq()) {
        if (!behind_since_) behind_since_ = now;
        if (now - *behind_since_ > voter_lag_max) {
            watch.set_heard_seq(0);
            from_seq_ = 0;
            cursor_.reset();
        }
        return false;
    }
    behind_since_.reset();
    watch.set_heard_seq(page.seq);
    for (const KeyId& id : asked_) unshown_.erase(id);
    KeyState key;
    std::erase_if(page.counts, [&](const QuotaCounts& counts) {
        const KeyEntry* entry = tables_.find_key(counts.key);
        if (entry) entry->read(key);
        // The counts of another revision would lose a credit, or the feed would add it again.
        if (!entry || key.revision != counts.revision ||
            key.plan.revision != counts.plan_revision) {
            unshown_.insert(counts.key);
            return true;
        }
        unshown_.erase(counts.key);
        restate_counts(tables_, *entry, counts);
        if (!counts.is_running_out && counts.running_out.empty()) return false;
        each_overdraft(key, entry->use(), now, [&](std::uint64_t counter, std::int64_t left) {
            if (counter == 0 ? counts.is_running_out
                             : std::ranges::count(counts.running_out, counter) > 0)
                watch.mark_running_out({entry, counter}, left, now);
        });
        return false;
    });
    cursor_ = page.next;
    if (!cursor_) from_seq_ = page.seq + 1;
    return true;
}

std::vector<const KeyEntry*> BalanceSync::unshown() const {
    std::vector<const KeyEntry*> entries;
    for (const KeyId& id : unshown_)
        if (const KeyEntry* entry = tables_.find_key(id)) entries.push_back(entry);
    return entries;
}

}}  // namespace keyledger::replication

#include "replication/sequencer/head_sealer.hpp"

#include "ledger/stored/event_codec.hpp"
#include "replication/async/reply.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// Each may have the heads of a million keys.
constexpr std::size_t sealed_kept = 4;

// Between seals that somebody asks for, however many ask.
constexpr std::chrono::milliseconds wanted_at_most_every{200};

// A seal that dates a later one may be this much older.
constexpr std::chrono::milliseconds dating_seal_age_max{500};

// So many at a time, so that no second copy of all tips is held beside the heads.
constexpr std::size_t tips_at_once = 4096;

StreamTip tip_of(const KeyEntry& entry) {
    const KeyUse use = entry.use();
    const KeyRecord::Head head = entry.record().head();
    return {.key = entry.id,
            .revision = head.revision,
            .last_seq = std::max(use.last_seq, head.seq),
            .total = use.total};
}

std::vector<StreamTip> tips_of_plans(const Tables& tables) {
    const ReadGuard guard = tables.read();
    std::vector<StreamTip> tips;
    for (const WorkspaceEntry& workspace : tables.workspaces()) {
        for (const Plan& plan : workspace.state.load()->plans.all())
            tips.push_back({plan_id(workspace.slug, plan.slug), plan.revision, plan.seq, 0});
    }
    std::ranges::sort(tips, {}, &StreamTip::key);
    return tips;
}

std::vector<const KeyEntry*> entries_by_id(const Tables& tables) {
    std::vector<const KeyEntry*> entries;
    entries.reserve(tables.keys().size());
    for (const KeyEntry& entry : tables.keys()) entries.push_back(&entry);
    std::ranges::sort(entries, {}, &KeyEntry::id);
    return entries;
}

// Returns the seal's seq, or nothing if it was refused or `should_wait` has ended the wait.
std::optional<std::uint64_t> write_heads_seal(Sequencer& sequencer, const SealedHeads& sealed,
                                              const std::function<bool()>& should_wait) {
    const StreamHeadsSealed event{
        .root = sealed.heads->root(), .keys = sealed.heads->keys(), .at_seq = sealed.at_seq};
    BlockingWait<std::optional<std::uint64_t>> seq;
    // Kept here too, so that a sequencer that drops the command causes no exception.
    const auto written = seq.reply();
    sequencer.submit_own(SealStreamHeads{event}, [written](const Submitted& submitted) {
        const auto* receipt = std::get_if<Receipt>(&submitted);
        written(receipt ? std::optional(receipt->seq) : std::nullopt);
    });
    while (!seq.wait_for(std::chrono::milliseconds(20))) {
        if (!should_wait()) return {};
    }
    return seq.take();
}

// Whether events that any proof may include show how recent the sealed state is.
bool is_dated_for_all(const EventLog& log, const SealedHeads& sealed) {
    if (sealed.seq == sealed.at_seq + 1) return true;
    const auto next = decode(log.read(sealed.at_seq + 1).value_or(StoredEvent{}).leaf, {});
    if (next && holds_alternative<LedgerStarted>(next->body)) return true;
    if (!sealed.earlier_seal) return false;
    const auto earlier = log.read(*sealed.earlier_seal), own = log.read(sealed.seq);
    LeafLinks from, to;
    return earlier && own && read_links(earlier->leaf, from) && read_links(own->leaf, to) &&
           to.time - from.time <= dating_seal_age_max;
}

}  // namespace

HeadSealer::HeadSealer(const EventLog& log, const Tables& tables, Sequencer& sequencer,
                       Duration interval, std::function<void(const LogFault&)> on_fault)
    : log_(log),
      tables_(tables),
      sequencer_(sequencer),
      interval_(interval),
      on_fault_(std::move(on_fault)) {}

HeadSealer::~HeadSealer() {
    stop();
}

void HeadSealer::start() {
    thread_.start([this] { return step(); });
}

void HeadSealer::stop() {
    thread_.stop();
}

std::shared_ptr<const SealedHeads> HeadSealer::sealed(std::uint64_t size) const {
    const std::scoped_lock lock(mutex_);
    for (auto sealed = sealed_.rbegin(); sealed != sealed_.rend(); ++sealed) {
        if ((*sealed)->seq < size) return *sealed;
    }
    return nullptr;
}

// Works when a seal is due or wanted, or when this node has become the leader.
PeriodicThread::Next HeadSealer::step() {
    if (!keeper_) {
        const std::optional<std::uint64_t> shown = begin_with_tables();
        if (!shown || !follow(*shown)) return {};
    }
    const Duration least = std::min<Duration>(interval_, wanted_at_most_every);
    const auto left = due_ - std::chrono::steady_clock::now();
    std::unique_lock lock(mutex_);
    if (left > Duration::zero()) {
        if (has_led_ && wanted_ <= sealed_until_) return left;
        if (!has_led_ && !leads_()) return least;
    }
    const std::uint64_t wanted = std::exchange(wanted_, 0);
    lock.unlock();
    if (!follow(tables_.applied())) return {};
    has_led_ = leads_();
    if (!has_led_) sealed_until_ = 0;
    if (has_led_ && (sealed_until_ == 0 || keeper_->is_changed() || wanted > sealed_until_)) seal();
    if (has_led_) seal_feeds();
    due_ = std::chrono::steady_clock::now() + interval_;
    thread_.sleep(least);
    return Duration::zero();
}

void HeadSealer::cover(std::uint64_t seq) {
    {
        const std::scoped_lock lock(mutex_);
        wanted_ = std::max(wanted_, seq + 1);
    }
    thread_.wake();
}

// The tables move on meanwhile, and some tips are newer than others. Each event says what its key's
// tip is from then on: all are of one moment again once the keeper has followed up to the newest.
std::optional<std::uint64_t> HeadSealer::begin_with_tables() {
    const std::uint64_t next_seq = tables_.applied() + 1;
    std::uint64_t newest = 0;
    StreamHeads heads;
    std::vector<StreamTip> tips = tips_of_plans(tables_);
    for (const StreamTip& tip : tips) newest = std::max(newest, tip.last_seq);
    heads.change(tips);
    const std::vector<const KeyEntry*> entries = entries_by_id(tables_);
    for (std::span rest(entries); !rest.empty(); rest = rest.subspan(tips.size())) {
        if (thread_.is_stopping()) return {};
        tips.clear();
        const ReadGuard guard = tables_.read();
        for (const KeyEntry* entry : rest.first(std::min(rest.size(), tips_at_once))) {
            tips.push_back(tip_of(*entry));
            newest = std::max(newest, tips.back().last_seq);
        }
        heads.change(tips);
    }
    keeper_.emplace(std::move(heads), next_seq);
    return newest;
}

// Reads up to `newest`, which is in the log since the tables show it; false after a fault.
bool HeadSealer::follow(std::uint64_t newest) {
    const std::unique_ptr<EventCursor> cursor = log_.scan(keeper_->next_seq());
    LeafLinks links;
    while (keeper_->next_seq() <= newest) {
        const auto item = cursor->next();
        if (!item || item->seq != keeper_->next_seq() || !read_links(item->leaf, links)) {
            const LogFault unread{"event seq=" + std::to_string(keeper_->next_seq()) +
                                  " can't be read back"};
            on_fault_(cursor->status() ? unread : cursor->status().error());
            return false;
        }
        keeper_->add(links);
    }
    return true;
}

// Each group gets an event of its own, because its edges receive that event.
void HeadSealer::seal_feeds() {
    const std::uint64_t applied = tables_.applied();
    const std::shared_ptr<const GroupFeeds> feeds = tables_.feeds();
    for (const auto& [group, feed] : *feeds) {
        if (feed.sealed_head == feed.head.seq) continue;
        FeedSealed event{.at_seq = std::max(applied, feed.head.seq), .heads = {{group, feed.head}}};
        sequencer_.submit_own(SealFeeds{std::move(event)}, [](const Submitted&) {});
    }
}

// What is sealed is published once its event is in the ledger. If other events overtake a seal, its
// own time doesn't date its state, and a caller who is bound to a workspace may not see those
// events. So a second seal follows at once, and the first one only serves to date it.
void HeadSealer::seal() {
    const auto sealed = std::make_shared<SealedHeads>();
    if (const auto earlier = this->sealed(keeper_->next_seq())) sealed->earlier_seal = earlier->seq;
    const auto write = [&] {
        sealed->heads = keeper_->seal();
        sealed->at_seq = keeper_->next_seq() - 1;
        const auto seq = write_heads_seal(sequencer_, *sealed, [this] {
            has_led_ = leads_();
            return has_led_ && !thread_.is_stopping();
        });
        sealed->seq = seq.value_or(0);
        return seq.has_value();
    };
    sealed_until_ = 0;  // so that the next request tries again after a failure
    if (!write()) return;
    if (!is_dated_for_all(log_, *sealed)) {
        sealed->earlier_seal = sealed->seq;
        if (!follow(std::max(tables_.applied(), sealed->seq)) || !write()) return;
    }
    sealed_until_ = keeper_->next_seq();
    const std::uint64_t provable = provable_();
    const std::scoped_lock lock(mutex_);
    sealed_.push_back(sealed);
    while (sealed_.size() > 1 && sealed_[1]->seq < provable) sealed_.pop_front();
    // The older ones can be proved sooner.
    if (sealed_.size() > sealed_kept) sealed_.erase(sealed_.end() - 2);
}

}}  // namespace keyledger::replication

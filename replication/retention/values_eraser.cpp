#include "replication/retention/values_eraser.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/stored/personal.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view erased_row = "values.erased";
constexpr std::size_t events_at_once = 1000;
constexpr std::chrono::minutes purge_tried_every{1};
// The log holds a lock while it lists its files, and steps come in a row during retention.
constexpr std::chrono::milliseconds files_listed_every{500};
constexpr std::chrono::seconds series_ends_after{2}, series_waits_max{60};

}  // namespace

ValuesEraser::ValuesEraser(EventLog& log, const Tables& tables, ErasureHelp help)
    : log_(log),
      tables_(tables),
      help_(std::move(help)),
      history_(log, tables.use_tail()),
      next_(erased_until(log)) {}

std::uint64_t ValuesEraser::erased_until(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::meta, erased_row);
    return row && row->size() == u64_bytes ? load_u64(*row) : 0;
}

bool ValuesEraser::step(Moment now) {
    if (!status_) return false;
    const ReadWatch reads;
    const bool has_more = advance(now);
    if (status_) status_ = reads.status();
    return has_more && status_.has_value();
}

bool ValuesEraser::advance(Moment now) {
    if (!keys_.empty()) return erase_indexed();
    if (next_ < tables_.retention()->erased_until) return next_erasure(now);
    if (!erased_.empty()) return erase_unindexed();
    switch (stage_) {
        case Stage::idle:
            return begin(now);
        case Stage::entries:
            if (!help_.forget_entries(until_)) return false;
            stage_ = Stage::snapshots;
            return true;
        case Stage::snapshots:
            return snapshots_are_scrubbed();
        case Stage::files:
            return delete_files(now);
        case Stage::readers:
            return are_readers_gone(now);
    }
    return false;
}

bool ValuesEraser::next_erasure(Moment now) {
    const std::vector<std::uint64_t> next = erasures_from(log_, next_, 1);
    const std::optional<PastEvent> read = next.empty() ? std::nullopt : history_.event(next[0]);
    const auto* erased = read ? get_if<ValuesErased>(&read->event.body) : nullptr;
    if (!erased) {
        status_ =
            LogFault{"the erasure from seq=" + std::to_string(next_) + " on can't be read back"};
        return false;
    }
    if (read->event.envelope.command_events > 0 && waiting_.erasures++ == 0) waiting_.first = now;
    waiting_.last = now;
    for (const ErasedKey& time : erased->keys) waiting_.keys.insert(time.key);
    keys_ = erased->keys;
    erased_.add(*erased);
    std::optional<std::uint64_t> done;
    for (const ErasedValue& value : erased->values) {
        if (std::exchange(done, value.seq) == value.seq) continue;
        if (const auto key = erase_values(value.seq)) waiting_.keys.insert(*key);
    }
    write_changes();
    place_ = 0;
    next_ = next.front() + 1;
    return status_.has_value();
}

// Looks at events of the key alone, and of these only at those that have any values.
bool ValuesEraser::erase_indexed() {
    const ErasedKey& erased = keys_.back();
    std::optional<std::uint64_t> valued = log_.next_personal(std::max(place_, erased.from));
    std::vector<std::uint64_t> events;
    if (valued && *valued <= erased.until)
        events = history_.key_events(erased.key, *valued, events_at_once, KeyEvents::with_uses);
    for (const std::uint64_t seq : events) {
        if (valued && *valued < seq) valued = log_.next_personal(seq);
        if (seq <= erased.until && valued == seq) erase_values(seq);
        place_ = seq + 1;
    }
    const bool has_more = !events.empty() && valued && place_ <= erased.until;
    if (!has_more) {
        keys_.pop_back();
        place_ = 0;
    }
    if (keys_.empty() || changed_.size() >= events_at_once) write_changes();
    return status_.has_value();
}

// The index leaves out uses as soon as a rule has removed them, which may be long before this node
// deletes them.
bool ValuesEraser::erase_unindexed() {
    const std::uint64_t end = removed_uses(log_).until;
    place_ = std::max(place_, DetailsRemover::removed_until(log_, Details::uses));
    for (std::size_t looked = 0; looked < events_at_once && place_ < end && status_; ++looked) {
        const std::uint64_t seq = log_.next_personal(place_).value_or(end);
        if (seq < end) erase_values(seq);
        place_ = seq + 1;
    }
    write_changes();
    if (place_ >= end) erased_ = {};
    return status_.has_value();
}

// Returns the key to whose stream the event belongs.
std::optional<KeyId> ValuesEraser::erase_values(std::uint64_t seq) {
    const std::optional<StoredEvent> stored = log_.read(seq);
    LeafLinks links;
    if (!stored || !read_links(stored->leaf, links)) {
        status_ = LogFault{"event seq=" + std::to_string(seq) + " can't be read back"};
        return {};
    }
    // Several keys may have been used in one event.
    const auto known = changed_.find(seq);
    const std::string personal = known == changed_.end() ? stored->personal : known->second;
    std::string left;
    each_value(personal, [&](const PersonalValue& value) {
        if (!erased_.contains(links, value.name, value.row)) append_value(left, value);
    });
    if (left != personal) changed_[seq] = std::move(left);
    return links.stream.kind == StreamKind::key ? std::optional(links.stream.key) : std::nullopt;
}

void ValuesEraser::write_changes() {
    if (changed_.empty()) return;
    std::vector<ReplacedEvent> replaced;
    replaced.reserve(changed_.size());
    for (auto& [seq, personal] : std::exchange(changed_, {}))
        replaced.push_back({seq, {{}, personal}});
    help_.write([&] { return log_.replace(replaced, {}); });
    for (const ReplacedEvent& event : replaced) tables_.erasable_texts().forget(event.seq);
}

// One pass serves all erasures so far. If several are waiting, more are likely to follow.
bool ValuesEraser::begin(Moment now) {
    if (erased_until(log_) >= next_) return false;
    const Moment due =
        std::min(waiting_.last + series_ends_after, waiting_.first + series_waits_max);
    if (waiting_.erasures > 1 && now < due) return false;
    pass_keys_ = std::exchange(waiting_, {}).keys;
    until_ = next_;
    stage_ = Stage::entries;
    return true;
}

bool ValuesEraser::snapshots_are_scrubbed() {
    if (!scrubbed_) {
        scrubbed_ = std::make_shared<std::atomic<bool>>(false);
        help_.scrub_snapshots(pass_keys_, [scrubbed = scrubbed_] { scrubbed->store(true); });
    }
    if (!scrubbed_->load()) return false;
    scrubbed_.reset();
    stage_ = Stage::files;
    return true;
}

bool ValuesEraser::delete_files(Moment now) {
    if (now < next_purge_) return false;
    const auto purged = log_.purge();
    if (!purged) status_ = purged.error();
    next_purge_ = now + purge_tried_every;
    if (!status_ || !*purged) return false;
    next_purge_ = {};
    outdated_ = log_.outdated_files();
    backup_ = help_.running_backup();
    stage_ = Stage::readers;
    return true;
}

bool ValuesEraser::are_readers_gone(Moment now) {
    const bool is_linked = !backup_.empty() && help_.running_backup() == backup_;
    if (is_linked || now < next_listing_) return false;
    const std::vector<std::string> files = log_.outdated_files();
    std::erase_if(outdated_, [&](const std::string& file) {
        return std::ranges::find(files, file) == files.end();
    });
    if (!outdated_.empty()) {
        next_listing_ = now + files_listed_every;
        return false;
    }
    finish();
    return true;
}

void ValuesEraser::finish() {
    Row done{Family::meta, std::string(erased_row), {}};
    append_u64(done.value, until_);
    help_.write([&] { return log_.put({done}); });
    stage_ = Stage::idle;
}

}}  // namespace keyledger::replication

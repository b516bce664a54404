#include "replication/retention/values_eraser.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/stored/personal.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view erased_row = "values.erased", touched_row = "values.touched";
constexpr std::size_t events_at_once = 1000;
// Events that are closer lie in one file most often, which is written anew once then.
constexpr std::uint64_t events_of_file = 65'536;
constexpr std::chrono::minutes purge_tried_every{1};
constexpr std::array purged_families{Family::raft, Family::snapshots};

std::vector<SeqRange> read_touched(const EventLog& log) {
    std::vector<SeqRange> ranges;
    const std::string row = log.row(Family::meta, touched_row).value_or("");
    for (std::string_view rest = row; rest.size() >= 2 * u64_bytes;
         rest.remove_prefix(2 * u64_bytes))
        ranges.push_back({load_u64(rest), load_u64(rest.substr(u64_bytes))});
    return ranges;
}

Row row_of(const std::vector<SeqRange>& touched) {
    Row row{Family::meta, std::string(touched_row), {}};
    for (const SeqRange& range : touched) {
        append_u64(row.value, range.from);
        append_u64(row.value, range.until);
    }
    return row;
}

void add_touched(std::vector<SeqRange>& ranges, std::uint64_t seq) {
    const auto near = std::ranges::find_if(ranges, [seq](const SeqRange& range) {
        return seq + events_of_file >= range.from && seq < range.until + events_of_file;
    });
    if (near == ranges.end()) return ranges.push_back({seq, seq + 1});
    *near = {std::min(near->from, seq), std::max(near->until, seq + 1)};
}

}  // namespace

ValuesEraser::ValuesEraser(EventLog& log, const Tables& tables, ErasureHelp help)
    : log_(log),
      tables_(tables),
      help_(std::move(help)),
      history_(log, tables.use_tail()),
      next_(erased_until(log)),
      touched_(read_touched(log)) {}

std::uint64_t ValuesEraser::erased_until(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::meta, erased_row);
    return row && row->size() == u64_bytes ? load_u64(*row) : 0;
}

bool ValuesEraser::step() {
    if (fault_) return false;
    if (!keys_.empty()) return erase_indexed();
    if (next_ < tables_.retention()->erased_until) return next_erasure();
    if (!erased_.empty()) return erase_unindexed();
    switch (stage_) {
        case Stage::idle:
            return begin();
        case Stage::entries:
            if (!help_.forget_entries(until_)) return false;
            stage_ = Stage::snapshots;
            return true;
        case Stage::snapshots:
            return snapshots_are_renewed();
        case Stage::files:
            return delete_files();
        case Stage::readers:
            return are_readers_gone();
    }
    return false;
}

bool ValuesEraser::next_erasure() {
    const std::vector<std::uint64_t> next = erasures_from(log_, next_, 1);
    const std::optional<PastEvent> read = next.empty() ? std::nullopt : history_.event(next[0]);
    const auto* erased = read ? std::get_if<ValuesErased>(&read->event.body) : nullptr;
    if (!erased) {
        fault_ =
            LogFault{"the erasure from seq=" + std::to_string(next_) + " on can't be read back"};
        return false;
    }
    keys_ = erased->keys;
    erased_.add(*erased);
    std::optional<std::uint64_t> done;
    for (const ErasedValue& value : erased->values)
        if (std::exchange(done, value.seq) != value.seq) erase_values(value.seq);
    write_changes();
    place_ = 0;
    next_ = next.front() + 1;
    return !fault_;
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
    return !fault_;
}

// The index leaves out uses as soon as a rule has removed them, which may be long before this node
// deletes them.
bool ValuesEraser::erase_unindexed() {
    const std::uint64_t end = removed_uses(log_).until;
    place_ = std::max(place_, DetailsRemover::removed_until(log_, Details::uses));
    for (std::size_t looked = 0; looked < events_at_once && place_ < end && !fault_; ++looked) {
        const std::uint64_t seq = log_.next_personal(place_).value_or(end);
        if (seq < end) erase_values(seq);
        place_ = seq + 1;
    }
    write_changes();
    if (place_ >= end) erased_ = {};
    return !fault_;
}

void ValuesEraser::erase_values(std::uint64_t seq) {
    const std::optional<StoredEvent> stored = log_.read(seq);
    LeafLinks links;
    if (!stored || !read_links(stored->leaf, links)) {
        fault_ = LogFault{"event seq=" + std::to_string(seq) + " can't be read back"};
        return;
    }
    // Several keys may have been used in one event.
    const auto known = changed_.find(seq);
    const std::string personal = known == changed_.end() ? stored->personal : known->second;
    std::string left;
    each_value(personal, [&](const PersonalValue& value) {
        if (!erased_.contains(links, value.name, value.row)) append_value(left, value);
    });
    if (left != personal) changed_[seq] = std::move(left);
}

// What was touched is known before anything is lost: a start that begins anew finds no values there
// any more.
void ValuesEraser::write_changes() {
    if (changed_.empty()) return;
    std::vector<ReplacedEvent> replaced;
    for (auto& [seq, personal] : std::exchange(changed_, {})) {
        add_touched(touched_, seq);
        replaced.push_back({seq, {{}, personal}});
    }
    const std::vector<Row> rows{row_of(touched_)};
    help_.write([&] { return log_.replace(replaced, rows); });
}

// For all erasures so far at once.
bool ValuesEraser::begin() {
    if (erased_until(log_) >= next_) return false;
    until_ = next_;
    stage_ = Stage::entries;
    return true;
}

bool ValuesEraser::snapshots_are_renewed() {
    if (!renewed_) {
        renewed_ = std::make_shared<std::atomic<bool>>(false);
        help_.renew_snapshots([renewed = renewed_] { renewed->store(true); });
    }
    if (!renewed_->load()) return false;
    renewed_.reset();
    stage_ = Stage::files;
    return true;
}

bool ValuesEraser::delete_files() {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_purge_) return false;
    std::vector<SeqRange> ranges = touched_;
    const SeqRange removed = DetailsRemover::uncompacted(log_, Details::uses);
    if (removed.from < removed.until) ranges.push_back(removed);
    const auto purged = log_.purge(ranges, purged_families);
    if (const auto* fault = std::get_if<LogFault>(&purged)) fault_ = *fault;
    next_purge_ = now + purge_tried_every;
    if (fault_ || !std::get<bool>(purged)) return false;
    next_purge_ = {};
    outdated_ = log_.outdated_files();
    backup_ = help_.running_backup();
    stage_ = Stage::readers;
    return true;
}

bool ValuesEraser::are_readers_gone() {
    const std::vector<std::string> files = log_.outdated_files();
    std::erase_if(outdated_, [&](const std::string& file) {
        return std::ranges::find(files, file) == files.end();
    });
    const bool is_linked = !backup_.empty() && help_.running_backup() == backup_;
    if (!outdated_.empty() || is_linked) return false;
    finish();
    return true;
}

void ValuesEraser::finish() {
    Row done{Family::meta, std::string(erased_row), {}};
    append_u64(done.value, until_);
    // Else a newer erasure has touched some of them since.
    if (until_ == next_) touched_.clear();
    const std::vector<Row> rows{std::move(done), row_of(touched_)};
    help_.write([&] { return log_.put(rows); });
    stage_ = Stage::idle;
}

}}  // namespace keyledger::replication

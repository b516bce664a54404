#include "projections/replay/replay.hpp"

#include "ledger/log/format_row.hpp"
#include "ledger/log/tree_reader.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/replay/plausible.hpp"
#include "projections/replay/read_ahead.hpp"
#include "projections/replay/snapshot.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::string_view rebuilding_row = "rebuilding";
constexpr std::uint64_t progress_every = 65'536;
constexpr std::uint64_t publish_every = 4096;  // what was replaced is freed then
constexpr std::size_t rows_per_put = 4096;
constexpr std::size_t prefetch_distance = 4;  // in events

// What the stream's last event was, as far as the tables know it; nothing where a snapshot's record
// is newer than the event, so that there is nothing to compare.
std::optional<StreamHead> known_head(const Tables& tables, const Event& event) {
    const Stream& stream = event.envelope.stream;
    if (stream.kind != StreamKind::key) return tables.head(stream.kind);
    const KeyEntry* entry = tables.find_key(stream.key);
    if (!entry) return StreamHead{};
    if (tables.holds(*entry, event.envelope.seq)) return {};
    const KeyRecord::Head head = entry->record().head();
    return StreamHead{head.revision, head.leaf};
}

// A removed event does not say which one was before it.
bool goes_on(const StreamHead& head, const Event& event) {
    const Envelope& envelope = event.envelope;
    return envelope.stream_revision == head.revision + 1 &&
           (envelope.previous == head.leaf || holds_alternative<EventRemoved>(event.body));
}

// The keys and workspaces that a body names exist, and the new ones do not, since the sequencer
// wrote it against these very tables: anything else is damage, not a bug.
std::optional<std::string> wrong_with_names(const Tables& tables, const Event& event) {
    if (const auto* created = get_if<WorkspaceCreated>(&event.body)) {
        if (tables.find_workspace(created->document.slug))
            return "creates a workspace that already exists";
    } else if (const auto* changed = get_if<WorkspaceChanged>(&event.body)) {
        if (!tables.find_workspace(changed->after.slug)) {
            return "changes a workspace that does not exist";
        }
    } else if (holds_alternative<TokenKeySet>(event.body)) {
        if (!tables.find_workspace(system_slug)) return "comes before the workspace system";
    } else if (const auto* plan = get_if<PlanSet>(&event.body)) {
        const WorkspaceEntry* workspace = tables.find_workspace(event.envelope.workspace);
        if (!workspace) return "belongs to a workspace that does not exist";
        const Plan* known = workspace->state.load()->plans.find(plan->slug);
        if (plan->revision != (known ? known->revision : 0) + 1)
            return "does not match the previous event of its plan";
    } else if (const auto* used = get_if<KeysUsed>(&event.body)) {
        for (const UseRow& row : used->rows) {
            if (!tables.find_key(row.key)) return "counts checks of a key that does not exist";
        }
    } else if (const auto* summarized = get_if<UsageSummarized>(&event.body)) {
        for (const StatedUse& row : summarized->rows)
            if (!tables.find_key(row.key)) return "summarizes checks of a key that does not exist";
    } else if (const auto* erased = get_if<ValuesErased>(&event.body)) {
        for (const ErasedKey& one : erased->keys)
            if (!tables.find_key(one.key)) return "erases values of a key that does not exist";
    } else if (const auto* set = get_if<EdgeGroupSet>(&event.body)) {
        for (const std::string& slug : set->workspaces)
            if (!tables.find_workspace(slug)) return "names a workspace that does not exist";
    } else if (const auto* started = get_if<EdgeStarted>(&event.body)) {
        if (!tables.edges()->find_group(started->group))
            return "names an edge group that does not exist";
    } else if (const auto* listed = get_if<ReviewListed>(&event.body)) {
        for (const KeyRevision& item : listed->items) {
            const KeyEntry* entry = tables.find_key(item.id);
            if (!entry || entry->workspace.slug != event.envelope.workspace)
                return "lists a key that its workspace does not have";
        }
    } else if (const KeyId* leased = key_of_lease(event.body)) {
        if (!tables.find_key(*leased)) return "leases quota units of a key that does not exist";
    }
    const KeyId* key = key_of(event.body);
    if (!key) return {};
    const bool exists = tables.find_key(*key) != nullptr;
    if (!holds_alternative<KeyCreated>(event.body)) {
        if (!exists) return "refers to a key that does not exist";
    } else if (exists) {
        return "creates a key that already exists";
    } else if (!tables.find_workspace(event.envelope.workspace)) {
        return "belongs to a workspace that does not exist";
    }
    return {};
}

// Whether the event is the one that must come next. All that Tables::apply relies on is asked here.
std::optional<std::string> wrong_with(const Tables& tables, const Event& event) {
    const Envelope& envelope = event.envelope;
    if (envelope.seq != tables.next_seq()) return "contains the wrong seq";
    if (envelope.time < tables.ledger_time()) return "is earlier than the event before it";
    const std::optional<StreamHead> head = known_head(tables, event);
    if (head && !goes_on(*head, event)) return "does not match the previous event of its stream";
    if (!is_plausible(event)) return "contains an impossible value";
    if (const ReviewId* review = review_of(event.body)) {
        if (auto wrong = review_misfit(tables.reviews()->find(*review).get(), event)) return wrong;
    }
    return wrong_with_names(tables, event);
}

// The key that the event changes; nothing if it changes none, or makes it.
std::optional<KeyState> state_before(const Tables& tables, const Event& event) {
    const KeyId* key = key_of(event.body);
    const KeyEntry* entry = key ? tables.find_key(*key) : nullptr;
    return entry ? std::optional(entry->state()) : std::nullopt;
}

Result<void, LogFault> clear_derived(EventLog& log) {
    TRY(log.put({{Family::meta, std::string(rebuilding_row), "1"}, use_rows_end_row(0)}));
    for (const Family family : derived_families) {
        TRY(log.clear(family));
    }
    TRY(log.clear(Family::index));  // IndexBuilder fills it again
    return log.clear(Family::snapshots);
}

using BeforeApply = std::function<Result<void, LogFault>(const Event& event, const Digest& leaf)>;

// The tree beside the events: what was altered is not served as if it were true. `log` outlives it.
class HeldTree {
public:
    explicit HeldTree(const EventLog& log) : doubted_(first_doubted(log)) {
        if (!range_beside(log)) return;  // whoever opens the log says so
        tiles_ = TreeWriter::read(log, log.next_seq() / tile_width_max * tile_width_max);
        if (tiles_) reader_.emplace(log, *tiles_);
    }
    // Why the event is none of it, as far as can be told.
    std::optional<std::string> wrong(std::uint64_t seq, const Digest& leaf) {
        if (doubted_ && seq == doubted_->begin) return wrong_with(*doubted_);
        if (reader_ && reader_->subtree({0, seq}) != leaf) return not_in_tree;
        return {};
    }

private:
    const std::optional<DoubtedEvents> doubted_;
    std::optional<TreeWriter> tiles_;
    std::optional<TreeReader> reader_;
};

Result<void, LogFault> flush(EventLog& log, std::vector<Row>& rows, std::size_t at_least) {
    if (rows.size() < at_least || rows.empty()) return {};
    auto written = log.put(rows);
    rows.clear();
    return written;
}

// Applies the event that comes next; false if it does not hold, and says why.
bool replay_next(ReadAhead& events, Tables& tables, RestoreResult& result, HeldTree* tree,
                 const BeforeApply& before, const AfterApply& after,
                 const HasDetails& has_details) {
    const ReadEvent* read = events.next();
    const std::uint64_t seq = tables.next_seq();
    if (!read || read->seq != seq) {
        result.status = events.status();
        if (result.status) result.damage = Damage{seq, "is missing"};
        return false;
    }
    if (const ReadEvent* later = events.peek(prefetch_distance); later && later->event)
        tables.expect(*later->event);
    const auto& [_, leaf, event] = *read;
    std::optional<std::string> wrong = event ? wrong_with(tables, *event) : "is damaged";
    if (!wrong && tree) wrong = tree->wrong(seq, leaf);
    if (wrong) {
        result.damage = Damage{seq, *wrong};
        return false;
    }
    // Confirming an archive of no events continues the stream, and changes nothing else.
    std::unique_ptr<Event> substitute;
    const auto* removal = get_if<DetailsRemoved>(&event->body);
    if (removal && has_details && has_details(*removal)) {
        substitute = std::make_unique<Event>(*event);
        substitute->body = EventsArchived{};
    }
    const Event& applied = substitute ? *substitute : *event;
    if (before) {
        result.status = before(applied, leaf);
        if (!result.status) return false;
    }
    tables.apply(applied, leaf);
    tables.show_changed();  // the next event is held to what this one has made of its key
    if (after) after(*event, leaf);
    return true;
}

// Applies the events from where the tables are up to `end`; false at what does not hold.
bool replay_until(const EventLog& log, Tables& tables, std::uint64_t end, RestoreResult& result,
                  HeldTree* tree, const BeforeApply& before, const AfterApply& after,
                  const Progress& progress, const HasDetails& has_details = {}) {
    ReadAhead events(log, tables.next_seq(), end);
    bool holds = true;
    while (tables.next_seq() < end) {
        holds = replay_next(events, tables, result, tree, before, after, has_details);
        if (!holds) break;
        const std::uint64_t replayed = ++result.restored.replayed;
        if (replayed % publish_every == 0) tables.publish();
        if (replayed % progress_every == 0 && progress) progress(tables.next_seq(), end);
    }
    tables.publish();
    return holds;
}

// The uses that a snapshot holds, and the rows do not.
void fill_tail(const EventLog& log, Tables& tables, RestoreResult& result) {
    const std::uint64_t begin = use_rows_end(log);
    tables.use_tail().begin_at(begin);
    if (begin >= tables.next_seq()) return;
    const std::unique_ptr<EventCursor> cursor = log.scan(begin);
    for (std::uint64_t seq = begin; seq < tables.next_seq(); ++seq) {
        const auto item = cursor->next();
        const std::optional<Event> event =
            item && item->seq == seq ? decode(item->leaf, item->personal) : std::nullopt;
        if (!event) {
            result.status = cursor->status();
            result.damage = Damage{seq, item ? "is damaged" : "is missing"};
            return;
        }
        if (const auto* used = get_if<KeysUsed>(&event->body)) {
            tables.use_tail().add(seq, *used);
        }
    }
}

}  // namespace

std::optional<std::string> problem_of(const RestoreResult& result) {
    if (!result.status) return result.status.error().what;
    if (result.damage) {
        return "event seq=" + std::to_string(result.damage->seq) + " " + result.damage->what;
    }
    return {};
}

bool must_rebuild(const EventLog& log) {
    return log.row(Family::meta, rebuilding_row).value_or("") == "1" ||
           use_rows_end(log) > log.next_seq();
}

RestoreResult replay(const EventLog& log, Tables& tables, std::uint64_t end,
                     const Progress& progress) {
    RestoreResult result;
    tables.use_tail().begin_at(end);  // nobody asks it
    replay_until(log, tables, std::min(end, log.next_seq()), result, nullptr, {}, {}, progress);
    return result;
}

RestoreResult restore(EventLog& log, Tables& tables, Rebuild rebuild, const Progress& progress,
                      const AfterApply& after, const HasDetails& has_details) {
    RestoreResult result;
    const bool rebuilds =
        rebuild == Rebuild::always || (rebuild == Rebuild::if_needed && must_rebuild(log));
    std::vector<Row> rows;
    TreeWriter tree;
    std::optional<HeldTree> held;
    BeforeApply before;
    result.restored.rebuilt = rebuilds;
    if (rebuilds) {
        result.status = clear_derived(log);
        if (!result.status) return result;
        before = [&, stated = format_stated_in(log)](const Event& event, const Digest& leaf) {
            const std::optional<KeyState> state = state_before(tables, event);
            append_index_rows(rows, event, state ? &*state : nullptr,
                              std::max(stated, tables.formats()->agreed));
            tree.append(leaf, rows);
            auto flushed = flush(log, rows, rows_per_put);
            if (!flushed || tables.use_tail().size() < use_rows_worth_writing) return flushed;
            return write_use_rows(log, tables.use_tail());
        };
    } else {
        result.restored.snapshot = load_newest_snapshot(log, tables);
        tables.load_log_key(log.row(Family::meta, log_key_row).value_or(""));
        fill_tail(log, tables, result);
        if (!result.status || result.damage) return result;
        held.emplace(log);
    }
    if (!replay_until(log, tables, log.next_seq(), result, held ? &*held : nullptr, before, after,
                      progress, has_details)) {
        return result;
    }
    if (rebuilds) {
        result.status = write_use_rows(log, tables.use_tail());
        if (!result.status) return result;
        rows.push_back(tree.range_row());
        rows.push_back({Family::meta, std::string(rebuilding_row), "0"});
        result.status = flush(log, rows, 1);
        if (!result.status) return result;
    }
    log.set_ledger_time(tables.ledger_time());
    const RemovedRange uses = tables.retention()->removal(Details::uses);
    log.set_details_from(uses.before, uses.until);
    return result;
}

}}  // namespace keyledger::projections

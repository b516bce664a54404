#include "tools/keyledger/offline/export_api.hpp"

#include "ledger/log/format_row.hpp"
#include "projections/history/archived_uses.hpp"
#include "projections/integrity/hidden_changes.hpp"
#include "projections/replay/replay.hpp"
#include "projections/tables/index_feed.hpp"
#include "replication/retention/details_remover.hpp"
#include "tools/keyledger/offline/export_gap.hpp"
#include "tools/keyledger/offline/local_node.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {

// What a server has after `serve --rebuild`.
struct ExportApi::Ledger {
    Ledger(const VerifiedExport& from, std::uint64_t end)
        : log(from.directory, from.found.head.size, end) {}

    Result<void, Failure> rebuild(ExportLog::Disclosed disclosed, bool hides_removed_details) {
        // No older program reads these rows, so they may have their most compact form.
        if (const auto written = log.put({stated_format(ledger_format_newest)}); !written)
            return Failure{written.error().what};
        EventIndex& index = tables.event_index();
        index.open(log, 0);
        IndexFeed feed(log, tables, index);
        const auto applied = [&](const Event& event, const Digest& leaf) {
            feed.offer(event, leaf);
            gap.add(event);
            if (index.end() % events_per_segment == 0)
                index.store_segment(
                    [&](const std::vector<Row>& rows) { return log.put(rows).has_value(); });
            if (const auto* next = get_if<StreamHeadsSealed>(&event.body)) {
                if (seal.seq != 0 && seal.seq <= next->at_seq) seal.earlier_seal = seal.seq;
                seal.at_seq = next->at_seq;
                seal.seq = event.envelope.seq;
            }
        };
        const auto has_details = [&](const DetailsRemoved& removal) {
            return !hides_removed_details && !lacks_unremoved(removal.details);
        };
        ProgressLine progress;
        const RestoreResult result = restore(
            log, tables, Rebuild::always, progress_on(progress, "replayed"), applied, has_details);
        if (const auto problem = problem_of(result))
            return Failure{*problem, result.status ? ExitCode::integrity : ExitCode::error};
        for (const Details details : {Details::uses, Details::reads}) {
            if (lacks_unremoved(details)) {
                return Failure{
                    "this partial export lacks details that the ledger still had at event " +
                    std::to_string(log.next_seq() - 1) + ": use an export that has them"};
            }
            if (!hides_removed_details) continue;
            const auto until = tables.retention()->removal(details).until;
            if (const auto written = log.put(DetailsRemover::rows_for(details, until)); !written)
                return Failure{written.error().what};
        }
        if (!hides_removed_details) archived = gap.archived(*tables.retention());
        if (archived) {
            if (const auto written = log.put({archived_uses_row(archived->end)}); !written)
                return Failure{written.error().what};
        }
        if (const auto finished = log.finish(std::move(disclosed)); !finished)
            return Failure{finished.error().what};
        return {};
    }

    // Whether the export lacks details that no removal in the tables accounts for.
    bool lacks_unremoved(Details details) const {
        return gap.end(details) > tables.retention()->removal(details).until;
    }

    Result<void, Failure> hash_sealed_heads() {
        if (seal.seq == 0) return Failure{"the export has no seal of the key histories yet"};
        auto after = heads_after_removal(log, gap.end(Details::uses));
        if (!after || seal.at_seq < after->known_from ||
            seal.at_seq + 1 < tables.retention()->removal(Details::uses).until)
            return Failure{"the export has no seal of the key histories after its removed checks"};
        StreamHeadsKeeper keeper(std::move(after->heads), gap.end(Details::uses));
        ProgressLine progress;
        const Progress advance = progress_on(progress, "hashed");
        const std::unique_ptr<EventCursor> cursor = log.scan(keeper.next_seq());
        for (LeafLinks links; keeper.next_seq() <= seal.at_seq; keeper.add(links)) {
            const auto item = cursor->next();
            if (!item || !read_links(item->leaf, links)) return Failure{"can't read the export"};
            if (item->seq % tile_width_max == 0) advance(item->seq, seal.at_seq);
        }
        seal.heads = keeper.seal();
        return {};
    }

    ExportLog log;
    Tables tables;
    const History history{log, tables.use_tail(), &tables.event_index()};
    SealedHeads seal;  // the last one
    ExportGap gap;
    std::optional<ArchivedPart> archived;
};

// Its time stands still.
struct ExportApi::Node final : Clock {
    Node(Ledger& of, const ExportView& view, PublishedCheckpoint published)
        : time(std::max(view.now, of.tables.ledger_time()) + Duration(1)),
          local(of.log, of.tables, of.history, *this, view.keys, std::move(published)) {
        if (of.seal.heads) local.adopt(of.seal);
    }
    Timestamp now() const override { return time; }

    const Timestamp time;
    LocalNode local;
};

ExportApi::ExportApi() : ApiCalls({.attempts = 1}) {}
ExportApi::~ExportApi() = default;

Result<void, Failure> ExportApi::replay(const VerifiedExport& from, ExportView view) {
    const TreeHead head = unverified_checkpoint(view.end).value().tree;
    ledger_ = std::make_unique<Ledger>(from, head.size);
    TRY(ledger_->rebuild(std::move(view.disclosed), view.hides_removed_details));
    if (view.proves_keys) TRY(ledger_->hash_sealed_heads());
    const std::optional<TreeWriter> tree = TreeWriter::open(ledger_->log);
    if (!tree || tree->head() != head)
        return Failure{from.directory + " has changed since it was verified", ExitCode::integrity};
    node_ = std::make_unique<Node>(*ledger_, view, PublishedCheckpoint{view.end, head, *tree});
    checkpoint_ = view.checkpoint;
    caller_ = {.server = "an export, without personal values",
               .newest = view.proves_keys ? ledger_->seal.at_seq : head.size - 1,
               .now = node_->now(),
               .archived = ledger_->archived.value_or(ArchivedPart{})};
    return {};
}

std::string ExportApi::lacking_details() const {
    const auto retention = tables().retention();
    const std::uint64_t uses = retention->removal(Details::uses).until;
    const std::uint64_t reads = retention->removal(Details::reads).until;
    if (uses == 0 && reads == 0) return {};
    std::string text = "checks before event " + std::to_string(uses) + " and reads before event " +
                       std::to_string(reads);
    if (const auto& archived = ledger_->archived) {
        text += ", but only " + std::to_string(ledger_->gap.hashes()) + " events, from event " +
                std::to_string(archived->end);
    }
    return text;
}

const Tables& ExportApi::tables() const {
    return ledger_->tables;
}

const History& ExportApi::history() const {
    return ledger_->history;
}

void ExportApi::warn(const std::string& warning) const {
    print_error("keyledger audit: " + warning);
}

HttpAnswer ExportApi::send(const HttpCall& call) {
    if (call.target == "/checkpoint") return {200, {}, checkpoint_, {}};
    HttpAnswer answer = node_->local.answer(call, caller_.bound_workspace);
    if (const auto status = ledger_->log.status(); !status)
        return failed_answer(status.error().what);
    return answer;
}

}}  // namespace keyledger::tools

#include "projections/integrity/verify.hpp"

#include "ledger/log/format_row.hpp"
#include "ledger/proof/tiles.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::uint64_t leaves_per_progress = 65'536;

Flaw at(std::uint64_t seq, std::string what) {
    return {seq, std::move(what)};
}

// Which leaf of a tile of level 0 is another one than the event; `end` is behind the tile's last.
Flaw difference(const Row& made, const std::optional<std::string>& stored, std::uint64_t end) {
    if (!stored || stored->size() != made.value.size())
        return {std::nullopt,
                "part of the stored tree is missing or damaged, size=" + std::to_string(end)};
    const bool of_leaves = made.key == tile_row_key(0, end / tile_width_max - 1);
    const auto [mine, theirs] =
        std::mismatch(made.value.begin(), made.value.end(), stored->begin());
    const auto place = static_cast<std::uint64_t>(mine - made.value.begin()) / sizeof(Digest);
    if (of_leaves) return at(end - tile_width_max + place, not_in_tree);
    return {std::nullopt,
            "the stored tree does not match the events at size=" + std::to_string(end)};
}

// Fails if the stored tree is not that of all the events.
Result<void, Flaw> compare_end(const EventLog& log, const LedgerCheck& check) {
    const auto range = range_beside(log);
    if (!range || range->head() != check.head())
        return Flaw{std::nullopt, "the stored tree summary does not match the events"};
    for (unsigned level = 0; level < tile_levels_max; ++level) {
        const std::uint64_t next = full_tiles_count(level, check.size());
        if (log.row(Family::tree, tile_row_key(level, next)))
            return Flaw{std::nullopt, "the stored tree extends beyond the last event"};
    }
    return {};
}

// A flaw of many events, named by the first of them that may be another one. All full tiles were
// compared before.
Flaw narrowed(Flaw wrong, const EventLog& log) {
    const auto doubted = wrong.seq ? std::nullopt : first_doubted(log);
    return doubted ? at(doubted->begin, wrong_with(*doubted)) : wrong;
}

std::string differs_from_checkpoint(std::uint64_t size) {
    return "the first " + std::to_string(size) + " events do not match the signed checkpoint";
}

Verification run_verifier(LogVerifier& verifier, const EventLog& log, const Progress& progress) {
    for (std::uint64_t steps = 1; verifier.step(); ++steps)
        if (steps % leaves_per_progress == 0 && progress) progress(verifier.size(), log.next_seq());
    Verification found = verifier.result();
    if (found.wrong) return found;
    ReviewListCheck lists(verifier.reviews());
    for (const auto cursor = log.scan(0); lists.wants_more();) {
        const auto item = cursor->next();
        if (!item) break;
        lists.add(item->leaf);
    }
    if (const auto listed = lists.finish(); !listed) found.wrong = listed.error();
    return found;
}

}  // namespace

std::string restores_before(std::span<const LostHistory> losses, std::uint64_t size) {
    std::string text;
    for (const LostHistory& lost : losses)
        if (lost.kept < size) text += "; " + to_text(lost);
    if (text.empty()) return text;
    return text + ". That may explain the difference, but does not show what was lost, or why";
}

LedgerCheck::LedgerCheck(std::vector<TreeHead> published, const EventLog* log, CheckSaves saves)
    : log_(log), published_(std::move(published)) {
    if (!published_.empty()) own_ = published_.front();
    std::ranges::sort(published_, {}, &TreeHead::size);
    if (!log_) return;
    if (saves == CheckSaves::memory)
        lean_.emplace(*log_, tree_, chains_);
    else
        lost_.emplace(*log_);
}

Result<void, Flaw> LedgerCheck::add(std::string_view leaf, std::optional<std::string_view> personal,
                                    std::vector<Row>& tiles) {
    const std::uint64_t seq = tree_.size();
    TRY(compare_published());
    // A stored ledger states its format; an export doesn't.
    if (!personal && !first_newer_ && is_of_newer_format(leaf)) first_newer_ = seq;
    if (first_newer_) {
        tree_.append(log_ ? stored_leaf_hash(leaf) : leaf_hash(leaf), tiles);
        return {};
    }
    if (!read_links(leaf, links_)) return at(seq, "is damaged");
    if (personal) {
        const std::optional<std::size_t> values = committed_values(leaf, *personal);
        if (!values) return at(seq, "has personal data that its hashes do not cover");
        if (*values != links_.commitments && !erasures_.add_lossy(leaf, *personal, links_))
            return at(seq, "is damaged");
    }
    erasures_.add(links_);
    TRY(check_removal());
    const Digest hash = stored_leaf_hash(leaf);
    const char* wrong = lean_ ? lean_->add(links_, hash) : chains_.add(links_, hash);
    if (!wrong) wrong = reports_.add(leaf, links_);
    if (!wrong) wrong = check_seal();
    if (!wrong) wrong = feeds_.add(leaf, links_, hash);
    if (wrong) return at(seq, wrong);
    if (const auto checked = check_contents(leaf); !checked) wrong_sum_ = at(seq, checked.error());
    tree_.append(hash, tiles);
    if (links_.stream.kind == StreamKind::ledger && reviews_.add(leaf)) reviews_.end = tree_.head();
    return {};
}

Result<void, std::string> LedgerCheck::check_contents(std::string_view leaf) {
    const bool adds_up = recomputes_sums_ && !wrong_sum_;
    if (adds_up) {
        read_row_counts(leaf, rows_);
        summaries_.add(links_, rows_);
        TRY(statements_.add(leaf, links_, rows_));
    }
    if (links_.stream.kind != StreamKind::ledger) {
        losses_.skip(links_.seq, links_.time);
        if (adds_up && leaf_states_sums(leaf)) return std::string("is in the wrong stream");
        return {};
    }
    const auto event = decode(leaf, {});
    if (!event && adds_up && leaf_states_sums(leaf)) return std::string("is damaged");
    if (!event) return {};
    if (const auto* rotated = get_if<LogKeyRotated>(&event->body))
        rotations_.push_back({links_.seq, rotated->before, rotated->after});
    losses_.add(*event);
    if (!adds_up) return {};
    TRY(summaries_.add(*event));
    return statements_.add(*event);
}

const char* LedgerCheck::check_seal() {
    if (lean_) return lean_->compare_seal(links_);
    const bool is_outdated = seals_.is_outdated(links_);
    if (is_outdated) outdated_.push_back({tree_.head(), *links_.seal});
    return is_outdated || chains_.lacks_uses() ? nullptr : seals_.add(links_);
}

Result<void, Flaw> LedgerCheck::check_removal() {
    const std::uint64_t seq = tree_.size();
    if (links_.is_removed && !log_) return at(seq, "was removed: only its hash is there");
    if (const char* wrong = removals_.add(links_)) return at(seq, wrong);
    if (lost_) seals_.resume_after_removal(links_, *lost_, chains_);
    return {};
}

// The trees of the size that is reached.
Result<void, Flaw> LedgerCheck::compare_published() {
    while (compared_ < published_.size() && published_[compared_].size == tree_.size()) {
        if (tree_.head() != published_[compared_]) {
            if (!forked_) forked_ = size();
            if (published_[compared_] == own_)
                return Flaw{std::nullopt, differs_from_checkpoint(*forked_)};
        }
        compared_ += 1;
    }
    return {};
}

// Anybody who can write the files can append a record that nobody has signed.
std::string LedgerCheck::signed_restores_before(std::uint64_t size) const {
    if (tree_.size() < own_.size) return {};
    const auto end = std::ranges::lower_bound(losses_.found(), own_.size, {}, &LostHistory::seq);
    return restores_before({losses_.found().begin(), end}, size);
}

Result<void, Flaw> LedgerCheck::finish() {
    TRY(compare_published());
    if (forked_)
        return Flaw{std::nullopt,
                    differs_from_checkpoint(*forked_) + signed_restores_before(*forked_)};
    if (const auto seq = erasures_.first_unexplained())
        return at(*seq, "lacks personal data that its hashes cover, and no event erased it");
    if (compared_ < published_.size()) {
        const std::uint64_t longest = published_.back().size;
        return at(size(), "is missing: " + std::to_string(longest) +
                              " events were signed, but the ledger has only " +
                              std::to_string(size()) + signed_restores_before(longest));
    }
    if (first_newer_) return at(*first_newer_, has_newer_format);
    return check_removals_explained();
}

Verification LedgerCheck::verdict(const Result<void, Flaw>& status) const {
    return {.head = head(),
            .keys = chains_.key_count(),
            .wrong = status ? wrong_sum_ : std::optional(status.error()),
            .newest = chains_.time(),
            .removals = removals(),
            .erased_events = erased_events(),
            .outdated_seals = outdated_,
            .rotations = rotations_,
            .losses = losses_.found(),
            .statements = statements_.found(),
            .daily_sums = summaries_.found()};
}

Result<void, Flaw> LedgerCheck::check_removals_explained() const {
    if (!log_) return {};
    if (const auto seq = removals_.first_unexplained(*log_))
        return at(*seq, "was removed, but no DetailsRemoved event says so");
    if (!chains_.lacks_uses()) return {};
    return at(removals_.found().front().end - 1, "was removed before a summary stated its checks");
}

LogVerifier::LogVerifier(const EventLog& log, std::vector<TreeHead> published, CheckSaves saves)
    : log_(log),
      total_(log.next_seq()),
      check_(std::move(published), &log, saves),
      cursor_(log.scan(0)) {}

bool LogVerifier::step() {
    if (check_.prepare()) return true;
    if (!second_reading_) {
        check_next();
        return status_.has_value();
    }
    if (second_reading_->wants_more()) {
        if (const auto item = cursor_->next()) {
            second_reading_->add(item->leaf);
            return true;
        }
    }
    status_ = second_reading_->finish();
    return false;
}

void LogVerifier::check_next() {
    const auto item = cursor_->next();
    if (!item) return check_end();
    std::vector<Row> tiles;
    status_ = item->seq == size() ? check_.add(item->leaf, item->personal, tiles)
                                  : at(size(), "is missing");
    for (const Row& tile : tiles) {
        const auto stored = log_.row(tile.family, tile.key);
        if (status_ && stored != tile.value) status_ = difference(tile, stored, size());
    }
}

void LogVerifier::check_end() {
    if (!cursor_->status())
        status_ = at(size(), "can't be read: " + cursor_->status().error().what);
    if (status_ && size() < total_) status_ = at(size(), "is missing");
    if (status_) status_ = check_.finish();
    if (status_) status_ = compare_end(log_, check_);
    second_reading_.emplace(check_.outdated_seals(), &log_);
    if (second_reading_->wants_more()) cursor_ = log_.scan(0);
}

Verification LogVerifier::result() const {
    Verification found = check_.verdict(status_);
    if (found.wrong) found.wrong = narrowed(*found.wrong, log_);
    return found;
}

Verification verify_log(const EventLog& log, std::vector<TreeHead> published,
                        const Progress& progress) {
    LogVerifier verifier(log, std::move(published));
    return run_verifier(verifier, log, progress);
}

Verification verify_log_and_sums(const EventLog& log, std::vector<TreeHead> published,
                                 const Progress& progress) {
    LogVerifier verifier(log, std::move(published));
    verifier.recompute_sums();
    return run_verifier(verifier, log, progress);
}

}}  // namespace keyledger::projections

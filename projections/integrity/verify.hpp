#pragma once
// Verifies a whole ledger from its bytes alone: every hash, the tree beside the events, the chains
// of all streams, what was sealed and what was signed. Changes nothing.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/log/export_directory.hpp"  // Progress
#include "ledger/log/tree_rows.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signers.hpp"
#include "ledger/rules/lost_history.hpp"
#include "projections/integrity/chains.hpp"
#include "projections/integrity/erasures.hpp"
#include "projections/integrity/feed_check.hpp"
#include "projections/integrity/lean_check.hpp"
#include "projections/integrity/loss_finder.hpp"
#include "projections/integrity/lost_totals.hpp"
#include "projections/integrity/outdated_seals.hpp"
#include "projections/integrity/removals.hpp"
#include "projections/integrity/report_check.hpp"
#include "projections/integrity/review_lists.hpp"
#include "projections/integrity/seal_check.hpp"
#include "projections/integrity/statement_check.hpp"
#include "projections/integrity/summary_check.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Both refuse the same ledgers. `memory` needs a log, and neither counts keys nor lists outdated
// seals; see LeanCheck.
enum class CheckSaves : std::uint8_t { time, memory };

struct Verification;

// Takes in the events of a ledger, one after the other, and holds them to each other and to the
// trees that were signed. Lives on one thread.
class LedgerCheck {
public:
    // `published` are trees that the ledger must extend. `log` has the events, of which a rule may
    // have removed some, and outlives it; null: all must be there, as in an export.
    // The first of the trees is the ledger's own.
    explicit LedgerCheck(std::vector<TreeHead> published, const EventLog* log = nullptr,
                         CheckSaves saves = CheckSaves::time);
    LedgerCheck(const LedgerCheck&) = delete;
    LedgerCheck& operator=(const LedgerCheck&) = delete;
    ~LedgerCheck() = default;

    // Call this before the first event to verify statements and daily sums too. Only audits do: a
    // wrong bill must not stand in the way of a backup or a restore.
    void recompute_sums() { recomputes_sums_ = true; }
    // If it saves memory, call this before the first event, until it returns false.
    bool prepare() { return lean_ && lean_->look_for_seals(); }

    // The next event. `personal` is what is kept beside it; nothing where that is not known, as in
    // an export.
    // The tiles that it completes are appended to `tiles`. Of no use after a flaw.
    Result<void, Flaw> add(std::string_view leaf, std::optional<std::string_view> personal,
                           std::vector<Row>& tiles);
    // After the last one: whether all that was signed is there.
    Result<void, Flaw> finish();
    // `status` is the result of this check and of those that followed it. A wrong sum shows only
    // here, so that a damaged event isn't reported as a false bill.
    Verification verdict(const Result<void, Flaw>& status) const;

    std::uint64_t size() const { return tree_.size(); }
    TreeHead head() const { return tree_.head(); }
    const TreeWriter& tree() const { return tree_; }
    const Chains& chains() const { return chains_; }
    const RemovalsByDetails& removals() const { return removals_.found(); }
    // How many events lack personal values, all of which were erased after a finish without a flaw.
    std::size_t erased_events() const { return erasures_.events(); }
    // The ledger is verified only once an OutdatedSealCheck has passed these too.
    const std::vector<OutdatedSeal>& outdated_seals() const { return outdated_; }
    // Likewise for a ReviewListCheck.
    const FoundReviews& reviews() const { return reviews_; }
    const std::vector<SignerChange>& rotations() const { return rotations_; }

private:
    Result<void, Flaw> compare_published();
    Result<void, std::string> check_contents(std::string_view leaf);
    std::string signed_restores_before(std::uint64_t size) const;
    Result<void, Flaw> check_removal();
    const char* check_seal();
    Result<void, Flaw> check_removals_explained() const;

    const EventLog* log_;
    std::vector<TreeHead> published_;  // by size
    std::size_t compared_ = 0;         // of those
    TreeHead own_{};
    // The size of the first other tree that differs. A later event may record a restore.
    std::optional<std::uint64_t> forked_;
    LossFinder losses_;
    bool recomputes_sums_ = false;
    StatementCheck statements_;
    SummaryCheck summaries_;
    std::vector<RowCounts> rows_;
    std::optional<Flaw> wrong_sum_;  // the first
    TreeWriter tree_;
    Chains chains_;
    SealCheck seals_;
    std::vector<OutdatedSeal> outdated_;
    std::vector<SignerChange> rotations_;
    FoundReviews reviews_;
    FeedCheck feeds_;
    ReportCheck reports_;
    Removals removals_;
    Erasures erasures_;
    std::optional<LostTotals> lost_;  // only with a log
    std::optional<LeanCheck> lean_;   // in place of `seals_` and `lost_`
    // From an event of a newer format on, only the tree is checked: it tells whether that event
    // was signed, or is damaged.
    std::optional<std::uint64_t> first_newer_;
    LeafLinks links_;
};

struct Verification {
    TreeHead head;
    std::size_t keys = 0;
    std::optional<Flaw> wrong;  // the first
    Timestamp newest{};         // the time of the last event
    RemovalsByDetails removals{};
    std::size_t erased_events = 0;  // that lack personal values
    std::vector<OutdatedSeal> outdated_seals{};
    std::vector<SignerChange> rotations{};
    std::vector<LostHistory> losses{};
    ComparedSums statements{}, daily_sums{};
};

// Names the restores and recoveries that kept fewer than `size` events, to be appended to the
// complaint about a checkpoint of that size. Empty if there are none.
std::string restores_before(std::span<const LostHistory> losses, std::uint64_t size);

// Verifies a stored ledger in small steps. `log` outlives it.
class LogVerifier {
public:
    LogVerifier(const EventLog& log, std::vector<TreeHead> published,
                CheckSaves saves = CheckSaves::time);

    void recompute_sums() { check_.recompute_sums(); }
    // Reads one event. Returns false when the result is known.
    bool step();
    std::uint64_t size() const { return check_.size(); }
    Verification result() const;
    const FoundReviews& reviews() const { return check_.reviews(); }

private:
    void check_next();
    void check_end();

    const EventLog& log_;
    const std::uint64_t total_;
    LedgerCheck check_;
    std::optional<OutdatedSealCheck> second_reading_;
    std::unique_ptr<EventCursor> cursor_;
    Result<void, Flaw> status_;
};

// `progress(done, total)` is called now and then. Any thread; the log may be open for reading
// alone.
Verification verify_log(const EventLog& log, std::vector<TreeHead> published,
                        const Progress& progress = {});
// The same, and it recomputes statements and daily sums.
Verification verify_log_and_sums(const EventLog& log, std::vector<TreeHead> published,
                                 const Progress& progress = {});

}}  // namespace keyledger::projections

#include "http/api/reviews/review_items.hpp"

#include "http/api/reviews/review_handlers.hpp"
#include "http/door/paging.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "projections/export/review_json.hpp"
#include "projections/export/value_json.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/identity_index.hpp"

#include <map>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Fills one page on the history thread.
class ReviewItemPage {
public:
    ReviewItemPage(const AdminDoor& door, StoredReview& review, Page page,
                   std::optional<ReviewOutcome> wanted, JsonWriter& writer)
        : door_(door), review_(review), page_(page), wanted_(wanted), writer_(writer) {}

    // Returns whether to call it again.
    bool go_on() {
        constexpr std::size_t items_per_turn = 16;
        if (review_.load_more()) return true;
        has_failed_ = !review_.list();
        for (std::size_t i = 0; i < items_per_turn; ++i, ++page_.position) {
            if (has_failed_ || !next()) return false;
            const ReviewItem& item = review_.list()->items[page_.position];
            const ReviewOutcome outcome = review_.outcome_of(item);
            if (wanted_ && outcome != *wanted_) continue;
            if (page_.limit-- == 0) return false;
            write(item, outcome);
        }
        return !has_failed_;
    }

    bool has_failed() const { return has_failed_; }
    std::optional<std::uint64_t> next() const {
        if (page_.position >= review_.terms().count) return {};
        return page_.position;
    }

private:
    // Hundreds of items can share the event of their decision.
    const Envelope* envelope(std::uint64_t seq) {
        const auto [known, is_new] = envelopes_.try_emplace(seq);
        if (!is_new) return &known->second;
        std::optional<PastEvent> past = door_.history().event(seq);
        if (past) known->second = std::move(past->event.envelope);
        has_failed_ |= !past;
        name_actor(known->second.actor, door_.tables());
        return &known->second;
    }

    void write_limit(const KeyState& key, std::uint64_t seq) {
        if (rules_.empty())
            rules_ = door_.history().scope_rules(key.workspace, door_.tables().applied());
        const WorkspaceDocument* in_force = nullptr;
        for (const auto& [since, rules] : rules_)
            if (since <= seq) in_force = &rules;
        if (in_force) write_scope_limit(writer_, key, *in_force);
    }

    void write(const ReviewItem& item, ReviewOutcome outcome) {
        const std::optional<PastKey> current = door_.past().key_at(item.id, no_end);
        // A kept key is shown as the reviewer saw it.
        const bool is_kept = outcome == ReviewOutcome::keep;
        const auto shown = is_kept ? door_.past().key_at(item.id, item.decided_seq) : current;
        const auto access =
            review_.subjects().access_at(item.id, is_kept ? item.decided_seq : review_.as_of());
        has_failed_ = !current || !shown || !access;
        if (has_failed_) return;
        KeyState key = current->state;
        current->account_standing.impose_on(key);
        write_reviewed_key(writer_.begin_object(), shown->state);
        KeyState capped = shown->state;
        shown->account_standing.limit_scopes_of(capped);
        if (may_have_scope_limit(capped)) write_limit(capped, is_kept ? item.decided_seq : no_end);
        write_effective_access(writer_, access->effective());
        const std::uint64_t decided_seq = outcome == ReviewOutcome::pending ? 0 : item.decided_seq;
        if (decided_seq != item.decided_seq) writer_.field("reopened", true);
        write_text_or_null(writer_.key("hint"), shown->state.secrets.back().hint);
        writer_.field("status", ledger::to_text(status_of(key, door_.now())));
        writer_.field("revision", decided_seq ? item.decided_revision : key.revision);
        writer_.field("listedRevision", item.listed_revision);
        writer_.field("currentRevision", key.revision);
        writer_.field("lastUsedAt", current->use.last_used_at);
        write_past(writer_, key.past);
        write_acting_party(writer_.key("createdBy"), envelope(key.created_seq));
        const auto decided = outcome == ReviewOutcome::already_revoked ? key.seq : decided_seq;
        write_review_decision(writer_, outcome, decided ? envelope(decided) : nullptr);
        writer_.end_object();
    }

    const AdminDoor& door_;
    StoredReview& review_;
    Page page_;  // the part that is left
    std::optional<ReviewOutcome> wanted_;
    JsonWriter& writer_;
    std::map<std::uint64_t, Envelope> envelopes_;
    History::ScopeRules rules_;
    bool has_failed_ = false;
};

}  // namespace

boost::asio::awaitable<Handled> list_review_items(AdminDoor& door, Exchange& exchange,
                                                  const Caller& caller) {
    const auto review = review_in_path(door, exchange, caller);
    if (!review) co_return Rejection{Refusal::review_not_found};
    QueryReader query(exchange.request.query, {"limit", "cursor", "decision"});
    const Page asked = read_page(query);
    std::optional<ReviewOutcome> wanted;
    if (const auto word = query.word("decision", {"pending", "keep", "revoke", "already_revoked"}))
        wanted = static_cast<ReviewOutcome>(*word);
    if (query.has_faults()) co_return query.faults();
    ListWriter list;
    ReviewItemPage page(door, *review, asked, wanted, list.items());
    const auto fill = [&] { return page.go_on(); };
    co_await door.history_thread().run(fill);
    if (page.has_failed()) co_return ApiError::internal;
    door.note_read(caller, query,
                   {.route = "/v1/reviews/{id}/items",
                    .until = door.tables().applied(),
                    .of_workspace = review->opening().workspace});
    co_return answer_json(exchange, 200, list.finish_page(page.next()));
}

}}  // namespace keyledger::http

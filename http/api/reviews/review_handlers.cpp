#include "http/api/reviews/review_handlers.hpp"

#include "http/api/reviews/review_bodies.hpp"
#include "http/door/paging.hpp"
#include "projections/export/review_json.hpp"
#include "projections/history/review_search.hpp"
#include "projections/indexes/review_rows.hpp"

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// How often a command is prepared again because its keys changed on the way to the ledger.
constexpr int review_attempts_max = 10;

// For a review that has been counted, on the history thread. False if an event can't be read.
bool write_review(JsonWriter& writer, StoredReview& review, const Caller& caller, Timestamp now) {
    const Envelope& opening = review.opening();
    const Envelope* closing = review.closing();
    writer.begin_object().field("id", ledger::to_text(review.terms().review));
    write_review_terms(writer.field("workspace", opening.workspace), review.terms());
    writer.field("status", review.status());
    writer.field("overdue", !closing && now >= review.terms().due_at);
    write_review_counts(writer, review.counts());
    write_acting_party(writer.field("openedAt", opening.time).key("openedBy"), &opening);
    writer.field("closedAt", closing ? std::optional(closing->time) : std::nullopt);
    write_acting_party(writer.key("closedBy"), closing);
    const bool has_rules =
        closing ? !review.signed_rules().empty() : opening.workspace == system_slug;
    if (has_rules && !caller.authority.bound_workspace) {
        const auto rules = review.subjects().rules_at(review.as_of());
        if (!rules) return false;
        write_reviewed_rules(writer, *rules);
    }
    writer.field("seq", opening.seq).end_object();
    return true;
}

asio::awaitable<Handled> answer_review(const AdminDoor& door, Exchange& exchange,
                                       const Caller& caller, int status, ReviewId id) {
    std::string body;
    std::unique_ptr<StoredReview> review;
    const auto write = [&] {
        if (!review) review = StoredReview::find(door.tables(), door.history(), id);
        if (!review) return false;
        if (review->count_more()) return true;
        JsonWriter writer(body);
        if (!write_review(writer, *review, caller, door.now())) body.clear();
        return false;
    };
    co_await door.history_thread().run(write);
    if (body.empty()) co_return ApiError::internal;
    if (status == 201)
        append_header(exchange.response.headers, "Location", "/v1/reviews/" + ledger::to_text(id));
    co_return answer_json(exchange, status, std::move(body));
}

// Tells the ledger's own objection from a stale revision in the request, which has a pointer.
bool has_outdated_findings(const RequestProblem& problem) {
    const auto* rejection = std::get_if<Rejection>(&problem);
    return is_refusal(problem, Refusal::stale_revision) && rejection->pointer.empty();
}

// These two fill in a command on the history thread. False if an event can't be read.
bool find_effective_access(StoredReview& review, DecideReview& command) {
    for (const KeyDecision& item : command.items) {
        if (item.revokes || !review.list() || !review.list()->find(item.id)) continue;
        const auto access = review.subjects().access_at(item.id, command.checked_at);
        if (!access) return false;
        if (auto effective = access->effective())
            command.effective[item.id] = *std::move(effective);
    }
    return true;
}

bool find_signed_rules(StoredReview& review, std::uint64_t seen_at, CloseReview& command) {
    if (command.workspace != system_slug) return true;
    const auto seen = review.subjects().rules_at(std::max(seen_at, review.terms().as_of));
    const auto rules = review.subjects().rules_at(command.checked_at);
    const auto edits = review.subjects().rule_edits_at(command.checked_at);
    if (!seen || !rules || !edits) return false;
    command.rule_edits = *edits;
    command.rules = rules->events();
    command.rule_revisions = rules->revisions();
    command.are_rules_widened = rules->exceeds(*seen);
    return true;
}

Result<void> may_review_workspace(const AdminDoor& door, const Caller& caller,
                                  const std::string& slug) {
    if (is_bound_elsewhere(caller, slug)) return Rejection{Refusal::beyond_authority};
    if (!door.workspace_now(slug)) return Rejection{Refusal::workspace_not_found, "", {slug}};
    return {};
}

}  // namespace

std::unique_ptr<StoredReview> review_in_path(const AdminDoor& door, const Exchange& exchange,
                                             const Caller& caller) {
    const std::optional<ReviewId> id = parse_review_id(exchange.captures.front());
    auto review = id ? StoredReview::find(door.tables(), door.history(), *id) : nullptr;
    if (review && is_bound_elsewhere(caller, review->opening().workspace)) return nullptr;
    return review;
}

OrProblem<void> sees_review(const AdminDoor& door, const Exchange& exchange, const Caller& caller) {
    if (!review_in_path(door, exchange, caller)) return Rejection{Refusal::review_not_found};
    return {};
}

asio::awaitable<Handled> open_review(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    Parsed<NewReviewBody> body = parse_new_review(exchange.request.body, door.now());
    if (!body) co_return body.faults();
    const Result<void> allowed = may_review_workspace(door, caller, body->command.workspace);
    if (!allowed) co_return allowed.error();
    ReviewSearch search(door.tables(), door.history(), body->command);
    const auto search_on = [&] { return search.go_on(door.now()); };
    co_await door.history_thread().run(search_on);
    if (search.has_failed()) co_return ApiError::internal;
    body->command.opened.review = {mint_uuid7(door.now(), door.random())};
    auto submitting = door.submit(exchange, caller, std::move(body->command), body->remarks);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return receipt.error();
    // A repeated request gets the review that the first one opened.
    const std::optional<PastEvent> first = door.history().event(receipt->first_seq);
    const ReviewId* id = first ? review_of(first->event.body) : nullptr;
    if (!id) co_return ApiError::internal;
    co_return co_await answer_review(door, exchange, caller, receipt->replayed ? 200 : 201, *id);
}

asio::awaitable<Handled> list_reviews(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "workspace", "status"});
    const Page page = read_page(query);
    std::optional<std::string> workspace = query.text("workspace", query_word_bytes_max);
    std::optional<std::string> status;
    if (query.word("status", {"open", "signed", "cancelled"}))
        status = query.text("status", query_word_bytes_max);
    if (query.has_faults()) co_return query.faults();
    if (workspace) {
        const Result<void> allowed = may_review_workspace(door, caller, *workspace);
        if (!allowed) co_return allowed.error();
    }
    if (!workspace) workspace = caller.authority.bound_workspace;

    ListWriter list;
    std::uint64_t end = door.tables().applied() + 1;
    if (page.position != 0) end = std::min(end, page.position);
    std::size_t left = page.limit;
    std::optional<std::uint64_t> next;
    bool is_damaged = false;
    std::unique_ptr<StoredReview> counting;
    const auto list_one = [&] {
        if (counting) {
            if (counting->count_more()) return true;
            is_damaged = !write_review(list.items(), *counting, caller, door.now());
            counting.reset();
            return !is_damaged;
        }
        const auto found = review_opened_before(door.history().log(), end);
        if (!found) return false;
        end = found->opened_seq;
        if (workspace && found->workspace != *workspace) return true;
        auto review = StoredReview::find(door.tables(), door.history(), found->id);
        is_damaged = !review;
        if (!review || (status && review->status() != *status)) return !is_damaged;
        if (left-- == 0)
            next = end + 1;
        else
            counting = std::move(review);
        return !next;
    };
    co_await door.history_thread().run(list_one);
    if (is_damaged) co_return ApiError::internal;
    co_return answer_json(exchange, 200, list.finish_page(next));
}

asio::awaitable<Handled> show_review(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const auto review = review_in_path(door, exchange, caller);
    if (!review) co_return Rejection{Refusal::review_not_found};
    const OrProblem<void> query = require_no_query(exchange.request);
    if (!query) co_return query.error();
    co_return co_await answer_review(door, exchange, caller, 200, review->terms().review);
}

asio::awaitable<Handled> decide_review(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const auto review = review_in_path(door, exchange, caller);
    if (!review) co_return Rejection{Refusal::review_not_found};
    std::optional<Parsed<DecisionsBody>> body;
    const auto parse = [&] { body.emplace(parse_decisions(exchange.request.body)); };
    co_await door.work_on_body(exchange, parse);
    if (!*body) co_return body->faults();
    const ReviewId id = review->terms().review;
    for (int attempt = 0; attempt < review_attempts_max; ++attempt) {
        const auto current = StoredReview::find(door.tables(), door.history(), id);
        if (!current) co_return ApiError::internal;
        DecideReview command{id, review->opening().workspace, (*body)->items, current->as_of()};
        bool is_read = false;
        const auto prepare = [&] { is_read = find_effective_access(*current, command); };
        co_await door.history_thread().once(prepare);
        if (!is_read) co_return ApiError::internal;
        auto submitting = door.submit(exchange, caller, std::move(command), (*body)->remarks);
        const auto receipt = co_await std::move(submitting);
        if (receipt) co_return co_await answer_review(door, exchange, caller, 200, id);
        if (!has_outdated_findings(receipt.error())) co_return receipt.error();
    }
    co_return ApiError::unavailable;
}

asio::awaitable<Handled> sign_review(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    Parsed<SigningBody> body = parse_signing(exchange.request.body, door.tables().applied());
    std::uint64_t checked_at = 0;
    for (int attempt = 0; attempt < review_attempts_max; ++attempt) {
        const auto review = review_in_path(door, exchange, caller);
        if (!review) co_return Rejection{Refusal::review_not_found};
        if (!body) co_return body.faults();
        const ReviewId id = review->terms().review;
        CloseReview command{id, review->opening().workspace, true, review->as_of()};
        bool is_read = false;
        const auto prepare = [&] {
            if (review->count_more(checked_at)) return true;
            is_read = find_signed_rules(*review, body->rules_as_of, command);
            return false;
        };
        co_await door.history_thread().run(prepare);
        if (!is_read) co_return ApiError::internal;
        command.reopened = review->reopened();
        if (command.reopened == 0) checked_at = command.checked_at;
        auto submitting = door.submit(exchange, caller, std::move(command), body->remarks);
        const auto receipt = co_await std::move(submitting);
        if (receipt) co_return co_await answer_review(door, exchange, caller, 200, id);
        if (!has_outdated_findings(receipt.error())) co_return receipt.error();
    }
    co_return ApiError::unavailable;
}

ChangeOrProblem cancel_review(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const auto review = review_in_path(door, exchange, caller);
    if (!review) return Rejection{Refusal::review_not_found};
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    const ReviewId id = review->terms().review;
    const auto answer = [&door, &exchange, &caller, id](const Receipt&) {
        return answer_review(door, exchange, caller, 200, id);
    };
    return AdminChange{.command = CloseReview{id, review->opening().workspace, false},
                       .remarks = std::move(remarks),
                       .answer = answer};
}

}}  // namespace keyledger::http

#include "http/api/audit/key_proof_handler.hpp"

#include "http/api/audit/proof_page.hpp"
#include "http/door/paging.hpp"
#include "http/requests/query.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

struct ProofQuestion {
    KeyId key;
    std::optional<std::uint64_t> limit;
    bool with_uses = false;
    std::uint64_t covers = 0;
    CheckTimes times;
    std::optional<ProofCursor> cursor;
};

ProofQuestion read_proof_question(const AdminDoor& door, QueryReader& query, const KeyId& key) {
    ProofQuestion asked;
    asked.key = key;
    query.boolean("proof");
    asked.limit = query.whole_number("limit", 1, proof_page_events_max);
    asked.with_uses = query.boolean("uses").value_or(false);
    const Timestamp now = door.now();
    auto& [since, until] = asked.times;
    since = query.time("since", now, TimeRole::past);
    until = query.time("until", now, TimeRole::range_end);
    if (const auto text = read_cursor_text(query, proof_cursor_bytes_max)) {
        asked.cursor = parse_proof_cursor(*text, key);
        if (!asked.cursor) query.add_fault("cursor", FieldProblem::not_a_cursor);
        asked.with_uses = asked.cursor && asked.cursor->has_uses_left();
        return asked;
    }
    asked.covers = query.whole_number("covers", 0, door.tables().applied()).value_or(0);
    // A range limits only the checks.
    if (asked.times.is_limited() && !asked.with_uses)
        query.add_fault("uses", FieldProblem::not_one_of, {"true"});
    if (until && *until > now) until.reset();
    const Timestamp latest = until ? *until - Duration(1) : now;
    if (since && *since > latest) {
        query.add_fault("since", FieldProblem::out_of_range,
                        {to_rfc3339(Timestamp{}), to_rfc3339(std::max(latest, Timestamp{}))});
    }
    return asked;
}

// Uses stand in one event with those of other keys, and the proof that there is no key names two
// others: not for who is bound to a workspace.
Result<void> may_read_proof(const AdminDoor& door, const Exchange& exchange, const Caller& caller,
                            bool with_uses) {
    if (!caller.authority.bound_workspace) return {};
    TRY(door.key_in_path(exchange, caller));
    if (with_uses) return Rejection{Refusal::beyond_authority};
    return {};
}

// Changes may stand between a key's checks, so the searches below take several events at a time.
constexpr std::size_t edge_search_step = 256;

bool is_key_change(const History& history, std::uint64_t seq) {
    const std::optional<StoredEvent> stored = history.log().read(seq);
    return stored && stream_kind_of(stored->leaf) == StreamKind::key;
}

std::optional<std::uint64_t> last_check_before(const History& history, const KeyId& key,
                                               std::uint64_t end) {
    while (true) {
        const auto seqs =
            history.newest_key_events(key, end, edge_search_step, KeyEvents::with_uses);
        for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq)
            if (!is_key_change(history, *seq)) return *seq;
        if (seqs.size() < edge_search_step) return {};
        end = seqs.front();
    }
}

std::optional<std::uint64_t> first_check_from(const History& history, const KeyId& key,
                                              std::uint64_t from) {
    while (true) {
        const auto seqs = history.key_events(key, from, edge_search_step, KeyEvents::with_uses);
        for (const std::uint64_t seq : seqs)
            if (!is_key_change(history, seq)) return seq;
        if (seqs.size() < edge_search_step) return {};
        from = seqs.back() + 1;
    }
}

// Where a page begins. Page 1 also has an anchor.
struct ProofStart {
    ProofCursor cursor{};
    std::optional<ProofAnchor> anchor{};
    std::uint64_t removed_until = 0;  // as the anchor states it
};

// Returns nothing, and asks for a seal, if none under the checkpoint covers the question.
std::optional<ProofStart> start_proof(const AdminDoor& door, HeadSealer& sealer,
                                      const PublishedCheckpoint& under,
                                      const ProofQuestion& asked) {
    const History& history = door.history();
    const auto first_at = [&](const std::optional<Timestamp>& time) -> std::uint64_t {
        return time ? history.seq_from(*time, door.tables().applied()) : 0;
    };
    const std::uint64_t begin = first_at(asked.times.since), end = first_at(asked.times.until);
    // The seal tells what the removed checks had come to.
    const RemovedRange removal =
        asked.with_uses ? door.tables().retention()->removal(Details::uses) : RemovedRange();
    std::uint64_t covers = std::max({asked.covers + 1, removal.until, begin, end}) - 1;
    const std::shared_ptr<const SealedHeads> sealed = sealer.sealed(under.head.size);
    if (sealed && asked.times.is_limited()) {
        // The horizon may be a read of the history that a rule has removed since.
        const std::optional<StoredEvent> horizon = history.log().read(sealed->at_seq + 1);
        if (horizon && is_removed(horizon->leaf)) covers = std::max(covers, sealed->seq);
    }
    if (!sealed || sealed->at_seq < covers || removal.seq >= under.head.size) {
        sealer.cover(covers);
        return {};
    }
    ProofCursor cursor{.tree = under.head, .previous = under.head.root};
    cursor.end = asked.times.is_limited() ? sealed->at_seq + 1 : under.head.size;
    if (asked.with_uses) cursor.uses_end = cursor.end;
    if (asked.times.since)
        cursor.uses_begin = last_check_before(history, asked.key, begin).value_or(begin);
    cursor.uses_begin = std::max(cursor.uses_begin, removal.until);
    if (asked.times.until) {
        const auto edge = first_check_from(history, asked.key, end);
        cursor.uses_end = edge && *edge < cursor.end ? *edge + 1 : end;
    }
    ProofAnchor anchor{.checkpoint = under.note,
                       .sealed = sealed,
                       .with_uses = asked.with_uses,
                       .times = asked.times};
    if (removal.until > 0) anchor.removal = removal.seq;
    return ProofStart{cursor, std::move(anchor), removal.until};
}

// Whether a rule has removed checks that the page should have. Ask after reading the page.
bool is_overtaken_by_removal(const EventLog& log, const ProofStart& start) {
    const std::uint64_t until = removed_uses(log).until;
    if (start.anchor) return start.anchor->with_uses && until != start.removed_until;
    return start.cursor.has_uses_left() && until > start.cursor.uses_begin;
}

asio::awaitable<Handled> answer_proof_page(const AdminDoor& door, Exchange& exchange,
                                           const Caller& caller, const QueryReader& query,
                                           const PublishedCheckpoint& under,
                                           const ProofQuestion& asked, const ProofStart& start) {
    ProofPage page(door.history(), under.tree, asked.key, start.cursor);
    std::optional<std::string> body;
    bool has_begun = false, is_expired = false;
    const auto turn = [&] {
        if (!std::exchange(has_begun, true)) {
            is_expired = !start.anchor && !page.is_of_this_ledger();
            if (is_expired) return false;
            page.begin(asked.limit.value_or(proof_page_events_max));
        }
        if (page.prove_more()) return true;
        body = page.finish(start.anchor);
        is_expired = is_overtaken_by_removal(door.history().log(), start);
        return false;
    };
    co_await door.history_thread().run(turn);
    if (is_expired && start.anchor) co_return answer_not_covered_yet(exchange);
    if (is_expired) co_return ApiError::proof_expired;
    if (!body) co_return ApiError::internal;
    door.note_read(caller, query,
                   {.route = "/v1/keys/{id}/events",
                    .from = 0,
                    .until = start.cursor.end - 1,
                    .of_key = asked.key,
                    .events = page.events()});
    append_header(exchange.response.headers, "Cache-Control", "private, no-cache");
    co_return answer_json(exchange, 200, std::move(*body));
}

}  // namespace

bool asks_for_proof(const Request& request) {
    QueryReader query(request.query, {"proof"});
    return query.boolean("proof").value_or(false);
}

asio::awaitable<Handled> prove_key(const AdminDoor& door, const ProofSources& sources,
                                   Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = parse_key_id(exchange.captures.front());
    QueryReader query(exchange.request.query,
                      {"proof", "uses", "covers", "limit", "cursor", "since", "until"});
    const ProofQuestion asked = read_proof_question(door, query, key.value_or(KeyId{}));
    if (query.has_faults()) co_return query.faults();
    if (!key || is_plan_id(*key)) co_return Rejection{Refusal::key_not_found};
    const Result<void> allowed = may_read_proof(door, exchange, caller, asked.with_uses);
    if (!allowed) co_return allowed.error();
    std::shared_ptr<const PublishedCheckpoint> under = sources.provable();
    if (!under) co_return ApiError::unavailable;
    std::optional<ProofStart> start;
    if (!asked.cursor) {
        // People keep a proof, so its checkpoint is a cosigned one, which may cover nothing yet.
        under = sources.signer.cosigned();
        const auto find = [&] { start = start_proof(door, sources.sealer, *under, asked); };
        co_await door.history_thread().once(find);
    } else if (asked.cursor->tree.size <= under->head.size) {
        start = ProofStart{.cursor = *asked.cursor};
    } else if (asked.cursor->tree.size > door.tables().applied() + 1) {
        co_return ApiError::proof_expired;
    }
    if (!start) co_return answer_not_covered_yet(exchange);
    if (start->anchor) start->anchor->may_show_any_event = !caller.authority.bound_workspace;
    co_return co_await answer_proof_page(door, exchange, caller, query, *under, asked, *start);
}

}}  // namespace keyledger::http

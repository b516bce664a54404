#include "http/api/audit/ledger_handlers.hpp"

#include "http/api/audit/entry_prover.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/tree_reader.hpp"
#include "ledger/proof/receipt.hpp"
#include "ledger/proof/tiles.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/export/event_json.hpp"

#include <charconv>
#include <limits>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view text_type = "text/plain; charset=utf-8";
constexpr std::string_view bytes_type = "application/octet-stream";
// A newer one may come within the second.
constexpr std::string_view kept_briefly = "public, max-age=1";
// What stands at a place once stands there for ever.
constexpr std::string_view kept_for_ever = "public, max-age=31536000, immutable";
constexpr std::string_view kept_for_ever_by_the_asker = "private, max-age=31536000, immutable";
// Of events that no checkpoint covers yet, each is read and hashed for a proof: the next checkpoint
// is at most a second away.
constexpr std::uint64_t uncovered_events_max = 4096;

Responded answer_kept(Exchange& exchange, std::string_view type, std::string_view cache_control,
                      std::string body) {
    exchange.response.content_type = type;
    append_header(exchange.response.headers, "Cache-Control", cache_control);
    exchange.response.body = std::move(body);
    return {};
}

Handled answer_checkpoint(Exchange& exchange, const PublishedCheckpoint& published) {
    if (published.note.empty()) return ApiError::unavailable;
    return answer_kept(exchange, text_type, kept_briefly, published.note);
}

// Digits alone; nothing if it is no seq.
std::optional<std::uint64_t> parse_seq(std::string_view text) {
    std::uint64_t seq = 0;
    const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), seq);
    if (error != std::errc() || stop != text.data() + text.size()) return {};
    return seq;
}

bool wants_json(const Request& request) {
    return header(request, "Accept").value_or("").find(json_content_type) != std::string_view::npos;
}

std::optional<std::uint64_t> required_number(QueryReader& query, std::string_view name) {
    if (!query.has(name)) query.add_fault(name, FieldProblem::missing_field);
    return query.whole_number(name, 0, std::numeric_limits<std::uint64_t>::max());
}

// A node that catches up may get the rest of an event before it hears of the removal.
RemovedDetails removed_details(const RetentionState& retention, const Envelope& envelope) {
    const bool is_read = envelope.stream.kind == StreamKind::audit;
    const auto& removal = retention.removal(is_read ? Details::reads : Details::uses);
    RemovedDetails removed{.removed_by = {}, .time = envelope.time};
    if (envelope.seq < removal.until) removed.removed_by = removal.seq;
    return removed;
}

void blame(QueryReader& query, std::string_view name, std::uint64_t least, std::uint64_t greatest) {
    query.add_fault(name, FieldProblem::out_of_range,
                    {std::to_string(least), std::to_string(greatest)});
}

std::optional<Tile> tile_in_path(const Request& request) {
    // Clients that take the path of a tile for one segment escape its slashes.
    const std::optional<std::string> path = decoded_segment(request.path);
    return path ? parse_tile_path(*path) : std::nullopt;
}

}  // namespace

bool asks_for_entries(const Request& request) {
    const std::optional<Tile> tile = tile_in_path(request);
    return tile && tile->kind == TileKind::entries;
}

Responded answer_not_covered_yet(Exchange& exchange) {
    append_header(exchange.response.headers, "Retry-After", "1");
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    exchange.response.status = 202;
    return {};
}

Handled LedgerHandlers::checkpoint(Exchange& exchange) const {
    return answer_checkpoint(exchange, *sources_.signer.published());
}

Handled LedgerHandlers::witnessed_checkpoint(Exchange& exchange) const {
    return answer_checkpoint(exchange, *sources_.signer.witnessed());
}

void LedgerHandlers::key(Exchange& exchange) const {
    answer_kept(exchange, text_type, kept_briefly,
                to_text(sources_.keys.load()->verifiers.front()) + "\n");
}

void LedgerHandlers::policy(Exchange& exchange) const {
    answer_kept(exchange, text_type, kept_briefly, to_text(*sources_.signer.policy()));
}

std::shared_ptr<const PublishedCheckpoint> ProofSources::provable() const {
    auto published = signer.published();
    if (published->note.empty() || published->tree.head() != published->head) return nullptr;
    return published;
}

// False if too much must be read for it as long as no checkpoint covers it.
bool LedgerHandlers::may_be_proved(const PublishedCheckpoint& under, std::uint64_t size) const {
    return size <= under.head.size + uncovered_events_max;
}

Handled LedgerHandlers::inclusion(Exchange& exchange) const {
    const Published published = sources_.provable();
    if (!published) return ApiError::unavailable;
    const std::uint64_t newest = door_.tables().applied() + 1;
    QueryReader query(exchange.request.query, {"seq", "size"});
    const auto seq = required_number(query, "seq");
    // Where the newest checkpoint does not cover the event yet, the next one will.
    const std::uint64_t usual = seq && *seq >= published->head.size ? newest : published->head.size;
    const auto asked = query.whole_number("size", 1, newest);
    const std::uint64_t size = asked.value_or(usual);
    if (seq && *seq >= size) blame(query, "seq", 0, size - 1);
    if (query.has_faults()) return query.faults();
    if (!may_be_proved(*published, size)) return ApiError::unavailable;
    TreeReader tree(sources_.log, published->tree);
    const auto read = [&](Subtree subtree) { return tree.subtree(subtree); };
    const std::optional<Digest> leaf = read({0, *seq});
    const std::optional<Proof> proof = inclusion_proof({*seq, size}, read);
    if (!leaf || !proof) return ApiError::internal;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("seq", *seq).field("size", size);
    writer.field("leafHash", std::string_view(to_base64(ledger::view_of(*leaf))));
    write_hashes(writer, *proof);
    writer.end_object();
    append_header(exchange.response.headers, "Cache-Control", asked ? kept_for_ever : kept_briefly);
    return answer_json(exchange, 200, std::move(body));
}

Handled LedgerHandlers::consistency(Exchange& exchange) const {
    const Published published = sources_.provable();
    if (!published) return ApiError::unavailable;
    const std::uint64_t newest = door_.tables().applied() + 1;
    QueryReader query(exchange.request.query, {"from", "to"});
    const auto from = required_number(query, "from");
    const auto asked = query.whole_number("to", 0, newest);
    const std::uint64_t to = asked.value_or(published->head.size);
    if (from && *from > to) blame(query, "from", 0, to);
    if (query.has_faults()) return query.faults();
    if (!may_be_proved(*published, to)) return ApiError::unavailable;
    TreeReader tree(sources_.log, published->tree);
    const std::optional<Proof> proof =
        consistency_proof({*from, to}, [&](Subtree subtree) { return tree.subtree(subtree); });
    if (!proof) return ApiError::internal;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("from", *from).field("to", to);
    write_hashes(writer, *proof);
    writer.end_object();
    append_header(exchange.response.headers, "Cache-Control", asked ? kept_for_ever : kept_briefly);
    return answer_json(exchange, 200, std::move(body));
}

// 404 where there is no such event.
OrProblem<std::uint64_t> LedgerHandlers::seq_in_path(const Exchange& exchange) const {
    const auto seq = parse_seq(exchange.captures.front());
    if (seq && *seq <= door_.tables().applied()) return *seq;
    return ApiError::not_found;
}

// 403 if it is of a workspace that the caller is kept out of, as uses are, which speak
// of all; 410 if its details were removed.
OrProblem<StoredEvent> LedgerHandlers::readable_event(const Caller& caller,
                                                      std::uint64_t seq) const {
    std::optional<StoredEvent> stored = sources_.log.read(seq);
    // What the tree beside it does not hold, or holds otherwise, is no event of this ledger's.
    const Published published = sources_.signer.published();
    TreeReader tree(sources_.log, published->tree);
    const std::optional<Digest> leaf_in_tree = tree.subtree({0, seq});
    if (!stored || leaf_in_tree != stored_leaf_hash(stored->leaf)) {
        return ApiError::internal;
    }
    if (caller.authority.bound_workspace) {
        const std::optional<Event> event = decode(stored->leaf, stored->personal);
        if (!event || !is_within_workspace(*event, *caller.authority.bound_workspace)) {
            return Rejection{Refusal::beyond_authority};
        }
    }
    const std::optional<Event> removed = read_removed(stored->leaf);
    if (!removed) return *std::move(stored);
    return removed_details(*door_.tables().retention(), removed->envelope);
}

Handled LedgerHandlers::entry(Exchange& exchange, const Caller& caller) const {
    const std::uint64_t seq = TRY(seq_in_path(exchange));
    StoredEvent stored = TRY(readable_event(caller, seq));
    const QueryReader query(exchange.request.query, {});
    door_.note_read(caller, query,
                    {.route = "/v1/ledger/entries/{seq}", .from = seq, .until = seq, .events = 1});
    append_header(exchange.response.headers, "Vary", "Accept");
    if (!wants_json(exchange.request))
        return answer_kept(exchange, bytes_type, kept_for_ever_by_the_asker,
                           std::move(stored.leaf));
    std::optional<Event> event = decode(stored.leaf, stored.personal);
    if (!event) return ApiError::internal;
    name_actor(event->envelope.actor, door_.tables());
    std::string body;
    append_event(body, *event, leaf_hash(stored.leaf));
    return answer_json(exchange, 200, std::move(body));
}

Handled LedgerHandlers::receipt(Exchange& exchange, const Caller& caller) const {
    const std::uint64_t seq = TRY(seq_in_path(exchange));
    if (!sources_.provable()) return ApiError::unavailable;
    const Published published = sources_.signer.covering(seq);
    StoredEvent stored = TRY(readable_event(caller, seq));
    if (seq >= published->head.size) {
        // It is committed; others cosign a checkpoint over it within the second.
        return answer_not_covered_yet(exchange);
    }
    TreeReader tree(sources_.log, published->tree);
    std::optional<Proof> proof = inclusion_proof(
        {seq, published->head.size}, [&](Subtree subtree) { return tree.subtree(subtree); });
    if (!proof) return ApiError::internal;
    door_.note_read(caller, QueryReader(exchange.request.query, {}),
                    {.route = "/v1/ledger/receipts/{seq}", .from = seq, .until = seq, .events = 1});
    const ProofReceipt receipt{.extra = std::move(stored.leaf),
                               .index = seq,
                               .hashes = std::move(*proof),
                               .checkpoint = published->note};
    return answer_kept(exchange, text_type, "private, no-cache", to_text(receipt));
}

Handled LedgerHandlers::tile(Exchange& exchange, const Caller* caller) const {
    const std::optional<Tile> asked = tile_in_path(exchange.request);
    const bool entries = asks_for_entries(exchange.request);
    const Published published = sources_.provable();
    if (!published) return ApiError::unavailable;
    if (!asked || !is_inside(*asked, published->head.size)) return ApiError::not_found;
    const std::uint64_t whole_from = entries ? door_.tables().retention()->whole_from() : 0;
    if (asked->index < whole_from / tile_width_max) {
        answer_problem(exchange, ApiError::not_found);
        append_header(exchange.response.headers, "X-Ledger-Minimum-Index", whole_from);
        return Responded{};
    }
    TreeReader tree(sources_.log, published->tree);
    std::optional<std::string> bytes = tree.tile(*asked);
    if (!bytes) return ApiError::internal;
    if (caller) {
        const std::uint64_t first = asked->index * tile_width_max;
        door_.note_read(*caller, QueryReader(exchange.request.query, {}),
                        {.route = "/tile/entries/{index}",
                         .from = first,
                         .until = first + asked->width - 1,
                         .events = asked->width});
    }
    return answer_kept(exchange, bytes_type, entries ? kept_for_ever_by_the_asker : kept_for_ever,
                       std::move(*bytes));
}

}}  // namespace keyledger::http

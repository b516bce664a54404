#include "http/door/admin_door.hpp"

#include "http/door/stale_answers.hpp"
#include "http/door/stale_horizon.hpp"
#include "http/requests/field_reader.hpp"
#include "http/requests/if_match.hpp"
#include "http/responses/error_rows.hpp"
#include "http/responses/messages.hpp"
#include "http/wire/idempotency_key.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/format_move.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/sequencer/read_batcher.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

// Longer than any lease: an answer that does not wait so long would promise too much.
constexpr Duration everywhere_deadline = std::chrono::seconds(60);

// A stored hash of a path with an owner would confirm a guess, even after an erasure. So the
// customer's ID takes the owner's place, or only the workspace for PUT, which may create the ID.
std::string idempotency_path(const Exchange& exchange) {
    if (exchange.customer_route.empty()) return std::string(exchange.request.path);
    std::string path = exchange.customer ? to_text(*exchange.customer) : exchange.captures.front();
    return path.append(exchange.customer_route);
}

// Of another caller, method or path, the same Idempotency-Key is another one. All customers of a
// company act by one key of its own.
Digest idempotency_slot(const Exchange& exchange, const Caller& caller, std::string_view key) {
    // What a session has begun can be repeated after the next sign-in.
    const std::string id = to_text(caller.authority.admin_key());
    const auto& bounds = caller.authority.bound_owner;
    const std::string owner = bounds ? bounds->owner + "\n" : "";
    const std::string path = idempotency_path(exchange);
    return sha256({id, "\n", exchange.request.method_text, "\n", path, "\n", owner, key});
}

std::string stale_nodes_json(const StaleHorizon& horizon, const ClusterStatus& cluster,
                             const Edges& edges) {
    std::string json;
    JsonWriter writer(json);
    writer.begin_array();
    for (const auto& [id, end] : horizon.nodes) {
        const auto until = end == Timestamp::max() ? std::nullopt : std::optional(end);
        const auto node = std::ranges::find(cluster.nodes, id, &ClusterNode::node);
        const bool is_known = node != cluster.nodes.end();
        const bool is_light_edge = edges.newest_run(static_cast<std::uint64_t>(id)) != nullptr;
        writer.begin_object()
            .field("id", std::to_string(static_cast<std::uint64_t>(id)))
            .field("edge", is_known ? node->edge : is_light_edge)
            .field("api", is_known ? node->api : std::string())
            .field("until", until)
            .end_object();
    }
    writer.end_array();
    return json;
}

// Whether a new member has yet to record its start, which says what formats it reads.
bool awaits_first_start(const Tables& tables) {
    const auto formats = tables.formats();
    const auto nodes = tables.nodes();
    return formats->agreed < ledger_format_newest &&
           std::ranges::any_of(*nodes, [&](const auto& node) {
               return !node.second.removed && !formats->said.contains(node.first);
           });
}

// Until a new member has recorded its start, it counts as the oldest version. That takes only a
// moment, so a change that needs a newer format waits for it and is decided again.
asio::awaitable<Submitted> submit_once_started(Sequencer& sequencer, const Tables& tables,
                                               std::unique_ptr<const Submission> asked) {
    // The client libraries give up after two seconds.
    constexpr std::chrono::milliseconds patience{1500}, pause{10};
    auto first = sequencer.submit(std::make_unique<const Submission>(*asked));
    Submitted submitted = co_await std::move(first);
    const auto* rejection = std::get_if<Rejection>(&submitted);
    if (!rejection || rejection->refusal != Refusal::upgrade_unfinished) co_return submitted;
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer(executor);
    for (auto left = patience; left.count() > 0 && awaits_first_start(tables); left -= pause) {
        timer.expires_after(pause);
        co_await timer.async_wait(asio::use_awaitable);
    }
    auto second = sequencer.submit(std::move(asked));
    co_return co_await std::move(second);
}

void tell_reach(Exchange& exchange, const Cluster::Everywhere& everywhere, bool stale_answers) {
    // A workspace may want old answers rather than none, from nodes whose read lease has expired.
    const bool some_go_on = !everywhere.not_reached.empty() && stale_answers;
    exchange.effective = everywhere.in_time && !some_go_on ? "cluster" : "leased";
    append_header(exchange.response.headers, "X-Ledger-Effective", exchange.effective);
    std::string nodes;
    // A whole fleet would not fit in the 4 kB that nginx allows for the headers of a response.
    constexpr std::size_t listed_bytes_max = 2'200;
    for (const NodeId node : everywhere.not_reached)
        if (nodes.size() < listed_bytes_max)
            nodes += (nodes.empty() ? "" : ",") + std::to_string(static_cast<std::uint64_t>(node));
    if (!nodes.empty()) append_header(exchange.response.headers, "X-Ledger-Not-Reached", nodes);
}

// Another request may have moved the format meanwhile, so the command's own events decide. They
// are read only if it has moved, which happens once for each format.
void tell_format_move(Exchange& exchange, const History& history, const Receipt& receipt,
                      std::uint32_t before, std::uint32_t after) {
    if (!exchange.portal.empty()) return;  // it is no concern of a customer
    std::uint32_t needed = before;
    for (std::uint64_t i = 0; i < receipt.events && needed < after; ++i) {
        if (const std::optional<PastEvent> past = history.event(receipt.first_seq + i))
            needed = std::max(needed, format_of(past->event.body));
    }
    if (needed > before)
        append_header(exchange.response.headers, format_moved_header, std::to_string(needed));
}

// They are headers, because clients send the record in the body back. nginx allows 4 kB for all
// headers, of which X-Ledger-Not-Reached may take 2.2.
void tell_warnings(Exchange& exchange, const ChangeWarnings& warnings) {
    constexpr std::size_t told_max = 5;
    for (std::size_t i = 0; i < std::min(warnings.size(), told_max); ++i) {
        const std::string code(error_row(warnings[i].kind).code);
        append_header(exchange.response.headers, warning_header,
                      code + ": " + text_of(Locale::en, warnings[i]));
    }
    if (warnings.size() > told_max)
        append_header(exchange.response.headers, warning_header,
                      "more: " + more_faults(Locale::en, warnings.size() - told_max, false));
}

asio::awaitable<Submitted> submit_whole(Sequencer& sequencer, const Tables& tables,
                                        std::unique_ptr<const Submission> asked) {
    if (awaits_first_start(tables)) return submit_once_started(sequencer, tables, std::move(asked));
    return sequencer.submit(std::move(asked));
}

bool may_have_parts(const Command& command) {
    return holds_alternative<SetCustomer>(command) || holds_alternative<CloseAccount>(command) ||
           holds_alternative<AdoptCustomers>(command);
}

// Returns the receipt of the last part, with the adoptions and warnings of all.
asio::awaitable<Submitted> submit_in_parts(Sequencer& sequencer, const Tables& tables,
                                           std::unique_ptr<const Submission> asked) {
    Submission rest = *asked;
    auto* const adopt = get_if<AdoptCustomers>(&rest.command);
    if (adopt) rest.idempotency.reset();  // it is safe to repeat, and its results aren't stored
    std::vector<AdoptionResult> adoptions;
    ChangeWarnings warnings;
    for (;;) {
        auto submitting = submit_whole(sequencer, tables, std::make_unique<Submission>(rest));
        Submitted submitted = co_await std::move(submitting);
        auto* const receipt = std::get_if<Receipt>(&submitted);
        if (!receipt) co_return submitted;
        std::vector<AdoptionResult>& done = receipt->adoptions;
        adoptions.insert(adoptions.end(), done.begin(), done.end());
        if (adopt)
            adopt->owners.erase(adopt->owners.begin(), adopt->owners.begin() + std::ssize(done));
        warnings.insert(warnings.end(), receipt->warnings.begin(), receipt->warnings.end());
        if (receipt->is_partial) continue;
        receipt->warnings = std::move(warnings);
        done = std::move(adoptions);
        co_return submitted;
    }
}

// Whether anything but this process may answer checks.
bool has_other_checkers(const Tables& tables) {
    return tables.nodes()->size() > 1 || !tables.edges()->groups.empty();
}

// A customer has no key of their own that the history could name, so the reason begins with them.
std::string reason_of(const Caller& caller, std::string reason) {
    if (!caller.portal) return reason;
    const PortalSession& session = *caller.portal;
    const std::string& who = session.person.empty() ? session.bounds.owner : session.person;
    return who + (reason.empty() ? "" : ": " + reason);
}

std::unique_ptr<Submission> submission_of(const Exchange& exchange, const Caller& caller,
                                          Command&& command) {
    auto submission = std::make_unique<Submission>();
    submission->command = std::move(command);
    submission->authority = caller.authority;
    submission->actor = caller.actor();
    if (caller.portal) submission->request_id = portal_request_prefix;
    submission->request_id += exchange.request_id;
    return submission;
}

}  // namespace

OrProblem<void> require_no_query(const Request& request) {
    const QueryReader query(request.query, {});
    if (query.has_faults()) return query.faults();
    return {};
}

bool is_bound_elsewhere(const Caller& caller, std::string_view workspace) {
    return !caller.authority.reaches(workspace);
}

// An ETag names a revision, not bytes: a key's uses change its document but not its revision. That
// is why If-None-Match is not read and no answer is 304.
std::string etag_of(std::uint64_t revision) {
    return '"' + std::to_string(revision) + '"';
}

bool has_type(const Request& request, BodyType type) {
    if (type == BodyType::any) return true;
    if (request.body.empty() || has_body_type(request, json_content_type)) return true;
    return type == BodyType::merge_patch && has_body_type(request, "application/merge-patch+json");
}

OrProblem<void> AdminDoor::read_if_match(const Exchange& exchange,
                                         std::optional<std::uint64_t>& revision) const {
    const std::optional<IfMatch> condition = parse_if_match(exchange.request);
    if (!condition) return header_problem("If-Match", FieldProblem::not_a_revision);
    if (condition->any) return {};
    const bool contradicts = revision && !condition->allows(*revision);
    if (condition->revisions.empty() || contradicts) return ImpossibleMatch{};
    if (!revision) revision = condition->revision_for(revision_in_path(exchange));
    return {};
}

std::optional<std::uint64_t> AdminDoor::revision_in_path(const Exchange& exchange) const {
    if (exchange.captures.size() != 1 && !exchange.customer) return {};
    const std::string& name = exchange.captures.front();
    const ReadGuard reading = tables_.read();
    const std::optional<KeyId> id = exchange.customer ? exchange.customer : parse_key_id(name);
    if (const KeyEntry* key = id ? tables_.find_key(*id) : nullptr) return key->state().revision;
    const WorkspaceEntry* workspace = tables_.find_workspace(name);
    return workspace ? std::optional(workspace->state.load()->revision) : std::nullopt;
}

OrProblem<std::unique_ptr<Submission>> AdminDoor::submission(
    const Exchange& exchange, const Caller& caller, Command&& command, Remarks remarks,
    std::optional<std::uint64_t> revision) const {
    // A portal session gets no warnings, so it must not believe that this condition protects it.
    if (caller.portal && remarks.refuses_warnings)
        return RequestProblem(
            std::vector{FieldFault{"/refuseWarnings", FieldProblem::unknown_field, {}}});
    std::unique_ptr<Submission> submission = submission_of(exchange, caller, std::move(command));
    submission->reason = reason_of(caller, std::move(remarks.reason));
    submission->force = remarks.force;
    submission->refuses_warnings = remarks.refuses_warnings;
    submission->if_match = revision;
    TRY(read_if_match(exchange, submission->if_match));
    if (!exchange.idempotency && !header(exchange.request, "Idempotency-Key")) return submission;
    submission->idempotency =
        exchange.idempotency ? exchange.idempotency : idempotency_of(exchange, caller);
    if (!submission->idempotency)
        return header_problem("Idempotency-Key", FieldProblem::malformed_header);
    // It takes several commands, and a repeat must finish what is left.
    if (holds_alternative<Offboard>(submission->command)) submission->idempotency.reset();
    return submission;
}

std::optional<Idempotency> AdminDoor::idempotency_of(const Exchange& exchange,
                                                     const Caller& caller) const {
    const Request& request = exchange.request;
    const auto field = header(request, "Idempotency-Key");
    if (!field || header_count(request, "Idempotency-Key") > 1) return {};
    const std::optional<std::string> key = parse_idempotency_key(*field);
    if (!key) return {};
    // A short body, with somebody's address perhaps, can be guessed from its hash alone. The key is
    // stored nowhere.
    return Idempotency{.slot = idempotency_slot(exchange, caller, *key),
                       .request = sha256({*key, "\n", request.body})};
}

// The change is committed by now, whatever comes of the wait; what came of it is said.
asio::awaitable<void> AdminDoor::wait_until_everywhere(Exchange& exchange,
                                                       std::string_view workspace,
                                                       bool stale_answers, bool concerns_all) {
    auto everywhere = co_await exchange.cluster->known_everywhere(everywhere_deadline, workspace);
    constexpr std::size_t workspaces_read_inline_max = 50;
    std::optional<StaleHorizon> bounded;
    const MissedNodes missed = missed_nodes(*exchange.cluster, *tables_.edges(), everywhere);
    const std::string_view slug = concerns_all ? std::string_view() : workspace;
    const auto look = [&] { bounded = stale_horizon(tables_, history_, slug, missed, now()); };
    if (concerns_all && tables_.workspaces().size() > workspaces_read_inline_max)
        co_await revocation_thread().once(look);
    else
        look();
    StaleHorizon horizon = bounded.value_or(StaleHorizon{});
    const Timestamp leases_end = now() + everywhere.left;
    for (const NodeId node : everywhere.not_reached) {
        if (stale_answers && !bounded) horizon.nodes[node] = Timestamp::max();
        if (!everywhere.in_time) horizon.nodes[node] = std::max(horizon.nodes[node], leases_end);
    }
    for (const auto& [node, end] : horizon.nodes)
        if (std::ranges::count(everywhere.not_reached, node) == 0)
            everywhere.not_reached.push_back(node);
    tell_reach(exchange, everywhere, !horizon.nodes.empty());
    if (bounded && horizon.everywhere != Timestamp::max())
        append_header(exchange.response.headers, "X-Ledger-Effective-By",
                      to_rfc3339(std::max(horizon.everywhere, leases_end)));
    if (horizon.nodes.empty()) co_return;
    exchange.stale_nodes = stale_nodes_json(horizon, exchange.cluster->status(), *tables_.edges());
}

PendingReceipt AdminDoor::submit(Exchange& exchange, const Caller& caller, Command&& command,
                                 Remarks remarks, std::optional<std::uint64_t> revision) {
    return commit(exchange,
                  submission(exchange, caller, std::move(command), std::move(remarks), revision));
}

PendingReceipt AdminDoor::submit_plain(Exchange& exchange, const Caller& caller,
                                       Command&& command) {
    return commit(exchange, submission_of(exchange, caller, std::move(command)));
}

PendingReceipt AdminDoor::submit_sign_in(Exchange& exchange, Command&& command) {
    auto asked = std::make_unique<Submission>();
    asked->command = std::move(command);
    asked->request_id = exchange.request_id;
    if (const std::optional<Address> address = authenticator_.address_of(exchange.request))
        asked->actor.address = to_text(*address);
    return commit(exchange, std::move(asked));
}

// Without the caller's address, which no erasure would take.
PendingReceipt AdminDoor::submit_for_stranger(Exchange& exchange, Command&& command,
                                              Awaited awaited) {
    auto asked = std::make_unique<Submission>();
    asked->command = std::move(command);
    asked->request_id = exchange.request_id;
    return commit(exchange, std::move(asked), awaited);
}

PendingReceipt AdminDoor::commit(Exchange& exchange, OrProblem<std::unique_ptr<Submission>> made,
                                 Awaited awaited) {
    if (!made) co_return made.error();
    std::unique_ptr<const Submission> asked = std::move(*made);
    const bool takes_away = awaited == Awaited::every_node && may_take_away(asked->command);
    std::optional<Duration> widening = widening_deadline(asked->command);
    if (widening) {
        QueryReader query(exchange.request.query, {"wait"}, QueryReader::Unknown::ignored);
        if (!query.boolean("wait").value_or(true)) widening.reset();
        if (query.has_faults()) co_return query.faults();
    }
    const bool stale_answers =
        (takes_away || widening) && concerns_stale_answers(tables_, asked->command);
    const bool concerns_all = takes_away && concerns_all_workspaces(tables_, asked->command);
    const std::string workspace = only_workspace_of(tables_, asked->command);
    const std::uint32_t format = tables_.formats()->agreed;
    const auto begun = std::chrono::steady_clock::now();
    const auto submit_by = may_have_parts(asked->command) ? submit_in_parts : submit_whole;
    auto submitting = submit_by(sequencer_, tables_, std::move(asked));
    Submitted submitted = co_await std::move(submitting);
    if (auto* receipt = std::get_if<Receipt>(&submitted)) {
        tell_format_move(exchange, history_, *receipt, format, tables_.formats()->agreed);
        tell_warnings(exchange, receipt->warnings);
        if (takes_away && exchange.cluster)
            co_await wait_until_everywhere(exchange, workspace, stale_answers, concerns_all);
        if (widening && exchange.cluster && has_other_checkers(tables_)) {
            // The caller's timeout has been running during the commit too.
            const auto left = begun + *widening - std::chrono::steady_clock::now();
            const Duration deadline = std::max(Duration(0), std::chrono::ceil<Duration>(left));
            const auto everywhere =
                co_await exchange.cluster->known_everywhere(deadline, workspace);
            tell_reach(exchange, everywhere, stale_answers);
        }
        exchange.seq = std::max(exchange.seq, receipt->seq);
        if (receipt->replayed) {
            append_header(exchange.response.headers, "Idempotent-Replayed", "true");
        }
        co_return std::move(*receipt);
    }
    if (auto* rejection = std::get_if<Rejection>(&submitted)) co_return std::move(*rejection);
    co_return std::get<Unavailable>(submitted);
}

Result<KeyId> AdminDoor::key_in_path(const Exchange& exchange, const Caller& caller) const {
    const std::optional<KeyId> id =
        exchange.customer ? exchange.customer : parse_key_id(exchange.captures.front());
    // What is no id may be a token by mistake: it is not repeated.
    if (!id) return Rejection{Refusal::key_not_found};
    TRY(may_see(caller, *id));
    return *id;
}

Result<KeyId> AdminDoor::customer_in_path(const Exchange& exchange) const {
    const std::string& owner = exchange.captures.at(1);
    const ReadGuard reading = tables_.read();
    const KeyEntry* const entry =
        tables_.find_customer(tables_.workspace(exchange.captures.front()), tidied(owner));
    if (!entry || has_control_character(owner, Controls::refused))
        return Rejection{Refusal::customer_not_found};
    return entry->id;
}

Result<void> AdminDoor::may_see(const Caller& caller, const KeyId& id) const {
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(id);
    const Sight sight = entry ? sight_of(caller.authority, entry->state()) : Sight::hidden;
    if (sight == Sight::visible) return {};
    if (sight == Sight::forbidden) return Rejection{Refusal::beyond_authority};
    return Rejection{Refusal::key_not_found, "", {to_text(id)}};
}

Result<void> AdminDoor::workspace_in_path(const Exchange& exchange, const Caller& caller) const {
    const std::string& slug = exchange.captures.front();
    const ReadGuard reading = tables_.read();
    if (!tables_.find_workspace(slug)) return no_such_workspace(slug);
    if (is_bound_elsewhere(caller, slug)) return Rejection{Refusal::beyond_authority};
    return {};
}

void AdminDoor::note_read(const Caller& caller, const QueryReader& query, HistoryView view) const {
    sequencer_.reads().note(caller.actor(), recorded_read(tables_, query, view), now(),
                            caller.authority.signed_in);
}

std::optional<WorkspaceState> AdminDoor::workspace_now(std::string_view slug) const {
    const ReadGuard reading = tables_.read();
    const WorkspaceEntry* entry = tables_.find_workspace(slug);
    if (!entry) return {};
    return *entry->state.load();
}

}}  // namespace keyledger::http

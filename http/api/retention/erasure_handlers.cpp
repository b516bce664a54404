#include "http/api/retention/erasure_handlers.hpp"

#include "http/door/paging.hpp"
#include "http/requests/bodies.hpp"
#include "http/requests/common_fields.hpp"
#include "http/requests/query.hpp"
#include "http/wire/idempotency_key.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/policy/erased_blocks.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/node_formats.hpp"
#include "ledger/rules/webhook.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/erasure_search.hpp"
#include "projections/history/past_erasures.hpp"
#include "projections/tables/key_search.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/retention/values_eraser.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <limits>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Keeps a command smaller than the revocation of as many keys as one can revoke.
constexpr std::size_t values_per_erasure_max = 50'000;
// Keys that change while they are looked at are looked at again.
constexpr int looks_max = 8;
constexpr std::chrono::milliseconds look_delay{100};
// Nodes report to each other every second.
constexpr std::chrono::seconds edge_absent_after{3};

struct ErasureBody {
    ErasureSubject subject;
    ErasedKeys living = ErasedKeys::refused;
    Remarks remarks;
};

constexpr std::size_t mentions_max = 10;

void read_erasure_subject(Members& members, ErasureSubject& subject) {
    const JsonField mentions = members.optional("mentions");
    const JsonField account = members.optional("account"), webhook = members.optional("webhook");
    if (auto owner = read_owner(members.required_if(!mentions && !account && !webhook, "owner")))
        subject.owner = *std::move(owner);
    subject.mentions = read_items<std::string>(mentions, 1, mentions_max, read_owner);
    subject.account = read_key_id(account);
    subject.webhook = webhook.parsed(parse_webhook_id, FieldProblem::not_a_webhook_id);
}

Parsed<ErasureBody> parse_erasure(std::string_view body) {
    return read_body<ErasureBody>(body, [](Members& members, ErasureBody& into) {
        read_remarks(members, into.remarks);
        read_erasure_subject(members, into.subject);
        if (const auto word = members.optional("keys").word({"revoke", "keep"})) {
            into.subject.settles_keys = true;
            into.living = *word == 0 ? ErasedKeys::revoked : ErasedKeys::kept;
        }
    });
}

using AbsentEdges = std::set<std::uint64_t>;

// The edges that are out of reach. Only the leader knows who is silent.
AbsentEdges absent_edges(const Exchange& exchange) {
    AbsentEdges absent;
    if (!exchange.cluster) return absent;
    for (const ClusterNode& node : exchange.cluster->status().nodes) {
        if (node.edge && node.silent &&
            node.since_contact.value_or(*node.silent) >= edge_absent_after)
            absent.insert(static_cast<std::uint64_t>(node.node));
    }
    for (const auto& [edge, status] : exchange.cluster->edge_statuses())
        if (status.state == EdgeState::silent) absent.insert(edge);
    return absent;
}

std::vector<std::string> all_workspaces(const Tables& tables) {
    const ReadGuard reading = tables.read();
    std::vector<std::string> slugs;
    slugs.reserve(tables.workspaces().size());
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        slugs.push_back(tables.workspaces()[i].slug);
    return slugs;
}

// The owner comes first even if it is empty: an erasure without any mark would end all sessions.
std::string marks_of_subject(const PortalSessions& portals, const ErasureSubject& subject,
                             const std::set<std::string>& other_owners = {}) {
    // Marks stay in memory, so an account with more owners than this ends all sessions instead.
    constexpr std::size_t other_owners_max = 10;
    if (other_owners.size() > other_owners_max) return {};
    std::vector<std::string> names = subject.mentions;
    names.insert(names.end(), other_owners.begin(), other_owners.end());
    names.insert(names.begin(), subject.owner);
    return portals.erasure_marks(names);
}

DeletionProgress deletion_progress(const AdminDoor& door) {
    const EventLog& log = door.history().log();
    const auto retention = door.tables().retention();
    SeqRange undeleted{std::numeric_limits<std::uint64_t>::max(), 0};
    for (const Details details : {Details::uses, Details::reads}) {
        const std::uint64_t from = DetailsRemover::removed_until(log, details);
        const std::uint64_t until = retention->removal(details).until;
        if (from < until)
            undeleted = {std::min(undeleted.from, from), std::max(undeleted.until, until)};
    }
    return {ValuesEraser::erased_until(log), undeleted};
}

void note_blocks(const AdminDoor& door, ErasureFindings& found) {
    const auto identity = door.tables().identity();
    const ReadGuard reading = door.tables().read();
    std::vector<KeyState> people;
    for (const auto& [id, owned] : found.keys) {
        const KeyEntry& entry = *door.tables().find_key(id);
        if (!entry.record().is_identity() || !loses_subject(owned)) continue;
        KeyState key = entry.state();
        if (is_block_record(key)) found.unblocked.push_back(to_text(block_partner(id)));
        if (key.origin == Origin::person) people.push_back(std::move(key));
    }
    for (const KeyId& id : blocks_to_keep(people, identity->document, door.now()))
        found.blocks.push_back(to_text(block_partner(id)));
}

asio::awaitable<OrProblem<ErasureFindings>> search_for(const AdminDoor& door,
                                                       const ErasureSubject& subject) {
    ErasureSearch search(door.tables(), door.history(), subject, deletion_progress(door),
                         door.now());
    const auto step = [&] { return search.step(); };
    co_await door.history_thread().run(step);
    if (search.findings().is_unreadable) co_return ApiError::internal;
    if (subject.account && !search.findings().has_account)
        co_return Rejection{Refusal::unknown_account, "/account"};
    note_blocks(door, search.findings());
    co_return std::move(search.findings());
}

// The sequencer looks up the keys of the owner and of erased customers. It would have to index what
// isn't indexed yet, while all checks with a quota wait.
asio::awaitable<void> index_for_deciding(const AdminDoor& door, const EraseValues& erase) {
    const Tables& tables = door.tables();
    std::span workspaces(erase.workspaces);
    std::span keys(erase.keys);
    const auto step = [&] {
        const ReadGuard reading = tables.read();
        if (!workspaces.empty()) {
            if (index_terms(tables, tables.workspace(workspaces.front()), {owner_term("")}))
                workspaces = workspaces.subspan(1);
        } else if (!keys.empty()) {
            const KeyEntry& key = *tables.find_key(keys.front().key);
            if (!key.record().is_account() ||
                index_terms(tables, key.workspace, {account_term(key.id)}))
                keys = keys.subspan(1);
        }
        return !workspaces.empty() || !keys.empty();
    };
    co_await door.history_thread().run(step);
}

// A busy admin key can have left more addresses than a command holds. They go first, in erasures of
// their own, because nothing leads to them once the owner is erased.
asio::awaitable<OrProblem<void>> erase_surplus(AdminDoor& door, Exchange& exchange,
                                               const Caller& caller, const PortalSessions& portals,
                                               std::vector<ErasedValue>& values) {
    if (values.size() <= values_per_erasure_max) co_return OrProblem<void>();
    // A key's setting must go in the same command as the value in its event.
    const auto is_setting = [](const ErasedValue& value) {
        return std::ranges::count(field_facts, personal_name(value.ordinal), &FieldFacts::name) > 0;
    };
    const auto others = std::stable_partition(values.begin(), values.end(), is_setting);
    auto separable = static_cast<std::size_t>(values.end() - others);
    while (separable > 0 && values.size() > values_per_erasure_max) {
        const auto last = std::span(values).last(std::min(separable, values_per_erasure_max));
        EraseValues part;
        part.values.assign(last.begin(), last.end());
        part.session_marks = marks_of_subject(portals, {});
        separable -= last.size();
        values.resize(values.size() - last.size());
        auto submitting = door.submit_plain(exchange, caller, std::move(part));
        const auto receipt = co_await std::move(submitting);
        if (!receipt) co_return receipt.error();
    }
    co_return OrProblem<void>();
}

void write_erased_counts(JsonWriter& writer, const Tables& tables,
                         const std::vector<ErasedKey>& times, std::size_t values) {
    std::set<KeyId> keys, accounts;
    const ReadGuard reading = tables.read();
    for (const ErasedKey& time : times) {
        if (time.from == time.until) continue;
        const KeyEntry* entry = tables.find_key(time.key);
        (entry && entry->state().is_account() ? accounts : keys).insert(time.key);
    }
    writer.field("keys", keys.size()).field("accounts", accounts.size()).field("values", values);
}

// The ledger doesn't record `found`, which would show whom the erasure concerned.
void write_what_is_left(JsonWriter& writer, const EdgeHoldings& holdings,
                        const PastErasure& erasure, const ErasureFindings* found) {
    writer.key("notErased").begin_array();
    for (const NotErased& kind : not_erased())
        if (kind.code != "feed_copies" || holdings.may_have_feed_copies()) writer.value(kind.code);
    writer.end_array();
    if (const auto copies = holdings.unattended_copies(erasure); !copies.empty()) {
        writer.key("feedCopies").begin_array();
        for (const auto& [group, name] : copies)
            writer.begin_object().field("groupId", to_text(group)).field("name", name).end_object();
        writer.end_array();
    }
    if (!found) return;
    if (!found->unblocked.empty()) write_texts(writer.key("unblocks"), found->unblocked);
    if (!found->blocks.empty()) write_texts(writer.key("keptBlocks"), found->blocks);
    writer.field("remainingCount", found->left_count).key("remaining").begin_array();
    for (const LeftValue& left : found->left) {
        writer.begin_object().field("why", to_text(left.why)).field("seq", left.seq);
        if (!left.id.empty()) writer.field("id", left.id);
        if (!left.field.empty()) writer.field("field", left.field);
        writer.end_object();
    }
    writer.end_array();
}

// `since`: when the node should have begun to delete, if it has not finished.
void write_erasing_node(JsonWriter& writer, std::uint64_t id, const std::string& api,
                        std::optional<Timestamp> since) {
    writer.begin_object()
        .field("id", std::to_string(id))
        .field("api", api)
        .field("finished", !since)
        .field("outstandingSince", since)
        .end_object();
}

bool is_finished(const Tables& tables, const PastErasure& erasure,
                 const std::vector<HoldingEdge>& light_edges) {
    const auto state = tables.retention();
    const auto has_erased = [&](std::uint64_t node) {
        return state->has_erased(node, erasure.last + 1);
    };
    return light_edges.empty() &&
           std::ranges::all_of(nodes_with_ledger(*tables.formats(), *tables.nodes()), has_erased);
}

// Nodes that were removed from the cluster can't say any more what they have deleted.
void write_nodes(JsonWriter& writer, const Tables& tables, const PastErasure& erasure,
                 const std::vector<HoldingEdge>& light_edges, const AbsentEdges& absent) {
    const auto members = tables.nodes();
    const auto state = tables.retention();
    const auto has_erased = [&](std::uint64_t node) {
        return state->has_erased(node, erasure.last + 1);
    };
    writer.key("nodes").begin_array();
    for (const std::uint64_t node : nodes_with_ledger(*tables.formats(), *members)) {
        const auto member = members->find(node);
        write_erasing_node(writer, node,
                           member == members->end() ? std::string() : member->second.api,
                           has_erased(node) ? std::nullopt : std::optional(erasure.time));
    }
    for (const HoldingEdge& edge : light_edges)
        write_erasing_node(writer, edge.run.edge, edge.name, erasure.time);
    writer.end_array().key("absentEdges").begin_array();
    for (const auto& [node, member] : *members)
        if (absent.contains(node) && !member.removed && !has_erased(node))
            write_erasing_node(writer, node, member.api, erasure.time);
    for (const HoldingEdge& edge : light_edges)
        if (edge.has_ended || absent.contains(edge.run.edge))
            write_erasing_node(writer, edge.run.edge, edge.name, erasure.time);
    writer.end_array().key("removedNodes").begin_array();
    for (const auto& [node, member] : *members)
        if (member.removed && !has_erased(node))
            write_erasing_node(writer, node, member.api, erasure.time);
    writer.end_array();
}

// Runs on the history thread, and returns whether the erasure is finished.
bool write_erasure(JsonWriter& writer, const Tables& tables, const EdgeHoldings& holdings,
                   const PastErasure& erasure, const AbsentEdges& absent,
                   const ErasureFindings* found = nullptr) {
    const std::vector<HoldingEdge> light_edges = holdings.holders_of(erasure);
    const bool finished = !holdings.is_stuck() && is_finished(tables, erasure, light_edges);
    writer.begin_object().field("seq", erasure.seq).field("time", erasure.time);
    write_erased_counts(writer, tables, erasure.times, erasure.values.size());
    writer.field("workingKeys", nullptr).field("revoked", erasure.revoked);
    write_nodes(writer.field("finished", finished), tables, erasure, light_edges, absent);
    write_what_is_left(writer, holdings, erasure, found);
    writer.end_object();
    return finished;
}

// Of an erasure that did not happen: it was only looked for, or there is nothing to erase.
std::string findings_document(const Tables& tables, const EdgeHoldings& holdings,
                              const ErasureFindings& found) {
    PastErasure coming;
    coming.seq = coming.last = tables.applied() + 1;
    std::vector<ErasedKey>& times = coming.times;
    for (const auto& [id, key] : found.keys)
        times.insert(times.end(), key.times.begin(), key.times.end());
    const bool must_repeat = !found.left.empty() && found.left.begin()->why == WhyLeft::in_use;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("seq", nullptr).field("time", nullptr);
    write_erased_counts(writer, tables, times, found.values.size());
    writer.field("workingKeys", found.working_keys).field("revoked", 0);
    const bool is_empty = times.empty() && found.values.empty();
    writer.field("finished", is_empty && !must_repeat);
    for (const char* const nobody : {"nodes", "absentEdges", "removedNodes"})
        writer.key(std::string_view(nobody)).begin_array().end_array();
    write_what_is_left(writer, holdings, coming, &found);
    writer.end_object();
    return body;
}

asio::awaitable<Handled> answer_without_erasure(const AdminDoor& door, EdgeHoldings& holdings,
                                                Exchange& exchange, const ErasureFindings& found) {
    std::string body;
    const auto read = [&] {
        if (holdings.read_on()) return true;
        body = findings_document(door.tables(), holdings, found);
        return false;
    };
    co_await door.history_thread().run(read);
    co_return answer_json(exchange, 200, std::move(body));
}

Responded answer_text(Exchange& exchange, std::string body) {
    exchange.response.status = 200;
    exchange.response.content_type = "text/plain; charset=utf-8";
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    exchange.response.body = std::move(body);
    return {};
}

// 202 as long as some node has still to delete what was erased.
asio::awaitable<Handled> answer_erasure(const AdminDoor& door, EdgeHoldings& holdings,
                                        Exchange& exchange, std::uint64_t seq, int unfinished,
                                        const ErasureFindings* found = nullptr) {
    const AbsentEdges absent = absent_edges(exchange);
    std::string body;
    bool finished = false;
    const auto read = [&] {
        if (holdings.read_on()) return true;
        JsonWriter writer(body);
        if (const std::optional<PastErasure> erasure = erasure_at(door.history(), seq))
            finished = write_erasure(writer, door.tables(), holdings, *erasure, absent, found);
        return false;
    };
    co_await door.history_thread().run(read);
    if (body.empty()) co_return ApiError::not_found;
    co_return answer_json(exchange, finished ? 200 : unfinished, std::move(body));
}

// A preview erases nothing that could be repeated, but takes the same headers.
bool has_right_idempotency_key(const Exchange& exchange) {
    const auto field = header(exchange.request, "Idempotency-Key");
    return !field || parse_idempotency_key(*field).has_value();
}

}  // namespace

asio::awaitable<Handled> erase_owner(AdminDoor& door, EdgeHoldings& holdings,
                                     const PortalSessions& portals, Exchange& exchange,
                                     const Caller& caller) {
    QueryReader query(exchange.request.query, {"preview"});
    const bool is_preview = query.boolean("preview").value_or(false);
    if (query.has_faults()) co_return query.faults();
    if (is_preview && !has_right_idempotency_key(exchange))
        co_return header_problem("Idempotency-Key", FieldProblem::malformed_header);
    const Parsed<ErasureBody> body = parse_erasure(exchange.request.body);
    if (!body) co_return body.faults();
    const ErasureSubject& subject = body->subject;
    for (int looks = 1;; ++looks) {
        OrProblem<ErasureFindings> found = co_await search_for(door, subject);
        if (!found) co_return found.error();
        if (is_preview) co_return co_await answer_without_erasure(door, holdings, exchange, *found);
        if (found->working_keys == 0 || body->living != ErasedKeys::refused) {
            const auto erased =
                co_await erase_surplus(door, exchange, caller, portals, found->values);
            if (!erased) co_return erased.error();
        }
        EraseValues erase;
        erase.owner = subject.owner;
        if (!subject.owner.empty()) erase.workspaces = all_workspaces(door.tables());
        for (const auto& key : found->keys) erase.keys.push_back(key.second);
        erase.living = body->living;
        erase.values = found->values;
        erase.session_marks = marks_of_subject(portals, subject, found->owners);
        co_await index_for_deciding(door, erase);
        Command command = std::move(erase);
        Remarks remarks = body->remarks;
        remarks.reason = Mentions(subject.owner, subject.mentions).redacted(remarks.reason);
        const auto receipt =
            co_await door.submit(exchange, caller, std::move(command), std::move(remarks));
        if (!receipt && is_refusal(receipt.error(), Refusal::stale_revision) && looks < looks_max) {
            // Perhaps the owner was erased a moment ago, and this node's events still name them.
            asio::steady_timer pause(co_await asio::this_coro::executor, looks * look_delay);
            co_await pause.async_wait(asio::use_awaitable);
            continue;
        }
        if (!receipt) co_return receipt.error();
        if (receipt->events == 0)
            co_return co_await answer_without_erasure(door, holdings, exchange, *found);
        co_return co_await answer_erasure(door, holdings, exchange, receipt->first_seq, 202,
                                          &*found);
    }
}

asio::awaitable<Handled> show_erasure(AdminDoor& door, EdgeHoldings& holdings, Exchange& exchange) {
    const std::string& text = exchange.captures.front();
    std::uint64_t seq = 0;
    const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), seq);
    if (error != std::errc() || stop != text.data() + text.size()) co_return ApiError::not_found;
    co_return co_await answer_erasure(door, holdings, exchange, seq, 200);
}

asio::awaitable<Handled> list_erasures(AdminDoor& door, EdgeHoldings& holdings,
                                       Exchange& exchange) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "format"});
    const Page page = read_page(query);
    const bool is_list = query.word("format", {"list"}).has_value();
    if (query.has_faults()) co_return query.faults();
    std::string body;
    if (is_list) {
        const auto list = [&] { body = erasure_list(door.history()); };
        co_await door.history_thread().once(list);
        co_return answer_text(exchange, std::move(body));
    }
    const AbsentEdges absent = absent_edges(exchange);
    const auto read = [&] {
        if (holdings.read_on()) return true;
        ListWriter list;
        const auto erasures = erasures_of(door.history(), page.position, page.limit);
        for (const PastErasure& erasure : erasures)
            write_erasure(list.items(), door.tables(), holdings, erasure, absent);
        const bool may_have_more = erasures.size() == page.limit;
        body = list.finish_page(may_have_more ? std::optional(erasures.back().last + 1)
                                              : std::nullopt);
        return false;
    };
    co_await door.history_thread().run(read);
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http

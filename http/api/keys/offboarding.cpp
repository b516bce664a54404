#include "http/api/keys/offboarding.hpp"

#include "http/api/keys/offboarding_grants.hpp"
#include "http/door/paging.hpp"
#include "http/requests/common_fields.hpp"
#include "ledger/policy/rule_removal.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/descendant_search.hpp"
#include "projections/history/stored_keys.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Bounds the time that a page takes.
constexpr std::size_t descendant_steps_max = 100;

struct OffboardBody {
    DescendantQuestion question;
    KeyEnding own = KeyEnding::revoke;
    std::optional<KeyEnding> customer_keys;  // nothing: they are kept
    bool ends_widened = false, ends_rules = false;
    Remarks remarks;
};

// A misspelled ID must not end what was meant to stay.
std::optional<std::string> existing_id(const Tables& tables, std::string_view text) {
    const ReadGuard reading = tables.read();
    if (const auto id = parse_key_id(text); id && tables.find_key(*id)) return to_text(*id);
    if (const auto id = parse_webhook_id(text); id && tables.webhooks()->contains(*id))
        return to_text(*id);
    if (const auto id = parse_edge_group_id(text); id && tables.edges()->find_group(*id))
        return to_text(*id);
    const auto identity = tables.identity();
    const std::optional<SsoSettings>& sso = identity->document.sso;
    if (sso && std::ranges::count(sso->roles, text, rule_id) > 0) return std::string(text);
    return {};
}

OrProblem<OffboardBody> parse_offboarding(const AdminDoor& door, std::string_view text) {
    constexpr std::size_t kept_max = 1000, id_characters_max = 100;
    std::vector<std::string> kept;
    const auto read = [&](Members& members, OffboardBody& into) {
        read_remarks(members, into.remarks);
        if (members.optional("suspend").boolean()) into.own = KeyEnding::suspend;
        into.ends_rules = members.optional("endRules").boolean();
        const JsonField widened = members.optional("endWidened");
        into.ends_widened = widened.boolean();
        // The leaver chose these keys, and may have touched every administrator's.
        if (into.ends_widened && into.remarks.force)
            widened.refuse(FieldProblem::both_fields, {"endWidened, force"});
        const auto choice = members.required("customerKeys").word({"keep", "suspend", "revoke"});
        if (choice > 0U) into.customer_keys = choice == 1U ? KeyEnding::suspend : KeyEnding::revoke;
        const JsonField since = members.optional("since");
        into.question.since = since.time(door.now(), TimeRole::past).value_or(Timestamp());
        if (into.question.since > door.now())
            since.refuse(FieldProblem::out_of_range,
                         {to_rfc3339(Timestamp()), to_rfc3339(door.now())});
        const JsonField keep = members.optional("keep");
        for (const JsonField& item : keep.items(0, kept_max))
            kept.push_back(item.text(id_characters_max));
    };
    OffboardBody body = TRY(read_body<OffboardBody>(text, read));
    for (std::size_t i = 0; i < kept.size(); ++i) {
        const std::optional<std::string> id = existing_id(door.tables(), kept[i]);
        if (!id) return Rejection{Refusal::key_not_found, "/keep/" + std::to_string(i)};
        body.question.kept.insert(*id);
    }
    return body;
}

bool can_be_offboarded(const Tables& tables, const KeyId& id) {
    const ReadGuard reading = tables.read();
    const KeyEntry& entry = *tables.find_key(id);
    return entry.workspace.slug == system_slug && !is_sign_in(entry.state());
}

bool is_for_review(const OffboardBody& body, const Descendant& one) {
    return one.kind == DescendantKind::identity_edit || one.kind == DescendantKind::node ||
           (one.kind == DescendantKind::widening && !body.ends_widened) || one.is_uncertain ||
           one.is_block || one.would_widen;
}

std::optional<KeyEnding> ending_for(const OffboardBody& body, const Descendant& one) {
    // An invitation ends with its inviter in any case.
    const bool is_kept =
        body.question.kept.contains(one.id) && one.kind != DescendantKind::invitation;
    if (is_kept || is_for_review(body, one)) return {};
    if (one.ends_by_suspension) return KeyEnding::suspend;
    const std::optional<KeyEnding> ending =
        one.kind == DescendantKind::customer_key ? body.customer_keys : KeyEnding::revoke;
    return ending && one.is_old_token ? KeyEnding::retire : ending;
}

// Takes as many as fit into one command.
Offboard offboarding_of(const OffboardBody& body, const std::vector<Descendant>& found) {
    Offboard command{.key = body.question.ancestor};
    for (const Descendant& one : found) {
        const std::optional<KeyEnding> ending = ending_for(body, one);
        if (!ending || one.is_revoked) continue;
        if (one.kind == DescendantKind::webhook)
            command.webhooks.push_back(*parse_webhook_id(one.id));
        else if (one.kind == DescendantKind::edge_group)
            command.group_tokens.emplace_back(*parse_edge_group_id(one.id), one.token);
        else if (one.kind == DescendantKind::sign_on_rule)
            command.rules.push_back(one.rule);
        else if (command.keys.size() < items_per_command_max)
            command.keys.emplace_back(*parse_key_id(one.id), *ending);
    }
    return command;
}

void write_descendant_members(JsonWriter& writer, const Descendant& one) {
    constexpr std::array<std::string_view, 11> kinds{
        "admin_key", "invitation",    "person", "workload", "customer_key", "edge_group",
        "webhook",   "identity_edit", "node",   "widening", "sign_on_rule"};
    writer.field("kind", kinds.at(static_cast<std::size_t>(one.kind)));
    write_text_or_null(writer.key("id"), one.id);
    write_text_or_null(writer.key("name"), one.name);
    write_text_or_null(writer.key("workspace"), one.workspace);
    writer.field("how", one.exposure.how).field("by", to_text(one.exposure.by));
    writer.field("seq", one.exposure.at.seq).field("time", one.exposure.at.time);
}

std::string_view action_on(const OffboardBody& body, const Descendant& one) {
    const std::optional<KeyEnding> ending = ending_for(body, one);
    if (!ending) return is_for_review(body, one) ? "review" : "keep";
    if (one.kind == DescendantKind::webhook || one.kind == DescendantKind::sign_on_rule)
        return "remove";
    if (ending == KeyEnding::retire) return "retire";
    return ending == KeyEnding::suspend ? "suspend" : "revoke";
}

// Why the decision would refuse to end an item.
struct EndingObstacles {
    const Tables& tables;
    const Authority& caller;
    std::set<std::string> last_administrators{};

    std::string_view of(const Descendant& one) const {
        if (one.kind == DescendantKind::sign_on_rule) {
            const auto allowed =
                require_right_to_remove(StoredKeys(tables, nullptr), caller, one.rule);
            if (allowed) return {};
            return is_refusal(allowed.error(), Refusal::ends_caller) ? "ends_caller"
                                                                     : "beyond_authority";
        }
        const auto is_held = [&](const std::string& scope) {
            return covers(caller.scopes, scope) ||
                   (scope == check_scope && covers(caller.scopes, verify_scope));
        };
        if (one.id == to_text(caller.admin_key())) return "ends_caller";
        if (!std::ranges::all_of(one.needs, is_held)) return "beyond_authority";
        return last_administrators.contains(one.id) ? "last_administrator" : "";
    }
};

void write_offboarded(JsonWriter& writer, const OffboardBody& body,
                      const EndingObstacles& obstacles, const Descendant& one) {
    write_descendant_members(writer.begin_object(), one);
    writer.field("action", action_on(body, one));
    const std::string_view obstacle = ending_for(body, one) ? obstacles.of(one) : "";
    if (!obstacle.empty()) writer.field("obstacle", obstacle);
    if (one.would_widen) writer.field("why", std::string_view("would_widen"));
    writer.end_object();
}

void add_invitations_of_widened(const AdminDoor& door, const OffboardBody& body,
                                std::vector<Descendant>& found) {
    std::set<KeyId> ended;
    for (const Descendant& one : found)
        if (one.kind == DescendantKind::widening && ending_for(body, one))
            ended.insert(*parse_key_id(one.id));
    const auto open = open_invitations_of(door.tables(), door.history(), ended, door.now());
    found.insert(found.end(), open.begin(), open.end());
}

struct ExposedKeys {
    std::vector<Descendant> keys{};
    std::optional<std::uint64_t> next{};
};

asio::awaitable<ExposedKeys> find_exposed_keys(const AdminDoor& door, DescendantSearch& search,
                                               Page page) {
    ExposedKeys found{.next = page.position};
    std::size_t steps = 0;
    const auto step = [&] {
        found.next = search.add_customer_keys(found.keys, *found.next, page.limit);
        return found.next && found.keys.size() < page.limit && ++steps < descendant_steps_max;
    };
    co_await door.history_thread().run(step);
    co_return found;
}

// The part of a request that concerns everything but customers' keys.
struct AdminSweep {
    std::string headers{};  // of the response, before any command
    std::optional<DescendantSearch> search{};
    std::map<std::uint64_t, Descendant> listed{};  // by all searches so far
    std::vector<Descendant> rules{};               // by the last search

    // Only the last command says how far the changes have reached.
    PendingReceipt submit(AdminDoor& door, Exchange& exchange, const Caller& caller,
                          Offboard&& command, const Remarks& remarks) const {
        exchange.response.headers = headers;
        return door.submit(exchange, caller, std::move(command), remarks);
    }

    // Searches from the start, and returns the command that would end what it found.
    asio::awaitable<Offboard> look(const AdminDoor& door, const OffboardBody& body) {
        DescendantQuestion question = body.question;
        if (search) question.revoked_after = search->seen_seq();
        search.emplace(door.tables(), door.history(), std::move(question), door.now());
        Offboard command;
        const auto step = [&] {
            if (search->step()) return true;
            std::vector<Descendant> found = search->found();
            add_invitations_of_widened(door, body, found);
            // An invitation that an earlier round suspended keeps the row that says so.
            for (const Descendant& one : found)
                if (!one.is_block || !listed.contains(one.exposure.at.seq))
                    listed[one.exposure.at.seq] = one;
            command = offboarding_of(body, found);
            command.holders = search->holders();
            if (body.ends_rules)
                rules =
                    rules_to_end(door.tables(), *search, command, body.question.kept, door.now());
            return false;
        };
        co_await door.history_thread().run(step);
        command.seen_seq = search->seen_seq();
        for (const std::string& text : body.question.kept)
            if (const std::optional<KeyId> id = parse_key_id(text)) command.kept.push_back(*id);
        co_return command;
    }

    // The rules go last, but a caller who can't remove them must be refused before anything ends.
    Result<void> require_right_to_rules(const Tables& tables, const Authority& caller,
                                        const OffboardBody& body) const {
        const StoredKeys records(tables, nullptr);
        for (const Descendant& one : rules)
            if (ending_for(body, one)) TRY(require_right_to_remove(records, caller, one.rule));
        return {};
    }

    // The first command ends all who can act. The next search finds what they did just before.
    asio::awaitable<OrProblem<void>> end_all(AdminDoor& door, Exchange& exchange,
                                             const Caller& caller, const OffboardBody& body) {
        constexpr int rounds_max = 10;
        for (int round = 0; round < rounds_max; ++round) {
            Offboard ending = co_await look(door, body);
            if (search->is_unreadable()) co_return ApiError::internal;
            const bool is_empty =
                ending.keys.empty() && ending.group_tokens.empty() && ending.webhooks.empty();
            if (round > 0 && is_empty) co_return OrProblem<void>();
            const auto allowed = require_right_to_rules(door.tables(), caller.authority, body);
            if (!allowed) co_return allowed.error();
            ending.is_first = round == 0;
            ending.keys.emplace_back(ending.key, body.own);
            auto submitting = submit(door, exchange, caller, std::move(ending), body.remarks);
            const auto receipt = co_await std::move(submitting);
            if (!receipt) co_return receipt.error();
        }
        co_return ApiError::unavailable;
    }
};

}  // namespace

asio::awaitable<Handled> offboard(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                  KeyId key) {
    QueryReader query(exchange.request.query, {"preview", "limit", "cursor"});
    const bool is_preview = query.boolean("preview").value_or(false);
    const Page page = read_page(query, page_limit_max, items_per_command_max);
    if (query.has_faults()) co_return query.faults();
    OrProblem<OffboardBody> body = parse_offboarding(door, exchange.request.body);
    if (!body) co_return body.error();
    if (!can_be_offboarded(door.tables(), key)) co_return Rejection{Refusal::not_an_administrator};
    body->question.ancestor = key;
    AdminSweep sweep{.headers = exchange.response.headers};
    Offboard unsent;
    if (is_preview) {
        unsent = co_await sweep.look(door, *body);
        door.note_read(
            caller, query,
            {.route = "/v1/keys/{id}:offboard", .until = unsent.seen_seq, .of_key = key});
    } else {
        const OrProblem<void> ended = co_await sweep.end_all(door, exchange, caller, *body);
        if (!ended) co_return ended.error();
    }
    const ExposedKeys exposed = co_await find_exposed_keys(door, *sweep.search, page);
    if (sweep.search->is_unreadable()) co_return ApiError::internal;
    // Removing a rule ends every person's session, so it waits for the last page that ends keys.
    const bool has_rules = is_preview || !body->customer_keys ? page.position == 0 : !exposed.next;
    if (!has_rules) sweep.rules.clear();
    Offboard ending;
    ListWriter list;
    const auto write = [&] {
        ending = offboarding_of(*body, exposed.keys);
        ending.rules = offboarding_of(*body, sweep.rules).rules;
        EndingObstacles obstacles{door.tables(), caller.authority};
        if (is_preview && body->ends_widened)
            obstacles.last_administrators =
                last_administrators_in(door.tables(), unsent, caller.authority, door.now());
        for (const auto& [seq, one] : sweep.listed)
            if (page.position == 0 || (!is_preview && ending_for(*body, one)))
                write_offboarded(list.items(), *body, obstacles, one);
        for (const Descendant& one : sweep.rules)
            write_offboarded(list.items(), *body, obstacles, one);
        for (const Descendant& one : exposed.keys)
            write_offboarded(list.items(), *body, obstacles, one);
    };
    co_await door.history_thread().once(write);
    const bool signs_caller_out =
        !is_preview && !ending.rules.empty() && caller.authority.is_person();
    if (!is_preview && (!ending.keys.empty() || !ending.rules.empty())) {
        auto submitting = sweep.submit(door, exchange, caller, std::move(ending), body->remarks);
        const auto receipt = co_await std::move(submitting);
        if (!receipt) co_return receipt.error();
    }
    co_return answer_json(exchange, 200,
                          list.finish_page(signs_caller_out ? std::nullopt : exposed.next));
}

asio::awaitable<void> add_descendants(const AdminDoor& door, Exchange& exchange,
                                      const Caller& caller, KeyId key) {
    const Authority& authority = caller.authority;
    if (!can_be_offboarded(door.tables(), key) || !covers(authority.scopes, "events:read"))
        co_return;
    const DescendantQuestion question{.ancestor = key};
    DescendantSearch search(door.tables(), door.history(), question, door.now());
    std::vector<Descendant> found;
    std::size_t steps = 0;
    const auto step = [&] {
        if (search.step() && ++steps < descendant_steps_max) return true;
        found = search.found();
        return false;
    };
    co_await door.history_thread().run(step);
    const ExposedKeys exposed = co_await find_exposed_keys(door, search, Page());
    found.insert(found.end(), exposed.keys.begin(), exposed.keys.end());
    const bool is_complete = steps < descendant_steps_max && !exposed.next &&
                             !search.is_unreadable() && found.size() <= page_limit_max;
    if (found.empty() && is_complete) co_return;
    found.resize(std::min<std::size_t>(found.size(), page_limit_max));
    ListWriter list;
    for (const Descendant& one : found) {
        write_descendant_members(list.items().begin_object(), one);
        list.items().end_object();
    }
    list.members().field("complete", is_complete);
    std::string& document = exchange.response.body;
    document.insert(document.rfind('}'), ",\"descendants\":" + list.finish());
}

}}  // namespace keyledger::http

#include "http/api/edges/group_handlers.hpp"

#include "http/api/edges/group_body.hpp"
#include "ledger/values/secret.hpp"
#include "projections/export/edge_json.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// A malformed id becomes one that no group has.
EdgeGroupId group_in_path(const Exchange& exchange) {
    return parse_edge_group_id(exchange.captures.front()).value_or(EdgeGroupId{});
}

// The token is shaped like a key's, so that secret scanners recognize it.
MintedSecret mint_group_token(Random& random) {
    return mint_secret("kl", "edge", random);
}

void write_group_members(JsonWriter& writer, const Edges& edges, const EdgeGroup& group) {
    write_edge_members(writer, group);
    const auto is_member = [&](const auto& entry) { return entry.second.group == group.id; };
    writer.field("edges", std::ranges::count_if(edges.running, is_member));
}

// The token is null in the answer to a repeated request, because the ledger has only its digest.
struct IssuedGroupToken {
    const Token& token;
    const Receipt& receipt;
};

void answer_group(const Tables& tables, Exchange& exchange, int status, const EdgeGroupId& id,
                  std::optional<IssuedGroupToken> issued = {}) {
    const auto edges = tables.edges();
    const EdgeGroup* group = edges->find_group(id);
    if (!group) return answer_problem(exchange, Rejection{Refusal::edge_group_not_found});
    std::string body;
    JsonWriter writer(body);
    write_group_members(writer.begin_object(), *edges, *group);
    if (issued && issued->receipt.replayed)
        writer.field("token", nullptr);
    else if (issued)
        writer.field("token", issued->token.text());
    writer.end_object();
    std::string& headers = exchange.response.headers;
    if (status == 201) append_header(headers, "Location", "/v1/edge-groups/" + ledger::to_text(id));
    append_header(headers, "ETag", etag_of(group->revision));
    append_header(headers, "Cache-Control", "no-store");
    answer_json(exchange, status, std::move(body));
}

}  // namespace

void list_edge_groups(AdminDoor& door, Exchange& exchange) {
    if (!has_no_query(exchange)) return;
    const auto edges = door.tables().edges();
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    for (const auto& [id, group] : edges->groups) {
        write_group_members(writer.begin_object(), *edges, group);
        writer.end_object();
    }
    writer.end_array().end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

void show_edge_group(AdminDoor& door, Exchange& exchange) {
    if (has_no_query(exchange)) answer_group(door.tables(), exchange, 200, group_in_path(exchange));
}

asio::awaitable<void> create_edge_group(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    Parsed<GroupBody> body = parse_new_group(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const MintedSecret secret = mint_group_token(door.random());
    Command command = CreateEdgeGroup{{.group = {mint_uuid7(door.now(), door.random())},
                                       .name = *body->stated.name,
                                       .workspaces = *body->stated.workspaces,
                                       .disclose = body->stated.disclose.value_or(0),
                                       .token = secret.digest}};
    auto submitting = door.submit(exchange, caller, std::move(command), body->remarks);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return;
    // A repeated request gets the group that the first one created.
    const std::optional<PastEvent> made = door.history().event(receipt->first_seq);
    const auto* const set = made ? std::get_if<EdgeGroupSet>(&made->event.body) : nullptr;
    if (!set) co_return answer_problem(exchange, ApiError::internal);
    answer_group(door.tables(), exchange, receipt->replayed ? 200 : 201, set->group,
                 IssuedGroupToken{secret.token, *receipt});
}

asio::awaitable<void> change_edge_group(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::merge_patch)) co_return;
    Parsed<GroupBody> body = parse_group_patch(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    body->stated.group = group_in_path(exchange);
    auto submitting = door.submit(exchange, caller, body->stated, body->remarks, body->revision);
    const auto receipt = co_await std::move(submitting);
    if (receipt) answer_group(door.tables(), exchange, 200, body->stated.group);
}

asio::awaitable<void> rotate_edge_group(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    Parsed<GroupBody> body = parse_group_rotation(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const MintedSecret secret = mint_group_token(door.random());
    body->stated.group = group_in_path(exchange);
    body->stated.token = secret.digest;
    auto submitting = door.submit(exchange, caller, body->stated, body->remarks);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return;
    answer_group(door.tables(), exchange, 200, body->stated.group,
                 IssuedGroupToken{secret.token, *receipt});
}

asio::awaitable<void> remove_edge_group(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    const Parsed<Remarks> remarks = parse_remarks(exchange.request.body);
    if (answer_faults(exchange, remarks)) co_return;
    auto submitting =
        door.submit(exchange, caller, RemoveEdgeGroup{group_in_path(exchange)}, *remarks);
    const auto receipt = co_await std::move(submitting);
    if (receipt) exchange.response.status = 204;
}

}}  // namespace keyledger::http

#include "http/api/edges/group_handlers.hpp"

#include "http/api/edges/group_body.hpp"
#include "http/door/paging.hpp"
#include "ledger/values/secret.hpp"
#include "projections/export/edge_json.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// A malformed id becomes one that no group has.
EdgeGroupId group_in_path(const Exchange& exchange) {
    return parse_edge_group_id(exchange.captures.front()).value_or(EdgeGroupId{});
}

// The token is shaped like a key's, so that secret scanners recognize it.
std::shared_ptr<MintedSecret> mint_group_token(Random& random) {
    return std::make_shared<MintedSecret>(mint_secret("kl", "edge", random));
}

std::optional<std::uint64_t> group_revision(const AdminDoor& door, const EdgeGroupId& id) {
    const auto edges = door.tables().edges();
    const EdgeGroup* group = edges->find_group(id);
    return group ? std::optional(group->revision) : std::nullopt;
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

Handled answer_group(const Tables& tables, Exchange& exchange, int status, const EdgeGroupId& id,
                     std::optional<IssuedGroupToken> issued = {}) {
    const auto edges = tables.edges();
    const EdgeGroup* group = edges->find_group(id);
    if (!group) return Rejection{Refusal::edge_group_not_found};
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
    return answer_json(exchange, status, std::move(body));
}

}  // namespace

void list_edge_groups(AdminDoor& door, Exchange& exchange) {
    const auto edges = door.tables().edges();
    ListWriter list;
    for (const auto& [id, group] : edges->groups) {
        write_group_members(list.items().begin_object(), *edges, group);
        list.items().end_object();
    }
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, list.finish());
}

Handled show_edge_group(AdminDoor& door, Exchange& exchange) {
    return answer_group(door.tables(), exchange, 200, group_in_path(exchange));
}

ChangeOrProblem create_edge_group(AdminDoor& door, Exchange& exchange) {
    GroupBody body = TRY(parse_new_group(exchange.request.body));
    const auto secret = mint_group_token(door.random());
    CreateEdgeGroup create{{.group = {mint_uuid7(door.now(), door.random())},
                            .name = *body.stated.name,
                            .workspaces = *body.stated.workspaces,
                            .disclose = body.stated.disclose.value_or(0),
                            .token = secret->digest}};
    const auto answer = [&door, &exchange, secret](const Receipt& receipt) -> Handled {
        // A repeated request gets the group that the first one created.
        const std::optional<PastEvent> made = door.history().event(receipt.first_seq);
        const auto* const set = made ? get_if<EdgeGroupSet>(&made->event.body) : nullptr;
        if (!set) return ApiError::internal;
        return answer_group(door.tables(), exchange, receipt.replayed ? 200 : 201, set->group,
                            IssuedGroupToken{secret->token, receipt});
    };
    return AdminChange{
        .command = std::move(create), .remarks = std::move(body.remarks), .answer = answer};
}

ChangeOrProblem change_edge_group(AdminDoor& door, Exchange& exchange) {
    GroupBody body = TRY(parse_group_patch(exchange.request.body));
    const EdgeGroupId id = group_in_path(exchange);
    body.stated.group = id;
    const auto answer = [&door, &exchange, id](const Receipt&) {
        return answer_group(door.tables(), exchange, 200, id);
    };
    return AdminChange{.command = std::move(body.stated),
                       .remarks = std::move(body.remarks),
                       .revision = body.revision,
                       .current_revision = group_revision(door, id),
                       .answer = answer};
}

ChangeOrProblem rotate_edge_group(AdminDoor& door, Exchange& exchange) {
    GroupBody body = TRY(parse_group_rotation(exchange.request.body));
    const EdgeGroupId id = group_in_path(exchange);
    const auto secret = mint_group_token(door.random());
    body.stated.group = id;
    body.stated.token = secret->digest;
    const auto answer = [&door, &exchange, id, secret](const Receipt& receipt) {
        return answer_group(door.tables(), exchange, 200, id,
                            IssuedGroupToken{secret->token, receipt});
    };
    return AdminChange{.command = std::move(body.stated),
                       .remarks = std::move(body.remarks),
                       .current_revision = group_revision(door, id),
                       .answer = answer};
}

ChangeOrProblem remove_edge_group(AdminDoor& door, Exchange& exchange) {
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    const EdgeGroupId id = group_in_path(exchange);
    return AdminChange{.command = RemoveEdgeGroup{id},
                       .remarks = std::move(remarks),
                       .current_revision = group_revision(door, id)};
}

}}  // namespace keyledger::http

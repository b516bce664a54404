#include "projections/replay/base_chunk.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/tables/feed_record.hpp"
#include "projections/tables/record_codec.hpp"

#include <vector>

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<StreamHead> auto& head) {
    io(head.revision, head.leaf);
}

void fields(auto& io, MaybeConst<NodeRun> auto& run) {
    io(run.boot, run.last_flush, run.last_counted, run.stopped);
}

void fields(auto& io, MaybeConst<MemberNode> auto& member) {
    io(member.peer, member.api, member.edge, member.removed, member.cosigner);
}

void fields(auto& io, MaybeConst<QuotaLease> auto& lease) {
    io(lease.holder.node, lease.holder.boot, lease.holder.number, lease.units, lease.window,
       lease.key_revision, lease.lasts);
}

void fields(auto& io, MaybeConst<WrittenSummary> auto& summary) {
    io(summary.first_seq, summary.last_seq, summary.begun, summary.ended);
}

void fields(auto& io, MaybeConst<RemovedRange> auto& removal) {
    io(removal.until, removal.before, removal.seq);
}

void fields(auto& io, MaybeConst<RecentErasure> auto& erasure) {
    io(erasure.seq, erasure.time, erasure.marks);
}

void fields(auto& io, MaybeConst<RetentionState> auto& state) {
    io(state.rule.uses, state.rule.reads, state.rule.needs_archive, state.revision, state.set_seq,
       state.set_at, state.newest_summary, state.open_summary, state.next_part, state.removed,
       state.archived_until, state.erased_until, state.recent_erasures, state.erasure_finished,
       state.jumped_at);
}

// The document is kept in the encoding of its event.
void fields(FieldWriter& out, const IdentityDocument& document) {
    Event event;
    event.body.emplace<IdentitySet>().document = document;
    out(encode_leaf(event));
}

void fields(FieldReader& in, IdentityDocument& document) {
    const std::optional<Event> event = decode(in.text(), {});
    const auto* set = event ? get_if<IdentitySet>(&event->body) : nullptr;
    in.require(set != nullptr);
    if (set) document = set->document;
}

template <class Io>
void fields(Io& io, MaybeConst<IdentityState> auto& identity) {
    io(identity.revision);
    if (identity.revision == 0) return;
    io(identity.document, identity.sso_seq);
    for (const TrustedIssuer& issuer : identity.document.issuers) {
        if constexpr (Io::is_reading) identity.issuer_seqs.try_emplace(issuer.issuer);
        io(identity.issuer_seqs.at(issuer.issuer));
    }
}

void fields(auto& io, MaybeConst<OlderEdgeToken> auto& token) {
    io(token.digest, token.valid_until);
}

void fields(auto& io, MaybeConst<EdgeGroup> auto& group) {
    io(group.id, group.name, group.workspaces, group.disclose, group.token, group.older_token,
       group.revision, group.created_at, group.changed_at);
}

void fields(auto& io, MaybeConst<EdgeRun> auto& run) {
    io(run.edge, run.boot, run.group, run.public_key, run.name, run.version, run.started);
    io.up_to(run.state, EdgeRunState::stopped);
    io(run.seq, run.former_workspaces, run.once_disclosed, run.erasures_due);
}

// Groups and runs contain their IDs, so they are stored as lists.
template <class Io>
void fields(Io& io, MaybeConst<Edges> auto& edges) {
    std::vector<EdgeGroup> groups;
    std::vector<EdgeRun> runs;
    groups.reserve(edges.groups.size());
    runs.reserve(edges.running.size() + edges.ended.size());
    for (const auto& [id, group] : edges.groups) groups.push_back(group);
    for (const auto& [edge, run] : edges.running) runs.push_back(run);
    for (const auto& [id, run] : edges.ended) runs.push_back(run);
    io(groups, runs);
    if constexpr (Io::is_reading) {
        for (const EdgeGroup& group : groups) edges.groups[group.id] = group;
        for (const EdgeRun& run : runs) {
            if (run.state == EdgeRunState::running)
                edges.running[run.edge] = run;
            else
                edges.ended[run.id()] = run;
        }
    }
}

void fields(auto& io, MaybeConst<EdgeRunId> auto& id) {
    io(id.edge, id.boot);
}

void fields(auto& io, MaybeConst<EdgeProgress> auto& progress) {
    io(progress.last_report, progress.last_counted);
}

void fields(auto& io, MaybeConst<ReviewItem> auto& item) {
    io(item.id, item.listed_revision, item.decided_seq, item.decided_revision, item.revokes);
}

void fields(auto& io, MaybeConst<Review> auto& review) {
    io(review.id, review.workspace, review.due_at);
    io.up_to(review.count, review_items_max);
    io(review.decisions, review.items);
}

template <class Io>
void fields(Io& io, MaybeConst<OpenReviews> auto& reviews) {
    std::vector<std::shared_ptr<const Review>> list;
    list.reserve(reviews.by_id.size());
    for (const auto& [id, review] : reviews.by_id) list.push_back(review);
    io(list);
    if constexpr (Io::is_reading)
        for (const auto& review : list) reviews.by_id[review->id] = review;
}

void fields(auto& io, MaybeConst<OlderWebhookSecret> auto& secret) {
    io(secret.log_key, secret.secret_id, secret.valid_until);
}

void fields(auto& io, MaybeConst<Webhook> auto& webhook) {
    std::string id = ledger::to_text(webhook.id);
    io(id, webhook.workspace, webhook.url, webhook.types, webhook.log_key, webhook.revision,
       webhook.created_seq, webhook.created_at, webhook.changed_at, webhook.start_seq,
       webhook.after, webhook.secret_id);
    const std::optional<WebhookId> parsed = parse_webhook_id(id);
    io.require(parsed.has_value());
    if (parsed) io.derive(webhook.id, *parsed);
    const auto [has_older_secret, has_name, has_earlier_secrets] = io.flags(
        webhook.older_secret.has_value(), !webhook.name.empty(), !webhook.earlier_secrets.empty());
    if (has_name) io(webhook.name);
    if (has_older_secret) io(io.present(webhook.older_secret));
    if (has_earlier_secrets) io(webhook.earlier_secrets);
    io.require(has_earlier_secrets == !webhook.earlier_secrets.empty());
}

namespace {

template <class Part>
const Part& stored_part(const CopyOnWrite<Part>& part) {
    return *part;
}

template <class Part>
Part& stored_part(CopyOnWrite<Part>& part) {
    return part.edit();
}

}  // namespace

// Webhooks fill the rest of the chunk, without a count.
void fields(auto& io, MaybeConst<Tables::Base> auto& base) {
    // A part that is added to LedgerState doesn't compile here until it is named.
    auto& [runs, nodes, node_formats, retention, identity, edges, reported, reviews, webhooks,
           log_key] = base.state;
    auto& formats = stored_part(node_formats);
    io.literal("b");
    io.constant(record_format_version);
    io(base.next_seq, base.ledger_time, base.heads, stored_part(runs), stored_part(nodes),
       formats.agreed, formats.said, base.quota_leases, stored_part(retention),
       stored_part(identity), stored_part(edges), stored_part(reported), base.feeds,
       stored_part(reviews));
    io.up_to(base.missing, MissingDetails::being_stated);
    io(base.summary_mismatches);
    if (formats.records_requests()) io(formats.requests_since.seq, formats.requests_since.time);
    io.up_to(base.keys, base.next_seq);  // each was created by an event
}

std::string base_chunk(const Tables::Base& base) {
    std::string chunk = encode_fields(base);
    for (const auto& [id, webhook] : *base.state.webhooks) chunk += encode_fields(webhook);
    return chunk;
}

std::optional<Tables::Base> read_base_chunk(std::string_view chunk) {
    FieldReader in(chunk);
    Tables::Base base;
    in(base);
    Webhooks& webhooks = base.state.webhooks.edit();
    while (!in.at_end()) {
        Webhook webhook;
        in(webhook);
        webhooks[webhook.id] = webhook;
    }
    if (in.failed()) return {};
    return base;
}

}}  // namespace keyledger::projections

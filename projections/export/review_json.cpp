#include "projections/export/review_json.hpp"

#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace projections {
namespace {

std::string_view party_kind(Origin origin) {
    if (origin == Origin::person) return "person";
    return origin == Origin::workload ? "workload" : "key";
}

void write_sign_on_rules(JsonWriter& writer, const SsoSettings& sso) {
    for (const RoleRule& role : sso.roles) {
        writer.begin_object().field("kind", "sign_on").field("name", sso.issuer);
        writer.key("claims").begin_array();
        for (const ClaimRules* claims : {&sso.require, &role.claims})
            for (const ClaimRule& claim : *claims) writer.value(claim.name + "=" + claim.value);
        write_texts(writer.end_array().key("scopes"), role.scopes);
        write_text_or_null(writer.key("workspace"), role.workspace);
        writer.end_object();
    }
}

}  // namespace

void write_reviewed_rules(JsonWriter& writer, const ReviewedRules& rules) {
    if (rules.in_force().empty()) return;
    writer.field("rulesAsOf", rules.in_force().rbegin()->first).key("rules").begin_array();
    for (const auto& [seq, body] : rules.in_force()) {
        if (const auto* group = get_if<EdgeGroupSet>(&body)) {
            writer.begin_object().field("kind", "edge_group").field("name", group->name);
            write_texts(writer.key("workspaces"), group->workspaces);
            write_texts(writer.key("disclose"), disclosed_names(group->disclose));
            writer.end_object();
            continue;
        }
        const IdentityDocument& document = get<IdentitySet>(body).document;
        if (document.sso) write_sign_on_rules(writer, *document.sso);
        for (const TrustedIssuer& one : document.issuers)
            writer.begin_object().field("kind", "issuer").field("name", one.issuer).end_object();
    }
    writer.end_array();
}

void write_effective_access(JsonWriter& writer, const std::optional<EffectiveAccess>& access) {
    if (!access) return;
    writer.key("effective").begin_array();
    for (const ReviewedGrant& grant : access->grants) {
        write_texts(writer.begin_object().key("scopes"), grant.scopes);
        write_text_or_null(writer.key("workspace"), grant.workspace);
        write_text_or_null(writer.key("unknown"), grant.unknown);
        writer.end_object();
    }
    writer.end_array();
}

void write_review_terms(JsonWriter& writer, const ReviewOpened& opened) {
    writer.field("name", opened.name);
    write_text_or_null(writer.key("environment"), opened.environment);
    write_text_or_null(writer.key("scope"), opened.scope);
    writer.field("dueAt", opened.due_at).field("asOf", opened.as_of);
    writer.field("root", to_base64(view_of(opened.root)));
}

void write_review_counts(JsonWriter& writer, const ReviewCounts& counts) {
    const auto& [pending, kept, revoked, already_revoked] = counts;
    writer.key("counts").begin_object().field("total", pending + kept + revoked + already_revoked);
    writer.field("pending", pending).field("kept", kept).field("revoked", revoked);
    writer.field("alreadyRevoked", already_revoked).end_object();
}

void write_review_members(JsonWriter& writer, const ReviewOpened& opened) {
    write_review_terms(writer.field("reviewId", ledger::to_text(opened.review)), opened);
    writer.field("count", opened.count);
}

void write_review_members(JsonWriter& writer, const ReviewListed& listed) {
    writer.field("reviewId", ledger::to_text(listed.review)).field("first", listed.first);
    writer.key("items").begin_array();
    for (const KeyRevision& item : listed.items) {
        writer.begin_object().field("keyId", ledger::to_text(item.id));
        writer.field("revision", item.revision).end_object();
    }
    writer.end_array();
}

void write_review_members(JsonWriter& writer, const ReviewDecided& decided) {
    writer.field("reviewId", ledger::to_text(decided.review)).field("number", decided.number);
    writer.key("items").begin_array();
    for (const KeyDecision& item : decided.items) {
        writer.begin_object().field("keyId", ledger::to_text(item.id));
        writer.field("revision", item.revision);
        writer.field("decision", std::string_view(item.revokes ? "revoke" : "keep")).end_object();
    }
    write_effective_access(writer.end_array(), decided.effective);
}

void write_review_members(JsonWriter& writer, const ReviewClosed& closed) {
    writer.field("reviewId", ledger::to_text(closed.review));
    writer.field("status", std::string_view(closed.is_signed ? "signed" : "cancelled"));
    write_review_counts(writer.field("decisions", closed.decisions), closed.counts);
    if (closed.rules.empty()) return;
    writer.key("ruleEvents").begin_array();
    for (const RuleEvent& rule : closed.rules) writer.value(rule.seq);
    writer.end_array();
}

void write_reviewed_key(JsonWriter& writer, const KeyState& key) {
    writer.field("keyId", ledger::to_text(key.id)).field("kind", party_kind(key.origin));
    write_text_or_null(writer.key("name"), key.settings.name);
    write_text_or_null(writer.key("owner"), key.settings.owner);
    writer.field("environment", key.environment);
    write_texts(writer.key("scopes"), key.scopes);
    write_settings(writer, key.settings, bit_of(Setting::resource) | bit_of(Setting::expires_at));
    writer.field("createdAt", key.created_at);
}

void write_acting_party(JsonWriter& writer, const Envelope* envelope) {
    if (!envelope || envelope->actor.kind == ActorKind::system) {
        writer.value(nullptr);
        return;
    }
    const auto& identity = envelope->actor.identity;
    writer.begin_object().field("id",
                                ledger::to_text(identity ? identity->id : envelope->actor.id));
    writer.field("kind", party_kind(identity ? identity->kind : Origin::minted));
    write_text_or_null(writer.key("name"), identity ? identity->name : "");
    writer.end_object();
}

void write_review_decision(JsonWriter& writer, ReviewOutcome outcome, const Envelope* decided) {
    write_text_or_null(writer.key("decision"), decided ? ledger::to_text(outcome) : "");
    write_acting_party(writer.key("decidedBy"), decided);
    writer.field("decidedAt", decided ? std::optional(decided->time) : std::nullopt);
    write_text_or_null(writer.key("reason"), decided ? decided->reason.value : "");
}

}}  // namespace keyledger::projections

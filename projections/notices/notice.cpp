#include "projections/notices/notice.hpp"

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/customer_status.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/export/notice_json.hpp"
#include "projections/export/value_json.hpp"

#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

namespace {

std::optional<KeyState> key_after(const KeyId& id, std::uint64_t seq, const Tables& tables,
                                  const History& history) {
    {
        const ReadGuard reading = tables.read();
        const KeyEntry* const entry = tables.find_key(id);
        if (!entry) return {};
        KeyState key = entry->state();
        if (key.seq <= seq) return key;
    }
    std::optional<PastKey> past = history.key_at(id, seq);
    return past ? std::optional(std::move(past->state)) : std::nullopt;
}

// Older secrets are ended by rotations that state known secrets again, the current one first
// (decide_revocations.cpp). That is one change of the key, and no rotation.
std::optional<NoticeType> type_of_rotation(const Envelope& envelope, const KeyState& key) {
    if (key.secrets[key.secrets.size() - 2].digest == key.secrets.back().digest)
        return NoticeType::updated;
    // A real rotation is the first event of its command.
    return envelope.command_events != 0 ? std::optional(NoticeType::rotated) : std::nullopt;
}

std::optional<NoticeType> notice_type_of(const Event& event, const KeyState& key) {
    const EventBody& body = event.body;
    if (const auto* raised = get_if<NoticeRaised>(&body)) return raised->type;
    if (holds_alternative<KeyRotated>(body)) return type_of_rotation(event.envelope, key);
    return event_kind_of(body).notice;
}

std::vector<std::string> changed_fields(const EventBody& body) {
    const auto* const changed = get_if<KeyChanged>(&body);
    if (!changed) return {std::string(event_kind_of(body).changes)};
    std::vector<std::string> fields;
    for (const FieldFacts& field : field_facts)
        if (changed->has(field.setting)) fields.emplace_back(field.name);
    return fields;
}

// Leaves the object `data` open.
JsonWriter& begin_message(JsonWriter& writer, const Notice& notice) {
    writer.begin_object()
        .field("type", ledger::to_text(notice.type))
        .field("timestamp", notice.time)
        .field("seq", notice.seq)
        .field("workspace", notice.workspace);
    return writer.key("data").begin_object();
}

Notice overdue_notice(const Envelope& envelope, const NoticeRaised& raised) {
    Notice notice{.seq = envelope.seq,
                  .time = envelope.time,
                  .type = raised.type,
                  .workspace = envelope.workspace,
                  .key = {},
                  .id = "evt_" + ledger::to_text(envelope.id),
                  .body = {}};
    JsonWriter writer(notice.body);
    write_subject_members(begin_message(writer, notice), raised);
    writer.field("url", "/v1/reviews/" + ledger::to_text(ReviewId{raised.of_key.uuid}));
    writer.end_object().end_object();
    return notice;
}

// The owner stays behind the URL, where an erasure can reach it.
void write_noticed_customer(JsonWriter& writer, const KeyState& customer, Timestamp time) {
    const std::string id = ledger::to_text(customer.id);
    writer.key("customer").begin_object().field("id", id);
    writer.field("status", customer_status_text(customer, time));
    write_text_or_null(writer.key("plan"), customer.settings.plan);
    writer.field("url", "/v1/keys/" + id).end_object();
}

// `payer` is the key's account, or else the key itself.
std::string message_body(const Notice& notice, const Event& event, const KeyState& key,
                         const KeyState& payer) {
    const EventBody& body = event.body;
    const auto* const raised = get_if<NoticeRaised>(&body);
    const std::string key_id = ledger::to_text(key.id);
    std::string json;
    JsonWriter writer(json);
    begin_message(writer, notice).field("keyId", key_id);
    write_text_or_null(writer.key("hint"), key.secrets.back().hint);
    writer.field("environment", key.environment);
    if (notice.type == NoticeType::expiring)
        writer.field("expiresAt", raised->subject.moment);
    else
        writer.field("expiresAt", key.settings.expires_at);
    if (raised) write_subject_members(writer, *raised);
    if (notice.type == NoticeType::suspended && key.is_suspended_as_unused)
        writer.field("suspendedFor", "unused");
    if (notice.type == NoticeType::updated)
        write_texts(writer.key("changed"), changed_fields(body));
    const auto* const rotated = get_if<KeyRotated>(&body);
    if (rotated && notice.type == NoticeType::rotated)
        writer.field("olderValidUntil", rotated->older_valid_until);
    if (const std::optional<ActingIdentity>& identity = event.envelope.actor.identity) {
        writer.key("identity").begin_object().field("id", ledger::to_text(identity->id));
        writer.field("kind", ledger::to_text(identity->kind)).end_object();
    }
    if (payer.is_customer()) write_noticed_customer(writer, payer, notice.time);
    writer.field("url", "/v1/keys/" + key_id).end_object().end_object();
    return json;
}

}  // namespace

bool causes_notices(const KeyState& key) {
    return !is_sign_in(key);
}

NoticeOutline notice_outline_of(const Event& event) {
    const EventBody& body = event.body;
    const auto* const raised = get_if<NoticeRaised>(&body);
    const auto* const created = get_if<KeyCreated>(&body);
    const auto type = raised ? std::optional(raised->type) : event_kind_of(body).notice;
    // Imported keys aren't new to the application, and there can be millions.
    if (!type || (created && created->origin == Origin::imported)) return {};
    if (holds_alternative<KeyRehashed>(body)) return {};
    // It only states a balance after a plan's event.
    if (const auto* changed = get_if<KeyChanged>(&body);
        changed && changed->changed == 0 && changed->resting_debt > 0)
        return {};
    const NoticeTypes types = bit_of(*type);
    // These must overtake neither their warnings nor, in their thousands, a revocation.
    if (const auto* suspended = get_if<KeySuspended>(&body); suspended && suspended->unused)
        return {NoticeLane::expiry, types};
    if (type == NoticeType::revoked || type == NoticeType::suspended || type == NoticeType::resumed)
        return {event.envelope.command_events != 0 ? NoticeLane::status : NoticeLane::access,
                types};
    if (holds_alternative<KeyRotated>(body))
        return {NoticeLane::access, bit_of(NoticeType::rotated) | bit_of(NoticeType::updated)};
    if (type == NoticeType::break_glass_used) return {NoticeLane::access, types};
    if (holds_alternative<KeyScoped>(body)) return {NoticeLane::access, types};
    const bool is_warning = type == NoticeType::expiring || type == NoticeType::unused;
    return {is_warning ? NoticeLane::expiry : NoticeLane::routine, types};
}

std::optional<Notice> notice_of(const Event& event, const Tables& tables, const History& history) {
    const auto* const raised = get_if<NoticeRaised>(&event.body);
    if (raised && raised->type == NoticeType::review_overdue)
        return overdue_notice(event.envelope, *raised);
    const KeyId* const id = raised ? &raised->of_key : key_of(event.body);
    if (!id || notice_outline_of(event).types == 0) return {};
    const Envelope& envelope = event.envelope;
    const std::optional<KeyState> key = key_after(*id, envelope.seq, tables, history);
    if (!key || !causes_notices(*key)) return {};
    const std::optional<NoticeType> type = notice_type_of(event, *key);
    if (!type) return {};
    Notice notice{.seq = envelope.seq,
                  .time = envelope.time,
                  .type = *type,
                  .workspace = key->workspace,
                  .key = *id,
                  .id = "evt_" + ledger::to_text(envelope.id),
                  .body = {}};
    const std::optional<KeyId>& account_id = key->settings.account;
    const std::optional<KeyState> account =
        account_id ? key_after(*account_id, envelope.seq, tables, history) : std::nullopt;
    notice.body = message_body(notice, event, *key, account ? *account : *key);
    return notice;
}

std::optional<Notice> notice_at(std::uint64_t seq, const Tables& tables, const History& history) {
    const std::optional<PastEvent> past = history.event(seq);
    return past ? notice_of(past->event, tables, history) : std::nullopt;
}

}}  // namespace keyledger::projections

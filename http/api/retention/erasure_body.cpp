#include "http/api/retention/erasure_body.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/rules/webhook.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t mentions_max = 10;

void read_erasure_subject(const Members& members, FaultNotes& notes, ErasureSubject& subject) {
    const JsonValue* mentions = members.optional("mentions");
    const JsonValue* account = members.optional("account");
    const JsonValue* webhook = members.optional("webhook");
    const bool needs_owner = !mentions && !account && !webhook;
    if (const auto* owner = needs_owner ? members.required("owner") : members.optional("owner"))
        subject.owner = read_owner(*owner, members.at("owner"), notes).value_or("");
    const Place list = members.at("mentions");
    if (const auto* items =
            mentions ? read_array(*mentions, list, notes, 1, mentions_max) : nullptr)
        for (std::size_t i = 0; i < items->size(); ++i)
            subject.mentions.push_back(read_owner((*items)[i], {list, i}, notes).value_or(""));
    if (account) {
        subject.account = parse_key_id(account->text);
        if (!subject.account) notes.add(members.at("account"), FieldProblem::not_a_key_id);
    }
    if (webhook) {
        subject.webhook = parse_webhook_id(webhook->text);
        if (!subject.webhook) notes.add(members.at("webhook"), FieldProblem::not_a_webhook_id);
    }
}

}  // namespace

Parsed<ErasureBody> parse_erasure(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, ErasureBody& into) {
        const Place root;
        const Members members(
            json, root, notes,
            {"owner", "mentions", "account", "webhook", "keys", "reason", "force"});
        read_remarks(members, notes, into.remarks);
        read_erasure_subject(members, notes, into.subject);
        const JsonValue* keys = members.optional("keys");
        if (!keys) return;
        into.subject.settles_keys = true;
        if (const auto word = read_word(*keys, members.at("keys"), notes, {"revoke", "keep"}))
            into.living = *word == 0 ? ErasedKeys::revoked : ErasedKeys::kept;
    };
    return read_body<ErasureBody>(body, read);
}

}}  // namespace keyledger::http

#include "http/api/retention/erasure_body.hpp"

#include "http/requests/common_fields.hpp"
#include "ledger/rules/webhook.hpp"

namespace keyledger { inline namespace http {
namespace {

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

}  // namespace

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

}}  // namespace keyledger::http

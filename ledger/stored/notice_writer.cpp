#include "ledger/stored/notice_writer.hpp"

#include "ledger/stored/numbers.hpp"
#include "ledger/stored/value_writer.hpp"

namespace keyledger { inline namespace ledger {

namespace {

void write_seqs(const std::vector<std::uint64_t>& seqs,
                capnp::List<stored::EventSeq>::Builder out) {
    for (capnp::uint i = 0; i < out.size(); ++i) out[i].setNext(seqs[i] + 1);
}

template <class Builder>
void write_webhook_id(const WebhookId& id, Builder& out) {
    const Halves both = halves(id.uuid);
    out.setIdHigh(both.high);
    out.setIdLow(both.low);
}

}  // namespace

void write(const WebhookSet& fact, stored::WebhookSet::Builder out) {
    write_webhook_id(fact.webhook, out);
    out.setTypes(fact.types);
    out.setLogKey(fact.log_key);
    if (is_set(fact.url.commitment)) out.setUrl(data(fact.url.commitment));
    if (!fact.of_workspace.empty()) out.setOfWorkspace(text(fact.of_workspace));
    if (fact.after) out.initAfter().setNext(*fact.after + 1);
}

void write(const NoticeRaised& fact, stored::NoticeRaised::Builder out) {
    const Halves key = halves(fact.of_key.uuid);
    out.setOfKeyHigh(key.high);
    out.setOfKeyLow(key.low);
    out.setType(static_cast<std::uint64_t>(fact.type));
    out.setMoment(milliseconds(fact.subject.moment));
    out.setLevel(fact.subject.level);
    out.setLimit(fact.subject.limit);
}

void write(const DeliveriesStated& fact, stored::DeliveriesStated::Builder out) {
    write_webhook_id(fact.webhook, out);
    out.setStartSeq(fact.start_seq);
    out.setCursor(fact.cursor);
    if (!fact.aside.empty()) write_seqs(fact.aside, out.initAside(size32(fact.aside.size())));
    if (!fact.given_up.empty())
        write_seqs(fact.given_up, out.initGivenUp(size32(fact.given_up.size())));
}

}}  // namespace keyledger::ledger

#include "ledger/stored/event_writer.hpp"

#include "ledger/rules/overloaded.hpp"
#include "ledger/stored/notice_writer.hpp"
#include "ledger/stored/numbers.hpp"
#include "ledger/stored/retention_writer.hpp"
#include "ledger/stored/scratch.hpp"
#include "ledger/stored/value_writer.hpp"
#include "ledger/stored/wire_writer.hpp"

#include <capnp/any.h>
#include <capnp/message.h>
#include <ledger/stored/event.capnp.h>

#include <cassert>
#include <cstddef>
#include <cstring>

namespace keyledger { inline namespace ledger {
namespace {

kj::ArrayPtr<capnp::word> room_in(Words& words) {
    return {reinterpret_cast<capnp::word*>(words.data()), words.size()};
}

void write(const UseRow& row, stored::UseRow::Builder out) {
    const Halves key = halves(row.key.uuid);
    out.setKeyHigh(key.high);
    out.setKeyLow(key.low);
    out.setSecretVersion(row.secret_version);
    out.setCount(row.count);
    out.setFirst(milliseconds(row.first));
    out.setLast(milliseconds(row.last));
    out.setTotal(row.total);
    out.setPrevSeq(row.prev_seq);
    out.setOutcome(static_cast<std::uint32_t>(row.outcome));
    out.setSpent(row.spent);
    out.setCost(row.cost);
    out.setWindow(row.window);
    out.setRemaining(row.balance.remaining);
    out.setCredits(row.balance.credits);
    if (!row.scope.empty()) out.setScope(text(row.scope));
    if (!row.resource.empty()) out.setResource(text(row.resource));
    if (is_set(row.address.commitment)) out.setAddress(data(row.address.commitment));
}

void write(const KeyCreated& fact, stored::KeyCreated::Builder out) {
    out.setOrigin(static_cast<std::uint64_t>(fact.origin));
    write(fact.settings, out.initSettings());
    if (!fact.environment.empty()) out.setEnvironment(text(fact.environment));
    if (is_set(fact.digest)) out.setDigest(data(fact.digest));
    if (!fact.hint.empty()) out.setHint(text(fact.hint));
    write_texts(fact.scopes, [&](capnp::uint size) { return out.initScopes(size); });
    if (fact.settings.resource) write(*fact.settings.resource, out.initResource());
    if (fact.settings.not_before)
        out.initNotBefore().setAt(milliseconds(*fact.settings.not_before));
}

void write(const KeyChanged& fact, stored::KeyChanged::Builder out) {
    assert(fact.changed >> settings_count == 0);
    out.setChanged(fact.changed);
    out.setWindow(fact.window);
    write_changed(fact.before, out.initBefore());
    write_changed(fact.after, out.initAfter());
}

void write(const KeyRotated& fact, stored::KeyRotated::Builder out) {
    out.setVersion(fact.version);
    out.setOlderValidUntil(milliseconds(fact.older_valid_until));
    if (is_set(fact.digest)) out.setDigest(data(fact.digest));
    if (!fact.hint.empty()) out.setHint(text(fact.hint));
}

void write(const KeysUsed& fact, stored::KeysUsed::Builder out) {
    out.setNode(fact.flush.node);
    out.setBoot(fact.flush.boot);
    out.setNumber(fact.flush.number);
    if (fact.rows.empty()) return;
    auto rows = out.initRows(size32(fact.rows.size()));
    for (capnp::uint i = 0; i < rows.size(); ++i) write(fact.rows[i], rows[i]);
}

void write(const UsageGap& fact, stored::UsageGap::Builder out) {
    out.setNode(fact.node);
    out.setBoot(fact.boot);
    out.setFrom(milliseconds(fact.from));
    out.setUntil(milliseconds(fact.until));
}

void write(const LedgerStarted& fact, stored::LedgerStarted::Builder out) {
    out.setNode(fact.node);
    out.setBoot(fact.boot);
    if (!fact.version.empty()) out.setVersion(text(fact.version));
}

void write(const LedgerStopped& fact, stored::LedgerStopped::Builder out) {
    out.setNode(fact.node);
    out.setBoot(fact.boot);
}

void write(const HistoryRead& fact, stored::HistoryRead::Builder out) {
    const Halves key = halves(fact.of_key.uuid);
    out.setOfKeyHigh(key.high);
    out.setOfKeyLow(key.low);
    out.setFrom(fact.from);
    out.setUntil(fact.until);
    out.setEvents(fact.events);
    out.setCount(fact.count);
    out.setFirst(milliseconds(fact.first));
    out.setLast(milliseconds(fact.last));
    if (!fact.route.empty()) out.setRoute(text(fact.route));
    if (!fact.of_workspace.empty()) out.setOfWorkspace(text(fact.of_workspace));
    if (!fact.filter.empty()) out.setFilter(text(fact.filter));
}

void write(const StreamHeadsSealed& fact, stored::StreamHeadsSealed::Builder out) {
    out.setKeys(fact.keys);
    out.setAtSeq(fact.at_seq);
    if (is_set(fact.root)) out.setRoot(data(fact.root));
}

void write(const LogKeyRotated& fact, stored::LogKeyRotated::Builder out) {
    if (!fact.before.empty()) out.setBefore(text(fact.before));
    if (!fact.after.empty()) out.setAfter(text(fact.after));
}

void write(const TablesDigest& fact, stored::TablesDigest::Builder out) {
    const Halves digest = halves(fact.digest);
    out.setAtSeq(fact.at_seq);
    out.setDigestHigh(digest.high);
    out.setDigestLow(digest.low);
}

void write(const NodeAdded& fact, stored::NodeAdded::Builder out) {
    out.setNode(fact.node);
    out.setEdge(fact.edge ? 1 : 0);
    if (!fact.peer.empty()) out.setPeer(text(fact.peer));
    if (!fact.api.empty()) out.setApi(text(fact.api));
    if (!fact.cosigner.empty()) out.setCosigner(text(fact.cosigner));
}

// What both events of a lease say.
template <class Fact, class Builder>
void write_lease(const Fact& fact, Builder out) {
    const Halves key = halves(fact.of_key.uuid);
    out.setOfKeyHigh(key.high);
    out.setOfKeyLow(key.low);
    out.setNode(fact.holder.node);
    out.setBoot(fact.holder.boot);
    out.setNumber(fact.holder.number);
    out.setUnits(fact.units);
}

void write(const QuotaLeased& fact, stored::QuotaLeased::Builder out) {
    write_lease(fact, out);
    out.setUntil(milliseconds(fact.until));
    out.setWindow(fact.window);
    out.setKeyRevision(fact.key_revision);
}

void write(const QuotaReturned& fact, stored::QuotaReturned::Builder out) {
    write_lease(fact, out);
    out.setSpent(fact.spent);
}

void write_body(const EventBody& body, stored::Event::Body::Builder out) {
    std::visit(Overloaded{
                   [&](const WorkspaceCreated& fact) {
                       write(fact.document, out.initWorkspaceCreated().initDocument());
                   },
                   [&](const WorkspaceChanged& fact) {
                       stored::WorkspaceChanged::Builder changed = out.initWorkspaceChanged();
                       write(fact.before, changed.initBefore());
                       write(fact.after, changed.initAfter());
                   },
                   [&](const KeyCreated& fact) { write(fact, out.initKeyCreated()); },
                   [&](const KeyScoped& fact) {
                       stored::KeyScoped::Builder scoped = out.initKeyScoped();
                       write_texts(fact.before, [&](auto size) { return scoped.initBefore(size); });
                       write_texts(fact.after, [&](auto size) { return scoped.initAfter(size); });
                   },
                   [&](const KeyChanged& fact) { write(fact, out.initKeyChanged()); },
                   [&](const KeyRotated& fact) { write(fact, out.initKeyRotated()); },
                   [&](const KeySuspended&) { out.initKeySuspended(); },
                   [&](const KeyResumed&) { out.initKeyResumed(); },
                   [&](const KeyRevoked&) { out.initKeyRevoked(); },
                   [&](const KeyCredited& fact) { out.initKeyCredited().setUnits(fact.units); },
                   [&](const KeysUsed& fact) { write(fact, out.initKeysUsed()); },
                   [&](const UsageGap& fact) { write(fact, out.initUsageGap()); },
                   [&](const LedgerStarted& fact) { write(fact, out.initLedgerStarted()); },
                   [&](const LedgerStopped& fact) { write(fact, out.initLedgerStopped()); },
                   [&](const HistoryRead& fact) { write(fact, out.initHistoryRead()); },
                   [&](const StreamHeadsSealed& fact) { write(fact, out.initStreamHeadsSealed()); },
                   [&](const LogKeyRotated& fact) { write(fact, out.initLogKeyRotated()); },
                   [&](const TablesDigest& fact) { write(fact, out.initTablesDigest()); },
                   [&](const NodeAdded& fact) { write(fact, out.initNodeAdded()); },
                   [&](const NodeRemoved& fact) { out.initNodeRemoved().setNode(fact.node); },
                   [&](const QuotaLeased& fact) { write(fact, out.initQuotaLeased()); },
                   [&](const QuotaReturned& fact) { write(fact, out.initQuotaReturned()); },
                   [&](const RetentionSet& fact) { write(fact, out.initRetentionSet()); },
                   [&](const UsageSummarized& fact) { write(fact, out.initUsageSummarized()); },
                   [&](const DetailsRemoved& fact) { write(fact, out.initDetailsRemoved()); },
                   [&](const EventsArchived& fact) { write(fact, out.initEventsArchived()); },
                   [&](const ValuesErased& fact) { write(fact, out.initValuesErased()); },
                   [&](const ErasureFinished& fact) { write(fact, out.initErasureFinished()); },
                   [&](const WebhookSet& fact) { write(fact, out.initWebhookSet()); },
                   [&](const NoticeRaised& fact) { write(fact, out.initNoticeRaised()); },
                   [&](const DeliveriesStated& fact) { write(fact, out.initDeliveriesStated()); },
                   [](const EventRemoved&) { assert(false && "what was removed is not written"); },
               },
               body);
}

void write_envelope(const Envelope& envelope, stored::Event::Builder out) {
    const Halves id = halves(envelope.id);
    const Halves key = halves(envelope.stream.key.uuid);
    const Halves actor = halves(envelope.actor.id.uuid);
    out.setSeq(envelope.seq);
    out.setIdHigh(id.high);
    out.setIdLow(id.low);
    out.setTime(milliseconds(envelope.time));
    out.setStreamRevision(envelope.stream_revision);
    out.setCommandEvents(envelope.command_events);
    out.setStreamKind(static_cast<std::uint8_t>(envelope.stream.kind));
    out.setActorKind(static_cast<std::uint8_t>(envelope.actor.kind));
    out.setStreamKeyHigh(key.high);
    out.setStreamKeyLow(key.low);
    out.setActorIdHigh(actor.high);
    out.setActorIdLow(actor.low);
    if (!envelope.workspace.empty()) out.setWorkspace(text(envelope.workspace));
    if (is_set(envelope.previous)) out.setPrevious(data(envelope.previous));
    if (!envelope.request_id.empty()) out.setRequestId(text(envelope.request_id));
    if (is_set(envelope.actor.address.commitment))
        out.setActorAddress(data(envelope.actor.address.commitment));
    if (is_set(envelope.reason.commitment)) out.setReason(data(envelope.reason.commitment));
    if (envelope.idempotency) {
        stored::Idempotency::Builder idempotency = out.initIdempotency();
        if (is_set(envelope.idempotency->slot))
            idempotency.setSlot(data(envelope.idempotency->slot));
        if (is_set(envelope.idempotency->request))
            idempotency.setRequest(data(envelope.idempotency->request));
    }
}

}  // namespace

void append_message(const Event& event, std::string& out) {
    assert(stream_fits_body(event.envelope.stream, event.body));
    if (!append_wire_message(event, out)) append_generic_message(event, out);
}

void append_generic_message(const Event& event, std::string& out) {
    thread_local Scratch scratch;
    capnp::MallocMessageBuilder building(room_in(scratch.building));  // leaves it all zero again
    stored::Event::Builder root = building.initRoot<stored::Event>();
    write_envelope(event.envelope, root);
    write_body(event.body, root.getBody());
    // What capnp::canonicalize() does, without its two allocations and its second look.
    std::size_t words = 0;
    for (const auto& segment : building.getSegmentsForOutput()) words += segment.size();
    Words large;  // what is too long for a leaf may still be asked for
    if (words > scratch_words) large.resize(words);
    kj::ArrayPtr<capnp::word> room = room_in(large.empty() ? scratch.canonical : large);
    capnp::FlatMessageBuilder canonical(room);
    canonical.initRoot<capnp::AnyPointer>().setCanonicalAs<stored::Event>(root.asReader());
    const std::size_t bytes = canonical.getSegmentsForOutput()[0].size() * sizeof(capnp::word);
    out.append(reinterpret_cast<const char*>(room.begin()), bytes);
    std::memset(static_cast<void*>(room.begin()), 0, bytes);
}

}}  // namespace keyledger::ledger

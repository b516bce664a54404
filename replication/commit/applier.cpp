#include "replication/commit/applier.hpp"

#include "ledger/base/thread_pace.hpp"

namespace keyledger { inline namespace replication {
namespace {

bool is_flush(const Event& event) {
    const auto* used = get_if<KeysUsed>(&event.body);
    return used && used->flush.number != 0;
}

}  // namespace

void Applier::show(std::span<const SealedEvent> events) {
    for (const SealedEvent& sealed : events) {
        if (is_flush(sealed.event)) give_way();
        tables_.apply(sealed.event, sealed.leaf);
        feed_.offer(sealed.event, sealed.leaf);
    }
    tables_.publish();
    log_.set_ledger_time(tables_.ledger_time());
    for (const SealedEvent& sealed : events) {
        const auto* removed = get_if<DetailsRemoved>(&sealed.event.body);
        if (removed && removed->details == Details::uses)
            log_.set_details_from(removed->before, removed->until);
    }
    signal_.notify();
}

}}  // namespace keyledger::replication

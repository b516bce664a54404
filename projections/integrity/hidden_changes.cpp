#include "projections/integrity/hidden_changes.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/integrity/lost_totals.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

// Until its first start, a restored ledger shows only a new signing key.
bool is_interrupted_after(const EventLog& log, std::uint64_t seq) {
    const std::unique_ptr<EventCursor> cursor = log.scan(seq + 1);
    while (const auto item = cursor->next()) {
        if (stream_kind_of(item->leaf) != StreamKind::ledger) continue;
        const auto event = decode(item->leaf, {});
        if (!event || holds_alternative<LedgerStarted>(event->body) ||
            holds_alternative<LogKeyRotated>(event->body))
            return true;
    }
    return !cursor->status();
}

}  // namespace

std::optional<SealCheck::State> heads_after_removal(const EventLog& log, std::uint64_t end) {
    Chains chains;
    const std::unique_ptr<EventCursor> cursor = log.scan(0);
    for (LeafLinks links; chains.next_seq() < end;) {
        const auto item = cursor->next();
        if (!item || !read_links(item->leaf, links) ||
            chains.add(links, stored_leaf_hash(item->leaf)) != nullptr)
            return {};
    }
    LostTotals lost(log);
    SealCheck seals;
    seals.resume_after_removal({}, lost, chains);
    if (chains.lacks_uses()) return {};
    return seals.state();
}

void HiddenChangeCheck::add(std::string_view entry) {
    const std::optional<StreamKind> kind = stream_kind_of(entry);
    if (kind == StreamKind::uses) open_use_.reset();
    if (kind == StreamKind::audit) open_read_.reset();
    if (kind && kind != StreamKind::ledger) return;
    LeafLinks links;
    if (!read_links(entry, links)) return;
    if (links.seal && (!seal_ || links.seal->at_seq > seal_->at_seq)) seal_ = links.seal;
    if (links.stream.kind == StreamKind::audit) open_read_ = links.seq;
    if (links.stream.kind == StreamKind::uses) {
        open_use_ = links.seq;
        removed_uses_end_ = links.seq + 1;
    }
}

Result<void, Flaw> HiddenChangeCheck::finish(const EventLog& log) const {
    const std::optional<std::uint64_t> last = std::max(open_use_, open_read_);
    if (!last) return {};
    const bool is_covered =
        seal_ && (*last <= seal_->at_seq || !is_interrupted_after(log, seal_->at_seq));
    if (is_covered && matches_newest_seal(log)) return {};
    return Flaw{last, removal_is_unsealed};
}

// SealCheck skips the seals of times at which a key's head depends on removed checks.
bool HiddenChangeCheck::matches_newest_seal(const EventLog& log) const {
    if (removed_uses_end_ == 0) return true;
    const SealLink& seal = seal_.value();
    if (seal.at_seq + 1 < removed_uses_end_) {
        // Leases and empty reports of edges change no head, so no seal follows them.
        auto after = heads_after_removal(log, removed_uses_end_);
        return after && after->heads.root() == seal.root;
    }
    const std::optional<KeyTotals> totals = LostTotals(log).before(removed_uses_end_);
    const auto is_known = [&](const auto& key) { return key.second.known_from <= seal.at_seq; };
    return totals && std::ranges::all_of(*totals, is_known);
}

}}  // namespace keyledger::projections

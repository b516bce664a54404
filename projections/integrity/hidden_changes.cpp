#include "projections/integrity/hidden_changes.hpp"

#include "ledger/stored/leaf_links.hpp"
#include "projections/integrity/lost_totals.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

void HiddenChangeCheck::add(std::string_view entry) {
    const std::optional<StreamKind> kind = stream_kind_of(entry);
    if (kind == StreamKind::uses) open_use_.reset();
    if (kind == StreamKind::audit) open_read_.reset();
    if (kind && kind != StreamKind::ledger) return;
    LeafLinks links;
    if (!read_links(entry, links)) return;
    if (links.seal) sealed_end_ = std::max(sealed_end_, links.seal->at_seq + 1);
    if (links.stream.kind == StreamKind::audit) open_read_ = links.seq;
    if (links.stream.kind == StreamKind::uses) {
        open_use_ = links.seq;
        removed_uses_end_ = links.seq + 1;
    }
}

Result<void, Flaw> HiddenChangeCheck::finish(const EventLog& log) const {
    if ((!open_use_ && !open_read_) || is_newest_seal_compared(log)) return {};
    return Flaw{open_use_ ? open_use_ : open_read_, removal_is_unsealed};
}

// SealCheck skips the seals of times at which a key's head depends on removed checks.
bool HiddenChangeCheck::is_newest_seal_compared(const EventLog& log) const {
    if (removed_uses_end_ == 0) return sealed_end_ > 0;
    if (sealed_end_ < removed_uses_end_) return false;
    const std::optional<KeyTotals> totals = LostTotals(log).before(removed_uses_end_);
    const auto is_known = [&](const auto& key) { return key.second.known_from < sealed_end_; };
    return totals && std::ranges::all_of(*totals, is_known);
}

}}  // namespace keyledger::projections

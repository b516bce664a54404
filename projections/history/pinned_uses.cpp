#include "projections/history/pinned_uses.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

bool PinnedUses::copy_more(const Tables& tables, std::size_t count) {
    const ReadGuard reading = tables.read();
    const WorkspaceEntry* workspace = tables.find_workspace(workspace_);
    if (!workspace) return false;
    const std::size_t last = std::min(workspace->keys.size(), first_ + keys_max);
    for (; count > 0 && end() < last; --count) uses_.push_back(workspace->keys[end()]->use());
    return end() < last;
}

const KeyUse* PinnedUses::find(std::size_t place) const {
    if (place < first_ || place >= end()) return nullptr;
    const KeyUse& use = uses_[place - first_];
    return use.last_seq <= seq_ ? &use : nullptr;
}

}}  // namespace keyledger::projections

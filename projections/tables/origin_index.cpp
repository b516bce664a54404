#include "projections/tables/origin_index.hpp"

#include "ledger/values/web_origin.hpp"

#include <cassert>
#include <mutex>

namespace keyledger { inline namespace projections {

void OriginIndex::add(const KeyState& key) {
    if (key.revoked_at || key.settings.allowed_origins.empty()) return;
    const std::scoped_lock lock(mutex_);
    for (const std::string& pattern : key.settings.allowed_origins)
        ++keys_[{key.workspace, pattern}];
    is_empty_ = false;
}

void OriginIndex::remove(const KeyState& key) {
    if (key.revoked_at) return;
    const std::scoped_lock lock(mutex_);
    for (const std::string& pattern : key.settings.allowed_origins) {
        const auto found = keys_.find({key.workspace, pattern});
        assert(found != keys_.end());
        if (--found->second == 0) keys_.erase(found);
    }
    is_empty_ = keys_.empty();
}

bool OriginIndex::allows(const std::string& workspace, std::string_view origin) const {
    const std::shared_lock lock(mutex_);
    return any_origin_pattern(origin, [&](std::string_view pattern) {
        return keys_.contains({workspace, std::string(pattern)});
    });
}

}}  // namespace keyledger::projections

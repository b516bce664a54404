#include "projections/tables/old_hash_index.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

void for_each_hash_group(const auto& groups, std::optional<std::string_view> workspace,
                         const auto& visit) {
    auto [each, end] =
        workspace ? groups.equal_range(*workspace) : std::pair(groups.begin(), groups.end());
    for (; each != end; ++each)
        for (const auto& named : each->second) visit(named.second);
}

}  // namespace

void OldHashIndex::count(const KeyState& key, const HashRecipe& recipe, bool adds) {
    auto& groups = groups_[key.workspace];
    const std::string name = recipe.prefix.empty() ? key.imported_hash->recipe : "";
    auto& keys = groups.try_emplace(name, Group{recipe, {}}).first->second.keys_by_end;
    const Timestamp end = old_hash_end(key);
    if (adds)
        ++keys[end];
    else if (--keys[end] == 0)
        keys.erase(end);
    if (keys.empty()) groups.erase(name);
    if (groups.empty()) groups_.erase(key.workspace);
}

void OldHashIndex::update(const KeyState* before, const KeyState& after) {
    const ImportedHash& hash = *(before ? *before : after).imported_hash;
    const std::optional<HashRecipe> recipe = parse_recipe(hash.recipe);
    if (!recipe) return;  // it was replaced earlier
    const bool stays = !after.imported_hash->recipe.empty();
    const std::scoped_lock lock(mutex_);
    was_ever_filled_ = true;
    if (before) count(*before, *recipe, false);
    if (stays) count(after, *recipe, true);
    if (recipe->prefix.empty()) return;
    if (!before) {
        prefix_sizes_.set(recipe->prefix.size());
        by_prefix_.emplace(
            recipe->prefix,
            PrefixedKey{after.workspace, {*recipe, hash.stand_in, old_hash_end(after)}});
        return;
    }
    auto found = by_prefix_.lower_bound(recipe->prefix);
    while (found->second.candidate.stand_in != hash.stand_in) ++found;
    if (stays)
        found->second.candidate.last_end = old_hash_end(after);
    else
        by_prefix_.erase(found);
}

std::vector<HashCandidate> OldHashIndex::candidates(
    std::string_view token, std::optional<std::string_view> workspace) const {
    std::vector<HashCandidate> found;
    const std::shared_lock lock(mutex_);
    if (token.empty() || (workspace && !groups_.contains(*workspace))) return found;
    for_each_hash_group(groups_, workspace, [&](const Group& group) {
        if (!group.recipe.prefix.empty()) return;
        const Timestamp end = group.keys_by_end.rbegin()->first;
        const auto same = std::ranges::find(found, group.recipe, &HashCandidate::recipe);
        if (same == found.end())
            found.push_back({group.recipe, {}, end});
        else
            same->last_end = std::max(same->last_end, end);
    });
    // The prefix is in the ledger, so it must never be a whole token.
    for (std::size_t size = std::min(token.size() - 1, token_prefix_bytes_max); size > 0; --size) {
        if (!prefix_sizes_[size]) continue;
        for (auto [key, end] = by_prefix_.equal_range(token.substr(0, size)); key != end; ++key)
            if (!workspace || key->second.workspace == *workspace)
                found.push_back(key->second.candidate);
    }
    return found;
}

std::size_t OldHashIndex::keys_with_prefix(std::string_view prefix,
                                           std::string_view workspace) const {
    const std::shared_lock lock(mutex_);
    const auto [first, end] = by_prefix_.equal_range(prefix);
    return static_cast<std::size_t>(std::count_if(
        first, end, [&](const auto& key) { return key.second.workspace == workspace; }));
}

std::size_t OldHashIndex::keys(std::optional<std::string_view> workspace, Timestamp now) const {
    std::size_t total = 0;
    const std::shared_lock lock(mutex_);
    for_each_hash_group(groups_, workspace, [&](const Group& group) {
        const auto& ends = group.keys_by_end;
        for (auto end = ends.upper_bound(now); end != ends.end(); ++end) total += end->second;
    });
    return total;
}

}}  // namespace keyledger::projections

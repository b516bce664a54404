// How the tables are asked for keys and workspaces.

#include "ledger/decide/decide.hpp"
#include "projections/tables/table_hashes.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace keyledger { inline namespace projections {
namespace {

// Half of all 48-byte objects straddle two cache lines.
template <class Small>
[[gnu::always_inline]] inline void prefetch_whole(const Small* object) {
    __builtin_prefetch(object);
    __builtin_prefetch(reinterpret_cast<const char*>(object) + sizeof(Small) - 1);
}

}  // namespace

// Of a plain key all that a check reads, which else it would wait for line by line.
void KeyEntry::fetch_ahead() const {
    constexpr std::size_t line_bytes = 64, lines = 4;
    const auto* record = reinterpret_cast<const char*>(record_.load(std::memory_order_relaxed));
    for (std::size_t line = 0; line < lines; ++line) __builtin_prefetch(record + line * line_bytes);
    __builtin_prefetch(use_.load(std::memory_order_relaxed));
}

// Of a key that was never used its record tells.
void KeyEntry::fetch_use_ahead() const {
    const PackedUse* use = use_.load(std::memory_order_relaxed);
    if (use) return prefetch_whole(use);
    __builtin_prefetch(record_.load(std::memory_order_relaxed)->bytes().data() +
                       2 * sizeof(Digest));
}

const KeyEntry* Tables::find_key(const KeyId& id) const {
    return by_id_.find(hash_of(id), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[number];
        return entry.id == id ? &entry : nullptr;
    });
}

const KeyEntry* Tables::find_digest(const Digest& digest) const {
    return by_digest_.find(hash_of(digest), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[number];
        entry.fetch_ahead();
        return entry.record().has_secret(digest) ? &entry : nullptr;
    });
}

const WorkspaceEntry* Tables::find_workspace(std::string_view slug) const {
    // Comparing a few slugs is cheaper than hashing one.
    constexpr std::size_t compared_max = 4;
    if (const std::size_t count = workspaces_.size(); count <= compared_max) {
        for (std::size_t number = 0; number < count; ++number) {
            if (workspaces_[number].slug == slug) return &workspaces_[number];
        }
        return nullptr;
    }
    return by_slug_.find(hash_of(slug), [&](std::uint32_t number) {
        const WorkspaceEntry& entry = workspaces_[number];
        return entry.slug == slug ? &entry : nullptr;
    });
}

std::size_t Tables::number_of(const KeyEntry& entry) const {
    std::size_t found = 0;
    by_id_.find(hash_of(entry.id), [&](std::uint32_t number) {
        found = number;
        return &keys_[number] == &entry ? &entry : nullptr;
    });
    return found;
}

// None of what came after the snapshot.
std::uint64_t Tables::loaded_seq(const KeyEntry& entry) const {
    const std::size_t number = number_of(entry);
    return number < loaded_seqs_.size() ? loaded_seqs_[number] : 0;
}

void Tables::expect(const Event& event) const {
    if (event.envelope.stream.kind != StreamKind::key) return;
    by_id_.fetch_ahead(hash_of(event.envelope.stream.key));
    if (const auto* created = std::get_if<KeyCreated>(&event.body)) {
        by_digest_.fetch_ahead(hash_of(created->digest));
    }
}

// In steps, since each needs what the one before it asked for.
void Tables::expect_uses(std::span<const UseRow> rows) const {
    rows = rows.first(std::min(rows.size(), uses_expected_at_once));
    std::array<const KeyEntry*, uses_expected_at_once> entries;
    for (const UseRow& row : rows) by_id_.fetch_ahead(hash_of(row.key));
    for (std::size_t i = 0; i < rows.size(); ++i) {
        entries[i] =
            by_id_.find(hash_of(rows[i].key), [&](std::uint32_t number) { return &keys_[number]; });
        if (entries[i]) prefetch_whole(entries[i]);
    }
    for (const KeyEntry* entry : std::span(entries).first(rows.size())) {
        if (entry) entry->fetch_use_ahead();
    }
}

}}  // namespace keyledger::projections

// The tables as a snapshot's, and back.

#include "projections/tables/table_hashes.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

namespace keyledger { inline namespace projections {

void Tables::begin_anew() {
    std::destroy_at(this);
    std::construct_at(this);
}

Tables::Base Tables::base() const {
    return {.next_seq = next_seq_,
            .ledger_time = ledger_time(),
            .heads = heads_,
            .runs = runs_,
            .nodes = *nodes_.load(),
            .formats = *formats_.load(),
            .quota_leases = quota_leases_,
            .retention = *retention_.load(),
            .webhooks = *webhooks_.load(),
            .missing = missing_,
            .summary_mismatches = summary_mismatches(),
            .keys = keys_.size()};
}

void Tables::load_base(const Base& base) {
    assert(next_seq_ == 0);
    next_seq_ = base.next_seq;
    ledger_time_.store(base.ledger_time.time_since_epoch().count());
    heads_ = base.heads;
    runs_ = base.runs;
    nodes_.store(std::make_shared<const MemberNodes>(base.nodes));
    formats_.store(std::make_shared<const NodeFormats>(base.formats));
    quota_leases_ = base.quota_leases;
    retention_.store(std::make_shared<const RetentionState>(base.retention));
    webhooks_.store(std::make_shared<const Webhooks>(base.webhooks));
    missing_ = base.missing;
    summary_mismatches_.store(base.summary_mismatches);
    by_id_.reserve(base.keys);
    by_digest_.reserve(base.keys);
    loaded_seqs_.reserve(base.keys);
}

void Tables::load_workspace(WorkspaceState state) {
    const std::uint64_t seq = state.seq;
    add_workspace(std::move(state)).loaded_seq = seq;
}

bool Tables::LoadedKey::take(std::string_view bytes) {
    thread_local KeyRecord::Contents contents;
    record.reset(KeyRecord::from_bytes(bytes, contents));
    if (!record) return false;
    grant = contents.grant;
    const std::vector<Digest>& secrets = contents.secrets;
    secret = hash_of(secrets.back());
    for (std::size_t i = 0; i + 1 < secrets.size(); ++i) older.push_back(hash_of(secrets[i]));
    return true;
}

bool Tables::load_grant(std::string_view grant) {
    const std::size_t before = grants_.size();
    return KeyRecord::is_grant(grant) && grants_.keep(grant) == before + 1;
}

bool Tables::load_keys(std::vector<LoadedKey>& keys) {
    constexpr std::size_t ahead = 16;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (i + ahead < keys.size()) {
            const LoadedKey& later = keys[i + ahead];
            by_id_.fetch_ahead(hash_of(later.id));
            by_digest_.fetch_ahead(later.secret);
        }
        LoadedKey& key = keys[i];
        if (key.workspace >= workspaces_.size() || key.grant > grants_.size()) return false;
        KeyEntry& entry = add_key(key.id, workspaces_[key.workspace], key.record.release());
        for (const std::uint64_t secret : key.older) by_digest_.insert(secret, keys_.size() - 1);
        by_digest_.insert(key.secret, keys_.size() - 1);
        set_use(entry, key.use);
        if (!key.older.empty()) secret_uses_.load(key.id, std::move(key.secret_uses));
        entry.rate.restore(key.rate_bits);
        loaded_seqs_.push_back(key.seq);
        newest_loaded_ = std::max(newest_loaded_, key.seq);
    }
    return true;
}

}}  // namespace keyledger::projections

#include "replication/edges/feed_snapshot.hpp"

#include "projections/tables/record_codec.hpp"

#include <memory>
#include <utility>

namespace keyledger { inline namespace replication {

FeedSnapshot::FeedSnapshot(const Tables& tables, GroupFeed feed, std::string nonce)
    : tables_(tables), feed_(std::move(feed)), nonce_(std::move(nonce)) {
    const ReadGuard reading = tables_.read();
    sources_.push_back({&tables_.workspace(system_slug)});
    for (const std::string& slug : feed_.scope->workspaces)
        sources_.push_back({&tables_.workspace(slug)});
    for (Source& source : sources_) {
        source.keys = keys_created_by(*source.workspace, feed_.head.seq);
        if (source.workspace->slug != system_slug) keys_total_ += source.keys;
    }
}

SnapshotPart FeedSnapshot::next_part() {
    SnapshotPart part{.nonce = nonce_,
                      .number = parts_++,
                      .head = feed_.head,
                      .ledger_time = tables_.ledger_time(),
                      .keys_total = keys_total_};
    const ReadGuard reading = tables_.read();
    std::size_t other_bytes = 0;
    const auto has_room = [&] { return other_bytes + part.keys.size() < feed_message_bytes; };
    for (; workspaces_sent_ < sources_.size() && has_room(); ++workspaces_sent_) {
        part.workspaces.push_back(
            encode_fields(*sources_[workspaces_sent_].workspace->state.load()));
        other_bytes += part.workspaces.back().size();
    }
    while (source_ < sources_.size() && has_room()) {
        const auto& [workspace, keys] = sources_[source_];
        const std::uint32_t withheld =
            personal_settings & ~feed_.scope->disclosed_in(workspace->slug);
        for (; key_ < keys && has_room(); ++key_)
            append_key(part.keys, *workspace->keys[key_], withheld);
        if (key_ < keys) break;
        source_ += 1;
        key_ = 0;
    }
    while (grants_sent_ < grants_.size()) part.grants.emplace_back(grants_[++grants_sent_]);
    part.is_last = source_ == sources_.size();
    return part;
}

void FeedSnapshot::append_key(std::string& out, const KeyEntry& entry, std::uint32_t withheld) {
    static const StatedSettings nothing;
    entry.read(state_);
    if (state_.workspace == system_slug && !feed_.scope->has_system_key(reach_of(state_))) return;
    assign_settings(state_.settings, nothing, withheld);
    const std::unique_ptr<const KeyRecord> record(KeyRecord::make(state_, grants_));
    FieldWriter{out}(FeedKey{entry.id, source_, record->bytes(), entry.rate.bits(),
                             further_rates_of(tables_, entry)});
}

}}  // namespace keyledger::replication

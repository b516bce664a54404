#pragma once
// Which of a replica's writes are durable, and how long the disk has been keeping it waiting.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace replication {

// Writes have the numbers of their readies, and time is in ticks. Lives on the ledger thread,
// except where it says otherwise.
class DiskProgress {
public:
    void begin_write() { write_age_ = 0; }
    // `must_sync` is the write's number if it needs a sync, and otherwise 0.
    void end_write(std::uint64_t must_sync) {
        write_age_.reset();
        if (must_sync != 0) must_sync_ = must_sync;
    }

    bool is_syncing() const { return sync_age_.has_value(); }
    // The newest finished write that needs a sync. A sync that begins now covers it.
    std::uint64_t must_sync() const { return must_sync_; }
    std::uint64_t durable() const { return durable_; }
    // The sync covers the writes up to this one.
    void begin_sync(std::uint64_t through) {
        sync_age_ = 0;
        syncs_through_ = through;
    }
    void end_sync() {
        sync_age_.reset();
        set_durable(syncs_through_);
    }
    void set_durable(std::uint64_t through) {
        durable_ = std::max(durable(), through);
        durable_.notify_all();
    }
    // Returns when the disk has the entries of all that the tables show now. Any other thread.
    void wait_until_durable() const {
        const std::uint64_t needed = must_sync_;
        for (std::uint64_t seen = durable_; seen < needed; seen = durable_) durable_.wait(seen);
    }

    void tick() {
        if (write_age_) ++*write_age_;
        if (sync_age_) ++*sync_age_;
    }
    // Of the write or the sync that is under way.
    std::uint32_t oldest_age() const {
        return std::max(write_age_.value_or(0), sync_age_.value_or(0));
    }

private:
    std::optional<std::uint32_t> write_age_, sync_age_;
    std::uint64_t syncs_through_ = 0;
    std::atomic<std::uint64_t> must_sync_{0}, durable_{0};
};

}}  // namespace keyledger::replication

#pragma once
// A log in which the file with one family's rows goes bad.

#include "ledger/log/read_watch.hpp"
#include "tests/support/forwarding_log.hpp"
#include "tests/support/random_history.hpp"

#include <atomic>
#include <set>
#include <string>

namespace keyledger {

// Fails as a RocksdbLog does: a read finds nothing, and the thread's ReadWatch sees that. Rows that
// are added later can still be looked up, since they are in another file.
class UnreadableLog final : public ForwardingLog {
public:
    UnreadableLog(EventLog& log, Family family) : ForwardingLog(log), family_(family) {}

    // Call it once. Other threads may be reading.
    void damage() {
        for (const auto& [key, value] : rows_of(*this, family_)) lost_.insert(key);
        is_damaged_ = true;
    }
    bool has_failed() const { return has_failed_; }

    std::optional<std::string> row(Family family, std::string_view key) const override {
        std::optional<std::string> value = ForwardingLog::row(family, key);
        const bool is_newer = value && is_damaged_ && !lost_.contains(key);
        return !is_newer && fails(family) ? std::nullopt : value;
    }
    void rows(Family family, std::string_view from, std::string_view until,
              const std::function<bool(std::string_view, std::string_view)>& visit) const override {
        if (!fails(family)) ForwardingLog::rows(family, from, until, visit);
    }
    void rows_backward(
        Family family, std::string_view from, std::string_view until,
        const std::function<bool(std::string_view, std::string_view)>& visit) const override {
        if (!fails(family)) ForwardingLog::rows_backward(family, from, until, visit);
    }

private:
    bool fails(Family family) const {
        if (family != family_ || !is_damaged_) return false;
        ReadWatch::note({"a block is damaged"});
        has_failed_ = true;
        return true;
    }

    Family family_;
    std::set<std::string, std::less<>> lost_;
    std::atomic<bool> is_damaged_{false};
    mutable std::atomic<bool> has_failed_{false};
};

}  // namespace keyledger

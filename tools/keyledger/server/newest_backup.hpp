#pragma once
// When this node last sent a whole backup. Kept in the data directory, so that a restart doesn't
// lose it.

#include "ledger/base/time.hpp"

#include <atomic>
#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

class NewestBackup {
public:
    explicit NewestBackup(const std::string& data);

    // One thread at a time.
    void note(Timestamp now);
    // Any thread.
    std::optional<Timestamp> time() const;

private:
    const std::string file_;
    std::atomic<Timestamp> time_{Timestamp{}};  // 1970: none is known
};

}}  // namespace keyledger::tools

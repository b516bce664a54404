#pragma once
// Walks through the events of an export, which has no erasable values.

#include "ledger/base/result.hpp"
#include "ledger/log/export_directory.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// It believes what the files say: `audit verify` verifies them.
class ExportCursor final : public EventCursor {
public:
    // The events from `from` to before `end`, of an export of `size` events.
    ExportCursor(ExportFiles files, std::uint64_t size, std::uint64_t from,
                 std::uint64_t end = UINT64_MAX)
        : files_(std::move(files)), size_(size), end_(end), next_(from) {}

    std::optional<Item> next() override;
    const Result<void, LogFault>& status() const override { return status_; }

private:
    bool read_bundle();

    const ExportFiles files_;
    const std::uint64_t size_, end_;
    std::uint64_t next_;
    std::string bundle_;
    std::vector<std::string_view> entries_;  // in it
    Result<void, LogFault> status_;
};

}}  // namespace keyledger::ledger

#pragma once
// The file of --state, which says how far a command has delivered the ledger's events.

#include "http/json/json_document.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {

// A place between two events of one history. The server's progress lines have the same JSON.
struct FollowPosition {
    std::uint64_t next = 0;
    std::string previous_hash{};     // the leaf hash of event `next - 1`; empty before event 0
    std::uint64_t details_from = 0;  // retention may have removed events before this one
    friend bool operator==(const FollowPosition&, const FollowPosition&) = default;
};

std::optional<FollowPosition> parse_follow_position(const JsonValue& value);

class FollowState {
public:
    explicit FollowState(std::string path) : path_(std::move(path)) {}
    FollowState(const FollowState&) = delete;
    FollowState& operator=(const FollowState&) = delete;
    ~FollowState();

    // Locks out other processes, and reads the file if it exists.
    std::optional<Failure> open();
    // A crash leaves either the old position or the new one.
    std::optional<Failure> save(const FollowPosition& position);
    const std::optional<FollowPosition>& saved() const { return saved_; }

private:
    std::string path_;
    int lock_ = -1;
    std::optional<FollowPosition> saved_;
};

}}  // namespace keyledger::tools

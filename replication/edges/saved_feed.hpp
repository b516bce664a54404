#pragma once
// The file in which a light edge keeps its signed snapshot and feed.
// docs/contributing/edge-protocol.md describes the bytes.

#include "ledger/base/result.hpp"
#include "ledger/log/descriptor.hpp"
#include "replication/edges/feed_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// One sector, which a disk writes whole or not at all.
inline constexpr std::size_t saved_header_bytes = 512;

// One moment by the clocks of one machine.
struct MachineTime {
    std::string boot_id{};  // kernel_boot_id()
    Duration uptime{};
    Timestamp wall{};
};

struct SavedHeader {
    std::uint64_t length = 0;  // of the file; what follows was never confirmed
    FeedHead head{};
    // When it was written, the frames held all changes from more than `age` ago.
    MachineTime written{};
    Duration age{};
    Timestamp fresh_at{};  // by the leader's clock
    // Only if the frames hold personal values: none was erased or replaced before this time.
    std::optional<Timestamp> clean_until{};
    Digest mac{};

    // The group's token vouches for the times, which no voter signs.
    Digest mac_with(std::string_view token) const;
    // Nothing if the clock was set back, so that the age can't be told.
    std::optional<Duration> age_at(const MachineTime& now) const;
};

std::string encode_saved_header(const SavedHeader& header);

// An open file, which an edge may extend or replace meanwhile. Faults state the cause.
class SavedFeed {
public:
    explicit SavedFeed(std::string path);

    Result<SavedHeader, LogFault> header() const;
    // The key that the file names as its signer. Nothing vouches for it.
    Result<VerifierKey, LogFault> stated_key(const SavedHeader& header) const;
    // Verifies the frames, and applies them to the reader's empty tables.
    Result<void, LogFault> replay(const SavedHeader& header, FeedReader& reader) const;
    // Replaces `target` in one step.
    Result<void, LogFault> copy_to(const SavedHeader& header, const std::string& target) const;

private:
    Result<std::string, LogFault> piece(std::uint64_t from, std::uint64_t end) const;

    std::string path_;
    Descriptor file_;
    Result<void, LogFault> open_status_;
};

// Fills empty tables from a file of any age, and returns the events that follow its snapshot.
Result<std::vector<Event>, LogFault> read_saved_feed(const std::string& file, UpstreamKeys& keys,
                                                     Tables& tables);

// Writes and syncs a part of a saved feed. The first frames begin a new file.
Result<void, LogFault> write_saved_bytes(const std::string& path, std::uint64_t offset,
                                         std::string_view bytes);
// Gives `path`.new its header, and renames it to `path`.
Result<void, LogFault> commit_saved_feed(const std::string& path, const SavedHeader& header);
// The file need not exist.
Result<void, LogFault> remove_saved_feed(const std::string& path);

// The longest `staleFor` that is in force in the tables, or zero.
Duration longest_stale_for(const Tables& tables);

}}  // namespace keyledger::replication

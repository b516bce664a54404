#pragma once
// What a light edge says about itself in the version text of its EdgeStarted. Older programs pass
// that text through, while a new field would need a new format.

#include <string_view>

namespace keyledger { inline namespace ledger {

// The run records client addresses, or has found reports of an earlier run that may hold some.
inline constexpr std::string_view edge_addresses_mark = "+addresses";
// The run has found disclosed values in the copy of its feed, which outlives a run.
inline constexpr std::string_view edge_copy_mark = "+copy";
// The run enforces restrictions that the ledger lost in a restore.
inline constexpr std::string_view edge_restrictions_mark = "+restrictions";

// The leader appends this and a time in milliseconds if the run began before it was recorded.
inline constexpr std::string_view edge_since_mark = "+since.";

inline bool may_spool_addresses(std::string_view edge_version) {
    return edge_version.find(edge_addresses_mark) != std::string_view::npos;
}

inline bool may_keep_feed_copy(std::string_view edge_version) {
    return edge_version.find(edge_copy_mark) != std::string_view::npos;
}

// Whether erasures from before the run may have to wait for it.
inline bool may_inherit_personal_data(std::string_view edge_version) {
    return may_spool_addresses(edge_version) || may_keep_feed_copy(edge_version);
}

}}  // namespace keyledger::ledger

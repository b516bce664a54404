#pragma once
// Keys and workspaces as bytes: what a snapshot keeps, and what the tables' digest is made of.
//
// Numbers, texts and times are those of ledger/base/byte_reader.hpp.
//
// The order of the fields is that of the functions below, a key's that of key_record.hpp; a
// snapshot names the format's version, and a start that does not know it replays the log instead.

#include "ledger/base/fields.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/meter_codec.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

inline constexpr std::uint32_t record_format_version = 15;
// A quota's unit and anchor share a number, in which the anchor is multiplied by this.
inline constexpr std::uint64_t calendar_units = 4;

// All of a key but its erasable values, whose commitments its head covers: for the tables' digest.
void append_facts(std::string& out, const KeyState& key);

void fields(auto& io, MaybeConst<KeyUse> auto& use) {
    io(use.total);
    // Only what is set, so that the digests of ledgers without the newer counts stay the same.
    const auto [was_used, has_credits, is_beyond_limit, has_ended, has_meters] =
        io.flags(use.last_used_at.has_value(), use.credits != 0, use.beyond_limit != 0,
                 use.ended != EndedWindow{}, !use.meters.empty());
    if (was_used) io(io.present(use.last_used_at));
    if (has_credits) io(use.credits);
    if (is_beyond_limit) io.up_to(use.beyond_limit, quota_limit_max);
    if (has_ended) io(use.ended.number, use.ended.spent);
    if (has_meters) io(use.meters);
    io(use.last_seq, use.quota_spent, use.quota_window);
}

void fields(FieldWriter& out, const WorkspaceState& workspace);
void fields(FieldReader& in, WorkspaceState& workspace);

// A key's field that is set, by its type.
void append_setting(std::string& out, const std::string& text);
void append_setting(std::string& out, Timestamp time);
void append_setting(std::string& out, const RateLimit& rate);
void append_setting(std::string& out, const QuotaLimit& quota);
void append_setting(std::string& out, const QuotaOverride& own);
void append_setting(std::string& out, const std::vector<OwnLimit>& limits);
void append_setting(std::string& out, const MeterAmounts& amounts);
void append_setting(std::string& out, const AddressRange& range);
void append_setting(std::string& out, const Resource& resource);
void append_setting(std::string& out, const ImportedHash& hash);
void append_setting(std::string& out, const KeyPast& past);
void append_setting(std::string& out, const KeyId& id);
void append_setting(std::string& out, const ClaimRule& rule);
void append_setting(std::string& out, const WorkloadTrust& trust);
template <class Value>
void append_setting(std::string& out, const std::optional<Value>& value) {
    if (value) append_setting(out, *value);
}
template <class Item>
void append_setting(std::string& out, const std::vector<Item>& items) {
    append_varint(out, items.size());
    for (const Item& item : items) append_setting(out, item);
}

}}  // namespace keyledger::projections

#pragma once
// The optional values of a key record (key_record.hpp), and the flags that announce them. Inline,
// since every check reads them.

#include "ledger/rules/key_state.hpp"
#include "projections/tables/record_codec.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {
namespace record_flags {

inline constexpr std::uint64_t prefix_bits_max = 128;

// What a plain key does not have. In the order in which the values follow, lowest bit first.
enum Flag : std::uint64_t {
    expires_at = 1 << 0,
    rate_limit = 1 << 1,
    quota = 1 << 2,
    revoked_at = 1 << 3,
    rotated_at = 1 << 4,
    suspended_at = 1 << 5,
    imported = 1 << 6,  // no value
    not_before = 1 << 7,
    allowed_ranges = 1 << 8,
    resource = 1 << 9,
    quota_window = 1 << 10,    // behind the quota's limit
    quota_lease = 1 << 11,     // no value
    quota_calendar = 1 << 12,  // behind the quota's limit, in place of a window
    in_account = 1 << 13,
    with_origins = 1 << 14,
    of_account = 1 << 15,  // no value
    flags_end = 1 << 16,
};

inline std::uint64_t flags_of(const KeyState& key) {
    const KeySettings& settings = key.settings;
    std::uint64_t flags = 0;
    const auto mark = [&](bool is_there, Flag flag) {
        if (is_there) flags |= flag;
    };
    mark(settings.expires_at.has_value(), expires_at);
    mark(settings.rate_limit.has_value(), rate_limit);
    mark(settings.quota.has_value(), quota);
    mark(key.revoked_at.has_value(), revoked_at);
    mark(key.rotated_at.has_value(), rotated_at);
    mark(key.suspended_at.has_value(), suspended_at);
    mark(key.origin == Origin::imported, imported);
    mark(key.settings.not_before.has_value(), not_before);
    mark(!settings.allowed_ranges.empty(), allowed_ranges);
    mark(key.settings.resource.has_value(), resource);
    mark(settings.quota && settings.quota->window, quota_window);
    mark(settings.quota && settings.quota->lease, quota_lease);
    mark(settings.quota && settings.quota->is_calendar(), quota_calendar);
    mark(settings.account.has_value(), in_account);
    mark(!settings.allowed_origins.empty(), with_origins);
    mark(key.is_account(), of_account);
    return flags;
}

inline void append_maybe(std::string& out, const std::optional<Timestamp>& time) {
    if (time) append_time(out, *time);
}

inline void append_flagged(std::string& out, const KeyState& key) {
    const KeySettings& settings = key.settings;
    append_maybe(out, settings.expires_at);
    if (settings.rate_limit) {
        append_number(out, settings.rate_limit->limit);
        append_signed(out, settings.rate_limit->window.count());
    }
    if (settings.quota) {
        append_number(out, settings.quota->limit);
        if (settings.quota->window) append_signed(out, settings.quota->window->count());
        if (settings.quota->is_calendar()) {
            append_number(out, static_cast<std::uint64_t>(settings.quota->unit) - 1);
            append_text(out, settings.quota->time_zone);
        }
    }
    append_maybe(out, key.revoked_at);
    append_maybe(out, key.rotated_at);
    append_maybe(out, key.suspended_at);
    append_maybe(out, key.settings.not_before);
    if (!settings.allowed_ranges.empty()) {
        append_number(out, settings.allowed_ranges.size());
        for (const AddressRange& range : settings.allowed_ranges) {
            const auto& base = range.base.bytes;
            out.append(reinterpret_cast<const char*>(base.data()), base.size());
            append_number(out, range.prefix_bits);
        }
    }
    if (key.settings.resource) {
        append_text(out, key.settings.resource->kind);
        append_text(out, key.settings.resource->id);
    }
    if (settings.account) out.append(settings.account->uuid.begin(), settings.account->uuid.end());
    if (settings.allowed_origins.empty()) return;
    append_number(out, settings.allowed_origins.size());
    for (const std::string& origin : settings.allowed_origins) append_text(out, origin);
}

inline void read_quota(RecordReader& in, std::uint64_t flags, std::optional<QuotaLimit>& into) {
    into.reset();
    if (!(flags & quota)) return;
    into.emplace().limit = in.number();
    if (flags & quota_window) into->window = Duration(in.signed_number());
    into->lease = (flags & quota_lease) != 0;
    if (!(flags & quota_calendar)) return;
    const auto unit = 1 + in.number(static_cast<std::uint64_t>(CalendarUnit::month) - 1);
    into->unit = static_cast<CalendarUnit>(unit);
    in.text(into->time_zone);
}

inline void read_ranges(RecordReader& in, std::vector<AddressRange>& ranges) {
    ranges.resize(in.count());
    for (AddressRange& range : ranges) {
        const std::string_view base = in.bytes(range.base.bytes.size());
        std::copy(base.begin(), base.end(), range.base.bytes.begin());
        range.prefix_bits = static_cast<std::uint8_t>(in.number(prefix_bits_max));
    }
}

inline void read_sharing(RecordReader& in, std::uint64_t flags, KeyState& key) {
    if (flags & of_account) key.origin = Origin::account;
    if (flags & in_account) {
        Uuid& id = key.settings.account.emplace().uuid;
        std::ranges::copy(in.bytes(id.size()), id.begin());
    }
    if (!(flags & with_origins)) return;
    key.settings.allowed_origins.resize(in.count());
    for (std::string& origin : key.settings.allowed_origins) in.text(origin);
}

inline void read_flagged(RecordReader& in, std::uint64_t flags, KeyState& key) {
    KeySettings& settings = key.settings;
    const auto read_time = [&](Flag flag, std::optional<Timestamp>& into) {
        into = flags & flag ? std::optional(in.time()) : std::nullopt;
    };
    read_time(expires_at, settings.expires_at);
    settings.rate_limit.reset();
    if (flags & rate_limit) {
        settings.rate_limit.emplace().limit = in.number_u32();
        settings.rate_limit->window = Duration(in.signed_number());
    }
    read_quota(in, flags, settings.quota);
    read_time(revoked_at, key.revoked_at);
    read_time(rotated_at, key.rotated_at);
    read_time(suspended_at, key.suspended_at);
    key.origin = flags & imported ? Origin::imported : Origin::minted;
    read_time(not_before, key.settings.not_before);
    settings.allowed_ranges.clear();
    if (flags & allowed_ranges) read_ranges(in, settings.allowed_ranges);
    key.settings.resource.reset();
    if (flags & resource) {
        in.text(key.settings.resource.emplace().kind);
        in.text(key.settings.resource->id);
    }
    settings.account.reset();
    settings.allowed_origins.clear();
    if (flags & (in_account | with_origins | of_account)) read_sharing(in, flags, key);
}

}  // namespace record_flags
}}  // namespace keyledger::projections

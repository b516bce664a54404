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

namespace keyledger { inline namespace projections { namespace record_flags {

inline constexpr std::uint64_t prefix_bits_max = 128;

// Flags without a value of their own.
inline constexpr std::uint64_t imported = 1U << 6;
inline constexpr std::uint64_t quota_window = 1U << 10;  // behind the quota's limit
inline constexpr std::uint64_t quota_lease = 1U << 11;
inline constexpr std::uint64_t quota_calendar = 1U << 12;  // in place of a window
inline constexpr std::uint64_t of_account = 1U << 15;

inline constexpr std::uint64_t with_resource = 1U << 9;
inline constexpr std::uint64_t imported_hash = 1U << 16;
inline constexpr std::uint64_t of_identity = 1U << 17;  // a workload if it has trust, else a person
inline constexpr std::uint64_t suspended_as_unused = 1U << 19;
inline constexpr std::uint64_t quota_overdraft = 1U << 22;  // behind the quota's window
inline constexpr std::uint64_t with_past = 1U << 30;

// Extensions take the free bits from 13 on, in the order of Setting.
constexpr std::uint64_t extension_flag(Setting setting) {
    const auto index = static_cast<unsigned>(setting) - static_cast<unsigned>(first_extension);
    const std::uint64_t flag = quota_calendar << (index + 1);
    if (flag < of_account) return flag;
    if (flag << 3 < suspended_as_unused) return flag << 3;
    if (flag << 4 < quota_overdraft) return flag << 4;
    return flag << 5 < with_past ? flag << 5 : flag << 6;
}
inline constexpr std::uint64_t flags_end = extension_flag(static_cast<Setting>(settings_count));

// Calls `visit(flag, value)` with each optional value, in the order in which a record holds them.
template <class Key, class Visit>
[[gnu::always_inline]] inline void for_each_flagged(Key& key, Visit visit) {
    visit(1U << 0, key.settings.expires_at);
    visit(1U << 1, key.settings.rate_limit);
    visit(1U << 2, key.settings.quota);
    visit(1U << 3, key.revoked_at);
    visit(1U << 4, key.rotated_at);
    visit(1U << 5, key.suspended_at);
    visit(1U << 7, key.settings.not_before);
    visit(1U << 8, key.settings.allowed_ranges);
    visit(with_resource, key.settings.resource);
    visit(imported_hash, key.imported_hash);
    for_each_field<first_extension>(
        [&](const auto& field) { visit(extension_flag(field.setting), field.of(key.settings)); });
    visit(with_past, key.past);
}

// Appends the values that the key has, and returns its flags.
inline std::uint64_t append_flagged(std::string& out, const KeyState& key) {
    std::uint64_t flags = 0;
    for_each_flagged(key, [&](std::uint64_t flag, const auto& value) {
        if (!has_value(value)) return;
        flags |= flag;
        append_setting(out, value);
    });
    const auto& quota = key.settings.quota;
    if (quota && quota->window) flags |= quota_window;
    if (quota && quota->lease) flags |= quota_lease;
    if (quota && quota->overdraft != 0) flags |= quota_overdraft;
    if (quota && quota->is_calendar()) flags |= quota_calendar;
    if (key.origin == Origin::imported) flags |= imported;
    if (key.is_account()) flags |= of_account;
    if (key.is_identity()) flags |= of_identity;
    if (key.is_suspended_as_unused) flags |= suspended_as_unused;
    return flags;
}

// Reads what append_setting() wrote.
struct FlaggedReader {
    ByteReader& in;
    std::uint64_t flags;

    void read(std::string& text) { in.text(text); }
    void read(Timestamp& time) { time = in.time(); }
    void read(KeyId& id) { std::ranges::copy(in.bytes(id.uuid.size()), id.uuid.begin()); }
    void read(RateLimit& rate) {
        rate.limit = in.number_u32();
        rate.window = Duration(in.signed_number());
    }
    void read(QuotaLimit& quota) {
        quota.limit = in.number();
        if (flags & quota_window) quota.window = Duration(in.signed_number());
        quota.lease = (flags & quota_lease) != 0;
        if (flags & quota_overdraft) quota.overdraft = in.number(overdraft_max);
        if (!(flags & quota_calendar)) return;
        const std::uint64_t both = in.number();
        quota.unit = static_cast<CalendarUnit>(1 + both % calendar_units);
        quota.anchor = static_cast<Anchor>(both / calendar_units);
        in.text(quota.time_zone);
    }
    [[gnu::noinline]] void read(QuotaOverride& own) {
        own.parts = static_cast<std::uint8_t>(in.number(all_quota_parts));
        QuotaLimit& quota = own.values;
        quota.limit = in.number();
        quota.lease = in.number(1) != 0;
        quota.unit = static_cast<CalendarUnit>(in.number(calendar_units));
        quota.anchor = static_cast<Anchor>(in.number());
        quota.overdraft = in.number(overdraft_max);
        if (const Duration window(in.signed_number()); window > Duration{}) quota.window = window;
        in.text(quota.time_zone);
        if (own.has(QuotaPart::overage)) quota.overage = in.number(unlimited_overage);
    }
    void read(std::vector<OwnLimit>& limits) { read_record(limits); }
    void read(MeterAmounts& amounts) { read_record(amounts); }
    [[gnu::noinline]] void read_record(auto& value) {
        FieldReader record(in.text());
        record(value);
        in.require(record.is_complete());
    }
    void read(AddressRange& range) {
        std::ranges::copy(in.bytes(range.base.bytes.size()), range.base.bytes.begin());
        range.prefix_bits = static_cast<std::uint8_t>(in.number(prefix_bits_max));
    }
    void read(ImportedHash& hash) {
        in.text(hash.recipe);
        std::ranges::copy(in.bytes(hash.stand_in.size()), hash.stand_in.begin());
    }
    void read(KeyPast& past) {
        const std::uint64_t parts = in.number(7);
        past.was_never_used = (parts & 4) != 0;
        if (parts & 1) past.created_at = in.time();
        if (parts & 2) past.last_used_at = in.time();
        in.text(past.hint);
    }
    void read(ClaimRule& rule) {
        in.text(rule.name);
        in.text(rule.value);
        rule.is_literal = in.number(1) != 0;
    }
    [[gnu::noinline]] void read(WorkloadTrust& trust) {
        in.text(trust.issuer);
        in.text(trust.audience);
        read(trust.claims);
        trust.session_lifetime = Duration(in.signed_number());
    }
    void read(Resource& resource) {
        in.text(resource.kind);
        in.text(resource.id);
    }
    template <class Value>
    void read(std::optional<Value>& value) {
        read(value.emplace());
    }
    template <class Item>
    void read(std::vector<Item>& items) {
        items.resize(in.count());
        for (Item& item : items) read(item);
    }

    // Most values are absent, and those must not cost a call.
    template <class Value>
    [[gnu::always_inline]] void operator()(std::uint64_t flag, Value& value) {
        if (flags & flag)
            read(value);
        else if constexpr (requires { value.reset(); })
            value.reset();
        else
            value.clear();
    }
};

// Values that few working keys have. One test of all their flags saves a test of each.
inline constexpr std::uint64_t rare_values =
    1U << 3 | 1U << 5 | 1U << 7 | 1U << 8 | with_resource | imported_hash | with_past |
    extension_flag(Setting::allowed_origins) | extension_flag(Setting::trust) |
    extension_flag(Setting::customer_since) | extension_flag(Setting::closed_at) |
    extension_flag(Setting::quota_override) | extension_flag(Setting::next_plan) |
    extension_flag(Setting::next_plan_at) | extension_flag(Setting::named_limits) |
    extension_flag(Setting::overage_caps);

// For a record that has none of the flags in `Absent`.
template <std::uint64_t Absent>
struct ReaderWithout {
    FlaggedReader& reader;

    template <class Value>
    [[gnu::always_inline]] void operator()(std::uint64_t flag, Value& value) const {
        reader(flag & ~Absent, value);
    }
};

inline void read_flagged(ByteReader& in, std::uint64_t flags, KeyState& key) {
    FlaggedReader reader{in, flags};
    if ((flags & rare_values) == 0) [[likely]]
        for_each_flagged(key, ReaderWithout<rare_values>{reader});
    else
        for_each_flagged(key, ReaderWithout<0>{reader});
    key.is_suspended_as_unused = (flags & suspended_as_unused) != 0;
    key.origin = flags & imported ? Origin::imported : Origin::minted;
    if (!(flags & (of_account | of_identity))) return;
    key.origin = key.settings.trust ? Origin::workload : Origin::person;
    if (flags & of_account) key.origin = Origin::account;
}

}}}  // namespace keyledger::projections::record_flags

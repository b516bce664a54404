#pragma once
// The settings of a key, and the one table that describes them. Code that copies, compares, reads
// or writes settings loops over the table, and picks a codec by the type of each member.
// docs/contributing/development.md shows how to add a field.

#include "ledger/base/time.hpp"
#include "ledger/values/address.hpp"
#include "ledger/values/erasable.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/ledger_format.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/named_limit.hpp"
#include "ledger/values/quota_override.hpp"
#include "ledger/values/trust.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// What a key may be bound to: it then works for that one alone.
struct Resource {
    std::string kind;
    std::string id;
    friend bool operator==(const Resource&, const Resource&) = default;
};

// What an administrator sets, and may change. An empty member is not set.
template <class PersonalText>
struct BasicKeySettings {
    PersonalText name{};
    PersonalText owner{};
    PersonalText metadata{};
    std::optional<Timestamp> expires_at{};
    std::optional<RateLimit> rate_limit{};  // none: the plan's, or the environment's
    std::optional<QuotaLimit> quota{};
    std::vector<AddressRange> allowed_ranges{};  // empty: from everywhere
    std::optional<Resource> resource{};
    std::optional<Timestamp> not_before{};
    std::optional<KeyId> account{};
    std::vector<std::string> allowed_origins{};  // see web_origin.hpp; empty: no origin is needed
    std::optional<WorkloadTrust> trust{};        // exactly workloads have it
    std::string plan{};                          // a slug
    std::string billing_anchor{};                // a date, which anchors the quota of the plan
    std::optional<Timestamp> customer_since{};   // makes an account a customer
    std::optional<Timestamp> closed_at{};        // of an account
    // A customer has this instead of `quota`. For others it appears only in commands: see
    // terms.hpp.
    std::optional<QuotaOverride> quota_override{};
    std::string next_plan{};                  // replaces a customer's plan at `next_plan_at`
    std::optional<Timestamp> next_plan_at{};  // the end of their billing period
    std::vector<OwnLimit> named_limits{};     // of a customer; sorted by name
    MeterAmounts overage_caps{};              // which a customer sets, below the seller's overage
    bool operator==(const BasicKeySettings&) const = default;
};
using KeySettings = BasicKeySettings<std::string>;
// The settings in an event, which keeps personal texts outside its hash so that they can be erased.
using StatedSettings = BasicKeySettings<Erasable>;

// Events store these numbers, so only append.
enum class Setting : std::uint8_t {
    name,
    owner,
    metadata,
    expires_at,
    rate_limit,
    quota,
    allowed_ranges,
    resource,
    not_before,
    account,
    allowed_origins,
    trust,
    plan,
    billing_anchor,
    customer_since,
    closed_at,
    quota_override,
    next_plan,
    next_plan_at,
    named_limits,
    overage_caps,
};

// Documents, records and digests have a fixed place for each field of the first ledger format.
// Later fields are extensions: they appear only if set, so adding one changes nothing for other
// keys.
inline constexpr Setting first_extension = Setting::account;

// A set of settings has one bit for each.
constexpr std::uint32_t bit_of(Setting setting) {
    return 1U << static_cast<unsigned>(setting);
}

// What a customer may do with a field in the portal.
enum class CustomerAccess : std::uint8_t { none, read, set };

// The columns of the table.
struct FieldFacts {
    Setting setting{};
    std::string_view name{};          // in JSON
    std::string_view flag{};          // on the command line
    std::uint32_t format = 0;         // the ledger format that introduced it
    std::uint32_t change_format = 0;  // the format that first allowed changing it, if that is later
    bool is_json = false;             // its text is a JSON object
    bool restricts = false;           // a check can fail because of it
    bool for_accounts = false;        // an account can have it too
    bool is_managed = false;          // no key's body, flag or import can set it
    CustomerAccess customer = CustomerAccess::none;

    constexpr bool is_in(std::uint32_t settings) const { return (settings & bit_of(setting)) != 0; }
};

// A row of the table.
template <auto Member, auto StatedMember>
struct KeyField : FieldFacts {
    using Value = std::remove_cvref_t<decltype(std::declval<KeySettings>().*Member)>;
    static constexpr bool is_personal =
        std::is_same_v<decltype(StatedMember), Erasable StatedSettings::*>;

    static auto& of(KeySettings& settings) { return settings.*Member; }
    static auto& of(const KeySettings& settings) { return settings.*Member; }
    static auto& of(StatedSettings& settings) { return settings.*StatedMember; }
    static auto& of(const StatedSettings& settings) { return settings.*StatedMember; }
};

// clang-format off
inline constexpr std::tuple key_fields{
    KeyField<&KeySettings::name, &StatedSettings::name>{{
        .setting = Setting::name, .name = "name", .flag = "name",
        .format = 1, .for_accounts = true, .customer = CustomerAccess::set}},
    KeyField<&KeySettings::owner, &StatedSettings::owner>{{
        .setting = Setting::owner, .name = "owner", .flag = "owner",
        .format = 1, .for_accounts = true, .customer = CustomerAccess::set}},
    KeyField<&KeySettings::metadata, &StatedSettings::metadata>{{
        .setting = Setting::metadata, .name = "metadata", .flag = "metadata",
        .format = 1, .is_json = true, .for_accounts = true}},
    KeyField<&KeySettings::expires_at, &StatedSettings::expires_at>{{
        .setting = Setting::expires_at, .name = "expiresAt", .flag = "expires-at",
        .format = 1, .restricts = true, .customer = CustomerAccess::set}},
    KeyField<&KeySettings::rate_limit, &StatedSettings::rate_limit>{{
        .setting = Setting::rate_limit, .name = "rateLimit", .flag = "rate-limit",
        .format = 1, .restricts = true, .for_accounts = true, .customer = CustomerAccess::read}},
    KeyField<&KeySettings::quota, &StatedSettings::quota>{{
        .setting = Setting::quota, .name = "quota", .flag = "quota",
        .format = 1, .restricts = true, .for_accounts = true, .customer = CustomerAccess::read}},
    KeyField<&KeySettings::allowed_ranges, &StatedSettings::allowed_ranges>{{
        .setting = Setting::allowed_ranges, .name = "allowedIps", .flag = "allowed-ips",
        .format = 1, .restricts = true}},
    KeyField<&KeySettings::resource, &StatedSettings::resource>{{
        .setting = Setting::resource, .name = "resource", .flag = "resource",
        .format = 1, .change_format = 3, .restricts = true, .customer = CustomerAccess::set}},
    KeyField<&KeySettings::not_before, &StatedSettings::not_before>{{
        .setting = Setting::not_before, .name = "notBefore", .flag = "not-before",
        .format = 1, .change_format = 3, .restricts = true,
        .customer = CustomerAccess::set}},
    KeyField<&KeySettings::account, &StatedSettings::account>{{
        .setting = Setting::account, .name = "account", .flag = "account",
        .format = 3, .restricts = true}},
    KeyField<&KeySettings::allowed_origins, &StatedSettings::allowed_origins>{{
        .setting = Setting::allowed_origins, .name = "allowedOrigins", .flag = "allowed-origin",
        .format = 3, .restricts = true,
        .customer = CustomerAccess::read}},
    KeyField<&KeySettings::trust, &StatedSettings::trust>{{
        .setting = Setting::trust, .name = "trust", .flag = "trust",
        .format = identity_format}},
    KeyField<&KeySettings::plan, &StatedSettings::plan>{{
        .setting = Setting::plan, .name = "plan", .flag = "plan",
        .format = 4, .restricts = true, .for_accounts = true, .customer = CustomerAccess::read}},
    KeyField<&KeySettings::billing_anchor, &StatedSettings::billing_anchor>{{
        .setting = Setting::billing_anchor, .name = "billingAnchor", .flag = "billing-anchor",
        .format = 4, .for_accounts = true, .customer = CustomerAccess::read}},
    KeyField<&KeySettings::customer_since, &StatedSettings::customer_since>{{
        .setting = Setting::customer_since, .name = "customerSince",
        .format = membership_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::closed_at, &StatedSettings::closed_at>{{
        .setting = Setting::closed_at, .name = "closedAt",
        .format = membership_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::quota_override, &StatedSettings::quota_override>{{
        .setting = Setting::quota_override, .name = "quotaOverride",
        .format = customer_terms_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::next_plan, &StatedSettings::next_plan>{{
        .setting = Setting::next_plan, .name = "nextPlan",
        .format = customer_terms_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::next_plan_at, &StatedSettings::next_plan_at>{{
        .setting = Setting::next_plan_at, .name = "nextPlanAt",
        .format = customer_terms_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::named_limits, &StatedSettings::named_limits>{{
        .setting = Setting::named_limits, .name = "namedLimits",
        .format = meters_format, .for_accounts = true, .is_managed = true}},
    KeyField<&KeySettings::overage_caps, &StatedSettings::overage_caps>{{
        .setting = Setting::overage_caps, .name = "overageCaps",
        .format = meters_format, .for_accounts = true, .is_managed = true}},
};
// clang-format on

inline constexpr std::size_t settings_count = std::tuple_size_v<decltype(key_fields)>;

// The rows without their members, for ordinary loops.
inline constexpr auto field_facts = std::apply(
    [](const auto&... field) { return std::array<FieldFacts, settings_count>{field...}; },
    key_fields);

// Calls `visit(field)` with each row, in the order of Setting, beginning with `First`.
template <Setting First = Setting::name, class Visit>
[[gnu::always_inline]] constexpr void for_each_field(const Visit& visit) {
    constexpr auto index = static_cast<std::size_t>(First);
    if constexpr (index < settings_count) {
        visit(std::get<index>(key_fields));
        for_each_field<static_cast<Setting>(index + 1)>(visit);
    }
}

// The set of the fields for which `holds(field)` is true.
template <class Predicate>
constexpr std::uint32_t settings_where(const Predicate& holds) {
    std::uint32_t settings = 0;
    for_each_field(
        [&](const auto& field) { settings |= holds(field) ? bit_of(field.setting) : 0; });
    return settings;
}

inline constexpr std::uint32_t personal_settings =
    settings_where([](const auto& field) { return field.is_personal; });
inline constexpr std::uint32_t restricting_settings =
    settings_where([](const FieldFacts& field) { return field.restricts; });
inline constexpr std::uint32_t account_settings =
    settings_where([](const FieldFacts& field) { return field.for_accounts; });
inline constexpr std::uint32_t managed_settings =
    settings_where([](const FieldFacts& field) { return field.is_managed; });
inline constexpr std::uint32_t all_settings = (1U << settings_count) - 1;
inline constexpr std::uint32_t extension_settings = all_settings & ~(bit_of(first_extension) - 1);

// A member of StatedSettings as KeySettings holds it.
inline const std::string& plain_value(const Erasable& text) {
    return text.value;
}
template <class Value>
const Value& plain_value(const Value& value) {
    return value;  // NOLINT(bugprone-return-const-ref-from-parameter): always a member
}

// Whether a member is set. An erased text counts, since its event still holds a commitment.
template <class Value>
bool has_value(const Value& value) {
    if constexpr (std::is_same_v<Value, Erasable>)
        return value.erased || !value.value.empty();
    else if constexpr (requires { value.has_value(); })
        return value.has_value();
    else
        return !value.empty();
}

// The set of the fields that have a value.
template <class Text>
std::uint32_t present_settings(const BasicKeySettings<Text>& settings) {
    return settings_where([&](const auto& field) { return has_value(field.of(settings)); });
}

StatedSettings stated(const KeySettings& settings);

// Copies the fields in the set `which`.
void assign_settings(KeySettings& settings, const StatedSettings& from,
                     std::uint32_t which = all_settings);

}}  // namespace keyledger::ledger

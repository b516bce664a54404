#include "http/client/address_rules.hpp"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

std::vector<AddressRange> known_ranges(std::initializer_list<std::string_view> texts) {
    std::vector<AddressRange> ranges;
    for (const std::string_view text : texts)
        if (const auto range = parse_range(text)) ranges.push_back(*range);
    return ranges;
}

// By the IANA registries of special-purpose addresses.
struct SpecialRanges {
    std::vector<AddressRange> forbidden = known_ranges({
        "0.0.0.0/8", "::",              // Linux connects to itself
        "169.254.0.0/16", "fe80::/10",  // link-local: the metadata service of most clouds
        "224.0.0.0/4", "255.255.255.255", "ff00::/8",
        "168.63.129.16",                      // Azure
        "100.100.100.200",                    // Alibaba
        "192.0.0.192", "fd00:c1::a9fe:a9fe",  // Oracle
        "fd00:ec2::/32",                      // Amazon
        "fd20:ce::254",                       // Google
    });
    std::vector<AddressRange> internal = known_ranges(
        {"10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "172.16.0.0/12", "192.0.0.0/24",
         "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24",
         "203.0.113.0/24", "240.0.0.0/4", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20"});
    std::vector<AddressRange> routed = known_ranges({"0.0.0.0/0", "2000::/3"});
    std::vector<AddressRange> nat64 = known_ranges({"64:ff9b::/96"});
};

const SpecialRanges& special_ranges() {
    static const SpecialRanges ranges;
    return ranges;
}

Address without_nat64(Address address) {
    if (!contains(special_ranges().nat64, address)) return address;
    constexpr std::size_t zero_bytes = 10;
    std::fill_n(address.bytes.begin(), zero_bytes, 0);
    std::fill_n(address.bytes.begin() + zero_bytes, 2, 0xff);
    return address;
}

}  // namespace

AddressClass class_of(const Address& address) {
    const SpecialRanges& ranges = special_ranges();
    const Address plain = without_nat64(address);
    if (contains(ranges.forbidden, plain)) return AddressClass::forbidden;
    const bool is_global = contains(ranges.routed, plain) && !contains(ranges.internal, plain);
    return is_global ? AddressClass::global : AddressClass::internal;
}

bool may_call(const Address& address, bool has_tls, std::span<const AddressRange> allowed) {
    const AddressClass kind = class_of(address);
    if (kind == AddressClass::forbidden) return false;
    return (kind == AddressClass::global && has_tls) || contains(allowed, without_nat64(address));
}

}}  // namespace keyledger::http

#pragma once
// The bodies of requests that create an account, charge a key, or add credits.

#include "http/api/keys/key_bodies.hpp"

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace http {

struct UnitsBody {
    std::uint64_t units = 0;
    Remarks remarks;
    bool is_negative = false;  // only a credit can be
    std::string meter{};       // of a credit
    MeterAmounts meters{};     // of a charge or refund
};

Parsed<CreateKeyBody> parse_create_account(std::string_view body);
Parsed<UnitsBody> parse_charge(std::string_view body);
Parsed<UnitsBody> parse_credit(std::string_view body);
// Returns the receipt, which is still to be verified.
Parsed<std::string> parse_check_refund(std::string_view body);

}}  // namespace keyledger::http

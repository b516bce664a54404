#pragma once
// Who and what the sample ledger is about: invented customers of the two example workspaces, and
// the programs that they give keys to.

#include <cstdint>
#include <span>
#include <string_view>

namespace keyledger { inline namespace tools {

// When a program sends its requests, by its customer's clock.
enum class Rhythm : std::uint8_t { steady, office, evening, nightly };

// What a program gets wrong now and then.
enum class Slip : std::uint8_t {
    none,
    scope,
    environment,
    workspace,
    address,
    resource,
    rush,  // more requests in a minute than its key allows
};

struct DemoProgram {
    std::string_view name;
    std::string_view environment;
    std::string_view scopes;  // of its key, comma-separated
    std::string_view asks;    // the scope that its requests need
    Rhythm rhythm = Rhythm::steady;
    std::uint16_t per_hour = 0;  // requests, in its busiest hour
    Slip slip = Slip::none;
    std::string_view agent = {};  // the one that its key is bound to
};

struct DemoCustomer {
    std::string_view name;
    std::string_view plan;
    int hours_from_utc = 0;
};

struct DemoProduct {
    std::string_view workspace;
    std::span<const DemoCustomer> customers;
    std::span<const DemoProgram> programs;
    std::span<const std::string_view> revocation_reasons;
    std::string_view extra_scope;  // that some keys are given later
};

const DemoProduct& hostreach_product();
const DemoProduct& horneross_product();

}}  // namespace keyledger::tools

#include "http/api/accounts/limit_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/common_fields.hpp"

namespace keyledger { inline namespace http {

namespace {

Parsed<UnitsBody> parse_units(std::string_view body, std::string_view name, std::uint64_t least,
                              std::uint64_t greatest) {
    return read_body<UnitsBody>(body, [&](Members& members, UnitsBody& into) {
        into.units = members.required(name).whole_number(least, greatest).value_or(0);
        read_remarks(members, into.remarks);
    });
}

void read_account(Members& members, CreateKeyBody& into) {
    into.command.origin = Origin::account;
    read_name_and_environment(members, into.command);
    read_settings(members, account_settings, {}, into.command.settings);
    read_remarks(members, into.remarks);
}

}  // namespace

Parsed<CreateKeyBody> parse_create_account(std::string_view body) {
    return read_body<CreateKeyBody>(body, read_account);
}

Parsed<UnitsBody> parse_charge(std::string_view body) {
    return parse_units(body, "cost", 0, cost_max);
}

Parsed<UnitsBody> parse_credit(std::string_view body) {
    return parse_units(body, "units", 1, quota_limit_max);
}

}}  // namespace keyledger::http

#include "http/api/accounts/limit_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/field_reader.hpp"

namespace keyledger { inline namespace http {

namespace {

Parsed<UnitsBody> parse_units(std::string_view body, std::string_view name, std::uint64_t least,
                              std::uint64_t greatest) {
    const auto read = [&](const JsonValue& json, FaultNotes& notes, UnitsBody& into) {
        const Place root;
        const Members members(json, root, notes, {name, "reason", "force"});
        if (const JsonValue* units = members.required(name)) {
            into.units =
                read_whole_number(*units, members.at(name), notes, least, greatest).value_or(0);
        }
        read_remarks(members, notes, into.remarks);
    };
    return read_body<UnitsBody>(body, read);
}

void read_account(const JsonValue& json, FaultNotes& notes, CreateKeyBody& into) {
    const Place root;
    const Members members(json, root, notes, {"environment", "reason", "force"}, account_settings);
    into.command.origin = Origin::account;
    read_name_and_environment(members, notes, into.command);
    read_settings(members, notes, {}, into.command.settings);
    read_remarks(members, notes, into.remarks);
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

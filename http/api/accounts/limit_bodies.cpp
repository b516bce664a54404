#include "http/api/accounts/limit_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/common_fields.hpp"
#include "http/requests/meter_fields.hpp"

namespace keyledger { inline namespace http {

namespace {

void read_charge_body(Members& members, UnitsBody& into) {
    const JsonField meters = members.optional("meters");
    // JavaScript sends NaN as null, which must not become a charge of nothing.
    const JsonField cost = meters ? members.given("cost") : members.required("cost");
    into.units = cost.whole_number(0, cost_max).value_or(0);
    into.meters = read_meter_units(meters);
    read_remarks(members, into.remarks);
}

void read_credit_body(Members& members, UnitsBody& into) {
    const JsonField units = members.required("units");
    into.is_negative = units.is(JsonKind::number) && units->text.starts_with('-');
    JsonValue amount;
    if (into.is_negative) {
        amount = *units;
        amount.text.erase(0, 1);
    }
    const JsonField positive = into.is_negative ? units.with_value(&amount) : units;
    into.units = positive.whole_number(1, quota_limit_max).value_or(0);
    into.meter = read_meter_name(members.optional("meter"));
    if (into.meter == cost_meter) into.meter.clear();
    read_remarks(members, into.remarks);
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
    return read_body<UnitsBody>(body, read_charge_body);
}

Parsed<UnitsBody> parse_credit(std::string_view body) {
    return read_body<UnitsBody>(body, read_credit_body);
}

Parsed<std::string> parse_check_refund(std::string_view body) {
    return read_body<std::string>(body, [](Members& members, std::string& into) {
        const JsonField receipt = members.required("receipt").as_string();
        if (receipt.is(JsonKind::string)) into = receipt->text;
    });
}

}}  // namespace keyledger::http

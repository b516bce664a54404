#include "ledger/values/meters.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

bool is_meter_name(std::string_view name) {
    static constexpr CharacterSet characters = letters_digits_and("_.-");
    return !name.empty() && name.size() <= meter_name_bytes_max && are_all_in(characters, name) &&
           name.find_first_not_of("0123456789_.-") == 0;
}

bool Meter::lists_any(std::span<const std::string_view> asked) const {
    return std::ranges::any_of(asked, [this](std::string_view one) { return covers(scopes, one); });
}

std::vector<std::string> meters_of_scopes(std::span<const Meter> meters,
                                          std::span<const std::string> scopes) {
    const std::vector<std::string_view> asked(scopes.begin(), scopes.end());
    std::vector<std::string> names;
    for (const Meter& meter : meters)
        if (meter.lists_any(asked)) names.push_back(meter.name);
    return names;
}

}}  // namespace keyledger::ledger

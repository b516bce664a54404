#include "tools/keyledger/apply/blank_values.hpp"

#include "http/text/plain_words.hpp"
#include "tools/keyledger/apply/field_changes.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

using FieldPath = std::vector<std::string>;

FieldPath steps_of_pointer(std::string_view pointer) {
    FieldPath steps;
    for (const char letter : pointer) {
        if (letter == '/')
            steps.emplace_back();
        else
            steps.back() += letter;
    }
    return steps;
}

// These fields only describe, or their default allows no more than any other value. A field that
// isn't listed counts as a limit.
bool is_no_limit(const FieldPath& path) {
    if (is_one_of(" resourceScopes headers ", path.front())) return false;  // users name these
    if (path.front() == "errors" || path.front() == "tokenFrom") return true;
    if (path.front() == "portal" && path.size() > 1) return path[1] != "maxGrace";
    return is_one_of(
        " name description label locale timeZone anchor overdraft lease disclose emptyScopes "
        "onStale derivedTokens overage per except ",
        path.back());
}

// Finds in `object` what the path names in `stated`. Items of lists are matched by name, if they
// have one, since the file may reorder them. Returns null if there is no such value.
JsonValue counterpart_at(const JsonValue& object, const JsonValue& stated, const FieldPath& path) {
    const JsonValue *own = &stated, *other = &object;
    for (const std::string& step : path) {
        if (own->kind == JsonKind::array) {
            const std::size_t index = decimal_number(step).value_or(0);
            own = &own->items.at(index);
            const std::string name = text_at(*own, "name");
            const auto& items = other->items;
            const auto found = std::ranges::find_if(items, [&](const JsonValue& item) {
                return name.empty() ? index < items.size() && &item == &items[index]
                                    : text_at(item, "name") == name;
            });
            other = found == items.end() ? nullptr : &*found;
        } else {
            own = own->find(step);
            other = other->find(step);
        }
        if (!own || !other) return {};
    }
    return *other;
}

}  // namespace

bool blank_lifts_limit(const ConfigChange& change, std::string_view pointer) {
    const FieldPath path = steps_of_pointer(pointer);
    if (!change.shown || !change.is_needed() || is_no_limit(path)) return false;
    // Sign-on rules have no names to match them by, and one without a workspace reaches all.
    if (change.kind == &identity_kind && path.back() == "workspace") return true;
    // A webhook's credentials are compared by the server, and sent only if they differ.
    if (is_one_of(" headers basicAuth ", path.front())) {
        const JsonValue* const names = change.shown->find("headerNames");
        const bool has_some = names && (names->kind == JsonKind::null || !names->items.empty());
        return has_some && change.body.find(path.front());
    }
    const JsonValue before = counterpart_at(change.old_settings, change.stated(), path);
    if (pointer == "/portal") return !text_at(before, "maxGrace").empty();
    if (change.kind == &plan_kind && pointer == "/scopes") return before.kind == JsonKind::array;
    const bool was_set = before.truth || !before.text.empty() || !before.items.empty();
    return was_set &&
           !is_same_json(before, counterpart_at(change.new_settings, change.stated(), path));
}

}}  // namespace keyledger::tools

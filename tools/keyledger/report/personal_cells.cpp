#include "tools/keyledger/report/personal_cells.hpp"

#include "http/text/csv.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

void each_personal_cell(
    std::span<const MemberRef> item,
    const std::function<void(const PersonalCell& cell, const std::string& value)>& visit) {
    const auto member = [&](std::string_view name) -> const JsonValue* {
        const auto found = std::ranges::find(item, name, &MemberRef::name);
        return found == item.end() ? nullptr : found->value;
    };
    const auto either = [&](std::string_view name, std::string_view otherwise) {
        const JsonValue* value = member(name);
        if (!value) value = member(otherwise);
        return value ? std::string_view(value->text) : std::string_view();
    };
    // A row of `access` has the names that were in force when its run began.
    const std::uint64_t as_of =
        decimal_number(member("to") ? either("changedSeq", "sinceSeq") : "").value_or(UINT64_MAX);
    if (const auto key = parse_key_id(either("keyId", "id"))) {
        for (const std::string_view name : {"name", "owner"})
            if (const JsonValue* value = member(name))
                visit({name, name, key, 0, as_of}, value->text);
    }
    const JsonValue* const actor = member("actor");
    const auto seq = actor ? decimal_number(either("sinceSeq", "seq")) : std::nullopt;
    if (!seq) return;
    visit({"actor.address", "actorAddress", {}, *seq}, text_at(*actor, "address"));
    if (const JsonValue* reason = member("reason"))
        visit({"reason", "reason", {}, *seq}, reason->text);
    const auto visit_name = [&](std::string_view cell, const JsonValue* who) {
        if (const auto id = who ? parse_key_id(text_at(*who, "id")) : std::nullopt)
            visit({cell, "name", id, *seq, as_of}, text_at(*who, "name"));
    };
    visit_name(actor_name_cell, actor->find("identity"));
    visit_name("holder.name", member("holder"));
}

std::string as_saved_cell(std::string_view value) {
    value.remove_prefix(std::min(value.find_first_not_of("' \t\r\n"), value.size()));
    value = value.substr(0, value.find_last_not_of(" \t\r\n") + 1);
    if (value == "TRUE") return "true";
    if (value == "FALSE") return "false";
    std::string text;
    for (const char next : without_inner_guards(value)) {
        const bool ends_line = next == '\r' || next == '\n';
        if (ends_line) text.erase(text.find_last_not_of(" \t\n") + 1);
        text += ends_line ? '\n' : next;
    }
    return text;
}

}}  // namespace keyledger::tools

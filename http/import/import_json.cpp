#include "http/import/import_json.hpp"

#include "http/import/import_digest.hpp"
#include "ledger/base/characters.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

bool takes_whole_object(const ColumnUse& use, const JsonValue& value) {
    if (use.kind == ColumnKind::rate) return value.find("window") != nullptr;
    if (use.kind == ColumnKind::quota) return !value.find("remaining") && !value.find("used");
    return use.kind == ColumnKind::ignored || use.kind == ColumnKind::metadata_member ||
           use.member == "scopes" || use.form == MemberForm::json ||
           use.form == MemberForm::resource;
}

void add_cells(const JsonValue& value, const std::string& name, ImportPlan& plan, RowCells& row) {
    if (!plan.has_room_for(name)) return;
    if (value.kind == JsonKind::object && !value.items.empty()) {
        // MongoDB wraps values in their type: {"$date": "..."}.
        if (value.items.size() == 1 && value.items[0].name.starts_with('$') && name != "metadata")
            return add_cells(value.items[0], name, plan, row);
        if (!takes_whole_object(plan.use_of(name), value)) {
            for (const JsonValue& member : value.items)
                add_cells(member, name + "." + member.name, plan, row);
            return;
        }
    }
    row.columns.push_back(&plan.column(name));
    if (value.kind == JsonKind::string || value.kind == JsonKind::null)
        row.texts.emplace_back(without_blanks(value.text));
    else if (holds_credential(row.columns.back()->use))
        row.texts.emplace_back();  // so that `false` doesn't become a token
    else
        row.texts.push_back(to_json(value));
}

}  // namespace

bool is_api_key(const JsonValue& key) {
    const auto is_api_member = [](const JsonValue& member) {
        const std::string_view name = member.name;
        if (name == "scopes") return member.kind == JsonKind::array;
        if (name == "trust") return false;
        return name == "digest" || name == "environment" || find_key_member(name);
    };
    const JsonValue* const digest = key.find("digest");
    return digest && digest->kind == JsonKind::string &&
           (digest->text.starts_with("sha256:") ||
            read_foreign_digest(digest->text).problem.empty()) &&
           std::ranges::all_of(key.items, is_api_member);
}

const JsonValue* keys_of_page(const JsonValue& page) {
    const JsonValue* keys = nullptr;
    for (const JsonValue& member : page.items) {
        if (!keys && member.kind == JsonKind::array &&
            is_one_of(" data items keys rows results ", member.name))
            keys = &member;
        else if (!is_one_of(" next previous offset total count ", member.name))
            return nullptr;
    }
    return keys;
}

RowCells cells_of_object(const JsonValue& key, ImportPlan& plan) {
    if (!plan.has_begun()) {
        std::vector<std::string> names;
        names.reserve(key.items.size());
        for (const JsonValue& member : key.items) names.push_back(member.name);
        plan.begin(names);
    }
    RowCells row;
    for (const JsonValue& member : key.items) add_cells(member, member.name, plan, row);
    return row;
}

}}  // namespace keyledger::http

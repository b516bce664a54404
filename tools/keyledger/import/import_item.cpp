#include "tools/keyledger/import/import_item.hpp"

#include "ledger/base/characters.hpp"

#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr CharacterSet list_separators = [] {
    CharacterSet set{};
    for (const char c : std::string_view("{}\";\t ,")) set[static_cast<unsigned char>(c)] = true;
    return set;
}();

}  // namespace

std::size_t values_in(const JsonValue& value) {
    std::size_t count = 1;
    for (const JsonValue& item : value.items) count += values_in(item);
    return count;
}

ImportItem::ImportItem(bool is_dry_run) : is_dry_run_(is_dry_run) {
    constexpr std::size_t usual_bytes = 255;
    if (!is_dry_run) json_.reserve(usual_bytes);
    writer_.begin_object();
}

void ImportItem::add_text(std::string_view member, std::string_view text) {
    if (is_dry_run_) return;
    writer_.key(member).value(text);
    ++values_;
}

void ImportItem::add_value(std::string_view member, const JsonValue& value) {
    if (member == "scopes") has_empty_scopes_ = value.items.empty();
    if (is_dry_run_) return;
    writer_.key(member).raw(to_json(value));
    values_ += values_in(value);
}

void ImportItem::add_list(std::string_view member, std::string_view cell) {
    if (cell.starts_with('[')) {
        FaultList faults;
        const std::optional<JsonValue> list = parse_json(cell, faults);
        if (list && faults.empty()) return add_value(member, *list);
    }
    if (member == "scopes") has_empty_scopes_ = are_all_in(list_separators, cell);
    if (is_dry_run_) return;
    writer_.key(member).begin_array();
    ++values_;
    for (std::size_t begin = 0; begin < cell.size();) {
        std::size_t end = begin;
        while (end < cell.size() && !is_in(list_separators, cell[end])) ++end;
        if (end > begin) {
            writer_.value(cell.substr(begin, end - begin));
            ++values_;
        }
        begin = end + 1;
    }
    writer_.end_array();
}

void ImportItem::add_json(std::string_view member, std::string_view cell) {
    if (is_dry_run_) return;
    FaultList faults;
    const std::optional<JsonValue> value = parse_json(cell, faults);
    value ? add_value(member, *value) : add_text(member, cell);
}

std::string ImportItem::finish() {
    writer_.end_object();
    return std::move(json_);
}

}}  // namespace keyledger::tools

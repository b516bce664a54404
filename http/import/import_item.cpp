#include "http/import/import_item.hpp"

#include <utility>

namespace keyledger { inline namespace http {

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
    if (is_dry_run_) return;
    writer_.key(member).raw(to_json(value));
    values_ += values_in(value);
}

void ImportItem::add_list(std::string_view member, const std::vector<std::string>& texts) {
    if (is_dry_run_) return;
    writer_.key(member).begin_array();
    for (const std::string& text : texts) writer_.value(std::string_view(text));
    writer_.end_array();
    values_ += 1 + texts.size();
}

std::string ImportItem::finish() {
    writer_.end_object();
    return std::move(json_);
}

}}  // namespace keyledger::http

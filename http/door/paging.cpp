#include "http/door/paging.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t cursor_bytes_max = 32;
constexpr char cursor_version = 1;

}  // namespace

std::size_t read_limit(QueryReader& query, std::uint64_t limit_default, std::uint64_t limit_max) {
    return query.whole_number("limit", 1, limit_max).value_or(limit_default);
}

Page read_page(QueryReader& query, std::uint64_t limit_default, std::uint64_t limit_max) {
    Page page{.limit = read_limit(query, limit_default, limit_max)};
    const std::optional<std::string> cursor = read_cursor_text(query, cursor_bytes_max);
    if (!cursor) return page;
    const std::optional<std::string> bytes = from_base64url(*cursor);
    if (bytes && bytes->size() == 9 && bytes->front() == cursor_version) {
        page.position = load_u64(std::string_view(*bytes).substr(1));
    } else {
        query.add_fault("cursor", FieldProblem::not_a_cursor);
    }
    return page;
}

std::optional<std::string> read_cursor_text(QueryReader& query, std::size_t bytes_max) {
    const bool is_empty = std::ranges::any_of(query.parameters(), [](const auto& parameter) {
        return parameter.first == "cursor" && parameter.second.empty();
    });
    return is_empty ? std::nullopt : query.text("cursor", bytes_max);
}

JsonWriter& ListWriter::next_cursor(const std::optional<std::uint64_t>& position) {
    if (!position) return members().field("nextCursor", nullptr);
    std::string bytes(1, cursor_version);
    append_u64(bytes, *position);
    return members().field("nextCursor", to_base64url(bytes));
}

JsonWriter& ListWriter::items() {
    return std::exchange(are_items_begun_, true) ? writer_ : writer_.key("items").begin_array();
}

JsonWriter& ListWriter::members() {
    return std::exchange(are_items_ended_, true) ? writer_ : items().end_array();
}

std::string ListWriter::finish() {
    members().end_object();
    return std::move(body_);
}

std::string ListWriter::finish_page(const std::optional<std::uint64_t>& next) {
    next_cursor(next);
    return finish();
}

}}  // namespace keyledger::http

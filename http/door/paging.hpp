#pragma once
// Lists in pages: `limit`, `cursor`, `nextCursor`.

#include "http/requests/query.hpp"
#include "ledger/base/json_writer.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

inline constexpr std::uint64_t page_limit_default = 100;
inline constexpr std::uint64_t page_limit_max = 1000;

struct Page {
    std::size_t limit = page_limit_default;
    std::uint64_t position = 0;  // where it begins
};

// Reads only `limit`, for a list that has another kind of cursor.
std::size_t read_limit(QueryReader& query, std::uint64_t limit_default = page_limit_default,
                       std::uint64_t limit_max = page_limit_max);

// Reads `limit` and `cursor`; a fault is noted in the query.
Page read_page(QueryReader& query, std::uint64_t limit_default = page_limit_default,
               std::uint64_t limit_max = page_limit_max);

// The value of `cursor`; none if it is empty, so that clients can ask for the first page like for
// any other.
std::optional<std::string> read_cursor_text(QueryReader& query, std::size_t bytes_max);

// Writes a list: {"items": [...]}.
class ListWriter {
public:
    ListWriter() { writer_.begin_object(); }
    ListWriter(const ListWriter&) = delete;
    ListWriter& operator=(const ListWriter&) = delete;
    ~ListWriter() = default;

    // For members that come before the items.
    JsonWriter& head() { return writer_; }
    JsonWriter& items();
    // Ends the items, for members that follow them.
    JsonWriter& members();
    // Adds `nextCursor`, for the position at which the next page begins: opaque to clients, null at
    // the end.
    JsonWriter& next_cursor(const std::optional<std::uint64_t>& position);
    // What is written so far, to reserve room or to append in place.
    std::string& text() { return body_; }
    std::size_t bytes() const { return body_.size(); }

    std::string finish();
    std::string finish_page(const std::optional<std::uint64_t>& next);

private:
    std::string body_;
    JsonWriter writer_{body_};
    bool are_items_begun_ = false, are_items_ended_ = false;
};

}}  // namespace keyledger::http

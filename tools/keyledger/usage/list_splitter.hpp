#pragma once
// Takes the items out of a list, {"items": [...], ...}, while it arrives.

#include "http/json/json_document.hpp"
#include "http/json/json_scanner.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {

class ListSplitter {
public:
    // Gets each item on one line, and has to parse it. Returns false to stop.
    using Take = std::function<bool(std::string_view item)>;
    // `bytes_max` bounds each item, and all that is outside the items.
    ListSplitter(Take take, std::size_t bytes_max)
        : take_(std::move(take)), bytes_max_(bytes_max) {}

    // False once the text is no such list, or `take` has stopped.
    bool add(std::string_view piece);
    // The list without its items. Nothing unless it is complete.
    std::optional<JsonValue> finish() const;
    bool has_failed() const { return has_failed_; }

private:
    enum class Place : std::uint8_t { head, first_item, next_item, in_item, after_item, tail };

    bool add_byte(char byte);
    bool opens_items() const;

    Take take_;
    std::size_t bytes_max_;
    std::string item_, rest_;
    Place place_ = Place::head;
    int depth_ = 0;
    JsonScanner scanner_;
    bool has_failed_ = false;
};

}}  // namespace keyledger::tools

#pragma once
// A list of any length on standard output, shown as it comes.

#include "http/text/json_view.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

enum class OutputFormat : std::uint8_t { table, json, ndjson, csv };

// A list's CSV has the columns of its table, also the optional ones. Each is named by its JSON
// member or, if it is computed, by its title in camel case.
std::string csv_heading(std::span<const Column> columns);
std::string csv_item(const JsonValue& item, std::span<const Column> columns);

// `columns` outlives it.
class ItemStream {
public:
    ItemStream(OutputFormat format, std::span<const Column> columns)
        : format_(format), columns_(columns) {}

    // The next items; those of one call are one table. False where standard output takes no more.
    [[nodiscard]] bool show(const std::vector<JsonValue>& items);
    // There are no more.
    [[nodiscard]] bool end();

private:
    OutputFormat format_;
    std::span<const Column> columns_;
    bool is_empty_ = true;
};

}}  // namespace keyledger::tools

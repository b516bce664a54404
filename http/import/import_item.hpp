#pragma once
// Writes one row of a table as a key of the import API, without building a tree of it.

#include "http/json/json_document.hpp"
#include "ledger/base/json_writer.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// The value itself and all that are nested in it.
std::size_t values_in(const JsonValue& value);

class ImportItem {
public:
    // The JSON of a dry run is an empty object.
    explicit ImportItem(bool is_dry_run);
    ~ImportItem() = default;
    ImportItem(const ImportItem&) = delete;
    ImportItem& operator=(const ImportItem&) = delete;

    // Each member may be added once.
    void add_text(std::string_view member, std::string_view text);
    void add_value(std::string_view member, const JsonValue& value);
    void add_list(std::string_view member, const std::vector<std::string>& texts);

    std::size_t values() const { return values_; }
    // The JSON object. Nothing can be added afterwards.
    std::string finish();

private:
    bool is_dry_run_;
    std::string json_;
    JsonWriter writer_{json_};
    std::size_t values_ = 1;
};

}}  // namespace keyledger::http

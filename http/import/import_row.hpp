#pragma once
// Turns one row of a table, or one JSON object of another system, into a key of the import API.

#include "http/import/import_plan.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

struct ImportRow {
    std::string item = {};     // a key as the API's import takes it; empty if the line is of none
    std::string problem = {};  // why it can't be read
    bool is_ended = false;     // a key that was revoked or suspended where it was made
    // Its list of scopes is empty, and the file does not say so in the API's own words.
    bool lacks_scopes = false;
    std::size_t values = 0;            // JSON values in `item`
    std::vector<ImportRow> page = {};  // the keys of a record that holds several
};

struct RowCells {
    std::vector<ImportColumn*> columns;
    std::vector<std::string> texts;  // one for each column
};

struct RowPlace {
    std::uint64_t line = 0;
    std::size_t number = 0;  // within a page, from 1
    bool is_first_reading = false;
};

// A first reading only validates the row, and notes in `plan` what it shows about its columns.
ImportRow read_import_row(ImportPlan& plan, const RowCells& row, const RowPlace& place);

}}  // namespace keyledger::http

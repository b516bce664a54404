#pragma once
// What a file of keys says: JSON objects, a table that a database exported, or digests alone.

#include "tools/keyledger/api/request_body.hpp"
#include "tools/keyledger/import/import_columns.hpp"
#include "tools/keyledger/import/import_item.hpp"
#include "tools/keyledger/import/import_time.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

struct ImportRow {
    std::string item = {};     // a key as the API's import takes it; empty if the line is of none
    std::string problem = {};  // why it can't be read
    bool is_ended = false;     // a key that was revoked or suspended where it was made
    // Its list of scopes is empty, and the file does not say so in the API's own words.
    bool lacks_scopes = false;
    std::size_t values = 0;  // JSON values in `item`
};

struct ImportColumn {
    std::string name;
    ColumnUse use;
    DayOrders dates = {};
};

// Recognised by the first record of a file, which must be read first. A table may be read twice:
// rows further down can tell what "03/04/2027" means.
class ImportFormat {
public:
    // Members for keys of which the file does not say them: `environment`, `scopes`.
    explicit ImportFormat(JsonValue defaults = json_object()) : defaults_(std::move(defaults)) {}

    // Where the record at the beginning of `text` ends; npos if it goes on behind `text`. Most are
    // a line, whose newline is not of the record. A cell of a table may have newlines, and so may
    // an object, in a file that is one array or is indented.
    std::size_t end_of_record(std::string_view text, bool is_all);
    // What the record begins with that is none of its own: blanks, and what stands between objects.
    std::size_t begin_of_record(std::string_view record) const;
    // `line` is the number of its first line. Blank ones are no records.
    ImportRow read(std::string_view record, std::uint64_t line);

    // What follows is read to learn from it; then `settle` is called, and all is read again.
    // Until then, a table's rows are only validated, and their items are empty objects.
    void begin_first_reading() { is_first_reading_ = true; }
    // "LINE: problem" of the first date that no row settles; empty if there is none.
    std::string settle();

    // Columns of the table of which nothing was taken.
    std::vector<std::string> ignored() const;

private:
    enum class Kind : std::uint8_t { unknown, json_lines, json_values, table, digests };

    void recognise_values(std::string_view text, bool is_all);
    std::string recognise(std::string_view record);
    bool is_title(std::string_view record, std::uint64_t line);
    ImportRow read_json(std::string_view record, std::uint64_t line) const;
    ImportRow read_cells(std::uint64_t line);
    ImportRow item_of_cells(std::uint64_t line);
    std::string add_cell(ImportItem& key, ImportColumn& column, std::string_view cell,
                         std::uint64_t line) const;

    JsonValue defaults_;
    Kind kind_ = Kind::unknown;
    char separator_ = ',';
    std::vector<ImportColumn> columns_;
    std::vector<std::string> cells_;  // of the current row
    bool is_first_reading_ = false;
    std::uint64_t header_ = 0;  // its line, once a first reading has found it
    std::string no_header_;     // "LINE: problem" of the first row, which may be a title above it
    bool has_no_header_ = false;
    std::size_t title_cells_ = 0;  // the most that a row above the header has
};

}}  // namespace keyledger::tools

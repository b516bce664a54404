#pragma once
// Reads a report in JSON, NDJSON or CSV row by row, also after an editor or a spreadsheet has saved
// it again.

#include "http/json/json_document.hpp"
#include "http/json/json_scanner.hpp"
#include "http/text/input_file.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Values as CSV has them, under names such as "actor.id".
using ReportCells = std::map<std::string, std::string>;

// Empty if there is no such cell.
std::string cell_at(const ReportCells& cells, const std::string& name);

// Takes UTF-8 in pieces of any size.
class ReportParser {
public:
    explicit ReportParser(bool is_csv) : is_csv_(is_csv) {}

    void add(std::string_view text);
    void finish();
    // Whether the head and the waiting rows are above their limit, which is a problem.
    bool is_overfull() const;

    ReportCells head;
    std::deque<ReportCells> rows;  // that the caller hasn't taken yet
    std::optional<std::string> count;
    std::string problem;          // the first; it ends the parsing
    std::set<std::string> notes;  // on what a reader has added to a table
    bool is_respelled = false;    // whether a header is written in another way

private:
    void fail(const std::string& what);
    void set(ReportCells& cells, const std::string& name, std::string_view value);
    void flatten(const JsonValue& value, const std::string& name, ReportCells& cells);
    void add_json(char next);
    void take_object(std::size_t begin);
    void add_csv(char next);
    void take_record();
    bool take_first_record(const std::vector<std::string>& cells);
    void take_head_record(std::vector<std::string> cells);
    void take_title(std::vector<std::string> cells);
    void take_columns(const std::vector<std::string>& cells);
    void take_row(const std::vector<std::string>& cells);
    void note(const std::string& what, const std::string& text = {});

    bool is_csv_;
    std::string text_;  // of the unfinished record or document
    std::uint64_t line_ = 1;
    bool follows_return_ = false, in_quotes_ = false;
    JsonScanner scanner_;
    std::size_t depth_ = 0;
    std::size_t items_begin_ = 0;  // in text_, while the list of rows is open
    std::size_t head_bytes_ = 0, row_bytes_ = 0;
    std::size_t titles_ = 0;
    char separator_ = 0;
    std::size_t mark_column_ = 0, value_column_ = 1;  // of records such as `# name,inventory`
    std::vector<std::string> columns_;                // with an empty name for one that was added
    std::vector<bool> is_named_;                      // whether each has a header in the file
};

class SavedReport {
public:
    SavedReport(const std::string& path, const std::string& encoding);

    std::optional<ReportCells> next_row();
    // Skips rows until the head is known: JSON may have it after them.
    const ReportCells& find_head();
    const ReportParser& parsed() const { return parser_; }

private:
    InputFile file_;
    TextFile text_;
    ReportParser parser_;
    bool is_at_end_ = false;
};

}}  // namespace keyledger::tools

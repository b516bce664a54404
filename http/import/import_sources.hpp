#pragma once
// The products whose tables are recognized, and what is particular to their columns.

#include "http/import/import_columns.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// All names of columns are as `plain_word` makes them.
struct ImportSource {
    std::string_view name = {};  // empty for any other table
    // A table is of this source if it has the column `credential` and one of `marks`.
    std::string_view credential = {};
    WordList marks = {};
    WordList fields = {};  // each as COLUMN=FIELD
    WordList harmless = {};
    WordList groups = {};
    WordList restricting = {};         // columns that would mean something else in another table
    WordList features = {};            // switches that have no equivalent, and must be off
    bool counts_milliseconds = false;  // in windows that are plain numbers
    bool empty_scopes_are_meant = false;
    bool has_settings_in_metadata = false;
    std::string_view notice = {};  // about restrictions that the table doesn't show

    std::optional<ColumnUse> use_of(const std::string& word) const;
};

const ImportSource& source_of_columns(std::span<const std::string> names);

// Whether LiteLLM reads this member of a key's metadata as a setting.
bool is_setting_in_metadata(std::string_view name);

// What to do about a column that has no equivalent here. Empty if nothing is known about it.
std::string_view advice_on_column(std::string_view name);

}}  // namespace keyledger::http

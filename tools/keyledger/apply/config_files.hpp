#pragma once
// Reads the files of `keyledger apply` into one list of entries for each kind.

#include "tools/keyledger/apply/documents.hpp"
#include "tools/keyledger/apply/kinds.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

struct ConfigEntry {
    std::string file;
    SourceValue source;
    // Signs of a template that wasn't filled in. An entry that has any is never written.
    std::vector<std::string> doubts{};
    std::vector<std::string> blanks{};  // JSON Pointers to the fields that have no value

    // Returns "FILE:LINE: FIELD" for a JSON Pointer. A missing field has the line of its parent.
    std::string place(std::string_view pointer = {}) const;
};

struct ConfigFiles {
    std::map<const ConfigKind*, std::vector<ConfigEntry>> sections;  // only those that a file has
    std::vector<std::string> mistakes;
};

// Each path is a file, a directory, or "-" for standard input.
ConfigFiles read_config_files(const std::vector<std::string>& paths);

}}  // namespace keyledger::tools

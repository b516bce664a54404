#pragma once
// What an import is asked to do. Messages name the options by the flags of `keys import`.

#include "http/calls/call_failure.hpp"
#include "http/import/import_plan.hpp"
#include "ledger/rules/workspace.hpp"

#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

struct ImportOptions {
    std::string workspace{};
    std::optional<std::string> reason{};
    bool force = false;
    bool skips_existing = false;
    bool waits = true;
    std::string idempotency_prefix = "import";
    bool resumes = false;

    // For keys that have none of their own.
    std::optional<std::string> environment{};
    std::optional<std::vector<std::string>> scopes{};
    // Whether keys may lack scopes where that means full access, and where the caller can't read
    // what it means.
    bool allows_full_access = false;
    bool allows_unknown_access = false;

    std::string file_name = "file";  // for messages
    Locale locale = Locale::en;      // of the API's own texts; see import_message_in for the rest
    std::string encoding{};          // empty: UTF-8
    ImportChoices choices{};
    std::size_t sample_keys = 0;  // how many a dry run shows
};

struct MappedColumn {
    std::string field;
    std::optional<std::string> name;
};

// Each sets an option from a person's words, or refuses them. The hash must fit the other choices.
Called<> choose_hash(ImportChoices& choices, const std::optional<std::string>& hash);
Called<> choose_columns(ImportChoices& choices, const std::vector<MappedColumn>& mapped,
                        std::span<const std::string> ignored);
Called<> choose_encoding(ImportOptions& options, const std::optional<std::string>& name);

}}  // namespace keyledger::http

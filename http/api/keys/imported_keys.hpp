#pragma once
// The keys that an import made, as its answer names them.

#include "ledger/base/random.hpp"
#include "ledger/rules/command.hpp"
#include "projections/history/history.hpp"
#include "replication/commit/batch_builder.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace http {

struct ImportedKey {
    KeyId id;
    Digest digest{};
    bool is_without_scopes = false;
    std::optional<Resource> resource{};
    bool is_capped = false;  // by a plan's scopes
};

// Gives each key an id. All of one moment, they are random but for their order: a log that finds
// their rows in order takes them in faster.
std::vector<ImportedKey> name_keys(ImportKeys& import, Timestamp now, Random& random);

// Those that the same request made when it came first.
std::vector<ImportedKey> keys_created(const History& history, const Receipt& receipt);

std::string document_of(const std::vector<ImportedKey>& keys, const WorkspaceDocument& workspace);
std::string document_of(const ImportPreview& preview, const WorkspaceDocument& workspace);

}}  // namespace keyledger::http

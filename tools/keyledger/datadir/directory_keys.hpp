#pragma once
// The log's keys in a data directory: log.key signs; log.key.pub, its public half, outlives it.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/signed_note.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Whose signatures may stand under a directory's checkpoint, the newest first.
struct DirectoryKeys {
    std::vector<VerifierKey> keys;  // never empty
    // The directory has no signing key, as on an edge: these came with the events, from a backup or
    // a cluster, where anybody can have put them.
    bool came_with_events = false;
};
// Those of the signing key in `file`, or else in the directory; where there is none, and none was
// named, those of log.vkey.
Result<DirectoryKeys, std::string> directory_keys(const std::string& data,
                                                  const std::optional<std::string>& file);
// The same for what goes on where the signing key is lost: then those of its public half, or the
// one that the ledger itself names last.
Result<DirectoryKeys, std::string> known_keys(const std::string& data,
                                              const std::optional<std::string>& file);

// Keeps the public half of the signing key.
Result<void, LogFault> keep_public_half(const std::string& data, std::span<const VerifierKey> keys);

// The log's name by its last checkpoint, whoever signed that; empty if there is none.
std::string name_by_checkpoint(const std::string& data);

// That `file` is missing, or what is wrong with it, and what to do about it; nothing where it is a
// signing key that this process can read.
std::optional<std::string> why_no_signing_key(const std::string& data, const std::string& file);

// What to do where DIR/checkpoint can't be used.
std::string advice_on_checkpoint(const std::string& data);

}}  // namespace keyledger::tools

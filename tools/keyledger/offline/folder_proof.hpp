#pragma once
// The proof.json beside the report of a key or review. Its salts let an export confirm that
// report's personal values too.

#include "ledger/log/export_log.hpp"

namespace keyledger { inline namespace tools {

struct FolderProof {
    std::string subject;     // the ID of the key or review
    std::string checkpoint;  // may be newer than the folder's
    ExportLog::Disclosed disclosed;
};

// Verifies the proof against its own checkpoint, or says what is wrong with it.
Result<FolderProof, std::string> read_folder_proof(const std::string& path,
                                                   const std::string& encoding,
                                                   std::span<const VerifierKey> keys);

}}  // namespace keyledger::tools

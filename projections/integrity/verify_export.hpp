#pragma once
// Verifies an export from its files alone (ledger/log/export_directory.hpp, export_partial.hpp).

#include "ledger/log/export_directory.hpp"
#include "ledger/proof/signed_note.hpp"
#include "projections/integrity/verify.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

// A checkpoint that was kept from an earlier time, as the bytes of its note.
struct KeptCheckpoint {
    std::string file;  // what a flaw calls it
    std::string note;
};

// What whoever verifies brings along.
struct ExportTrust {
    // The log's keys. None: those that lie in the export, which shows that it is whole, and not
    // whose it is.
    std::vector<VerifierKey> keys;
    // The export must extend them. Retired keys count for them as check_signer() says.
    std::vector<KeptCheckpoint> kept;
};

struct ExportVerification {
    Verification found;
    std::vector<VerifierKey> signers;  // of those that count, whose signatures the checkpoint has
    std::vector<VerifierKey> kept_signers{};  // one for each of ExportTrust::kept
};

// Every file of the export is read and compared, whole. `progress(done, total)` is called now and
// then. Any thread.
ExportVerification verify_export(const ExportFiles& given, const ExportTrust& trust,
                                 const Progress& progress = {});

// The tree of a complete export's checkpoint, if the export's own key signed it. Reads no tiles.
Result<TreeHead, Flaw> self_signed_tree(const ExportFiles& files);

}}  // namespace keyledger::projections

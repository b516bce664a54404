#pragma once
// What `audit verify` of a directory and of files share.

#include "http/text/input_file.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/proof/signed_note.hpp"
#include "projections/integrity/key_proof.hpp"
#include "projections/integrity/verify.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/input/json_sequence.hpp"
#include "tools/keyledger/offline/verified_export.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// "good: ..." on standard output, with `more` below it, or what is wrong on standard error.
ExitCode conclude(const CommandLine& line, const Verification& found, const std::string& more = {});

// The verdict's lines about statements and daily sums that the events don't fully confirm.
std::vector<std::string> unproved_sum_lines(const Verification& found);

// The day of a time in UTC, as "2026-12-22".
std::string audit_date(Timestamp time);

// `audit verify --file`: an export, a receipt or a key's proof. `keys` are those of --key.
ExitCode verify_audit_file(const CommandLine& line, const std::string& file,
                           const std::vector<VerifierKey>& keys);

// The same for a proof of a key's history, whose `pages` come from `input`. --id, --max-age,
// --checkpoint, --since and --until say what it must cover.
ExitCode verify_key_proof(const CommandLine& line, const InputFile& input, JsonSequence& pages,
                          const std::vector<VerifierKey>& keys);
// The same for the report of an access review.
ExitCode verify_review_file(const CommandLine& line, const InputFile& input, JsonSequence& texts,
                            const std::vector<VerifierKey>& keys);

// A checkpoint that the user has kept in a file, as it was signed.
Result<std::string, Failure> read_kept_note(const std::string& file);
// The name after --encoding; empty without that flag.
Result<std::string, Failure> encoding_given(const CommandLine& line);
// For a file with a problem. Invalid text fails the verification, as any other damage does.
Failure unread_failure(const InputFile& file);

// Reads --since and --until. Returns nothing, after saying why, if they aren't a range.
std::optional<CheckTimes> check_times_given(const CommandLine& line);

// The lines that begin with "verified: ".
std::string key_proof_verdict(const KeyProofResult& result);

}}  // namespace keyledger::tools

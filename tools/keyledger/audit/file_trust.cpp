#include "tools/keyledger/audit/file_trust.hpp"

#include "ledger/log/descriptor.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/proof/signers.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/audit/export_source.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

namespace keyledger { inline namespace tools {

Result<FileTrust, Failure> trust_for_file(const CommandLine& line, const KeptCheckpoint& own,
                                          const std::vector<VerifierKey>& keys) {
    const auto archive = line.value("archive");
    if (!archive) return FileTrust{keys, signer_lines(checkpoint_signers(own.note, keys), keys)};
    const ExportTrust trust{.keys = keys, .kept = {own}};
    const ExportVerification checked = TRY(verify_export_with(line, *archive, trust));
    if (const auto& wrong = checked.found.wrong) {
        return Failure{own.file + " can't be linked to " + *archive + ": " + to_text(*wrong),
                       verdict_code(wrong->what)};
    }
    const std::vector signer{checked.kept_signers.front()};
    return FileTrust{signer, signer_lines(signer, {}) + "it is part of " + *archive + ", " +
                                 signer_lines(checked.signers, keys)};
}

Result<std::string, Failure> read_kept_note(const std::string& file) {
    const FileBytes read = read_regular_file(file, note_bytes_max);
    if (!read.status) return Failure{read.status.error().what, ExitCode::error};
    if (const std::string invalid = encoding_problem(read.bytes); !invalid.empty())
        return Failure{file + " can't be read: " + invalid, ExitCode::integrity};
    return as_signed(read.bytes);
}

Result<std::string, Failure> encoding_given(const CommandLine& line) {
    const auto name = line.value("encoding");
    if (name && !is_known_encoding(*name)) return Failure{unknown_encoding_text, ExitCode::usage};
    return name.value_or("");
}

Failure unread_failure(const InputFile& file) {
    const std::string text = file.name() + " can't be read: " + file.problem();
    if (!file.encoding_fault()) return {text, ExitCode::error};
    return {text + or_name_encoding, ExitCode::integrity};
}

Result<ExportVerification, Failure> verify_export_with(const CommandLine& line,
                                                       const std::string& place,
                                                       ExportTrust trust) {
    const ExportSource source = TRY(open_export_source(place, line));
    if (const auto kept = line.value("checkpoint")) {
        std::string note = TRY(read_kept_note(*kept));
        trust.kept.push_back({.file = *kept, .note = std::move(note)});
    }
    ProgressLine progress;
    ExportVerification checked = verify_export(source.files, trust, progress_on(progress));
    progress.clear();
    if (const auto& outage = *source.outage) return *outage;
    return checked;
}

}}  // namespace keyledger::tools

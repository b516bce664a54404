#include "http/reports/audit_bundle.hpp"
#include "http/reports/review_report.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/proof/receipt.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/integrity/verify_export.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/audit/file_trust.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/regular_files.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/store/bucket_address.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view blanks = " \t\r\n";

ExitCode verify_export_at(const CommandLine& line, const std::string& place,
                          const std::vector<VerifierKey>& keys) {
    const auto checked = verify_export_with(line, place, {.keys = keys, .kept = {}});
    if (!checked) return say(line, checked.error());
    const char* source = keys.empty()
                             ? ", taken from the export itself: compare it with one that you trust"
                             : ", given with --key";
    return conclude(line, checked->found, signer_lines(checked->signers, keys, source));
}

// Who else holds the tree of a receipt that is good. All that are named must, or --quorum of them.
ExitCode show_good(const CommandLine& line, const std::string& file, const ProofReceipt& receipt,
                   const std::string& found) {
    const auto witnesses = keys_given(line, "witness");
    if (!witnesses) return ExitCode::usage;
    const auto quorum_text = line.value("quorum");
    const auto quorum = quorum_text ? parse_whole_number(*quorum_text) : witnesses->size();
    if (!quorum || *quorum > witnesses->size())
        return say(line, "--quorum must be a number, at most that of --witness", ExitCode::usage);
    if (witnesses->empty()) return show(found);
    const NoteCheck check = check_signatures(*parse_note(receipt.checkpoint), *witnesses);
    if (check.verdict == NoteVerdict::bad_signature)
        return say(line, file + ": a witness signature does not match its key",
                   ExitCode::integrity);
    const std::string cosigned = "cosigned by " + std::to_string(check.signers.size()) + " of " +
                                 std::to_string(witnesses->size()) + " witnesses";
    if (check.signers.size() >= *quorum) return show(found + cosigned + "\n");
    std::string missing;
    for (std::size_t i = 0; i < witnesses->size(); ++i)
        if (std::ranges::find(check.signers, i) == check.signers.end())
            missing += (missing.empty() ? "" : ", ") + (*witnesses)[i].name;
    return say(line,
               file + ": the event is in the ledger, but its checkpoint is only " + cosigned +
                   ", and not by " + missing,
               ExitCode::integrity);
}

// The event that a receipt which is good is of.
std::string told_of_event(const ProofReceipt& receipt) {
    const auto event = receipt.extra ? decode(*receipt.extra, {}) : std::nullopt;
    if (!event) return {};
    return "event " + std::to_string(receipt.index) + ": " + std::string(type_name(event->body)) +
           " at " + to_rfc3339(event->envelope.time) + "\n";
}

ExitCode verify_receipt(const CommandLine& line, const std::string& file, std::string_view text,
                        const std::vector<VerifierKey>& keys) {
    if (text.find_first_not_of(blanks) == text.npos)
        return say(line, file + " is empty", ExitCode::integrity);
    const auto receipt = parse_receipt(as_signed(text));
    if (!receipt) return say(line, file + " is not a receipt", ExitCode::integrity);
    const auto trust = trust_for_file(line, {file, receipt->checkpoint}, keys);
    if (!trust) return say(line, trust.error());
    const ReceiptCheck check = check_receipt(*receipt, trust->keys);
    switch (check.verdict) {
        case ReceiptVerdict::good:
            if (receipt->extra && is_of_newer_format(*receipt->extra)) {
                return say(line, file + ": the event is in the ledger, but " + has_newer_format,
                           ExitCode::error);
            }
            return show_good(line, file, *receipt,
                             "verified: event " + std::to_string(receipt->index) +
                                 " is in the ledger " +
                                 unverified_checkpoint(receipt->checkpoint)->origin +
                                 ", which has " + std::to_string(check.tree.size) + " events\n" +
                                 told_of_event(*receipt) + trust->signed_by);
        case ReceiptVerdict::no_entry:
            return say(line, file + " does not contain the event", ExitCode::integrity);
        case ReceiptVerdict::bad_signature:
            return say(line, file + ": the checkpoint in it is not signed by the given key",
                       ExitCode::integrity);
        case ReceiptVerdict::not_included:
            return say(line,
                       file + ": the event is not at position " + std::to_string(receipt->index) +
                           " of the signed tree",
                       ExitCode::integrity);
    }
    return ExitCode::error;
}

// What is longer than a proof can be is none.
ExitCode say_not_read(const CommandLine& line, const std::string& file, const FileText& read) {
    return say(line,
               file + " can't be read: " + read.problem + (read.is_invalid ? or_name_encoding : ""),
               read.is_too_long || read.is_invalid ? ExitCode::integrity : ExitCode::error);
}

}  // namespace

ExitCode verify_audit_file(const CommandLine& line, const std::string& file,
                           const std::vector<VerifierKey>& keys) {
    if (is_bucket_url(file)) return verify_export_at(line, file, keys);
    std::error_code error;
    if (!std::filesystem::exists(file, error))
        return say(line, file + " does not exist", ExitCode::not_found);
    if (std::filesystem::is_directory(file, error)) {
        if (const auto irregular = first_irregular(file))
            return say(line, irregular_text(*irregular), ExitCode::integrity);
        const ExitCode verdict = verify_export_at(line, file, keys);
        // Otherwise an auditor could take the failure for a sign that honest reports are forged.
        if (verdict != ExitCode::success && std::filesystem::exists(file + "/index.json", error))
            say(line,
                file +
                    " looks like a folder of reports, not an export: check it with "
                    "`keyledger audit verify-reports`",
                verdict);
        return verdict;
    }
    if (keys.empty())
        return say(line, "to verify a receipt or a proof, give --key VKEY", ExitCode::usage);
    const auto encoding = encoding_given(line);
    if (!encoding) return say(line, encoding.error());
    InputFile input(file);
    TextFile decoded(input, *encoding);
    const auto read_more = [&](std::string& out) { return decoded.read(out, bundle_bytes_max); };
    std::string text;
    while (text.size() <= receipt_bytes_max && read_more(text)) {
    }
    if (!input.problem().empty()) return say(line, unread_failure(input));
    const std::size_t begin = text.find_first_not_of(blanks);
    if (begin != text.npos && text[begin] == '{') {
        JsonSequence pages(std::move(text), read_more, bundle_bytes_max);
        if (begins_report(pages.peek().value_or("")))
            return verify_review_file(line, input, pages, keys);
        return verify_key_proof(line, input, pages, keys);
    }
    if (begin != text.npos && text[begin] == '[') {
        return say(line,
                   file + " is not a receipt or a proof: write a proof's pages one after the " +
                       "other, not as a JSON array",
                   ExitCode::integrity);
    }
    if (text.size() > receipt_bytes_max)
        return say(line, file + " is not a proof, and longer than a receipt", ExitCode::integrity);
    if (begin == text.npos) return say(line, file + " is empty", ExitCode::integrity);
    for (const char* flag : {"checkpoint", "max-age", "id", "since", "until"}) {
        if (!line.has(flag)) continue;
        return say(line,
                   "--" + std::string(flag) + " can't be used with " + file +
                       ": a receipt proves one event, and is valid forever",
                   ExitCode::usage);
    }
    return verify_receipt(line, file, text, keys);
}

ExitCode run_audit_verify_receipt(const CommandLine& line) {
    const auto keys = keys_given(line);
    if (!keys) return ExitCode::usage;
    if (keys->empty() || line.arguments.size() != 1)
        return say(line, "give --key VKEY and one file", ExitCode::usage);
    const std::string& file = line.arguments.front();
    const auto encoding = encoding_given(line);
    if (!encoding) return say(line, encoding.error());
    const FileText read = read_file(file, receipt_bytes_max, TextDecoder(*encoding));
    if (!read.problem.empty()) return say_not_read(line, file, read);
    return verify_receipt(line, file, read.text, *keys);
}

}}  // namespace keyledger::tools

#include "tools/keyledger/offline/folder_proof.hpp"

#include "http/reports/audit_bundle.hpp"
#include "http/reports/review_report.hpp"
#include "http/text/input_file.hpp"
#include "http/text/json_view.hpp"
#include "ledger/proof/saved_note.hpp"
#include "tools/keyledger/input/json_sequence.hpp"
#include "tools/keyledger/offline/saved_review.hpp"

#include <utility>

namespace keyledger { inline namespace tools {
namespace {

void keep_disclosed(FolderProof& proof, const ProvedEntry& entry) {
    if (!entry.personal.empty()) proof.disclosed[entry.seq] = entry.personal;
}

Result<FolderProof, std::string> read_proof_of_key(JsonSequence& pages,
                                                   std::span<const VerifierKey> keys) {
    FolderProof proof;
    KeyProofVerifier verifier(keys);
    while (const auto text = pages.next()) {
        const auto parsed = parse_key_proof(*text);
        const auto* page = std::get_if<KeyProof>(&parsed);
        if (!page) return std::get<std::string>(parsed);
        if (const auto wrong = verifier.add(*page)) return *wrong;
        if (page->page_number() == 1) proof.checkpoint = page->checkpoint;
        for (const ProvedEntry& entry : page->entries) keep_disclosed(proof, entry);
        for (const ProvedPlan& plan : page->plans)
            for (const ProvedEntry& entry : plan.entries) keep_disclosed(proof, entry);
    }
    const KeyProofResult result = TRY(verifier.finish());
    proof.subject = to_text(result.key);
    return proof;
}

Result<FolderProof, std::string> read_proof_of_review(const InputFile& file, JsonSequence& texts,
                                                      std::span<const VerifierKey> keys) {
    std::vector<JsonValue> documents = TRY(read_saved_review(file, texts));
    const auto checked = verify_review_report(std::move(documents), keys);
    const auto* report = std::get_if<ReviewReport>(&checked);
    if (!report) return std::get<std::string>(checked);
    FolderProof proof{.subject = cell_text(member_at(report->head, "review.id")),
                      .checkpoint = as_signed(text_at(report->head, "checkpoint")),
                      .disclosed = {}};
    const auto keep = [&](const JsonValue& part) {
        for (const JsonValue& receipt : items_at(part, "receipts"))
            if (ProvedEntry entry; read_proved_entry(receipt, entry)) keep_disclosed(proof, entry);
    };
    keep(report->head);
    for (const JsonValue& item : report->items) keep(item);
    return proof;
}

}  // namespace

Result<FolderProof, std::string> read_folder_proof(const std::string& path,
                                                   const std::string& encoding,
                                                   std::span<const VerifierKey> keys) {
    InputFile file(path);
    TextFile text(file, encoding);
    const auto read_more = [&](std::string& out) { return text.read(out, bundle_bytes_max); };
    JsonSequence objects({}, read_more, bundle_bytes_max);
    auto proof = begins_report(objects.peek().value_or(""))
                     ? read_proof_of_review(file, objects, keys)
                     : read_proof_of_key(objects, keys);
    if (!file.problem().empty()) return "can't be read: " + file.problem();
    if (!objects.problem().empty()) return objects.problem();
    return proof;
}

}}  // namespace keyledger::tools

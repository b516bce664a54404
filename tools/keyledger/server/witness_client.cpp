#include "tools/keyledger/server/witness_client.hpp"

#include "ledger/log/tree_reader.hpp"
#include "ledger/proof/witness_request.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::chrono::seconds submit_deadline{10};
// The first answer may only say which size the witness has.
constexpr int calls_max = 2;
constexpr std::size_t detail_bytes_max = 80;

constexpr const char* restored =
    "; if the ledger was restored from a backup, docs/administer/audits.md explains what to do";

std::string reason_of(const HttpAnswer& answer) {
    switch (answer.status) {
        case 0:
            // What follows is advice for the terminal.
            return answer.problem.substr(0, answer.problem.find(';'));
        case 403:
            return "it doesn't know this ledger's signing key; register the one that `GET "
                   "/v1/ledger/key` returns";
        case 404:
            return "it doesn't know this ledger, or the URL is wrong; register the key that `GET "
                   "/v1/ledger/key` returns";
        case 409:
        case 422:
            return std::string("it has signed a different history of this ledger") + restored;
        default:
            return "it responded with status " + std::to_string(answer.status);
    }
}

// By the log alone: some witnesses take no more than 10 KiB, and need no other signatures.
std::string signed_by_log(SignedNote note) {
    const std::string origin = note.text.substr(0, note.text.find('\n'));
    std::erase_if(note.signatures, [&](const NoteSignature& by) { return by.name != origin; });
    return to_text(note);
}

// What the witness says is a stranger's text: its first line, cut. The log escapes it.
std::string refusal_of(const HttpAnswer& answer) {
    const std::string detail =
        answer.body.substr(0, std::min(answer.body.find_first_of("\r\n"), detail_bytes_max));
    return reason_of(answer) + (detail.empty() ? "" : " (response: " + detail + ")");
}

}  // namespace

WitnessClient::WitnessClient(WitnessSetting witness, const EventLog& log)
    : witness_(std::move(witness)), log_(log), client_(witness_.server, {}) {}

HttpAnswer WitnessClient::ask(const std::string& checkpoint, Proof consistency) {
    HttpCall call;
    call.method = "POST";
    call.target = "/add-checkpoint";
    call.headers = {{"Content-Type", "text/plain; charset=utf-8"}};
    call.body = to_text(WitnessRequest{.old_size = cosigned_size_,
                                       .consistency = std::move(consistency),
                                       .checkpoint = checkpoint});
    call.may_repeat = true;
    return client_.call(call, {.body_bytes = witness_answer_bytes_max, .time = submit_deadline});
}

WitnessAnswer WitnessClient::submit(const PublishedCheckpoint& checkpoint) {
    const std::uint64_t size = checkpoint.head.size;
    const SignedNote note = *parse_note(checkpoint.note);
    const std::string shown = signed_by_log(note);
    TreeReader tree(log_, checkpoint.tree);
    for (int calls = 0; calls < calls_max; ++calls) {
        if (cosigned_size_ > size) return ahead();
        auto proof = consistency_proof({cosigned_size_, size},
                                       [&](Subtree subtree) { return tree.subtree(subtree); });
        if (!proof) return "the ledger's tree can't be read";
        const HttpAnswer answer = ask(shown, std::move(*proof));
        if (answer.status == 200) {
            auto cosigned = open_cosignatures(answer.body, note.text, witness_.key);
            if (!cosigned) return "its response has no valid signature by the configured key";
            cosigned_size_ = size;
            return cosigned;
        }
        const auto has = answer.status == 409 ? parse_witnessed_size(answer.body) : std::nullopt;
        if (!has || *has == cosigned_size_) return refusal_of(answer);
        cosigned_size_ = *has;
    }
    // Another node, which led before, has submitted one meanwhile.
    return std::nullopt;
}

// Another node may have led until now, and have had more signed than this one has published yet.
WitnessAnswer WitnessClient::ahead() {
    const std::uint64_t events = log_.next_seq();
    if (cosigned_size_ <= events) return std::nullopt;
    // Asked again next time: this may be set right there.
    const std::uint64_t size = std::exchange(cosigned_size_, 0);
    return "it has signed " + std::to_string(size) + " events, but this ledger has only " +
           std::to_string(events) + restored;
}

}}  // namespace keyledger::tools

#include "tools/keyledger/audit/signed_loss.hpp"

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "ledger/stored/event_codec.hpp"

#include <string>

namespace keyledger { inline namespace tools {
namespace {

// The server may be lying, so it can't make the search endless.
std::optional<std::uint64_t> newest_listed_loss(WatchedServer& server, std::uint64_t end,
                                                std::uint64_t seen) {
    constexpr int pages_max = 20;
    const std::string first = "/v1/events?type=UsageGap&order=newest&limit=1000";
    std::string target = first;
    for (int count = 0; count < pages_max; ++count) {
        const HttpAnswer answer = server.ask_with_key(target);
        const auto page = answer.status == 200 ? parse_answer(answer.body) : std::nullopt;
        if (!page) break;
        for (const JsonValue& event : items_at(*page, "items")) {
            const JsonValue* const data = event.find("data");
            const std::uint64_t seq = number_at(event, "seq").value_or(end);
            if (data && seq < end && number_at(*data, "keptEvents").value_or(seen) < seen)
                return seq;
        }
        const std::string cursor = text_at(*page, "nextCursor");
        if (cursor.empty()) break;
        target = first + "&cursor=" + url_encoded(cursor);
    }
    return {};
}

}  // namespace

std::optional<LostHistory> find_signed_loss(WatchedServer& server, const TreeHead& tree,
                                            std::uint64_t seen) {
    if (!server.has_token()) return {};
    const auto seq = newest_listed_loss(server, tree.size, seen);
    if (!seq) return {};
    const std::string leaf = server.ask_with_key("/v1/ledger/entries/" + std::to_string(*seq)).body;
    const ServerCall asked = server.ask_inclusion({.index = *seq, .size = tree.size});
    const auto proof = hashes_in(asked.answer.body);
    const InclusionClaim claim{
        .index = *seq, .size = tree.size, .leaf = leaf_hash(leaf), .root = tree.root};
    if (!proof || !verify_inclusion(claim, *proof)) return {};
    const auto event = decode(leaf, {});
    const auto lost = event ? lost_history_in(*event) : std::nullopt;
    return lost && lost->kept < seen ? lost : std::nullopt;
}

}}  // namespace keyledger::tools

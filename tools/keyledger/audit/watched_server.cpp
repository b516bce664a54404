#include "tools/keyledger/audit/watched_server.hpp"

#include "http/json/json_document.hpp"
#include "http/reports/consistency.hpp"
#include "ledger/base/bytes.hpp"

#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr CallLimits proof_limits{.body_bytes = std::size_t{1024} * 1024,
                                  .time = std::chrono::seconds(30)};
constexpr CallLimits bundle_limits{
    .body_bytes = tile_width_max * (bundle_entry_bytes_max + sizeof(std::uint16_t)),
    .time = std::chrono::seconds(30)};

}  // namespace

std::string to_text(const ServerCall& asked) {
    return "GET " + asked.target + "\n" + std::to_string(asked.answer.status) + " " +
           asked.answer.problem + "\n" + asked.answer.body + "\n";
}

std::string why(const HttpAnswer& answer) {
    return !answer.problem.empty() ? answer.problem
                                   : "the server returned status " + std::to_string(answer.status);
}

std::optional<Proof> hashes_in(std::string_view json) {
    const auto parsed = parse_answer(json);
    return parsed && parsed->find("hashes") ? hashes_of_answer(*parsed) : std::nullopt;
}

WatchedServer::WatchedServer(const ApiAccess& access)
    : credential_(access.credential), client_(access.url, access.authority) {
    client_.stop_on_interrupt();
}

HttpAnswer WatchedServer::ask(std::string target, const CallLimits& limits) {
    HttpCall call;
    call.target = std::move(target);
    return client_.call(call, limits);
}

HttpAnswer WatchedServer::ask_with_key(std::string target) {
    HttpCall call;
    call.target = std::move(target);
    return credential_.send(client_, call, {}, bundle_limits);
}

ConsistencyAnswer WatchedServer::ask_consistency(const TreeHead& older, const TreeHead& newer) {
    ConsistencyAnswer found;
    found.asked.target = "/v1/ledger/proofs/consistency?from=" + std::to_string(older.size) +
                         "&to=" + std::to_string(newer.size);
    found.asked.answer = ask(found.asked.target, proof_limits);
    if (found.asked.answer.status != 200) return found;
    const std::optional<Proof> proof = hashes_in(found.asked.answer.body);
    const bool is_proved = proof && verify_consistency({older, newer}, *proof);
    found.extends = is_proved ? Extends::yes : Extends::no;
    return found;
}

ServerCall WatchedServer::ask_inclusion(InclusionQuery query) {
    ServerCall asked{"/v1/ledger/proofs/inclusion?seq=" + std::to_string(query.index) +
                         "&size=" + std::to_string(query.size),
                     {}};
    asked.answer = ask(asked.target, proof_limits);
    return asked;
}

}}  // namespace keyledger::tools

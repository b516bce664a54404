#pragma once
// The server that `audit watch` asks again and again: what it asks, and how long it waits.

#include "http/client/http_client.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/tiles.hpp"
#include "tools/keyledger/api/api.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// A server that sends a byte now and then, or bytes without end, must not hold the watch up.
inline constexpr CallLimits text_limits{.body_bytes = std::size_t{64} * 1024,
                                        .time = std::chrono::seconds(30)};

// A question to the server, and what came of it.
struct ServerCall {
    std::string target;
    HttpAnswer answer;
};
std::string to_text(const ServerCall& asked);
// Why the answer is of no use.
std::string why(const HttpAnswer& answer);

// The member `hashes` of a proof.
std::optional<Proof> hashes_in(std::string_view json);

enum class Extends : std::uint8_t { yes, no, unanswered };

struct ConsistencyAnswer {
    Extends extends = Extends::unanswered;
    ServerCall asked;
};

// Lives on one thread.
class WatchedServer {
public:
    explicit WatchedServer(const ApiAccess& access);

    bool has_token() const { return credential_.exists(); }
    HttpAnswer ask(std::string target, const CallLimits& limits = text_limits);
    // Only requests for events need the API key, and only they get it.
    HttpAnswer ask_with_key(std::string target);
    HttpAnswer ask_entries(const Tile& bundle) { return ask_with_key(tile_path(bundle)); }
    // Whether the first events of `newer` are those of `older`, which is smaller and not empty.
    ConsistencyAnswer ask_consistency(const TreeHead& older, const TreeHead& newer);
    ServerCall ask_inclusion(InclusionQuery query);

    bool interrupted() const { return client_.interrupted(); }
    void pause(std::chrono::milliseconds length) { client_.pause(length); }

private:
    Credential credential_;
    HttpClient client_;
};

}}  // namespace keyledger::tools

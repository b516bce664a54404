#pragma once
// How `keyledger doctor` asks a server, and reads its metrics.

#include "http/client/http_client.hpp"

#include <chrono>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {

// The value of a gauge without labels in a page of metrics.
inline std::optional<double> gauge_of(std::string_view page, const std::string& name) {
    const std::string line = "\n" + name + " ";
    const std::size_t at = page.find(line);
    if (at == std::string_view::npos) return std::nullopt;
    return std::strtod(std::string(page.substr(at + line.size(), 32)).c_str(), nullptr);
}

inline HttpAnswer probe(HttpClient& client, std::string target, const std::string& token = {}) {
    // A healthy node answers within a second, even if it has to ask the leader.
    constexpr std::chrono::seconds answer_deadline{3};
    HttpCall call;
    call.target = std::move(target);
    if (!token.empty()) call.headers.push_back({"Authorization", "Bearer " + token});
    return client.call(call, {.time = answer_deadline});
}

}}  // namespace keyledger::tools

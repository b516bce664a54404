#include "tools/keyledger/input/command_proxy.hpp"

#include "http/requests/query.hpp"

#include <cstdlib>
#include <sstream>

namespace keyledger { inline namespace tools {

Result<ProxyRules, std::string> command_proxy() {
    ProxyRules rules;
    const char* const given = std::getenv("KEYLEDGER_PROXY");
    std::string url = given ? given : "";
    if (url.empty()) return rules;
    std::string mistake = "KEYLEDGER_PROXY must be http://[USER:PASSWORD@]HOST:PORT";
    constexpr std::string_view scheme = "http://";
    if (!url.starts_with(scheme)) return mistake;
    if (const std::size_t at = url.rfind('@'); at != std::string::npos) {
        const auto credentials = decoded_segment(url.substr(scheme.size(), at - scheme.size()));
        if (!credentials) return mistake;
        rules.credentials = *credentials;
        url.erase(scheme.size(), at + 1 - scheme.size());
    }
    rules.server = parse_server_url(url);
    if (!rules.server) return mistake;
    for (const char* const name : {"NO_PROXY", "no_proxy"}) {
        const char* const list = std::getenv(name);
        std::istringstream entries(list ? list : "");
        for (std::string entry; std::getline(entries, entry, ',');) rules.direct.push_back(entry);
    }
    return rules;
}

}}  // namespace keyledger::tools

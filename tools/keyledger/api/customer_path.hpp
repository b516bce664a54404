#pragma once
// The paths of the customers that a command line names.

#include "ledger/base/unicode.hpp"
#include "tools/keyledger/api/api.hpp"

#include <string>

namespace keyledger { inline namespace tools {

inline std::string all_customers_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/customers";
}

// For the owner in the first argument, or in --owner if the command takes no argument.
inline Result<std::string, ExitCode> named_customer_path(const Api& api) {
    const CommandLine& line = api.line();
    const bool is_flag = line.arguments.empty();
    const std::string owner = is_flag ? line.value("owner").value_or("") : line.arguments.front();
    if (tidied(owner).empty())
        return api.fail(is_flag ? "--owner is empty" : "OWNER is empty", ExitCode::usage);
    // Proxies and curl remove these two from a path. The server ignores the space.
    const bool is_dots = owner == "." || owner == "..";
    return all_customers_path(api) + "/" + url_encoded(owner) + (is_dots ? "%20" : "");
}

}}  // namespace keyledger::tools

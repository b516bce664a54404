#pragma once
// Takes the place of the network and the terminal when the server runs a command as a job.

#include "http/jobs/job.hpp"
#include "http/text/json_build.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

struct ApiHost {
    const JobOrder& order;
    JobLink& link;
    std::string_view input{};
    JsonValue result = json_object();
    std::vector<std::string> notices{}, problems{};
    int refusal = 0;  // the status of the response that ended the command
};

}}  // namespace keyledger::tools

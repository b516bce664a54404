#pragma once
// What `retention set` and `apply` say about a rule that doesn't wait for an archive.

#include "http/text/json_build.hpp"
#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

// `rule` is as the API shows it. `setting` is how the user would require an archive, or empty if
// they chose not to.
inline void warn_of_unarchived_removal(const Api& api, const JsonValue& rule,
                                       const std::string& setting) {
    if (text_at(rule, "archive") == "required") return;
    if (text_at(rule, "details").empty() && text_at(rule, "reads").empty()) return;
    api.fail("warning: " + (setting.empty() ? "" : "without " + setting + ", ") +
                 "details are removed permanently even if no archive has them, and `audit "
                 "export --format tiles` then needs --allow-removed",
             ExitCode::success);
}

}}  // namespace keyledger::tools

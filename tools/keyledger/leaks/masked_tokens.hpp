#pragma once
// Collects what masks have left of tokens, and asks the server whose they may be. Nothing behind a
// token's hint is sent. It also names the keys of derived tokens, which can't be revoked.

#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/leaks/leaked_text.hpp"
#include "tools/keyledger/leaks/line_numbers.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

class MaskedTokens {
public:
    // Appends the server's answer for each text, or returns the exit code of a failure.
    using Ask = std::function<Result<void, ExitCode>(const std::vector<std::string>& texts,
                                                     std::vector<JsonValue>& answers)>;
    explicit MaskedTokens(Ask ask) : ask_(std::move(ask)) {}

    Result<void, ExitCode> add(const LeakedLine& line);
    // Prints each reason why tokens of the text may have been missed. Returns an exit code if there
    // is one.
    Result<void, ExitCode> finish(const Api& api, ScannerReport& report);

private:
    struct Masked {
        std::uint64_t line;
        std::string hint;
        std::string keys{};
    };
    struct Derived {
        LineNumbers lines{};
        Timestamp last_expiry{};
    };
    Result<void, ExitCode> ask_about_waiting();

    Ask ask_;
    std::map<std::string, Masked> waiting_, masked_;  // by the text that is sent
    std::set<std::string> clear_hints_;               // of the tokens that are shown whole
    std::map<KeyId, Derived> derived_;
};

}}  // namespace keyledger::tools

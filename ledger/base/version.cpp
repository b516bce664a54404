#include "ledger/base/version.hpp"

#include "ledger/base/version_stamp.hpp"

namespace keyledger { inline namespace ledger {

const char* program_version() {
    return KEYLEDGER_VERSION;
}

const char* program_commit() {
    return KEYLEDGER_COMMIT;
}

std::string program_description(unsigned ledger_format) {
    const std::string commit = program_commit();
    return std::string(program_version()) + " (" + (commit.empty() ? "" : commit + ", ") +
           "ledger format " + std::to_string(ledger_format) + ")";
}

}}  // namespace keyledger::ledger

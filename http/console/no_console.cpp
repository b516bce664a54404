// In place of the documents where the project is built without them (KEYLEDGER_CONSOLE=OFF).

#include "http/console/page.hpp"

namespace keyledger { inline namespace http {

const ConsoleDocument console_document{};
const ConsoleDocument portal_document{};

}}  // namespace keyledger::http

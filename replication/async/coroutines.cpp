#include "replication/async/coroutines.hpp"

#include <spdlog/spdlog.h>

namespace keyledger { inline namespace replication {

void LogFailure::operator()(std::exception_ptr failure) const {
    if (!failure) return;
    try {
        std::rethrow_exception(failure);
    } catch (const std::exception& error) {
        log.error("connection_handler_failed error=\"{}\"", error.what());
    }
}

}}  // namespace keyledger::replication

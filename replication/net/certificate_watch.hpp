#pragma once
// What the log says of certificates: what is in use, and what ends soon.

#include "replication/net/certificates.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the main thread. `logger` outlives it.
class CertificateWatch {
public:
    explicit CertificateWatch(spdlog::logger& logger) : logger_(logger) {}

    // At the start and after each reload: a line for each CA, and one for each chain, with the end
    // that comes first.
    void say_in_use(const std::vector<CertificateInUse>& in_use, std::chrono::sys_seconds now);
    // Warns of each certificate that ends soon or has ended: once a day, and when it ends. To be
    // called more often.
    void warn(const std::vector<CertificateInUse>& in_use, std::chrono::sys_seconds now);

private:
    struct Warning {
        std::chrono::sys_days day;
        bool has_ended = false;
        bool operator==(const Warning&) const = default;
    };

    spdlog::logger& logger_;
    std::map<std::string, Warning> warned_;  // by use and serial
};

}}  // namespace keyledger::replication

#include "replication/net/certificate_watch.hpp"

#include "ledger/base/log_value.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

void CertificateWatch::say_in_use(const std::vector<CertificateInUse>& in_use,
                                  std::chrono::sys_seconds now) {
    std::map<CertificateUse, std::vector<const CertificateInUse*>> told;
    for (const CertificateInUse& one : in_use) {
        std::vector<const CertificateInUse*>& known = told[one.use];
        if (known.empty() || is_authority(one.use))
            known.push_back(&one);
        else if (one.ends < known.front()->ends)
            known.front() = &one;
    }
    for (const auto& [use, certificates] : told)
        for (const CertificateInUse* one : certificates)
            logger_.info("certificate_in_use use={} ends={} subject={}", to_text(use),
                         date_text(one->ends, now), log_value(one->subject));
}

void CertificateWatch::warn(const std::vector<CertificateInUse>& in_use,
                            std::chrono::sys_seconds now) {
    const auto today = std::chrono::floor<std::chrono::days>(now);
    for (const CertificateInUse& one : in_use) {
        if (one.ends - now >= certificate_ends_soon) continue;
        const bool has_ended = one.ends <= now;
        const Warning warning{.day = today, .has_ended = has_ended};
        const std::string key = std::string(to_text(one.use)) + " " + one.serial;
        if (std::exchange(warned_[key], warning) == warning) continue;
        logger_.log(has_ended ? spdlog::level::err : spdlog::level::warn,
                    "{} use={} ends={} subject={}",
                    has_ended ? "certificate_ended" : "certificate_ends_soon", to_text(one.use),
                    date_text(one.ends, now), log_value(one.subject));
    }
}

}}  // namespace keyledger::replication

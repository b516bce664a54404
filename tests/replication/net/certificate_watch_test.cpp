#include "replication/net/certificate_watch.hpp"

#include "replication/net/tls_files.hpp"
#include "tests/support/net/certificates.hpp"

#include <catch2/catch.hpp>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/spdlog.h>

#include <string>
#include <vector>

namespace keyledger { namespace {

using std::chrono::days;
using std::chrono::sys_days;
using std::chrono::sys_seconds;

// What the log says, without times.
struct WatchLog {
    std::shared_ptr<spdlog::sinks::ringbuffer_sink_mt> lines =
        std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(64);
    spdlog::logger logger{"watch", lines};

    WatchLog() { logger.set_pattern("%l %v"); }

    std::vector<std::string> take() {
        std::vector<std::string> said = lines->last_formatted();
        lines = std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(64);
        logger.sinks() = {lines};
        logger.set_pattern("%l %v");
        for (std::string& line : said) line.pop_back();
        return said;
    }
};

const sys_seconds ends = sys_days(std::chrono::year(2027) / 1 / 31);

TEST_CASE("a certificate is warned of once a day in its last 30 days, and when it has ended") {
    WatchLog log;
    CertificateWatch watch(log.logger);
    const std::vector<CertificateInUse> in_use{
        {CertificateUse::peer, "CN=node 1", "0A", {}, ends},
        {CertificateUse::peer_authority, "CN=us", "01", {}, ends + days(3650)}};
    watch.warn(in_use, ends - days(31));
    CHECK(log.take().empty());
    const std::vector<std::string> warning{
        "warning certificate_ends_soon use=peer ends=2027-01-31 subject=\"CN=node 1\""};
    watch.warn(in_use, ends - days(29));
    CHECK(log.take() == warning);
    watch.warn(in_use, ends - days(29) + std::chrono::hours(1));
    CHECK(log.take().empty());
    watch.warn(in_use, ends - days(28));
    CHECK(log.take() == warning);
    watch.warn(in_use, ends);
    CHECK(log.take() ==
          std::vector<std::string>{
              "error certificate_ended use=peer ends=2027-01-31T00:00:00Z subject=\"CN=node 1\""});
}

TEST_CASE("the end of a certificate is told though it was warned of on the same day") {
    WatchLog log;
    CertificateWatch watch(log.logger);
    const sys_seconds noon = ends + std::chrono::hours(12);
    const std::vector<CertificateInUse> in_use{{CertificateUse::api, "CN=api", "0A", {}, noon}};
    watch.warn(in_use, noon - std::chrono::hours(1));
    CHECK(log.take().size() == 1);
    watch.warn(in_use, noon);
    CHECK(log.take() ==
          std::vector<std::string>{
              "error certificate_ended use=api ends=2027-01-31T12:00:00Z subject=\"CN=api\""});
    watch.warn(in_use, noon + std::chrono::seconds(1));
    CHECK(log.take().empty());
}

TEST_CASE("what is in use is a line for each CA, and one for each chain") {
    WatchLog log;
    CertificateWatch watch(log.logger);
    watch.say_in_use({{CertificateUse::peer_authority, "CN=new", "02", {}, ends + days(1)},
                      {CertificateUse::peer_authority, "CN=old", "01", {}, ends},
                      {CertificateUse::api, "CN=intermediate", "04", {}, ends + days(1)},
                      {CertificateUse::api, "CN=api", "03", {}, ends}},
                     ends - days(60));
    CHECK(log.take() ==
          std::vector<std::string>{
              "info certificate_in_use use=api ends=2027-01-31 subject=\"CN=api\"",
              "info certificate_in_use use=peer_authority ends=2027-02-01 subject=\"CN=new\"",
              "info certificate_in_use use=peer_authority ends=2027-01-31 subject=\"CN=old\""});
}

TEST_CASE("a certificate is described as people know it") {
    const TemporaryDirectory directory;
    TestAuthority authority(directory, "us");
    const CertificateFile read = read_certificates(authority.issue("node-1").certificate);
    const CertificateInUse found = describe(*read.certificates.front(), CertificateUse::api);
    CHECK(found.subject == "CN=node-1");
    CHECK(found.serial == "02");
    CHECK(found.ends - found.begins == std::chrono::hours(2));
}

}}  // namespace keyledger

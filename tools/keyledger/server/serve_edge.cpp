#include "tools/keyledger/server/serve_edge.hpp"

#include "ledger/log/file_owner.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/server/running_edge.hpp"
#include "tools/keyledger/server/serve_process.hpp"

#include <spdlog/spdlog.h>

#include <filesystem>

namespace keyledger { inline namespace tools {
namespace {

Result<void, std::string> prepare_edge_directory(const std::string& data) {
    std::error_code ignored;
    if (std::filesystem::exists(data, ignored) && !std::filesystem::is_directory(data, ignored))
        return data + " is not a directory";
    if (auto why = why_no_access(data, Access::write)) return *why;
    if (holds_ledger(data) || why_inside_ledger(data))
        return data + " contains a ledger; a light edge needs a directory of its own";
    if (const auto fault = make_private_directory(data)) return fault->what;
    return {};
}

Result<void, Failure> run_edge(const Settings& settings, spdlog::logger& logger) {
    EdgeSettings edge{.trust = {settings.trusted_networks, settings.trusted_proxies},
                      .detail = settings.usage.detail,
                      .reports = {.interval = settings.usage.report_interval,
                                  .spool_bytes_max = settings.usage.spool_bytes_max}};
    for (const std::string& text : settings.upstream.urls)
        edge.urls.push_back(parse_api_url(text).value());
    auto peppers = read_pepper_file(settings);
    if (!peppers) return Failure{peppers.error(), ExitCode::configuration};
    edge.peppers = std::move(*peppers);
    if (const auto prepared = prepare_edge_directory(settings.data); !prepared)
        return Failure{prepared.error(), ExitCode::configuration};
    const DirectoryLock lock(settings.data);
    if (!lock.is_held())
        return Failure{settings.data + " is in use; each edge needs a directory of its own"};

    RunningEdge running(settings, std::move(edge), logger);
    TRY(running.begin());
    Result<void, Failure> outcome;
    wait_for_stop({.certificates = [&] { return running.certificates(); },
                   .reload = [&] { return running.reload_files(); },
                   .keep_up =
                       [&] {
                           outcome = running.keep_up();
                           return outcome.has_value();
                       }},
                  logger);
    if (outcome && running.announce_end()) linger(settings, logger);
    return outcome;
}

}  // namespace

ExitCode serve_edge(const Settings& settings, spdlog::logger& logger) {
    if (const auto served = run_edge(settings, logger); !served) {
        logger.critical("not_serving what=\"{}\"", served.error().what);
        return served.error().exit_code;
    }
    logger.info("stopped");
    return ExitCode::success;
}

}}  // namespace keyledger::tools

#include "tools/keyledger/program/hosted_commands.hpp"

#include "http/text/wording.hpp"
#include "tools/keyledger/api/api_host.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/import/keys_import.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {
namespace {

int status_of_hosted(const ApiHost& host, ExitCode code) {
    if (code == ExitCode::success) return 200;
    for (const int status : {400, 401, 429, 500})
        if (host.refusal == status) return status;
    switch (code) {
        case ExitCode::usage:
            return 400;
        case ExitCode::not_authorised:
            return 403;
        case ExitCode::not_found:
            return 404;
        case ExitCode::conflict:
            return 409;
        case ExitCode::unavailable:
            return 503;
        default:
            // The remaining errors of an import are those of its file.
            return host.order.kind == JobOrder::Kind::import ? 400 : 500;
    }
}

JobEnd end_of_hosted(const ApiHost& host, ExitCode code) {
    return {status_of_hosted(host, code), joined(host.problems, "\n")};
}

JobEnd run_hosted_import(Api& api, ApiHost& host) {
    if (!host.order.file) return {400, "`file` must be Base64."};
    host.input = *host.order.file;
    const ExitCode code = import_keys(api);
    // A dry run that finds a problem in the file has done what was asked.
    const bool is_rehearsed = host.result.find("columns") != nullptr;
    if (code != ExitCode::success && !is_rehearsed) return end_of_hosted(host, code);
    add_member(host.result, "problems", json_array(host.problems));
    add_member(host.result, "notices", json_array(host.notices));
    host.link.write(to_json(host.result));
    return {};
}

}  // namespace

JobEnd run_hosted_command(const JobOrder& order, JobLink& link) {
    const bool is_import = order.kind == JobOrder::Kind::import;
    const CommandLine line{
        .command = find_command(commands_table(), is_import ? "keys import" : "audit report"),
        .settings = {},
        .flags = order.flags,
        .arguments = order.arguments};
    ApiHost host{.order = order, .link = link};
    Api api(line, {}, &host);
    return is_import ? run_hosted_import(api, host) : end_of_hosted(host, write_reports(api));
}

}}  // namespace keyledger::tools

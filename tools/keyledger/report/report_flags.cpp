#include "tools/keyledger/report/report_flags.hpp"

#include "http/text/wording.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/proof/signed_note.hpp"
#include "tools/keyledger/api/own_key.hpp"

#include <utility>

namespace keyledger { inline namespace tools {

ReportOptions read_report_flags(const CommandLine& line) {
    const auto keys = line.values("key"), witnesses = line.values("witness");
    ReportOptions options{.workspace = line.value("workspace"),
                          .as_of = line.value("as-of"),
                          .since = line.value("since"),
                          .until = line.value("until"),
                          .unused_since = line.value("unused-since"),
                          .rotated_before = line.value("rotated-before"),
                          .actor = line.value("actor"),
                          .address = line.value("address"),
                          .only_refused = line.has("refused"),
                          .keys = {keys.begin(), keys.end()},
                          .witnesses = {witnesses.begin(), witnesses.end()},
                          .allows_several = line.has("to"),
                          .allows_temporary_file = true};
    if (line.has("scope")) options.scopes = listed(joined(line.flags.at("scope"), ","));
    if (const auto file = line.value("checkpoint")) {
        FileBytes read = read_regular_file(*file, note_bytes_max);
        options.checkpoint = {*file, std::move(read.bytes)};
        if (!read.status) options.checkpoint->note = call_failure(read.status.error().what);
    }
    return options;
}

Result<ReportCaller, ExitCode> ask_report_caller(Api& api) {
    HttpCall call = api.call("GET", "/v1/me");
    HttpAnswer answer = api.ask(call);
    // The node may merely lag behind that event. Earlier ones need no leader.
    const auto asked = decimal_number(api.line().value("as-of").value_or(""));
    if (answer.status == 200 && asked > decimal_number(answer.header("X-Ledger-Seq")) &&
        !past_unix_time(*asked, Timestamp::max())) {
        call.headers.push_back({"X-Ledger-At-Least", "latest"});
        answer = api.ask(call);
    }
    const OwnKey me = TRY(read_own_key(api, answer));
    const auto newest = decimal_number(answer.header("X-Ledger-Seq"));
    const auto date = answer.date();
    if (!newest || !date)
        return api.fail("the server's response lacks the header X-Ledger-Seq or Date",
                        ExitCode::error);
    const ServerUrl& url = api.client().url();
    const bool is_socket = url.scheme == UrlScheme::unix_socket;
    return ReportCaller{.id = me.id,
                        .bound_workspace = me.bound_to,
                        .server = is_socket ? "unix:" + url.path : base_url(url),
                        .newest = *newest,
                        .now = *date};
}

}}  // namespace keyledger::tools

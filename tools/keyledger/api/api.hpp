#pragma once
// What the commands that ask a server share: where it is and who asks, the answer and its form, and
// what is said when there is none.

#include "http/calls/api_calls.hpp"
#include "http/client/http_client.hpp"
#include "http/text/json_view.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/api/request_body.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/credentials/credential.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

// Where calls go and whose they are, from flags and environment.
struct ApiAccess {
    ServerUrl url;
    std::string authority;  // a PEM file; empty: the system's
    Credential credential;
};
Result<ApiAccess, Failure> api_access(const CommandLine& line);

// One command's talk with the server. Lives on one thread; `line` outlives it.
class Api final : public ApiCalls {
public:
    Api(const CommandLine& line, ApiAccess access);
    // For a ledger that this process has open: `local` answers the calls, instead of a server.
    using AnswerLocally = std::function<HttpAnswer(const HttpCall&)>;
    Api(const CommandLine& line, AnswerLocally local);

    const CommandLine& line() const { return line_; }
    HttpClient& client() { return client_; }
    const Credential& credential() const { return credential_; }
    bool prints_curl() const { return line_.has("curl"); }
    OutputFormat one_format() const { return format(OutputFormat::json); }
    OutputFormat list_format() const { return format(OutputFormat::ndjson); }

    // A call with the headers that --idempotency-key and --if-match ask for. Its credential is
    // added when it is sent, and stands in no HttpCall.
    HttpCall call(std::string method, std::string target, std::string body = {}) const;

    HttpCall get_call(std::string target) const override { return call("GET", std::move(target)); }
    void pause(std::chrono::milliseconds length) override { client_.pause(length); }
    void interrupt() override { client_.interrupt(); }
    HttpAnswer stream(const HttpCall& call, const HttpClient::Take& take);

    // Prints the equal call of curl. What stands before a pipe makes its body.
    ExitCode print_curl(const HttpCall& call, std::string_view before_pipe = {}) const;
    ExitCode print_curl_stream(const HttpCall& call) const;

    // object_in, which also says its failure.
    Result<JsonValue, ExitCode> understand(const HttpAnswer& answer, Promised promised,
                                           const PlaceNames& names = {},
                                           const TakeItem& take = {}) const;
    // The objects in `items` of what was understood; null, with that said, if it is no list of
    // them.
    const std::vector<JsonValue>* items_of(const JsonValue& page) const;

    // Shows what came of one call: a table by `details`, else as JSON.
    using Details = std::function<std::string(const JsonValue&)>;
    ExitCode show(const HttpCall& call, Promised promised, const Details& details = {});
    ExitCode show(const JsonValue& value, const Details& details = {}) const;

    // Follows nextCursor to the end, or until `take`, which gets each page's items, says what to
    // end with. One that comes again is an error: it would never end. Each page is asked for
    // patiently.
    using TakePage = std::function<std::optional<ExitCode>(const std::vector<JsonValue>& items)>;
    ExitCode pages(const std::string& path, const Parameters& parameters, const TakePage& take);
    // Faster for long lists: `take` gets each item while its page is being parsed and the next page
    // is requested. So it must not make calls, and may stop the list only to end the command.
    using TakeOne = std::function<std::optional<ExitCode>(const JsonValue& item)>;
    ExitCode each_item(const std::string& path, const Parameters& parameters, const TakeOne& take);

    static constexpr std::uint64_t no_limit = UINT64_MAX;
    // Shows the items of all pages, or as many as --limit says. `seen` gets each of them too.
    // `has_enough` is asked after each page, and may end the list early if no other call follows.
    ExitCode list(const std::string& path, const Parameters& parameters,
                  std::span<const Column> columns, const TakeItem& seen = {},
                  const TakeItem& on_members = {}, std::uint64_t default_limit = no_limit,
                  const std::function<bool()>& has_enough = {});

    // Says what went wrong on standard error, and what the program ends with. Where `names` says
    // nothing else, a fault of what a flag gave is named by the flag.
    ExitCode fail(const HttpAnswer& answer, const PlaceNames& names = {}) const;
    ExitCode fail(const std::string& problem, ExitCode exit_code) const;
    ExitCode fail(const CallFailure& failure) const;
    ExitCode conclude(const Called<>& result) const;
    // Says something that is no failure.
    void note(const std::string& line) const;

private:
    HttpAnswer send(const HttpCall& call) override {
        return local_ ? local_(call) : credential_.send(client_, call);
    }
    void warn(const std::string& warning) const override { fail(warning, ExitCode::success); }
    CallFailure explain(const HttpAnswer& answer, const PlaceNames& names) const override;
    ExitCode walk_pages(const std::string& path, const Parameters& parameters,
                        const TakeItem& take_item, const TakePage& take_page);
    OutputFormat format(OutputFormat elsewhere) const;
    CurlCall curl_call(const HttpCall& call) const;

    const CommandLine& line_;
    std::string authority_;
    Credential credential_;
    HttpClient client_;
    AnswerLocally local_;
};

// The values of flags as parameters of a query, each under its API name; those that are not given
// are left out.
Parameters parameters_of(const CommandLine& line,
                         std::initializer_list<std::pair<const char*, const char*>> flags);

// Asks the question where nobody said --yes, before the command does `action` ("remove"). Nothing
// if it may go on; else what the program ends with.
std::optional<ExitCode> refused_by_person(Api& api, const std::string& action,
                                          const std::string& question);

// Opens the talk and runs the command; a wrong flag ends it before.
ExitCode with_api(const CommandLine& line, ExitCode (*command)(Api&));

// Adapts a command that calls the server to CommandRow::run.
template <ExitCode (*Run)(Api&)>
ExitCode via_api(const CommandLine& line) {
    return with_api(line, Run);
}

}}  // namespace keyledger::tools

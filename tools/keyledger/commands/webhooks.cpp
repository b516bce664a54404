// `keyledger webhooks ...`: where the server sends notices about keys.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/webhook.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/deletion.hpp"
#include "tools/keyledger/commands/new_secret.hpp"
#include "tools/keyledger/commands/webhook_headers.hpp"
#include "tools/keyledger/commands/webhook_text.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr const char* webhooks_path = "/v1/webhooks";
const Promised webhook_members{"id", "url", "state"};

std::string webhook_path(const Api& api) {
    return std::string(webhooks_path) + "/" + url_encoded(api.line().arguments.front());
}

// Adds the headers, and the URL of --to or --to-file. They are never repeated in a message.
Result<void, ExitCode> add_receiver(const Api& api, RequestBody& body) {
    if (const auto added = add_webhook_headers(api, body); !added)
        return api.fail(added.error(), ExitCode::usage);
    const std::optional<std::string> file = api.line().value("to-file");
    std::optional<std::string> url = api.line().value("to");
    if (url && file) return api.fail("--to and --to-file exclude each other", ExitCode::usage);
    if (file && api.prints_curl()) {
        body.set("url", json_text(std::string(webhook_url_placeholder)));
        return {};
    }
    if (file) {
        FileText read = read_token_file(*file);
        if (!read.problem.empty())
            return api.fail("--to-file: can't be read: " + read.problem, ExitCode::error);
        url = std::move(read.text);
    }
    if (!url) return {};
    const std::string flag = file ? "--to-file" : "--to";
    if (url->empty()) return api.fail(flag + ": is empty", ExitCode::usage);
    if (!is_utf8(*url)) return api.fail(flag + ": is not UTF-8", ExitCode::usage);
    // The server takes a bare origin for the shortened URL that it showed, and changes nothing.
    if (origin_of_url(*url) == *url) *url += '/';
    body.set("url", json_text(std::move(*url)));
    return {};
}

void add_notice_types(const Api& api, RequestBody& body) {
    // Repeated lists are joined, and a last `--types all` replaces the earlier ones.
    const std::string types = api.line().value("types").value_or("");
    if (types == "all" || types.ends_with(",all"))
        body.set("types", JsonValue{});
    else
        body.words("types", "types");
}

Result<void, ExitCode> add_after(Api& api, RequestBody& body) {
    const std::optional<std::string> after = api.line().value("after");
    if (after == "") return api.fail("--after: is not a whole number", ExitCode::usage);
    if (after != "now") {
        body.number("after", "after");
        return {};
    }
    // Asked of the leader, which knows the newest event.
    const HttpAnswer answer = api.ask({"GET", webhook_path(api), {}, {}});
    if (answer.status != 200) return api.fail(answer);
    const std::string seq(answer.header("X-Ledger-Seq"));
    if (seq.empty() || seq.find_first_not_of("0123456789") != std::string::npos)
        return api.fail("the server's response does not name its newest event", ExitCode::error);
    body.set("after", json_number(seq));
    return {};
}

std::string webhook_and_secret(const JsonValue& webhook) {
    return webhook_text(webhook) + "\n" + text_at(webhook, "secret") +
           "\n\nThis is the signing secret. Give it to the receiver now: it can't be shown again.\n"
           "Then try it: keyledger webhooks test " +
           cell_text(webhook.find("id")) + "\n";
}

}  // namespace

ExitCode create_webhook(Api& api) {
    const CommandLine& line = api.line();
    if (!line.has("to") && !line.has("to-file")) {
        return api.fail("--to or --to-file is missing; see `keyledger help webhooks create`",
                        ExitCode::usage);
    }
    RequestBody body(line);
    TRY(add_receiver(api, body));
    body.text("workspace", "workspace");
    body.text("name", "name");
    add_notice_types(api, body);
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", webhooks_path, body.text());
    return show_new_secret(api, call, SecretOf::webhook, SecretChange::created, webhook_and_secret);
}

ExitCode list_webhooks(Api& api) {
    const HttpCall call = api.call("GET", webhooks_path);
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue list = TRY(api.understand(api.ask(call), {"items"}));
    const std::vector<JsonValue>* const items = api.items_of(list);
    if (!items) return ExitCode::error;
    const bool is_table = api.list_format() == OutputFormat::table;
    if (items->empty() && is_table && is_terminal(STDERR_FILENO)) print_error("none");
    ItemStream stream(api.list_format(), webhook_columns());
    return stream.show(*items) && stream.end() ? ExitCode::success : ExitCode::error;
}

ExitCode show_webhook(Api& api) {
    return api.show(api.call("GET", webhook_path(api)), webhook_members, webhook_text);
}

ExitCode change_webhook(Api& api) {
    RequestBody body(api.line());
    TRY(add_receiver(api, body));
    body.text("name", "name");
    add_notice_types(api, body);
    TRY(add_after(api, body));
    const bool has_change = !body.is_empty();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    if (!has_change) {
        return api.fail("nothing to change; see `keyledger help webhooks update`", ExitCode::usage);
    }
    return api.show(api.call("PATCH", webhook_path(api), body.text()), webhook_members,
                    webhook_text);
}

ExitCode rotate_webhook(Api& api) {
    RequestBody body(api.line());
    body.text("grace", "grace");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", webhook_path(api) + ":rotate", body.text());
    return show_new_secret(api, call, SecretOf::webhook, SecretChange::rotated, webhook_and_secret);
}

ExitCode remove_webhook(Api& api) {
    const std::string& id = api.line().arguments.front();
    const std::string question =
        "Remove webhook " + id + "? Its secret is lost, and waiting notices are not sent.";
    return delete_after_asking(api, webhooks_path, id, question);
}

ExitCode test_webhook(Api& api) {
    const HttpCall call = api.call("POST", webhook_path(api) + ":test");
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue attempt = TRY(api.understand(api.ask(call), {"delivered", "error"}));
    const ExitCode shown =
        api.show(attempt, [](const JsonValue& value) { return attempt_text(value) + "\n"; });
    if (attempt.find("delivered")->truth) return shown;
    const DeliveryFault fault = delivery_fault(attempt);
    api.fail(fault.what + " (" + cell_text(attempt.find("error")) + ")", ExitCode::error);
    return api.fail(fault.advice, ExitCode::error);
}

}}  // namespace keyledger::tools

#include "tools/keyledger/commands/new_secret.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/cli/command_output.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

// This is also the name of its member in the response.
std::string secret_word(SecretOf holder) {
    return holder == SecretOf::webhook ? "secret" : "token";
}

std::string rotation_command(SecretOf holder) {
    if (holder == SecretOf::key) return "keyledger keys rotate";
    return holder == SecretOf::webhook ? "keyledger webhooks rotate"
                                       : "keyledger edge-groups rotate";
}

// This is the server's time of the change; the local clock may differ.
std::optional<Timestamp> newest_token_time(const JsonValue& key) {
    const std::vector<JsonValue>& secrets = items_at(key, "secrets");
    return secrets.empty() ? std::nullopt : time_at(secrets.back(), "createdAt");
}

// Returns nothing if the rotation has ended the old secret at once.
std::optional<Timestamp> end_of_grace(const JsonValue& record, SecretOf holder) {
    if (holder == SecretOf::webhook) return time_at(record, "olderSecretValidUntil");
    std::optional<Timestamp> end;
    if (holder == SecretOf::edge_group) {
        if (const JsonValue* older = record.find("olderToken")) end = time_at(*older, "validUntil");
        return end > time_at(record, "changedAt") ? end : std::nullopt;
    }
    for (const JsonValue& secret : items_at(record, "secrets"))
        end = std::max(end, time_at(secret, "validUntil"));
    if (const auto expiry = time_at(record, "expiresAt")) end = std::min(end, expiry);
    return end > newest_token_time(record) ? end : std::nullopt;
}

std::string lost_secret_advice(const Api& api, const JsonValue& response, SecretOf holder,
                               SecretChange change) {
    const JsonValue& record = holder == SecretOf::key ? *response.find("key") : response;
    const std::string id = cell_text(record.find("id"));
    const bool is_rotation = change == SecretChange::rotated;
    const auto end = end_of_grace(record, holder);
    std::string text = id + (is_rotation ? " was rotated" : " was created");
    if (is_rotation) {
        text += ", and its old " + secret_word(holder) +
                (end ? " ends at " + to_rfc3339(*end) : " no longer works");
    }
    text += ". For a new " + secret_word(holder) + ", run `" + rotation_command(holder) + " " + id;
    if (const auto grace = api.line().value("grace"); end && grace) text += " --grace " + *grace;
    text += end && holder == SecretOf::edge_group ? " --end current`" : "`";
    if (is_rotation && !end && holder == SecretOf::key &&
        text_at(record, "workspace") == "system") {
        text +=
            ". If it was your own key, use another administrator key, or stop the server and run "
            "`keyledger init --recover`";
    }
    return text;
}

}  // namespace

ExitCode show_new_secret(Api& api, const HttpCall& call, SecretOf holder, SecretChange change,
                         const Api::Details& details, const TakeItem& after_showing) {
    if (api.prints_curl()) return api.print_curl(call);
    const std::string word = secret_word(holder);
    const bool is_key = holder == SecretOf::key;
    const HttpAnswer answer = api.ask(call);
    const auto response = api.understand(answer, {is_key ? "key" : "id", word});
    if (!response) {
        if (change == SecretChange::created || answer.status / 100 == 4) return response.error();
        return api.fail("if the rotation was made all the same, the new " + word +
                            " is lost, and the old one may no longer work; rotate again",
                        response.error());
    }
    const auto advise = [&](const std::string& problem, ExitCode code) {
        return api.fail(problem + ": " + lost_secret_advice(api, *response, holder, change), code);
    };
    const bool is_quiet = api.line().has("quiet");
    if (response->find(word)->kind == JsonKind::null && holder != SecretOf::webhook) {
        const std::string repeated =
            "this Idempotency-Key was already used, and the token can't be shown again";
        if (!is_key) return advise(repeated, ExitCode::error);
        if (is_quiet) return advise(repeated, ExitCode::conflict);
        advise("warning: " + repeated, ExitCode::success);
        return api.show(*response, details);
    }
    // It goes from here into files, variables and terminals, so nothing else may pass for one.
    const std::string secret = text_at(*response, word);
    if (secret.empty() || !may_be_token(secret))
        return advise("the server's response does not contain a valid " + word, ExitCode::error);
    const ExitCode shown = is_quiet ? show(secret + "\n") : api.show(*response, details);
    if (shown != ExitCode::success) report_unwritten_secret(api, *response, holder, change);
    if (is_key) warn_of_denied_token(api, *response->find("key"), change);
    if (shown == ExitCode::success && after_showing) after_showing(*response);
    return shown;
}

ExitCode report_unwritten_secret(const Api& api, const JsonValue& response, SecretOf holder,
                                 SecretChange change) {
    return api.fail("the new " + secret_word(holder) + " could not be written, and is lost: " +
                        lost_secret_advice(api, response, holder, change),
                    ExitCode::error);
}

void warn_of_denied_token(const Api& api, const JsonValue& key, SecretChange change) {
    const auto warn = [&api](const std::string& cause, const std::string& command) {
        api.fail("warning: the new token doesn't work, because " + cause +
                     "; to make it work, run `keyledger " + command + "`",
                 ExitCode::success);
    };
    const std::string id = cell_text(key.find("id"));
    const std::string status = text_at(key, "status");
    const auto expiry = time_at(key, "expiresAt");
    if (expiry && (status == "expired" || expiry <= newest_token_time(key))) {
        warn("the key expired at " + to_rfc3339(*expiry),
             "keys update " + id + " --expires-at TIME");
    }
    if (status == "suspended") warn("the key is suspended", "keys resume " + id);
    // Whoever creates a key with a later start has asked for just that.
    if (status == "pending" && change == SecretChange::rotated) {
        warn("the key is not valid before " + text_at(key, "notBefore"),
             "keys update " + id + " --not-before none");
    }
    if (time_at(key, "accountSuspendedAt")) {
        warn("the key's customer or account is suspended",
             "accounts resume " + cell_text(key.find("account")));
    }
    if (time_at(key, "accountExpiredAt")) {
        warn("the key's customer expired at " + text_at(key, "accountExpiredAt"),
             "customers update OWNER --workspace " + text_at(key, "workspace") +
                 " --expires-at TIME");
    }
}

}}  // namespace keyledger::tools

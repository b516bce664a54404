// `keyledger keys create --like`: a revoked key never works again, and its owner needs one like it.

#include "http/text/key_members.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/new_keys.hpp"
#include "tools/keyledger/commands/new_secret.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <list>
#include <set>

namespace keyledger { inline namespace tools {

namespace {

// What is so at the moment, and no setting.
constexpr std::array<std::string_view, 3> quota_state{"remaining", "resetsAt", "credits"};

constexpr const char* end_has_passed = " got no new key: it has expired, so use --expires-at";
constexpr const char* is_an_account = " got no new key: it is an account, so use --account";
constexpr const char* is_not_suspended =
    " is active, but the old key was suspended: use `keyledger keys suspend`";

constexpr Column made_columns[] = {
    {"LIKE", "like"},       {"ID", "key.id"},     {"TOKEN", "token"},
    {"OWNER", "key.owner"}, {"NAME", "key.name"},
};

JsonValue settings_of(const JsonValue& key) {
    // --curl shows the members in this order.
    static const auto copied_members = with_other_fields(
        {"name", "environment", "scopes", "owner", "resource", "metadata", "notBefore"});
    JsonValue settings = json_object();
    for (const std::string_view name : copied_members) {
        const JsonValue* const member = key.find(name);
        if (!member || member->kind == JsonKind::null) continue;
        JsonValue copy = *member;
        if (name == "quota")
            std::erase_if(copy.items, [](const JsonValue& item) {
                return std::ranges::find(quota_state, item.name) != quota_state.end();
            });
        settings.items.push_back(std::move(copy));
    }
    return settings;
}

// A new key must not be born ended.
bool has_passed_end(const CommandLine& line, const JsonValue& key) {
    const auto end = time_at(key, "expiresAt");
    return end && *end <= system_clock().now() && !line.has("expires-at");
}

// Whether a new key can be modeled on this one. The error follows the key's ID.
Result<void, std::string> check_copyable(const CommandLine& line, const JsonValue& key) {
    if (text_at(key, "origin") == "account") return is_an_account;
    if (has_passed_end(line, key)) return end_has_passed;
    return {};
}

// Credits were paid for, so they must neither be duplicated nor be left behind unnoticed.
void mention_credits(const Api& api, const JsonValue& key) {
    const JsonValue* const quota = limit_in_force(key, "quota");
    const std::uint64_t credits = quota ? number_at(*quota, "credits").value_or(0) : 0;
    if (credits == 0) return;
    api.fail(text_at(key, "id") + " has " + counted(credits, "credit", "credits") +
                 " that the new key doesn't get; use `keyledger keys credit` to add them",
             ExitCode::success);
}

Result<HttpCall, std::string> call_for(const Api& api, const JsonValue& key) {
    RequestBody body(api.line());
    body.start_from(settings_of(key));
    add_new_key_flags(body);
    if (!body.problem().empty()) return body.problem();
    const std::string workspace = api.line().value("workspace").value_or(text_at(key, "workspace"));
    return api.call("POST", "/v1/workspaces/" + url_encoded(workspace) + "/keys", body.text());
}

HttpCall call_to_read(const Api& api, const std::string& id, Parameters parameters = {}) {
    for (auto& as_of : parameters_of(api.line(), {{"as-of", "asOf"}}))
        parameters.push_back(std::move(as_of));
    HttpCall call;
    call.target = "/v1/keys/" + url_encoded(id) + query_text(parameters);
    return call;
}

// An expiry that came from the workspace's maximum is no setting: the new key gets today's.
Result<JsonValue, ExitCode> without_renewed_expiry(Api& api, JsonValue key) {
    const std::string workspace = text_at(key, "workspace");
    if (!time_at(key, "expiresAt") || api.line().has("expires-at") ||
        api.line().value("workspace").value_or(workspace) != workspace)
        return key;
    const HttpAnswer answer =
        api.ask_patiently(call_to_read(api, text_at(key, "id"), {{"renewal", "true"}}));
    if (answer.status == 400) return key;  // the server is older, and can't tell
    const JsonValue told = TRY(api.understand(answer, {"id"}));
    if (true_at(told, "expiryRenews"))
        std::erase_if(key.items, [](const JsonValue& one) { return one.name == "expiresAt"; });
    return key;
}

Result<JsonValue, ExitCode> read_key(Api& api, const std::string& id) {
    const HttpAnswer answer = api.ask_patiently(call_to_read(api, id));
    JsonValue key = TRY(api.understand(answer, {"id", "workspace", "scopes"}));
    return without_renewed_expiry(api, std::move(key));
}

// Shows each new key at once: its token is told this once.
class NewKeys {
public:
    explicit NewKeys(Api& api) : api_(api), items_(api.list_format(), made_columns) {}

    // The new key is suspended if `state` says so. False where the others must not be tried.
    enum class State : bool { active, suspended };
    bool make(const JsonValue& old_key, State state = State::active) {
        const std::string id = text_at(old_key, "id");
        if (const auto checked = check_copyable(api_.line(), old_key); !checked)
            return fail(id + checked.error(), ExitCode::conflict);
        auto prepared = call_for(api_, old_key);
        if (!prepared) return fail(prepared.error(), ExitCode::usage);
        HttpCall& call = *prepared;
        // One for each, since they differ.
        for (HttpHeader& header : call.headers)
            if (header.name == "Idempotency-Key") header.value += "-" + id;
        if (api_.prints_curl()) return api_.print_curl(call) == ExitCode::success;
        auto answer = api_.understand(api_.ask(call), {"key", "token"});
        if (!answer) {
            const bool is_known = answer.error() != ExitCode::unavailable;
            fail(id + (is_known ? " got no new key"
                                : " may have a new key whose token was lost: find and revoke it, "
                                  "then start again with this ID"),
                 answer.error());
            return is_known;
        }
        const JsonValue& token = *answer->find("token");
        if (token.kind != JsonKind::string)
            fail(id + " already got its new key, with the same Idempotency-Key",
                 ExitCode::conflict);
        JsonValue made = json_object();
        add_member(made, "like", json_text(id));
        if (state == State::suspended)
            suspend(*std::ranges::find(answer->items, "key", &JsonValue::name));
        for (JsonValue& member : answer->items) made.items.push_back(std::move(member));
        ++made_;
        mention_credits(api_, old_key);
        warn_of_denied_token(api_, *made.find("key"), SecretChange::created);
        if (show(made)) return true;
        worst_ = report_unwritten_secret(api_, made, SecretOf::key, SecretChange::created);
        return false;
    }

    // Completes a run that ended between creating and suspending `key`. Such a run showed no
    // token, so a key that was changed or used since is in somebody's hands.
    void finish_suspending(JsonValue key) {
        if (number_at(key, "revision") != 1U || api_.prints_curl()) return;
        if (time_at(key, "lastUsedAt")) {
            fail(text_at(key, "id") + is_not_suspended, ExitCode::conflict);
            return;
        }
        api_.note("suspending " + text_at(key, "id") + ", because the old key was suspended");
        suspend(key);
    }

    // A key without a new one; the program does not end with 0 then.
    bool fail(const std::string& what, ExitCode exit_code) {
        worst_ = api_.fail(what, exit_code);
        return exit_code != ExitCode::usage;
    }

    std::size_t made() const { return made_; }
    ExitCode end() {
        const bool is_shown =
            api_.prints_curl() || api_.line().has("quiet") || is_table() || items_.end();
        if (can_ask() && !api_.prints_curl())
            print_error(counted(made_, "key", "keys") + " created");
        return is_shown ? worst_ : ExitCode::error;
    }

private:
    // Before anybody has its token.
    void suspend(JsonValue& key) {
        const std::string id = text_at(key, "id");
        RequestBody body(api_.line());
        body.remarks();
        HttpCall call = api_.call("POST", "/v1/keys/" + id + ":suspend", body.text());
        for (HttpHeader& header : call.headers)
            if (header.name == "Idempotency-Key") header.value += "-suspend-" + id;
        auto answer = api_.understand(api_.ask(call), {"id"});
        if (!answer) {
            fail(id + is_not_suspended, answer.error());
            return;
        }
        answer->name = "key";
        key = std::move(*answer);
    }

    bool is_table() const { return api_.list_format() == OutputFormat::table; }

    bool show(const JsonValue& made) {
        if (api_.line().has("quiet")) return print_all(text_at(made, "token") + "\n");
        if (!is_table()) return items_.show({made});
        // Ids are of one length, so that lines printed apart are in columns all the same.
        Table table{made_ == 1 ? titles_of(made_columns) : TableRow{},
                    {row_of(made, made_columns)}};
        return print_all(table_text(table, 0));
    }

    Api& api_;
    ItemStream items_;
    std::size_t made_ = 0;
    ExitCode worst_ = ExitCode::success;
};

ExitCode create_for_ids(Api& api) {
    const ListedLines ids = read_lines(*api.line().value("like-ids-file"));
    if (!ids.problem.empty()) return api.fail(ids.problem, ExitCode::error);
    if (ids.lines.empty()) return api.fail("the file contains no key IDs", ExitCode::usage);
    NewKeys keys(api);
    for (const ListedLine& id : ids.lines) {
        const auto old_key = read_key(api, id.text);
        if (!old_key) {
            keys.fail("line " + std::to_string(id.number) + ": " + id.text + " got no new key",
                      old_key.error());
            if (old_key.error() == ExitCode::unavailable) break;
        } else if (!keys.make(*old_key)) {
            break;
        }
    }
    return keys.end();
}

// Whether `key` has the settings that `request` copies from `old_key`.
bool is_copy_of(const JsonValue& key, const JsonValue& old_key, const JsonValue& request) {
    constexpr std::array<std::string_view, 5> with_defaults{"expiresAt", "rateLimit", "quota",
                                                            "plan", "billingAnchor"};
    for (const char* const name : {"name", "environment", "owner"})
        if (text_at(key, name) != text_at(request, name)) return false;
    const JsonValue before = settings_of(old_key), after = settings_of(key);
    const auto agrees = [&](const JsonValue& member) {
        const auto in = [&](const JsonValue& settings) {
            const JsonValue* const value = settings.find(member.name);
            return value ? to_json(*value) : std::string();
        };
        return in(after) == in(before) || in(request) != in(before) ||
               (in(before).empty() && std::ranges::count(with_defaults, member.name) > 0);
    };
    return std::ranges::all_of(before.items, agrees) && std::ranges::all_of(after.items, agrees);
}

// Without the differences in spelling that the server removes.
std::set<std::string> comparable_items(const JsonValue& list) {
    std::set<std::string> items;
    for (const JsonValue& item : list.items) {
        std::string text = item.text;
        const bool is_ipv6 = text.find(':') != std::string::npos;
        if (list.name == "allowedIps" && text.find('/') == std::string::npos)
            text += is_ipv6 ? "/128" : "/32";
        if (list.name != "scopes")
            for (char& letter : text)
                letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
        items.insert(std::move(text));
    }
    return items;
}

// Whether `object`, which is a key or one of its limits, has the member `asked`.
bool has_asked_value(const JsonValue& object, const JsonValue& asked, Timestamp created) {
    static const JsonValue missing;
    const JsonValue* const found = object.find(asked.name);
    const JsonValue& value = found ? *found : missing;
    if (asked.kind == JsonKind::null) return value.text.empty() && value.items.empty();
    if (asked.kind == JsonKind::array) return comparable_items(asked) == comparable_items(value);
    if (asked.name == "quota" && !asked.find("window") && !text_at(value, "window").empty())
        return false;
    if (asked.name == "quota" || asked.name == "rateLimit")
        return std::ranges::all_of(asked.items, [&](const JsonValue& part) {
            return has_asked_value(value, part, created);
        });
    if (asked.name == "window" && parse_duration(asked.text))
        return parse_duration(asked.text) == parse_duration(value.text);
    const auto time = parse_time(asked.text, created, TimeRole::future);
    if (const auto stored = parse_rfc3339(value.text); time && stored) {
        // "30d" was counted from the request's arrival, shortly before the key was created.
        const bool is_relative = time != parse_time(asked.text, *time, TimeRole::future);
        return std::chrono::abs(*time - *stored) <= std::chrono::seconds(is_relative ? 30 : 0);
    }
    return to_json(asked) == to_json(value);
}

// Whether `key` has the settings that flags have changed in `request`.
bool follows_flags(const JsonValue& key, const JsonValue& old_key, const JsonValue& request) {
    const JsonValue copied = settings_of(old_key), wanted = settings_of(request);
    const Timestamp created = time_at(key, "createdAt").value_or(Timestamp{});
    return std::ranges::all_of(request.items, [&](const JsonValue& asked) {
        const JsonValue* const before = copied.find(asked.name);
        const bool is_changed =
            before ? to_json(*before) != to_json(asked) : wanted.find(asked.name) != nullptr;
        return !is_changed || has_asked_value(key, asked, created);
    });
}

// The owner's keys that may have replaced revoked ones. The ledger doesn't link a key to its model,
// so a replacement is a key that was created after the revocation, with the same settings.
class ReplacementKeys {
public:
    explicit ReplacementKeys(Api& api) : api_(api) {}

    ExitCode read(const std::string& path) {
        const CommandLine& line = api_.line();
        const std::string owner = line.value("owner").value_or(*line.value("like-owner"));
        Parameters filter{{"order", "oldest"}};
        if (!owner.empty()) filter.emplace_back("owner", owner);
        const auto keep = [&](const std::vector<JsonValue>& page) -> std::optional<ExitCode> {
            for (const JsonValue& key : page) {
                if (text_at(key, "status") == "revoked" || text_at(key, "owner") != owner) continue;
                JsonValue created = TRY(as_created(key));
                keys_.push_back({std::move(created), key});
            }
            return std::nullopt;
        };
        return api_.pages(path, filter, keep);
    }

    // Returns the replacement. It counts only once, since an owner's keys can be alike.
    std::optional<JsonValue> take(const JsonValue& old_key, std::optional<Timestamp> revoked) {
        const auto call = call_for(api_, old_key);
        const auto request = call ? parse_answer(call->body) : std::nullopt;
        if (!request) return std::nullopt;
        const auto is_copy = [&](const Candidate& key) {
            return time_at(key.created, "createdAt") > revoked &&
                   is_copy_of(key.created, old_key, *request);
        };
        const auto fits = [&](const Candidate& key) {
            return is_copy(key) && follows_flags(key.created, old_key, *request);
        };
        // Among keys that are alike, a suspended one must not take an active one's replacement.
        auto found = std::ranges::find_if(keys_, [&](const Candidate& key) {
            return fits(key) && text_at(key.current, "suspendedAt").empty() ==
                                    text_at(old_key, "suspendedAt").empty();
        });
        if (found == keys_.end()) found = std::ranges::find_if(keys_, fits);
        if (found == keys_.end()) {
            if (const auto other = std::ranges::find_if(keys_, is_copy); other != keys_.end())
                api_.note(text_at(other->current, "id") + " is like " + text_at(old_key, "id") +
                          ", but doesn't match these flags; revoke it if it was a mistake");
            return std::nullopt;
        }
        JsonValue key = std::move(found->current);
        keys_.erase(found);
        return key;
    }

private:
    struct Candidate {
        JsonValue created, current;
    };

    Result<JsonValue, ExitCode> as_created(const JsonValue& key) {
        if (number_at(key, "revision") == 1U) return key;
        HttpCall call;
        call.target = "/v1/keys/" + url_encoded(text_at(key, "id")) +
                      "?asOf=" + url_encoded(text_at(key, "createdAt"));
        return api_.understand(api_.ask_patiently(call), {"id"});
    }

    Api& api_;
    std::list<Candidate> keys_;
};

// Why a key of the owner gets no new one, and how many there are of each.
struct Skipped {
    std::size_t expired = 0;      // by then
    std::size_t not_revoked = 0;  // since
    std::size_t replaced = 0;
};

void tell_skipped(const Api& api, const Skipped& skipped) {
    if (skipped.expired > 0)
        api.fail(counted(skipped.expired, "key", "keys") + " had already expired: skipped",
                 ExitCode::success);
    if (skipped.not_revoked > 0)
        api.fail(counted(skipped.not_revoked, "key was", "keys were") +
                     " not revoked since, and skipped",
                 ExitCode::success);
}

// Of the keys that the owner had then: what still works needs no other one.
ExitCode create_for_owner(Api& api) {
    const CommandLine& line = api.line();
    if (!line.has("workspace") || !line.has("as-of"))
        return api.fail(
            "--like-owner needs --workspace, and --as-of: a moment before the keys were "
            "revoked",
            ExitCode::usage);
    const std::string path = "/v1/workspaces/" + url_encoded(*line.value("workspace")) + "/keys";
    ReplacementKeys replacements(api);
    if (const ExitCode read = replacements.read(path); read != ExitCode::success) return read;
    NewKeys keys(api);
    Skipped skipped;
    const auto take = [&](const std::vector<JsonValue>& page) -> std::optional<ExitCode> {
        for (const JsonValue& listed_key : page) {
            const std::string then = text_at(listed_key, "status");
            if (then == "revoked") continue;
            HttpCall call;
            call.target = "/v1/keys/" + url_encoded(text_at(listed_key, "id"));
            const JsonValue now = TRY(api.understand(api.ask_patiently(call), {"status"}));
            const bool is_revoked = text_at(now, "status") == "revoked";
            skipped.not_revoked += is_revoked ? 0 : 1;
            skipped.expired += is_revoked && then == "expired" ? 1 : 0;
            if (!is_revoked || then == "expired") continue;
            const JsonValue old_key = TRY(without_renewed_expiry(api, listed_key));
            const bool was_suspended = !text_at(old_key, "suspendedAt").empty();
            if (const auto key = replacements.take(old_key, time_at(now, "revokedAt"))) {
                const std::string what =
                    text_at(old_key, "id") + " already got its new key, " + text_at(*key, "id");
                // As with --like-ids-file, a repeated Idempotency-Key is a conflict.
                if (line.has("idempotency-key"))
                    keys.fail(what, ExitCode::conflict);
                else
                    api.note(what + "; rotate that one if its token is lost");
                if (was_suspended) keys.finish_suspending(*key);
                ++skipped.replaced;
                continue;
            }
            if (!keys.make(old_key, NewKeys::State{was_suspended})) return ExitCode::error;
        }
        return std::nullopt;
    };
    const ExitCode listed = api.pages(
        path, {{"owner", *line.value("like-owner")}, {"asOf", *line.value("as-of")}}, take);
    const ExitCode made = keys.end();
    if (listed != ExitCode::success) return made == ExitCode::success ? listed : made;
    tell_skipped(api, skipped);
    if (keys.made() + skipped.replaced == 0 && made == ExitCode::success && !api.prints_curl())
        return api.fail("this owner has no key that was valid then and is revoked now",
                        ExitCode::not_found);
    return made;
}

}  // namespace

ExitCode create_keys_like(Api& api) {
    const CommandLine& line = api.line();
    const int ways = (line.has("like") ? 1 : 0) + (line.has("like-ids-file") ? 1 : 0) +
                     (line.has("like-owner") ? 1 : 0);
    if (ways != 1)
        return api.fail("use only one of --like KEY, --like-ids-file FILE and --like-owner TEXT",
                        ExitCode::usage);
    if (line.has("file"))
        return api.fail("--file can't be combined with --like, --like-ids-file or --like-owner",
                        ExitCode::usage);
    if (line.has("like-ids-file")) return create_for_ids(api);
    if (line.has("like-owner")) return create_for_owner(api);
    const JsonValue old_key = TRY(read_key(api, *line.value("like")));
    if (const auto checked = check_copyable(line, old_key); !checked)
        return api.fail(*line.value("like") + checked.error(), ExitCode::conflict);
    const auto call = call_for(api, old_key);
    if (!call) return api.fail(call.error(), ExitCode::usage);
    const ExitCode shown = show_token(api, *call);
    if (shown == ExitCode::success) mention_credits(api, old_key);
    return shown;
}

}}  // namespace keyledger::tools

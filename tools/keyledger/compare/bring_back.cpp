#include "tools/keyledger/compare/bring_back.hpp"

#include "http/text/wording.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/export/value_json.hpp"
#include "tools/keyledger/compare/lost_units.hpp"
#include "tools/keyledger/compare/repairs.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// A mark is one of these, and the number of the copy's last change of a key.
constexpr const char* ledger_mark = "keys-compare-ledger-";
constexpr const char* feed_mark = "keys-compare-feed-";
// Follows the mark if somebody has the token, unlike that of a repeated rotation.
constexpr const char* brought_suffix = "-back";

std::uint64_t seq_in_mark(std::string_view id, std::string_view kind) {
    if (!id.starts_with(kind)) return 0;
    id.remove_prefix(kind.size());
    return decimal_number(std::string(id.substr(0, id.find('-')))).value_or(0);
}

std::uint64_t last_key_change(const LostChanges& lost, const SignedCopy& copy) {
    std::uint64_t last = 0;
    for (const auto& [id, key] : lost.keys) {
        // An edge may have kept restrictions that are newer than its saved feed.
        const bool is_in_feed = copy.is_of_edge && key.seq < copy.tables.next_seq();
        last = std::max(last, is_in_feed ? key.seq : key.changed_seq);
    }
    return last;
}

std::string digest_in_body(const Digest& digest) {
    return "sha256:" + to_hex(view_of(digest));
}

JsonValue settings_to_bring(const KeyState& key, std::uint32_t which) {
    return object_written_by([&](JsonWriter& writer) {
        write_settings(writer, key.settings, present_settings(key.settings) & which);
    });
}

// The body that creates a key or account.
JsonValue record_to_bring(const KeyState& key) {
    JsonValue body = settings_to_bring(key, ~managed_settings);
    if (key.settings.name.empty()) add_member(body, "name", json_text(to_text(key.id)));
    add_member(body, "environment", json_text(key.environment));
    return body;
}

class KeyBringer {
public:
    KeyBringer(Api& api, const LostChanges& lost, const SignedCopy& copy,
               const std::set<std::string>& wider, const CompareKey& compare)
        : api_(api),
          lost_(lost),
          copy_(copy),
          wider_(wider),
          compare_(compare),
          mark_(mark_of_copy(lost, copy)) {}

    BroughtBack run() {
        const ReadGuard reading = copy_.tables.read();
        done_.worst = read_erasures();
        if (done_.worst == ExitCode::success) done_.worst = read_marks();
        if (done_.worst != ExitCode::success) return done_;
        // Keys that are back already come first, because they show which accounts are.
        std::vector<KeyId> absent;
        for (const auto& [id, lost] : lost_.keys) {
            if (!copy_.is_of_edge && lost.created.empty() && lost.rotations.empty()) continue;
            if (api_.line().value("workspace").value_or(lost.workspace) != lost.workspace) continue;
            if (!goes_on(id, update(id, lost, absent))) return done_;
        }
        for (const KeyId& id : absent)
            if (!goes_on(to_text(id), create(state_there(id)))) break;
        api_.fail(counted(tokens_, "token", "tokens") + " brought back", ExitCode::success);
        if (has_created_)
            api_.fail(
                "repeat all erasures, offboardings and leak reports since the restore: "
                "they missed the keys that have only now come back",
                ExitCode::success);
        return done_;
    }

private:
    using Step = Result<void, ExitCode>;
    using Holders = std::map<Digest, JsonValue>;  // the items of tokens:find that have a key

    bool goes_on(const std::string& id, const Step& step) {
        const char* outcome =
            done_.ids.contains(id) ? " still differs from the other copy" : " was not brought back";
        if (!step) done_.worst = api_.fail(id + outcome, step.error());
        return done_.worst != ExitCode::unavailable;
    }
    ExitCode leave(const std::string& why) const { return api_.fail(why, ExitCode::conflict); }

    const KeyEntry* entry_there(const std::string& id) const {
        const auto parsed = parse_key_id(id);
        return parsed ? copy_.tables.find_key(*parsed) : nullptr;
    }
    KeyState state_there(const KeyId& id) const { return copy_.tables.find_key(id)->state(); }

    // The other copy may still know an owner whom this ledger has erased.
    ExitCode read_erasures() {
        const auto take = [this](const JsonValue& event) -> std::optional<ExitCode> {
            for (const JsonValue& erased : items_at(value_at(event, "data"), "keys")) {
                const Timestamp time = time_at(event, "time").value_or(Timestamp::max());
                erased_at_[text_at(erased, "keyId")] = time;
                if (const KeyEntry* entry = entry_there(text_at(erased, "keyId")))
                    erased_at_[entry->state().settings.owner] = time;
            }
            return {};
        };
        const ExitCode read = api_.each_item("/v1/events", {{"type", "ValuesErased"}}, take);
        erased_at_.erase("");
        return read;
    }

    ExitCode read_marks() {
        if (!passes_request_id(api_))
            return api_.fail(
                "nothing was brought back: X-Request-Id doesn't reach the server; use its own URL",
                ExitCode::error);
        const std::uint64_t end =
            std::max(copy_.tables.next_seq(), last_key_change(lost_, copy_) + 1);
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            const std::string id = text_at(event, "requestId");
            const std::uint64_t of_ledger = seq_in_mark(id, ledger_mark);
            const std::uint64_t seq = std::max(of_ledger, seq_in_mark(id, feed_mark));
            if (seq == 0) return {};
            // A feed shows only roughly where the histories part, so this may be of an earlier
            // restore.
            const Timestamp time = time_at(event, "time").value_or(Timestamp::max());
            if (copy_.is_of_edge && time <= copy_.tables.ledger_time() && seq >= end) return {};
            if (text_at(event, "type") == KeyCreated::event_kind.name)
                brought_as_of_[text_at(value_at(event, "data"), "keyId")] = seq;
            if (seq >= end) superseded_.insert(of_ledger > 0 ? "" : text_at(event, "workspace"));
            return {};
        };
        return api_.each_item(
            "/v1/events",
            {{"type", "KeyCreated,KeyRotated,KeyRevoked,KeySuspended,KeyScoped,KeyChanged"},
             {"from", std::to_string(lost_.shared_until)}},
            take);
    }

    bool is_superseded(const KeyState& key) const {
        return superseded_.contains("") || superseded_.contains(key.workspace);
    }

    // Whether the record came back from a copy that lacked its last change.
    bool is_outdated(const KeyState& there, const std::string& id_here) const {
        const auto lost = lost_.keys.find(to_text(there.id));
        if (lost == lost_.keys.end()) return false;
        const auto brought = brought_as_of_.find(id_here);
        return brought == brought_as_of_.end() ||
               brought->second < (copy_.is_of_edge ? lost->second.seq : lost->second.changed_seq);
    }

    bool is_erased(const KeyState& key) const {
        const auto is_erased_since = [&](const std::string& name) {
            const auto found = erased_at_.find(name);
            return found != erased_at_.end() && found->second >= key.secrets.back().created_at;
        };
        return (!copy_.is_of_edge && key.settings.name.empty()) ||
               is_erased_since(to_text(key.id)) || is_erased_since(key.settings.owner) ||
               (key.settings.account && is_erased_since(to_text(*key.settings.account)));
    }

    bool works(const KeyState& one) const {
        return !has_ended(one, now_) && !one.suspended_at && !one.is_closed();
    }
    bool works_there(const KeyState& key) const {
        return works(key) && !is_erased(key) &&
               (!key.settings.account || works(state_there(*key.settings.account)));
    }

    Step require_no_wider(const KeyState& key) const {
        if (is_superseded(key)) return leave("an earlier run used a newer copy; use that one");
        const std::string id = to_text(key.id);
        const auto lost = lost_.keys.find(id);
        if (lost != lost_.keys.end() && lost->second.changed_seq >= copy_.signed_until)
            return leave("the other copy has not signed the last change of " + id);
        for (const std::string& name : {id, key.workspace, key.workspace + "/" + key.settings.plan})
            if (wider_.contains(name)) return leave("first repeat the restriction of " + name);
        // What an administrator may grant, and who created whom, can't be repeated.
        if (key.workspace == system_slug && !is_only_for_checks(key.scopes))
            return leave("administrators need new keys");
        if (key.settings.account) return require_no_wider(state_there(*key.settings.account));
        return {};
    }

    // Oldest first. A token that was stated again counts once.
    std::vector<Secret> living_secrets(const KeyState& key) const {
        std::vector<Secret> living;
        for (const Secret& secret : key.secrets)
            if (find_secret(key, secret.digest) == &secret &&
                (!secret.valid_until || *secret.valid_until > now_))
                living.push_back(secret);
        return living;
    }

    // Gives a key that this ledger has its newer tokens, and adds any other key to `absent`.
    Step update(const std::string& id, const LostKey& lost, std::vector<KeyId>& absent) {
        const KeyEntry* entry = entry_there(id);
        if (!entry && (lost.revoked || copy_.is_of_edge)) return {};
        if (!entry) return leave("the other copy has not signed the creation of " + id);
        const KeyState key = entry->state();
        if (!key.has_token() || is_sign_in(key.workspace, key.settings.resource)) return {};
        JsonValue here = TRY(fetch("/v1/keys/" + id));
        const Holders holders = TRY(holders_of_tokens(key));
        if (here.kind == JsonKind::null && holders.empty()) {
            if (!lost.revoked && !lost.suspended.value_or(false) && works_there(key))
                absent.push_back(key.id);
            return {};
        }
        if (here.kind == JsonKind::null) {
            here = value_at(holders.begin()->second, "key");
            if (text_at(here, "workspace") != key.workspace)
                return leave("a key of another workspace has its token");
            note_ids(key, here);
        }
        if (text_at(here, "status") == "revoked") return {};
        // It was brought back from an older copy.
        if (lost.revoked) TRY(change("POST", here, ":revoke", json_object(), key));
        if (!lost.revoked && text_at(here, "id") != id && !is_superseded(key))
            TRY(restrict_again(key, lost, holders, here));
        if (lost.revoked || !works_there(key) || holders.contains(key.secrets.back().digest))
            return {};
        std::vector<Secret> missing = living_secrets(key);
        // An imported token has no hint. This ledger may still know it by another system's hash.
        std::erase_if(missing, [&](const Secret& secret) {
            return secret.hint.empty() || holders.contains(secret.digest);
        });
        if (missing.empty()) return {};
        if (TRY(has_own_token(key, text_at(here, "id")))) {
            api_.fail(id + " keeps the token that it got in this ledger", ExitCode::success);
            return {};
        }
        TRY(require_no_wider(key));
        return add_tokens(key, std::move(here), missing);
    }

    // The comparison goes by ID, so it has missed a key that came back from an older copy.
    Step restrict_again(const KeyState& key, LostKey lost, const Holders& holders,
                        JsonValue& here) {
        const std::string id = text_at(here, "id"), account_id = text_at(here, "account");
        const KeyState account =
            key.settings.account ? state_there(*key.settings.account) : KeyState{};
        const bool has_other_account =
            account.is_account() && !account_id.empty() && account_id != to_text(account.id);
        const bool needs_erasure =
            !copy_.is_of_edge && key.settings.name.empty() && !text_at(here, "name").empty();
        if (!needs_erasure && !is_outdated(key, id) &&
            !(has_other_account && is_outdated(account, account_id)))
            return {};
        if (account.is_account() && account_id != to_text(account.id) && !works(account))
            lost.suspended = true;
        std::erase_if(lost.after.items, [&](const JsonValue& term) {
            return (term.name == "account" && has_other_account) ||
                   (term.name == "notBefore" && key.settings.not_before.value_or(now_) <= now_);
        });
        lost.rotations.clear();
        Difference difference = TRY(compare_(here, lost));
        compare_digests(key, holders, here, difference);
        if (difference.has_repair()) {
            const JsonValue& patch = difference.repair.patch;
            const PlannedRepair planned{
                .turn = RepairTurn::key,
                .id = id,
                .workspace = key.workspace,
                .revision = number_at(here, "revision").value_or(0),
                .expiry = value_at(patch.find("expiresAt") ? patch : here, "expiresAt"),
                .repair = difference.repair};
            const ExitCode repeated = run_repairs(api_, {planned}, mark_);
            if (repeated != ExitCode::success) return repeated;
            here = TRY(fetch("/v1/keys/" + url_encoded(id)));
        }
        if (needs_erasure) difference.manual.emplace_back("erasure");
        TRY(require_repeated(id, difference.manual));
        return has_other_account ? require_same_terms(account, account_id) : Step{};
    }

    // Hints can't identify these tokens, because the first one has none here.
    void compare_digests(const KeyState& key, const Holders& holders, const JsonValue& here,
                         Difference& difference) const {
        std::map<std::uint64_t, std::optional<Timestamp>> ends;  // by the version here
        for (const auto& [digest, found] : holders) {
            const Secret* secret = find_secret(key, digest);
            if (secret && text_at(value_at(found, "key"), "id") == text_at(here, "id"))
                ends[number_at(found, "secretVersion").value_or(0)] = secret->valid_until;
        }
        Repair& repair = difference.repair;
        for (const JsonValue& secret : items_at(here, "secrets"))
            repair.end_token(secret, ends[number_at(secret, "version").value_or(0)], now_);
        if (repair.current_token_end || !repair.ended_versions.empty())
            difference.miss("rotated", json_truth(true));
    }

    // Changes nothing: if the key has moved, the account here is another one, with other keys.
    Step require_same_terms(const KeyState& account, const std::string& id_here) {
        LostKey terms;
        terms.revoked = account.revoked_at.has_value();
        if (account.suspended_at) terms.suspended = true;
        terms.after = settings_to_bring(account, ~personal_settings);
        const JsonValue here = TRY(fetch("/v1/keys/" + url_encoded(id_here)));
        const Difference difference = TRY(compare_(here, terms));
        return require_repeated(id_here, difference.missing);
    }

    Step require_repeated(const std::string& id, const std::vector<std::string>& terms) const {
        if (terms.empty()) return {};
        return leave("repeat this restriction of " + id + " yourself: " + joined(terms, ", "));
    }

    Result<Holders, ExitCode> holders_of_tokens(const KeyState& key) {
        std::map<std::string, Digest> digests;
        for (const Secret& secret : key.secrets)
            digests[digest_in_body(secret.digest)] = secret.digest;
        if (const auto& old = key.imported_hash)
            digests[digest_in_body(old->stand_in)] = old->stand_in;
        JsonValue list = json_array({}), body = json_object();
        for (const auto& [text, digest] : digests) list.items.push_back(json_text(text));
        add_member(body, "digests", std::move(list));
        const HttpCall call = api_.call("POST", "/v1/tokens:find", to_json(body));
        const JsonValue found = TRY(api_.understand(api_.ask_patiently(call), {"items"}));
        Holders holders;
        for (const JsonValue& item : items_at(found, "items"))
            if (value_at(item, "key").kind != JsonKind::null)
                holders[digests[text_at(item, "digest")]] = item;
        return holders;
    }

    // Whoever rotated the key here meant to end all its other tokens, and uses the new one.
    Result<bool, ExitCode> has_own_token(const KeyState& key, const std::string& id) {
        bool has_own = false;
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            if (text_at(event, "type") != KeyRotated::event_kind.name) return {};
            const Timestamp time = time_at(event, "time").value_or(Timestamp::max());
            const std::string by = text_at(event, "requestId");
            const std::string hint = text_at(value_at(event, "data"), "hint");
            const bool is_from_another_copy =
                by.ends_with(brought_suffix) &&
                std::ranges::count(key.secrets, hint, &Secret::hint) == 0;
            has_own |= (is_from_another_copy || !by.starts_with(repair_request_id)) &&
                       time > key.secrets.front().created_at &&
                       std::ranges::count(key.secrets, time, &Secret::created_at) == 0;
            return {};
        };
        const ExitCode read = api_.each_item("/v1/keys/" + url_encoded(id) + "/events", {}, take);
        if (read != ExitCode::success) return read;
        return has_own;
    }

    Step add_tokens(const KeyState& key, JsonValue here, std::span<const Secret> secrets) {
        for (const Secret& secret : secrets) {
            Timestamp older_until = now_;
            for (const Secret& older : key.secrets)
                if (older.version < secret.version)
                    older_until = std::max(older_until, older.valid_until.value_or(now_));
            JsonValue body = json_object();
            add_member(body, "digest", json_text(digest_in_body(secret.digest)));
            add_member(body, "hint", json_text(secret.hint));
            add_member(body, "grace", json_text(ledger::to_text(older_until - now_)));
            here = TRY(change("POST", here, ":import-token", std::move(body), key));
            ++tokens_;
        }
        // Under maxKeyLifetime, a new token extends the key's life.
        const Timestamp expiry = key.settings.expires_at.value_or(Timestamp::max());
        if (time_at(here, "expiresAt").value_or(Timestamp::min()) > expiry) {
            JsonValue patch = settings_to_bring(key, bit_of(Setting::expires_at));
            TRY(change("PATCH", here, "", std::move(patch), key));
        }
        return {};
    }

    Step create(KeyState key) {
        TRY(require_no_wider(key));
        if (has_old_hash(key, now_)) return leave("import its hash from the other system again");
        const std::string workspace = "/v1/workspaces/" + url_encoded(key.workspace);
        const KeyEntry& entry = *copy_.tables.find_key(key.id);
        if (key.scopes.empty() &&
            entry.workspace.state.load()->document.empty_scopes != EmptyScopes::all) {
            const JsonValue ours = TRY(fetch(workspace));
            if (text_at(ours, "emptyScopes") == "all")
                return leave("a key without scopes would have all of them here");
        }
        const bool is_free = key.quota() && TRY(is_free_here(workspace, key.environment));
        if (is_free) key.settings.quota.reset();
        if (key.settings.not_before <= now_) key.settings.not_before.reset();
        const std::vector<Secret> secrets = living_secrets(key);
        JsonValue item = record_to_bring(key);
        add_member(item, "scopes", json_array(key.scopes));
        add_member(item, "digest", json_text(digest_in_body(secrets.front().digest)));
        if (key.past) {
            add_member(item, "createdAt", json_time(key.past->created_at));
            add_member(item, "lastUsedAt", json_time(listed_last_use(key, entry.use())));
            add_member(item, "neverUsed",
                       json_truth(key.past->was_never_used && !entry.use().last_used_at));
            add_member(item, "hint", json_text_or_null(key.past->hint));
        }
        if (key.settings.account) TRY(name_account(state_there(*key.settings.account), item));
        if (const auto units = opening_units(key, entry.use()); units && !is_free)
            add_member(item, "remaining", json_number(*units));
        JsonValue items = json_array({}), body = json_object();
        items.items.push_back(std::move(item));
        add_member(body, "items", std::move(items));
        const JsonValue made =
            TRY(send(request("POST", workspace + "/keys:import", std::move(body), key)));
        for (const JsonValue& one : items_at(made, "items")) {
            ++tokens_;
            has_created_ = true;
            JsonValue here = TRY(fetch("/v1/keys/" + url_encoded(text_at(one, "id"))));
            note_ids(key, here);
            TRY(add_tokens(key, std::move(here), std::span(secrets).subspan(1)));
        }
        return {};
    }

    // The server refuses a quota for a key in a free environment, where it would never apply.
    Result<bool, ExitCode> is_free_here(const std::string& workspace, const std::string& name) {
        const JsonValue ours = TRY(fetch(workspace));
        return true_at(item_named(value_at(ours, "environments"), name), "free");
    }

    // What the key's own quota must start with, so that after --bill it has as much as there.
    std::optional<std::uint64_t> opening_units(const KeyState& key, const KeyUse& use) const {
        if (!key.quota() || copy_.is_of_edge) return {};
        std::int64_t left = quota_remaining(*key.quota(), use, now_);
        // Otherwise --bill charges the account, which leaves this quota untouched.
        if (!key.settings.account) {
            const auto& units = lost_.keys.at(to_text(key.id)).units;
            const LostAmounts lost = units.contains("") ? units.at("") : LostAmounts{};
            left += static_cast<std::int64_t>(lost.cost - lost.refunded) - lost.net_credits();
            // Only an import can start below the limit.
            if (key.origin != Origin::imported || key.workspace == system_slug ||
                std::cmp_greater_equal(left, key.quota()->limit))
                return {};
        }
        return static_cast<std::uint64_t>(std::max<std::int64_t>(left, 0));
    }

    // Makes the imported `item` join its account, which may be lost too.
    Step name_account(const KeyState& account, JsonValue& item) {
        const std::string id = to_text(account.id);
        const JsonValue here = TRY(fetch("/v1/keys/" + id));
        if (here.kind != JsonKind::null) return {};
        if (is_shared_account(account) || !account.settings.next_plan.empty())
            return leave("an import can't repeat the terms of its account " + id);
        if (account.is_customer()) {
            if (account.settings.owner.empty())
                return leave("its customer is lost too, and the other copy lacks the owner");
            // The server refuses these terms if the owner is a customer with others.
            JsonValue terms = settings_to_bring(
                account, ~(managed_settings | bit_of(Setting::owner)) | named_limit_settings);
            const JsonValue own = settings_to_bring(account, bit_of(Setting::quota_override));
            if (!own.items.empty()) put_member(terms, "quota", own.items.front());
            add_member(item, "customer", std::move(terms));
            put_member(item, "account", {});
            return {};
        }
        if (!done_.ids.contains(id)) {
            const std::string path = "/v1/workspaces/" + url_encoded(account.workspace);
            HttpCall call = request("POST", path + "/accounts", record_to_bring(account), account);
            // Covers a run that ends before the account has a key.
            call.headers.push_back({"Idempotency-Key", "lost-" + id});
            const JsonValue made = TRY(send(call));
            note_id(id, text_at(made, "id"));
        }
        put_member(item, "account", json_text(done_.ids[id]));
        return {};
    }

    void note_id(const std::string& there, const std::string& here) {
        if (!here.empty() && there != here && done_.ids.emplace(there, here).second)
            api_.fail(there + " is back as " + here, ExitCode::success);
    }
    void note_ids(const KeyState& key, const JsonValue& here) {
        note_id(to_text(key.id), text_at(here, "id"));
        if (key.settings.account) note_id(to_text(*key.settings.account), text_at(here, "account"));
    }

    // Returns null if the ledger lacks it.
    Result<JsonValue, ExitCode> fetch(const std::string& path) {
        const HttpAnswer answer = api_.ask_patiently(api_.call("GET", path));
        now_ = server_time_at(answer);
        if (answer.status == 404 && !answer.header("X-Ledger-Seq").empty()) return JsonValue{};
        return api_.understand(answer, {"revision"});
    }

    HttpCall request(const char* method, const std::string& target, JsonValue body,
                     const KeyState& there) const {
        const std::string usual = "as " + to_text(there.id) + " in another copy of this ledger";
        add_member(body, "reason", json_text(reason_given(api_.line()).value_or(usual)));
        HttpCall call = api_.call(method, target, to_json(body));
        call.headers.push_back({"X-Request-Id", mark_ + brought_suffix});
        return call;
    }

    // Fails if somebody has changed the key since it was read.
    Result<JsonValue, ExitCode> change(const char* method, const JsonValue& here,
                                       const char* action, JsonValue body, const KeyState& there) {
        const std::string target = "/v1/keys/" + url_encoded(text_at(here, "id")) + action;
        HttpCall call = request(method, target, std::move(body), there);
        call.headers.push_back({"If-Match", '"' + value_at(here, "revision").text + '"'});
        return send(call);
    }

    Result<JsonValue, ExitCode> send(const HttpCall& call) {
        const HttpAnswer answer = api_.ask(call);
        now_ = server_time_at(answer);
        auto understood = api_.understand(answer, {});
        // The key needs a plan, a scope or a workspace that was lost too.
        if (answer.status == 400 || answer.status == 404) return ExitCode::conflict;
        return understood;
    }

    Api& api_;
    const LostChanges& lost_;
    const SignedCopy& copy_;
    const std::set<std::string>& wider_;
    const CompareKey& compare_;
    std::string mark_;
    std::set<std::string> superseded_;  // workspaces that had a newer copy; "" means all
    std::map<std::string, std::uint64_t> brought_as_of_;  // the mark's number, by the ID here
    bool has_created_ = false;
    std::map<std::string, Timestamp> erased_at_;  // by a record's ID, and by its owner there
    Timestamp now_{};
    std::size_t tokens_ = 0;
    BroughtBack done_;
};

}  // namespace

std::string mark_of_copy(const LostChanges& lost, const SignedCopy& copy) {
    return std::string(copy.is_of_edge ? feed_mark : ledger_mark)
        .append(std::to_string(last_key_change(lost, copy)));
}

BroughtBack bring_back_keys(Api& api, const LostChanges& lost, const SignedCopy& copy,
                            const std::set<std::string>& wider, const CompareKey& compare) {
    return KeyBringer(api, lost, copy, wider, compare).run();
}

}}  // namespace keyledger::tools

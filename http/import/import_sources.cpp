#include "http/import/import_sources.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr ImportSource other_source{};

constexpr ImportSource known_sources[] = {
    {.name = "Unkey",
     .credential = "hash",
     .marks = " keyauthid forworkspaceid createdatm deletedatm refillday ratelimitasync ",
     .fields = " start=prefix meta=metadata refillday=refillDay permissions=scopes/permission "
               "externalid=owner ownerid=fallbackOwner ",
     .harmless = " lastrefillat ratelimitasync ratelimittype prefix end ",
     .groups = " keyauthid workspaceid ",
     .counts_milliseconds = true,
     .notice = "permissions, rate limits and allowed addresses from its other tables are imported "
               "only if your export joins them"},
    {.name = "better-auth",
     .credential = "key",
     .marks = " referenceid refillinterval lastrefillat ratelimittimewindow ",
     .fields = " key=digest start=prefix lastrefillat=refilledAt ",
     .harmless = " prefix requestcount ratelimitwindowstart ",
     .groups = " configid ",
     .counts_milliseconds = true},
    {.name = "LiteLLM",
     .credential = "token",
     .marks = " keyalias softbudgetcooldown budgetduration modelspend ",
     .fields = " token=digest keyalias=name keyname=hint models=scopes/model ",
     // key_type only chooses allowed_routes when the key is created.
     .harmless = " keytype softbudgetcooldown totalspend modelspend budgetresetat "
                 "settingsupdatedat rotationcount rotationinterval lastrotationat keyrotationat ",
     .restricting = " permissions teamid organizationid orgid projectid ",
     .features = " autorotate ",
     .has_settings_in_metadata = true,
     .notice = "the budgets and limits of users are in another table, and are not imported"},
    {.name = "Kong",
     .credential = "key",
     .marks = " consumerid consumer ",
     .fields = " key=token ttl=ttl consumer=owner ",
     .groups = " wsid ",
     .notice = "its plugins, such as acl and rate-limiting, are not imported"},
    {.name = "Laravel Sanctum",
     .credential = "token",
     .marks = " tokenableid tokenabletype ",
     .fields = " token=digest abilities=scopes/ability ",
     .empty_scopes_are_meant = true,
     .notice = "an expiration in config/sanctum.php is not in the table, and is not imported"},
    {.name = "django-rest-knox",
     .credential = "digest",
     .marks = " tokenkey ",
     .fields = " tokenkey=prefix "},
};

constexpr std::pair<WordList, std::string_view> column_advice[] = {
    {" salt keysalt tokensalt hashsalt secretsalt ",
     "a hash with a separate salt never matches its token: export it in a form that contains the "
     "salt, such as pbkdf2_sha256$ROUNDS$SALT$HASH, or issue new keys"},
    {" forworkspaceid ", "these are root keys of Unkey itself: leave their rows out"},
    {" pendingmigrationid ", "these keys still have the hash of an earlier system"},
    {" teamid organizationid organisationid orgid companyid projectid tenantid appid ",
     "if it only says whose key it is, use --column owner=NAME; "
     "it may confine the key, or refer to shared limits: replace it with a column named resource, "
     "or create accounts with those limits and replace it with their IDs, in a column named "
     "account"},
    {" consumergroups ",
     "plugins may admit, deny or limit these groups: use --column scopes/group=consumer_groups, "
     "and check those scopes in your API"},
    {" agentid budgetid objectpermissionid accessgroupids "
     "sharedlimits ",
     "it refers to limits in another table: export them as customer_rate_limit or customer_quota "
     "and use --customers, or create accounts with those limits, and put their IDs into a column "
     "named account"},
    {" tpmlimit tpdlimit ",
     "a key without a budget can count model tokens in its quota, with the FIELD quota/1m or "
     "quota/day, if your API charges them"},
    {" maxparallelrequests ", "keyledger doesn't limit concurrent requests: use your gateway"},
    {" modelmaxbudget budgetlimits ", "a key has only one quota, and its account another"},
    {" allowedroutes permissions roles role ", "express it as scopes, and check them in your API"},
    {" autorotate ", "keyledger doesn't rotate keys by itself: give them an expiry"},
    {" ttl ", "export the time of expiry instead, as expires_at"},
};

}  // namespace

std::optional<ColumnUse> ImportSource::use_of(const std::string& word) const {
    if (is_one_of(harmless, word)) return ColumnUse{ColumnKind::harmless};
    if (is_one_of(groups, word)) return ColumnUse{ColumnKind::group};
    if (is_one_of(restricting, word)) return ColumnUse{ColumnKind::unknown};
    if (is_one_of(features, word)) return ColumnUse{ColumnKind::feature};
    const std::size_t at = fields.find(" " + word + "=");
    if (at == fields.npos) return std::nullopt;
    const std::string_view rest = fields.substr(at + word.size() + 2);
    return parse_import_field(rest.substr(0, rest.find(' ')));
}

const ImportSource& source_of_columns(std::span<const std::string> names) {
    for (const ImportSource& source : known_sources) {
        const auto is_credential = [&](const auto& word) { return word == source.credential; };
        const auto is_mark = [&](const auto& word) { return is_one_of(source.marks, word); };
        const auto is_other_digest = [&](const auto& word) {
            return !is_credential(word) && use_of_column(word).kind == ColumnKind::digest;
        };
        if (std::ranges::any_of(names, is_credential, plain_word) &&
            std::ranges::any_of(names, is_mark, plain_word) &&
            std::ranges::none_of(names, is_other_digest, plain_word))
            return source;
    }
    return other_source;
}

// Settings for logging are here because they hold the credentials of other services.
bool is_setting_in_metadata(std::string_view name) {
    constexpr std::string_view parts[] = {"limit",   "budget",    "allowed",  "denied",
                                          "enforce", "guardrail", "policies", "prompts",
                                          "require", "logging",   "callback", "secret"};
    return std::ranges::any_of(parts, [&](auto part) { return name.find(part) != name.npos; });
}

std::string_view advice_on_column(std::string_view name) {
    for (const auto& [words, advice] : column_advice) {
        if (is_one_of(words, plain_word(name))) return advice;
    }
    return {};
}

}}  // namespace keyledger::http

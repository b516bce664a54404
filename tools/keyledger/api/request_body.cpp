#include "tools/keyledger/api/request_body.hpp"

#include "http/api/portal/portal_brand.hpp"
#include "http/text/json_problem.hpp"
#include "http/text/key_members.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/limits.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <set>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t body_file_max = 8u * 1024 * 1024;

void add(JsonValue& object, std::string_view member, JsonValue value) {
    value.name = member;
    const auto found = std::ranges::find(object.items, member, &JsonValue::name);
    if (found == object.items.end()) {
        object.items.push_back(std::move(value));
    } else {
        *found = std::move(value);
    }
}

// A new limit keeps the overage, overdraft, zone and anchor from --like or --file, as a PATCH
// would.
void keep_quota_parts(JsonValue& quota, const JsonValue& earlier) {
    if (quota.kind != JsonKind::object) return;
    for (const std::string_view name : {"overage", "overdraft"})
        if (const JsonValue* units = earlier.find(name)) add(quota, name, *units);
    const std::string window = text_at(quota, "window");
    if (!parse_calendar_unit(window)) return;
    if (const JsonValue* zone = earlier.find("timeZone")) add(quota, "timeZone", *zone);
    const JsonValue* const anchor = earlier.find("anchor");
    if (anchor && !quota.find("anchor") && window == text_at(earlier, "window"))
        add(quota, "anchor", *anchor);
}

// It keeps the lease too, unless the limit is too low for one, or gets an overdraft.
void keep_quota_lease(JsonValue& quota, const JsonValue& earlier) {
    if (quota.kind != JsonKind::object || number_at(quota, "overdraft").value_or(0) > 0) return;
    if (number_at(quota, "limit").value_or(0) < quota_lease_limit_min) return;
    if (const JsonValue* lease = earlier.find("lease")) add(quota, "lease", *lease);
}

using NameAndRest = std::pair<std::string, std::optional<std::string>>;

NameAndRest split_at_first(const std::string& text, char separator) {
    const std::size_t at = text.find(separator);
    if (at == std::string::npos) return {text, std::nullopt};
    return {text.substr(0, at), text.substr(at + 1)};
}

// `limit` has the fields before this one. The server refuses unknown names and words.
Result<JsonValue, std::string> written_limit_part(const std::string& name, std::string text,
                                                  const JsonValue& limit) {
    if (text.empty()) return JsonValue{};
    if (name == "limit" || (name == "overage" && text != "unlimited"))
        return json_number(TRY(written_number(text)));
    if (name == "overdraft")
        return json_number(TRY(written_overdraft(text, number_at(limit, "limit").value_or(0))));
    if (name == "window") return written_named_window(text, limit);
    if (name != "except") return json_text(text);
    std::ranges::replace(text, '+', ',');
    return json_array(listed(text));
}

}  // namespace

std::vector<std::string> listed(std::string_view text) {
    std::vector<std::string> items;
    while (!text.empty()) {
        const std::size_t comma = std::min(text.find(','), text.size());
        std::string_view item = text.substr(0, comma);
        while (item.starts_with(' ')) item.remove_prefix(1);
        while (item.ends_with(' ')) item.remove_suffix(1);
        if (!item.empty()) items.emplace_back(item);
        text.remove_prefix(std::min(comma + 1, text.size()));
    }
    return items;
}

std::optional<std::string> reason_given(const CommandLine& line) {
    return line.value("reason") == "" ? std::nullopt : line.value("reason");
}

RequestBody::RequestBody(const CommandLine& line) : line_(line), value_(json_object()) {}

void RequestBody::refuse(const std::string& place, const std::string& what) {
    if (problem_.empty()) problem_ = place + ": " + what;
}

std::optional<JsonValue> RequestBody::parsed(const std::string& place, const std::string& text) {
    FaultList faults;
    std::optional<JsonValue> value = parse_json(text, faults);
    if (value && faults.empty()) return value;
    refuse(place, json_problem(text, faults));
    return std::nullopt;
}

void RequestBody::start_from_file() {
    const std::optional<std::string> file = line_.value("file");
    if (!file) return;
    const FileText read = *file == "-" ? read_descriptor(STDIN_FILENO, body_file_max)
                                       : read_file(*file, body_file_max);
    if (!read.problem.empty()) return refuse(*file, "can't be read: " + read.problem);
    std::optional<JsonValue> value = parsed(*file, read.text);
    if (!value) return;
    if (value->kind != JsonKind::object) return refuse(*file, "is not a JSON object");
    value_ = std::move(*value);
}

void RequestBody::set(std::string_view member, JsonValue value) {
    add(value_, member, std::move(value));
}

std::optional<std::string> RequestBody::given(const std::string& flag, std::string_view member) {
    std::optional<std::string> value = line_.value(flag);
    if (value && !is_utf8(*value)) {
        refuse("--" + flag, "is not UTF-8");
        return std::nullopt;
    }
    if (!value || !value->empty()) return value;
    set(member, {});
    return std::nullopt;
}

void RequestBody::text(const std::string& flag, std::string_view member) {
    if (const auto value = given(flag, member)) set(member, json_text(*value));
}

void RequestBody::argument(const std::string& name, std::string_view member) {
    if (line_.arguments.empty()) return;
    const std::string& word = line_.arguments.front();
    if (!is_utf8(word)) return refuse(name, "is not UTF-8");
    // It may be a stray word, such as the second value of a flag.
    if (line_.has("file") && value_.find(member) && text_at(value_, member) != word)
        return refuse(name, "differs from the " + std::string(member) + " in --file");
    set(member, json_text(word));
}

void RequestBody::words(const std::string& flag, std::string_view member) {
    const auto found = line_.flags.find(flag);
    if (found == line_.flags.end()) return;
    std::vector<std::string> words;
    for (const std::string& value : found->second) {
        for (std::string& word : listed(value)) words.push_back(std::move(word));
    }
    if (!std::all_of(words.begin(), words.end(), is_utf8)) refuse("--" + flag, "is not UTF-8");
    set(member, json_array(words));
}

void RequestBody::number(const std::string& flag, std::string_view member) {
    const auto value = given(flag, member);
    if (!value) return;
    const std::size_t sign = member == "units" && value->starts_with('-') ? 1 : 0;
    const auto units = written_number(value->substr(sign));
    if (!units) return refuse("--" + flag, units.error());
    set(member, json_number(value->substr(0, sign) + std::to_string(*units)));
}

void RequestBody::json(const std::string& flag, std::string_view member) {
    const auto value = given(flag, member);
    if (!value) return;
    if (std::optional<JsonValue> read = parsed("--" + flag, *value)) set(member, std::move(*read));
}

void RequestBody::limit(const std::string& flag, std::string_view member) {
    const auto value = given(flag, member);
    if (!value) return;
    auto limit = written_limit(*value, member == "quota" ? LimitForm::quota : LimitForm::rate);
    if (limit) return set(member, std::move(*limit));
    const std::string example = member == "quota" ? "10000/month" : "300/1m";
    refuse("--" + flag,
           "must be like " + example + ", not " + log_value(*value) + ", which " + limit.error());
}

void RequestBody::quota() {
    const JsonValue* const stated = value_.find("quota");
    const JsonValue earlier = stated ? *stated : JsonValue{};
    limit("quota", "quota");
    if (line_.has("anchor") && line_.value("quota").value_or("").find('@') != std::string::npos)
        return refuse("--anchor", "can't be combined with an anchor in --quota");
    const JsonValue* const current = value_.find("quota");
    JsonValue changed = current ? *current : json_object();
    keep_quota_parts(changed, earlier);
    for (const std::string flag : {"time-zone", "anchor"}) {
        const std::optional<std::string> text = line_.value(flag);
        if (!text) continue;
        if (!is_utf8(*text)) return refuse("--" + flag, "is not UTF-8");
        if (changed.kind == JsonKind::object)
            add(changed, flag == "anchor" ? "anchor" : "timeZone", json_text_or_null(*text));
        else if (!text->empty())
            return refuse("--" + flag, "needs a quota, such as --quota 10000/month");
    }
    overage(changed);
    overdraft(changed);
    keep_quota_lease(changed, earlier);
    quota_lease(changed);
    if (!changed.items.empty()) set("quota", std::move(changed));
}

void RequestBody::overage(JsonValue& quota) {
    const std::optional<std::string> text = line_.value("overage");
    if (!text) return;
    const auto units = written_limit_part("overage", *text, quota);
    if (!units)
        refuse("--overage", "must be like 5000 or unlimited, not " + log_value(*text) + ", which " +
                                units.error());
    else if (quota.kind == JsonKind::object)
        add(quota, "overage", *units);
    else if (!text->empty())
        refuse("--overage", "needs a quota, such as --quota 10000/month");
}

void RequestBody::overdraft(JsonValue& quota) {
    const std::optional<std::string> text = line_.value("overdraft");
    if (!text) return;
    if (text->empty() || *text == "0" || *text == "0%") {
        if (quota.kind == JsonKind::object) add(quota, "overdraft", {});
        return;
    }
    if (quota.kind != JsonKind::object)
        return refuse("--overdraft", "needs a quota, such as --quota 10000/month");
    const auto units = written_overdraft(*text, number_at(quota, "limit").value_or(0));
    if (!units) {
        return refuse("--overdraft", "must be like 100 or 0.5%, not " + log_value(*text) +
                                         ", which " + units.error());
    }
    add(quota, "overdraft", json_number(*units));
}

void RequestBody::quota_lease(JsonValue& quota) {
    const std::optional<std::string> text = line_.value("quota-lease");
    if (!text) return;
    const bool is_leased = *text == "true";
    if (!is_leased && !text->empty() && *text != "false")
        return refuse("--quota-lease", "must be true or false, not " + log_value(*text));
    if (quota.kind == JsonKind::object)
        add(quota, "lease", is_leased ? json_truth(true) : JsonValue{});
    else if (is_leased)
        refuse("--quota-lease", "needs a quota, such as --quota 10000/month");
}

void RequestBody::resource(const std::string& flag, std::string_view member) {
    const auto value = given(flag, member);
    if (!value) return;
    const std::size_t slash = value->find('/');
    if (slash == std::string::npos) {
        return refuse("--" + flag, "must be KIND/ID, not " + log_value(*value));
    }
    JsonValue resource = json_object();
    add(resource, "kind", json_text(value->substr(0, slash)));
    add(resource, "id", json_text(value->substr(slash + 1)));
    set(member, std::move(resource));
}

void RequestBody::truth(const std::string& flag, std::string_view member) {
    if (!line_.has(flag)) return;
    JsonValue value;
    value.kind = JsonKind::boolean;
    value.truth = true;
    set(member, std::move(value));
}

void RequestBody::remarks() {
    if (const auto value = given("reason", "reason")) set("reason", json_text(*value));
    truth("force", "force");
}

void RequestBody::logo(const std::string& flag, std::string_view member) {
    const auto path = given(flag, member);
    if (!path) return;
    std::ifstream file(*path, std::ios::binary);
    std::string bytes(logo_bytes_max + 1, '\0');
    if (file.read(bytes.data(), std::ssize(bytes))) {
        return refuse(*path, "has more than " + std::to_string(logo_bytes_max) +
                                 " bytes; the console scales larger logos down");
    }
    if (!file.eof()) return refuse(*path, "can't be read");
    bytes.resize(static_cast<std::size_t>(file.gcount()));
    const std::optional<std::string> url = logo_url(bytes);
    if (!url) return refuse(*path, "is not a PNG, JPEG, WebP or SVG image");
    set(member, json_text(*url));
}

template <class Read>
void RequestBody::within(std::string_view member, const Read& read) {
    const JsonValue* const stated = value_.find(member);
    JsonValue inner = stated && stated->kind == JsonKind::object ? *stated : json_object();
    std::swap(value_, inner);
    read();
    std::swap(value_, inner);
    if (!inner.items.empty()) set(member, std::move(inner));
}

void RequestBody::portal_settings() {
    within("portal", [&] {
        words("portal-origin", "origins");
        text("portal-max-grace", "maxGrace");
        json("portal-statements", "statements");
        within("brand", [&] {
            text("portal-color", "color");
            text("portal-font", "font");
            text("portal-radius", "radius");
            logo("portal-logo", "logo");
            logo("portal-dark-logo", "darkLogo");
        });
    });
}

void RequestBody::resource_scopes() {
    const auto found = line_.flags.find("resource-scopes");
    if (found == line_.flags.end()) return;
    within("resourceScopes", [&] {
        for (const std::string& limit : found->second) {
            const std::size_t equals = limit.find('=');
            if (equals == std::string::npos || !is_utf8(limit))
                return refuse("--resource-scopes", "must be KIND=LIST, such as agent=agents:read");
            set(limit.substr(0, equals), json_array(listed(limit.substr(equals + 1))));
        }
    });
}

void RequestBody::token_from() {
    const auto found = line_.flags.find("token-from");
    if (found == line_.flags.end()) return;
    JsonValue places = json_array({});
    for (const std::string& value : found->second) {
        for (const std::string& word : listed(value)) {
            const std::size_t colon = word.find(':');
            const std::string kind = word.substr(0, colon);
            if (colon == std::string::npos || (kind != "header" && kind != "query") ||
                !is_utf8(word)) {
                return refuse("--token-from",
                              "must be header:NAME, header:NAME:SCHEME or query:NAME, such as "
                              "header:Authorization:Api-Key");
            }
            const std::string rest = word.substr(colon + 1);
            const std::size_t end = kind == "header" ? rest.find(':') : std::string::npos;
            JsonValue place = json_object();
            add(place, kind, json_text(rest.substr(0, end)));
            if (end != std::string::npos) add(place, "scheme", json_text(rest.substr(end + 1)));
            places.items.push_back(std::move(place));
        }
    }
    set("tokenFrom", std::move(places));
}

void RequestBody::free_environments() {
    const std::optional<std::string> value = line_.value("free");
    if (!value) return;
    std::vector<std::string> names = listed(*value);
    JsonValue environments = json_array({});
    environments.items = items_at(value_, "environments");
    for (JsonValue& one : environments.items)
        add(one, "free", json_truth(std::erase(names, text_at(one, "name")) > 0));
    if (!names.empty()) return refuse("--free", "names an environment that the workspace lacks");
    set("environments", std::move(environments));
}

void RequestBody::amounts(const std::string& flag, std::string_view member) {
    within(member, [&] {
        std::set<std::string> seen;
        for (const std::string& value : line_.values(flag)) {
            const auto [name, text] = split_at_first(value, '=');
            if (!text || !is_meter_name(name))
                return refuse("--" + flag, "must be METER=UNITS, such as emails=3");
            if (text->find('=') != std::string::npos)
                return refuse("--" + flag, "takes one meter; repeat the flag for each");
            if (!seen.insert(name).second) return refuse("--" + flag, "names " + name + " twice");
            const auto units = written_number(*text);
            const bool is_cap = member == "overageCaps";
            if (text->empty()) {
                return refuse("--" + flag + " " + name,
                              is_cap ? "is empty; to remove the cap, write unlimited" : "is empty");
            }
            if (!units && !(is_cap && *text == "unlimited"))
                return refuse("--" + flag + " " + name, units.error());
            set(name, units ? json_number(*units) : JsonValue{});
        }
    });
}

void RequestBody::meters() {
    within("meters", [&] {
        for (const std::string& value : line_.values("meter")) {
            if (!is_utf8(value)) return refuse("--meter", "is not UTF-8");
            const auto [name, scopes] = split_at_first(value, '=');
            JsonValue meter = value_.find(name) ? *value_.find(name) : json_object();
            if (scopes) add(meter, "scopes", json_array(listed(*scopes)));
            set(name, std::move(meter));
        }
        for (const std::string& name : line_.values("remove-meter")) {
            if (!is_meter_name(name)) return refuse("--remove-meter", "must name one meter");
            set(name, {});
        }
    });
}

void RequestBody::named_limits() {
    constexpr const char* form =
        "must be like daily:kind=quota,meter=emails,limit=100,window=day; 'daily:' removes the "
        "limit, and 'daily:overage=' one field";
    for (const std::string& value : line_.values("named-limit")) {
        const NameAndRest limit = split_at_first(value, ':');
        if (!limit.second || !is_meter_name(limit.first) || !is_utf8(value))
            return refuse("--named-limit", form);
        if (limit.second->empty()) set(limit.first, {});
        within(limit.first, [&] {
            for (const std::string& field : listed(*limit.second)) {
                const auto [name, text] = split_at_first(field, '=');
                if (!text) return refuse("--named-limit", form);
                auto part = written_limit_part(name, *text, value_);
                if (!part) return refuse("--named-limit " + limit.first, name + " " + part.error());
                set(name, std::move(*part));
            }
        });
    }
}

void RequestBody::key_settings() {
    limit("key-rate-limit", "keyRateLimit");
    // --curl shows the members in this order.
    for (const std::string_view name :
         with_other_fields({"name", "owner", "metadata", "expiresAt", "rateLimit", "quota",
                            "account", "allowedIps", "allowedOrigins"})) {
        const KeyMember& member = *find_key_member(name);
        const std::string flag(member.flag);
        switch (member.form) {
            case MemberForm::text:
            case MemberForm::time: text(flag, name); break;
            case MemberForm::json: json(flag, name); break;
            case MemberForm::list: words(flag, name); break;
            case MemberForm::rate: limit(flag, name); break;
            case MemberForm::quota: quota(); break;
            case MemberForm::resource: resource(flag, name); break;
        }
    }
    text("next-plan", "nextPlan");
    within("namedLimits", [&] { named_limits(); });
    amounts("overage-cap", "overageCaps");
    // A key's scopes are no setting, and for them an empty value is an empty list.
    if (line_.has("scopes") && line_.command->words.starts_with("plans ") &&
        given("scopes", "scopes"))
        words("scopes", "scopes");
}

}}  // namespace keyledger::tools

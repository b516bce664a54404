#include "tools/keyledger/backup/keys_elsewhere.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/export/event_json.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/api/key_members.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/input/input_file.hpp"
#include "tools/keyledger/terminal/json_build.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t read_bytes_at_once = std::size_t{1024} * 1024;
constexpr std::array<std::string_view, 6> telling_types{"KeyRevoked", "KeySuspended", "KeyResumed",
                                                        "KeyRotated", "KeyScoped",    "KeyChanged"};

constexpr bool tells(std::string_view type) {
    return std::ranges::find(telling_types, type) != telling_types.end();
}

template <class... Facts>
constexpr bool tells_every_change(std::type_identity<std::variant<Facts...>>) {
    return ((KeepsKeyTerms<Facts> || std::is_same_v<Facts, KeyCreated> ||
             tells(Facts::event_kind.name)) &&
            ...);
}
static_assert(tells_every_change(std::type_identity<AnyFact>{}),
              "add the new event to telling_types and take_event");

// Those that a KeyChanged speaks of.
void take_settings(KeyElsewhere& key, const JsonValue& after) {
    for (const KeyMember& member : key_members) {
        const JsonValue* const value = after.find(member.name);
        if (!member.restricts || !value) continue;
        const std::string name(member.name);
        if (member.setting == Setting::expires_at) {
            key.expires_at = time_at(after, name);
        } else if (member.setting == Setting::not_before) {
            key.not_before = time_at(after, name);
        } else if (member.form == MemberForm::rate || member.form == MemberForm::quota) {
            key.rates.erase(name);
            if (const auto limit = number_at(*value, "limit"))
                key.rates[name] = {.limit = *limit, .window = text_at(*value, "window")};
        } else if (value->items.empty() && value->kind != JsonKind::string) {
            key.limits.erase(name);
        } else {
            key.limits[name] = to_json(*value);
        }
    }
}

// One event, as answers and exports have it.
void take_event(KeysElsewhere& keys, const JsonValue& event) {
    const std::string type = text_at(event, "type");
    const JsonValue* const data = event.find("data");
    if (!tells(type) || !data) return;
    KeyElsewhere& key = keys[text_at(*data, "keyId")];
    key.workspace = text_at(event, "workspace");
    key.seq = number_at(event, "seq").value_or(0);
    key.time = text_at(event, "time");
    key.reason = text_at(event, "reason");
    const JsonValue* const after = data->find("after");
    if (type == "KeyRevoked") {
        key.revoked = true;
    } else if (type == "KeySuspended" || type == "KeyResumed") {
        key.suspended = type == "KeySuspended";
    } else if (type == "KeyRotated") {
        key.secret_version = number_at(*data, "secretVersion").value_or(1);
    } else if (type == "KeyScoped" && after) {
        key.scopes.emplace();
        for (const JsonValue& scope : items_at(*after, "scopes")) key.scopes->push_back(scope.text);
    } else if (after) {
        take_settings(key, *after);
    }
}

std::variant<KeysElsewhere, Failure> keys_in_directory(const std::string& data) {
    if (const auto failure = why_no_ledger(data, Access::read)) return *failure;
    if (const auto irregular = irregular_in(data)) return Failure{*irregular, ExitCode::integrity};
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    KeysElsewhere keys;
    std::string document;
    const auto take = [&](std::string_view leaf, std::string_view personal) {
        const auto event = decode(leaf, personal);
        if (!event || !tells(type_name(event->body))) return event.has_value();
        document.clear();
        append_event(document, *event, {});
        if (const auto json = parse_answer(document)) take_event(keys, *json);
        return true;
    };
    ProgressLine progress;
    const std::uint64_t all = ledger.log->next_seq();
    const auto cursor = ledger.log->scan(0);
    while (const auto item = cursor->next()) {
        if (!take(item->leaf, item->personal))
            return Failure{"event " + std::to_string(item->seq) + " of " + data + " is damaged",
                           ExitCode::integrity};
        progress.show({.doing = "read",
                       .done = item->seq,
                       .things = "events",
                       .bytes_done = item->seq,
                       .bytes_all = all});
    }
    if (cursor->fault()) return Failure{cursor->fault()->what, ExitCode::integrity};
    // A node that was killed may hold its last events there alone.
    for (const StoredEvent& event : events_behind(*ledger.log)) take(event.leaf, event.personal);
    return keys;
}

// Most lines are of uses, and are not read as JSON.
std::variant<KeysElsewhere, Failure> keys_in_file(const std::string& name) {
    InputFile file(name);
    TextFile text(file);
    KeysElsewhere keys;
    std::string rest;
    std::uint64_t number = 0;
    const auto take = [&](std::string_view line) {
        ++number;
        const auto stands_in = [line](std::string_view type) {
            return line.find(type) != line.npos;
        };
        const bool is_empty = line.find_first_not_of(" \t\r") == line.npos;
        if (is_empty || (number > 1 && std::ranges::none_of(telling_types, stands_in))) return true;
        const auto event = parse_answer(line);
        if (!event || !event->find("seq") || !event->find("data")) return false;
        take_event(keys, *event);
        return true;
    };
    for (bool more = true; more;) {
        more = text.read(rest, read_bytes_at_once);
        if (!more && !rest.empty()) rest += '\n';
        std::size_t begin = 0;
        for (std::size_t end = 0; (end = rest.find('\n', begin)) != rest.npos; begin = end + 1)
            if (!take(std::string_view(rest).substr(begin, end - begin)))
                return Failure{name + ":" + std::to_string(number) +
                                   " is not an event in the format of `keyledger audit export`",
                               ExitCode::error};
        rest.erase(0, begin);
    }
    if (!file.problem().empty())
        return Failure{name + " can't be read: " + file.problem(), ExitCode::error};
    return keys;
}

}  // namespace

std::variant<KeysElsewhere, Failure> keys_elsewhere(const std::string& from) {
    std::error_code error;
    return std::filesystem::is_directory(from, error) ? keys_in_directory(from)
                                                      : keys_in_file(from);
}

}}  // namespace keyledger::tools

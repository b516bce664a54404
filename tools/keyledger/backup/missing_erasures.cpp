#include "tools/keyledger/backup/missing_erasures.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/random.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/values/format_move.hpp"
#include "ledger/values/identifiers.hpp"
#include "projections/history/owner_times.hpp"
#include "projections/history/past_erasures.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/retention/values_eraser.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

// Off the front of the text, up to the separator or the end.
std::string_view take_until(std::string_view& text, char separator) {
    const std::size_t end = std::min(text.find(separator), text.size());
    const std::string_view taken = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    return taken;
}

std::optional<std::uint64_t> take_listed_number(std::string_view& line) {
    const std::string_view digits = take_until(line, ' ');
    std::uint64_t number = 0;
    const auto [stop, error] = std::from_chars(digits.begin(), digits.end(), number);
    if (error != std::errc() || stop != digits.end() || digits.empty()) return {};
    return number;
}

// Adds what a line says of an erasure from the event `end` on. False if it is none.
bool add_line(std::string_view line, std::uint64_t end, ListedErasures& listed) {
    const auto seq = take_listed_number(line);
    const std::string_view what = take_until(line, ' ');
    if (const std::uint32_t ordinal = personal_ordinal(what); ordinal != 0) {
        const auto event = take_listed_number(line), row = take_listed_number(line);
        const auto time = parse_rfc3339(line);
        if (!seq || !event || !row || !time || !std::in_range<std::uint32_t>(*row)) return false;
        if (*seq < end) return true;
        if (what == "owner" || what == "metadata") listed.named_events.insert(*event);
        if (*event < end)
            listed.values.insert({*event, *time, ordinal, static_cast<std::uint32_t>(*row)});
        return true;
    }
    const auto key = parse_key_id(what);
    const auto from = take_listed_number(line), until = take_listed_number(line);
    if (!seq || !key || !from || !until || !line.empty()) return false;
    if (*seq < end) return true;
    listed.named_keys.insert(to_text(*key));
    if (*from < end)
        listed.times[*key].push_back({.key = *key, .from = *from, .until = std::min(*until, end)});
    return true;
}

// The same for a list, or several in a row. The error has no subject.
Result<void, std::string> add_list(const std::string& list, const std::string& head,
                                   std::uint64_t end, ListedErasures& listed) {
    const std::vector<NumberedLine> lines = numbered_lines(list);
    if (lines.empty() || lines.front().text != head)
        return "is not a list of this ledger's erasures: its first line must be \"" + head + '"';
    bool is_complete = false;
    for (const auto& [number, line] : lines) {
        is_complete = line == erasure_list_end;
        if (is_complete || line == head || add_line(line, end, listed)) continue;
        return "is damaged: line " + std::to_string(number) +
               " is not \"SEQ KEY FROM UNTIL\" or \"SEQ NAME EVENT ROW TIME\"";
    }
    if (is_complete) return {};
    return "is cut off: its last line must be \"end\"";
}

// The first step of what a node does, after which no command shows the values. The others need a
// running server.
Result<void, Failure> delete_values(EventLog& log, const Tables& tables) {
    Result<void, LogFault> written;
    ValuesEraser eraser(log, tables,
                        {.write = [&written](const auto& work) { written = work(); },
                         .forget_entries = [](std::uint64_t) { return false; },
                         .scrub_snapshots = {},
                         .running_backup = {}});
    while (written && eraser.step()) {
    }
    return or_failure(written ? eraser.status() : written);
}

// Keys and events that the ledger doesn't have are left out. A value that was outdated when it was
// erased may be current here: then its key loses it, or its webhook is added to `without_url`.
EraseValues repeated_erasure(const EventLog& log, const Tables& tables, ListedErasures listed,
                             std::set<WebhookId>& without_url) {
    const History history(log, tables.use_tail());
    const auto webhooks = tables.webhooks();
    EraseValues erase;
    for (const ErasedValue& value : listed.values) {
        const std::optional<PastEvent> read = history.event(value.seq);
        if (!read || read->event.envelope.time != value.time) continue;
        erase.values.push_back(value);
        const std::string_view name = personal_name(value.ordinal);
        const auto* set = get_if<WebhookSet>(&read->event.body);
        const auto hook = set && name == "url" ? webhooks->find(set->webhook) : webhooks->end();
        if (hook != webhooks->end() && hook->second.url == set->url.value)
            without_url.insert(hook->first);
        const KeyEntry* entry = tables.find_key(read->event.envelope.stream.key);
        if (!entry) continue;
        const KeyState key = entry->state();
        if (const std::uint32_t lost = setting_lost_with(history, key, value.seq, name))
            listed.times[key.id].push_back(loss_of_settings(key, lost));
    }
    for (const auto& [id, erased] : listed.times) {
        const KeyEntry* entry = tables.find_key(id);
        if (!entry) continue;
        const KeyState key = entry->state();
        erase.keys.push_back({.key = id, .revision = key.revision, .times = erased});
        erase.keys.back().times.front().lost |= values_left_of(history, key, erased);
    }
    return erase;
}

// Applications act on metadata, so the operator must learn which remaining owners lose theirs.
std::string lost_metadata_text(const Tables& tables, const EraseValues& erase) {
    std::string text;
    for (const OwnedKey& key : erase.keys) {
        const auto loses_single_value = [](const ErasedKey& time) {
            return time.from == time.until && (time.lost & bit_of(Setting::metadata)) != 0;
        };
        if (std::ranges::any_of(key.times, loses_single_value) &&
            !tables.find_key(key.key)->state().revoked_at)
            text += to_text(key.key) + " still works, but its metadata was erased: set it again\n";
    }
    return text;
}

// The first line of a list of this ledger.
std::string head_of(const EventLog& log, const Tables& tables) {
    const auto first = History(log, tables.use_tail()).event(0);
    return std::string(erasure_list_head) +
           (first ? ledger::to_text(first->event.envelope.id) : std::string());
}

// As lines of a list, with a seq that is after every event.
bool add_erasure_event(const JsonValue& data, std::uint64_t end, ListedErasures& listed) {
    const auto add = [&](const JsonValue& item, std::initializer_list<std::string_view> members) {
        std::string line = std::to_string(UINT64_MAX);
        for (const std::string_view name : members) line += ' ' + value_at(item, name).text;
        return add_line(line, end, listed);
    };
    bool is_sound = true;
    for (const JsonValue& key : value_at(data, "keys").items)
        is_sound &= add(key, {"keyId", "from", "until"});
    for (const JsonValue& value : value_at(data, "values").items)
        is_sound &= add(value, {"name", "seq", "row", "time"});
    return is_sound;
}

}  // namespace

Result<ListedErasures, Failure> list_erasures(const EventLog& log, const Tables& tables,
                                              std::uint64_t events, const KnownErasures& known) {
    const std::string head = head_of(log, tables);
    ListedErasures listed;
    listed.file = known.file;
    for (const std::string& list : known.lists)
        if (const auto added = add_list(list, head, events, listed); !added)
            return Failure{"the backup's list " + added.error(), ExitCode::usage};
    for (const JsonValue& data : known.events)
        if (!add_erasure_event(data, events, listed))
            return Failure{"an erasure in a newer copy is damaged", ExitCode::integrity};
    if (known.file.empty()) return listed;
    const FileText read = within_line_limit(read_file(known.file, erasure_list_bytes_max));
    if (!read.problem.empty())
        return Failure{known.file + " can't be read: " + read.problem, ExitCode::error};
    if (const auto added = add_list(read.text, head, events, listed); !added)
        return Failure{known.file + ' ' + added.error(), ExitCode::usage};
    return listed;
}

Result<void, Failure> check_erasure_file(const std::string& file) {
    std::error_code error;
    if (std::filesystem::file_size(file, error) <= erasure_list_bytes_max || error) return {};
    return Failure{file + " can't be read: longer than " + std::to_string(erasure_list_bytes_max) +
                   " bytes"};
}

Result<void, Failure> erase_again(EventLog& log, Tables& tables, ListedErasures listed,
                                  std::string& told) {
    const std::string file = listed.file;
    std::set<WebhookId> without_url;
    EraseValues erase = repeated_erasure(log, tables, std::move(listed), without_url);
    const std::size_t keys = erase.keys.size(), values = erase.values.size();
    if (keys + values == 0) {
        if (!file.empty()) told += file + " has no erasure that this ledger lacks\n";
        return {};
    }
    told +=
        "erased again: personal data of " + std::to_string(keys) + (keys == 1 ? " key" : " keys");
    if (values > 0)
        told += " and " + std::to_string(values) + (values == 1 ? " other value" : " other values");
    told += "; start the server to delete its last copies from the files\n";
    told += lost_metadata_text(tables, erase);
    for (const WebhookId& id : without_url)
        told += "removed the webhook " + to_text(id) + ", because its URL was erased\n";
    const std::uint32_t old_format = tables.formats()->agreed;
    TRY(or_failure(state_erasures(log, tables, system_clock(), system_random(), std::move(erase),
                                  {without_url.begin(), without_url.end()})));
    if (const std::uint32_t format = tables.formats()->agreed; format > old_format)
        told += format_moved_text(format) + '\n';
    return delete_values(log, tables);
}

}}  // namespace keyledger::tools

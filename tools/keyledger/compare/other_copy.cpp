#include "tools/keyledger/compare/other_copy.hpp"

#include "http/text/input_file.hpp"
#include "http/text/json_build.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/export/event_json.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/input/json_size.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <filesystem>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t read_bytes_at_once = std::size_t{1024} * 1024;
constexpr std::size_t exported_line_bytes_max = std::size_t{64} * 1024 * 1024;

Result<void, Failure> read_other_directory(const std::string& data, const TakeOtherEvent& take) {
    TRY(require_ledger(data, Access::read));
    if (const auto irregular = irregular_in(data)) return Failure{*irregular, ExitCode::integrity};
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    const auto unreadable = [&data](std::uint64_t seq) {
        return Failure{"event " + std::to_string(seq) + " of " + data +
                           " is damaged, or needs a newer version of keyledger",
                       ExitCode::integrity};
    };
    ProgressLine progress;
    const std::uint64_t all = ledger.log->next_seq();
    const auto cursor = ledger.log->scan(0);
    while (const auto item = cursor->next()) {
        auto event = decode(item->leaf, item->personal);
        if (!event) return unreadable(item->seq);
        if (!take(other_event_of(*std::move(event)))) return {};
        progress.show({.doing = "read",
                       .done = item->seq,
                       .things = "events",
                       .bytes_done = item->seq,
                       .bytes_all = all});
    }
    if (!cursor->status()) return Failure{cursor->status().error().what, ExitCode::integrity};
    // A node that was killed may have its last events only in the Raft log.
    std::uint64_t seq = all;
    for (const StoredEvent& stored : events_behind(*ledger.log)) {
        auto event = decode(stored.leaf, stored.personal);
        if (!event) return unreadable(seq);
        if (!take(other_event_of(*std::move(event)))) return {};
        ++seq;
    }
    return {};
}

// Checks are most of an export, so only the members before their rows are parsed here.
std::optional<JsonValue> head_of_exported(std::string_view line) {
    const std::size_t data = line.find(R"(,"data":{"node":)");
    if (data != line.npos && line.ends_with("]}") && line.find(R"({"seq":)", 1) == line.npos) {
        auto head = parse_answer(std::string(line.substr(0, data)) + R"(,"data":{}})");
        if (head && text_at(*head, "type") == KeysUsed::event_kind.name) return head;
    }
    return parse_answer(line);
}

std::optional<OtherEvent> other_event_in(std::string_view line) {
    const auto head = head_of_exported(line);
    const auto seq = head ? number_at(*head, "seq") : std::nullopt;
    if (!seq || !head->find("data") || text_at(*head, "type").empty()) return {};
    OtherEvent other{*seq, text_at(*head, "type"), {}};
    other.document = [text = std::string(line)] { return parse_answer(text); };
    return other;
}

Result<void, Failure> read_other_export(const std::string& name, const TakeOtherEvent& take) {
    InputFile file(name);
    TextFile text(file);
    if (text.peek().starts_with('['))
        return Failure{name +
                       " is a JSON array: write one event in each line, as jq -c '.[]' does"};
    text.accept_returns();
    std::string rest;
    std::uint64_t number = 0;
    bool has_events = false;
    const auto above_limit = [&name](std::uint64_t line, std::size_t limit, const char* unit) {
        return Failure{name + ":" + std::to_string(line) + " is not an event: it is longer than " +
                       std::to_string(limit) + " " + unit};
    };
    for (bool more = true; more;) {
        const std::size_t searched = rest.size();
        if (searched > exported_line_bytes_max)
            return above_limit(number + 1, exported_line_bytes_max, "bytes");
        more = text.read(rest, read_bytes_at_once);
        if (!file.problem().empty()) return Failure{name + " can't be read: " + file.problem()};
        if (!more) rest += '\n';
        std::size_t begin = 0;
        for (std::size_t end = searched; (end = rest.find('\n', end)) != rest.npos; begin = ++end) {
            ++number;
            std::string_view line = std::string_view(rest).substr(begin, end - begin);
            line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
            if (line.empty()) continue;
            if (has_too_many_values(line))
                return above_limit(number, saved_row_values_max, "values");
            auto event = other_event_in(line);
            if (!event)
                return Failure{name + ":" + std::to_string(number) +
                               " is not an event in the format of `keyledger audit export`"};
            has_events = true;
            if (!take(*std::move(event))) return {};
        }
        rest.erase(0, begin);
    }
    if (!has_events) return Failure{name + " is empty, so nothing was compared"};
    return {};
}

}  // namespace

OtherEvent other_event_of(Event event) {
    OtherEvent other{event.envelope.seq, std::string(type_name(event.body)), {}};
    other.document = [kept = std::move(event)] {
        std::string text;
        append_event(text, kept, {});
        return parse_answer(text);
    };
    return other;
}

Result<void, Failure> read_other_copy(const std::string& from, const TakeOtherEvent& take) {
    std::error_code error;
    return std::filesystem::is_directory(from, error) ? read_other_directory(from, take)
                                                      : read_other_export(from, take);
}

}}  // namespace keyledger::tools

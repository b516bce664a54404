#include "tools/keyledger/audit/audit.hpp"

#include "http/requests/query.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/export_cursor.hpp"
#include "ledger/log/export_log.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/customer_status.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/export/exported_event.hpp"
#include "projections/replay/replay.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/audit/actor_names.hpp"
#include "tools/keyledger/audit/export_source.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/offline/verified_export.hpp"
#include "tools/keyledger/report/verdict_code.hpp"
#include "tools/keyledger/store/bucket_address.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t write_bytes = 64 * 1024;

ExitCode tell(ExitCode exit_code, const std::string& what) {
    print_error("keyledger audit: " + what);
    return exit_code;
}

// Standard output, or a new file, which has ".partial" behind its name until `finish`; without that
// nothing is left of it. What could not be written is a failure, and said.
class Lines {
public:
    Lines() = default;
    Lines(const Lines&) = delete;
    Lines& operator=(const Lines&) = delete;
    ~Lines() {
        if (file_) ::unlink(unfinished_.c_str());
    }

    ExitCode open(const std::string& path) {
        const auto refuse = [](const std::string& file, int why) {
            return tell(why == EEXIST ? ExitCode::conflict : ExitCode::error,
                        file + " can't be created: " + std::strerror(why));
        };
        struct stat status {};
        if (::lstat(path.c_str(), &status) == 0) return refuse(path, EEXIST);
        path_ = path;
        unfinished_ = path + ".partial";
        file_.reset(std::fopen(unfinished_.c_str(), "wx"));
        return file_ ? ExitCode::success : refuse(unfinished_, errno);
    }
    bool write(std::string& document) {
        buffer_.append(document).push_back('\n');
        document.clear();
        return buffer_.size() < write_bytes || flush();
    }
    bool flush() {
        const bool whole = file_ ? write_to_file() : print_all(buffer_);
        buffer_.clear();
        return whole;
    }

    bool finish() {
        if (!flush()) return false;
        if (!file_) return true;
        const bool named = ::fsync(::fileno(file_.get())) == 0 &&
                           ::rename(unfinished_.c_str(), path_.c_str()) == 0;
        if (!named) return fail();
        file_.reset();
        return true;
    }

private:
    struct Close {
        void operator()(std::FILE* file) const { std::fclose(file); }
    };

    bool write_to_file() {
        std::FILE* const file = file_.get();
        const bool whole = std::fwrite(buffer_.data(), 1, buffer_.size(), file) == buffer_.size();
        return (whole && std::fflush(file) == 0) || fail();
    }

    static bool fail() {
        tell(ExitCode::error, std::string("can't write the output: ") + std::strerror(errno));
        return false;
    }

    std::unique_ptr<std::FILE, Close> file_;  // null: standard output
    std::string path_, unfinished_;
    std::string buffer_;
};

// A ledger that is open for reading alone, and the faults of those reads.
struct Audited {
    std::unique_ptr<EventLog> log;
    std::shared_ptr<Result<void, LogFault>> status = std::make_shared<Result<void, LogFault>>();
    ExitCode exit_code = ExitCode::success;
};

// What the log holds must extend the directory's last checkpoint: one that was cut says so.
std::optional<std::string> wrong_with_checkpoint(const DirectoryKeys& own, const std::string& data,
                                                 const EventLog& log) {
    const CheckpointFile file = read_checkpoint_file(checkpoint_path(data), own.keys);
    if (!file.status) return file.status.error().what;
    if (!file.checkpoint) return checkpoint_path(data) + " is missing";
    return contradiction_with_tail(log, file.checkpoint->checkpoint.tree);
}

Audited open_audited(const CommandLine& line) {
    Audited audited;
    const auto refuse = [&](ExitCode exit_code, const std::string& what) {
        audited.exit_code = tell(exit_code, what);
        return std::move(audited);
    };
    const std::optional<std::string> data = line.value("data");
    if (line.has("export")) {
        if (data) return refuse(ExitCode::usage, "give either --data or --export");
        const auto from = open_verified_export(line);
        if (!from) return refuse(from.error().exit_code, from.error().what);
        const std::uint64_t size = from->found.head.size;
        audited.log = std::make_unique<ExportLog>(from->directory, size, size);
        tell(ExitCode::success, std::string(export_lacks_personal));
        return audited;
    }
    if (!data) return refuse(ExitCode::usage, "--data DIR is missing");
    if (const auto found = require_ledger(*data, Access::read); !found)
        return refuse(found.error().exit_code, found.error().what);
    if (const auto irregular = irregular_in(*data)) return refuse(ExitCode::integrity, *irregular);
    if (const std::optional<long> process = process_using(ledger_path(*data))) {
        return refuse(
            ExitCode::unavailable,
            *data + " is in use by process " + std::to_string(*process) +
                ". Stop that server first, or query it: `keyledger events list -o ndjson` shows "
                "the history, `keyledger keys get KEY --as-of` shows a key at an earlier time");
    }
    OpenedLedger opened = open_ledger_to_read(
        *data, [status = audited.status](const LogFault& what) { *status = what; });
    if (!opened.log) return refuse(verdict_code(opened.problem, opened.exit_code), opened.problem);
    const auto own = directory_keys(*data, line.value("signing-key"));
    if (!own) return refuse(signing_key_failure_code(line), own.error());
    if (const auto wrong = wrong_with_checkpoint(*own, *data, *opened.log)) {
        return refuse(ExitCode::integrity, *wrong);
    }
    if (const auto more = told_of_last_events(*opened.log)) tell(ExitCode::success, *more);
    audited.log = std::move(opened.log);
    return audited;
}

// The events of a ledger or an archive.
struct Events {
    std::uint64_t size = 0;
    std::function<std::unique_ptr<EventCursor>(std::uint64_t seq)> from;
    std::shared_ptr<Result<void, LogFault>> status = std::make_shared<Result<void, LogFault>>();
};

Events events_of(const Audited& audited) {
    const EventLog& log = *audited.log;
    return {log.next_seq(), [&log](std::uint64_t seq) { return log.scan(seq); }, audited.status};
}

// How many are not later than `time`.
std::uint64_t count_until(const Events& events, Timestamp time) {
    std::uint64_t low = 0, high = events.size;
    LeafLinks links;
    while (low < high) {
        const std::uint64_t middle = low + (high - low) / 2;
        const std::unique_ptr<EventCursor> cursor = events.from(middle);
        const auto item = cursor->next();
        if (!item) *events.status = cursor->status();
        const bool is_earlier = item && read_links(item->leaf, links) && links.time <= time;
        (is_earlier ? low : high) = is_earlier ? middle + 1 : middle;
    }
    return low;
}

struct Bound {
    std::optional<std::uint64_t> seq;  // nothing: before all events
    std::optional<Timestamp> time;     // if it was given as one
};

// Of a time: the first event that is not before it, or the last one that is not after it.
enum class Side : std::uint8_t { first, last };

// `otherwise` if the flag isn't given.
Result<Bound, ExitCode> read_bound(const CommandLine& line, const char* name, const Events& events,
                                   std::uint64_t otherwise, Side side) {
    const std::optional<std::string> text = line.value(name);
    if (!text) return Bound{otherwise, {}};
    const std::string flag = std::string("--") + name;
    const Timestamp now = system_clock().now();
    std::optional<Moment> moment =
        parse_moment(*text, now, side == Side::last ? TimeRole::range_last : TimeRole::past);
    if (!moment) {
        return tell(ExitCode::usage, flag +
                                         " must be a seq, a time such as 2026-11-21T20:53:04Z, or "
                                         "a relative time such as -24h");
    }
    if (const auto* seq = std::get_if<std::uint64_t>(&*moment)) {
        // An export that continues the last one may begin after the newest event.
        if (*seq < events.size + (side == Side::first ? 1 : 0)) return Bound{*seq, {}};
        const std::optional<Timestamp> meant = past_unix_time(*seq, now);
        if (!meant || count_until(events, *meant) == 0) {
            return tell(ExitCode::not_found,
                        flag + ": the " + (line.has("export") ? "export" : "ledger") +
                            " ends with event " + std::to_string(events.size - 1) +
                            ", and the number is no Unix time between its first event and now");
        }
        moment = *meant;
    }
    const Timestamp time = std::get<Timestamp>(*moment);
    if (side == Side::first) return Bound{count_until(events, time - Duration(1)), time};
    const std::uint64_t count = count_until(events, time);
    return Bound{count == 0 ? std::nullopt : std::optional(count - 1), time};
}

ExitCode print_keys(const Tables& tables, const std::optional<KeyId>& wanted, Timestamp at) {
    Lines lines;
    std::string document;
    for (const KeyEntry& entry : tables.keys()) {
        if (wanted && entry.id != *wanted) continue;
        const KeyState key = entry.state();
        const KeyUse use = entry.use();
        const KeyEntry* found =
            key.settings.account ? tables.find_key(*key.settings.account) : nullptr;
        const KeyState account = found ? found->state() : KeyState();
        const auto standing = AccountStanding::of(found ? &account : nullptr);
        // As in reports, readers take `active` for a key that worked.
        KeyState judged = key;
        standing.impose_on(judged);
        JsonWriter writer(document);
        write_key_members(writer.begin_object(), key, use, at, tables.secret_uses().times(key, use),
                          KeyReader::administrator, customer_status_text(judged, at));
        write_account_standing(writer, standing, at);
        writer.end_object();
        if (!lines.write(document)) return ExitCode::error;
    }
    return lines.flush() ? ExitCode::success : ExitCode::error;
}

// The ledger is named by its first event.
std::optional<Uuid> ledger_id(const Events& events) {
    const std::unique_ptr<EventCursor> cursor = events.from(0);
    const auto item = cursor->next();
    if (!item && !cursor->status()) tell(ExitCode::integrity, cursor->status().error().what);
    const auto first = item ? decode(item->leaf, item->personal) : std::nullopt;
    if (!first) return {};
    return first->envelope.id;
}

ExitCode export_events(const Events& events, ExportFormat format, std::uint64_t from,
                       std::uint64_t until, Lines& lines) {
    const std::optional<Uuid> ledger = ledger_id(events);
    if (!ledger) return tell(ExitCode::integrity, "event 0 can't be read");
    std::string document;
    std::uint64_t removed = 0;
    ActorNames names(events.from);
    const std::unique_ptr<EventCursor> cursor = events.from(from);
    while (const auto item = cursor->next()) {
        if (item->seq > until) break;
        std::optional<Event> event = decode(item->leaf, item->personal);
        if (!event) {
            lines.flush();
            if (is_of_newer_format(item->leaf)) {
                return tell(ExitCode::error,
                            "event " + std::to_string(item->seq) + " " + has_newer_format);
            }
            return tell(
                ExitCode::integrity,
                "event " + std::to_string(item->seq) +
                    " is damaged; the export stops before it, and --to FILE is not created");
        }
        if (holds_alternative<EventRemoved>(event->body)) {
            ++removed;
            continue;
        }
        names.name(event->envelope);
        append_exported(document, format, *event, stored_leaf_hash(item->leaf), *ledger);
        if (!lines.write(document)) return ExitCode::error;
    }
    if (!lines.flush()) return ExitCode::error;
    if (!cursor->status()) return tell(ExitCode::integrity, cursor->status().error().what);
    if (removed > 0)
        tell(ExitCode::success, grouped(removed) +
                                    " events are left out: their details were removed by the "
                                    "retention rule (see the events DetailsRemoved)");
    return ExitCode::success;
}

// What was asked for of these events, to standard output or a file.
ExitCode export_asked(const CommandLine& line, const Events& events, ExportFormat format) {
    const Bound from = TRY(read_bound(line, "from", events, 0, Side::first));
    const Bound until = TRY(
        read_bound(line, "until", events, std::numeric_limits<std::uint64_t>::max(), Side::last));
    if (!*events.status) return tell(ExitCode::integrity, events.status->error().what);
    Lines lines;
    if (const std::optional<std::string> to = line.value("to")) {
        if (const ExitCode opened = lines.open(*to); opened != ExitCode::success) return opened;
    }
    if (until.seq) {
        const ExitCode exported = export_events(events, format, *from.seq, *until.seq, lines);
        if (exported != ExitCode::success) return exported;
    }
    if (!*events.status) return tell(ExitCode::integrity, events.status->error().what);
    return lines.finish() ? ExitCode::success : ExitCode::error;
}

ExitCode export_archive(const CommandLine& line, const std::string& archive, ExportFormat format) {
    if (line.has("data"))
        return tell(ExitCode::usage, "--archive with --data needs --format tiles");
    const auto opened = open_export_source(archive, line);
    if (!opened) return tell(opened.error().exit_code, opened.error().what);
    ExportSource source = *opened;
    const auto& outage = *source.outage;
    const auto size = hold_to_checkpoint(source.files);
    if (!size) return tell(outage.value_or(size.error()).exit_code, size.error().what);
    const auto from = [&](std::uint64_t seq) {
        return std::make_unique<ExportCursor>(source.files, *size, seq);
    };
    const ExitCode exported = export_asked(line, {*size, from}, format);
    return outage ? outage->exit_code : exported;
}

}  // namespace

ExitCode run_audit_replay(const CommandLine& line) {
    std::optional<KeyId> key;
    const bool is_export = line.has("export");
    if (line.has("key") && !is_export)
        return tell(ExitCode::usage, "--key needs --export; to show one key, use --id");
    if (const std::optional<std::string> text = line.value("id")) {
        key = parse_key_id(*text);
        if (!key) return tell(ExitCode::usage, "--id must be a key ID, key_...");
    }
    const Audited audited = open_audited(line);
    if (!audited.log) return audited.exit_code;
    const std::uint64_t newest = audited.log->next_seq() - 1;
    const Bound until = TRY(read_bound(line, "until", events_of(audited), newest, Side::last));
    Tables tables;
    const std::uint64_t end = until.seq ? std::min(*until.seq, newest) + 1 : 0;
    ProgressLine progress;
    const RestoreResult result =
        replay(*audited.log, tables, end, progress_on(progress, "replayed"));
    progress.clear();
    if (const auto problem = problem_of(result)) return tell(ExitCode::integrity, *problem);
    if (!*audited.status) return tell(ExitCode::integrity, audited.status->error().what);
    if (is_export && end > newest && until.time > tables.ledger_time()) {
        return tell(ExitCode::not_found, "--until: the export ends with event " +
                                             std::to_string(newest) + " at " +
                                             to_rfc3339(tables.ledger_time()));
    }
    if (tables.base().missing != MissingDetails::none)
        tell(ExitCode::success,
             "the last uses and quotas may be out of date: the retention rule has removed the "
             "details of earlier checks, and no later summary is included");
    if (key && !tables.find_key(*key)) {
        return tell(ExitCode::not_found, "key " + to_text(*key) + " did not exist at that time");
    }
    return print_keys(tables, key, until.time.value_or(tables.ledger_time()));
}

ExitCode run_audit_export(const CommandLine& line) {
    const std::string name = line.value("format").value_or("ndjson");
    const bool to_bucket = is_bucket_url(line.value("to").value_or(""));
    if (line.has("allow-removed") && (to_bucket || line.has("confirm"))) {
        return tell(ExitCode::usage,
                    "an export with --allow-removed is not an archive: write it to a directory, "
                    "without --confirm");
    }
    if (line.has("allow-removed") && name != "tiles")
        return tell(ExitCode::usage, "--allow-removed needs --format tiles");
    if (line.has("confirm") && !to_bucket) {
        return tell(ExitCode::usage,
                    "--confirm needs --to s3://BUCKET/PREFIX; otherwise use `archive confirm`");
    }
    for (const std::string flag : {"label", "url", "ca", "token-file"}) {
        if (line.has(flag) && !line.has("confirm"))
            return tell(ExitCode::usage, "--" + flag + " needs --confirm; an export reads --data");
    }
    if (name == "tiles") return run_audit_export_tiles(line);
    if (to_bucket) return tell(ExitCode::usage, "only --format tiles can go to a bucket");
    const std::optional<ExportFormat> format = parse_export_format(name);
    if (!format)
        return tell(ExitCode::usage, "--format must be ndjson, cloudevents, ocsf or tiles");
    if (const auto archive = line.value("archive")) return export_archive(line, *archive, *format);
    const Audited audited = open_audited(line);
    if (!audited.log) return audited.exit_code;
    return export_asked(line, events_of(audited), *format);
}

}}  // namespace keyledger::tools

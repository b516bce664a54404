#include "tools/keyledger/backup/backup_source.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"
#include "ledger/backup/backup_directory.hpp"
#include "ledger/backup/backup_writer.hpp"
#include "ledger/backup/bucket_manifest.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/proof/saved_note.hpp"
#include "projections/history/past_erasures.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/integrity/backup_check.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/recovered_ledger.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/copied_ledger.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/newest_backup.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <filesystem>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

std::string increment_body(const BackupBase& base, std::size_t files) {
    JsonValue body = json_object(), have = json_array({});
    for (const HeldFile& file : std::span(base.have).first(files)) {
        JsonValue& item = have.items.emplace_back(json_object());
        add_member(item, "name", json_text(file.name));
        add_member(item, "bytes", json_number(file.bytes));
        add_member(item, "crc32c", json_number(file.crc32c));
        add_member(item, "sha256", json_text(to_hex(view_of(file.digest))));
    }
    add_member(body, "have", std::move(have));
    if (base.after) {
        JsonValue after = json_object();
        add_member(after, "events", json_number(base.after->size));
        add_member(after, "root", json_text(to_hex(view_of(base.after->root))));
        add_member(body, "after", std::move(after));
    }
    return to_json(body);
}

void warn_unverified(const CommandLine& line, std::string_view reason) {
    say(line, "warning: " + shown_text(unverified_notice(reason)), ExitCode::success);
}

class RunningSource final : public BackupSource {
public:
    explicit RunningSource(Api& api) : api_(api) {}

    ExitCode send(const TakeArchive& take, Increment* increment) override {
        bool is_wanted = true;
        const HttpAnswer answer =
            ask([&](std::string_view piece) { return is_wanted = take(piece); }, increment);
        // The receiver may have stopped because it has the whole archive.
        if (!is_wanted) return increment ? describe(answer, *increment) : ExitCode::success;
        if (answer.interrupted || answer.status == 0)
            return api_.fail(answer.problem + "; the backup was interrupted",
                             ExitCode::unavailable);
        if (answer.status / 100 != 2) return api_.fail(answer);
        if (!answer.header("X-Backup-Unverified").empty())
            warn_unverified(api_.line(), answer.header("X-Backup-Unverified"));
        return increment ? describe(answer, *increment) : ExitCode::success;
    }

    ExitCode confirm() override {
        JsonValue body = json_object();
        if (const auto every = api_.line().value("every"))
            add_member(body, "every", json_text(*every));
        const HttpAnswer answer =
            api_.ask_patiently(api_.call("POST", "/v1/backups:confirm", to_json(body)));
        if (answer.status == 204) return ExitCode::success;
        return api_.fail("the backup is stored, but the server hasn't noted it", api_.fail(answer));
    }

    void note_full_backup() override {
        const HttpAnswer answer =
            api_.ask(api_.call("POST", "/v1/backups:confirm", R"({"keepSchedule":true})"));
        if (answer.status == 204) return;
        api_.fail("warning: the backup is stored, but the server hasn't confirmed that it noted it",
                  ExitCode::success);
    }

private:
    // If the list is above the server's limit, a part of it still saves work.
    HttpAnswer ask(const TakeArchive& take, const Increment* increment) {
        const std::string path = backup_request_path(api_.line());
        if (!increment) return api_.stream(api_.call("POST", path), take);
        const BackupBase& base = increment->base;
        for (std::size_t files = std::min(base.have.size(), backup_files_max);; files /= 2) {
            HttpCall call = api_.call("POST", path, increment_body(base, files));
            call.headers.push_back({"X-Backup-Verdict", "true"});
            HttpAnswer answer = api_.stream(call, take);
            if (answer.status != 413 || files == 0) return answer;
        }
    }

    ExitCode describe(const HttpAnswer& archive, Increment& increment) {
        const auto root = digest_from_hex(archive.header("X-Backup-Root"));
        if (!root) return api_.fail("the response lacks the header X-Backup-Root", ExitCode::error);
        increment.lineage = {*root, archive.header("X-Backup-Continues") == "true"};
        HttpAnswer list = api_.ask_patiently(api_.call("GET", "/v1/erasures?format=list"));
        if (list.status != 200) return api_.fail(list);
        if (!list.body.starts_with(erasure_list_head) || !list.body.ends_with("\nend\n"))
            return api_.fail("the server's list of erasures is invalid", ExitCode::integrity);
        increment.erasures = std::move(list.body);
        return ExitCode::success;
    }

    Api& api_;
};

// A data directory that is open for a backup.
struct StoppedLedger {
    std::unique_ptr<CopiedLedger> copied;  // outlives the ledger that was opened in it
    OpenedLedger ledger;
    std::string copy_directory;
    std::string checkpoint;
    std::vector<VerifierKey> keys;
    std::string signing_key;
};

// A start would put the last events in their place, as a restoration does.
Result<void, Failure> put_last_events_in_place(const std::string& data, OpenedLedger& ledger) {
    ledger.log.reset();
    if (const auto left = leave_cluster(ledger_path(data)); !left)
        return Failure{left.error().what, ExitCode::conflict};
    ledger = open_ledger(data, {});
    if (!ledger.log) return Failure{ledger.problem, ExitCode::conflict};
    return {};
}

Result<StoppedLedger, Failure> open_source(const CommandLine& line, const std::string& data,
                                           const std::string& scratch) {
    StoppedLedger source;
    // RocksDB writes where it makes a copy of one moment.
    const bool is_read_only = is_mounted_read_only(data);
    TRY(require_ledger(data, is_read_only ? Access::read : Access::write));
    if (const std::optional<long> process = process_using(ledger_path(data))) {
        return Failure{data + " is in use by process " + std::to_string(*process) +
                           "; to back up a running server, use --url instead of --data",
                       ExitCode::unavailable};
    }
    std::string opened = data;
    if (is_read_only) {
        if (const auto irregular = irregular_in(data))
            return Failure{*irregular, ExitCode::integrity};
        source.copied = TRY(or_failure(CopiedLedger::make(data, scratch)));
        opened = source.copied->data();
    }
    source.copy_directory = backup_copy_path(opened);
    // Nobody writes to it, or makes another backup, as long as it is open.
    source.ledger = open_ledger(opened, {});
    if (!source.ledger.log) return Failure{source.ledger.problem, source.ledger.exit_code};
    auto own = known_keys(data, line.value("signing-key"));
    if (!own) return Failure{own.error(), ExitCode::integrity};
    source.keys = std::move(own->keys);
    FileBytes read = read_regular_file(checkpoint_path(data), note_bytes_max);
    if (!read.status)
        return Failure{read.status.error().what + "; " + advice_on_checkpoint(data),
                       ExitCode::integrity};
    source.checkpoint = as_signed(read.bytes);
    const auto newest = open_checkpoint(source.checkpoint, source.keys);
    if (newest)
        if (auto first = wants_a_start(data, *source.ledger.log, newest->checkpoint.tree)) {
            if (!source.copied) return Failure{*first, ExitCode::conflict};
            TRY(put_last_events_in_place(opened, source.ledger));
        }
    if (line.has("with-log-key")) {
        source.signing_key = line.value("signing-key").value_or(signing_key_path(data));
        if (own->came_with_events)
            return Failure{why_no_signing_key(data, source.signing_key).value_or(""),
                           ExitCode::not_found};
    }
    return source;
}

class StoppedSource final : public BackupSource {
public:
    StoppedSource(const CommandLine& line, std::string scratch)
        : line_(line), scratch_(std::move(scratch)) {}

    ExitCode send(const TakeArchive& take, Increment* increment) override {
        const auto opened = open_source(line_, line_.value("data").value_or(""), scratch_);
        if (!opened) return say(line_, opened.error());
        const StoppedLedger& source = *opened;
        auto made = BackupCopy::make({.log = *source.ledger.log,
                                      .directory = source.copy_directory,
                                      .checkpoint = [&source] { return source.checkpoint; },
                                      .keys = source.keys,
                                      .signing_key = source.signing_key,
                                      .base = increment ? increment->base : BackupBase{}});
        if (!made) return say(line_, made.error().what, ExitCode::integrity);
        auto& copy = *made;
        std::optional<BackupWriter> writer;
        const auto warn = [&](std::string_view reason) {
            if (writer) writer->note_unverified();
            warn_unverified(line_, reason);
        };
        BackupCheck check;
        if (line_.has("no-verify"))
            warn(verification_is_off);
        else
            check = backup_check(*copy, warn);
        writer.emplace(std::move(copy), system_clock().now(), std::move(check));
        if (increment) {
            const UseTail no_uses;
            writer->state_verdict();
            increment->lineage = writer->lineage();
            increment->erasures = erasure_list(History(*source.ledger.log, no_uses));
        }
        for (;;) {
            const auto piece = writer->next();
            if (!piece) return say(line_, piece.error().what, exit_code_of(piece.error()));
            if (piece->empty() || !take(*piece)) return ExitCode::success;
        }
    }

    ExitCode confirm() override {
        note_full_backup();
        return ExitCode::success;
    }

    void note_full_backup() override {
        NewestBackup(line_.value("data").value_or("")).note(system_clock().now(), std::nullopt);
    }

private:
    const CommandLine& line_;
    std::string scratch_;
};

}  // namespace

std::string backup_request_path(const CommandLine& line) {
    return line.has("no-verify") ? "/v1/backups?verify=false" : "/v1/backups";
}

std::unique_ptr<BackupSource> server_source(Api& api) {
    return std::make_unique<RunningSource>(api);
}

std::unique_ptr<BackupSource> directory_source(const CommandLine& line, std::string scratch) {
    return std::make_unique<StoppedSource>(line, std::move(scratch));
}

Result<BackupManifest, ExitCode> receive_backup(const CommandLine& line, const SendArchive& send,
                                                BackupFiles& files,
                                                std::span<const HeldFile> have) {
    BackupReader reader(files, have);
    Result<void, BackupFault> taken;
    ProgressLine progress;
    const ExitCode sent = send([&](std::string_view piece) {
        progress.show({.doing = "copied",
                       .done = reader.bytes_taken(),
                       .things = "bytes",
                       .bytes_done = reader.bytes_taken(),
                       .bytes_all = 0});
        taken = reader.take(piece);
        // After an archive with a flaw, the server breaks the connection to alarm other clients.
        return taken && !(reader.is_whole() && !reader.manifest().flaw.empty());
    });
    progress.clear();
    if (sent != ExitCode::success) return sent;
    if (!taken) return say(line, failure_of(taken.error()));
    if (!reader.is_whole())
        return say(line, "the backup was interrupted: its end is missing", ExitCode::unavailable);
    return reader.manifest();
}

Result<BackupManifest, ExitCode> receive_backup(const CommandLine& line, const SendArchive& send,
                                                const std::string& directory) {
    if (const auto unused = check_unused(directory); !unused)
        return say(line, unused.error().what, ExitCode::conflict);
    const auto made = BackupDirectory::make(directory);
    if (!made) {
        std::error_code error;
        const bool is_taken = std::filesystem::exists(without_slash(directory) + ".partial", error);
        return say(line, made.error().what, is_taken ? ExitCode::conflict : ExitCode::error);
    }
    BackupDirectory& files = **made;
    BackupManifest received = TRY(receive_backup(line, send, files));
    if (const auto finished = files.finish(); !finished)
        return say(line, finished.error().what, ExitCode::error);
    return received;
}

ExitCode report_unrestorable(const CommandLine& line, const BackupManifest& manifest,
                             const std::string& place) {
    return say(line,
               "the backup was written to " + place + ", but it can't be restored: " +
                   shown_text(manifest.flaw) + "; keep your earlier backups, and try another node",
               ExitCode::integrity);
}

std::string backup_summary(const BackupManifest& manifest, const std::string& place) {
    return "backed up " + grouped(manifest.events) + " events, " + grouped(manifest.bytes) +
           " bytes, to " + place;
}

ExitCode show_backup_made(const CommandLine& line, const BackupManifest& manifest,
                          const std::string& place, const std::optional<BucketUpload>& upload) {
    const std::string format = line.value("output").value_or("table");
    if (format == "table") {
        const std::string more =
            upload ? " as " + upload->name + "; uploaded " + grouped(upload->bytes) + " bytes" : "";
        return show(backup_summary(manifest, place) + more + "\n");
    }
    JsonValue made = json_object();
    add_member(made, "to", json_text(place));
    add_member(made, "events", json_number(manifest.events));
    add_member(made, "bytes", json_number(manifest.bytes));
    if (upload) {
        add_member(made, "name", json_text(upload->name));
        add_member(made, "uploadedBytes", json_number(upload->bytes));
    }
    return show(format == "json" ? indented_json(made) : to_json(made) + "\n");
}

}}  // namespace keyledger::tools

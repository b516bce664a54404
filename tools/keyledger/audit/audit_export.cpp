#include "http/reports/consistency.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/rules/retention.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/audit/bucket_archive.hpp"
#include "tools/keyledger/audit/export_source.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/report/verdict_code.hpp"
#include "tools/keyledger/terminal/progress.hpp"

namespace keyledger { inline namespace tools {
namespace {

// A confirmation lets the server remove details, so it must have the history that was archived.
ExitCode require_same_history(Api& api, const TreeHead& archived) {
    constexpr int attempts = 10;  // another node may publish its checkpoint a little later
    for (int attempt = 1;; ++attempt) {
        const HttpAnswer answer = api.ask_patiently(api.call("GET", "/v1/ledger/checkpoint"));
        if (answer.status != 200) return api.fail(answer);
        const auto served = unverified_checkpoint(answer.body);
        if (served && served->tree.size >= archived.size) {
            const Called<bool> proved = ask_consistency(api, archived, served->tree);
            if (!proved) return api.fail(proved.error());
            if (*proved) return ExitCode::success;
        } else if (served && attempt < attempts) {
            api.client().pause(std::chrono::milliseconds(200));
            continue;
        }
        return api.fail("nothing is confirmed: the server does not have the history of --data",
                        ExitCode::conflict);
    }
}

ExitCode confirm_upload(Api& api, const TreeHead& archived, std::string label) {
    if (const ExitCode same = require_same_history(api, archived); same != ExitCode::success)
        return same;
    while (label.size() > archive_label_characters_max || !is_utf8(label)) label.pop_back();
    label = api.line().value("label").value_or(label);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("until", archived.size).field("label", std::string_view(label));
    writer.end_object();
    TRY(api.understand(api.ask_patiently(api.call("POST", "/v1/ledger/archive:confirm", body)),
                       {"archivedUntil"}));
    return show("confirmed that " + grouped(archived.size) + " events are archived\n");
}

ExitCode export_to_bucket(const CommandLine& line, ArchiveInput input, ProgressLine& progress) {
    if (line.has("from") || line.has("until"))
        return say(line, "an archive has all events: omit --from and --until", ExitCode::usage);
    const auto access = line.has("confirm") ? api_access(line) : ApiAccess();
    if (!access) return say(line, access.error());
    const auto opened = Bucket::open(*line.value("to"), line);
    if (!opened) return say(line, opened.error());
    Bucket& bucket = **opened;
    if (const auto archive = line.value("archive")) {
        const auto source = open_export_source(*archive, line);
        if (!source) return say(line, source.error());
        input.earlier = source->files;
    }
    const auto result = upload_archive(bucket, input);
    progress.clear();
    if (!result) return say(line, result.error());
    const ArchiveUpload& uploaded = *result;
    if (uploaded.repaired > 0) {
        say(line, "warning: missing or damaged tiles replaced: " + grouped(uploaded.repaired),
            ExitCode::success);
    }
    for (const std::string& warning : uploaded.warnings)
        say(line, "warning: " + warning, ExitCode::success);
    const TreeHead& tree = input.checkpoint.checkpoint.tree;
    const ExitCode shown = show("exported " + grouped(tree.size) + " events to " + bucket.url_of() +
                                "; uploaded " + grouped(uploaded.bytes) + " bytes\n");
    if (shown != ExitCode::success || !line.has("confirm")) return shown;
    Api api(line, *access);
    return confirm_upload(api, tree, bucket.url_of());
}

// Verifiers accept a hash only if the export also has the event that ordered its removal.
bool has_unsigned_removal(const EventLog& log, std::uint64_t signed_size) {
    const std::unique_ptr<EventCursor> cursor = log.scan(signed_size);
    LeafLinks links;
    while (const auto item = cursor->next())
        if (read_links(item->leaf, links) && links.removal) return true;
    return false;
}

ExitCode export_to_directory(const CommandLine& line, const ArchiveInput& input,
                             ProgressLine& progress) {
    const ExportTo to{*line.value("to"), line.value("archive"), line.has("allow-removed")};
    if (to.archive && is_bucket_url(*to.archive)) {
        return say(line, "a directory can only extend a directory: download the archive first",
                   ExitCode::usage);
    }
    const std::uint64_t size = input.checkpoint.checkpoint.tree.size;
    if (to.allows_removed && has_unsigned_removal(input.log, size)) {
        return say(line,
                   "no checkpoint covers the newest removal yet: let the server run, and try again",
                   ExitCode::conflict);
    }
    const auto written = write_export(input.log, input.checkpoint, input.keys, to, input.progress);
    progress.clear();
    if (!written) return say(line, written.error().what, ExitCode::error);
    if (locate_export(to.directory).is_partial) {
        say(line,
            "warning: this export is partial, with only the hashes of some removed events. It is "
            "not an archive",
            ExitCode::success);
    }
    return show("exported " + grouped(size) + " events to " + to.directory + "\n");
}

}  // namespace

ExitCode run_audit_export_tiles(const CommandLine& line) {
    const auto data = line.value("data");
    const auto to = line.value("to");
    if (!data) return say(line, "give --data with a data directory or a backup", ExitCode::usage);
    if (!to) return say(line, "give --to DIR or --to s3://BUCKET/PREFIX", ExitCode::usage);
    if (const auto found = require_ledger(*data, Access::read); !found)
        return say(line, found.error());
    if (const auto irregular = irregular_in(*data))
        return say(line, *irregular, ExitCode::integrity);
    const auto own = directory_keys(*data, line.value("signing-key"));
    if (!own) return say(line, own.error(), signing_key_failure_code(line));
    const std::vector<VerifierKey>& keys = own->keys;
    const CheckpointFile file = read_checkpoint_file(checkpoint_path(*data), keys);
    if (!file.checkpoint) {
        return say(line,
                   file.status ? checkpoint_path(*data) + " is missing" : file.status.error().what,
                   ExitCode::integrity);
    }
    const OpenedLedger ledger = open_ledger_to_read(*data, {});
    if (!ledger.log)
        return say(line, ledger.problem, verdict_code(ledger.problem, ledger.exit_code));
    if (const auto first = wants_a_start(*data, *ledger.log, file.checkpoint->checkpoint.tree))
        return say(line, *first, ExitCode::conflict);
    ProgressLine progress;
    const Progress advance = [&](std::uint64_t done, std::uint64_t total) {
        progress.show({.doing = "exported",
                       .done = done,
                       .things = "events",
                       .bytes_done = done,
                       .bytes_all = total});
    };
    const ArchiveInput input{*ledger.log, *file.checkpoint, keys, {}, advance};
    if (is_bucket_url(*to)) return export_to_bucket(line, input, progress);
    return export_to_directory(line, input, progress);
}

}}  // namespace keyledger::tools

#include "tools/keyledger/backup/backup.hpp"

#include "http/api/backups/backup_bodies.hpp"
#include "ledger/backup/write_back.hpp"
#include "ledger/log/directory.hpp"
#include "tools/keyledger/backup/bucket_writer.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/store/age.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <set>

namespace keyledger { inline namespace tools {
namespace {

constexpr Duration backup_retry_pause = std::chrono::seconds(30);

std::string backup_target(const CommandLine& line) {
    return line.value("to").value_or("");
}

Result<void, std::string> check_backup_flags(const CommandLine& line) {
    const bool to_bucket = is_bucket_url(backup_target(line));
    const std::string format = line.value("output").value_or("table");
    if (!std::ranges::contains(outputs_of(*line.command), format))
        return "--output: must be json, ndjson or table";
    if (format != "table" && backup_target(line) == "-")
        return "--output and --to - can't be combined";
    if (!line.has("data") && (line.has("with-log-key") || line.has("signing-key")))
        return "--with-log-key and --signing-key need --data: a server never sends its signing key";
    for (const std::string flag : {"url", "ca", "token-file", "curl", "every"})
        if (line.has("data") && line.has(flag))
            return "--data and --" + flag + " can't be combined";
    for (const std::string flag :
         {"encrypt-to", "unencrypted", "every", "keep", "credentials-command"})
        if (!to_bucket && line.has(flag)) return "--" + flag + " needs --to s3://BUCKET/PREFIX";
    for (const std::string flag : {"with-log-key", "curl"})
        if (to_bucket && line.has(flag)) return "--" + flag + " can't be used with a bucket";
    if (to_bucket && line.has("encrypt-to") == line.has("unencrypted"))
        return "a bucket needs either --encrypt-to with a public key from age-keygen, or "
               "--unencrypted";
    return {};
}

Result<BucketPolicy, std::string> bucket_policy(const CommandLine& line) {
    BucketPolicy policy;
    if (const auto text = line.value("every")) {
        policy.every = parse_duration(*text);
        if (policy.every < backup_interval_min || policy.every > backup_interval_max)
            return "--every must be a duration from 1s to 7d, such as 5m";
    }
    if (const auto text = line.value("keep")) {
        policy.keep = parse_duration(*text);
        if (policy.keep <= Duration{}) return "--keep must be a duration above zero, such as 30d";
    }
    if (line.has("unencrypted")) return policy;
    std::set<AgeRecipient> recipients;
    for (const std::string& text : line.flags.at("encrypt-to")) {
        const auto recipient = parse_age_recipient(text);
        if (!recipient) return "--encrypt-to: " + recipient.error().what;
        recipients.insert(*recipient);
    }
    if (recipients.size() > age_recipients_max) return "--encrypt-to: too many recipients";
    policy.recipients.assign(recipients.begin(), recipients.end());
    return policy;
}

// Outlasts failures of the server and the store. Refused credentials end it, because only a new
// process reads new ones.
ExitCode back_up_repeatedly(BucketWriter& writer, BackupSource& source, HttpClient& server,
                            Duration every) {
    while (!server.interrupted()) {
        const auto began = std::chrono::steady_clock::now();
        const ExitCode result = writer.back_up(source);
        if (writer.is_refused() || result == ExitCode::not_authorised) return result;
        Duration pause = writer.is_unrestorable() ? every : std::min(every, backup_retry_pause);
        if (result == ExitCode::success) {
            writer.prune();
            pause = every - std::chrono::ceil<Duration>(std::chrono::steady_clock::now() - began);
        }
        server.pause(std::max(pause, Duration(1)));
    }
    return ExitCode::success;
}

ExitCode back_up_to_bucket(const CommandLine& line, BackupSource& source, HttpClient* server) {
    const auto read = bucket_policy(line);
    if (!read) return say(line, read.error(), ExitCode::usage);
    const auto& policy = *read;
    const auto opened = Bucket::open(backup_target(line), line);
    if (!opened) return say(line, opened.error());
    Bucket& bucket = **opened;
    bucket.stop_on_interrupt();
    BucketWriter writer(line, bucket, policy);
    if (policy.every && server) return back_up_repeatedly(writer, source, *server, *policy.every);
    const ExitCode result = writer.back_up(source);
    return result == ExitCode::success ? writer.prune() : result;
}

struct DiscardedFiles final : BackupFiles {
    bool has_manifest = false;

    Result<void, LogFault> begin(const TarEntry& entry) override {
        has_manifest = entry.name == backup_manifest;
        return {};
    }
    Result<void, LogFault> write(std::string_view) override { return {}; }
    Result<void, LogFault> end() override { return {}; }
};

ExitCode back_up_to_output(const CommandLine& line, BackupSource& source) {
    if (is_terminal(STDOUT_FILENO))
        return say(line, "--to - writes a tar archive; redirect it to a file or a program",
                   ExitCode::usage);
    DiscardedFiles files;
    WriteBack write_back;
    const auto send = [&](const TakeArchive& check) {
        bool is_written = true;
        const auto pass_on = [&](std::string_view piece) {
            const bool wants_more = check(piece);
            // The piece that ends an archive with a flaw belongs to it.
            if (wants_more || files.has_manifest)
                is_written = print_all(piece) && write_back.wrote(STDOUT_FILENO, piece.size());
            return wants_more && is_written;
        };
        const ExitCode sent = source.send(pass_on, nullptr);
        return is_written ? sent : say(line, "the archive could not be written", ExitCode::error);
    };
    const auto manifest = TRY(receive_backup(line, send, files));
    if (!manifest.flaw.empty()) return report_unrestorable(line, manifest, "standard output");
    source.note_full_backup();
    print_error(backup_summary(manifest, "standard output"));
    return ExitCode::success;
}

ExitCode back_up_from(const CommandLine& line, BackupSource& source, HttpClient* server) {
    const std::string to = backup_target(line);
    if (to == "-") return back_up_to_output(line, source);
    if (server) server->stop_on_interrupt();  // so that an unfinished directory is deleted
    if (is_bucket_url(to)) return back_up_to_bucket(line, source, server);
    const auto send = [&](const TakeArchive& take) { return source.send(take, nullptr); };
    const auto manifest = TRY(receive_backup(line, send, to));
    if (!manifest.flaw.empty()) return report_unrestorable(line, manifest, to);
    source.note_full_backup();
    return show_backup_made(line, manifest, to);
}

ExitCode back_up_server(Api& api) {
    if (api.prints_curl()) return api.print_curl(api.call("POST", backup_request_path(api.line())));
    return back_up_from(api.line(), *server_source(api), &api.client());
}

}  // namespace

ExitCode run_backup(const CommandLine& line) {
    if (const auto checked = check_backup_flags(line); !checked)
        return say(line, checked.error(), ExitCode::usage);
    if (!line.has("data")) return with_api(line, back_up_server);
    std::string beside = backup_target(line);
    if (beside == "-" || is_bucket_url(beside))
        beside = spool_directory() + "/keyledger-" + std::to_string(::getpid());
    return back_up_from(line, *directory_source(line, without_slash(beside) + ".source"), nullptr);
}

}}  // namespace keyledger::tools

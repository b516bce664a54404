#include "tools/keyledger/apply/apply.hpp"

#include "http/text/wording.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "tools/keyledger/apply/planner.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

namespace {

// The file in --secrets-to that receives a new object's secret. It is created empty before the
// object is, so an empty file marks a secret that an interrupted run has lost.
class NewSecretFile {
public:
    NewSecretFile(const std::string& directory, const ConfigChange& change);

    const std::string& path() const { return path_; }
    bool is_reserved() const;

    // These never overwrite a secret.
    Result<void, std::string> reserve() const { return save(""); }
    Result<void, std::string> save(std::string_view text) const;
    // Removes the file if it is empty.
    void release() const;

private:
    std::string directory_, path_;
};

NewSecretFile::NewSecretFile(const std::string& directory, const ConfigChange& change)
    : directory_(without_slash(directory)) {
    std::string name = change.title() + "." + std::string(change.kind->secret);
    std::ranges::replace(name, ' ', '-');
    path_ = directory_ + "/" + name;
}

bool NewSecretFile::is_reserved() const {
    struct stat status {};
    return ::lstat(path_.c_str(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size == 0;
}

void NewSecretFile::release() const {
    if (is_reserved()) ::unlink(path_.c_str());
}

Result<void, std::string> NewSecretFile::save(std::string_view text) const {
    const auto failure = [&] { return path_ + ": " + std::strerror(errno); };
    if (::mkdir(directory_.c_str(), 0700) != 0 && errno != EEXIST) return failure();
    // A new file has our owner and mode, and no other process has it open.
    release();
    const Descriptor file(path_, O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (!file.is_open())
        return errno == EEXIST ? path_ + " exists, and may hold another secret; move it away"
                               : failure();
    while (!text.empty()) {
        const ssize_t written =
            uninterrupted([&] { return ::write(file.number(), text.data(), text.size()); });
        if (written < 0) return failure();
        text.remove_prefix(static_cast<std::size_t>(written));
    }
    if (::fsync(file.number()) != 0 || !sync_entry_of(path_)) return failure();
    return {};
}

using ConfigChanges = std::vector<ConfigChange>;

std::string verb_of_change(const ConfigChange& change) {
    if (!change.entry) return "remove";
    return change.shown ? "change" : "create";
}

std::string changes_text(const ConfigChanges& changes) {
    std::string text;
    for (const ConfigChange& change : changes) {
        text += escape_controls(verb_of_change(change) + " " + change.title()) + "\n";
        for (const std::string& line : change.lines) text += "  " + escape_controls(line) + "\n";
    }
    return changes.empty() ? "Nothing to change.\n" : text;
}

std::optional<NewSecretFile> secret_file_of(const Api& api, const ConfigChange& change) {
    const std::string directory = api.line().value("secrets-to").value_or("");
    if (directory.empty() || change.kind->secret.empty()) return {};
    return NewSecretFile(directory, change);
}

ExitCode report_lost_secret(const Api& api, const ConfigChange& change, const JsonValue& shown) {
    return api.fail(change.title() + " (" + text_at(shown, change.kind->id) +
                        ") was created, but its " + std::string(change.kind->secret) +
                        " was not saved; rotate it, and put the new one into " +
                        secret_file_of(api, change)->path(),
                    ExitCode::error);
}

// Finds out before the first write whether all new secrets can be saved.
ExitCode check_secret_files(const Api& api, const ConfigChanges& changes) {
    for (const ConfigChange& change : changes) {
        if (change.shown || change.kind->secret.empty()) continue;
        const auto file = secret_file_of(api, change);
        if (!file)
            return api.fail("the new " + change.title() +
                                " gets a secret that is never printed; use --secrets-to DIR",
                            ExitCode::usage);
        if (const auto reserved = file->reserve(); !reserved)
            return api.fail(reserved.error(), ExitCode::error);
        file->release();
    }
    return ExitCode::success;
}

ExitCode confirm_changes(const Api& api, const ConfigChanges& changes) {
    if (api.line().has("yes")) return ExitCode::success;
    for (const ConfigChange& change : changes)
        if (!change.needs_yes.empty())
            return api.fail(change.needs_yes + "; use --yes", ExitCode::usage);
    if (can_ask()) {
        const bool agrees = ask("Apply " + counted(changes.size(), "change", "changes") + "?");
        return agrees ? ExitCode::success : ExitCode::error;
    }
    for (const ConfigChange& change : changes)
        if (!change.entry)
            return api.fail("removing the " + change.title() + " can't be undone; use --yes",
                            ExitCode::usage);
    return ExitCode::success;
}

// The idempotency key makes retries safe. It is random because the ledger keeps a hash of it and
// the body, which may hold a password.
HttpAnswer send_change(Api& api, const ConfigChange& change, std::string_view action = {}) {
    JsonValue body = change.body;
    if (const auto reason = api.line().value("reason"))
        add_member(body, "reason", json_text_or_null(*reason));
    HttpCall call = api.call(change.method, change.kind->path_in(change.workspace), to_json(body));
    if (change.shown) {
        if (!change.kind->id.empty())
            call.target += "/" + url_encoded(text_at(*change.shown, change.kind->id));
        call.headers.push_back(
            {"If-Match", "\"" + cell_text(change.shown->find("revision")) + "\""});
    }
    call.target += action;
    Digest key{};
    system_random().fill(key);
    call.headers.push_back({"Idempotency-Key", to_hex(ledger::view_of(key))});
    return api.ask_patiently(call);
}

ExitCode save_new_secret(Api& api, const ConfigChange& change, const JsonValue& made,
                         const NewSecretFile& file) {
    std::string secret = text_at(made, change.kind->secret);
    // The answer to a retry has no token. Nobody has seen the first one, so it can be replaced.
    if (secret.empty()) {
        ConfigChange rotation{
            .kind = change.kind, .shown = made, .method = "POST", .body = json_object()};
        add_member(rotation.body, "grace", json_text("0s"));
        const auto rotated = api.understand(send_change(api, rotation, ":rotate"), {});
        if (rotated) secret = text_at(*rotated, change.kind->secret);
    }
    Result<void, std::string> saved = "the server sent no secret";
    if (!secret.empty()) saved = file.save(secret + "\n");
    if (saved) return ExitCode::success;
    api.fail(saved.error(), ExitCode::error);
    return report_lost_secret(api, change, made);
}

struct WriteOutcome {
    ExitCode exit_code;
    std::string_view state = "not applied";
};

WriteOutcome write_change(Api& api, const ConfigChange& change) {
    const auto file = change.shown ? std::nullopt : secret_file_of(api, change);
    if (file) {
        if (const auto reserved = file->reserve(); !reserved)
            return {api.fail(reserved.error(), ExitCode::error)};
    }
    const HttpAnswer answer = send_change(api, change);
    if (!change.entry && answer.status == 204) return {ExitCode::success};
    const PlaceNames places = [&](std::string_view pointer) {
        if (pointer == "/reason") return std::string("--reason");
        return change.entry ? change.entry->place(pointer) : std::string(pointer);
    };
    const auto made = api.understand(answer, {"revision"}, places);
    if (made)
        return {file ? save_new_secret(api, change, *made, *file) : ExitCode::success, "applied"};
    if (answer.status / 100 != 4) return {made.error(), "possibly applied"};
    if (file) file->release();
    // The object existed when it was compared, so its absence is a concurrent change too.
    return {answer.status == 404 && change.shown ? ExitCode::conflict : made.error()};
}

ExitCode write_changes(Api& api, const ConfigChanges& changes) {
    bool is_printed = true;
    for (const ConfigChange& change : changes) {
        const WriteOutcome outcome = write_change(api, change);
        if (outcome.exit_code != ExitCode::success) {
            for (const ConfigChange& other : changes) {
                std::string state = &other < &change ? "applied" : "not applied";
                if (&other == &change) state = outcome.state;
                api.fail(state + ": " + verb_of_change(other) + " " + other.title(),
                         outcome.exit_code);
            }
            return outcome.exit_code;
        }
        std::string done = verb_of_change(change) + "d " + change.title();
        if (const auto file = secret_file_of(api, change); file && !change.shown)
            done += "; its " + std::string(change.kind->secret) + " is in " + file->path();
        is_printed &= print_all(escape_controls(done) + "\n");
    }
    return is_printed ? ExitCode::success : ExitCode::error;
}

}  // namespace

ExitCode apply_configuration(Api& api) {
    const CommandLine& line = api.line();
    if (line.has("export")) return export_configuration(api);
    if (!line.has("file"))
        return api.fail("--file or --export is missing; see `keyledger help apply`",
                        ExitCode::usage);
    const auto stop = [&](ExitCode code) { return api.fail("nothing was applied", code); };

    const ConfigFiles files = read_config_files(line.flags.at("file"));
    for (const std::string& mistake : files.mistakes) api.fail(mistake, ExitCode::usage);
    if (!files.mistakes.empty()) return stop(ExitCode::usage);
    ConfigPlanner planner(api);
    ConfigChanges changes = planner.plan(files);
    if (planner.exit_code() != ExitCode::success) return stop(planner.exit_code());
    for (const ConfigChange& change : changes) {
        const auto file = secret_file_of(api, change);
        if (change.entry && change.shown && file && file->is_reserved())
            return stop(report_lost_secret(api, change, *change.shown));
    }

    std::erase_if(changes, [](const ConfigChange& change) { return !change.is_needed(); });
    if (!print_all(changes_text(changes))) return stop(ExitCode::error);
    if (changes.empty()) return ExitCode::success;
    planner.print_warnings();
    if (line.has("dry-run")) return ExitCode::differs;

    planner.check_authority(changes);
    if (planner.exit_code() != ExitCode::success) return stop(planner.exit_code());
    for (const auto check : {check_secret_files, confirm_changes})
        if (const ExitCode code = check(api, changes); code != ExitCode::success) return stop(code);
    return write_changes(api, changes);
}

}}  // namespace keyledger::tools

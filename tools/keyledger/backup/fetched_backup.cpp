#include "tools/keyledger/backup/fetched_backup.hpp"

#include "http/text/input_file.hpp"
#include "ledger/backup/backup_directory.hpp"
#include "ledger/base/lines.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/file_owner.hpp"
#include "tools/keyledger/backup/backup_source.hpp"
#include "tools/keyledger/backup/bucket_catalog.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/restore_target.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/store/age.hpp"
#include "tools/keyledger/store/bucket.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>

namespace keyledger { inline namespace tools {
namespace {

// A restore repeats the erasures whose seq is after its last event. Another history has reused
// those numbers, so its own erasures get a seq that is after every event.
std::string as_later_erasures(std::string_view list, std::string_view own_history) {
    std::set<std::string_view> shared;  // includes the first and the last line
    while (const auto line = take_line(own_history)) shared.insert(*line);
    std::string later;
    while (auto line = take_line(list)) {
        if (!shared.contains(*line)) {
            later += std::to_string(UINT64_MAX);
            line->remove_prefix(std::min(line->find(' '), line->size()));
        }
        later.append(*line) += '\n';
    }
    return later;
}

// Chooses a backup in a bucket, and downloads it.
class BucketReader {
public:
    BucketReader(const CommandLine& line, Bucket& bucket, std::vector<AgeIdentity> identities)
        : line_(line), bucket_(bucket), catalog_(bucket), identities_(std::move(identities)) {}

    Result<FetchedBackup, Failure> fetch(const std::optional<Moment>& until,
                                         const std::string& room) {
        TRY(catalog_.find_some());
        TRY(choose(until));
        if (chosen_.is_encrypted && identities_.empty())
            return Failure{"the backup is encrypted; give the file from age-keygen with --identity",
                           ExitCode::usage};
        FetchedBackup fetched{room + "/chosen"};
        fetched.advice = advice();
        TRY(download(chosen_, fetched.directory));
        TRY(fetch_erasures(fetched.erasures));
        TRY(fetch_later(room, fetched.later));
        return fetched;
    }

    Result<BucketManifest, Failure> read_newest() {
        TRY(catalog_.find_some());
        TRY(choose_named(newest()));
        if (catalog_.is_unrestorable(newest()))
            return Failure{to_text(newest()) + " failed verification" + advice()};
        TRY(check(chosen_.erasures));
        for (const BucketFile& file : chosen_.files) TRY(check(file));
        return chosen_;
    }

private:
    using TakePlain = std::function<Result<void, LogFault>(std::string_view)>;

    const BackupName& newest() const { return *catalog_.names().rbegin(); }

    // Choosing an older backup loses changes, so that is left to the operator.
    std::string advice() const {
        if (!catalog_.is_unrestorable(chosen_.name)) return {};
        const std::set<BackupName>& names = catalog_.names();
        const auto good = std::find_if(
            names.rbegin(), names.rend(),
            [this](const BackupName& name) { return !catalog_.is_unrestorable(name); });
        if (good == names.rend()) return "; all backups under this prefix are unrestorable";
        return "; for the newest backup without a known flaw, use --backup " + to_text(*good);
    }

    Result<void, Failure> choose_named(const BackupName& name) {
        chosen_ = TRY(catalog_.read(name));
        return {};
    }

    Result<void, Failure> choose(const std::optional<Moment>& until) {
        if (const auto text = line_.value("backup")) {
            if (const auto name = parse_backup_name(*text)) return choose_named(*name);
            return Failure{"--backup must be a name from `keyledger backups list`",
                           ExitCode::usage};
        }
        TRY(choose_named(newest()));
        if (!until) return {};
        const auto* seq = std::get_if<std::uint64_t>(&*until);
        if (!seq) return choose_by_time(std::get<Timestamp>(*until));
        const auto time = past_unix_time(*seq, system_clock().now());
        return time && *seq > newest().seq ? choose_by_time(*time) : choose_by_seq(*seq);
    }

    // A seq means the event of the newest history.
    Result<void, Failure> choose_by_seq(std::uint64_t seq) {
        std::optional<BackupName> abandoned;
        for (const BackupName& name : catalog_.names()) {
            if (name.seq < seq) continue;
            if (name >= chosen_.history) return choose_named(name);
            abandoned = name;
        }
        if (!abandoned) return {};
        return Failure{
            "only backups from before a restore have that event; choose one, such as "
            "--backup " +
                to_text(*abandoned),
            ExitCode::conflict};
    }

    Result<void, Failure> choose_by_time(Timestamp time) {
        const std::set<BackupName>& names = catalog_.names();
        for (auto name = names.lower_bound({time, 0}); name != names.end(); ++name) {
            TRY(choose_named(*name));
            if (chosen_.made < time) continue;
            if (chosen_.history != *name || name == names.begin() || chosen_.made == time)
                return {};
            return Failure{"the ledger was restored around that time; add --backup " +
                               to_text(*std::prev(name)) + " for the old history, or --backup " +
                               to_text(*name) + " for the new one",
                           ExitCode::conflict};
        }
        return {};
    }

    // Takes the last list of the chosen backup's history, and of each later one. A damaged
    // manifest is passed over, so that an earlier backup can still be restored.
    Result<void, Failure> fetch_erasures(std::vector<std::string>& lists) {
        const std::set<BackupName>& names = catalog_.names();
        for (auto name = names.end(); name != names.begin() && *--name >= chosen_.name;) {
            const auto last = catalog_.read(*name);
            auto list = last ? text_of(last->erasures) : last.error();
            if (list) {
                lists.push_back(std::move(*list));
                name = names.lower_bound(last->history);
            } else if (line_.has("backup") && list.error().exit_code == ExitCode::integrity) {
                say(line_, "warning: erased data may be back: " + list.error().what,
                    ExitCode::success);
            } else {
                return list.error();
            }
        }
        for (std::size_t i = 0; i + 1 < lists.size(); ++i)
            lists[i] = as_later_erasures(lists[i], lists.back());
        return {};
    }

    Result<void, Failure> check(const BucketFile& file) {
        if (!chosen_.is_encrypted || !identities_.empty())
            return download(file, [](std::string_view) { return Result<void, LogFault>(); });
        std::uint64_t size = 0;
        for (std::uint64_t piece = 0; piece < piece_count(file); ++piece) {
            const auto bytes = TRY(bucket_.get(piece_object(file.digest, piece),
                                               bucket_piece_bytes + age_overhead_max));
            size += bytes.size();
        }
        if (size == file.stored_bytes) return {};
        return mismatch(file);
    }

    Failure mismatch(const BucketFile& file) const {
        return {bucket_.url_of("files/" + to_hex(view_of(file.digest))) + " (" + file.name +
                    ") does not match the backup's manifest",
                ExitCode::integrity};
    }

    Result<std::string, Failure> text_of(const BucketFile& file) {
        std::string text;
        const auto append = [&text](std::string_view piece) -> Result<void, LogFault> {
            text += piece;
            return {};
        };
        TRY(download(file, append));
        return text;
    }

    // Takes the last backup of each history after the chosen one. If that is damaged, the one
    // before it still has most of its restrictions.
    Result<void, Failure> fetch_later(const std::string& room, std::vector<NewerCopy>& later) {
        const std::set<BackupName>& names = catalog_.names();
        for (auto name = names.end(); name != names.begin() && *--name > chosen_.name;) {
            const std::string directory = room + "/" + to_text(*name);
            const auto last = catalog_.read(*name);
            const auto done = last ? download(*last, directory) : last.error();
            if (done) {
                later.push_back({.path = directory, .name = "the backup " + to_text(*name)});
                if (!catalog_.is_unrestorable(*name)) name = names.lower_bound(last->history);
            } else if (line_.has("backup") && done.error().exit_code == ExitCode::integrity) {
                say(line_, "warning: later restrictions may be lost: " + done.error().what,
                    ExitCode::success);
            } else {
                return done.error();
            }
        }
        return {};
    }

    Result<void, Failure> download(const BucketFile& file, const TakePlain& take) {
        Sha256 hash;
        for (std::uint64_t piece = 0; piece < piece_count(file); ++piece) {
            const std::string object = piece_object(file.digest, piece);
            auto bytes = bucket_.get(object, bucket_piece_bytes + age_overhead_max);
            if (!bytes) {
                Failure failure = bytes.error();
                if (failure.exit_code == ExitCode::not_found)
                    failure.exit_code = ExitCode::integrity;
                return failure;
            }
            if (chosen_.is_encrypted) bytes = age_decrypt(*bytes, identities_);
            // All pieces have the same recipients, so only the first can show a wrong identity.
            if (!bytes)
                return Failure{bucket_.url_of(object) + ' ' + bytes.error().what,
                               downloaded_ == 0 ? bytes.error().exit_code : ExitCode::integrity};
            const auto& plain = *bytes;
            hash.add(plain);
            downloaded_ += plain.size();
            TRY(or_failure(take(plain)));
        }
        if (hash.take() == file.digest) return {};
        return mismatch(file);
    }

    // Files that an earlier call has downloaded are linked.
    Result<void, Failure> download(const BucketManifest& manifest, const std::string& directory) {
        const auto made = TRY(or_failure(BackupDirectory::make(directory)));
        BackupDirectory& files = *made;
        const auto write = [&files](std::string_view piece) { return files.write(piece); };
        ProgressLine progress;
        for (const BucketFile& file : manifest.files) {
            const auto path = paths_.find(file.digest);
            if (path != paths_.end() && files.link(file.name, path->second)) continue;
            TRY(or_failure(files.begin({file.name, file.bytes})));
            TRY(download(file, write));
            TRY(or_failure(files.end()));
            progress.show({.doing = "downloaded",
                           .done = downloaded_,
                           .things = "bytes",
                           .bytes_done = downloaded_,
                           .bytes_all = 0});
        }
        const std::string text = to_text(manifest.unpacked());
        TRY(or_failure(files.begin({std::string(backup_manifest), text.size()})));
        TRY(or_failure(files.write(text)));
        TRY(or_failure(files.end()));
        TRY(or_failure(files.finish()));
        for (const BucketFile& file : manifest.files)
            paths_[file.digest] = directory + '/' + file.name;
        return {};
    }

    const CommandLine& line_;
    Bucket& bucket_;
    BucketCatalog catalog_;
    std::vector<AgeIdentity> identities_;
    BucketManifest chosen_;
    std::map<Digest, std::string> paths_;
    std::uint64_t downloaded_ = 0;
};

Result<std::vector<AgeIdentity>, Failure> given_age_identities(const CommandLine& line) {
    const auto file = line.value("identity");
    if (!file) return std::vector<AgeIdentity>();
    auto read = read_age_identities(*file);
    if (!read) return Failure{"--identity: " + read.error().what, read.error().exit_code};
    return read;
}

// Reads --from, --identity and --backup, and makes directories in `room`.
Result<FetchedBackup, Failure> fetch_from_bucket(const CommandLine& line,
                                                 const std::optional<Moment>& until,
                                                 const std::string& room) {
    auto identities = TRY(given_age_identities(line));
    const auto opened = TRY(Bucket::open(line.value("from").value_or(""), line));
    BucketReader reader(line, *opened, std::move(identities));
    auto fetched = reader.fetch(until, room);
    if (fetched || fetched.error().exit_code != ExitCode::integrity) return fetched;
    return Failure{
        fetched.error().what + "; --backup chooses another one from `keyledger backups list`",
        ExitCode::integrity};
}

}  // namespace

Result<BucketManifest, Failure> read_newest_backup(const CommandLine& line, Bucket& bucket) {
    auto identities = TRY(given_age_identities(line));
    return BucketReader(line, bucket, std::move(identities)).read_newest();
}

namespace fs = std::filesystem;

BackupFetcher::BackupFetcher(const CommandLine& line)
    : line_(line), data_(line.value("data").value_or("")), room_(data_ + "/backup.fetched") {}

BackupFetcher::~BackupFetcher() {
    std::error_code ignored;
    if (lock_ && lock_->is_held()) fs::remove_all(room_, ignored);
    if (has_made_data_) ::rmdir(data_.c_str());  // succeeds only if nothing was restored
}

Result<FetchedBackup, ExitCode> BackupFetcher::fetch(const std::optional<Moment>& until) {
    const std::string from = line_.value("from").value_or("");
    const bool is_bucket = is_bucket_url(from);
    for (const std::string flag : {"identity", "backup", "credentials-command"})
        if (!is_bucket && line_.has(flag))
            return say(line_, "--" + flag + " needs --from s3://BUCKET/PREFIX", ExitCode::usage);
    std::error_code error;
    const bool is_archive =
        from == "-" || (fs::exists(from, error) && !fs::is_directory(from, error));
    if (!is_bucket && !is_archive) return FetchedBackup{from};
    if (const auto done = make_room(); !done) return say(line_, done.error());
    if (!is_bucket) return unpack(from);
    auto fetched = fetch_from_bucket(line_, until, room_);
    if (!fetched) return say(line_, fetched.error());
    return std::move(*fetched);
}

Result<void, Failure> BackupFetcher::make_room() {
    TRY(check_restore_target(data_));
    std::error_code error;
    has_made_data_ = !fs::exists(data_, error);
    for (const std::string& directory : {data_, room_})
        TRY(or_failure(make_private_directory(directory)));
    if (!lock_.emplace(room_).is_held())
        return Failure{already_making(data_), ExitCode::unavailable};
    // A restore that was killed has left its files.
    for (fs::directory_iterator left(room_, error); !error && left != fs::end(left);
         left.increment(error))
        fs::remove_all(left->path(), error);
    return {};
}

Result<FetchedBackup, ExitCode> BackupFetcher::unpack(const std::string& archive) {
    constexpr std::size_t bytes_at_once = std::size_t{256} * 1024;
    InputFile file(archive);
    for (const std::string_view magic :
         {"age-encryption", "-----BEGIN", "\x1f\x8b", "\x28\xb5\x2f\xfd"})
        if (file.peek().starts_with(magic))
            return say(line_,
                       "the archive is encrypted or compressed; pipe the plain tar archive "
                       "into `keyledger restore --from -`",
                       ExitCode::usage);
    const auto send = [&](const TakeArchive& take) {
        std::string piece;
        while (file.read(piece, bytes_at_once) && take(piece)) piece.clear();
        if (file.problem().empty()) return ExitCode::success;
        return say(line_, archive + " can't be read: " + file.problem(), ExitCode::error);
    };
    FetchedBackup fetched{room_ + "/archive"};
    const auto received = receive_backup(line_, send, fetched.directory);
    // Unlike a broken connection, a file that is cut off is not worth another attempt.
    if (!received)
        return received.error() == ExitCode::unavailable ? ExitCode::integrity : received.error();
    return fetched;
}

}}  // namespace keyledger::tools

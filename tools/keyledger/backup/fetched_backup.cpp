#include "tools/keyledger/backup/fetched_backup.hpp"

#include "http/text/input_file.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/file_owner.hpp"
#include "tools/keyledger/backup/backup_source.hpp"
#include "tools/keyledger/backup/bucket_reader.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/restore_target.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/store/bucket.hpp"

#include <unistd.h>

#include <filesystem>

namespace keyledger { inline namespace tools {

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

#include "ledger/backup/backup_writer.hpp"

#include "ledger/backup/tar.hpp"
#include "ledger/base/crc.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {

BackupWriter::BackupWriter(std::unique_ptr<BackupCopy> copy, Timestamp made, BackupCheck check)
    : copy_(std::move(copy)), check_(std::move(check)) {
    manifest_.made = made;
    manifest_.events = copy_->events();
}

Result<std::string, LogFault> BackupWriter::next() {
    do {
        if (check_) check_on();
        TRY(read_ahead());
    } while (check_ && ahead_.empty());
    if (!check_) return std::exchange(ahead_, {});
    // At this rate, even the smallest archive lasts for thousands of calls.
    constexpr std::size_t shares = 512;
    std::string piece = ahead_.substr(0, ahead_.size() / shares + 1);
    ahead_.erase(0, piece.size());
    return piece;
}

void BackupWriter::check_on() {
    std::optional<std::string> verdict = check_();
    if (!verdict) return;
    check_ = nullptr;
    manifest_.flaw = std::move(*verdict);
    if (!manifest_.flaw.empty()) note_unverified();
    std::ranges::replace(manifest_.flaw, '\n', ' ');
}

Result<void, LogFault> BackupWriter::read_ahead() {
    ahead_.reserve(backup_piece_bytes + 2 * tar_block_bytes);
    while (!ended_ && ahead_.size() < backup_piece_bytes) {
        if (file_) {
            TRY(read_on(ahead_));
        } else if (part_ < copy_->parts().size()) {
            TRY(begin_part(ahead_));
        } else if (check_) {
            return {};  // the manifest needs the verdict
        } else {
            add_manifest(ahead_);
        }
    }
    return {};
}

Result<void, LogFault> BackupWriter::begin_part(std::string& piece) {
    const BackupCopy::Part& part = copy_->parts()[part_];
    if (part.held) {
        manifest_.files.push_back({part.name, part.held->digest});
        manifest_.bytes += part.held->bytes;
        ++part_;
        return {};
    }
    size_ = part.bytes.size();
    if (part.file.empty()) {
        piece += tar_header({part.name, size_});
        piece += part.bytes;
        sha256_.add(part.bytes);
        return end_part(piece);
    }
    file_.emplace(part.file, O_RDONLY | O_NOFOLLOW);
    struct stat status {};
    if (!file_->is_open() || ::fstat(file_->number(), &status) != 0)
        return errno_fault("open", part.file);
    size_ = left_ = static_cast<std::uint64_t>(status.st_size);
    if (!S_ISREG(status.st_mode) || size_ > tar_file_bytes_max)
        return LogFault{"read " + part.file + ": not a regular file, or 8 GiB or larger"};
    piece += tar_header({part.name, size_});
    return {};
}

Result<void, LogFault> BackupWriter::read_on(std::string& piece) {
    const std::size_t begin = piece.size();
    const auto wanted =
        static_cast<std::size_t>(std::min<std::uint64_t>(left_, backup_piece_bytes - begin));
    piece.resize(begin + wanted);
    std::size_t filled = 0;
    while (filled < wanted) {
        const ssize_t got = uninterrupted([&] {
            return ::read(file_->number(), piece.data() + begin + filled, wanted - filled);
        });
        if (got <= 0) {
            const std::string& file = copy_->parts()[part_].file;
            return got < 0 ? errno_fault("read", file)
                           : LogFault{"read " + file + ": the file shrank while it was being read"};
        }
        filled += static_cast<std::size_t>(got);
    }
    const std::string_view read = std::string_view(piece).substr(begin);
    sha256_.add(read);
    crc32c_ = crc32c(read, crc32c_);
    left_ -= wanted;
    if (left_ == 0) return end_part(piece);
    return {};
}

Result<void, LogFault> BackupWriter::end_part(std::string& piece) {
    const BackupCopy::Part& part = copy_->parts()[part_];
    const std::uint32_t read = std::exchange(crc32c_, 0);
    if (part.crc32c.value_or(read) != read)
        return LogFault{"read " + part.file + ": it is damaged: file checksum mismatch"};
    piece.append(tar_padding(size_), '\0');
    manifest_.files.push_back({part.name, sha256_.take()});
    manifest_.bytes += size_;
    file_.reset();
    ++part_;
    return {};
}

void BackupWriter::add_manifest(std::string& piece) {
    const std::string text = to_text(manifest_);
    piece += tar_header({std::string(backup_manifest), text.size()});
    piece += text;
    piece.append(tar_padding(text.size()) + tar_end_bytes, '\0');
    ended_ = true;
}

}}  // namespace keyledger::ledger

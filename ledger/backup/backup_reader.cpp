#include "ledger/backup/backup_reader.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// A name that came from elsewhere, as it may stand in a line.
std::string shown(std::string_view name) {
    std::string text(name.substr(0, tar_name_bytes_max));
    for (char& character : text)
        if (character < ' ' || character > '~') character = '?';
    return text;
}

bool is_zeros(std::string_view bytes) {
    return bytes.find_first_not_of('\0') == std::string_view::npos;
}

BackupFault bad_archive(std::string what) {
    return {BackupFault::Kind::damaged, std::move(what)};
}

Result<void, BackupFault> on_disk(const Result<void, LogFault>& written) {
    if (!written) return BackupFault::of_disk(written.error());
    return {};
}

}  // namespace

Result<void, BackupFault> BackupReader::take(std::string_view bytes) {
    bytes_taken_ += bytes.size();
    while (outcome_ && !bytes.empty()) outcome_ = take_some(bytes);
    return outcome_;
}

Result<void, BackupFault> BackupReader::take_some(std::string_view& bytes) {
    switch (state_) {
        case State::header: {
            const std::size_t some = std::min(tar_block_bytes - block_.size(), bytes.size());
            block_.append(bytes.substr(0, some));
            bytes.remove_prefix(some);
            if (block_.size() < tar_block_bytes) return {};
            return take_header();
        }
        case State::contents:
            return take_contents(bytes);
        case State::padding:
            return take_zeros(bytes, State::header);
        case State::end_blocks:
            return take_zeros(bytes, State::ended);
        case State::ended:
            break;
    }
    return bad_archive("there is extra data after the end of the backup");
}

Result<void, BackupFault> BackupReader::take_header() {
    const std::string block = std::exchange(block_, {});
    if (!seen_.empty() && seen_.back().name == backup_manifest) {
        if (!is_zeros(block)) return bad_archive("there is extra data after the manifest");
        state_ = State::end_blocks;
        left_ = tar_end_bytes - tar_block_bytes;
        return {};
    }
    if (is_zeros(block)) return bad_archive("the backup ends without a manifest");
    const auto entry = parse_tar_header(block);
    if (!entry) return bad_archive("this is not a backup: an archive header is invalid");
    if (!is_backup_name(entry->name))
        return bad_archive("the backup contains an unexpected file: " + shown(entry->name));
    const bool rises = seen_.empty() || seen_.back().name < entry->name;
    if (!rises && entry->name != backup_manifest)
        return bad_archive(entry->name + " is out of order, or appears twice");
    const bool is_manifest = entry->name == backup_manifest;
    if (seen_.size() >= backup_files_max ||
        (is_manifest && entry->bytes > backup_manifest_bytes_max))
        return bad_archive("the backup contains too many files");
    entry_ = *entry;
    left_ = entry_.bytes;
    state_ = State::contents;
    TRY(on_disk(files_.begin(entry_)));
    if (left_ > 0) return {};
    return end_file();
}

Result<void, BackupFault> BackupReader::take_contents(std::string_view& bytes) {
    const std::string_view some = bytes.substr(0, left_);
    bytes.remove_prefix(some.size());
    left_ -= some.size();
    sha256_.add(some);
    if (entry_.name == backup_manifest) manifest_text_.append(some);
    TRY(on_disk(files_.write(some)));
    if (left_ > 0) return {};
    return end_file();
}

Result<void, BackupFault> BackupReader::end_file() {
    seen_.push_back({entry_.name, sha256_.take()});
    if (entry_.name == backup_manifest) TRY(hold_to_manifest());
    seen_bytes_ += entry_.bytes;
    left_ = tar_padding(entry_.bytes);
    state_ = left_ > 0 ? State::padding : State::header;
    return on_disk(files_.end());
}

Result<void, BackupFault> BackupReader::hold_to_manifest() {
    auto manifest = parse_backup_manifest(manifest_text_);
    if (!manifest) return bad_archive("the manifest is invalid");
    std::map<std::string_view, Digest> sent;
    for (const BackupFile& file : seen_) sent.emplace(file.name, file.digest);
    sent.erase(backup_manifest);
    std::map<std::pair<std::string_view, Digest>, std::uint64_t> held;
    for (const HeldFile& file : have_) held[{file.name, file.digest}] = file.bytes;
    std::uint64_t bytes = seen_bytes_;
    for (const BackupFile& listed : manifest->files) {
        if (const auto file = sent.find(listed.name); file != sent.end()) {
            if (file->second != listed.digest)
                return bad_archive(listed.name + " does not match the manifest");
            sent.erase(file);
        } else if (const auto kept = held.find({listed.name, listed.digest}); kept != held.end()) {
            bytes += kept->second;
        } else {
            return bad_archive(listed.name + " is missing");
        }
    }
    if (!sent.empty() || manifest->bytes != bytes)
        return bad_archive("the manifest does not match the files");
    manifest_ = std::move(*manifest);
    return {};
}

Result<void, BackupFault> BackupReader::take_zeros(std::string_view& bytes, State next) {
    const std::string_view some = bytes.substr(0, left_);
    bytes.remove_prefix(some.size());
    left_ -= some.size();
    if (!is_zeros(some)) return bad_archive("there is extra data between two files of the archive");
    if (left_ == 0) state_ = next;
    return {};
}

}}  // namespace keyledger::ledger

#include "tools/keyledger/backup/bucket_writer.hpp"

#include "http/text/wording.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/lines.hpp"
#include "projections/history/past_erasures.hpp"
#include "tools/keyledger/backup/bucket_versions.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/store/age.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

// Behind a load balancer, the last backup of the same node may be several backups ago.
constexpr std::size_t recent_backups = 12;
constexpr std::size_t all_backups = SIZE_MAX;

std::string first_line_in(std::string_view text) {
    return std::string(take_line(text).value_or(""));
}

// Earlier backups need this piece, so it stays untouched if only the list was wrong.
Result<void, Failure> replace_lost_piece(Bucket& bucket, const std::string& object,
                                         const std::string& bytes) {
    const auto stored = bucket.get(object, bytes.size());
    if (!stored) {
        const ExitCode code = stored.error().exit_code;
        if (code != ExitCode::not_found && code != ExitCode::integrity) return stored.error();
    } else if (stored->size() == bytes.size()) {
        return {};
    }
    return put_new_object(bucket, object, bytes);
}

// Earlier backups need this piece, so a failure deletes it only if other bytes have replaced it.
Result<void, Failure> replace_cold_piece(Bucket& bucket, const ListedObject& cold,
                                         const std::string& bytes) {
    const auto stored = bucket.put(cold.name, bytes);
    if (stored) return {};
    const auto listed = TRY(bucket.list(cold.name));
    for (const ListedObject& object : listed) {
        if (object.name != cold.name || object.etag == cold.etag) continue;
        const auto intact = bucket.is_intact(cold.name, bytes.size());
        if (intact && !*intact) TRY(bucket.remove(cold.name));
    }
    return Failure{"a piece in cold storage must be replaced, or the backups need a new prefix: " +
                       stored.error().what,
                   stored.error().exit_code};
}

}  // namespace

void BucketWriter::warn(const std::string& what) const {
    say(line_, "warning: " + what, ExitCode::success);
}

ExitCode BucketWriter::back_up(BackupSource& source) {
    is_unrestorable_ = false;
    readable_.clear();
    if (const auto done = survey(); !done) return say(line_, done.error());
    if (damage_) warn(damage_->what);
    const auto held = base();
    if (!held) return say(line_, held.error());
    Increment increment;
    increment.base = *held;
    BackupSpool spool;
    const auto send = [&](const TakeArchive& take) { return source.send(take, &increment); };
    const auto sent = TRY(receive_backup(line_, send, spool, increment.base.have));
    if (const auto done = store(spool, sent, increment); !done) return say(line_, done.error());
    if (increment.base.after && !increment.lineage.continues)
        warn("the ledger lacks events of the backup " + to_text(newest_.previous) +
             ", as after a restore; this backup begins a new history");
    if (cold_pieces_ > 0)
        warn("replaced " + counted(cold_pieces_, "piece", "pieces") +
             " in cold storage; exclude this prefix from the bucket's archiving rules");
    if (const auto locked = check_backup_locks(bucket_, newest_, ShortLocks::extend, locks_);
        !locked)
        warn(locked.error().what);
    is_unrestorable_ = !sent.flaw.empty();
    if (is_unrestorable_)
        return report_unrestorable(line_, sent, bucket_.url_of() + " as " + to_text(newest_.name));
    if (const ExitCode noted = source.confirm(); noted != ExitCode::success) return noted;
    return show_backup_made(line_, sent, bucket_.url_of(),
                            BucketUpload{to_text(newest_.name), uploaded_});
}

Result<void, Failure> BucketWriter::survey() {
    TRY(catalog_.refresh());
    if (!catalog_.names().contains(newest_.name)) {  // somebody else has deleted backups
        read_.clear();
        known_.clear();
    }
    TRY(read_manifests(recent_backups));
    return list_pieces();
}

Result<void, Failure> BucketWriter::list_pieces() {
    const auto listed = TRY(bucket_.list("files/"));
    pieces_.clear();
    for (const ListedObject& object : listed) pieces_.emplace(object.name, object);
    return {};
}

// Goes backwards, because a manifest may reveal an earlier one. A damaged or cold manifest must not
// prevent new backups.
Result<void, Failure> BucketWriter::read_manifests(std::size_t newest) {
    damage_.reset();
    const std::set<BackupName>& names = catalog_.names();
    for (auto name = names.end(); name != names.begin() && newest > 0; --newest) {
        if (read_.contains(*--name)) continue;
        const auto manifest = catalog_.read(*name);
        if (!manifest) {
            if (manifest.error().exit_code != ExitCode::integrity &&
                !is_cold_storage_failure(manifest.error()))
                return manifest.error();
            damage_ = manifest.error();
        } else {
            remember(*manifest);
        }
    }
    return {};
}

void BucketWriter::remember(const BucketManifest& manifest) {
    const auto note = [&](const BucketFile& file) {
        KnownFile& known = known_[file.digest];
        if (known.last_use <= manifest.name) known = {file, manifest.name};
    };
    note(manifest.erasures);
    std::ranges::for_each(manifest.files, note);
    if (read_.empty() || newest_.name < manifest.name) newest_ = manifest;
    read_.insert(manifest.name);
}

Result<bool, Failure> BucketWriter::is_stored(const BucketFile& file) {
    std::uint64_t bytes = 0;
    for (std::uint64_t piece = 0; piece < piece_count(file); ++piece) {
        const auto found = pieces_.find(piece_object(file.digest, piece));
        if (found == pieces_.end()) return false;
        bool is_cold = found->second.has_cold_class();
        if (!readable_.contains(found->first)) is_cold = TRY(bucket_.is_cold(found->second));
        if (is_cold) return false;
        readable_.insert(found->first);
        bytes += found->second.bytes;
    }
    return bytes == file.stored_bytes;
}

Result<BackupBase, Failure> BucketWriter::base() {
    if (read_.empty()) return BackupBase{};
    BackupBase base{.have = {}, .after = TreeHead{newest_.name.seq + 1, newest_.root}};
    const auto recent = static_cast<std::ptrdiff_t>(std::min(read_.size(), recent_backups));
    const BackupName since = *std::prev(read_.end(), recent);
    for (const auto& [digest, known] : known_) {
        if (known.last_use < since || !known.file.name.ends_with(".sst")) continue;
        const bool is_there = TRY(is_stored(known.file));
        if (is_there) base.have.push_back(known.file);
    }
    std::ranges::sort(base.have, std::greater{}, &HeldFile::bytes);  // the list may be cut
    return base;
}

// Two ledgers can be given the same origin, so the ID of the first event counts too. Backups share
// pieces, so they must all have the same recipients.
Result<void, Failure> BucketWriter::claim_prefix(const BackupSpool& spool,
                                                 const std::string& erasures) {
    const auto checkpoint =
        TRY(or_failure(spool.read(*spool.find(backup_checkpoint), 0, backup_text_bytes_max)));
    const std::string identity = first_line_in(checkpoint) + '\n' +
                                 first_line_in(erasures).substr(erasure_list_head.size()) + '\n';
    std::string claim = identity;
    for (const AgeRecipient& recipient : policy_.recipients) claim += recipient.text() + '\n';

    const auto stored = bucket_.get(owner_object, backup_text_bytes_max);
    if (!stored && is_cold_storage_failure(stored.error())) {  // its ETag can still be compared
        const auto listed = TRY(bucket_.list(owner_object));
        if (listed.empty() || listed.front().name != owner_object) return stored.error();
        const bool is_ours = TRY(bucket_.holds(listed.front(), claim));
        if (is_ours) return {};
    }
    std::string reason = "is missing, although there are backups";
    if (!stored) {
        if (stored.error().exit_code != ExitCode::not_found) return stored.error();
        if (catalog_.names().empty()) return put_new_object(bucket_, owner_object, claim);
    } else {
        const auto& owner = *stored;
        if (owner == claim) return {};
        reason = owner.starts_with(identity)
                     ? "names other recipients, and backups with other encryption can't share files"
                     : "names another ledger, " + shown_text(first_line_in(owner));
    }
    is_refused_ = true;
    return Failure{bucket_.url_of(owner_object) + ' ' + reason + "; use a new prefix",
                   ExitCode::conflict};
}

BucketManifest BucketWriter::next_manifest(const BackupManifest& sent,
                                           const BackupLineage& lineage) const {
    BucketManifest manifest;
    manifest.name = manifest.previous = {sent.made, sent.events - 1};
    if (!catalog_.names().empty()) {
        manifest.previous = *catalog_.names().rbegin();
        manifest.name.time = std::max(sent.made, manifest.previous.time + Duration(1));
    }
    manifest.history = lineage.continues ? newest_.history : manifest.name;
    manifest.made = sent.made;
    manifest.root = lineage.root;
    manifest.is_encrypted = !policy_.recipients.empty();
    return manifest;
}

Result<void, Failure> BucketWriter::store(BackupSpool& spool, const BackupManifest& sent,
                                          const Increment& increment) {
    TRY(claim_prefix(spool, increment.erasures));
    uploaded_ = cold_pieces_ = 0;
    BucketManifest manifest = next_manifest(sent, increment.lineage);
    const BackupFile erasures{std::string(backup_erasures), sha256(increment.erasures)};
    TRY(or_failure(spool.begin({erasures.name, increment.erasures.size()})));
    TRY(or_failure(spool.write(increment.erasures)));
    TRY(store_file(spool, erasures, manifest.erasures));
    ProgressLine progress;
    for (const BackupFile& file : sent.files) {
        TRY(store_file(spool, file, manifest.files.emplace_back()));
        progress.show({.doing = "uploaded",
                       .done = uploaded_,
                       .things = "bytes",
                       .bytes_done = manifest.files.size(),
                       .bytes_all = sent.files.size()});
    }
    TRY(list_pieces());
    bool is_complete = TRY(is_stored(manifest.erasures));
    for (const BucketFile& file : manifest.files)
        if (is_complete) is_complete = TRY(is_stored(file));
    if (!is_complete)
        return Failure{bucket_.url_of() +
                           " doesn't list all files that it has accepted; check "
                           "that nothing else deletes or archives objects there",
                       ExitCode::integrity};
    // Before the manifest, so that an interruption can't leave the backup looking good.
    if (!sent.flaw.empty()) TRY(catalog_.mark_unrestorable(manifest.name, sent.flaw));
    TRY(catalog_.add(manifest, sent.is_verified));
    uploaded_ += to_text(manifest).size();
    remember(manifest);
    return {};
}

Result<void, Failure> BucketWriter::store_file(const BackupSpool& spool, const BackupFile& sent,
                                               BucketFile& file) {
    // A piece that an older backup needs must not be overwritten. One that a failed upload has left
    // must not be trusted.
    if (!known_.contains(sent.digest) && pieces_.contains(piece_object(sent.digest, 0)))
        TRY(read_manifests(all_backups));
    const auto known = known_.find(sent.digest);
    bool is_there = false;
    if (known != known_.end()) is_there = TRY(is_stored(known->second.file));
    if (is_there) {
        file = known->second.file;
        file.name = sent.name;
        return {};
    }
    const BackupSpool::File* const spooled = spool.find(sent.name);
    if (!spooled) return Failure{sent.name + " is missing", ExitCode::integrity};
    file = {{sent.name, spooled->bytes, spooled->crc32c, sent.digest}, 0};
    for (std::uint64_t piece = 0; piece < piece_count(file); ++piece) {
        auto bytes =
            TRY(or_failure(spool.read(*spooled, piece * bucket_piece_bytes, bucket_piece_bytes)));
        if (!policy_.recipients.empty()) bytes = age_encrypt(bytes, policy_.recipients);
        TRY(store_piece(piece_object(file.digest, piece), bytes));
        file.stored_bytes += bytes.size();
    }
    uploaded_ += file.stored_bytes;
    known_[file.digest].file = file;  // if this backup fails, the next attempt goes on from here
    return {};
}

Result<void, Failure> BucketWriter::store_piece(const std::string& object,
                                                const std::string& bytes) {
    locks_.erase(object);  // a new version has its own lock
    const auto listed = pieces_.find(object);
    bool is_cold = false;
    if (listed != pieces_.end()) is_cold = TRY(bucket_.is_cold(listed->second));
    if (is_cold) {
        ++cold_pieces_;
        return replace_cold_piece(bucket_, listed->second, bytes);
    }
    if (known_.contains(*file_of_piece(object))) return replace_lost_piece(bucket_, object, bytes);
    auto stored = bucket_.put(object, bytes);
    if (stored || !is_store_refusal(stored.error())) return stored;
    // An interrupted backup may have left it, in a bucket that forbids overwriting. Encryption is
    // random, so the bytes can't be compared.
    const auto intact = bucket_.is_intact(object, bytes.size());
    if (intact && *intact) return {};
    return stored;
}

// Both clocks must agree that a backup is old.
ExitCode BucketWriter::prune() {
    if (!policy_.keep) return ExitCode::success;
    std::optional<BackupName> lost;
    const auto pruned =
        delete_before(std::min(newest_.made, system_clock().now()) - *policy_.keep, lost);
    const auto is_verified = [this](const auto& name) {
        return catalog_.was_verified(name) == true;
    };
    // It can't be spared, because --keep also bounds how long erased data survives.
    if (lost && std::ranges::none_of(catalog_.names(), is_verified))
        warn("--keep has deleted the last verified backup, " + to_text(*lost) +
             "; test a newer one with `keyledger restore --trial`");
    if (pruned) return ExitCode::success;
    return say(line_, "the backup is stored, but pruning failed: " + pruned.error().what,
               pruned.error().exit_code);
}

Result<void, Failure> BucketWriter::delete_before(Timestamp limit,
                                                  std::optional<BackupName>& lost) {
    TRY(catalog_.refresh());
    const std::set<BackupName>& names = catalog_.names();
    if (!names.contains(newest_.name))
        return Failure{"the store has lost its manifest", ExitCode::integrity};
    std::size_t backups = 0, objects = 0;
    for (; names.begin()->time < limit; ++backups) {
        const BackupName oldest = *names.begin();
        // A manifest that can't be read costs only the warning.
        if (catalog_.was_verified(newest_.name) != true && !read_.contains(oldest))
            (void)catalog_.read(oldest);
        if (catalog_.was_verified(oldest) == true) lost = oldest;
        TRY(catalog_.remove(oldest));
        read_.erase(oldest);
    }
    TRY(read_manifests(all_backups));
    if (damage_) return *damage_;
    std::erase_if(known_,
                  [&](const auto& known) { return known.second.last_use < *names.begin(); });
    const auto is_needed = [this](const Digest& file) { return known_.contains(file); };
    Result<void, Failure> outcome;
    for (const auto& [object, listed] : pieces_) {
        const auto file = file_of_piece(object);
        if (!file || is_needed(*file)) continue;
        if (const auto removed = bucket_.remove(object)) {
            ++objects;
        } else {
            outcome = removed;  // one protected piece must not keep all the others
            if (!is_store_refusal(removed.error())) return outcome;
        }
    }
    const auto freed = delete_old_versions(bucket_, limit, names, is_needed);
    if (!freed)
        warn("the bucket keeps old versions, with any erased data in them; " + freed.error().what);
    if (backups + objects > 0)
        print_all((freed ? "pruned " : "hid ") + counted(backups, "backup", "backups") + " and " +
                  counted(objects, "piece", "pieces") + '\n');
    return outcome;
}

}}  // namespace keyledger::tools

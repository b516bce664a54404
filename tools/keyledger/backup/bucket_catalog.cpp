#include "tools/keyledger/backup/bucket_catalog.hpp"

#include "http/text/json_build.hpp"

namespace keyledger { inline namespace tools {
namespace {

// A separate object, because older versions refuse a manifest with an unknown line.
std::string unrestorable_object(const BackupName& name) {
    return "backups/" + to_text(name) + "/unrestorable";
}

// Labels of the manifest's object. Older versions ignore them, and prune them with the manifest.
constexpr std::string_view verified_label = "verified", unverified_label = "unverified";

std::string_view second_segment(std::string_view object) {
    object.remove_prefix(object.find('/') + 1);
    return object.substr(0, object.find('/'));
}

}  // namespace

std::string manifest_object(const BackupName& name) {
    return "backups/" + to_text(name) + "/manifest";
}

std::optional<BackupName> backup_of_object(std::string_view object) {
    const auto name = parse_backup_name(second_segment(object));
    if (name && object != manifest_object(*name) && object != unrestorable_object(*name)) return {};
    return name;
}

std::uint64_t piece_count(const HeldFile& file) {
    return (file.bytes + bucket_piece_bytes - 1) / bucket_piece_bytes;
}

std::string piece_object(const Digest& file, std::uint64_t piece) {
    return "files/" + to_hex(view_of(file)) + '/' + std::to_string(piece);
}

std::optional<Digest> file_of_piece(std::string_view object) {
    const auto file = digest_from_hex(second_segment(object));
    const auto piece = decimal_number(object.substr(object.rfind('/') + 1));
    return file && piece && piece_object(*file, *piece) == object ? file : std::nullopt;
}

std::set<std::string> pieces_of_backup(const BucketManifest& manifest) {
    std::set<std::string> pieces;
    const auto add = [&pieces](const BucketFile& file) {
        for (std::uint64_t piece = 0; piece < piece_count(file); ++piece)
            pieces.insert(piece_object(file.digest, piece));
    };
    add(manifest.erasures);
    for (const BucketFile& file : manifest.files) add(file);
    return pieces;
}

Result<void, Failure> put_new_object(Bucket& bucket, std::string_view name, std::string_view bytes,
                                     std::string_view label) {
    auto stored = bucket.put(name, bytes, label);
    if (!stored) (void)bucket.remove(name);
    return stored;
}

Result<void, Failure> BucketCatalog::look_for(const BackupName& name, std::set<BackupName>& found) {
    if (found.contains(name)) return {};
    const auto text = bucket_.get(manifest_object(name), backup_manifest_bytes_max);
    if (!text && text.error().exit_code != ExitCode::not_found) return text.error();
    if (text) found.insert(name);
    return {};
}

Result<void, Failure> BucketCatalog::refresh() {
    const auto listed = TRY(bucket_.list("backups/"));
    std::set<BackupName> found;
    for (const ListedObject& object : listed) {
        if (const auto name = backup_of_object(object.name))
            (object.name == manifest_object(*name) ? found : unrestorable_).insert(*name);
    }
    const auto newest = bucket_.get(newest_object, backup_text_bytes_max);
    if (!newest) {
        const ExitCode code = newest.error().exit_code;
        if (code != ExitCode::not_found && code != ExitCode::integrity &&
            !is_cold_storage_failure(newest.error()))
            return newest.error();
    } else if (const auto name = parse_backup_name(*newest)) {
        names_.insert(*name);
    }
    for (const BackupName& name : names_) TRY(look_for(name, found));
    names_ = std::move(found);
    return {};
}

Result<void, Failure> BucketCatalog::find_some() {
    TRY(refresh());
    if (!names_.empty()) return {};
    std::string what = bucket_.url_of() + " has no backups";
    if (bucket_.has_versions()) what += "; if they were deleted, remove their delete markers";
    return Failure{what, ExitCode::not_found};
}

Result<BucketManifest, Failure> BucketCatalog::read(const BackupName& name) {
    const std::string object = manifest_object(name);
    std::string label;
    const auto text = TRY(bucket_.get(object, backup_manifest_bytes_max, &label));
    if (!label.empty()) verified_[name] = label == verified_label;
    auto manifest = parse_bucket_manifest(text);
    if (!manifest || manifest->name != name)
        return Failure{
            bucket_.url_of(object) + " is damaged, or needs a newer version of keyledger",
            ExitCode::integrity};
    TRY(look_for(manifest->previous, names_));
    return *std::move(manifest);
}

Result<void, Failure> BucketCatalog::mark_unrestorable(const BackupName& name,
                                                       const std::string& flaw) {
    return put_new_object(bucket_, unrestorable_object(name), flaw + '\n');
}

std::optional<bool> BucketCatalog::was_verified(const BackupName& name) const {
    if (is_unrestorable(name)) return false;
    const auto found = verified_.find(name);
    return found == verified_.end() ? std::nullopt : std::optional(found->second);
}

Result<void, Failure> BucketCatalog::add(const BucketManifest& manifest,
                                         std::optional<bool> is_verified) {
    std::string_view label;
    if (is_verified.has_value()) label = *is_verified ? verified_label : unverified_label;
    TRY(put_new_object(bucket_, manifest_object(manifest.name), to_text(manifest), label));
    names_.insert(manifest.name);
    auto noted = bucket_.put(newest_object, to_text(manifest.name));
    if (noted || !is_store_refusal(noted.error())) return noted;
    // The bucket forbids overwriting, so a restore can find this backup only in the list.
    const auto listed = TRY(bucket_.list("backups/"));
    for (const ListedObject& object : listed)
        if (object.name == manifest_object(manifest.name)) return {};
    return noted;
}

Result<void, Failure> BucketCatalog::remove(const BackupName& name) {
    TRY(bucket_.remove(manifest_object(name)));
    names_.erase(name);
    verified_.erase(name);
    if (unrestorable_.erase(name) > 0) return bucket_.remove(unrestorable_object(name));
    return {};
}

}}  // namespace keyledger::tools

#include "tools/keyledger/doctor/doctor_backups.hpp"

#include "http/text/wording.hpp"
#include "tools/keyledger/backup/bucket_locks.hpp"
#include "tools/keyledger/backup/fetched_backup.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

Finding look_at_storage_classes(Bucket& bucket) {
    const auto listed = bucket.list("files/");
    if (!listed) return {Health::warn, "bucket class", "not checked: " + listed.error().what, {}};
    const auto cold =
        static_cast<std::size_t>(std::ranges::count_if(*listed, &ListedObject::has_cold_class));
    if (cold == 0) return {Health::ok, "bucket class", "no piece is listed as archived", {}};
    return {Health::warn, "bucket class",
            counted(cold, "piece is", "pieces are") + " in cold storage",
            "exclude this prefix from the bucket's archiving rules"};
}

Finding look_at_hidden_pieces(Bucket& bucket) {
    const auto listed = bucket.list("files/", ObjectListing::versions);
    if (!listed)
        return {Health::warn,
                "old versions",
                "not checked: this needs s3:ListBucketVersions: " + listed.error().what,
                {}};
    std::set<std::string_view> hidden;
    for (const ListedObject& object : *listed)
        if (!object.is_delete_marker && file_of_piece(object.name)) hidden.insert(object.name);
    for (const ListedObject& object : *listed)
        if (!object.is_delete_marker && object.is_current) hidden.erase(object.name);
    if (hidden.empty()) return {Health::ok, "old versions", "no deleted piece remains", {}};
    return {Health::warn, "old versions",
            counted(hidden.size(), "deleted piece remains", "deleted pieces remain") +
                ", with any erased data",
            "`backups create --keep` deletes them, or says why it can't"};
}

Finding look_at_backup_locks(Bucket& bucket, const BucketManifest& manifest) {
    KnownLocks known;
    const auto until = check_backup_locks(bucket, manifest, ShortLocks::report, known);
    if (!until) return {Health::warn, "backup lock", until.error().what, {}};
    return {Health::ok, "backup lock", *until ? "until " + to_rfc3339(**until) : "none", {}};
}

}  // namespace

std::vector<Finding> look_at_backups(const CommandLine& line) {
    const auto opened = Bucket::open(*line.value("backups"), line);
    if (!opened) return {{Health::fail, "backup", opened.error().what, {}}};
    Bucket& bucket = **opened;
    const auto newest = read_newest_backup(line, bucket);
    if (!newest) return {{Health::fail, "backup", newest.error().what, {}}};
    const std::string files = "all files of " + to_text(newest->name);
    std::vector<Finding> findings;
    if (newest->is_encrypted && !line.has("identity"))
        findings.push_back({Health::warn, "backup", files + " can be downloaded",
                            "add --identity to decrypt and check them"});
    else
        findings.push_back({Health::ok, "backup", files + " match its manifest", {}});
    findings.push_back(look_at_storage_classes(bucket));
    if (bucket.has_versions()) {
        findings.push_back(look_at_hidden_pieces(bucket));
        findings.push_back(look_at_backup_locks(bucket, *newest));
    }
    return findings;
}

}}  // namespace keyledger::tools

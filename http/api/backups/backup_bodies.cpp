#include "http/api/backups/backup_bodies.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/backup/bucket_manifest.hpp"
#include "ledger/backup/tar.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::uint64_t backup_events_max = (std::uint64_t{1} << 53) - 1;
constexpr std::string_view have_member = "have", after_member = "after";

Digest read_sha256(const JsonField& field) {
    return field.as_string().parsed(digest_from_hex, FieldProblem::not_a_sha256).value_or(Digest{});
}

std::optional<HeldFile> read_held_file(const JsonField& field) {
    return read_object<HeldFile>(field, [](Members& members, HeldFile& file) {
        file.name = members.required("name").text(tar_name_bytes_max);
        file.bytes = members.required("bytes").whole_number(0, tar_file_bytes_max).value_or(0);
        file.crc32c = static_cast<std::uint32_t>(
            members.required("crc32c").whole_number(0, UINT32_MAX).value_or(0));
        file.digest = read_sha256(members.required("sha256"));
    });
}

void read_held_tree(Members& members, TreeHead& head) {
    head.size = members.required("events").whole_number(0, backup_events_max).value_or(0);
    head.root = read_sha256(members.required("root"));
}

void read_backup_body(Members& members, BackupBody& into) {
    const JsonField have = members.optional(have_member);
    into.is_incremental = static_cast<bool>(have);
    into.base.have = read_items<HeldFile>(have, 0, backup_files_max, read_held_file);
    into.base.after = read_object<TreeHead>(members.optional(after_member), read_held_tree);
}

}  // namespace

Parsed<BackupBody> parse_backup_body(std::string_view body) {
    const auto mentions = [&](std::string_view name) {
        return body.find(std::string("\"").append(name).append("\"")) != std::string_view::npos;
    };
    FaultList faults;
    BackupBody asked;
    std::optional<JsonValue> json = parse_json(or_empty_object(body), faults);
    if (json && json->kind == JsonKind::object && faults.empty()) {
        const auto is_foreign = [](const JsonValue& member) {
            return member.name != have_member && member.name != after_member;
        };
        asked.has_ignored_parts = std::erase_if(json->items, is_foreign) > 0;
    } else if (!mentions(have_member) && !mentions(after_member)) {
        asked.has_ignored_parts = true;
        return asked;
    }
    if (json)
        read_members({*json, faults}, [&](Members& members) { read_backup_body(members, asked); });
    if (!faults.empty()) return faults;
    return asked;
}

Parsed<BackupConfirmation> parse_backup_confirmation(std::string_view body) {
    const auto read = [](Members& members, BackupConfirmation& into) {
        const JsonField every = members.optional("every");
        into.interval = every.duration(backup_interval_min, backup_interval_max);
        const bool keeps_schedule = members.optional("keepSchedule").boolean();
        if (!into.interval && !keeps_schedule) into.interval = Duration{};
    };
    return read_body<BackupConfirmation>(or_empty_object(body), read);
}

}}  // namespace keyledger::http

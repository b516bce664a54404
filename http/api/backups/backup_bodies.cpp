#include "http/api/backups/backup_bodies.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/backup/bucket_manifest.hpp"
#include "ledger/backup/tar.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::uint64_t backup_events_max = (std::uint64_t{1} << 53) - 1;

std::uint64_t required_count(const Members& members, std::string_view name, FaultNotes& notes,
                             std::uint64_t greatest) {
    const JsonValue* const value = members.required(name);
    return value ? read_whole_number(*value, members.at(name), notes, 0, greatest).value_or(0) : 0;
}

Digest required_sha256(const Members& members, std::string_view name, FaultNotes& notes) {
    const JsonValue* const value = members.required(name);
    if (!value) return {};
    const auto fits = [](std::string_view text) { return digest_from_hex(text).has_value(); };
    read_shaped(*value, members.at(name), notes, fits, FieldProblem::not_a_sha256);
    return digest_from_hex(value->text).value_or(Digest{});
}

HeldFile read_held_file(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const Members members(value, place, notes, {"name", "bytes", "crc32c", "sha256"});
    HeldFile file;
    if (const JsonValue* name = members.required("name"))
        file.name = read_text(*name, members.at("name"), notes, tar_name_bytes_max).value_or("");
    file.bytes = required_count(members, "bytes", notes, tar_file_bytes_max);
    file.crc32c = static_cast<std::uint32_t>(required_count(members, "crc32c", notes, UINT32_MAX));
    file.digest = required_sha256(members, "sha256", notes);
    return file;
}

void read_backup_body(const JsonValue& json, FaultNotes& notes, BackupBody& into) {
    const Place root;
    const Members members(json, root, notes, {"have", "after"});
    if (const JsonValue* have = members.optional("have")) {
        into.is_incremental = true;
        const Place place = members.at("have");
        const auto* items = read_array(*have, place, notes, 0, backup_files_max);
        for (std::size_t i = 0; items && i < items->size(); ++i)
            into.base.have.push_back(read_held_file((*items)[i], Place(place, i), notes));
    }
    if (const JsonValue* after = members.optional("after")) {
        const Place place = members.at("after");
        const Members tree(*after, place, notes, {"events", "root"});
        into.base.after = TreeHead{required_count(tree, "events", notes, backup_events_max),
                                   required_sha256(tree, "root", notes)};
    }
}

void read_backup_confirmation(const JsonValue& json, FaultNotes& notes, Duration& into) {
    const Place root;
    const Members members(json, root, notes, {"every"});
    if (const JsonValue* every = members.optional("every"))
        into = read_duration(*every, members.at("every"), notes, backup_interval_min,
                             backup_interval_max)
                   .value_or(Duration{});
}

}  // namespace

Parsed<BackupBody> parse_backup_body(std::string_view body) {
    const auto mentions = [&](std::string_view name) {
        return body.find(name) != std::string_view::npos;
    };
    FaultNotes notes;
    BackupBody asked;
    std::optional<JsonValue> json = parse_json(body.empty() ? "{}" : body, notes.list);
    if (json && json->kind == JsonKind::object && notes.list.empty()) {
        const auto is_foreign = [](const JsonValue& member) {
            return member.name != "have" && member.name != "after";
        };
        asked.has_ignored_parts = std::erase_if(json->items, is_foreign) > 0;
    } else if (!mentions("\"have\"") && !mentions("\"after\"")) {
        asked.has_ignored_parts = true;
        return asked;
    }
    if (json) read_backup_body(*json, notes, asked);
    if (!notes.list.empty()) return std::move(notes.list);
    return asked;
}

Parsed<Duration> parse_backup_confirmation(std::string_view body) {
    return read_body<Duration>(body.empty() ? "{}" : body, read_backup_confirmation);
}

}}  // namespace keyledger::http

// `keyledger backups list`.

#include "http/text/json_build.hpp"
#include "tools/keyledger/backup/backup.hpp"
#include "tools/keyledger/backup/bucket_catalog.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

constexpr Column backup_columns[] = {
    {"NAME", "name"},         {"MADE", "madeAt"},     {"SEQ", "seq"},
    {"BYTES", "bytes"},       {"HISTORY", "history"}, {"UNRESTORABLE", "unrestorable"},
    {"VERIFIED", "verified"},
};

JsonValue listed_backup(const BucketCatalog& catalog, const BucketManifest& manifest) {
    JsonValue item = json_object();
    add_member(item, "name", json_text(to_text(manifest.name)));
    add_member(item, "madeAt", json_time(manifest.made));
    add_member(item, "seq", json_number(manifest.name.seq));
    add_member(item, "bytes", json_number(manifest.unpacked().bytes));
    add_member(item, "encrypted", json_truth(manifest.is_encrypted));
    add_member(item, "history", json_text(to_text(manifest.history)));
    add_member(item, "unrestorable", json_truth(catalog.is_unrestorable(manifest.name)));
    const std::optional<bool> verified = catalog.was_verified(manifest.name);
    add_member(item, "verified", verified.has_value() ? json_truth(*verified) : JsonValue{});
    return item;
}

std::optional<OutputFormat> backup_list_format(const CommandLine& line) {
    const std::string name =
        line.value("output").value_or(is_terminal(STDOUT_FILENO) ? "table" : "ndjson");
    if (name == "table") return OutputFormat::table;
    if (name == "json") return OutputFormat::json;
    if (name == "ndjson") return OutputFormat::ndjson;
    if (name == "csv") return OutputFormat::csv;
    return {};
}

}  // namespace

ExitCode run_backup_list(const CommandLine& line) {
    const auto format = backup_list_format(line);
    if (!format) return say(line, "--output: must be json, ndjson, csv or table", ExitCode::usage);
    const auto given = line.value("limit");
    const std::uint64_t limit = given ? decimal_number(*given).value_or(0) : UINT64_MAX;
    if (limit == 0) return say(line, "--limit: must be a number above zero", ExitCode::usage);
    const auto opened = Bucket::open(line.value("from").value_or(""), line);
    if (!opened) return say(line, opened.error());
    BucketCatalog catalog(**opened);
    if (const auto done = catalog.find_some(); !done) return say(line, done.error());

    ExitCode result = ExitCode::success;
    std::vector<JsonValue> items;
    for (auto name = catalog.names().end();
         name != catalog.names().begin() && items.size() < limit;) {
        const auto manifest = catalog.read(*--name);
        if (!manifest) {
            if (manifest.error().exit_code == ExitCode::not_found)
                continue;  // it was pruned meanwhile
            result = say(line, manifest.error());
            if (result != ExitCode::integrity) return result;
        } else {
            items.push_back(listed_backup(catalog, *manifest));
        }
    }
    std::ranges::reverse(items);
    ItemStream out(*format, backup_columns);
    return out.show(items) && out.end() ? result : ExitCode::error;
}

}}  // namespace keyledger::tools

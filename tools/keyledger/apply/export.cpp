#include "ledger/base/log_value.hpp"
#include "ledger/base/time.hpp"
#include "tools/keyledger/apply/apply.hpp"
#include "tools/keyledger/apply/entry_values.hpp"
#include "tools/keyledger/apply/planner.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace tools {
namespace {

// So that another ledger accepts the file too.
void write_minutes_as_seconds(JsonValue& value) {
    if (JsonValue* length = minutes_like_months(value)) {
        const Duration minutes = parse_duration(length->text).value_or(Duration{});
        length->text = std::to_string(minutes / std::chrono::seconds(1)) + "s";
    }
    for (JsonValue& item : value.items)
        if (item.name != "errors") write_minutes_as_seconds(item);
}

}  // namespace

ExitCode export_configuration(Api& api) {
    for (const std::string flag : {"file", "dry-run", "prune", "yes", "reason", "secrets-to"})
        if (api.line().has(flag))
            return api.fail("--export and --" + flag + " exclude each other", ExitCode::usage);
    std::string comments;
    const auto leave_out = [&](const std::string& what) {
        api.fail("left out " + what, ExitCode::success);
        // YAML also ends a comment at some characters beyond ASCII.
        std::string line = escape_controls(what);
        std::erase_if(line, [](char c) { return (c & 0x80) != 0; });
        comments += "# Left out " + line + "\n";
    };
    JsonValue document = json_object();
    ExitCode refusal = ExitCode::error;
    for (const ConfigKind* kind : config_kinds) {
        ShownObjects shown = fetch_objects(api, *kind);
        if (!shown) {
            const Failure failure = shown.error();
            if (failure.what.empty()) return failure.exit_code;
            leave_out(std::string(kind->section) + ": " + failure.what);
            refusal = failure.exit_code;
            continue;
        }
        // An unused section would make the file need the scope *, and this version.
        if (kind == &identity_kind && cell_text(shown->front().find("revision")) == "0") continue;
        const auto name_of_object = [&](const JsonValue& object) { return kind->name_of(object); };
        std::ranges::sort(*shown, {}, name_of_object);
        JsonValue entries = json_array({});
        for (const JsonValue& object : *shown) {
            const std::string title = std::string(kind->noun) + " " + text_at(object, kind->id);
            if (!kind->key.empty() && name_of_object(object).empty())
                leave_out(title + ": it has no name");
            else if (const std::optional<JsonValue> entry = kind->entry_of(object))
                entries.items.push_back(*entry);
            else
                return api.fail(
                    "this version can't read the " + title + "; use the server's version",
                    ExitCode::error);
        }
        add_member(document, kind->section, kind->key.empty() ? entries.items.front() : entries);
    }
    if (document.items.empty()) return refusal;
    write_minutes_as_seconds(document);
    return print_all(comments + yaml_text(document)) ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools

#include "http/api/retention/retention_body.hpp"
#include "tools/keyledger/apply/planner.hpp"
#include "tools/keyledger/commands/retention_warning.hpp"

namespace keyledger { inline namespace tools {

namespace {

std::optional<JsonValue> retention_entry(const JsonValue& shown) {
    JsonValue entry = json_object();
    copy_members(entry, shown, {"details", "reads", "archive"});
    return entry;
}

void plan_retention(ConfigPlanner& planner, ConfigChange& change) {
    JsonValue stated = change.stated();
    for (JsonValue& field : stated.items)
        if (field.text == "forever") field.kind = JsonKind::null;
    if (stated.items.empty()) add_member(stated, "details", {});
    // The defaults are those of a ledger's first rule.
    const Parsed<RetentionBody> read = parse_retention(to_json(stated), RetentionState{});
    if (!read) return planner.refuse(read.faults());
    const RetentionSet& rule = read->rule;
    const JsonValue before = *retention_entry(change.shown.value_or(JsonValue{}));
    JsonValue after = json_object();
    bool keeps_less = text_at(before, "archive") == "required" && !rule.needs_archive;
    for (const auto& [field, kept] : {std::pair("details", rule.uses), {"reads", rule.reads}}) {
        const bool ends = kept != Duration{};
        add_member(after, field, ends ? json_text(ledger::to_text(kept)) : JsonValue{});
        keeps_less |=
            ends && kept < parse_duration(text_at(before, field)).value_or(Duration::max());
    }
    add_member(after, "archive", json_text(rule.needs_archive ? "required" : "optional"));
    change.compare(before, after);
    change.method = "PUT";
    change.body = after;
    if (change.is_needed())
        warn_of_unarchived_removal(planner.api(), after,
                                   stated.find("archive") ? "" : "`archive: required`");
    if (keeps_less)
        change.needs_yes = "the new retention rule keeps less, and removed details don't come back";
}

}  // namespace

const ConfigKind retention_kind{
    .section = "retention",
    .noun = "retention rule",
    .path = "/v1/ledger/retention",
    .write_scope = "cluster:write",
    .plan = plan_retention,
    .entry_of = retention_entry,
};

}}  // namespace keyledger::tools

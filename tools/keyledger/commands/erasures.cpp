// `keyledger erase` and `keyledger erasures list`: personal data that goes for good.

#include "ledger/rules/erasure.hpp"
#include "ledger/values/mentions.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view erasures_path = "/v1/erasures";
const Promised erasure_members{"seq", "keys", "finished"};

constexpr Column erasure_columns[] = {
    {"SEQ", "seq"},         {"TIME", "time"},         {"KEYS", "keys"},
    {"REVOKED", "revoked"}, {"FINISHED", "finished"},
};

std::string erased_count(const JsonValue& erasure, std::string_view member,
                         const std::string& noun) {
    const std::uint64_t count = number_at(erasure, member).value_or(0);
    return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

std::string erased_beside_keys(const JsonValue& erasure) {
    return erased_count(erasure, "accounts", "account") + " and " +
           erased_count(erasure, "values", "other value");
}

std::string advice_on_remaining(const std::string& why) {
    if (why == "in_use") return "in use: change it, then erase again";
    if (why == "other_owner") return "another owner: if it is the person, erase that --owner too";
    if (why == "shared_account") return "shared account: see --account";
    if (why == "permanent") return "can't be erased";
    return why == "uncertain" ? "uncertain: may mean somebody else" : why;
}

bool has_remaining(const JsonValue& erasure, std::string_view why) {
    return std::ranges::any_of(items_at(erasure, "remaining"),
                               [&](const JsonValue& left) { return text_at(left, "why") == why; });
}

constexpr std::string_view advice_on_uncertain =
    "Read an uncertain value with `keyledger events list --from EVENT --limit 1 -o json`.\n"
    "If it means the person, erase again and give --mention the name as it is spelled there,\n"
    "with all that is joined to it: for 'old key_jo@x.org', use --mention 'key_jo@x.org'.\n";

// An owner such as "42" or "support" turns up in many texts that are about something else.
bool seeks_distinctive_name(const CommandLine& line) {
    const std::string owner = line.value("owner").value_or("");
    return line.has("mention") || Mentions(owner, {}).in(owner) == Mention::certain;
}

// What the server has found and left.
std::string remaining_text(const JsonValue& erasure) {
    const std::vector<JsonValue>& remaining = items_at(erasure, "remaining");
    if (remaining.empty()) return "";
    std::string text = "\nStill there";
    if (number_at(erasure, "remainingCount") > remaining.size())
        text += " (the first of " + erased_count(erasure, "remainingCount", "value") + ")";
    text += ":\n";
    for (const JsonValue& left : remaining) {
        text += "  event " + cell_text(left.find("seq"));
        for (const char* const member : {"id", "field"})
            if (left.find(member)) text += ' ' + cell_text(left.find(member));
        text += " (" + advice_on_remaining(cell_text(left.find("why"))) + ")\n";
    }
    if (has_remaining(erasure, "uncertain")) text += advice_on_uncertain;
    return text;
}

std::string feed_copy_text(const JsonValue& copy) {
    return "the edges of the group " + cell_text(copy.find("name")) + " (" +
           cell_text(copy.find("groupId")) + ") have stopped: if they had a --feed-copy, delete it";
}

std::string not_erased_text(const JsonValue& erasure) {
    std::string text = "\nThese are not erased, and may still name the person:\n";
    const auto kinds = not_erased();
    for (const JsonValue& code : items_at(erasure, "notErased")) {
        const auto kind = std::ranges::find(kinds, code.text, &NotErased::code);
        text += "  " + (kind == kinds.end() ? cell_text(&code) : std::string(kind->text)) + '\n';
    }
    for (const JsonValue& copy : items_at(erasure, "feedCopies"))
        text += "\nTo do: " + feed_copy_text(copy) + '\n';
    return text;
}

// A sentence that ends with `end`, or nothing.
std::string erased_blocks_text(const JsonValue& erasure, char end) {
    std::string text;
    if (const JsonValue* kept = erasure.find("keptBlocks")) {
        text += "The person stays blocked by a keyed hash in " + cell_text(kept) +
                ". To let them back in, invite them again." + end;
    }
    if (const JsonValue* lifted = erasure.find("unblocks")) {
        text += "Erasing lifts the block on " + cell_text(lifted) +
                ": they can sign in again unless you remove them at the identity provider." + end;
    }
    return text;
}

std::string erasure_preview_text(const JsonValue& found) {
    return "Nothing was erased. To erase: " + erased_count(found, "keys", "key") + ", " +
           erased_beside_keys(found) + ".\n" + erased_blocks_text(found, '\n') +
           remaining_text(found) + not_erased_text(found);
}

std::string erasure_text(const JsonValue& erasure) {
    const std::vector<JsonValue> nodes = items_at(erasure, "nodes");
    const auto outstanding = std::ranges::count_if(
        nodes, [](const JsonValue& node) { return cell_text(node.find("finished")) != "yes"; });
    const std::string deleted = outstanding == 0 ? "from all files of all nodes"
                                                 : std::to_string(outstanding) + " of " +
                                                       std::to_string(nodes.size()) +
                                                       " nodes have still to delete it";
    Table table;
    table.rows = {
        {"event", cell_text(erasure.find("seq"))},
        {"erased from", erased_count(erasure, "keys", "key")},
        {"also erased", erased_beside_keys(erasure)},
        {"revoked", erased_count(erasure, "revoked", "key")},
        {"deleted", deleted},
    };
    return table_text(table, terminal_columns()) + erased_blocks_text(erasure, '\n') +
           remaining_text(erasure) + not_erased_text(erasure);
}

// The question says how much would be erased.
std::optional<ExitCode> refused_at_terminal(Api& api, const std::string& subject,
                                            const HttpCall& preview) {
    if (!can_ask() || api.line().has("yes")) return {};
    const JsonValue found = TRY(api.understand(api.ask(preview), erasure_members));
    const std::string caution = erased_blocks_text(found, ' ');
    return refused_by_person(api, "erase",
                             caution + "Erase the personal data of " + subject + " from " +
                                 erased_count(found, "keys", "key") + ", of which " +
                                 std::to_string(number_at(found, "workingKeys").value_or(0)) +
                                 " still work, " + erased_beside_keys(found) +
                                 "? This can't be undone.");
}

ExitCode show_new_erasure(const Api& api, const std::string& subject, const JsonValue& erasure) {
    const std::vector<JsonValue>& remaining = items_at(erasure, "remaining");
    const bool has_erased = number_at(erasure, "seq").has_value();
    if (!has_erased && remaining.empty())
        return api.fail("the ledger has no personal data of " + subject, ExitCode::not_found);
    const ExitCode shown = api.show(erasure, has_erased ? erasure_text : remaining_text);
    const auto is_left = [&](std::string_view why) { return has_remaining(erasure, why); };
    if (is_left("in_use"))
        return api.fail(
            "values that name the person are still in use: change them, and erase again",
            ExitCode::conflict);
    if (seeks_distinctive_name(api.line()) &&
        (is_left("uncertain") || is_left("other_owner") || is_left("permanent"))) {
        std::string message = has_erased ? "the erasure was recorded" : "nothing was erased";
        message += ", but the listed values remain and may name the person";
        if (is_left("uncertain"))
            message += ": to erase an uncertain one, give --mention its whole text";
        return api.fail(message, ExitCode::conflict);
    }
    return has_erased ? shown : api.fail("nothing was erased", ExitCode::not_found);
}

// Absent edges and unattended feed copies keep erased data until the operator acts.
ExitCode list_with_absent_edges(Api& api) {
    std::set<std::string> edges, copies;
    const auto collect = [&](const JsonValue& erasure) {
        for (const JsonValue& copy : items_at(erasure, "feedCopies"))
            copies.insert(feed_copy_text(copy));
        for (const JsonValue& edge : items_at(erasure, "absentEdges"))
            edges.insert(cell_text(edge.find("id")) + " at " + cell_text(edge.find("api")));
    };
    const ExitCode listed = api.list(std::string(erasures_path), {}, erasure_columns, collect);
    for (const std::string& edge : edges)
        api.fail("warning: edge " + edge +
                     " is absent, and its disk may still hold erased data: start it, or wipe the "
                     "disk and remove it from the cluster (a light edge: `edges forget`)",
                 ExitCode::success);
    for (const std::string& copy : copies) api.fail("warning: " + copy, ExitCode::success);
    return listed;
}

}  // namespace

ExitCode erase_person(Api& api) {
    const CommandLine& line = api.line();
    if (line.has("revoke") && line.has("keep"))
        return api.fail("--revoke and --keep exclude each other", ExitCode::usage);
    RequestBody body(line);
    std::optional<std::string> subject = line.value("mention");
    if (subject) body.set("mentions", json_array(line.flags.at("mention")));
    for (const char* const flag : {"webhook", "account", "owner"}) {
        if (!line.has(flag)) continue;
        subject = line.value(flag);
        body.set(flag, json_text(*subject));
    }
    if (!subject)
        return api.fail("erase needs --owner, --mention, --account or --webhook", ExitCode::usage);
    if (line.has("revoke")) body.set("keys", json_text("revoke"));
    if (line.has("keep")) body.set("keys", json_text("keep"));
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall preview =
        api.call("POST", std::string(erasures_path) + "?preview=true", body.text());
    if (line.has("dry-run")) return api.show(preview, erasure_members, erasure_preview_text);
    const HttpCall call = api.call("POST", std::string(erasures_path), body.text());
    if (api.prints_curl()) return api.print_curl(call);
    if (const auto refused = refused_at_terminal(api, *subject, preview)) return *refused;
    const JsonValue erasure = TRY(api.understand(api.ask(call), erasure_members));
    return show_new_erasure(api, *subject, erasure);
}

ExitCode list_past_erasures(Api& api) {
    if (!api.line().has("for-restore")) return list_with_absent_edges(api);
    const HttpCall call = api.call("GET", std::string(erasures_path) + "?format=list");
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask_patiently(call);
    if (answer.status != 200) return api.fail(answer);
    return print_all(answer.body) ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools

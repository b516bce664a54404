#include "http/reports/event_detail.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"
#include "ledger/rules/notice_facts.hpp"
#include "ledger/rules/webhook.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

namespace keyledger { inline namespace http {

namespace {

std::uint64_t number_of(const JsonValue& value, std::string_view name) {
    return number_at(value, name).value_or(0);
}

void append(std::string& out, std::string_view separator, const std::string& piece) {
    if (piece.empty()) return;
    if (!out.empty()) out += separator;
    out += piece;
}

std::string times_of(const std::string& first, const std::string& last) {
    return first == last ? first : first + " to " + last;
}

// A row without checks: a charge, or what a key's check took from its account.
std::string cost_detail(const JsonValue& row) {
    const JsonValue* const remaining = row.find("remaining");
    const bool has_remaining = remaining && remaining->kind == JsonKind::number;
    const std::string cost = cell_text(row.find("cost")), id = text_at(row, "keyId");
    if (!has_remaining) return "a check took " + cost + " from account " + id;
    if (const JsonValue* const refunded = row.find("refunded"))
        return "refunded " + refunded->text + " to " + id + ", " + remaining->text + " left";
    if (const JsonValue* const billed = row.find("billed"); billed && row.find("usedAt")) {
        std::string parts;
        const JsonValue* const traded = billed->find("traded");
        for (const JsonValue& part : (traded ? traded : billed)->items)
            if (part.kind == JsonKind::number && part.text != "0")
                append(parts, ", ", part.name + " " + part.text);
        if (traded) parts += " passed to another environment";
        return "changed the bill of " + id + ": " + parts;
    }
    return "charged " + cost + " to " + id + ", " + remaining->text + " left";
}

std::string meters_detail(const JsonValue& row) {
    std::string out;
    for (const JsonValue& use : items_at(row, "meters")) {
        append(out, ", ", text_at(use, "meter") + " " + cell_text(use.find("units")));
        for (const std::string part : {"fromCredits", "overage"})
            if (const JsonValue* units = use.find(part)) out += " " + part + " " + units->text;
    }
    return (out.empty() ? "stated the balances" : "counted " + out) + " for " +
           text_at(row, "keyId");
}

// Rows are told apart by scope, address and more; here only outcomes are.
std::string uses_detail(const JsonValue& rows) {
    std::map<std::string, std::uint64_t> counts;
    std::string first, last, costs;
    for (const JsonValue& row : rows.items) {
        if (const std::uint64_t count = number_of(row, "count"); count > 0) {
            std::string outcome = text_at(row, "outcome");
            append(outcome, " by ", text_at(row, "exceeded"));
            counts[outcome] += count;
        } else {
            const bool has_cost =
                number_of(row, "cost") > 0 || row.find("refunded") || row.find("usedAt");
            const bool has_meters = row.find("meters") || (row.find("balances") && !has_cost);
            if (has_cost || !has_meters) append(costs, "; ", cost_detail(row));
            if (has_meters) append(costs, "; ", meters_detail(row));
        }
        // RFC 3339 of one length each: as text they stand in the order of time.
        const std::string begin = text_at(row, "first");
        if (first.empty() || begin < first) first = begin;
        last = std::max(last, text_at(row, "last"));
    }
    std::string out;
    for (const auto& [outcome, count] : counts) {
        append(out, ", ", outcome + " " + std::to_string(count));
    }
    append(out, "; ", costs);
    append(out, "; ", times_of(first, last));
    return out;
}

// Which tokens were used, and from where. Empty if that says nothing beyond uses_detail().
std::string tokens_detail(const JsonValue& event, const JsonValue& rows) {
    const auto& names = items_at(event, "rowTokens");
    std::map<std::string, std::uint64_t> counts;
    bool says_more = !names.empty();
    for (std::size_t i = 0; i < rows.items.size(); ++i) {
        const JsonValue& row = rows.items[i];
        if (number_of(row, "count") == 0) continue;
        if (text_at(row, "keyId") != text_at(rows.items.front(), "keyId")) return {};
        const std::string version = cell_text(row.find("secretVersion"));
        const std::string address = text_at(row, "address");
        std::string token = row.find("derived") ? "derived from " : "";
        token += i < names.size() ? names[i].text : "token " + version;
        append(token, " at ", address);
        counts[token + ": " + text_at(row, "outcome")] += number_of(row, "count");
        says_more = says_more || row.find("derived") || !address.empty();
    }
    std::string out;
    for (const auto& [token, count] : counts) out += "; " + token + " " + std::to_string(count);
    return says_more ? out : std::string();
}

std::string request_detail(const JsonValue& event, const JsonValue& data) {
    std::string out = cell_text(data.find("status"));
    for (const char* name : {"cause", "method", "route", "workspace", "keyId", "target"})
        append(out, " ", text_at(data, name));
    if (const JsonValue* const actor = event.find("actor"))
        append(out, " from ", text_at(*actor, "address"));
    const std::uint64_t count = number_of(data, "count");
    return count > 1 ? out + ", " + std::to_string(count) + " times" : out;
}

std::string read_detail(const JsonValue& data) {
    std::string out = text_at(data, "route");
    append(out, " ", text_at(data, "keyId"));
    append(out, " ", text_at(data, "workspace"));
    append(out, "?", text_at(data, "filter"));
    const std::uint64_t count = number_of(data, "count");
    append(out, ", ", count > 1 ? std::to_string(count) + " times" : std::string());
    return out;
}

std::string change_detail(const JsonValue& before, const JsonValue& after) {
    std::string out;
    for (const JsonValue& member : after.items) {
        append(
            out, "; ",
            member.name + ": " + cell_text(before.find(member.name)) + " -> " + cell_text(&member));
    }
    // Newer settings are left out when they are unset.
    for (const JsonValue& member : before.items) {
        if (!after.find(member.name))
            append(out, "; ", member.name + ": " + cell_text(&member) + " -> -");
    }
    return out;
}

bool stands_elsewhere(std::string_view name) {
    return name == "keyId" || name == "node" || name == "boot" || name == "flush";
}

std::string members_detail(const JsonValue& data) {
    std::string out;
    for (const JsonValue& member : data.items) {
        const std::string text = cell_text(&member);
        if (text != "-" && !stands_elsewhere(member.name))
            append(out, " ", member.name + "=" + text);
    }
    return out;
}

std::string plan_detail(const JsonValue& data) {
    std::string out = "plan " + text_at(data, "plan") + " " + text_at(data, "action");
    const JsonValue* const before = data.find("before");
    const JsonValue* const after = data.find("after");
    if (!after) return out;
    if (!before) return out + "; " + members_detail(*after);
    for (const JsonValue& member : after->items) {
        const JsonValue* const old = before->find(member.name);
        if (!old || to_json(*old) != to_json(member))
            out += "; " + member.name + ": " + cell_text(old) + " -> " + cell_text(&member);
    }
    for (const std::string name : {"scopes", "namedLimits"})
        if (before->find(name) && !after->find(name)) out += "; " + name + " removed";
    return out;
}

std::string webhook_detail(const JsonValue& data) {
    std::string out = text_at(data, "webhookId");
    if (const JsonValue* const removed = data.find("removed"); removed && removed->truth)
        return out + " removed";
    append(out, " named ", text_at(data, "name"));
    append(out, " to ", text_at(data, "url"));
    const std::string workspace = text_at(data, "workspace");
    out += workspace.empty() ? "; all workspaces" : "; workspace " + workspace;
    out += "; types: " + notice_types_text(data);
    if (const auto after = number_at(data, "after"))
        out += "; sends after event " + std::to_string(*after);
    if (data.find("hasHeaders")) out += "; with headers";
    append(out, "; secret ID ", text_at(data, "secretId"));
    return out;
}

std::string notice_detail(const JsonValue& data) {
    const std::string notice = text_at(data, "notice");
    const auto cell = [&data](std::string_view name) { return cell_text(data.find(name)); };
    if (notice == "review.overdue")
        return notice + ": " + cell("reviewId") + " was due at " + cell("dueAt");
    std::string out = notice + ": " + text_at(data, "keyId");
    if (notice == "api_key.expiring")
        return out + " expires within " + cell("in") + ", at " + cell("expiresAt");
    if (notice == "api_key.unused")
        return out + " will be suspended unless it is used by " + cell("suspendsAt");
    if (notice == "api_key.used_after_end")
        return out + " was used on " + cell("day") + " (" + cell("cause") + ")";
    if (notice != "api_key.quota_reached") return out + " " + members_detail(data);
    out += " has used " + cell("percent") + " % of " + cell("limit");
    if (data.find("limitName")) out += " " + cell("meter") + " (" + cell("limitName") + ")";
    if (data.find("overage")) out += " and the overage of " + cell("overage");
    append(out, "; resets at ", text_at(data, "resetsAt"));
    return out;
}

// Counts, since a list may have hundreds of seqs.
std::string deliveries_detail(const JsonValue& data) {
    std::string out = text_at(data, "webhookId") + " is at event " + cell_text(data.find("cursor"));
    if (const std::size_t aside = items_at(data, "aside").size(); aside > 0)
        out += "; " + std::to_string(aside) + " set aside";
    if (const std::size_t given_up = items_at(data, "givenUp").size(); given_up > 0)
        out += "; " + std::to_string(given_up) + " given up";
    if (data.find("gone")) out += "; stopped by a 410";
    return out;
}

std::string reports_detail(const JsonValue& data) {
    std::string out;
    for (const JsonValue& report : items_at(data, "reports")) {
        append(out, "; ",
               "edge " + text_at(report, "edge") + ", report " + cell_text(report.find("number")) +
                   ", checks " + cell_text(report.find("checks")));
    }
    return out;
}

// Counts, since a review's event may name thousands of keys.
std::string review_items_detail(const JsonValue& data) {
    std::map<std::string, std::size_t> counts;
    for (const JsonValue& item : items_at(data, "items"))
        ++counts[item.find("decision") ? text_at(item, "decision") : "keys"];
    std::string out = text_at(data, "reviewId");
    for (const auto& [word, count] : counts) append(out, " ", word + "=" + std::to_string(count));
    return out;
}

std::string feeds_detail(const JsonValue& data) {
    std::string out;
    for (const JsonValue& head : items_at(data, "heads"))
        append(out, "; ", text_at(head, "groupId") + " is at event " + cell_text(head.find("seq")));
    return out;
}

// Leaves out the rules and public keys, which can fill many screens.
std::string identity_document_detail(const JsonValue& data) {
    std::string out = "single sign-on off";
    if (const JsonValue* const sso = data.find("sso"); sso && sso->kind == JsonKind::object)
        out = "single sign-on with " + text_at(*sso, "issuer") +
              "; role rules: " + std::to_string(items_at(*sso, "roles").size());
    for (const JsonValue& trusted : items_at(data, "issuers"))
        append(out, "; workloads of ", text_at(trusted, "issuer"));
    for (const JsonValue& key : items_at(data, "breakGlass"))
        append(out, "; break-glass ", key.text);
    return out;
}

}  // namespace

std::string notice_types_text(const JsonValue& webhook) {
    const bool has_all = std::ranges::equal(
        items_at(webhook, "types"), notice_type_names(key_notice_types), {}, &JsonValue::text);
    return has_all ? "all" : cell_text(webhook.find("types"));
}

std::string event_detail(const JsonValue& event) {
    const JsonValue* const data = event.find("data");
    if (!data) return "-";
    const std::string type = text_at(event, "type");
    if (type == "WebhookSet") return webhook_detail(*data);
    if (type == "RequestAnswered") return request_detail(event, *data);
    if (type == "PlanSet") return plan_detail(*data);
    if (type == "NoticeRaised") return notice_detail(*data);
    if (type == "DeliveriesStated") return deliveries_detail(*data);
    if (type == "UsageReported") return reports_detail(*data);
    if (type == "ReviewListed" || type == "ReviewDecided") return review_items_detail(*data);
    if (type == "IdentitySet") return identity_document_detail(*data);
    if (const JsonValue* settings = data->find("settings"); settings && type == "SettingsStated")
        return "node " + text_at(*data, "node") + ": " + members_detail(*settings);
    if (const JsonValue* const kept = event.find("keepsToken"))
        return members_detail(*data) + "; keeps token " + kept->text;
    if (type == "FeedSealed") return feeds_detail(*data);
    const JsonValue* const rows = data->find("rows");
    const JsonValue* const before = data->find("before");
    const JsonValue* const after = data->find("after");
    const bool changes = before && after && after->kind == JsonKind::object;
    const std::string out = rows                  ? uses_detail(*rows) + tokens_detail(event, *rows)
                            : data->find("route") ? read_detail(*data)
                            : changes             ? change_detail(*before, *after)
                                                  : members_detail(*data);
    return out.empty() ? "-" : out;
}

std::string event_detail_by_address(const JsonValue& event) {
    const JsonValue* const rows = member_at(event, "data.rows");
    if (!rows) return event_detail(event);
    std::map<std::string, std::uint64_t> counts;
    for (const JsonValue& row : rows->items) {
        if (number_of(row, "count") == 0) continue;
        std::string key = (row.find("derived") ? "derived from " : "") + text_at(row, "keyId");
        append(key, " at ", text_at(row, "address"));
        counts[key + ": " + text_at(row, "outcome")] += number_of(row, "count");
    }
    std::string out = uses_detail(*rows);
    for (const auto& [key, count] : counts) append(out, "; ", key + " " + std::to_string(count));
    return out;
}

}}  // namespace keyledger::http

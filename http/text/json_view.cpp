#include "http/text/json_view.hpp"

#include "ledger/base/log_value.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

void append_indented(std::string& out, const JsonValue& value, std::size_t level) {
    const bool is_object = value.kind == JsonKind::object;
    if ((!is_object && value.kind != JsonKind::array) || value.items.empty()) {
        append_json(out, value);
        return;
    }
    const std::string indent(2 * (level + 1), ' ');
    out += is_object ? "{" : "[";
    for (const JsonValue& item : value.items) {
        out += (&item == &value.items.front() ? "\n" : ",\n") + indent;
        if (is_object) {
            append_json(out,
                        {.kind = JsonKind::string, .text = item.name, .name = {}, .items = {}});
            out += ": ";
        }
        append_indented(out, item, level + 1);
    }
    out += "\n" + indent.substr(2) + (is_object ? "}" : "]");
}

std::string text_of(const JsonValue* value);

std::string members_text(const JsonValue& value) {
    std::string text;
    for (const JsonValue& member : value.items) {
        text += (text.empty() ? "" : " ") + member.name + "=" + text_of(&member);
    }
    return text.empty() ? "-" : text;
}

// Named limits get a row each, with all their fields.
void add_detail(Table& table, const std::string& name, const JsonValue& member) {
    if (member.name != "namedLimits") return table.rows.push_back({name, cell_text(&member)});
    for (const JsonValue& limit : member.items)
        table.rows.push_back(
            {escape_controls(name + "." + limit.name), escape_controls(members_text(limit))});
}

std::string object_text(const JsonValue& value) {
    // The short form of a limit would hide a change of its meter or overage.
    if (value.name == "namedLimits" && !value.items.empty()) {
        std::string text;
        for (const JsonValue& one : value.items)
            text += (text.empty() ? "" : " ") + one.name + "(" + members_text(one) + ")";
        return text;
    }
    const JsonValue* const limit = value.find("limit");
    const JsonValue* const window = value.find("window");
    const JsonValue* const left = value.find("remaining");
    if (limit && (window || left)) {
        std::string text = text_of(limit);
        if (window && window->kind == JsonKind::string) text += "/" + window->text;
        if (const JsonValue* const anchor = value.find("anchor")) text += "@" + text_of(anchor);
        if (const JsonValue* const zone = value.find("timeZone")) text += " " + text_of(zone);
        if (const JsonValue* const units = value.find("overdraft"))
            text += ", overdraft " + units->text;
        if (const JsonValue* const units = value.find("overage")) {
            const JsonValue* const used = value.find("overageUsed");
            text += ", overage " + (used ? used->text + " of " : "") + units->text;
        }
        if (left) text += ", " + left->text + " left";
        // Negative credits are a debt.
        if (const JsonValue* const credits = value.find("credits")) {
            const bool is_debt = credits->text.starts_with('-');
            text += is_debt ? " (debt " + credits->text.substr(1) : " (credits " + credits->text;
            text += ")";
        }
        return text;
    }
    const JsonValue* const kind = value.find("kind");
    const JsonValue* const id = value.find("id");
    if (kind && id) {
        // An actor's own ID is only that of a session. A name comes last, since users choose it.
        if (const JsonValue* const who = value.find("identity"); who && who->find("id"))
            return object_text(*who);
        if (id->kind != JsonKind::string) return kind->text;
        const std::string name = text_of(value.find("name"));
        return kind->text + "/" + id->text + (name == "-" ? "" : " (" + name + ")");
    }
    return members_text(value);
}

std::string text_of(const JsonValue* value) {
    if (!value) return "-";
    switch (value->kind) {
        case JsonKind::null:
            return "-";
        case JsonKind::boolean:
            return value->truth ? "yes" : "no";
        case JsonKind::number:
        case JsonKind::string:
            return value->text.empty() ? "-" : value->text;
        case JsonKind::object:
            return object_text(*value);
        case JsonKind::array:
            break;
    }
    std::string text;
    for (const JsonValue& item : value->items) {
        text += (text.empty() ? "" : ", ") + text_of(&item);
    }
    return text.empty() ? "-" : text;
}

}  // namespace

std::string indented_json(const JsonValue& value) {
    std::string out;
    append_indented(out, value, 0);
    return out + "\n";
}

std::string cell_text(const JsonValue* value) {
    return escape_controls(text_of(value));
}

const JsonValue* member_at(const JsonValue& value, std::string_view path) {
    const std::size_t dot = path.find('.');
    const JsonValue* const member = value.find(path.substr(0, dot));
    if (!member || dot == path.npos) return member;
    return member_at(*member, path.substr(dot + 1));
}

TableRow row_of(const JsonValue& value, std::span<const Column> columns) {
    TableRow row;
    for (const Column& column : columns) {
        row.push_back(column.text ? column.text(value)
                                  : cell_text(member_at(value, column.member)));
    }
    return row;
}

std::size_t columns_for(std::span<const Column> columns, std::size_t terminal_columns) {
    return columns.empty() || columns.back().text ? 0 : terminal_columns;
}

TableRow titles_of(std::span<const Column> columns) {
    TableRow titles;
    for (const Column& column : columns) titles.emplace_back(column.title);
    return titles;
}

void drop_unused_columns(Table& table, std::span<const Column> columns) {
    for (std::size_t at = columns.size(); at-- > 0;) {
        const auto has_value = [at](const TableRow& row) { return row[at] != "-"; };
        if (!columns[at].is_optional || std::ranges::any_of(table.rows, has_value)) continue;
        const auto offset = static_cast<std::ptrdiff_t>(at);
        table.titles.erase(table.titles.begin() + offset);
        for (TableRow& row : table.rows) row.erase(row.begin() + offset);
    }
}

const JsonValue* limit_in_force(const JsonValue& key, std::string_view path) {
    const JsonValue* const limits = key.find("limits");
    return member_at(limits ? *limits : key, path);
}

Table details_of(const JsonValue& value) {
    Table table;
    for (const JsonValue& member : value.items) {
        // On one line, a narrow terminal would cut off the limits that a plan gives.
        if ((member.name == "limits" || member.name == "beforeImport") &&
            member.kind == JsonKind::object) {
            for (const JsonValue& part : member.items)
                add_detail(table, member.name + "." + part.name, part);
            continue;
        }
        const bool listed = member.kind == JsonKind::array && !member.items.empty() &&
                            member.items.front().kind == JsonKind::object;
        if (!listed) {
            add_detail(table, member.name, member);
            continue;
        }
        for (const JsonValue& item : member.items) {
            const bool is_first = &item == &member.items.front();
            table.rows.push_back({is_first ? member.name : "", cell_text(&item)});
        }
    }
    return table;
}

}}  // namespace keyledger::http

#include "http/import/import_format.hpp"

#include "http/import/import_cells.hpp"
#include "http/import/import_digest.hpp"
#include "http/import/import_item.hpp"
#include "http/import/import_row.hpp"
#include "http/json/json_scanner.hpp"
#include "http/text/csv.hpp"
#include "http/text/json_build.hpp"
#include "http/text/json_problem.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"
#include "ledger/values/token_text.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

bool takes_whole_object(const ColumnUse& use, const JsonValue& value) {
    if (use.kind == ColumnKind::rate) return value.find("window") != nullptr;
    if (use.kind == ColumnKind::quota) return !value.find("remaining") && !value.find("used");
    return use.kind == ColumnKind::ignored || use.kind == ColumnKind::metadata_member ||
           use.member == "scopes" || use.form == MemberForm::json ||
           use.form == MemberForm::resource;
}

void add_cells(const JsonValue& value, const std::string& name, ImportPlan& plan, RowCells& row) {
    if (!plan.has_room_for(name)) return;
    if (value.kind == JsonKind::object && !value.items.empty()) {
        // MongoDB wraps values in their type: {"$date": "..."}.
        if (value.items.size() == 1 && value.items[0].name.starts_with('$') && name != "metadata")
            return add_cells(value.items[0], name, plan, row);
        if (!takes_whole_object(plan.use_of(name), value)) {
            for (const JsonValue& member : value.items)
                add_cells(member, name + "." + member.name, plan, row);
            return;
        }
    }
    row.columns.push_back(&plan.column(name));
    if (value.kind == JsonKind::null && name.ends_with("quota.window"))
        row.texts.emplace_back("never");  // an empty cell would take the plan's
    else if (value.kind == JsonKind::string || value.kind == JsonKind::null)
        row.texts.emplace_back(without_blanks(value.text));
    else if (holds_credential(row.columns.back()->use))
        row.texts.emplace_back();  // so that `false` doesn't become a token
    else
        row.texts.push_back(to_json(value));
}

// Whether the object has a digest, and only members of the API's import.
bool is_api_key(const JsonValue& key) {
    const auto is_api_member = [](const JsonValue& member) {
        const std::string_view name = member.name;
        if (name == "scopes") return member.kind == JsonKind::array;
        if (name == "trust") return false;
        return name == "digest" || name == "environment" || find_key_member(name);
    };
    const JsonValue* const digest = key.find("digest");
    return digest && digest->kind == JsonKind::string &&
           (digest->text.starts_with("sha256:") ||
            read_foreign_digest(digest->text).problem.empty()) &&
           std::ranges::all_of(key.items, is_api_member);
}

// Whether a page says that another follows. Nothing if it doesn't say.
std::optional<bool> page_goes_on(const JsonValue& page) {
    std::optional<bool> goes_on;
    for (const JsonValue& member : page.items) {
        const std::string word = plain_word(member.name);
        // Such a list may give a cursor on its last page too.
        if (is_one_of(" hasmore hasnext hasnextpage ", word) && member.kind == JsonKind::boolean)
            return member.truth;
        std::optional<bool> says;
        if (is_one_of(" pagination paging pageinfo meta links ", word))
            says = page_goes_on(member);
        else if (is_one_of(" next cursor nextcursor nextpage nextpagetoken nexttoken ", word))
            says = member.truth || !member.items.empty() ||
                   (!member.text.empty() && member.text != "0");
        goes_on = std::max(goes_on, says);
    }
    return goes_on;
}

// The array in one page of a list, such as {"data": [...], "next": null}. Null for other objects.
const JsonValue* keys_of_page(const JsonValue& page) {
    const auto holds_keys = [](const JsonValue& member) {
        return member.kind == JsonKind::array &&
               is_one_of(" data items keys rows results ", member.name);
    };
    const auto keys = std::ranges::find_if(page.items, holds_keys);
    if (keys == page.items.end()) return nullptr;
    // Unless the page says where the list ends, an unknown member may be what says so.
    const bool says_end = page_goes_on(page).has_value();
    const auto is_about_page = [&](const JsonValue& member) {
        return &member == &*keys || is_one_of(" next previous offset total count ", member.name) ||
               (says_end && member.kind != JsonKind::array);
    };
    return std::ranges::all_of(page.items, is_about_page) ? &*keys : nullptr;
}

// JSON of other systems, as rows of a table: each member is a column, and a nested one is `a.b`.
RowCells cells_of_object(const JsonValue& key, ImportPlan& plan) {
    if (!plan.has_begun()) {
        std::vector<std::string> names;
        names.reserve(key.items.size());
        for (const JsonValue& member : key.items) names.push_back(member.name);
        plan.begin(names);
    }
    RowCells row;
    for (const JsonValue& member : key.items) add_cells(member, member.name, plan, row);
    return row;
}

// A line that says all as the API wants it goes on as it is.
ImportRow api_row(JsonValue key, std::string_view record, const ImportChoices& choices) {
    std::string& digest = std::ranges::find(key.items, "digest", &JsonValue::name)->text;
    const ForeignDigest read = read_foreign_digest(digest);
    // The server says what is wrong with what is written as it wants it.
    const bool is_ours = read.digest == digest || !read.problem.empty();
    if (digest.starts_with("sha256:") && is_ours && choices.defaults.items.empty())
        return {.item = std::string(record), .values = values_in(key)};
    if (!read.problem.empty()) return {.problem = read.problem};
    digest = read.digest;
    const bool says_scopes = key.find("scopes") != nullptr;
    for (const JsonValue& member : choices.defaults.items) {
        if (!key.find(member.name)) key.items.push_back(member);
    }
    const JsonValue* const scopes = key.find("scopes");
    return {.item = to_json(key),
            .lacks_scopes = !says_scopes && scopes && scopes->items.empty(),
            .values = values_in(key)};
}

// The first line of a list of tokens could also be a heading, which must not become a token.
bool looks_like_token(std::string_view text) {
    return text.size() >= foreign_token_bytes_min && can_be_token(text) &&
           std::ranges::any_of(text, is_digit);
}

std::string too_many_columns(const ImportPlan& plan) {
    return "has too many columns (more than " + grouped(plan.choices().bounds.columns) + ")";
}

}  // namespace

bool ImportFormat::is_api_json(std::string_view beginning) const {
    beginning.remove_prefix(std::min(beginning.find_first_not_of(" \t\r\n["), beginning.size()));
    const auto first = parse_answer(beginning.substr(0, JsonScanner().end_of_object(beginning)));
    return first && is_api_key(*first) && !plan_.choices().changes_columns();
}

// An array, or an object whose first line does not end it: then newlines mean nothing.
void ImportFormat::recognise_values(std::string_view text, bool is_all) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    const std::size_t newline = text.find('\n');
    const bool has_line = newline != text.npos || is_all;
    const bool goes_on = text.starts_with('{') && has_line &&
                         JsonScanner().end_of_object(text.substr(0, newline)) == text.npos;
    if (text.starts_with('[') || goes_on) kind_ = Kind::json_values;
}

std::size_t ImportFormat::end_of_record(std::string_view text, bool is_all) {
    if (kind_ == Kind::unknown) recognise_values(text, is_all);
    if (kind_ == Kind::json_values) return JsonScanner().end_of_object(text);
    return kind_ == Kind::table ? end_of_table_row(text, separator_) : text.find('\n');
}

std::size_t ImportFormat::begin_of_record(std::string_view record) const {
    if (without_blanks(record).empty()) return record.size();
    // A tab may stand behind an empty first cell.
    const bool is_value = kind_ == Kind::json_values;
    return std::min(record.find_first_not_of(is_value ? " \t\r\n,[]" : " \r\n"), record.size());
}

ImportRow ImportFormat::read(std::string_view record, std::uint64_t line) {
    if (kind_ == Kind::unknown) {
        if (is_empty_row(record) || line < header_) return {};
        if (is_first_reading_ && is_title(record, line)) return {};
        const std::string problem = recognise(record);
        if (!problem.empty() || kind_ == Kind::table) return {.problem = problem};
    }
    if (kind_ == Kind::json_lines || kind_ == Kind::json_values) return read_json(record, line);
    split_cells(record, kind_ == Kind::table ? separator_ : '\n', row_.texts);
    // Base64 can begin with slashes.
    const bool has_slashes = record.starts_with("//") && !holds_credential(row_.columns[0]->use);
    return read_cells(line, record.starts_with('#') || record.starts_with("-- ") || has_slashes);
}

// The separator is what makes most cells. A first line without names of columns is a key already.
std::string ImportFormat::recognise(std::string_view record) {
    const std::string_view text = without_blanks(record);
    if (text.starts_with('{') || text.starts_with('[')) {
        kind_ = Kind::json_lines;
        return {};
    }
    const char separator = separator_of(record);
    const std::vector<std::string> names = cells_of(record, separator);
    if (names.size() > plan_.choices().bounds.columns) return too_many_columns(plan_);
    const bool has_tokens = plan_.choices().has_tokens;
    const bool is_one_value = names.size() == 1 || !sanctum_secret(text).empty();
    if (std::ranges::any_of(names, [&](const auto& name) { return plan_.is_credential(name); })) {
        kind_ = Kind::table;
        separator_ = names.size() == 1 ? '\n' : separator;
        row_.columns = plan_.begin_table(names);
    } else if (is_one_value && (!has_tokens || looks_like_token(text))) {
        kind_ = Kind::digests;
        row_.columns = plan_.begin_list();
    } else if (has_tokens) {
        return "names no column for the tokens: call it token, or use --column token=NAME";
    } else {
        return "names no column for the digests, such as digest or token_hash; use --column "
               "digest=NAME";
    }
    return {};
}

// Whether the row may stand above the names of the columns, as titles do. Where no row has such
// names, the first one is what is wrong.
bool ImportFormat::is_title(std::string_view record, std::uint64_t line) {
    if (has_no_header_) return true;
    ImportFormat alone(plan_.choices());
    std::string problem = alone.recognise(record);
    if (alone.kind_ == Kind::json_lines) return false;
    const std::vector<std::string> cells = cells_of(record, separator_of(record));
    const bool is_token = alone.kind_ == Kind::digests &&
                          (plan_.choices().has_tokens || !sanctum_secret(record).empty());
    const bool has_digest = is_token || std::ranges::any_of(cells, [](const std::string& cell) {
                                return !read_foreign_digest(cell).digest.empty() ||
                                       is_other_hash(cell) || is_bare_sha512(cell);
                            });
    if (has_digest && alone.kind_ == Kind::digests && no_header_.empty()) return false;
    const auto filled = static_cast<std::size_t>(
        std::ranges::count_if(cells, [](const std::string& cell) { return !cell.empty(); }));
    // A title has fewer cells than the table; a row of another table, say "3,key", has as many.
    if (!has_digest && alone.kind_ == Kind::table && filled > title_cells_) {
        header_ = line;
        no_header_.clear();
        return false;
    }
    // No names come after a key. Names are slow to analyze, so the search also has a limit.
    searched_cells_ += filled;
    has_no_header_ = has_digest || searched_cells_ > plan_.choices().bounds.columns;
    title_cells_ = std::max(title_cells_, filled);
    if (problem.empty()) problem = read_foreign_digest(cells.front()).problem;
    if (no_header_.empty()) no_header_ = std::to_string(line) + ": " + problem;
    return true;
}

ImportRow ImportFormat::read_json(std::string_view record, std::uint64_t line) {
    FaultList faults;
    std::optional<JsonValue> value = parse_json(record, faults);
    if (!value || !faults.empty()) return {.problem = json_problem(record, faults, line)};
    if (value->kind != JsonKind::object) return {.problem = "is not a JSON object"};
    if (!plan_.has_begun() && !plan_.choices().changes_columns() && is_api_key(*value)) {
        if (is_first_reading_) {
            for (const JsonValue& member : value->items) plan_.column(member.name);
        }
        return api_row(std::move(*value), record, plan_.choices());
    }
    if (const JsonValue* keys = keys_of_page(*value)) return read_page(*value, *keys, line);
    return read_object(*value, {line, 0, is_first_reading_});
}

ImportRow ImportFormat::read_page(const JsonValue& page, const JsonValue& keys,
                                  std::uint64_t line) {
    unfinished_page_ = page_goes_on(page).value_or(false) ? line : 0;
    paged_keys_ += keys.items.size();
    // `count` is the size of either the page or the list, so the file must have as many in any
    // case.
    for (const std::string_view name : {"total", "count"}) {
        const JsonValue* const stated = page.find(name);
        const std::uint64_t total = stated ? decimal_number(stated->text).value_or(0) : 0;
        if (total > stated_keys_) std::tie(stated_keys_, stated_at_) = std::pair(total, line);
    }
    ImportRow row;
    std::size_t bytes = 0;
    for (const JsonValue& key : keys.items) {
        const std::size_t number = row.page.size() + 1;
        row.page.push_back(read_object(key, {line, number, is_first_reading_}));
        if (!row.page.back().problem.empty())
            return {.problem = "key " + std::to_string(number) + ": " + row.page.back().problem};
        bytes += row.page.back().item.size();
        if (bytes > plan_.choices().bounds.bytes)
            return {.problem = "has too many keys for one page: write one key in each line"};
    }
    return row;
}

ImportRow ImportFormat::read_object(const JsonValue& key, const RowPlace& place) {
    if (key.kind != JsonKind::object) return {.problem = "is not a JSON object"};
    if (key.items.size() > plan_.choices().bounds.columns)
        return {.problem = too_many_columns(plan_)};
    const RowCells cells = cells_of_object(key, plan_);
    if (plan_.is_too_wide())
        return {.problem = too_many_columns(plan_) + ", or too long a name of one"};
    return read_import_row(plan_, cells, place);
}

ImportRow ImportFormat::read_cells(std::uint64_t line, bool is_comment) {
    std::vector<std::string>& cells = row_.texts;
    const std::size_t columns = row_.columns.size();
    const auto is_empty = [](const std::string& cell) { return cell.empty(); };
    if (std::ranges::all_of(cells, is_empty)) return {};  // as spreadsheets save empty rows
    while (cells.size() > columns && cells.back().empty()) cells.pop_back();
    if (cells.size() != columns && !is_comment) {
        return {.problem = "has " + std::to_string(cells.size()) + " cells, but the first line " +
                           std::to_string(columns)};
    }
    // Files that are joined repeat their header, and the word "token" must not become a token.
    const auto is_name = [](const std::string& cell, const ImportColumn* column) {
        return cell.empty() || cell == column->name;
    };
    if (std::ranges::equal(cells, row_.columns, is_name)) return {};
    // Its other cells may be those of a key that somebody has commented out.
    if (is_comment) {
        return {.problem =
                    "begins like a comment: remove the line, or put its first cell "
                    "in quotation marks"};
    }
    // Without a heading, nothing but its form tells a token from a word such as COMMIT.
    if (kind_ == Kind::digests && plan_.choices().has_tokens &&
        cells.front().size() < foreign_token_bytes_min)
        return {.problem =
                    "is too short for a list of tokens: if it is one, add the heading token"};
    // Other tables may come from a spreadsheet, where a backslash is only a backslash.
    if (separator_ == '\t' && !plan_.source().name.empty())
        std::ranges::for_each(cells, unescape_cell);
    // Our own CSV protects these texts from spreadsheets. A token must stay exactly as it is.
    for (std::size_t i = 0; i < columns; ++i) {
        const std::string_view name = row_.columns[i]->name;
        if ((name == "name" || name == "owner") && cells[i].find('\'') != std::string::npos)
            cells[i] = without_inner_guards(cells[i]);
    }
    return read_import_row(plan_, row_, {line, 0, is_first_reading_});
}

std::string ImportFormat::settle() {
    is_first_reading_ = false;
    kind_ = Kind::unknown;
    if (!no_header_.empty()) return no_header_;
    if (unfinished_page_ == 0 && paged_keys_ < stated_keys_) {
        return std::to_string(stated_at_) + ": the list has " + grouped(stated_keys_) +
               " keys, but the file only " + grouped(paged_keys_) +
               ": append the other pages to the file";
    }
    if (unfinished_page_ == 0) return plan_.problem();
    return std::to_string(unfinished_page_) +
           ": the list goes on after this page: append the other pages to the file";
}

}}  // namespace keyledger::http

#include "http/import/import_row.hpp"

#include "http/import/import_credential.hpp"
#include "http/import/import_labels.hpp"
#include "http/import/import_limits.hpp"
#include "http/import/import_lists.hpp"
#include "http/import/import_past.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/base/unicode.hpp"

#include <boost/container/static_vector.hpp>

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

bool is_empty_value(std::string_view cell) {
    return cell.empty() || cell == "{}" || cell == "[]" || cell == "null";
}

bool confirms_sha256(const RowCell& cell) {
    return cell.text.ends_with("256") && plain_word(cell.text) == "sha256" &&
           is_one_of(" alg algo algorithm hashalg hashalgo hashalgorithm hashmethod ",
                     plain_word(cell.column->name));
}

bool is_amount_of_limit(ColumnKind kind) {
    return kind == ColumnKind::rate || kind == ColumnKind::quota || kind == ColumnKind::remaining ||
           kind == ColumnKind::budget;
}

std::string unclear_state(const ImportColumn& column, std::string_view cell) {
    const ColumnKind kind = column.use.kind;
    const std::string remedy =
        kind == ColumnKind::trace ? "map the column that shows the state"
        : kind == ColumnKind::expired
            ? "if it is a time, use --column expiresAt=" + log_value(column.name)
            : "write active only where the old system accepts the key";
    return shown_cell(column, cell) +
           "is not understood, and a revoked key must not be imported as valid: " + remedy +
           ", or leave the row out";
}

// Unlike an amount, an ID is wrong in any scientific notation. 12e34 may be hexadecimal.
bool is_rounded_id(std::string_view id) {
    const std::size_t mark = id.find_first_not_of("0123456789.,");
    if (mark == 0 || mark == id.npos || (id[mark] != 'E' && id[mark] != 'e')) return false;
    const bool has_sign = id.substr(mark + 1).starts_with('+');
    return (has_sign || id.find_first_of(".,") == 1) &&
           decimal_number(id.substr(mark + (has_sign ? 2 : 1)));
}

// A failed lookup would otherwise read as "n/a" and lift a restriction, or merge owners.
bool is_failed_formula(const RowCell& cell) {
    constexpr WordList errors =
        " na nv nd nb ref bezug value wert valor valeur name nom num zahl div0 null error "
        "spill calc ¡ref ¡valor ¿nombre ¡num ¡div0 ";
    const ColumnUse& use = cell.column->use;
    if (!cell.text.starts_with('#') || use.kind < ColumnKind::group || use.member == "name" ||
        use.kind == ColumnKind::metadata_member || use.kind == ColumnKind::counter ||
        tells_past(use.kind))
        return false;
    // #error may be a chat channel.
    return std::ranges::none_of(cell.text, [](char c) { return c >= 'a' && c <= 'z'; }) &&
           is_one_of(errors, plain_word(cell.text));
}

// Analyzing a name is slow, and the rows of a table repeat theirs.
ColumnUse use_of_nested_name(const std::string& name) {
    constexpr std::size_t names_max = 1000, name_bytes_max = 64;
    thread_local std::map<std::string, ColumnUse> known;
    if (const auto found = known.find(name); found != known.end()) return found->second;
    ColumnUse use = use_of_column(name);
    if (known.size() < names_max && name.size() <= name_bytes_max) known.emplace(name, use);
    return use;
}

// Whether a member of the value, at any depth, has the name of a state, an expiry or a limit.
bool has_restricting_member(const JsonValue& value) {
    return std::ranges::any_of(value.items, [](const JsonValue& member) {
        if (member.name.empty()) return has_restricting_member(member);
        const ColumnUse use = use_of_nested_name(member.name);
        const std::string text = member.kind == JsonKind::string ? member.text : to_json(member);
        if (is_empty_value(text)) return false;
        if (says_standing(use.kind)) return standing_of(use.kind, text) != RowStanding::works;
        return use.form == MemberForm::time || use.form == MemberForm::list ||
               use.kind == ColumnKind::rate || use.kind == ColumnKind::quota ||
               use.kind == ColumnKind::remaining || use.kind == ColumnKind::budget ||
               has_restricting_member(member);
    });
}

// A column such as `client` can hold a whole record of another table.
bool hides_restriction(const RowCell& cell) {
    if (!cell.text.starts_with('{') && !cell.text.starts_with('[')) return false;
    if (cell.text.find(':') == cell.text.npos) return false;
    FaultList faults;
    const std::optional<JsonValue> value = parse_json(cell.text, faults);
    return value && has_restricting_member(*value);
}

// A parsed list takes a hundred times the memory of its text, and the server reads uploaded tables.
std::string excess_of_row(const RowCells& row) {
    constexpr std::size_t row_bytes_max = std::size_t{256} * 1024;  // ten times the largest key
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < row.texts.size(); ++i) {
        const ColumnKind kind = row.columns[i]->use.kind;
        if (kind != ColumnKind::ignored && kind != ColumnKind::harmless && !tells_past(kind))
            bytes += row.texts[i].size();
        if (bytes > row_bytes_max)
            return "column " + log_value(row.columns[i]->name) + ": is too long for one key";
    }
    return {};
}

class KeyRowReader {
public:
    KeyRowReader(ImportPlan& plan, const RowPlace& place, bool is_of_customer = false)
        : plan_(plan), place_(place), key_(place.is_first_reading && !is_of_customer) {}

    ImportRow read(const RowCells& row, const RowCells* customer = nullptr) {
        if (is_from_kong()) find_consumer(row);
        for (std::size_t i = 0; i < row.texts.size(); ++i) collect({row.columns[i], row.texts[i]});
        const RowCell credential = credential_in(parts_);
        if (!credential.column || !credential) return {.problem = "has no digest"};
        require_exact(credential);
        if (place_.is_first_reading) plan_.add_working(credential.text);
        // Members keep the order of their columns, so that a repeated import has the same requests.
        for (std::size_t i = 0; i < row.texts.size(); ++i) {
            const RowCell cell{row.columns[i], row.texts[i]};
            if (cell.column == credential.column) add_credential(parts_, plan_, key_);
            if (cell && cell.column->use.kind == ColumnKind::member) add_member_of(cell);
        }
        parts_.inherits_window = added("plan") != nullptr;
        add_imported_limits(parts_, plan_, key_);
        add_the_rest();
        add_imported_past(parts_, plan_, place_, key_);
        if (customer) add_customer(*customer);
        if (!parts_.problem.empty()) return {.problem = std::move(parts_.problem)};
        return {.item = key_.finish(), .lacks_scopes = lacks_scopes_, .values = key_.values()};
    }

    // Nothing in the row of an ended key has to be valid.
    void note_ended(const RowCells& row) {
        for (std::size_t i = 0; i < row.texts.size(); ++i) {
            const ColumnUse& use = row.columns[i]->use;
            if (holds_credential(use) || use.kind == ColumnKind::prefix ||
                use.kind == ColumnKind::skips_prefix)
                collect_part({row.columns[i], row.texts[i]});
        }
        const RowCell credential = credential_in(parts_);
        if (!credential) return;
        ImportItem key(false);
        add_credential(parts_, plan_, key);
        FaultList faults;
        const JsonValue item = parse_json(key.finish(), faults).value_or(json_object());
        plan_.add_ended(credential.text, {place_.line, digest_of_item(item)});
    }

private:
    bool is_from_kong() const { return plan_.source().name == "Kong"; }

    void find_consumer(const RowCells& row) {
        for (std::size_t i = 0; i < row.texts.size(); ++i)
            if (row.columns[i]->use.member == "owner") consumer_ = row.texts[i];
    }

    // A customer's fields are written like a key's.
    std::string read_customer(const RowCells& row) {
        for (std::size_t i = 0; i < row.texts.size(); ++i) collect({row.columns[i], row.texts[i]});
        for (std::size_t i = 0; i < row.texts.size(); ++i) {
            const RowCell cell{row.columns[i], row.texts[i]};
            if (cell && cell.column->use.kind == ColumnKind::member) add_member_of(cell);
        }
        parts_.inherits_window = true;
        add_imported_limits(parts_, plan_, key_);
        add_more_metadata();
        return key_.finish();
    }

    void add_customer(const RowCells& row) {
        KeyRowReader reader(plan_, place_, true);
        const std::string json = reader.read_customer(row);
        if (!reader.parts_.problem.empty()) return parts_.refuse(reader.parts_.problem);
        if (owner_.empty()) {
            if (json != "{}")
                parts_.refuse(
                    "has a customer but no owner: fill it in, or use --column owner=NAME");
            return;
        }
        FaultList faults;
        const std::optional<JsonValue> customer = parse_json(json, faults);
        if (!customer || !faults.empty()) return parts_.refuse("has a customer that can't be read");
        key_.add_value("customer", *customer);
        if (!place_.is_first_reading) return;
        if (const auto line = plan_.add_customer(owner_, json, place_.line))
            parts_.refuse("describes its customer differently from line " + std::to_string(*line));
    }

    void add_billing_day(const RowCell& cell) {
        constexpr std::uint64_t last_day = 31;
        const auto number = written_number(cell.text);
        const std::uint64_t day = number ? *number : 0;
        if (day == 0 || day > last_day) return add_time("billingAnchor", cell);
        plan_.add_notice("column " + log_value(cell.column->name) +
                         " has days of the month; customers on weekly or yearly plans need a date");
        key_.add_text("billingAnchor", (day < 10 ? "2000-01-0" : "2000-01-") + std::to_string(day));
    }

    void add_more_metadata() {
        if (!more_metadata_.items.empty() && !added("metadata"))
            key_.add_value("metadata", more_metadata_);
    }

    void collect(const RowCell& cell) {
        ImportColumn& column = *cell.column;
        const ColumnKind kind = column.use.kind;
        const bool is_known_source = !plan_.source().name.empty();
        if (!cell && column.empty_at == 0) column.empty_at = place_.line;
        if (is_failed_formula(cell))
            parts_.refuse(cell, "is a spreadsheet's error: write the old system's value");
        if (column.marks_activation && says_no_start(cell.text))
            parts_.refuse(cell, "may mean that the key was never activated: leave the row out");
        if (kind == ColumnKind::unknown) {
            // In an unknown column, false may be what ends the key.
            if (confirms_sha256(cell))
                ignore_label(ColumnKind::attribute, cell);
            else if (!is_empty_value(cell.text))
                stop_at(column, cell.text);
        } else if (kind == ColumnKind::label || kind == ColumnKind::attribute) {
            ignore_label(kind, cell);
        } else if (kind == ColumnKind::feature) {
            if (cell && standing_of(ColumnKind::working, cell.text) != RowStanding::ended)
                stop_at(column);
        } else if (kind == ColumnKind::working) {
            refuse_later_start(cell);
        } else if (kind == ColumnKind::harmless || tells_past(kind)) {
            if (hides_restriction(cell)) stop_at(column);
            if (tells_past(kind)) collect_part(cell);
        } else if (kind == ColumnKind::group) {
            require_exact(cell);
            if (column.group.empty()) column.group = cell.text;
            if (cell && column.group != cell.text) stop_at(column);
        } else if (kind == ColumnKind::metadata_member) {
            if (cell)
                add_member(more_metadata_, column.use.detail, json_text(std::string(cell.text)));
        } else if (kind == ColumnKind::member) {
            if (column.use.member == "scopes" && (cell || is_known_source)) may_lack_scopes_ = true;
        } else if (kind == ColumnKind::other_owner && column.is_customer_id) {
            if (!customer_id_ && !is_empty_value(cell.text)) customer_id_ = cell;
        } else if (kind >= ColumnKind::digest && !says_standing(kind)) {
            collect_part(cell);
        }
    }

    void ignore_label(ColumnKind kind, const RowCell& cell) {
        if (is_empty_value(cell.text)) return;
        if (cell.column->label_at == 0) cell.column->label_at = place_.line;
        if (could_restrict(kind, cell.text) || hides_restriction(cell)) stop_at(*cell.column);
    }

    // A time in a column such as activated_at says that the key works, but only once it has come.
    void refuse_later_start(const RowCell& cell) {
        if (cell.text.size() <= 1 || std::ranges::none_of(cell.text, is_digit)) return;
        const ForeignTime time = read_foreign_time(cell.text, DayOrder::unknown);
        const auto start = parse_time(std::max(time.text, time.or_else), {}, TimeRole::future);
        if (start && *start > plan_.choices().exported_at) {
            parts_.refuse(cell, "may be in the future: use --column notBefore=" +
                                    log_value(cell.column->name));
        }
    }

    bool drops_limit(const RowCell& cell) {
        const ColumnKind kind = cell.column->use.kind;
        const bool is_limit = kind == ColumnKind::rate || kind == ColumnKind::quota;
        if (!(is_limit ? says_no_limit(cell.text) : says_unrestricted(cell.text))) return false;
        // NA and INF can be the names of resources.
        if (cell.column->use.member == "resource" && cell.text.find('/') == cell.text.npos &&
            is_one_of(" na inf infinite infinity ", plain_word(cell.text)))
            return false;
        plan_.add_notice("column " + log_value(cell.column->name) +
                         " sets no restriction where it has a value such as all or n/a");
        return true;
    }

    void collect_part(RowCell cell) {
        const ColumnKind kind = cell.column->use.kind;
        if (is_empty_value(cell.text)) cell.text = {};
        if (kind == ColumnKind::quota && cell.text.starts_with("-1")) has_quota_off_ = true;
        if (is_amount_of_limit(kind) && drops_limit(cell)) cell.text = {};
        const bool may_differ = kind == ColumnKind::other_owner || kind == ColumnKind::secret ||
                                kind == ColumnKind::counter || tells_past(kind);
        if (!parts_[kind])
            parts_[kind] = cell;
        else if (cell && !may_differ)
            require_same(parts_[kind], cell);
        // Tyk ignores quota_remaining beside a quota of -1. Another balance may be prepaid credit.
        RowCell& left = parts_[ColumnKind::remaining];
        if (has_quota_off_ && left && !parts_[ColumnKind::quota] &&
            (says_no_limit(left.text) || plain_word(left.column->name) == "quotaremaining"))
            left.text = {};
    }

    // A first reading goes on, so that its message can name all such columns at once.
    void stop_at(ImportColumn& column, std::string_view value = {}) {
        if (column.stops_at == 0) {
            column.stops_at = place_.line;
            // The line is that of a key, which may be far from its consumer's plugins.
            if (is_from_kong() && is_one_of(" plugins consumergroups ", plain_word(column.name))) {
                column.consumer = consumer_;
                // A list of whole plugins has their settings, which may be secret.
                if (value.starts_with("[\""))
                    for (const auto& name :
                         list_in_cell(value).value_or(std::vector<std::string>()))
                        column.names += (column.names.empty() ? "" : ", ") + log_value(name);
            }
        }
        if (!place_.is_first_reading) parts_.refuse(plan_.stopping_columns());
    }

    void require_same(const RowCell& first, const RowCell& second) {
        const auto number = written_number(first.text);
        const bool is_same_number = first.column->use.kind >= ColumnKind::ttl && number &&
                                    number == written_number(second.text);
        if ((first.text == second.text || is_same_number) &&
            first.column->use.detail == second.column->use.detail)
            return;
        parts_.refuse("columns " + log_value(first.column->name) + " and " +
                      log_value(second.column->name) + " are both " +
                      field_text(first.column->use) +
                      ", and they differ: keep only the stricter value");
    }

    const RowCell* added(std::string_view member) const {
        for (const RowCell& cell : added_) {
            if (cell.column->use.member == member) return &cell;
        }
        return nullptr;
    }

    // Elsewhere an empty list is only a column's default, and --scopes applies.
    bool means_no_scopes(const RowCell& cell) const {
        return plan_.source().empty_scopes_are_meant ||
               (cell.column->name == "scopes" && cell.text == "[]");
    }

    void add_member_of(const RowCell& cell) {
        const ColumnUse& use = cell.column->use;
        if (cell.column->may_hold_labels) {
            if (!cell.text.starts_with("key_")) return ignore_label(ColumnKind::attribute, cell);
            cell.column->needs_ids = true;
        }
        if ((use.member == "allowedIps" || use.member == "resource") && drops_limit(cell)) return;
        if (use.form == MemberForm::time && lacks_time(cell)) return;
        if (use.form != MemberForm::text && cell.text == "null") return;
        if (use.member == "scopes" && is_empty_value(cell.text) && !means_no_scopes(cell)) return;
        if (const RowCell* first = added(use.member)) return require_same(*first, cell);
        added_.push_back(cell);
        if (use.member == "billingAnchor" && use.is_of_customer) return add_billing_day(cell);
        if (use.member == "owner") return add_owner(cell);
        if (use.member == "plan") return key_.add_text("plan", written_plan(cell.text));
        if (use.form == MemberForm::time || use.member == "billingAnchor")
            return add_time(use.member, cell);
        if (use.form == MemberForm::list) return add_list(cell);
        if (use.form == MemberForm::json) return add_metadata(cell);
        if (use.form == MemberForm::resource) return add_resource(cell);
        key_.add_text(use.member, cell.text);
    }

    // Rounding merges owners, and makes tokens easy to guess. The text may be a secret.
    void require_exact(const RowCell& id) {
        if (is_rounded_id(id.text)) {
            parts_.refuse("column " + log_value(id.column->name) +
                          " has a number that a spreadsheet has rounded, like 1.23457E+17: export "
                          "the column again as text");
        }
        constexpr std::size_t digits_kept = 15;
        if (id.text.size() <= digits_kept || !std::ranges::all_of(id.text, is_digit) ||
            holds_credential(id.column->use))
            return;
        LongIds& ids = id.column->long_ids;
        ids.has_exact |= id.text.find_first_not_of('0', digits_kept) != id.text.npos;
        ids.zeros += id.text.size() - digits_kept;
        if (ids.padded_at == 0) ids.padded_at = place_.line;
    }

    // Two users of one customer would each get the customer's quota.
    void doubt_owner(const ImportColumn& column) {
        if (column.is_chosen || plain_word(column.name) == "owner") return;
        const std::string other = log_value(customer_id_.column->name);
        std::string doubt =
            "column " + log_value(column.name) + " takes precedence over " + other +
            " as the owner; to share a customer's limits, use --column owner=" + other;
        if (plan_.choices().brings_customers) return parts_.refuse(std::move(doubt));
        plan_.add_notice(std::move(doubt));
    }

    // User 7 and admin 7 are two owners. Laravel's users keep the ID that released imports gave
    // them.
    void add_owner(const RowCell& id) {
        require_exact(id);
        if (customer_id_ && customer_id_.text != id.text) doubt_owner(*id.column);
        const RowCell type = parts_[ColumnKind::owner_type];
        if (type && type.text != "App\\Models\\User") owner_ = std::string(type.text) + ":";
        key_.add_text("owner", owner_ += id.text);
    }

    bool lacks_time(const RowCell& cell) {
        if (cell.column->use.member != "expiresAt") return says_no_start(cell.text);
        if (!says_never(cell.text)) return false;
        if (!says_no_time(cell.text)) {
            plan_.add_notice("column " + log_value(cell.column->name) +
                             " sets no expiry where it has 0, -1 or infinity");
        } else if (says_year_one(cell.text)) {
            plan_.add_notice("column " + log_value(cell.column->name) +
                             " sets no expiry where it has 0001-01-01");
        }
        return true;
    }

    void add_time(std::string_view member, const RowCell& cell) {
        DayOrders& dates = cell.column->dates;
        const DayOrder order = place_.is_first_reading ? DayOrder::unknown : dates.order();
        const ForeignTime time = read_foreign_time(cell.text, order);
        if (!parse_time(time.text, {}, TimeRole::future)) {
            const auto alone = written_time(cell.text);
            return parts_.refuse(cell,
                                 alone ? "is not a date: write it like 2027-12-31" : alone.error());
        }
        if (place_.is_first_reading)
            dates.add(time, cell.text, place_.line);
        else if (!time.or_else.empty())
            parts_.refuse(unsettled_date(*cell.column, cell.text, time));
        key_.add_text(member, time.text);
    }

    // Kong's table has the time of expiry, and its Admin API the seconds that are left.
    void add_ttl(const RowCell& cell) {
        if (const RowCell* expiry = added("expiresAt")) return require_same(*expiry, cell);
        constexpr std::uint64_t seconds_max = 999'999'999;
        const bool has_passed = cell.text.starts_with('-');
        const auto count = written_number(cell.text.substr(has_passed ? 1 : 0));
        if (!count || *count > seconds_max) return add_time("expiresAt", cell);
        if (*count == 0) return read_zero_ttl(cell);
        const std::int64_t seconds = static_cast<std::int64_t>(*count) * (has_passed ? -1 : 1);
        const Timestamp exported = plan_.choices().exported_at;
        plan_.add_notice("each ttl counts from " + to_rfc3339(exported) + " (--exported-at)");
        key_.add_text("expiresAt", to_rfc3339(exported + std::chrono::seconds(seconds)));
    }

    // Kong is told 0 for a key that never expires. Its Admin API shows such a key's ttl as null,
    // and 0 for a key in its last second. Only the API's answers have `created_at`.
    void read_zero_ttl(const RowCell& cell) {
        if (is_from_kong() && !parts_[ColumnKind::created])
            return plan_.add_notice("a ttl of 0 sets no expiry, as in Kong");
        parts_.refuse(cell,
                      "may mean that the key has just expired: leave the row out, or write null if "
                      "it never expires");
    }

    // An export that calls the consumer `owner` isn't recognized as Kong's, but its groups are.
    // Without a resource in the mapping, the user has said that the values are scopes already.
    bool has_kong_groups(const ImportColumn& column) const {
        if (column.use.member != "scopes" || column.use.detail.empty()) return false;
        const std::string name = case_folded(column.name);
        const bool is_named_so = is_one_of(" acls acl groups consumer_groups ", name);
        const bool is_mapped_so = column.use.detail == "group";
        return is_from_kong() ? is_named_so || is_mapped_so : name == "acls" && is_mapped_so;
    }

    // The members of two groups with one scope would share their access.
    void require_own_scope(std::string_view group, std::string_view scope) {
        if (const auto line = plan_.add_group(group, scope, place_.line)) {
            parts_.refuse("this group would become the same scope as the one in line " +
                          std::to_string(*line) + "; rename one of them");
        }
    }

    void add_list(const RowCell& cell) {
        const ColumnUse& use = cell.column->use;
        std::optional<std::vector<std::string>> list = list_in_cell(cell.text);
        if (!list) return parts_.refuse(cell, "is not a list of texts");
        const bool is_of_groups = has_kong_groups(*cell.column);
        for (std::string& name : *list) {
            if (use.detail.empty()) break;
            std::string permission = name;
            // In Kong, `*` is an ordinary character of a name. In a scope it would be a wildcard.
            if (is_of_groups) std::ranges::replace(permission, '*', '_');
            auto scope = scope_of_permission(std::move(permission), use.detail);
            if (!scope) {
                return parts_.refuse(
                    {cell.column, name},
                    "has no scope with the same meaning: list the names that it allowed");
            }
            if (is_of_groups) require_own_scope(name, *scope);
            name = std::move(*scope);
        }
        if (use.member == "scopes") lacks_scopes_ = list->empty();
        key_.add_list(use.member, *list);
    }

    void add_metadata(const RowCell& cell) {
        FaultList faults;
        std::optional<JsonValue> value = parse_json(cell.text, faults);
        // Some versions of better-auth encode it twice, and PHP writes an empty object as [].
        if (value && value->kind == JsonKind::string) value = parse_json(value->text, faults);
        if (value && (value->kind == JsonKind::null || cell.text == "[]")) value = json_object();
        if (!value || !faults.empty() || value->kind != JsonKind::object)
            return parts_.refuse("column " + log_value(cell.column->name) +
                                 " is not a JSON object");
        if (plan_.source().has_settings_in_metadata) {
            std::erase_if(value->items, [&](const JsonValue& member) {
                if (!is_setting_in_metadata(member.name)) return false;
                const std::string name = cell.column->name + "." + member.name;
                if (!plan_.has_room_for(name)) {
                    parts_.refuse("has too many settings in its metadata, or too long a name");
                    return true;
                }
                ImportColumn& column = plan_.column(name);
                if (column.use.kind != ColumnKind::ignored && !is_empty_value(to_json(member)))
                    stop_at(column);
                return true;
            });
        }
        merge_patch(*value, more_metadata_);
        key_.add_value(cell.column->use.member, *value);
    }

    void add_resource(const RowCell& cell) {
        FaultList faults;
        if (cell.text.starts_with('{')) {
            if (const auto object = parse_json(cell.text, faults))
                return key_.add_value(cell.column->use.member, *object);
        }
        const std::size_t slash = cell.text.find('/');
        if (slash == cell.text.npos) return parts_.refuse(cell, "is not KIND/ID, such as agent/a1");
        require_exact({cell.column, cell.text.substr(slash + 1)});
        JsonValue resource = json_object();
        add_member(resource, "kind", json_text(std::string(cell.text.substr(0, slash))));
        add_member(resource, "id", json_text(std::string(cell.text.substr(slash + 1))));
        key_.add_value(cell.column->use.member, resource);
    }

    void add_the_rest() {
        if (const RowCell ttl = parts_[ColumnKind::ttl]) add_ttl(ttl);
        for (const RowCell& owner : {parts_[ColumnKind::other_owner], customer_id_})
            if (owner && owner_.empty()) add_owner(owner);
        add_more_metadata();
        if (!added("name")) {
            const std::string number = place_.number > 0 ? "." + std::to_string(place_.number) : "";
            key_.add_text("name", "imported " + std::to_string(place_.line) + number);
        }
        const JsonValue& defaults = plan_.choices().defaults;
        for (const JsonValue& member : defaults.items) {
            if (added(member.name)) continue;
            key_.add_value(member.name, member);
            if (member.name == "scopes") lacks_scopes_ = member.items.empty();
        }
        if (may_lack_scopes_ && !added("scopes") && !defaults.find("scopes")) {
            key_.add_list("scopes", {});
            lacks_scopes_ = true;
        }
    }

    ImportPlan& plan_;
    RowPlace place_;
    ImportItem key_;
    RowParts parts_;
    std::string owner_;
    std::string_view consumer_;  // in a row from Kong
    RowCell customer_id_;
    // At most one for each setting, for the scopes and for the environment.
    boost::container::static_vector<RowCell, settings_count + 2> added_;
    JsonValue more_metadata_ = json_object();
    bool may_lack_scopes_ = false;  // an empty list is what the row says, not an oversight
    bool lacks_scopes_ = false;
    bool has_quota_off_ = false;
};

}  // namespace

ImportRow read_import_row(ImportPlan& plan, const RowCells& row, const RowPlace& place) {
    bool is_ended = false;
    std::string doubt;
    for (std::size_t i = 0; i < row.texts.size(); ++i) {
        const ColumnKind kind = row.columns[i]->use.kind;
        if (!says_standing(kind)) continue;
        const RowStanding standing = standing_of(kind, row.texts[i]);
        if (standing == RowStanding::ended) is_ended = true;
        // A spreadsheet may give a status only to the keys that have ended.
        if (!row.texts[i].empty() &&
            (kind == ColumnKind::working ||
             (kind == ColumnKind::standing && standing == RowStanding::works)))
            row.columns[i]->needs_value =
                plan.source().name != "better-auth";  // it only rejects false
        if (standing != RowStanding::unclear) continue;
        doubt = unclear_state(*row.columns[i], row.texts[i]);
        if (kind != ColumnKind::trace) return {.problem = doubt};
    }
    if (is_ended && place.is_first_reading) KeyRowReader(plan, place).note_ended(row);
    if (is_ended) return {.is_ended = true};
    if (!doubt.empty()) return {.problem = doubt};
    if (std::string excess = excess_of_row(row); !excess.empty())
        return {.problem = std::move(excess)};
    if (!plan.choices().brings_customers) return KeyRowReader(plan, place).read(row);
    RowCells key, customer;
    for (std::size_t i = 0; i < row.texts.size(); ++i) {
        RowCells& cells = row.columns[i]->use.is_of_customer ? customer : key;
        cells.columns.push_back(row.columns[i]);
        cells.texts.push_back(row.texts[i]);
    }
    return KeyRowReader(plan, place).read(key, &customer);
}

}}  // namespace keyledger::http

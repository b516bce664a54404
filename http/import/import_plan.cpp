#include "http/import/import_plan.hpp"

#include "http/import/import_labels.hpp"
#include "http/import/import_past.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

// Of two such columns, one can be dropped without giving a key more access.
bool is_same_label(const ColumnUse& one, const ColumnUse& other) {
    return one.kind == other.kind && one.member == other.member &&
           one.is_of_customer == other.is_of_customer &&
           (one.member == "name" || one.member == "owner" || one.kind == ColumnKind::prefix ||
            tells_past(one.kind));
}

// "customer_plan", "Customer name", "billing day".
std::optional<ColumnUse> customer_column(std::string_view word) {
    constexpr std::string_view prefix = "customer";
    const bool has_prefix = word.starts_with(prefix);
    if (has_prefix) word.remove_prefix(prefix.size());
    if (is_one_of(" billingday billingcycleanchor ", word)) word = "billinganchor";
    if (!has_prefix && word != "billinganchor") return {};
    return use_for_customer(use_of_column(word));
}

}  // namespace

std::string shown_cell(const ImportColumn& column, std::string_view cell) {
    const std::string value = log_value(cell);
    const std::string quote = value.starts_with('"') ? "" : "\"";
    return "column " + log_value(column.name) + ": " + quote + value + quote + " ";
}

std::string unsettled_date(const ImportColumn& column, std::string_view cell,
                           const ForeignTime& time) {
    return shown_cell(column, cell) + "could be " + time.text + " or " + time.or_else +
           ", and no other row of the column shows which: write the date in one of these forms";
}

ImportColumn ImportPlan::named(std::string_view name) const {
    const std::string word = plain_word(name);
    ImportColumn column{std::string(name), source_->use_of(word).value_or(use_of_column(name))};
    if (choices_.brings_customers) column.use = customer_column(word).value_or(column.use);
    column.is_customer_id = is_one_of(" customerid customeruuid ", word);
    if (column.is_customer_id) column.use = {ColumnKind::other_owner};
    for (const auto& [chosen, use] : choices_.columns) {
        if (plain_word(chosen) == word) {
            column.marks_activation =
                column.use.kind == ColumnKind::working && use.member == "notBefore";
            column.use = use;
            column.is_chosen = true;
            break;
        }
        if (is_same_label(use, column.use) ||
            (holds_credential(use) && holds_credential(column.use)))
            column.use = {ColumnKind::harmless};
    }
    if (choices_.brings_customers && is_one_of(" plan billingAnchor ", column.use.member))
        column.use.is_of_customer = true;
    if (holds_credential(column.use) && (choices_.has_tokens || !choices_.hash.empty())) {
        column.use.kind = choices_.has_tokens ? ColumnKind::token : ColumnKind::digest;
        // Importing a hash as a token makes the hash a credential, so that requires --column.
        column.is_chosen |= !choices_.has_tokens || use_of_column(name).kind != ColumnKind::digest;
    }
    return column;
}

bool ImportPlan::is_credential(std::string_view name) const {
    return holds_credential(named(name).use);
}

const ColumnUse& ImportPlan::use_of(const std::string& name) {
    const auto [use, is_new] = uses_.try_emplace(name);
    if (is_new) use->second = named(name).use;
    return use->second;
}

void ImportPlan::begin(const std::vector<std::string>& names) {
    has_begun_ = true;
    source_ = &source_of_columns(names);
    if (!source_->notice.empty())
        add_notice("is read as keys of " + std::string(source_->name) + "; " +
                   std::string(source_->notice));
}

// Tables have columns of their own, and some are named like a field. In JSON an unknown member is
// more likely a misspelled field, so it always stops the import.
void ImportPlan::allow_labels(ImportColumn& column) {
    if (column.is_chosen || column.use.is_of_customer) return;
    if (column.use.kind == ColumnKind::unknown && !source_->use_of(plain_word(column.name)))
        column.use.kind = kind_of_foreign_column(column.name);
    column.may_hold_labels = column.use.member == "account";
    // A key that lost its account would escape the account's plan and limits.
    column.needs_ids = column.may_hold_labels && !choices_.lacks_accounts();
    const bool is_of_plan = column.use.member == "plan" || column.use.member == "billingAnchor";
    if (!is_of_plan || !choices_.lacks_plans()) return;
    column.use = {ColumnKind::harmless};
    add_notice("column " + log_value(column.name) +
               " sets no limits, because the workspace has no plans");
}

std::vector<ImportColumn*> ImportPlan::begin_table(const std::vector<std::string>& names) {
    if (!has_begun_) begin(names);
    std::vector<ImportColumn*> columns;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const bool has_name = !plain_word(names[i]).empty();
        if (i == columns_.size())
            allow_labels(add(has_name ? names[i] : "#" + std::to_string(i + 1)));
        // Spreadsheets and data frames number their rows in a first column without a name.
        if (i == 0 && !has_name && !columns_[0].is_chosen) columns_[0].use = {ColumnKind::harmless};
        columns.push_back(&columns_[i]);
    }
    return columns;
}

std::vector<ImportColumn*> ImportPlan::begin_list() {
    if (!choices_.changes_columns())
        add_notice("is read as a list of digests; tokens in the clear need --tokens");
    return begin_table({choices_.has_tokens ? "token" : "digest"});
}

ImportColumn& ImportPlan::column(const std::string& name) {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? add(name) : *found->second;
}

bool ImportPlan::has_room_for(std::string_view name) {
    constexpr std::size_t name_bytes_max = 1024;
    is_too_wide_ |= name.size() > name_bytes_max ||
                    std::max(columns_.size(), uses_.size()) > choices_.bounds.columns;
    return !is_too_wide_;
}

ImportColumn& ImportPlan::add(const std::string& name) {
    ImportColumn column = named(name);
    const auto is_same = [&](const ImportColumn& other) {
        return is_same_label(column.use, other.use);
    };
    if (!column.is_chosen && is_same(column) && std::ranges::any_of(columns_, is_same))
        column.use = {ColumnKind::harmless};
    return *(by_name_[name] = &columns_.emplace_back(std::move(column)));
}

void ImportPlan::add_working(std::string_view credential) {
    working_.push_back(std::hash<std::string_view>{}(credential));
}

void ImportPlan::add_ended(std::string_view credential, const EndedRow& row) {
    ended_.try_emplace(std::hash<std::string_view>{}(credential), row);
}

std::optional<std::uint64_t> ImportPlan::add_customer(std::string_view owner, std::string_view json,
                                                      std::uint64_t line) {
    const std::hash<std::string_view> hash;
    const auto& [first, first_line] =
        customers_.try_emplace(hash(tidied(owner)), hash(json), line).first->second;
    return first == hash(json) || json == "{}" ? std::nullopt : std::optional(first_line);
}

std::optional<std::uint64_t> ImportPlan::add_group(std::string_view group, std::string_view scope,
                                                   std::uint64_t line) {
    const std::hash<std::string_view> hash;
    const auto& [first, first_line] =
        groups_.try_emplace(hash(scope), hash(group), line).first->second;
    return first == hash(group) ? std::nullopt : std::optional(first_line);
}

std::set<std::string> ImportPlan::notices() const {
    std::set<std::string> all = notices_;
    all.insert_range(notices_about_past(*this));
    const bool has_owners = std::ranges::any_of(columns_, [](const ImportColumn& column) {
        return column.use.member == "owner" || column.use.kind == ColumnKind::other_owner;
    });
    for (const ImportColumn& column : columns_) {
        const std::string name = "column " + log_value(column.name);
        constexpr WordList owners =
            " customer customeremail customername stripecustomerid client clientid username ";
        if (!has_owners && !column.is_chosen && is_one_of(owners, plain_word(column.name)))
            all.insert("the keys get no owner; if " + name + " names it, use --column owner=NAME");
        if (column.label_at > 0 && column.stops_at == 0 && !column.needs_ids) {
            all.insert(name + " is taken for a label, and ignored; if it restricts keys, map it " +
                       "with --column");
        }
        if (column.use.kind == ColumnKind::standing && column.needs_value && column.empty_at > 0) {
            all.insert(name + " is empty in line " + std::to_string(column.empty_at) +
                       "; keys without a status count as active");
        }
    }
    return all;
}

std::vector<std::string> ImportPlan::ignored() const {
    std::vector<std::string> names;
    for (const ImportColumn& column : columns_) {
        const ColumnKind kind = column.use.kind;
        if (kind == ColumnKind::harmless || kind == ColumnKind::counter ||
            kind == ColumnKind::ignored || kind == ColumnKind::group || column.label_at > 0)
            names.push_back(column.name);
    }
    return names;
}

// The values stay out of the message, since an unknown column may hold secrets. No message
// suggests --ignore-column or an empty cell, which would lift whatever the value restricts.
std::string ImportPlan::stopping_columns() const {
    std::string text;
    for (const ImportColumn& column : columns_) {
        if (column.stops_at == 0) continue;
        text += "column " + log_value(column.name);
        if (!column.consumer.empty()) text += " of the consumer " + log_value(column.consumer);
        if (column.use.kind == ColumnKind::group) {
            text +=
                " has several values, so one API would accept the keys of another (import "
                "each into its own workspace); ";
        } else if (!choices_.brings_customers && customer_column(plain_word(column.name))) {
            text += " is not understood without --customers; ";
        } else if (const auto advice = advice_on_column(column.name); !advice.empty()) {
            text += " can't be imported as it is (" + std::string(advice) + "); ";
        } else {
            text += " is not understood, and could end or restrict a key; ";
        }
        if (!column.names.empty()) text += "it names " + column.names + "; ";
    }
    return text +
           "use --column FIELD=NAME if a field has the same meaning, or see keyledger help keys "
           "import";
}

std::string ImportPlan::problem() const {
    for (const auto& [name, use] : choices_.columns) {
        const auto word_of = [](const ImportColumn& column) { return plain_word(column.name); };
        if (use.kind != ColumnKind::ignored &&
            std::ranges::count(columns_, plain_word(name), word_of) == 0)
            return "1: has no column " + log_value(name) + ", which --column names";
    }
    for (const ImportColumn& column : columns_) {
        if (column.stops_at > 0) return std::to_string(column.stops_at) + ": " + stopping_columns();
        if (const DayOrders::Unsettled date = column.dates.unsettled();
            date.line > 0 && !tells_past(column.use.kind))
            return std::to_string(date.line) + ": " + unsettled_date(column, date.text, date.time);
        if (column.needs_ids && column.label_at > 0) {
            return std::to_string(column.label_at) + ": column " + log_value(column.name) +
                   " may name an account of the workspace: write the account's ID";
        }
        constexpr std::size_t zeros_by_chance = 3;
        const LongIds& ids = column.long_ids;
        if (ids.zeros > zeros_by_chance && !ids.has_exact && !column.is_chosen) {
            return std::to_string(ids.padded_at) + ": column " + log_value(column.name) +
                   " has only zeros after 15 digits, so a spreadsheet may have rounded its IDs: "
                   "export the column again as text";
        }
        // An empty cell is how a spreadsheet, or NULL in a database, says "not enabled".
        if (column.use.kind == ColumnKind::working && column.needs_value && column.empty_at > 0) {
            return std::to_string(column.empty_at) + ": column " + log_value(column.name) +
                   " is empty here but not in other rows, so the key may have ended: write false, "
                   "unless the old system accepts the key";
        }
    }
    for (const std::size_t credential : working_) {
        if (const auto row = ended_.find(credential); row != ended_.end()) {
            return std::to_string(row->second.line) +
                   ": marks a key as ended that works in another row: remove that other row";
        }
    }
    return {};
}

}}  // namespace keyledger::http

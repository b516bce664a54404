#pragma once
// Decides what each column of a file becomes. A column is understood, known to be harmless, a mere
// label, or set aside by the user; a value in any other stops the import.

#include "http/import/import_bounds.hpp"
#include "http/import/import_columns.hpp"
#include "http/import/import_sources.hpp"
#include "http/text/json_build.hpp"
#include "http/text/written_time.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// What the flags say about the file.
struct ImportChoices {
    JsonValue defaults = json_object();  // for keys that have no `environment` or `scopes`
    std::vector<std::pair<std::string, ColumnUse>> columns = {};  // mapped or ignored, by name
    bool has_tokens = false;
    std::string hash = {};  // the algorithm of digests that don't name theirs
    bool hash_skips_prefix = false;
    std::uint64_t units_per_dollar = 100;
    Timestamp exported_at = {};
    bool is_dry_run = false;
    bool brings_customers = false;
    ImportBounds bounds = {};
    // Whether the workspace is known to have none. Only a table with such a column asks.
    std::function<bool()> lacks_plans = [] { return false; };
    std::function<bool()> lacks_accounts = [] { return false; };

    bool changes_columns() const {
        return !columns.empty() || has_tokens || !hash.empty() || hash_skips_prefix ||
               brings_customers;
    }
};

// Spreadsheets keep 15 digits of a number, and write zeros for the rest.
struct LongIds {
    std::uint64_t padded_at = 0;  // the first line of an ID that ends in such zeros
    std::size_t zeros = 0;
    bool has_exact = false;  // an ID has another digit there
};

struct ImportColumn {
    std::string name;
    ColumnUse use;
    bool is_chosen = false;  // by a flag, so that its values aren't doubted
    bool is_customer_id = false;
    bool marks_activation = false;  // it was mapped to `notBefore`, but also says "not enabled"
    LongIds long_ids = {};
    DayOrders dates = {};
    std::string group = {};       // the first value of a ColumnKind::group
    std::uint64_t stops_at = 0;   // the first line in which it stops the import
    std::uint64_t label_at = 0;   // the first line in which its value is ignored as a label
    std::uint64_t unread_at = 0;  // the first line in which a time of its past stays unknown
    std::uint64_t early_at = 0;   // the first line in which its use is before the key's creation
    // A table's `account` holds either labels or the IDs of accounts.
    bool may_hold_labels = false;
    bool needs_ids = false;  // the workspace or another row has an account
    // In a column such as `enabled`, `status` or `last_used_at`:
    std::uint64_t empty_at = 0;  // the first line of an imported key that has no value
    bool needs_value = false;    // other rows show that an empty cell isn't how it marks good keys
    // Of Kong, in line `stops_at`: the consumer, and their plugins or groups.
    std::string consumer = {}, names = {};
};

// A row that is left out because its key has ended.
struct EndedRow {
    std::uint64_t line = 0;
    std::string digest;  // empty if the row has none that can be read
};

// `column expires: "03/04/2027" `, the beginning of a message.
std::string shown_cell(const ImportColumn& column, std::string_view cell);
std::string unsettled_date(const ImportColumn& column, std::string_view cell,
                           const ForeignTime& time);

// Columns keep their addresses, and what the first reading has learnt about them.
class ImportPlan {
public:
    explicit ImportPlan(ImportChoices choices) : choices_(std::move(choices)) {}
    ~ImportPlan() = default;
    ImportPlan(const ImportPlan&) = delete;
    ImportPlan& operator=(const ImportPlan&) = delete;

    const ImportChoices& choices() const { return choices_; }
    const ImportSource& source() const { return *source_; }
    const std::deque<ImportColumn>& columns() const { return columns_; }

    // Whether a column of this name would hold digests or tokens.
    bool is_credential(std::string_view name) const;
    // What a column of this name would become.
    const ColumnUse& use_of(const std::string& name);
    // Recognizes the source by the names in the first record.
    void begin(const std::vector<std::string>& names);
    bool has_begun() const { return has_begun_; }
    std::vector<ImportColumn*> begin_table(const std::vector<std::string>& names);
    std::vector<ImportColumn*> begin_list();  // of values without a header
    // Adds the column if it is new, as a member of JSON may be in any record.
    ImportColumn& column(const std::string& name);
    // False once members of JSON make too many columns, or too long a name.
    bool has_room_for(std::string_view name);
    bool is_too_wide() const { return is_too_wide_ || columns_.size() > choices_.bounds.columns; }

    // The first reading notes each row by the text of its hash or token.
    void add_working(std::string_view credential);
    void add_ended(std::string_view credential, const EndedRow& row);
    // An owner's first row describes the customer. Returns its line if this one says otherwise.
    std::optional<std::uint64_t> add_customer(std::string_view owner, std::string_view json,
                                              std::uint64_t line);
    // Returns the line of another group that has already become this scope.
    std::optional<std::uint64_t> add_group(std::string_view group, std::string_view scope,
                                           std::uint64_t line);
    const std::map<std::size_t, EndedRow>& ended() const { return ended_; }
    std::size_t noted_rows() const { return working_.size() + ended_.size(); }

    // What was assumed, for people.
    void add_notice(std::string notice) { notices_.insert(std::move(notice)); }
    std::set<std::string> notices() const;
    // The names of the columns of which nothing is taken.
    std::vector<std::string> ignored() const;
    // Explains all columns that stop the import.
    std::string stopping_columns() const;
    // "LINE: problem" after the whole file was read; empty if there is none.
    std::string problem() const;

private:
    ImportColumn named(std::string_view name) const;
    ImportColumn& add(const std::string& name);
    void allow_labels(ImportColumn& column);

    ImportChoices choices_;
    const ImportSource* source_ = &source_of_columns({});
    bool has_begun_ = false;
    bool is_too_wide_ = false;
    std::deque<ImportColumn> columns_;
    std::map<std::string, ImportColumn*> by_name_;
    std::map<std::string, ColumnUse> uses_;  // so that a name is not analyzed for each record
    std::set<std::string> notices_;
    // These hold only std::hash of the text, to keep large files small.
    std::deque<std::size_t> working_;
    std::map<std::size_t, EndedRow> ended_;
    std::map<std::size_t, std::pair<std::size_t, std::uint64_t>> customers_;  // with the first line
    std::map<std::size_t, std::pair<std::size_t, std::uint64_t>> groups_;     // by their scopes
};

}}  // namespace keyledger::http

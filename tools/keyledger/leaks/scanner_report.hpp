#pragma once
// Notices when a file hides what leaked: it is a scanner's report whose findings don't show their
// secrets, or it is cut off, or it isn't text. Tokens are found without this, in any format.

#include "http/json/loose_json.hpp"
#include "tools/keyledger/leaks/line_numbers.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

class ScannerReport {
public:
    ScannerReport() = default;
    ~ScannerReport() = default;
    ScannerReport(const ScannerReport&) = delete;
    ScannerReport& operator=(const ScannerReport&) = delete;
    ScannerReport(ScannerReport&&) = delete;
    ScannerReport& operator=(ScannerReport&&) = delete;

    // Takes each line without its end. The pieces of a long line have the same number.
    void read(std::string_view piece, std::uint64_t line);

    // Whether the text so far is a scanner's report, as opposed to a log or a list of tokens.
    bool is_report() const { return is_report_; }
    bool is_binary() const { return binary_line_ > 0; }
    // At the end of the file, and only once: a sentence for each way that a leak may be missed.
    std::vector<std::string> finish();
    // After that: whether it is a report without findings.
    bool is_clean() const { return is_report_ && shown_ == 0 && masked_.count() == 0; }
    // Why it would prove nothing if the text had no token: it is an error message, or a document
    // in an unknown layout. Logs, source code and known reports raise no doubt.
    std::optional<std::string> doubt() const;

private:
    // An array or object that is open.
    struct Container {
        bool is_snippet = false, lists_findings = false, lists_notifications = false;
        bool has_secret = false;  // in a member of its own, which then outranks its excerpt
        bool is_settled = false;  // something inside it was counted as shown or as masked
        std::uint64_t finding_line = 0, masked_excerpt_line = 0;
    };
    // A top-level JSON value.
    struct Record {
        std::uint64_t parts = 0;
        std::string member{};  // the top-level one that is being read
        bool is_known = false, is_logged = false, is_routine = false, is_of_trufflehog = false;
        bool lists_results = false, lists_errors = false, has_results = false, has_error = false;
    };
    enum class Opening : std::uint8_t { none, text, json, markup, table, yaml, error };
    struct Table {
        char separator;
        std::size_t columns, secret_column;
        std::size_t column = 0;
        bool is_quoted = false, has_row = false;
        std::string secret{};
    };

    void note_binary(std::string_view piece);
    static Opening opening_of(std::string_view line);
    void note_record(const JsonPart& part);
    void end_record(const JsonPart& last);
    void take_json(const JsonPart& part);
    void take_member(const JsonPart& part, Container& object);
    void close_container();
    bool begin_table(std::string_view header);
    void read_row(std::string_view piece, Table& table);
    void end_row(Table& table);
    void read_prose(std::string_view line);
    void count_secret(std::string_view secret);

    LooseJson json_{[this](const JsonPart& part) { take_json(part); }};
    std::vector<Container> open_;
    std::optional<Table> table_;
    std::uint64_t line_ = 0, binary_line_ = 0;
    Opening opening_ = Opening::none;
    Record record_;
    std::uint64_t unknown_records_ = 0, log_records_ = 0, test_failures_ = 0;
    bool has_routine_record_ = false, is_junit_ = false, awaits_summary_ = false;
    std::uint64_t shown_ = 0, announced_ = 0;  // findings
    LineNumbers masked_;
    std::string_view packing_;
    bool is_report_ = false, is_sarif_ = false, is_ggshield_ = false;
    bool has_failed_ = false, has_errors_ = false;
    bool has_prose_ = false, is_json_line_ = false, is_in_xml_ = false, stars_are_masks_ = false;
};

}}  // namespace keyledger::tools

#include "tools/keyledger/leaks/scanner_report.hpp"

#include "http/wire/message.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using Names = std::span<const std::string_view>;

// The members and columns that hold a secret, and those that hold the text around one.
constexpr std::string_view secret_names[] = {"secret", "raw", "raw_source_code_extract"};
constexpr std::string_view excerpt_names[] = {"match", "snippet"};
// The members that make an object a finding: of Gitleaks and Trivy, TruffleHog, detect-secrets.
constexpr std::string_view finding_names[] = {"RuleID", "DetectorName", "hashed_secret"};
constexpr std::string_view list_names[] = {"vulnerabilities", "findings", "leaks"};
// The top-level members of Trivy and detect-secrets, and the totals of ggshield and TruffleHog.
constexpr std::string_view report_names[] = {"ArtifactName", "plugins_used"};
constexpr std::string_view total_names[] = {"total_incidents", "verified_secrets",
                                            "unverified_secrets"};
constexpr std::string_view log_names[] = {"level",      "levelname", "msg",        "time",
                                          "ts",         "timestamp", "@timestamp", "@t",
                                          "time_local", "__CURSOR"};
constexpr std::string_view routine_levels[] = {"trace", "debug", "info", "warn", "warning"};
constexpr std::string_view report_columns[] = {"RuleID", "rule", "file", "path", "DetectorName"};

// What scanners print on a terminal.
constexpr std::string_view report_phrases[] = {"no leaks found", "No secrets have been found",
                                               "TruffleHog. Unearth", "Report Summary",
                                               "<testsuites"};
constexpr std::string_view starred_headings[] = {"Secret detected: ", " (secrets)"};
constexpr std::string_view secretless_phrases[] = {"Secret Type: ", "\"hashed_secret\"",
                                                   "::Found verified ", "::Found unverified "};
constexpr std::string_view secret_labels[] = {
    "Secret:     ", "Raw result: ", "\"Secret\":", "&#34;Secret&#34;:", "&quot;Secret&quot;:"};

// Gitleaks and Trivy print these when they give up, sometimes followed by "no leaks found".
constexpr std::string_view failure_phrases[] = {"AM FTL ",
                                                "PM FTL ",
                                                "mFTL\x1b[0m",
                                                "found in partial scan",
                                                "failed to scan Git repository",
                                                "[git] fatal: ",
                                                "\tFatal error\t"};
// How the output of a failed command begins. A longer text that begins like this is a log.
constexpr std::string_view error_openings[] = {
    "Error: ", "error: ",   "fatal: ", "panic: ",  "Usage:",       "usage: ",   "Traceback (",
    "curl: (", "gh: ",      "jq: ",    "docker: ", "bash: ",       "sh: ",      "trufflehog: ",
    "HTTP/",   "Not Found", "404: ",   "404 page", "Unauthorized", "Forbidden", "Bad Gateway"};
constexpr std::uint64_t error_lines_max = 60;
constexpr std::string_view yaml_openings[] = {
    "results:", "findings:", "vulnerabilities:", "errors:"};
constexpr std::string_view source_tags[] = {"<?php", "<?=", "<template", "<script", "<!--"};

constexpr std::pair<std::string_view, std::string_view> packings[] = {
    {"\x1f\x8b", "gzip"}, {"PK\x03\x04", "zip"}, {"\x28\xb5\x2f\xfd", "zstd"}, {"\3757zXZ", "xz"},
    {"BZh91AY", "bzip2"}, {"7z\xbc\xaf", "7z"},  {"\x04\x22\x4d\x18", "lz4"},  {"%PDF-", "PDF"}};

constexpr std::size_t containers_max = 64;

bool is_named_as(std::string_view name, Names names) {
    return std::ranges::any_of(names, [&](auto one) { return equal_ignoring_case(name, one); });
}

bool has_phrase(std::string_view text, Names phrases) {
    return std::ranges::any_of(phrases, [&](auto one) { return text.find(one) != text.npos; });
}

// "[INFO] started" and "{{ template }}" don't.
bool begins_json(std::string_view line) {
    line = without_blanks(line);
    if (!line.starts_with('{') && !line.starts_with('[')) return false;
    const std::string_view rest = without_blanks(line.substr(1));
    return rest.empty() || rest.find_first_of(line.front() == '{' ? "\"}" : "\"{]") == 0;
}

bool begins_with_one_of(std::string_view text, Names openings) {
    return std::ranges::any_of(openings, [&](auto one) { return text.starts_with(one); });
}

// Three or more names. Sentences have a space after a comma, and lines of logs have numbers.
bool is_table_header(std::string_view line) {
    constexpr CharacterSet header_characters = letters_digits_and("_- \",;\t");
    const auto separates = [&](char c) { return std::ranges::count(line, c) >= 2; };
    return are_all_in(header_characters, line) && line.find(", ") == line.npos &&
           line.find("; ") == line.npos && line.find_first_of("0123456789") == line.npos &&
           std::ranges::any_of(std::string_view(",;\t"), separates);
}

std::uint32_t leading_count(std::string_view text) {
    std::uint32_t count = 0;
    std::from_chars(text.data(), text.data() + text.size(), count);
    return count;
}

bool has_minted_token(std::string_view text) {
    bool has_one = false;
    ledger::find_tokens(text, [&](auto, TokenForm form) { has_one |= form == TokenForm::minted; });
    return has_one;
}

// This is what `jq -r` leaves of a masked finding. "Starting..." and a rule of stars are not.
bool is_masked_word(std::string_view line) {
    constexpr CharacterSet word_characters = letters_digits_and("_-*+/.\",");
    if (!are_all_in(word_characters, line)) return false;
    const std::size_t stars = line.find("****");
    return line.find("REDACTED") != line.npos ||
           (stars != line.npos && line.find_first_not_of("/-\"") < stars);
}

}  // namespace

void ScannerReport::read(std::string_view piece, std::uint64_t line) {
    const bool begins_line = line != line_;
    if (begins_line && is_json_line_) json_.read("\n");
    if (begins_line && table_) end_row(*table_);
    line_ = line;
    note_binary(piece);
    if (opening_ == Opening::none) opening_ = opening_of(without_blanks(piece));
    if (table_) return read_row(piece, *table_);
    if (begins_line) is_json_line_ = json_.depth() > 0 || begins_json(piece);
    if (is_json_line_) json_.read(piece);
    // In a log, a stray brace must not hide what a scanner prints after it.
    if (is_json_line_ && !has_prose_) return;
    if (without_blanks(piece).empty() || (!is_json_line_ && begin_table(piece))) return;
    has_prose_ = true;
    read_prose(without_blanks(piece));
}

void ScannerReport::note_binary(std::string_view piece) {
    if (is_binary()) return;
    for (const auto& [magic, name] : packings) {
        if (line_ == 1 && piece.starts_with(magic)) packing_ = name;
    }
    // Terminals use the other control characters, so logs have them.
    const auto is_odd = [](unsigned char c) { return c < '\a' || (c >= 0x10 && c < 0x1a); };
    constexpr std::ptrdiff_t odd_bytes_min = 3;
    if (!packing_.empty() || piece.find('\0') != piece.npos ||
        (std::ranges::count_if(piece, is_odd) >= odd_bytes_min && !is_utf8(piece)))
        binary_line_ = line_;
}

ScannerReport::Opening ScannerReport::opening_of(std::string_view line) {
    if (line.empty() || line == "---") return Opening::none;
    if (begins_json(line) || line == "null") return Opening::json;
    // Syslog begins with a number in angle brackets.
    if (line.starts_with('<') && line.find_first_of("0123456789<% ", 1) != 1 &&
        !begins_with_one_of(line, source_tags))
        return Opening::markup;
    if (begins_with_one_of(line, error_openings) || line.ends_with(": command not found"))
        return Opening::error;
    if (begins_with_one_of(line, yaml_openings)) return Opening::yaml;
    return is_table_header(line) ? Opening::table : Opening::text;
}

void ScannerReport::note_record(const JsonPart& part) {
    const std::string_view name = part.name, text = part.text;
    ++record_.parts;
    if (part.kind == JsonPart::Kind::close) {
        if (part.depth == 0) end_record(part);
        return;
    }
    const bool opens = part.kind == JsonPart::Kind::open;
    if (part.depth == 1) {
        const bool is_array = opens && text == "[", is_total = is_named_as(name, total_names);
        record_.member = name;
        record_.is_known |=
            is_total || is_named_as(name, report_names) || (is_array && name == "vulnerabilities");
        record_.lists_results |= is_array && name == "results";
        record_.lists_errors |= is_array && name == "errors";
        record_.is_logged |= is_named_as(name, log_names);
        record_.is_routine |= name == "level" && is_named_as(text, routine_levels);
        record_.is_of_trufflehog |= name == "logger" && text == "trufflehog";
        // Totals may count duplicates that aren't listed.
        if (is_total && announced_ == 0 && leading_count(text) > 0) announced_ = 1;
    }
    if (record_.member == "runs" && part.depth == 3 && name == "results" && opens)
        record_.is_known = is_sarif_ = true;
    record_.has_results |= record_.member == "results" && part.depth > 1;
    record_.has_error |= (record_.member == "error" || record_.member == "errors") && !opens &&
                         !text.empty() && text != "null" && text != "false" && text != "0";
    is_report_ |= record_.is_known;
}

void ScannerReport::end_record(const JsonPart& last) {
    Record record = std::exchange(record_, {});
    // These are what Gitleaks and Semgrep write when they find nothing.
    record.is_known |= record.parts == 2 && last.text == "]" && !has_prose_;
    record.is_known |= record.lists_results && record.lists_errors && !record.has_results;
    is_report_ |= record.is_known;
    has_failed_ |= record.has_error && (record.is_known || record.is_of_trufflehog);
    has_routine_record_ |= record.is_routine;
    awaits_summary_ |= record.is_of_trufflehog;
    if (!record.is_known) ++(record.is_logged ? log_records_ : unknown_records_);
}

std::optional<std::string> ScannerReport::doubt() const {
    const auto unknown = [](const std::string& format) {
        return "the file is " + format +
               " without tokens, but not a known scanner's clean report; "
               "it may be an error response, or list findings without their secrets";
    };
    if (awaits_summary_ && !is_report_) return "the scanner's log ends before the scan finished";
    // An error response may have a timestamp too, but it is a single record.
    const bool is_log =
        log_records_ > unknown_records_ && (log_records_ > 1 || has_routine_record_);
    if (opening_ == Opening::json && !is_log && (!is_report_ || unknown_records_ > 0))
        return unknown("JSON");
    if (opening_ == Opening::markup && (!is_junit_ || test_failures_ > shown_))
        return unknown("HTML or XML");
    if (opening_ == Opening::table && !table_) return unknown("a table");
    if (opening_ == Opening::yaml) return unknown("YAML");
    if (opening_ == Opening::error && !is_report_ && line_ <= error_lines_max)
        return "the file has no tokens and looks like an error message; check that the scan ran";
    return std::nullopt;
}

void ScannerReport::take_json(const JsonPart& part) {
    if (part.depth >= containers_max) return;
    note_record(part);
    // ggshield lists the files that it couldn't scan.
    is_ggshield_ |= part.name == "total_incidents";
    has_errors_ |= part.name == "errors";
    const bool is_list = (part.depth == 1 && is_named_as(part.name, list_names)) ||
                         (is_sarif_ && part.name == "results");
    const bool is_finding = !open_.empty() && open_.back().lists_findings;
    if (part.kind == JsonPart::Kind::open)
        open_.push_back({.is_snippet = part.name == "snippet",
                         .lists_findings = is_list,
                         .lists_notifications = part.name == "toolExecutionNotifications",
                         .finding_line = is_finding ? line_ : 0});
    else if (part.kind == JsonPart::Kind::close)
        close_container();
    else if (!open_.empty())
        take_member(part, open_.back());
}

void ScannerReport::take_member(const JsonPart& part, Container& object) {
    const std::string_view name = part.name, text = part.text;
    has_failed_ |= name == "executionSuccessful" && text == "false";
    has_failed_ |= is_report_ && part.depth == 2 && name == "status" && text == "failure";
    if (part.kind != JsonPart::Kind::string || text.empty()) return;
    has_failed_ |= name == "level" && text == "error" && open_.size() > 1 &&
                   open_[open_.size() - 2].lists_notifications;
    // Semgrep puts this in the place of an excerpt.
    if (text == "requires login") return;
    // Logs use the names of Semgrep's findings and GitHub's alerts too, but in other places.
    const bool is_result = record_.member == "results";
    const bool names_finding = std::ranges::count(finding_names, name) > 0 ||
                               (is_result && name == "check_id") ||
                               (record_.member.empty() && name == "secret_type");
    if (is_sarif_ && name == "ruleId") {
        // SARIF has one list for secrets and for vulnerable packages.
        if (text.starts_with("CVE-") || text.starts_with("GHSA-")) object.finding_line = 0;
    } else if (names_finding) {
        object.finding_line = line_;
        record_.is_known = is_report_ = true;
    } else if (is_named_as(name, secret_names) || (name.empty() && is_masked_word(text))) {
        object.has_secret = object.is_settled = true;
        count_secret(text);
    } else if (is_named_as(name, excerpt_names) || object.is_snippet ||
               (is_result && name == "lines")) {
        object.is_settled = true;
        if (has_mask(text)) object.masked_excerpt_line = line_;
    } else if ((object.finding_line > 0 || (is_sarif_ && name == "text")) && !has_mask(text) &&
               has_minted_token(text)) {
        object.is_settled = true;
    }
}

void ScannerReport::close_container() {
    const Container closed = open_.back();
    open_.pop_back();
    if (closed.is_settled && !open_.empty()) open_.back().is_settled = true;
    if (closed.has_secret) return;
    if (closed.masked_excerpt_line > 0)
        masked_.add(closed.masked_excerpt_line);
    else if (closed.is_settled)
        ++shown_;
    else if (closed.finding_line > 0)
        masked_.add(closed.finding_line);
}

bool ScannerReport::begin_table(std::string_view header) {
    const std::size_t first = header.find_first_of(",;\t|");
    if (first == header.npos) return false;
    const char separator = header[first];
    std::optional<std::size_t> secret;
    std::size_t columns = 0;
    bool is_of_scanner = false;
    for (std::size_t begin = 0; begin <= header.size(); ++columns) {
        const std::size_t end = std::min(header.find(separator, begin), header.size());
        std::string_view name = without_blanks(header.substr(begin, end - begin));
        if (name.size() > 1 && name.starts_with('"')) name = name.substr(1, name.size() - 2);
        if (is_named_as(name, secret_names) || (!secret && is_named_as(name, excerpt_names)))
            secret = columns;
        is_of_scanner |= is_named_as(name, report_columns);
        begin = end + 1;
    }
    if (!secret || !is_of_scanner) return false;
    table_ = Table{.separator = separator, .columns = columns, .secret_column = *secret};
    is_report_ = true;
    return true;
}

void ScannerReport::read_row(std::string_view piece, Table& table) {
    for (const char c : piece) {
        if (c == '"') {
            table.is_quoted = !table.is_quoted;
        } else if (c == table.separator && !table.is_quoted) {
            ++table.column;
        } else if (c != ' ' && c != '\r') {
            table.has_row = true;
            if (table.column == table.secret_column && table.secret.size() < token_bytes_max)
                table.secret += c;
        }
    }
}

void ScannerReport::end_row(Table& table) {
    if (table.is_quoted) return;
    if (table.has_row && table.column >= table.secret_column) count_secret(table.secret);
    table.column = 0;
    table.has_row = false;
    table.secret.clear();
}

void ScannerReport::read_prose(std::string_view line) {
    if (line.starts_with("<testsuites")) is_in_xml_ = !line.ends_with("/>");
    is_junit_ |= line.find("<testsuites") != line.npos;
    if (is_junit_ && (line.find("<failure") != line.npos || line.find("<error") != line.npos))
        ++test_failures_;
    if (line.ends_with("</testsuites>")) is_in_xml_ = false;
    for (const std::string_view label : secret_labels) {
        for (std::size_t at = line.find(label); at != line.npos; at = line.find(label, at + 1)) {
            is_report_ = true;
            const std::string_view rest = line.substr(at + label.size(), token_bytes_max);
            count_secret(label.ends_with(':') ? rest.substr(0, rest.find(',')) : rest);
        }
    }
    // Without --verbose, Gitleaks prints only this.
    constexpr std::string_view summary = "leaks found: ";
    if (const std::size_t at = line.find(summary); at != line.npos)
        announced_ += leading_count(line.substr(at + summary.size()));
    has_failed_ |= has_phrase(line, failure_phrases);
    if (has_phrase(line, starred_headings)) {
        stars_are_masks_ = is_report_ = true;
        ++shown_;
    }
    is_report_ = is_report_ || has_phrase(line, report_phrases);
    const bool has_stars = line.find("****") != line.npos;
    const bool is_excerpt = has_stars && (stars_are_masks_ || line.find("Match") != line.npos);
    if (is_excerpt || is_masked_word(line) || has_phrase(line, secretless_phrases))
        masked_.add(line_);
}

void ScannerReport::count_secret(std::string_view secret) {
    if (secret.empty() || has_mask(secret))
        masked_.add(line_);
    else
        ++shown_;
}

std::vector<std::string> ScannerReport::finish() {
    if (!packing_.empty()) {
        return {"the file is compressed (" + std::string(packing_) +
                "), so its tokens can't be found; unpack it first"};
    }
    std::vector<std::string> problems;
    if (is_binary()) {
        problems.push_back("line " + std::to_string(binary_line_) +
                           ": the file has binary data, which may hide tokens; unpack it, or "
                           "convert it to UTF-8 text");
    }
    const bool is_cut_row =
        table_ && (table_->is_quoted ||
                   (table_->has_row && table_->column > 0 && table_->column + 1 < table_->columns));
    if (table_) end_row(*table_);
    const bool is_cut_json =
        (json_.depth() > 0 || json_.is_damaged()) && (is_report_ || !has_prose_);
    if (is_cut_row || is_cut_json || is_in_xml_)
        problems.emplace_back("the report is cut off or damaged, so findings may be missing");
    if (has_failed_ || (is_ggshield_ && has_errors_))
        problems.emplace_back("the report says that the scan failed");
    if (masked_.count() > 0) {
        problems.push_back(masked_.text() +
                           ": findings are masked or lack their secrets, so their tokens may still "
                           "work; scan again without masking (gitleaks: no --redact; ggshield: "
                           "--show-secrets), or pass the files that the report names");
    } else if (announced_ > shown_) {
        problems.emplace_back(
            "the scanner counted findings that this file doesn't show; pass its "
            "report (gitleaks: --report-path)");
    }
    return problems;
}

}}  // namespace keyledger::tools

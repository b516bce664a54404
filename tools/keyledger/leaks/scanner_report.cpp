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
// The top-level members of SARIF, Trivy, detect-secrets, GitLab, ggshield and TruffleHog's summary.
constexpr std::string_view report_names[] = {"runs",
                                             "ArtifactName",
                                             "plugins_used",
                                             "vulnerabilities",
                                             "total_incidents",
                                             "verified_secrets"};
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

void ScannerReport::take_json(const JsonPart& part) {
    // Gitleaks writes "[]" when it finds nothing.
    if (++json_parts_ == 2 && part.text == "]" && !has_prose_) is_report_ = true;
    if (part.depth >= containers_max) return;
    if (part.depth == 1 && is_named_as(part.name, report_names)) {
        is_report_ = true;
        is_sarif_ |= part.name == "runs";
    }
    // ggshield lists the files that it couldn't scan.
    is_ggshield_ |= part.name == "total_incidents";
    has_errors_ |= part.name == "errors";
    const bool is_list = (part.depth == 1 && is_named_as(part.name, list_names)) ||
                         (is_sarif_ && part.name == "results");
    const bool is_finding = !open_.empty() && open_.back().lists_findings;
    if (part.kind == JsonPart::Kind::open)
        open_.push_back({.is_snippet = part.name == "snippet",
                         .lists_findings = is_list,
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
    if (is_sarif_ && name == "ruleId") {
        // SARIF has one list for secrets and for vulnerable packages.
        if (text.starts_with("CVE-") || text.starts_with("GHSA-")) object.finding_line = 0;
    } else if (std::ranges::count(finding_names, name) > 0) {
        object.finding_line = line_;
        is_report_ = true;
    } else if (is_named_as(name, secret_names) || (name.empty() && is_masked_word(text))) {
        object.has_secret = object.is_settled = true;
        count_secret(text);
    } else if (is_named_as(name, excerpt_names) || object.is_snippet) {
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
    if (const std::size_t at = line.find(summary); at != line.npos) {
        std::uint32_t count = 0;
        std::from_chars(line.data() + at + summary.size(), line.data() + line.size(), count);
        announced_ += count;
    }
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

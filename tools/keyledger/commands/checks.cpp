// `keyledger keys checks` and `keyledger customers checks`.

#include "http/text/json_build.hpp"
#include "tools/keyledger/api/customer_path.hpp"
#include "tools/keyledger/commands/commands.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::uint64_t recent_checks_default = 50;
// Without --since, a search for rare denials would read a key's whole history. It ends once the
// server has cut so many pages short.
constexpr std::size_t stopped_check_pages_max = 5;

std::string check_result_cell(const JsonValue& check) {
    return cell_text(check.find(text_at(check, "kind") == "check" ? "outcome" : "kind"));
}

std::string check_cost_cell(const JsonValue& check) {
    const std::uint64_t refunded = number_at(check, "refunded").value_or(0);
    return refunded > 0 ? "-" + std::to_string(refunded) : cell_text(check.find("cost"));
}

constexpr Column shown_check_columns[] = {
    {"TIME", "time"},
    {"RESULT", "outcome", check_result_cell},
    {"CHECKS", "count"},
    {"COST", "cost", check_cost_cell},
    optional_column("METERS", "meters"),
    optional_column("LIMIT", "exceeded"),
    {"SCOPE", "scope"},
    optional_column("RESOURCE", "resource"),
    optional_column("ADDRESS", "address"),
    {"KEY", "keyId"},
    {"NAME", "keyName"},
};

// A spreadsheet has room for all that is recorded.
constexpr Column exported_check_columns[] = {
    {"TIME", "time"},           {"FIRST", "firstAt"},  {"KIND", "kind"},
    {"KEY", "keyId"},           {"NAME", "keyName"},   {"OUTCOME", "outcome"},
    {"CHECKS", "count"},        {"COST", "cost"},      {"REFUNDED", "refunded"},
    {"METERS", "meters"},       {"SCOPE", "scope"},    {"RESOURCE", "resource"},
    {"ADDRESS", "address"},     {"LIMIT", "exceeded"}, {"TOKEN VERSION", "secretVersion"},
    {"DERIVED", "derived"},     {"NODE", "node"},      {"SEQ", "seq"},
    {"RECORDED", "recordedAt"},
};

ExitCode list_checks_of(Api& api, const std::string& path) {
    const CommandLine& line = api.line();
    std::vector<std::string> remarks;
    bool has_more = false;
    std::size_t stopped_pages = 0;
    std::string stopped_at;
    const auto has_searched_enough = [&] {
        return line.has("denied") && !line.has("since") && stopped_pages >= stopped_check_pages_max;
    };
    const auto note_what_is_missing = [&](const JsonValue& page) {
        has_more = !text_at(page, "nextCursor").empty();
        if (time_at(page, "stoppedAt")) {
            ++stopped_pages;
            stopped_at = cell_text(page.find("stoppedAt"));
        }
        for (const JsonValue& gap : items_at(page, "gaps")) {
            remarks.push_back("warning: checks from " + cell_text(gap.find("from")) + " to " +
                              cell_text(gap.find("until")) + " may be missing (UsageGap)");
        }
        if (!time_at(page, "detailsFrom")) return;
        remarks.push_back("warning: checks before " + cell_text(page.find("detailsFrom")) +
                          " were removed by the retention rule; `keyledger keys usage ID "
                          "--bucket 1d` shows their daily sums");
    };
    std::span<const Column> columns = shown_check_columns;
    if (api.list_format() == OutputFormat::csv) columns = exported_check_columns;
    const ExitCode listed =
        api.list(path + "/checks", parameters_of(line, {{"denied", "denied"}, {"since", "since"}}),
                 columns, {}, note_what_is_missing,
                 line.has("since") ? Api::no_limit : recent_checks_default, has_searched_enough);
    if (listed == ExitCode::success && has_searched_enough()) {
        remarks.push_back("warning: the search stopped early, so denials before " + stopped_at +
                          " are not shown; use --since with an earlier time to search further");
    } else if (listed == ExitCode::success && has_more) {
        remarks.emplace_back("older checks are not shown; use a higher --limit to see more");
    }
    for (const std::string& remark : remarks) api.fail(remark, ExitCode::success);
    return listed;
}

}  // namespace

ExitCode list_key_checks(Api& api) {
    return list_checks_of(api, "/v1/keys/" + url_encoded(api.line().arguments.front()));
}

ExitCode list_customer_checks(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return list_checks_of(api, path);
}

}}  // namespace keyledger::tools

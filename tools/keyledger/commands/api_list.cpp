// Lists of any length, page by page (Api::list).

#include "tools/keyledger/commands/api.hpp"
#include "tools/keyledger/commands/page_fetcher.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>
#include <set>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::uint64_t page_items_max = 1000;

// Items as they come, in the form that was asked for.
class ListPrinter {
public:
    ListPrinter(OutputFormat format, std::span<const Column> columns)
        : format_(format), columns_(columns) {}

    void add(const JsonValue& item) {
        ++count_;
        switch (format_) {
            case OutputFormat::table:
                table_.rows.push_back(row_of(item, columns_));
                break;
            case OutputFormat::ndjson:
                append_json(out_, item);
                out_ += '\n';
                break;
            case OutputFormat::json:
                out_ += count_ == 1 ? "[\n" : ",\n";
                append_json(out_, item);
                break;
        }
    }

    // Prints a page's items; a table waits for all of them, since its columns are as wide as the
    // widest. False if they could not be written.
    bool end_page() {
        const bool is_written = print_all(out_);
        out_.clear();
        return is_written;
    }

    bool end() {
        if (format_ == OutputFormat::ndjson) return true;
        if (format_ == OutputFormat::json) return print_all(count_ == 0 ? "[]\n" : "\n]\n");
        table_.titles = titles_of(columns_);
        if (table_.rows.empty() && is_terminal(STDERR_FILENO)) print_error("none");
        return print_all(table_text(table_, columns_for(columns_, terminal_columns())));
    }

    std::uint64_t count() const { return count_; }

private:
    OutputFormat format_;
    std::span<const Column> columns_;
    Table table_;
    std::string out_;  // reused for each page
    std::uint64_t count_ = 0;
};

// Nothing where --limit is no whole number from 1 on.
std::optional<std::uint64_t> limit_of(const CommandLine& line) {
    const std::optional<std::string> text = line.value("limit");
    if (!text) return std::numeric_limits<std::uint64_t>::max();
    std::uint64_t limit = 0;
    const char* const text_end = text->data() + text->size();
    const auto [end, error] = std::from_chars(text->data(), text_end, limit);
    if (error != std::errc() || end != text_end || limit == 0) return std::nullopt;
    return limit;
}

// The cursors of one list, each of which may come once.
class Cursors {
public:
    bool is_new(const std::string& cursor) { return seen_.insert(cursor).second; }

    // The cursor that will probably be followed after this response.
    std::optional<std::string> expected_after(const HttpAnswer& answer) const {
        if (answer.status != 200) return std::nullopt;
        const std::optional<std::string> cursor = peek_next_cursor(answer.body);
        return cursor && !seen_.contains(*cursor) ? cursor : std::nullopt;
    }

private:
    std::set<std::string> seen_;
};

constexpr const char* without_end =
    "the server's list never ends: it returned the same nextCursor twice";

Parameters with_page(Parameters parameters, std::uint64_t limit, const std::string& cursor) {
    parameters.emplace_back("limit", std::to_string(limit));
    if (!cursor.empty()) parameters.emplace_back("cursor", cursor);
    return parameters;
}

}  // namespace

void Api::note_removed_details(const HttpAnswer& answer) {
    const std::string_view text = answer.header("X-Ledger-Details-From");
    std::uint64_t seq = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seq);
    if (text.empty() || error != std::errc() || end != text.data() + text.size()) return;
    details_from_ = std::max(details_from_, seq);
    const std::string warning = "details from before event " + std::to_string(seq) +
                                " were removed by the retention rule, and are missing here";
    if (said_.insert(warning).second) fail(warning, ExitCode::success);
}

ExitCode Api::pages(const std::string& path, const Parameters& parameters, const TakePage& take) {
    return walk_pages(path, parameters, {}, take);
}

ExitCode Api::each_item(const std::string& path, const Parameters& parameters,
                        const TakeOne& take) {
    std::optional<ExitCode> end;
    const auto take_item = [&](const JsonValue& item) {
        if (!end) end = take(item);
    };
    return walk_pages(path, parameters, take_item, [&](const auto&) { return end; });
}

// With `take_item`, `take_page` gets empty pages.
ExitCode Api::walk_pages(const std::string& path, const Parameters& parameters,
                         const TakeItem& take_item, const TakePage& take_page) {
    const auto page_at = [&](const std::string& cursor) {
        return call("GET", path + query_text(with_page(parameters, page_items_max, cursor)));
    };
    PageFetcher fetcher([this](const HttpCall& page) { return ask_patiently(page); },
                        [this] { client_.interrupt(); });
    Cursors cursors;
    details_from_ = 0;
    for (std::optional<std::string> cursor = ""; cursor;) {
        if (!cursors.is_new(*cursor)) return fail(without_end, ExitCode::error);
        const HttpAnswer said = fetcher.fetch(page_at(*cursor));
        const std::optional<std::string> expected = cursors.expected_after(said);
        if (expected && take_item) fetcher.prefetch(page_at(*expected));
        const Understood answer = understand(said, {"items", "nextCursor"}, {}, take_item);
        if (!answer.value) return answer.exit_code;
        note_removed_details(said);
        const std::vector<JsonValue>* const items = items_of(*answer.value);
        if (!items) return ExitCode::error;
        if (const auto end = take_page(*items)) return *end;
        const JsonValue* const next = answer.value->find("nextCursor");
        cursor = next->kind == JsonKind::string ? std::optional(next->text) : std::nullopt;
    }
    return ExitCode::success;
}

ExitCode Api::list(const std::string& path, const Parameters& parameters,
                   std::span<const Column> columns) {
    const std::optional<std::uint64_t> limit = limit_of(line_);
    if (!limit) return fail("--limit: must be a whole number, at least 1", ExitCode::usage);
    ListPrinter printer(list_format(), columns);
    const TakeItem add = [&](const JsonValue& item) { printer.add(item); };
    const auto page_at = [&](const std::string& cursor, std::uint64_t wanted) {
        return call("GET", path + query_text(with_page(parameters, wanted, cursor)));
    };
    PageFetcher fetcher([this](const HttpCall& page) { return ask(page); },
                        [this] { client_.interrupt(); });
    Cursors cursors;
    for (std::optional<std::string> cursor = ""; cursor;) {
        if (!cursors.is_new(*cursor)) return fail(without_end, ExitCode::error);
        const std::uint64_t left = *limit - printer.count();
        const HttpCall asked = page_at(*cursor, std::min(left, page_items_max));
        if (prints_curl()) return print_curl(asked);
        const HttpAnswer said = fetcher.fetch(asked);
        // Near the limit, the size of the next page depends on the number of items in this one.
        const std::optional<std::string> expected = cursors.expected_after(said);
        if (expected && left >= 2 * page_items_max)
            fetcher.prefetch(page_at(*expected, page_items_max));
        const Understood answer = understand(said, {"items", "nextCursor"}, {}, add);
        if (!answer.value) return answer.exit_code;
        note_removed_details(said);
        if (!items_of(*answer.value) || !printer.end_page()) return ExitCode::error;
        const JsonValue* const next = answer.value->find("nextCursor");
        const bool more = next->kind == JsonKind::string && printer.count() < *limit;
        cursor = more ? std::optional(next->text) : std::nullopt;
    }
    return printer.end() ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools

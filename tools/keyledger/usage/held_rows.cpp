#include "tools/keyledger/usage/held_rows.hpp"

#include "http/text/csv.hpp"
#include "http/text/json_build.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {

bool HeldRows::add(std::string_view row) {
    constexpr std::size_t bytes_in_memory = std::size_t{16} * 1024 * 1024;
    ++size_;
    newest_rows_.append(row).push_back('\n');
    return newest_rows_.size() < bytes_in_memory || spill();
}

bool HeldRows::print(OutputFormat format, std::span<const Column> columns) {
    ItemStream out(format, columns);
    return each_batch([&](const auto& rows) { return out.show(rows); }) && out.end();
}

bool HeldRows::print_each(const std::function<std::string(const JsonValue&)>& text_of) {
    return each_batch([&](const std::vector<JsonValue>& rows) {
        std::string text;
        for (const JsonValue& row : rows) text += text_of(row);
        return print_all(text);
    });
}

bool HeldRows::print_csv(const std::vector<std::string>& members,
                         const std::vector<std::string>& texts, CsvFor reader,
                         const Flatten& flatten) {
    const bool for_excel = reader == CsvFor::excel;
    const auto encoded = [&](const std::vector<std::string>& cells) {
        return for_excel ? utf16_of(csv_record(cells, '\t')) : csv_record(cells);
    };
    const auto record_of = [&](const JsonValue& row) {
        std::vector<std::string> cells = members;
        for (std::string& cell : cells) {
            const std::string text = csv_cell(row.find(cell));
            cell = for_excel && std::ranges::count(texts, cell) > 0 ? excel_cell(text) : text;
        }
        return encoded(cells);
    };
    const std::string mark = for_excel ? "\xff\xfe" : "";
    return print_all(mark + encoded(members)) && print_each([&](const JsonValue& row) {
               return flatten ? record_of(flatten(row)) : record_of(row);
           });
}

bool HeldRows::refuse(std::string problem) {
    if (problem_.empty()) problem_ = std::move(problem);
    return false;
}

bool HeldRows::spill() {
    if (!older_rows_) older_rows_.reset(std::tmpfile());
    // NOLINTNEXTLINE(clang-analyzer-unix.Stream): older_rows_ closes it
    std::FILE* const file = older_rows_.get();
    if (!file || std::fwrite(newest_rows_.data(), newest_rows_.size(), 1, file) != 1 ||
        std::fflush(file) != 0)
        return refuse("can't write a temporary file: " + std::generic_category().message(errno));
    newest_rows_.clear();
    return true;
}

bool HeldRows::each_batch(const std::function<bool(const std::vector<JsonValue>&)>& show) {
    constexpr std::size_t rows_per_batch = 1000;
    std::vector<JsonValue> rows;
    std::string unfinished;
    const auto take = [&](std::string_view line) {
        std::optional<JsonValue> row = parse_answer(line);
        if (!row) return refuse("the temporary file is damaged");
        rows.push_back(*std::move(row));
        return rows.size() < rows_per_batch || show(std::exchange(rows, {}));
    };
    if (std::FILE* const file = older_rows_.get()) {
        std::string piece(held_row_bytes_max, '\0');
        const bool is_rewound = std::fseek(file, 0, SEEK_SET) == 0;
        while (is_rewound && std::feof(file) == 0 && std::ferror(file) == 0) {
            const std::size_t size = std::fread(piece.data(), 1, piece.size(), file);
            if (!take_usage_lines(unfinished, {piece.data(), size}, take)) return false;
        }
        if (std::feof(file) == 0) return refuse("can't read the temporary file");
    }
    return take_usage_lines(unfinished, newest_rows_, take) && show(rows);
}

}}  // namespace keyledger::tools

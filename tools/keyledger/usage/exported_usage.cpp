#include "tools/keyledger/usage/exported_usage.hpp"

#include "http/text/csv.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/json_writer.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <charconv>
#include <system_error>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t usage_line_bytes_max = std::size_t{1} * 1024 * 1024;
constexpr std::size_t usage_bytes_in_memory = std::size_t{16} * 1024 * 1024;
constexpr const char* not_a_usage_export = "the server's answer is not an export of usage";

// Passes on the lines that `piece` completes, until `take` returns false.
bool take_usage_lines(std::string& unfinished, std::string_view piece, const auto& take) {
    unfinished += piece;
    std::string_view rest = unfinished;
    for (auto end = rest.find('\n'); end != rest.npos; end = rest.find('\n')) {
        if (end > 0 && !take(rest.substr(0, end))) return false;
        rest.remove_prefix(end + 1);
    }
    unfinished.erase(0, unfinished.size() - rest.size());
    return true;
}

bool add_usage_numbers(std::array<std::uint64_t, 3>& sums, const JsonValue& line) {
    constexpr std::array names{"allowed", "denied", "cost"};
    for (std::size_t i = 0; i < names.size(); ++i) {
        const JsonValue* member = line.find(names[i]);
        if (!member || member->kind != JsonKind::number) return false;
        const char* const end = member->text.data() + member->text.size();
        std::int64_t number = 0;
        const auto [stop, error] = std::from_chars(member->text.data(), end, number);
        if (stop != end || error != std::errc{}) return false;
        sums[i] += static_cast<std::uint64_t>(number);
    }
    return true;
}

// Its time is the start of the period, because the end belongs to the next one.
std::string usage_cloud_event(const JsonValue& row, const std::string& subject,
                              const std::string& ledger_id, const std::string& workspace) {
    std::string event;
    JsonWriter writer(event);
    writer.begin_object().field("specversion", "1.0").field("id", text_at(row, "id"));
    writer.field("source", "urn:uuid:" + ledger_id).field("type", "io.keyledger.usage");
    if (!subject.empty()) writer.field("subject", subject);
    writer.field("time", text_at(row, "start")).field("workspace", workspace);
    writer.field("datacontenttype", "application/json").key("data").raw(to_json(row)).end_object();
    return event + '\n';
}

}  // namespace

bool ExportedUsage::refuse(std::string problem) {
    if (problem_.empty()) problem_ = std::move(problem);
    return false;
}

bool ExportedUsage::add(std::string_view piece) {
    const auto take = [this](std::string_view line) { return add_line(line); };
    if (!take_usage_lines(unfinished_line_, piece, take)) return false;
    if (unfinished_line_.size() > usage_line_bytes_max) return refuse(not_a_usage_export);
    return newest_rows_.size() < usage_bytes_in_memory || spill();
}

bool ExportedUsage::add_line(std::string_view line) {
    std::optional<JsonValue> value = parse_answer(line);
    if (totals_ || !value || value->kind != JsonKind::object) return refuse(not_a_usage_export);
    if (value->find("rows")) {
        totals_ = std::move(value);
        return true;
    }
    if (!value->find("id") || !value->find(subject_) || !add_usage_numbers(sums_, *value))
        return refuse(not_a_usage_export);
    ++rows_;
    newest_rows_.append(line).push_back('\n');
    return true;
}

bool ExportedUsage::spill() {
    if (!older_rows_) older_rows_.reset(std::tmpfile());
    std::FILE* const file = older_rows_.get();
    if (!file || std::fwrite(newest_rows_.data(), newest_rows_.size(), 1, file) != 1 ||
        std::fflush(file) != 0)
        return refuse("can't write a temporary file: " + std::generic_category().message(errno));
    newest_rows_.clear();
    return true;
}

const JsonValue* ExportedUsage::finish() {
    std::array<std::uint64_t, 3> stated{};
    if (!totals_ || !unfinished_line_.empty())
        refuse("the export is incomplete: its last line is missing");
    else if (!totals_->find("gaps") || !add_usage_numbers(stated, *totals_))
        refuse(not_a_usage_export);
    else if (stated != sums_ || number_at(*totals_, "rows") != rows_)
        refuse("the export is incomplete: its rows don't add up to its last line");
    return problem_.empty() ? &*totals_ : nullptr;
}

bool ExportedUsage::each_batch(const std::function<bool(const std::vector<JsonValue>&)>& show) {
    constexpr std::size_t rows_per_batch = 1000;
    std::vector<JsonValue> rows;
    const auto take = [&](std::string_view line) {
        std::optional<JsonValue> row = parse_answer(line);
        if (!row) return refuse("the temporary file is damaged");
        rows.push_back(*std::move(row));
        return rows.size() < rows_per_batch || show(std::exchange(rows, {}));
    };
    if (std::FILE* const file = older_rows_.get()) {
        std::string piece(usage_line_bytes_max, '\0');
        const bool is_rewound = std::fseek(file, 0, SEEK_SET) == 0;
        while (is_rewound && std::feof(file) == 0 && std::ferror(file) == 0) {
            const std::size_t size = std::fread(piece.data(), 1, piece.size(), file);
            if (!take_usage_lines(unfinished_line_, {piece.data(), size}, take)) return false;
        }
        if (std::feof(file) == 0) return refuse("can't read the temporary file");
    }
    return take_usage_lines(unfinished_line_, newest_rows_, take) && show(rows);
}

bool ExportedUsage::print(std::string_view output, OutputFormat format,
                          const std::string& workspace) {
    const auto print_each = [this](const auto& line_of) {
        return each_batch([&](const std::vector<JsonValue>& rows) {
            std::string text;
            for (const JsonValue& row : rows) text += line_of(row);
            return print_all(text);
        });
    };
    if (output == "cloudevents") {
        const std::string ledger_id = text_at(*totals_, "ledger");
        return print_each([&](const JsonValue& row) {
            return usage_cloud_event(row, text_at(row, subject_), ledger_id, workspace);
        });
    }
    const bool for_excel = output == "excel";
    if (output == "csv" || for_excel) {
        const auto encoded = [&](const std::vector<std::string>& cells) {
            return for_excel ? utf16_of(csv_record(cells, '\t')) : csv_record(cells);
        };
        const std::vector<std::string> names{"id",      "start",  "end", subject_,
                                             "allowed", "denied", "cost"};
        const auto record_of = [&](const JsonValue& row) {
            std::vector<std::string> cells = names;
            for (std::string& cell : cells) {
                const std::string text = csv_cell(row.find(cell));
                cell = for_excel && cell == subject_ ? excel_cell(text) : text;
            }
            return encoded(cells);
        };
        const std::string mark = for_excel ? "\xff\xfe" : "";
        return print_all(mark + encoded(names)) && print_each(record_of);
    }
    const Column columns[] = {{"START", "start"},     {"END", "end"},       {"FOR", subject_},
                              {"ALLOWED", "allowed"}, {"DENIED", "denied"}, {"COST", "cost"}};
    ItemStream out(format, columns);
    return each_batch([&](const auto& rows) { return out.show(rows); }) && out.end();
}

}}  // namespace keyledger::tools

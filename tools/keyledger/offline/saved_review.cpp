#include "tools/keyledger/offline/saved_review.hpp"

#include "ledger/base/text.hpp"
#include "ledger/rules/review.hpp"
#include "tools/keyledger/input/json_size.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t saved_review_bytes_max = std::size_t{2} * 1024 * 1024 * 1024;
constexpr std::size_t saved_review_objects_max = 2 * review_items_max;
constexpr std::size_t saved_review_values_max = 500 * review_items_max;
// A larger report may have more values, as long as it consists mostly of receipts.
constexpr std::size_t saved_review_value_bytes = 16;

std::string above_review_limit(std::size_t limit, const char* unit) {
    return "is too large for the report of a review: it has more than " + std::to_string(limit) +
           " " + unit;
}

}  // namespace

Result<std::vector<JsonValue>, std::string> read_saved_review(const InputFile& file,
                                                              JsonSequence& texts) {
    std::deque<std::string> unparsed;
    std::size_t bytes = 0, values = 0;
    while (const auto text = texts.next()) {
        bytes += text->size();
        if (std::max<std::uint64_t>(bytes, file.bytes()) > saved_review_bytes_max)
            return above_review_limit(saved_review_bytes_max, "bytes");
        values += count_json_values(*text);
        if (values > std::max(saved_review_values_max, bytes / saved_review_value_bytes))
            return above_review_limit(saved_review_values_max, "values");
        if (unparsed.size() == saved_review_objects_max)
            return above_review_limit(saved_review_objects_max, "rows");
        unparsed.emplace_back(*text);
    }
    std::vector<JsonValue> documents;
    for (; !unparsed.empty(); unparsed.pop_front()) {
        // The rows of a report in one document are counted before they are kept.
        std::size_t rows = 0;
        if (unparsed.size() == 1 && documents.empty())
            parse_answer(unparsed.front(), [&rows](const JsonValue&) { ++rows; });
        if (rows > saved_review_objects_max)
            return above_review_limit(saved_review_objects_max, "rows");
        std::optional<JsonValue> document = parse_answer(unparsed.front());
        if (!document) return "is not valid JSON";
        documents.push_back(*std::move(document));
    }
    return documents;
}

}}  // namespace keyledger::tools

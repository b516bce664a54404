#include "projections/indexes/use_list.hpp"

#include "ledger/base/byte_reader.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/varint.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/values/ledger_format.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <iterator>
#include <string>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t key_bytes = 16;

std::string list_key(const KeyId& key, std::uint64_t last) {
    return history_row_key(key, use_lists_begin + last);
}

std::string lists_end(const KeyId& key) {
    return history_row_key(key, no_end);
}

}  // namespace

bool may_have_use_lists(const EventLog& log) {
    return format_stated_in(log) >= use_lists_format;
}

void write_use_lists(const EventLog::RowSink& sink, const KeyId& key,
                     std::span<const std::uint64_t> seqs) {
    std::string value;
    while (!seqs.empty()) {
        const auto listed = seqs.first(std::min(seqs.size(), listed_uses_max));
        value = "U";
        for (std::size_t i = listed.size() - 1; i > 0; --i)
            append_varint(value, listed[i] - listed[i - 1]);
        sink(Family::history, list_key(key, listed.back()), value);
        seqs = seqs.subspan(listed.size());
    }
}

std::optional<std::vector<std::uint64_t>> listed_uses(std::string_view row_key,
                                                      std::string_view value) {
    if (row_key.size() != key_bytes + u64_bytes || !value.starts_with('U')) return {};
    const std::uint64_t last = load_u64(row_key.substr(key_bytes));
    if (last < use_lists_begin) return {};
    std::vector<std::uint64_t> seqs{last - use_lists_begin};
    for (ByteReader in(value.substr(1)); !in.at_end();) {
        const std::uint64_t distance = in.number(seqs.back());
        if (in.failed() || distance == 0) return {};
        seqs.push_back(seqs.back() - distance);
    }
    return seqs;
}

std::vector<std::uint64_t> first_listed_uses(const EventLog& log, const KeyId& key,
                                             std::uint64_t from, std::size_t limit) {
    std::vector<std::uint64_t> found;
    if (from >= use_lists_begin) return found;
    log.rows(Family::history, list_key(key, from), lists_end(key),
             [&](std::string_view row_key, std::string_view value) {
                 const auto seqs = listed_uses(row_key, value);
                 if (!seqs) return true;
                 const auto wanted =
                     std::ranges::find_if(*seqs, [from](std::uint64_t seq) { return seq < from; });
                 found.insert(found.end(), std::reverse_iterator(wanted), seqs->rend());
                 return found.size() < limit;
             });
    if (found.size() > limit) found.resize(limit);
    return found;
}

std::vector<std::uint64_t> last_listed_uses(const EventLog& log, const KeyId& key,
                                            std::uint64_t end, std::size_t limit) {
    std::vector<std::uint64_t> found;  // the newest first
    const auto take = [&](std::string_view row_key, std::string_view value) {
        const auto seqs = listed_uses(row_key, value);
        if (!seqs) return true;
        for (const std::uint64_t seq : *seqs)
            if (seq < end && found.size() < limit) found.push_back(seq);
        return found.size() < limit;
    };
    const std::string behind = list_key(key, std::min(end, use_lists_begin - 1));
    // The first list that ends at `end` or later may begin before it.
    log.rows(Family::history, behind, lists_end(key),
             [&](std::string_view row_key, std::string_view value) {
                 take(row_key, value);
                 return false;
             });
    if (found.size() < limit) log.rows_backward(Family::history, list_key(key, 0), behind, take);
    std::ranges::reverse(found);
    return found;
}

}}  // namespace keyledger::projections

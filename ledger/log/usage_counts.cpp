#include "ledger/log/usage_counts.hpp"

#include "ledger/base/byte_reader.hpp"
#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <tuple>

namespace keyledger { inline namespace ledger {

// A value is the cost, u64be, then for each outcome that was counted its number and its count,
// u64be, in ascending order. Excess and refunded units follow like outcomes. Since format 6, the
// tag 253 may follow, and then the members of each PaidUnits as in byte_reader.hpp.

namespace {

constexpr std::size_t cost_bytes = 8;
constexpr std::size_t outcome_bytes = 1 + 8;
constexpr std::uint8_t paid_tag = 253, excess_tag = 254, refunded_tag = 255;
constexpr std::size_t key_bytes = 16 + 1 + 8;

std::optional<BucketWidth> parse_width(char letter) {
    for (const BucketWidth width :
         {BucketWidth::minute, BucketWidth::hour, BucketWidth::day, BucketWidth::stated_day})
        if (letter == static_cast<char>(width)) return width;
    return std::nullopt;
}

void append_paid_units(std::string& out, const PaidUnits& line) {
    append_varint(out, line.environment.size());
    out += line.environment;
    for (const std::int64_t number :
         {line.used_at.time_since_epoch().count(), std::int64_t{line.is_opening ? 1 : 0},
          line.from_plan, line.from_credits, line.overage})
        append_varint(out, zigzag(static_cast<std::uint64_t>(number)));
}

bool read_paid_units(ByteReader reader, UsageCounts& counts) {
    do {
        counts.add_paid({std::string(reader.text()), reader.time(), reader.signed_number() != 0,
                         reader.signed_number(), reader.signed_number(), reader.signed_number()});
    } while (!reader.at_end());
    return reader.is_complete();
}

}  // namespace

void UsageCounts::add(const UsageCounts& other, int sign) {
    const auto times = static_cast<std::uint64_t>(sign);
    for (std::size_t i = 0; i < by_outcome.size(); ++i)
        by_outcome[i] += times * other.by_outcome[i];
    cost += times * other.cost;
    refunded += times * other.refunded;
    excess += times * other.excess;
    for (const PaidUnits& line : other.paid) add_paid(line, sign);
}

void UsageCounts::add_paid(const PaidUnits& more, int sign) {
    const auto name = [](const PaidUnits& one) {
        return std::tie(one.used_at, one.environment, one.is_opening);
    };
    auto line = std::ranges::lower_bound(paid, name(more), {}, name);
    if (line == paid.end() || name(*line) != name(more))
        line = paid.insert(line, PaidUnits{more.environment, more.used_at, more.is_opening});
    line->add(more, sign);
    if (line->from_plan == 0 && line->from_credits == 0 && line->overage == 0) paid.erase(line);
}

std::string encode(const UsageCounts& counts) {
    std::string value;
    append_encoded(value, counts);
    return value;
}

void append_encoded(std::string& out, const UsageCounts& counts) {
    append_u64(out, counts.cost);
    for (std::size_t i = 0; i < counts.by_outcome.size(); ++i) {
        if (counts.by_outcome[i] == 0) continue;
        out.push_back(static_cast<char>(i));
        append_u64(out, counts.by_outcome[i]);
    }
    if (counts.excess > 0) {
        out.push_back(static_cast<char>(excess_tag));
        append_u64(out, counts.excess);
    }
    if (counts.refunded > 0) {
        out.push_back(static_cast<char>(refunded_tag));
        append_u64(out, counts.refunded);
    }
    if (!counts.paid.empty()) out.push_back(static_cast<char>(paid_tag));
    for (const PaidUnits& line : counts.paid) append_paid_units(out, line);
}

std::optional<UsageCounts> decode_usage_counts(std::string_view value) {
    if (value.size() < cost_bytes) return std::nullopt;
    UsageCounts counts;
    counts.cost = load_u64(value);
    int last = -1;
    for (value.remove_prefix(cost_bytes); !value.empty(); value.remove_prefix(outcome_bytes)) {
        const std::size_t outcome = static_cast<std::uint8_t>(value.front());
        if (outcome == paid_tag) {
            if (read_paid_units(ByteReader(value.substr(1)), counts)) break;
            return std::nullopt;
        }
        if (value.size() < outcome_bytes || static_cast<int>(outcome) <= last) return std::nullopt;
        last = static_cast<int>(outcome);
        if (outcome == excess_tag) counts.excess = load_u64(value.substr(1));
        if (outcome == refunded_tag) counts.refunded = load_u64(value.substr(1));
        if (outcome < counts.by_outcome.size())
            counts.by_outcome[outcome] = load_u64(value.substr(1));
    }
    return counts;
}

std::string merged_usage(std::string_view older, std::string_view newer) {
    std::optional<UsageCounts> sum = decode_usage_counts(older);
    if (!sum) return std::string(older);
    const std::optional<UsageCounts> added = decode_usage_counts(newer);
    if (!added) return std::string(newer);
    sum->add(*added);
    return encode(*sum);
}

Duration length_of(BucketWidth width) {
    switch (width) {
        case BucketWidth::minute:
            return std::chrono::minutes(1);
        case BucketWidth::hour:
            return std::chrono::hours(1);
        case BucketWidth::day:
        case BucketWidth::stated_day:
            return std::chrono::days(1);
    }
    return {};
}

std::string usage_row_key(const KeyId& key, BucketWidth width, Timestamp bucket_start) {
    std::string row_key;
    row_key.reserve(key_bytes);
    append_usage_row_key(row_key, key, width, bucket_start);
    return row_key;
}

void append_usage_row_key(std::string& out, const KeyId& key, BucketWidth width,
                          Timestamp bucket_start) {
    out.append(reinterpret_cast<const char*>(key.uuid.data()), key.uuid.size());
    out.push_back(static_cast<char>(width));
    const auto seconds = std::chrono::floor<std::chrono::seconds>(bucket_start.time_since_epoch());
    append_u64(out, static_cast<std::uint64_t>(seconds.count()));
}

std::optional<UsageRowKey> parse_usage_row_key(std::string_view row_key) {
    if (row_key.size() != key_bytes) return std::nullopt;
    UsageRowKey parsed{};
    for (std::size_t i = 0; i < parsed.key.uuid.size(); ++i)
        parsed.key.uuid[i] = static_cast<std::uint8_t>(row_key[i]);
    const auto width = parse_width(row_key[16]);
    const auto seconds = static_cast<std::int64_t>(load_u64(row_key.substr(17)));
    constexpr std::int64_t seconds_max = std::numeric_limits<std::int64_t>::max() / 1000;
    if (!width || seconds > seconds_max || seconds < -seconds_max) return std::nullopt;
    parsed.width = *width;
    parsed.start = Timestamp(std::chrono::seconds(seconds));
    return parsed;
}

Timestamp bucket_start(Timestamp time, BucketWidth width) {
    const std::int64_t length = length_of(width).count();
    const std::int64_t since_epoch = time.time_since_epoch().count();
    const std::int64_t rest = (since_epoch % length + length) % length;
    return Timestamp(Duration(since_epoch - rest));
}

}}  // namespace keyledger::ledger

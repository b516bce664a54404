#include "projections/indexes/index_rows.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/log/idempotency_row.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/node_formats.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/indexes/review_rows.hpp"
#include "projections/indexes/statement_rows.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<RemovedUses> auto& removed) {
    io(removed.before, removed.until);
}

void fields(auto& io, MaybeConst<RetentionSet> auto& rule) {
    std::uint64_t needs_archive = rule.needs_archive ? 1 : 0;
    io(rule.uses, rule.reads, needs_archive);
    io.derive(rule.needs_archive, needs_archive == 1);
}

namespace {

constexpr std::string_view removed_uses_row = "details.from", retention_row = "details.rule";
constexpr KeyId no_key{};

std::string_view bytes_of(const KeyId& key) {
    return {reinterpret_cast<const char*>(key.uuid.data()), key.uuid.size()};
}

std::string with_number(const KeyId& key, std::uint64_t number) {
    std::string row_key;
    row_key.reserve(key.uuid.size() + u64_bytes);
    row_key = bytes_of(key);
    append_u64(row_key, number);
    return row_key;
}

void append_summary_rows(std::vector<Row>& rows, std::uint64_t seq,
                         const UsageSummarized& summarized) {
    for (const StatedUse& row : summarized.rows) {
        rows.push_back({Family::history, summary_row_key(row.key, seq), "S"});
        for (const DayOfUse& use : row.days) {
            UsageCounts counts;
            counts.by_outcome[static_cast<std::size_t>(use.outcome)] = use.count;
            counts.cost = use.cost;
            counts.refunded = use.refunded;
            counts.excess = use.excess;
            rows.push_back({Family::usage, usage_row_key(row.key, BucketWidth::stated_day, use.day),
                            encode(counts)});
        }
        for (const auto& [day, units] : row.paid) {
            rows.push_back({Family::usage, usage_row_key(row.key, BucketWidth::stated_day, day),
                            encode(UsageCounts{.paid = {units}})});
        }
    }
}

Row removal_row(const DetailsRemoved& removed) {
    const RemovedUses uses{.before = removed.before, .until = removed.until};
    return {Family::meta, std::string(removed_uses_row), encode_fields(uses, fixed_integers)};
}

Row rule_row(const RetentionSet& rule) {
    return {Family::meta, std::string(retention_row), encode_fields(rule, fixed_integers)};
}

}  // namespace

std::string stream_row_key(const KeyId& key, std::uint64_t revision) {
    return with_number(key, revision);
}

std::string history_row_key(const KeyId& key, std::uint64_t seq) {
    return with_number(key, seq);
}

std::string summary_row_key(const KeyId& key, std::uint64_t seq) {
    std::string row_key = history_row_key(key, no_end);
    append_u64(row_key, seq);
    return row_key;
}

std::vector<std::uint64_t> erasures_from(const EventLog& log, std::uint64_t from,
                                         std::size_t limit) {
    std::vector<std::uint64_t> seqs;
    if (limit == 0) return seqs;
    log.rows(Family::streams, stream_row_key(no_key, from), stream_row_key(no_key, no_end),
             [&](std::string_view, std::string_view seq) {
                 seqs.push_back(load_u64(seq));
                 return seqs.size() < limit;
             });
    return seqs;
}

RemovedUses removed_uses(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::meta, removed_uses_row);
    return decode_fields<RemovedUses>(row.value_or(""), fixed_integers).value_or(RemovedUses{});
}

std::optional<RetentionSet> stated_retention(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::meta, retention_row);
    return decode_fields<RetentionSet>(row.value_or(""), fixed_integers);
}

void append_index_rows(std::vector<Row>& rows, const Event& event, const KeyState* before,
                       std::uint32_t ledger_format) {
    const Envelope& envelope = event.envelope;
    if (const KeyId* key = key_of(event.body)) {
        std::string seq;
        append_u64(seq, envelope.seq);
        rows.push_back({Family::streams, stream_row_key(*key, envelope.stream_revision), seq});
        rows.push_back({Family::history, history_row_key(*key, envelope.seq), "L"});
    }
    if (const auto* set = get_if<PlanSet>(&event.body)) {
        const KeyId plan = plan_id(envelope.workspace, set->slug);
        rows.push_back({Family::streams, stream_row_key(plan, set->revision), {}});
        append_u64(rows.back().value, envelope.seq);
    }
    if (const KeyId* leased = key_of_lease(event.body))
        rows.push_back({Family::history, history_row_key(*leased, envelope.seq), "Q"});
    if (const auto* rotated = get_if<LogKeyRotated>(&event.body))
        rows.push_back({Family::meta, std::string(log_key_row), rotated->after});
    if (const auto* summarized = get_if<UsageSummarized>(&event.body))
        append_summary_rows(rows, envelope.seq, *summarized);
    if (holds_alternative<ValuesErased>(event.body)) {
        std::string seq;
        append_u64(seq, envelope.seq);
        rows.push_back({Family::streams, stream_row_key(no_key, envelope.seq), seq});
    }
    if (const auto* rule = get_if<RetentionSet>(&event.body)) rows.push_back(rule_row(*rule));
    if (const auto* removed = get_if<DetailsRemoved>(&event.body))
        if (removed->details == Details::uses) rows.push_back(removal_row(*removed));
    // Checks never move the format, and are too many to state it again.
    if (const auto* uses = get_if<KeysUsed>(&event.body); !uses || uses->is_charge()) {
        if (const std::uint32_t format = format_of(event.body); format > quota_leases_format)
            rows.push_back(stated_format(std::max(format, ledger_format)));
    }
    append_access_rows(rows, event, before);
    append_notice_rows(rows, event);
    append_review_rows(rows, event);
    append_statement_rows(rows, event);
    if (envelope.idempotency) {
        IdempotencyRow row{.time = envelope.time,
                           .request = envelope.idempotency->request,
                           .first_seq = envelope.seq,
                           .count = envelope.command_events};
        rows.push_back(
            {Family::idempotency, std::string(view_of(envelope.idempotency->slot)), encode(row)});
        for (const SharedCheck& check : envelope.idempotency->checks) {
            row.request = check.request;
            ++row.shared;
            rows.push_back({Family::idempotency, std::string(view_of(check.slot)), encode(row)});
        }
    }
}

}}  // namespace keyledger::projections

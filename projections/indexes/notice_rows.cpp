#include "projections/indexes/notice_rows.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/stored/aside_list.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace projections {

namespace {

constexpr std::string_view exists_rows = "webhook.exists.", behind_exists_rows = "webhook.exists/";

std::string named_row(std::string_view prefix, const Uuid& id) {
    return std::string(prefix).append(id.begin(), id.end());
}

std::string announced_row(const NoticeRaised& notice) {
    std::string key = named_row("notice.", notice.of_key.uuid) + static_cast<char>(notice.type);
    if (!notice.limit_name.empty()) key += ':' + notice.limit_name + ':' + notice.meter + ':';
    return key;
}

// A row of its own, because older programs would ignore a longer announced_row().
std::string announced_seq_row(const NoticeRaised& notice) {
    return announced_row(notice) + "seq";
}

std::string cursor_row(const WebhookId& id) {
    return named_row("webhook.cursor.", id.uuid);
}

std::string given_up_row(const WebhookId& id, std::uint64_t start_seq, std::uint64_t seq) {
    std::string key = named_row("webhook.given_up.", id.uuid);
    append_u64(key, start_seq);
    append_u64(key, seq);
    return key;
}

std::vector<std::uint64_t> numbers_in_row(const EventLog& log, const std::string& key) {
    const std::string row = log.row(Family::meta, key).value_or("");
    std::vector<std::uint64_t> numbers;
    for (std::string_view rest = row; rest.size() >= u64_bytes; rest.remove_prefix(u64_bytes))
        numbers.push_back(load_u64(rest));
    return numbers;
}

}  // namespace

void append_notice_rows(std::vector<Row>& rows, const Event& event) {
    if (const auto* raised = get_if<NoticeRaised>(&event.body)) {
        Row row{Family::meta, announced_row(*raised), {}};
        const auto moment = raised->subject.moment.time_since_epoch().count();
        append_u64(row.value, static_cast<std::uint64_t>(moment));
        append_u64(row.value, raised->subject.level);
        append_u64(row.value, raised->subject.limit);
        rows.push_back(std::move(row));
        rows.push_back({Family::meta, announced_seq_row(*raised), {}});
        append_u64(rows.back().value, event.envelope.seq);
    } else if (const auto* set = get_if<WebhookSet>(&event.body)) {
        Row row{Family::meta, named_row(exists_rows, set->webhook.uuid), {}};
        append_u64(row.value, set->types != 0 ? 1 : 0);
        rows.push_back(std::move(row));
    } else if (const auto* stated = get_if<DeliveriesStated>(&event.body)) {
        Row row{Family::meta, cursor_row(stated->webhook), {}};
        append_u64(row.value, stated->start_seq);
        append_u64(row.value, stated->cursor);
        for (const std::uint64_t seq : encode_aside_list(*stated)) append_u64(row.value, seq);
        rows.push_back(std::move(row));
        for (const std::uint64_t seq : stated->given_up)
            rows.push_back(
                {Family::meta, given_up_row(stated->webhook, stated->start_seq, seq), {}});
    }
}

std::optional<NoticeSubject> announced(const EventLog& log, const NoticeRaised& notice,
                                       std::uint64_t since) {
    if (since > 0) {
        const std::vector<std::uint64_t> seq = numbers_in_row(log, announced_seq_row(notice));
        if (seq.empty() || seq.front() < since) return {};
    }
    const std::vector<std::uint64_t> numbers = numbers_in_row(log, announced_row(notice));
    if (numbers.size() != 3) return {};
    return NoticeSubject{.moment = Timestamp(Duration(static_cast<std::int64_t>(numbers[0]))),
                         .level = numbers[1],
                         .limit = numbers[2]};
}

bool has_webhooks(const EventLog& log) {
    bool found = false;
    log.rows(Family::meta, exists_rows, behind_exists_rows,
             [&](std::string_view, std::string_view value) {
                 found = value.size() == u64_bytes && load_u64(value) == 1;
                 return !found;
             });
    return found;
}

DeliveriesStated stated_deliveries(const EventLog& log, const Webhook& webhook) {
    DeliveriesStated stated{webhook.id, webhook.start_seq, webhook.after, {}, {}};
    const std::vector<std::uint64_t> numbers = numbers_in_row(log, cursor_row(webhook.id));
    if (numbers.size() < 2 || numbers[0] != webhook.start_seq) return stated;
    stated.cursor = numbers[1];
    decode_aside_list({numbers.begin() + 2, numbers.end()}, stated);
    return stated;
}

std::vector<std::uint64_t> given_up_notices(const EventLog& log, const Webhook& webhook,
                                            std::size_t limit) {
    std::vector<std::uint64_t> seqs;
    constexpr std::uint64_t last = std::numeric_limits<std::uint64_t>::max();
    log.rows_backward(Family::meta, given_up_row(webhook.id, webhook.start_seq, 0),
                      given_up_row(webhook.id, webhook.start_seq, last),
                      [&](std::string_view key, std::string_view) {
                          seqs.push_back(load_u64(key.substr(key.size() - u64_bytes)));
                          return seqs.size() < limit;
                      });
    std::ranges::reverse(seqs);
    return seqs;
}

}}  // namespace keyledger::projections

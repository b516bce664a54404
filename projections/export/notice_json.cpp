#include "projections/export/notice_json.hpp"

#include "ledger/rules/review.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

namespace {

constexpr std::size_t date_characters = 10;

void write_seq_list(JsonWriter& writer, const std::vector<std::uint64_t>& seqs) {
    writer.begin_array();
    for (const std::uint64_t seq : seqs) writer.value(seq);
    writer.end_array();
}

}  // namespace

void write_webhook_members(JsonWriter& writer, const WebhookSet& set) {
    writer.field("webhookId", ledger::to_text(set.webhook)).field("removed", set.types == 0);
    write_text_or_null(writer.key("workspace"), set.of_workspace);
    write_text_or_null(writer.key("url"), origin_of_url(set.url.value));
    write_texts(writer.key("types"), notice_type_names(set.types));
    writer.field("after", set.after);
    if (set.secret_id != 0) writer.field("secretId", std::to_string(set.secret_id));
    if (set.older_secret) writer.field("olderSecretValidUntil", set.older_secret->valid_until);
    if (set.has_headers) writer.field("hasHeaders", true);
    if (!set.name.empty()) writer.field("name", set.name);
}

void write_notice_members(JsonWriter& writer, const NoticeRaised& raised) {
    writer.field("notice", ledger::to_text(raised.type));
    if (raised.type != NoticeType::review_overdue)
        writer.field("keyId", ledger::to_text(raised.of_key));
    if (raised.type == NoticeType::expiring) writer.field("expiresAt", raised.subject.moment);
    write_subject_members(writer, raised);
}

void write_delivery_members(JsonWriter& writer, const DeliveriesStated& stated) {
    writer.field("webhookId", ledger::to_text(stated.webhook)).field("cursor", stated.cursor);
    if (stated.is_gone) writer.field("gone", true);
    write_seq_list(writer.key("aside"), stated.aside);
    write_seq_list(writer.key("givenUp"), stated.given_up);
}

void write_subject_members(JsonWriter& writer, const NoticeRaised& raised) {
    const auto& [moment, level, limit] = raised.subject;
    if (raised.type == NoticeType::expiring) {
        writer.field("in", std::to_string(level) + "d");
    } else if (raised.type == NoticeType::break_glass_used) {
        writer.field("firstSeq", level).field("events", limit);
    } else if (raised.type == NoticeType::review_overdue) {
        writer.field("reviewId", ledger::to_text(ReviewId{raised.of_key.uuid}));
        writer.field("dueAt", moment);
    } else if (raised.type == NoticeType::unused) {
        writer.field("unusedSince", raised.subject.unused_since()).field("suspendsAt", moment);
        writer.field("final", raised.subject.is_last_warning());
    } else if (raised.type == NoticeType::quota_reached) {
        writer.field("percent", std::min<std::uint64_t>(level, 100)).field("limit", limit);
        if (!raised.limit_name.empty())
            writer.field("limitName", raised.limit_name).field("meter", raised.meter);
        if (level > 100) writer.field("overage", level - 100);
        writer.field("resetsAt", moment == Timestamp{} ? std::nullopt : std::optional(moment));
    } else {
        writer.field("day", to_rfc3339(moment).substr(0, date_characters))
            .field("cause", ledger::to_text(static_cast<KeyEnd>(level)));
    }
}

}}  // namespace keyledger::projections

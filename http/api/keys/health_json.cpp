#include "http/api/keys/health_json.hpp"

#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

namespace keyledger { inline namespace http {

namespace {

void write_used_share(JsonWriter& writer, const std::optional<QuotaShare>& share) {
    if (!share) return;
    writer.key("quota").begin_object().field("used", share->used).field("total", share->total);
    if (share->included > 0) writer.field("included", share->included);
    if (!share->limit_name.empty()) writer.field("limitName", share->limit_name);
    writer.field("percent", share->percent()).end_object();
}

}  // namespace

boost::asio::awaitable<void> prepare_health(const AdminDoor& door, HealthReader& health,
                                            bool of_accounts) {
    UsageIndex* const index = door.history().usage_index();
    if (!index) co_return;
    const auto read_on = [&] { return health.read_refusals(door.history(), *index, of_accounts); };
    co_await door.history_thread().run(read_on);
}

void write_key_health(JsonWriter& writer, const HealthReader& source, const ListedKey& key,
                      KeyReader reader) {
    const KeyHealth health = source.health_of(key);
    writer.key("health").begin_object().field("state", health.state);
    write_used_share(writer, health.quota);
    if (health.refusal) {
        writer.key("refusal").begin_object().field("code", to_text(health.refusal->outcome));
        writer.field("at", health.refusal->at).end_object();
    }
    if (health.account && reader == KeyReader::administrator) {
        writer.key("account").begin_object();
        write_text_or_null(writer.key("name"), health.account->settings.name);
        write_used_share(writer, health.account_quota);
        writer.end_object();
    }
    if (!source.knows_refusals()) writer.field("refusalsUnknown", true);
    writer.end_object();
}

void write_list_counts(JsonWriter& writer, const ListCounts& counts, bool knows_refusals) {
    const auto if_known = [&](std::uint32_t count) {
        return knows_refusals ? std::optional(count) : std::nullopt;
    };
    writer.key("counts").begin_object().field("total", counts.total);
    for (std::size_t status = 0; status < counts.by_status.size(); ++status)
        writer.field(to_text(static_cast<KeyStatus>(status)), counts.by_status.at(status));
    writer.field("refused", if_known(counts.refused))
        .field("revokedTried", if_known(counts.revoked_tried))
        .field("neverExpires", counts.never_expiring)
        .field("fullAccess", counts.full_access)
        .field("oldSecretInUse", counts.old_secret_in_use)
        .field("unusedFor90d", counts.unused)
        .field("notRotatedFor180d", counts.not_rotated)
        .field("expiringIn7d", counts.expiring)
        .field("expiringInUse", counts.expiring_in_use)
        .field("quotaNear", counts.quota_near)
        .field("quotaUsedUp", counts.quota_used_up)
        .end_object();
}

}}  // namespace keyledger::http

#include "ledger/rules/event.hpp"

#include <array>
#include <type_traits>

namespace keyledger { inline namespace ledger {

namespace {

// In the order of EventBody.
constexpr std::array<std::string_view, std::variant_size_v<AnyFact>> type_names{
    "WorkspaceCreated", "WorkspaceChanged", "KeyCreated",        "KeyScoped",
    "KeyChanged",       "KeyRotated",       "KeySuspended",      "KeyResumed",
    "KeyRevoked",       "KeysUsed",         "UsageGap",          "LedgerStarted",
    "LedgerStopped",    "HistoryRead",      "StreamHeadsSealed", "LogKeyRotated",
    "TablesDigest",     "NodeAdded",        "NodeRemoved",       "QuotaLeased",
    "QuotaReturned",    "RetentionSet",     "UsageSummarized",   "DetailsRemoved",
    "EventsArchived",   "ValuesErased",     "ErasureFinished",   "WebhookSet",
    "NoticeRaised",     "DeliveriesStated", "KeyCredited",       "EventRemoved",
};

}  // namespace

EventBody::EventBody() = default;
EventBody::EventBody(const EventBody&) = default;
EventBody::EventBody(EventBody&&) noexcept = default;
EventBody& EventBody::operator=(const EventBody&) = default;
EventBody& EventBody::operator=(EventBody&&) noexcept = default;
EventBody::~EventBody() = default;

bool operator==(const EventBody& one, const EventBody& other) {
    return static_cast<const AnyFact&>(one) == static_cast<const AnyFact&>(other);
}

std::string_view type_name(const EventBody& body) {
    return type_names.at(body.index());
}

const KeyId* key_of(const EventBody& body) {
    return std::visit(
        [](const auto& fact) -> const KeyId* {
            if constexpr (OfOneKey<std::decay_t<decltype(fact)>>)
                return &fact.key;
            else
                return nullptr;
        },
        body);
}

bool stream_fits_body(const Stream& stream, const EventBody& body) {
    if (const KeyId* key = key_of(body))
        return stream == Stream{.kind = StreamKind::key, .key = *key};
    return stream.kind != StreamKind::key && stream.key == KeyId{};
}

const KeyId* key_of_lease(const EventBody& body) {
    if (const auto* leased = std::get_if<QuotaLeased>(&body)) return &leased->of_key;
    if (const auto* returned = std::get_if<QuotaReturned>(&body)) return &returned->of_key;
    return nullptr;
}

StatedSettings stated(const KeySettings& settings) {
    StatedSettings said;
    said.name = settings.name;
    said.owner = settings.owner;
    said.metadata = settings.metadata;
    said.expires_at = settings.expires_at;
    said.rate_limit = settings.rate_limit;
    said.quota = settings.quota;
    said.allowed_ranges = settings.allowed_ranges;
    said.resource = settings.resource;
    said.not_before = settings.not_before;
    said.account = settings.account;
    said.allowed_origins = settings.allowed_origins;
    return said;
}

}}  // namespace keyledger::ledger

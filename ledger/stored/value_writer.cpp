#include "ledger/stored/value_writer.hpp"

#include "ledger/stored/numbers.hpp"

#include <cassert>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

void write(const RateLimit& limit, stored::RateLimit::Builder out) {
    out.setLimit(limit.limit);
    out.setWindow(limit.window.count());
}

using NamedTexts = std::vector<std::pair<std::string, std::string>>;

void write(const NamedTexts& texts, capnp::List<stored::NamedText>::Builder out) {
    for (capnp::uint i = 0; i < out.size(); ++i) {
        if (!texts[i].first.empty()) out[i].setName(text(texts[i].first));
        if (!texts[i].second.empty()) out[i].setText(text(texts[i].second));
    }
}

void write(const ErrorDialect& errors, stored::ErrorDialect::Builder out) {
    if (!errors.content_type.empty()) out.setContentType(text(errors.content_type));
    if (!errors.body.empty()) out.setBody(text(errors.body));
    if (!errors.messages.empty())
        write(errors.messages, out.initMessages(size32(errors.messages.size())));
    if (!errors.names.empty()) write(errors.names, out.initNames(size32(errors.names.size())));
}

void write(const PortalSettings& portal, stored::Portal::Builder out) {
    if (!portal.origins.empty()) {
        auto origins = out.initOrigins(size32(portal.origins.size()));
        for (capnp::uint i = 0; i < origins.size(); ++i) origins.set(i, text(portal.origins[i]));
    }
    if (!portal.texts.empty()) write(portal.texts, out.initTexts(size32(portal.texts.size())));
}

}  // namespace

void write(const Resource& resource, stored::Resource::Builder out) {
    if (!resource.kind.empty()) out.setKind(text(resource.kind));
    if (!resource.id.empty()) out.setId(text(resource.id));
}

void write(const StatedSettings& settings, stored::Settings::Builder out) {
    if (is_set(settings.name.commitment)) out.setName(data(settings.name.commitment));
    if (is_set(settings.owner.commitment)) out.setOwner(data(settings.owner.commitment));
    if (is_set(settings.metadata.commitment)) out.setMetadata(data(settings.metadata.commitment));
    if (settings.expires_at) out.initExpiresAt().setAt(milliseconds(*settings.expires_at));
    if (settings.rate_limit) write(*settings.rate_limit, out.initRateLimit());
    if (settings.quota) {
        assert(settings.quota->window != Duration::zero());
        stored::QuotaLimit::Builder quota = out.initQuota();
        quota.setLimit(settings.quota->limit);
        if (settings.quota->window) quota.setWindow(settings.quota->window->count());
        quota.setLease(settings.quota->lease ? 1 : 0);
        quota.setUnit(static_cast<std::uint64_t>(settings.quota->unit));
        if (settings.quota->is_calendar()) quota.setTimeZone(text(settings.quota->time_zone));
    }
    if (settings.account) {
        const Halves id = halves(settings.account->uuid);
        stored::KeyRef::Builder account = out.initAccount();
        account.setKeyHigh(id.high);
        account.setKeyLow(id.low);
    }
    write_texts(settings.allowed_origins,
                [&](capnp::uint size) { return out.initAllowedOrigins(size); });
    if (settings.allowed_ranges.empty()) return;
    auto ranges = out.initAllowedRanges(size32(settings.allowed_ranges.size()));
    for (capnp::uint i = 0; i < ranges.size(); ++i) {
        const AddressRange& range = settings.allowed_ranges[i];
        assert(range.prefix_bits <= 128);
        const Halves base = halves(range.base.bytes);
        ranges[i].setBaseHigh(base.high);
        ranges[i].setBaseLow(base.low);
        ranges[i].setPrefixBits(range.prefix_bits);
    }
}

void write_changed(const StatedSettings& settings, stored::Settings::Builder out) {
    write(settings, out);
    if (settings.resource) write(*settings.resource, out.initResource());
    if (settings.not_before) out.initNotBefore().setAt(milliseconds(*settings.not_before));
}

void write(const WorkspaceDocument& document, stored::WorkspaceDocument::Builder out) {
    out.setLocale(static_cast<std::uint32_t>(document.locale));
    out.setEmptyScopes(static_cast<std::uint16_t>(document.empty_scopes));
    out.setOnStale(static_cast<std::uint16_t>(document.on_stale));
    if (!document.slug.empty()) out.setSlug(text(document.slug));
    if (!document.name.empty()) out.setName(text(document.name));
    if (!document.prefix.empty()) out.setPrefix(text(document.prefix));
    if (!document.environments.empty()) {
        auto environments = out.initEnvironments(size32(document.environments.size()));
        for (capnp::uint i = 0; i < environments.size(); ++i) {
            const Environment& environment = document.environments[i];
            if (!environment.name.empty()) environments[i].setName(text(environment.name));
            if (!environment.tag.empty()) environments[i].setTag(text(environment.tag));
            if (environment.rate_limit)
                write(*environment.rate_limit, environments[i].initRateLimit());
        }
    }
    if (!document.scopes.empty()) {
        auto scopes = out.initScopes(size32(document.scopes.size()));
        for (capnp::uint i = 0; i < scopes.size(); ++i) {
            const ScopeEntry& scope = document.scopes[i];
            if (!scope.name.empty()) scopes[i].setName(text(scope.name));
            if (!scope.description.empty()) scopes[i].setDescription(text(scope.description));
        }
    }
    if (document.errors) write(*document.errors, out.initErrors());
    if (document.portal) write(*document.portal, out.initPortal());
    if (document.max_key_lifetime) out.setMaxKeyLifetime(document.max_key_lifetime->count());
}

}}  // namespace keyledger::ledger

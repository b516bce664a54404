#include "projections/export/value_json.hpp"

#include "ledger/rules/overloaded.hpp"
#include "ledger/values/anchor.hpp"
#include "projections/export/identity_json.hpp"

namespace keyledger { inline namespace projections {
namespace {

void write_named_texts(JsonWriter& writer, const auto& texts) {
    writer.begin_object();
    for (const auto& [name, text] : texts) writer.field(name, text);
    writer.end_object();
}

void write_anchor_member(JsonWriter& writer, const QuotaLimit& quota) {
    if (quota.anchor == 0) return;
    if (quota.unit == CalendarUnit::month)
        writer.field("anchor", std::uint64_t{quota.anchor});
    else
        writer.field("anchor", anchor_text(quota.unit, quota.anchor));
}

void write_limit_parts(JsonWriter& writer, const NamedLimit& limit, unsigned parts) {
    const auto has = [parts](LimitPart part) { return (parts & static_cast<unsigned>(part)) != 0; };
    const QuotaLimit& size = limit.allowance;
    if (has(LimitPart::kind)) writer.field("kind", limit.is_quota() ? "quota" : "rate");
    if (has(LimitPart::meter)) writer.field("meter", limit.meter);
    if (has(LimitPart::limit)) writer.field("limit", size.limit);
    if (has(LimitPart::window)) writer.field("window", window_text(size).value_or("never"));
    if (has(LimitPart::time_zone)) writer.field("timeZone", size.time_zone);
    if (has(LimitPart::anchor) && size.anchor == 0) {
        if (size.unit == CalendarUnit::week) writer.field("anchor", "monday");
        if (size.unit == CalendarUnit::month) writer.field("anchor", 1);
        if (size.unit == CalendarUnit::year) writer.field("anchor", "01-01");
    }
    if (has(LimitPart::anchor)) write_anchor_member(writer, size);
    if (has(LimitPart::overdraft)) writer.field("overdraft", size.overdraft);
    if (has(LimitPart::per)) writer.field("per", limit.is_per_key ? "key" : "customer");
    if (has(LimitPart::except)) write_texts(writer.key("except"), limit.except);
    if (has(LimitPart::overage)) write_overage(writer.key("overage"), limit.overage);
}

// Writes a value of each type that a key's field can have.
struct SettingWriter {
    JsonWriter& out;
    const FieldFacts& field;

    void write(const std::string& text) {
        if (field.is_json && !text.empty())
            out.raw(text);
        else
            write_text_or_null(out, text);
    }
    void write(Timestamp time) { out.value(time); }
    void write(const KeyId& id) { out.value(to_text(id)); }
    void write(const WorkloadTrust& trust) { write_trust(out, trust); }
    void write(const Resource& resource) {
        out.begin_object().field("kind", resource.kind).field("id", resource.id).end_object();
    }
    void write(const std::optional<RateLimit>& limit) { write_rate_limit(out, limit); }
    void write(const std::optional<QuotaLimit>& limit) { write_quota_limit(out, limit); }
    void write(const std::optional<QuotaOverride>& own) { write_quota_override(out, own); }
    void write(const std::vector<OwnLimit>& limits) {
        if (!limits.empty()) return write_own_limits(out, limits);
        out.value(nullptr);
    }
    void write(const MeterAmounts& amounts) {
        if (!amounts.empty()) return write_meter_amounts(out, amounts);
        out.value(nullptr);
    }
    void write(const std::vector<std::string>& texts) { write_texts(out, texts); }
    void write(const std::vector<AddressRange>& ranges) {
        out.begin_array();
        for (const AddressRange& range : ranges) out.value(to_text(range));
        out.end_array();
    }
    template <class Value>
    void write(const std::optional<Value>& value) {
        if (value)
            write(*value);
        else
            out.value(nullptr);
    }
};

// Writes a value of each type that a workspace's field can have.
struct WorkspaceWriter {
    JsonWriter& out;
    const WorkspaceField::Allowed& allowed;

    void write(const OneOf<std::string, bool> auto& value) { out.value(value); }
    void write(OneOf<EmptyScopes, OnStale, Locale> auto word) {
        out.value(allowed.words.at(static_cast<std::size_t>(word)));
    }
    void write(Duration length) {
        if (allowed.inner.empty())
            out.value(ledger::to_text(length));
        else
            out.begin_object().field(allowed.inner, ledger::to_text(length)).end_object();
    }
    void write(const Environment& environment) {
        out.begin_object().field("name", environment.name).field("tag", environment.tag);
        write_rate_limit(out.key("rateLimit"), environment.rate_limit);
        if (environment.is_free) out.field("free", true);
        out.end_object();
    }
    void write(const ScopeEntry& scope) {
        out.begin_object().field("name", scope.name).field("description", scope.description);
        out.end_object();
    }
    void write(const TokenPlace& place) {
        out.begin_object();
        if (!place.header.empty()) out.field("header", place.header);
        if (!place.scheme.empty()) out.field("scheme", place.scheme);
        if (!place.query.empty()) out.field("query", place.query);
        out.end_object();
    }
    void write(const std::vector<ResourceScopes>& limits) {
        out.begin_object();
        for (const auto& [kind, scopes] : limits) write_texts(out.key(kind), scopes);
        out.end_object();
    }
    void write(const std::vector<Meter>& meters) {
        out.begin_object();
        for (const auto& [name, scopes] : meters) {
            out.key(name).begin_object();
            if (!scopes.empty()) write_texts(out.key("scopes"), scopes);
            out.end_object();
        }
        out.end_object();
    }
    void write(const ErrorDialect& dialect) {
        out.begin_object().field("contentType", dialect.content_type).key("body").raw(dialect.body);
        write_named_texts(out.key("messages"), dialect.messages);
        write_named_texts(out.key("names"), dialect.names);
        out.end_object();
    }
    void write(const PortalSettings& portal) {
        write_texts(out.begin_object().key("origins"), portal.origins);
        write_portal_page(out, portal);
        if (portal.statements) out.field("statements", *portal.statements);
        out.end_object();
    }
    template <class Item>
    void write(const std::vector<Item>& items) {
        out.begin_array();
        for (const Item& item : items) write(item);
        out.end_array();
    }
    template <class Value>
    void write(const std::optional<Value>& value) {
        if (value) return write(*value);
        out.value(nullptr);
    }
};

}  // namespace

void write_past(JsonWriter& writer, const std::optional<KeyPast>& past) {
    if (!past) return;
    writer.key("beforeImport").begin_object();
    writer.field("createdAt", past->created_at)
        .field("lastUsedAt", past->last_used_at)
        .field("neverUsed", past->was_never_used);
    write_text_or_null(writer.key("hint"), past->hint);
    writer.end_object();
}

void write_text_or_null(JsonWriter& writer, std::string_view text) {
    if (text.empty())
        writer.value(nullptr);
    else
        writer.value(text);
}

void write_texts(JsonWriter& writer, std::span<const std::string> texts) {
    writer.begin_array();
    for (const std::string& text : texts) writer.value(text);
    writer.end_array();
}

void write_portal_page(JsonWriter& writer, const PortalSettings& portal) {
    // A text's name begins with its language: "es.newKey".
    writer.key("texts").begin_object();
    std::string_view open;
    for (const auto& [name, text] : portal.texts) {
        const std::string_view whole = name;
        const std::size_t dot = whole.find('.');
        const std::string_view language = whole.substr(0, dot);
        if (language != open) {
            if (!open.empty()) writer.end_object();
            writer.key(language).begin_object();
            open = language;
        }
        writer.field(whole.substr(dot + 1), text);
    }
    if (!open.empty()) writer.end_object();
    writer.end_object();
    if (portal.max_grace) writer.field("maxGrace", ledger::to_text(*portal.max_grace));
    if (!portal.brand.empty()) write_named_texts(writer.key("brand"), portal.brand);
}

void write_rate_limit(JsonWriter& writer, const std::optional<RateLimit>& limit) {
    if (limit)
        writer.begin_object()
            .field("limit", limit->limit)
            .field("window", ledger::to_text(limit->window))
            .end_object();
    else
        writer.value(nullptr);
}

void write_quota_members(JsonWriter& writer, const QuotaLimit& quota) {
    writer.field("limit", quota.limit).field("window", window_text(quota));
    if (quota.is_calendar()) writer.field("timeZone", quota.time_zone);
    if (quota.overdraft != 0) writer.field("overdraft", quota.overdraft);
    write_anchor_member(writer, quota);
}

void write_quota_limit(JsonWriter& writer, const std::optional<QuotaLimit>& limit) {
    if (!limit) {
        writer.value(nullptr);
        return;
    }
    write_quota_members(writer.begin_object(), *limit);
    if (limit->overage != 0) write_overage(writer.key("overage"), limit->overage);
    if (limit->lease) writer.field("lease", true);
    writer.end_object();
}

void write_quota_override(JsonWriter& writer, const std::optional<QuotaOverride>& own) {
    if (!own) {
        writer.value(nullptr);
        return;
    }
    const QuotaLimit& quota = own->values;
    writer.begin_object();
    if (own->has(QuotaPart::limit)) writer.field("limit", quota.limit);
    if (own->has(QuotaPart::window)) writer.field("window", window_text(quota));
    if (own->has(QuotaPart::time_zone)) writer.field("timeZone", quota.time_zone);
    if (own->has(QuotaPart::overdraft)) writer.field("overdraft", quota.overdraft);
    write_anchor_member(writer, quota);
    if (own->has(QuotaPart::overage)) write_overage(writer.key("overage"), quota.overage);
    if (own->has(QuotaPart::lease)) writer.field("lease", quota.lease);
    writer.end_object();
}

void write_limit_members(JsonWriter& writer, const NamedLimit& limit, unsigned parts) {
    const auto omit = [&](LimitPart part) { parts &= ~static_cast<unsigned>(part); };
    if (!limit.allowance.is_calendar()) omit(LimitPart::time_zone);
    if (limit.allowance.anchor == 0) omit(LimitPart::anchor);
    if (limit.allowance.overdraft == 0) omit(LimitPart::overdraft);
    if (!limit.is_per_key) omit(LimitPart::per);
    if (limit.except.empty()) omit(LimitPart::except);
    if (limit.overage == 0) omit(LimitPart::overage);
    write_limit_parts(writer, limit, parts);
}

void write_own_limits(JsonWriter& writer, std::span<const OwnLimit> limits) {
    writer.begin_object();
    for (const auto& [parts, values] : limits) {
        write_limit_parts(writer.key(values.name).begin_object(), values, parts);
        writer.end_object();
    }
    writer.end_object();
}

void write_overage(JsonWriter& writer, std::uint64_t units) {
    if (units == unlimited_overage)
        writer.value("unlimited");
    else
        writer.value(units);
}

void write_meter_amounts(JsonWriter& writer, const MeterAmounts& amounts) {
    writer.begin_object();
    for (const auto& [meter, units] : amounts) writer.field(meter, units);
    writer.end_object();
}

void write_plan_terms(JsonWriter& writer, const PlanTerms& terms) {
    writer.field("name", terms.name);
    write_rate_limit(writer.key("rateLimit"), terms.rate_limit);
    write_quota_limit(writer.key("quota"), terms.quota);
    if (terms.key_rate_limit) write_rate_limit(writer.key("keyRateLimit"), terms.key_rate_limit);
    write_newer_plan_terms(writer, terms);
}

void write_newer_plan_terms(JsonWriter& writer, const PlanTerms& terms) {
    if (terms.scopes) write_texts(writer.key("scopes"), *terms.scopes);
    if (terms.named_limits.empty()) return;
    writer.key("namedLimits").begin_object();
    for (const NamedLimit& limit : terms.named_limits) {
        write_limit_members(writer.key(limit.name).begin_object(), limit);
        writer.end_object();
    }
    writer.end_object();
}

template <class Text>
void write_settings(JsonWriter& writer, const BasicKeySettings<Text>& settings,
                    std::uint32_t which) {
    for_each_field([&](const auto& field) {
        if (!field.is_in(which)) return;
        SettingWriter{writer.key(field.name), field}.write(plain_value(field.of(settings)));
    });
}
template void write_settings(JsonWriter&, const KeySettings&, std::uint32_t);
template void write_settings(JsonWriter&, const StatedSettings&, std::uint32_t);

void write_workspace_members(JsonWriter& writer, const WorkspaceDocument& document,
                             const WorkspaceDocument* other) {
    for (const WorkspaceField& field : workspace_table) {
        const auto write = [&]<class Value>(WorkspaceMember<Value> member) {
            const Value& value = document.*member;
            const bool is_absent = field.presence == WorkspaceField::Presence::if_set &&
                                   (value == Value{} || document.slug == system_slug);
            if (other ? value == other->*member : is_absent) return;
            if (is_absent)
                writer.field(field.name, nullptr);
            else
                WorkspaceWriter{writer.key(field.name), field.allowed}.write(value);
        };
        std::visit(write, field.member);
    }
}

}}  // namespace keyledger::projections

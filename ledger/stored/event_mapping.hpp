#pragma once
// Says which C++ member each field of event.capnp holds. One `map` for each struct drives both
// CanonicalWriter and CanonicalReader. It has up to three parts:
//
//  1. A structured binding names all members, in the order of the C++ struct.
//  2. `io(...)` pairs each field with its member, in the order of event.capnp.
//  3. Conditions follow. The reader refuses an event that breaks one, and the writer asserts them.
//
// A member missing from the binding, a field missing from `io`, or an event type without a `map` is
// a compile error. The types select the encoding:
//
//   field            member
//   UInt8 to UInt64  an unsigned integer, bool or enumeration; the reader checks its range
//   Int64            std::int64_t, Timestamp, Duration, or an optional Duration with 0 for none
//   xHigh and xLow   16 bytes, as the one field `x`
//   Text             std::string
//   Data             Digest, or the commitment of an Erasable, which personal.cpp must also list
//                    Any other type is stored as the bytes of its `fields`
//   a struct         a type with a `map`, in a std::optional if the pointer may be null
//   List             std::vector

#include "ledger/base/fields.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/stored/aside_list.hpp"
#include "ledger/stored/wire.hpp"
#include "ledger/values/anchor.hpp"
#include "ledger/values/ledger_format.hpp"

#include <ledger/stored/event_layout.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

namespace keyledger { inline namespace ledger { namespace wire {

// The writer passes a const value, the reader a mutable one.
template <class Value, class Type>
concept Of = std::is_same_v<std::remove_const_t<Value>, Type>;

// For a member that is computed from stored fields: the reader sets it, the writer compares it.
template <class Member>
bool derive(Member& member, const std::remove_const_t<Member>& value) {
    if constexpr (!std::is_const_v<Member>) member = value;
    return member == value;
}

template <>
inline constexpr auto last_value<ActorKind> = ActorKind::admin_key;
template <>
inline constexpr auto last_value<CalendarUnit> = CalendarUnit::year;
template <>
inline constexpr auto last_value<Details> = Details::reads;
template <>
inline constexpr auto last_value<EmptyScopes> = EmptyScopes::all;
template <>
inline constexpr auto last_value<KeyStatus> = KeyStatus::pending;
template <>
inline constexpr auto last_value<LimitKind> = LimitKind::quota;
template <>
inline constexpr auto last_value<Locale> = Locale::es;
template <>
inline constexpr auto last_value<NoticeType> = NoticeType::unused;
template <>
inline constexpr auto last_value<OnStale> = OnStale::serve;
template <>
inline constexpr auto last_value<Origin> = Origin::workload;
template <>
inline constexpr auto last_value<Outcome> = last_outcome;
template <>
inline constexpr auto last_value<PlanAction> = PlanAction::deleted;
template <>
inline constexpr auto last_value<StreamKind> = StreamKind::audit;

// The envelope.

static_assert(decltype(schema::Event::body)::Type::case_count == stored_kinds,
              "Event.body in event.capnp and AnyFact must list the same types in the same order");

// A key's event stores its key only as its stream, and no other event has such a stream.
bool map_stream(const Stream& stream, auto& body) {
    return visit(
        [&]<class Fact>(Fact& fact) {
            if constexpr (OfOneKey<Fact>)
                return stream.kind == StreamKind::key && derive(fact.key, stream.key);
            else
                return stream.kind != StreamKind::key && stream.key == KeyId{};
        },
        body);
}

bool map(auto io, schema::Event field, Of<Event> auto& event) {
    auto& [envelope, body] = event;
    auto& [seq, id, time, workspace, stream, stream_revision, previous, actor, request_id, reason,
           idempotency, command_events] = envelope;
    auto& [stream_kind, stream_key] = stream;
    auto& [actor_kind, actor_id, actor_address, actor_identity] = actor;
    return io(field.seq(seq), field.id(id), field.time(time),
              field.stream_revision(stream_revision), field.command_events(command_events),
              field.stream_kind(stream_kind), field.actor_kind(actor_kind),
              field.stream_key(stream_key.uuid), field.actor_id(actor_id.uuid),
              field.workspace(workspace), field.previous(previous), field.request_id(request_id),
              field.actor_address(actor_address), field.reason(reason),
              field.idempotency(idempotency), field.body(body),
              field.actor_identity(actor_identity)) &&
           map_stream(stream, body);
}

bool map(auto io, schema::Idempotency field, Of<Idempotency> auto& idempotency) {
    auto& [slot, request, checks] = idempotency;
    return io(field.slot(slot), field.request(request), field.checks(checks));
}

bool map(auto io, schema::SharedCheck field, Of<SharedCheck> auto& check) {
    auto& [slot, request, claim, position] = check;
    return io(field.claim(claim), field.position(position), field.slot(slot),
              field.request(request));
}

// A key's settings.

// KeyCreated has its own fields for `resource` and `not_before`, and leaves those of Settings null.
template <class Settings>
struct AtCreation {
    Settings& settings;
};

bool map_settings(auto io, schema::Settings field, auto& settings, auto unless_created) {
    auto& [name, owner, metadata, expires_at, rate_limit, quota, allowed_ranges, resource,
           not_before, account, allowed_origins, trust, plan, billing_anchor, customer_since,
           closed_at, quota_override, next_plan, next_plan_at, named_limits, overage_caps] =
        settings;
    return io(field.name(name), field.owner(owner), field.metadata(metadata),
              field.expires_at(expires_at), field.rate_limit(rate_limit), field.quota(quota),
              field.allowed_ranges(allowed_ranges), field.resource(unless_created(resource)),
              field.not_before(unless_created(not_before)), field.account(account),
              field.allowed_origins(allowed_origins), field.trust(trust), field.plan(plan),
              field.billing_anchor(billing_anchor), field.customer_since(customer_since),
              field.closed_at(closed_at), field.quota_override(quota_override),
              field.next_plan(next_plan), field.next_plan_at(next_plan_at),
              field.named_limits(named_limits), field.overage_caps(overage_caps));
}

bool map(auto io, schema::Settings field, Of<StatedSettings> auto& settings) {
    const auto keep = [](auto& member) -> decltype(auto) { return member; };
    return map_settings(io, field, settings, keep);
}

template <class Settings>
bool map(auto io, schema::Settings field, AtCreation<Settings> created) {
    const auto omit = [](auto&) -> const Absent& { return absent; };
    return map_settings(io, field, created.settings, omit);
}

bool map(auto io, schema::Moment field, Of<Timestamp> auto& time) {
    return io(field.at(time));
}

bool map(auto io, schema::KeyRef field, Of<KeyId> auto& key) {
    return io(field.key(key.uuid));
}

bool map(auto io, schema::RateLimit field, Of<RateLimit> auto& rate) {
    auto& [limit, window] = rate;
    return io(field.limit(limit), field.window(window));
}

bool map(auto io, schema::QuotaLimit field, Of<QuotaLimit> auto& quota) {
    auto& [limit, window, lease, unit, time_zone, anchor, overdraft, overage] = quota;
    return io(field.limit(limit), field.window(window), field.lease(lease), field.unit(unit),
              field.time_zone(time_zone), field.anchor(anchor), field.overdraft(overdraft),
              field.overage(overage)) &&
           overage <= unlimited_overage && window != Duration::zero() &&
           quota.is_calendar() == !time_zone.empty() && !(quota.is_calendar() && window) &&
           is_anchor(unit, anchor) && overdraft <= (lease ? 0 : overdraft_max);
}

bool map(auto io, schema::QuotaOverride field, Of<QuotaOverride> auto& own) {
    auto& [parts, values] = own;
    auto& [limit, window, lease, unit, time_zone, anchor, overdraft, overage] = values;
    return io(field.parts(parts), field.limit(limit), field.window(window), field.lease(lease),
              field.unit(unit), field.time_zone(time_zone), field.anchor(anchor),
              field.overdraft(overdraft), field.overage(overage)) &&
           overage <= (own.has(QuotaPart::overage) ? unlimited_overage : 0) &&
           parts <= all_quota_parts && window != Duration::zero() &&
           own.has(QuotaPart::time_zone) == !time_zone.empty() &&
           !(values.is_calendar() && window) && is_anchor(unit, anchor) &&
           overdraft <= (lease ? 0 : overdraft_max);
}

// The other members of NamedLimit are never stored.
bool map_limit(auto io, schema::NamedLimit field, auto& parts, auto& named) {
    auto& [limit, window, lease, unit, time_zone, anchor, overdraft, overage] = named.allowance;
    return io(field.parts(parts), field.kind(named.kind), field.per_key(named.is_per_key),
              field.unit(unit), field.anchor(anchor), field.limit(limit), field.window(window),
              field.overdraft(overdraft), field.overage(named.overage), field.name(named.name),
              field.meter(named.meter), field.time_zone(time_zone), field.except(named.except)) &&
           !named.name.empty() && derive(lease, false) && derive(overage, 0) &&
           window != Duration::zero() && !(named.allowance.is_calendar() && window) &&
           is_anchor(unit, anchor);
}

bool map(auto io, schema::NamedLimit field, Of<NamedLimit> auto& limit) {
    std::uint16_t parts = 0;
    return map_limit(io, field, parts, limit) && parts == 0;
}

bool map(auto io, schema::NamedLimit field, Of<OwnLimit> auto& own) {
    auto& [parts, values] = own;
    return map_limit(io, field, parts, values) && parts <= all_limit_parts;
}

bool map(auto io, schema::MeterAmount field, Of<MeterAmount> auto& amount) {
    auto& [meter, units] = amount;
    return io(field.units(units), field.meter(meter)) && !meter.empty();
}

bool map(auto io, schema::AddressRange field, Of<AddressRange> auto& range) {
    auto& [base, prefix_bits] = range;
    return io(field.base(base.bytes), field.prefix_bits(prefix_bits)) && prefix_bits <= 128;
}

bool map(auto io, schema::Resource field, Of<Resource> auto& resource) {
    auto& [kind, id] = resource;
    return io(field.kind(kind), field.id(id));
}

// A key's events. map_stream() handles their member `key`.

bool map(auto io, schema::KeyCreated field, Of<KeyCreated> auto& fact) {
    auto& [key, environment, settings, scopes, origin, digest, hint, old_hash, past] = fact;
    const AtCreation<std::remove_reference_t<decltype((fact.settings))>> created{settings};
    return io(field.origin(origin), field.settings(created), field.environment(environment),
              field.digest(digest), field.hint(hint), field.scopes(scopes),
              field.resource(settings.resource), field.not_before(settings.not_before),
              field.old_hash(old_hash), field.past(past));
}

bool map(auto io, schema::KeyPast field, Of<KeyPast> auto& past) {
    auto& [created_at, last_used_at, was_never_used, hint] = past;
    return io(field.never_used(was_never_used), field.created_at(created_at),
              field.last_used_at(last_used_at), field.hint(hint));
}

bool map(auto io, schema::KeyScoped field, Of<KeyScoped> auto& fact) {
    auto& [key, before, after] = fact;
    return io(field.before(before), field.after(after));
}

bool map(auto io, schema::KeyChanged field, Of<KeyChanged> auto& fact) {
    auto& [key, changed, before, after, window, plan_quota_before, plan_quota_after, of_account,
           effective_at, resting_debt] = fact;
    return io(field.changed(changed), field.before(before), field.after(after),
              field.window(window), field.plan_quota_before(plan_quota_before),
              field.plan_quota_after(plan_quota_after), field.of_account(of_account),
              field.effective_at(effective_at), field.resting_debt(resting_debt)) &&
           changed <= all_settings;
}

bool map(auto io, schema::KeyRotated field, Of<KeyRotated> auto& fact) {
    auto& [key, version, digest, hint, older_valid_until] = fact;
    return io(field.version(version), field.older_valid_until(older_valid_until),
              field.digest(digest), field.hint(hint));
}

bool map(auto io, schema::KeyRehashed field, Of<KeyRehashed> auto& fact) {
    auto& [key, digest, proof] = fact;
    return io(field.digest(digest), field.proof(proof));
}

bool map(auto io, schema::KeySuspended field, Of<KeySuspended> auto& fact) {
    auto& [key, of_account, unused] = fact;
    return io(field.of_account(of_account), field.unused(unused));
}

bool map(auto io, schema::KeyResumed, Of<KeyResumed> auto& fact) {
    [[maybe_unused]] auto& [key] = fact;
    return io();
}

bool map(auto io, schema::KeyRevoked, Of<KeyRevoked> auto& fact) {
    [[maybe_unused]] auto& [key] = fact;
    return io();
}

bool map(auto io, schema::KeyCredited field, Of<KeyCredited> auto& fact) {
    auto& [key, units, withdrawn, spent, meter] = fact;
    return io(field.units(units), field.withdrawn(withdrawn), field.spent(spent),
              field.meter(meter));
}

// Plans.

bool map(auto io, schema::PlanSet field, Of<PlanSet> auto& fact) {
    auto& [slug, revision, action, before, after, ends, recounts_overrides] = fact;
    return io(field.revision(revision), field.action(action), field.slug(slug),
              field.before(before), field.after(after), field.ends(ends),
              field.recounts_overrides(recounts_overrides));
}

bool map(auto io, schema::PlanTerms field, Of<PlanTerms> auto& terms) {
    auto& [name, rate_limit, quota, key_rate_limit, named_limits, scopes] = terms;
    return io(field.name(name), field.rate_limit(rate_limit), field.quota(quota),
              field.key_rate_limit(key_rate_limit), field.named_limits(named_limits),
              field.scopes(scopes));
}

bool map(auto io, schema::PlanScopes field, Of<std::vector<std::string>> auto& scopes) {
    return io(field.scopes(scopes));
}

bool map(auto io, schema::AnchoredEnd field, Of<AnchoredEnd> auto& end) {
    auto& [anchor, window] = end;
    return io(field.anchor(anchor), field.window(window));
}

// Workspaces.

bool map(auto io, schema::WorkspaceCreated field, Of<WorkspaceCreated> auto& fact) {
    auto& [document] = fact;
    return io(field.document(document));
}

bool map(auto io, schema::WorkspaceChanged field, Of<WorkspaceChanged> auto& fact) {
    auto& [before, after] = fact;
    return io(field.before(before), field.after(after));
}

bool map(auto io, schema::WorkspaceDocument field, Of<WorkspaceDocument> auto& document) {
    auto& [slug, name, prefix, environments, scopes, empty_scopes, on_stale, locale, errors, portal,
           max_key_lifetime, max_token_lifetime, suspend_unused_after, stale_for, default_plan,
           require_customer, resource_scopes, token_from, meters] = document;
    unsigned required = require_customer ? unsigned{*require_customer} : 2U;
    return io(field.locale(locale), field.empty_scopes(empty_scopes), field.on_stale(on_stale),
              field.slug(slug), field.name(name), field.prefix(prefix),
              field.environments(environments), field.scopes(scopes), field.errors(errors),
              field.portal(portal), field.max_key_lifetime(max_key_lifetime),
              field.max_token_lifetime(max_token_lifetime),
              field.suspend_unused_after(suspend_unused_after), field.stale_for(stale_for),
              field.resource_scopes(resource_scopes), field.default_plan(default_plan),
              field.require_customer(required), field.token_from(token_from),
              field.meters(meters)) &&
           required <= 2 &&
           derive(require_customer, required == 2 ? std::nullopt : std::optional(required == 1));
}

bool map(auto io, schema::Meter field, Of<Meter> auto& meter) {
    auto& [name, scopes] = meter;
    return io(field.name(name), field.scopes(scopes)) && !name.empty();
}

bool map(auto io, schema::TokenPlace field, Of<TokenPlace> auto& place) {
    auto& [header, scheme, query] = place;
    return io(field.header(header), field.scheme(scheme), field.query(query));
}

bool map(auto io, schema::ResourceScopes field, Of<ResourceScopes> auto& limit) {
    auto& [kind, scopes] = limit;
    return io(field.kind(kind), field.scopes(scopes));
}

bool map(auto io, schema::Environment field, Of<Environment> auto& environment) {
    auto& [name, tag, rate_limit, is_free] = environment;
    return io(field.name(name), field.tag(tag), field.rate_limit(rate_limit),
              field.is_free(is_free));
}

bool map(auto io, schema::ScopeEntry field, Of<ScopeEntry> auto& scope) {
    auto& [name, description] = scope;
    return io(field.name(name), field.description(description));
}

bool map(auto io, schema::ErrorDialect field, Of<ErrorDialect> auto& errors) {
    auto& [content_type, body, messages, names] = errors;
    return io(field.content_type(content_type), field.body(body), field.messages(messages),
              field.names(names));
}

bool map(auto io, schema::Portal field, Of<PortalSettings> auto& portal) {
    auto& [origins, texts, brand, max_grace, statements] = portal;
    unsigned shown = statements ? 1U + *statements : 0;
    return io(field.origins(origins), field.texts(texts), field.brand(brand),
              field.max_grace(max_grace), field.statements(shown)) &&
           shown <= 2 && derive(statements, shown == 0 ? std::nullopt : std::optional(shown == 2));
}

bool map(auto io, schema::NamedText field, Of<std::pair<std::string, std::string>> auto& named) {
    auto& [name, text] = named;
    return io(field.name(name), field.text(text));
}

// Checks and quota leases.

bool map(auto io, schema::KeysUsed field, Of<KeysUsed> auto& fact) {
    auto& [flush, rows] = fact;
    auto& [node, boot, number] = flush;
    return io(field.node(node), field.boot(boot), field.number(number), field.rows(rows));
}

bool map(auto io, schema::UseRow field, Of<UseRow> auto& row) {
    auto& [key, secret_version, outcome, scope, resource, address, count, spent, cost, first, last,
           total, prev_seq, window, balance, refunded, recredited, overdrawn, charged, beyond_limit,
           excess, unrestored, billed, derived, used_at, credits_spent, debt_refunded, meters] =
        row;
    auto& [remaining, credits] = balance;
    // Packed rows have only numbers and texts, so this is no struct of its own.
    bool is_billed = billed.has_value();
    BilledUse bill =
        billed.value_or(BilledUse{.from_credits = credits_spent, .overage = debt_refunded});
    auto& [environment, checks, units, refund, late_refund, has_split, from_credits, overage,
           refunded_to] = bill;
    return io(field.key(key.uuid), field.secret_version(secret_version), field.count(count),
              field.first(first), field.last(last), field.total(total), field.prev_seq(prev_seq),
              field.outcome(outcome), field.spent(spent), field.cost(cost), field.scope(scope),
              field.resource(resource), field.address(address), field.window(window),
              field.remaining(remaining), field.credits(credits), field.refunded(refunded),
              field.recredited(recredited), field.overdrawn(overdrawn), field.charged(charged),
              field.beyond_limit(beyond_limit), field.excess(excess), field.unrestored(unrestored),
              field.billed(is_billed), field.billed_checks(checks), field.billed_units(units),
              field.billed_refund(refund), field.billed_late_refund(late_refund),
              field.environment(environment), field.derived(derived), field.has_split(has_split),
              field.from_credits(from_credits), field.overage(overage), field.used_at(used_at),
              field.refunded_to(refunded_to), field.meters(meters)) &&
           derive(credits_spent, is_billed ? 0 : std::exchange(from_credits, 0)) &&
           derive(debt_refunded, is_billed ? 0 : std::exchange(overage, 0)) &&
           (is_billed ? derive(billed, bill) : bill == BilledUse{} && derive(billed, {}));
}

bool map(auto io, schema::UsageGap field, Of<UsageGap> auto& fact) {
    auto& [node, boot, from, until] = fact;
    return io(field.node(node), field.boot(boot), field.from(from), field.until(until));
}

bool map(auto io, schema::QuotaLeased field, Of<QuotaLeased> auto& fact) {
    auto& [of_key, holder, units, until, window, key_revision] = fact;
    auto& [node, boot, number] = holder;
    return io(field.of_key(of_key.uuid), field.node(node), field.boot(boot), field.number(number),
              field.units(units), field.until(until), field.key_revision(key_revision),
              field.window(window));
}

bool map(auto io, schema::QuotaReturned field, Of<QuotaReturned> auto& fact) {
    auto& [of_key, holder, units, spent] = fact;
    auto& [node, boot, number] = holder;
    return io(field.of_key(of_key.uuid), field.node(node), field.boot(boot), field.number(number),
              field.units(units), field.spent(spent));
}

bool map(auto io, schema::QuotaRecounted field, Of<QuotaRecounted> auto& fact) {
    auto& [of_key, window, spent, credits, debt, credits_spent, new_windows] = fact;
    return io(field.of_key(of_key.uuid), field.window(window), field.spent(spent),
              field.credits(credits), field.debt(debt), field.credits_spent(credits_spent),
              field.new_windows(new_windows));
}

// The ledger and its nodes.

bool map(auto io, schema::LedgerStarted field, Of<LedgerStarted> auto& fact) {
    auto& [node, boot, version] = fact;
    return io(field.node(node), field.boot(boot), field.version(version));
}

bool map(auto io, schema::LedgerStopped field, Of<LedgerStopped> auto& fact) {
    auto& [node, boot] = fact;
    return io(field.node(node), field.boot(boot));
}

bool map(auto io, schema::HistoryRead field, Of<HistoryRead> auto& fact) {
    auto& [route, of_key, of_workspace, filter, from, until, events, count, first, last] = fact;
    return io(field.of_key(of_key.uuid), field.from(from), field.until(until), field.events(events),
              field.count(count), field.first(first), field.last(last), field.route(route),
              field.of_workspace(of_workspace), field.filter(filter));
}

bool map(auto io, schema::RequestAnswered field, Of<RequestAnswered> auto& fact) {
    auto& [method, route, of_key, of_workspace, target, status, cause, credential, secret_version,
           count, first, last] = fact;
    return io(field.of_key(of_key.uuid), field.status(status), field.secret_version(secret_version),
              field.count(count), field.first(first), field.last(last), field.method(method),
              field.route(route), field.credential(credential), field.cause(cause),
              field.of_workspace(of_workspace), field.target(target));
}

bool map(auto io, schema::StreamHeadsSealed field, Of<StreamHeadsSealed> auto& fact) {
    auto& [root, keys, at_seq] = fact;
    return io(field.keys(keys), field.at_seq(at_seq), field.root(root));
}

bool map(auto io, schema::LogKeyRotated field, Of<LogKeyRotated> auto& fact) {
    auto& [before, after] = fact;
    return io(field.before(before), field.after(after));
}

bool map(auto io, schema::TokenKeySet field, Of<TokenKeySet> auto& fact) {
    auto& [public_key] = fact;
    return io(field.public_key(public_key));
}

bool map(auto io, schema::TablesDigest field, Of<TablesDigest> auto& fact) {
    auto& [at_seq, digest] = fact;
    return io(field.at_seq(at_seq), field.digest(digest));
}

bool map(auto io, schema::NodeAdded field, Of<NodeAdded> auto& fact) {
    auto& [node, peer, api, edge, cosigner] = fact;
    return io(field.node(node), field.edge(edge), field.peer(peer), field.api(api),
              field.cosigner(cosigner));
}

bool map(auto io, schema::NodeRemoved field, Of<NodeRemoved> auto& fact) {
    auto& [node] = fact;
    return io(field.node(node));
}

// Retention and erasure.

bool map(auto io, schema::RetentionSet field, Of<RetentionSet> auto& fact) {
    auto& [uses, reads, needs_archive] = fact;
    return io(field.uses(uses), field.reads(reads), field.needs_archive(needs_archive));
}

bool map(auto io, schema::UsageSummarized field, Of<UsageSummarized> auto& fact) {
    auto& [first, next, rows, runs] = fact;
    return io(field.first(first), field.next(next), field.rows(rows), field.runs(runs));
}

bool map(auto io, schema::StatedUse field, Of<StatedUse> auto& row) {
    auto& [key, use, leases, secrets, days, paid] = row;
    auto& [total, last_used_at, last_seq, quota_spent, quota_window, credits, beyond_limit, ended,
           meters] = use;
    auto& [ended_window, ended_spent] = ended;
    return io(field.key(key.uuid), field.total(total), field.last_seq(last_seq),
              field.quota_spent(quota_spent), field.quota_window(quota_window),
              field.last_used_at(last_used_at), field.leases(leases), field.secrets(secrets),
              field.days(days), field.credits(credits), field.beyond_limit(beyond_limit),
              field.ended_window(ended_window), field.ended_spent(ended_spent), field.paid(paid),
              field.meters(meters));
}

bool map(auto io, schema::PaidDay field, Of<PaidDay> auto& paid) {
    auto& [day, units] = paid;
    auto& [environment, used_at, is_opening, from_plan, from_credits, overage] = units;
    auto days = static_cast<std::uint32_t>(day.time_since_epoch() / std::chrono::days(1));
    return io(field.day(days), field.is_opening(is_opening), field.from_plan(from_plan),
              field.from_credits(from_credits), field.overage(overage), field.used_at(used_at),
              field.environment(environment)) &&
           derive(day, Timestamp(std::chrono::days(days)));
}

bool map(auto io, schema::StatedLease field, Of<QuotaLease> auto& lease) {
    auto& [holder, units, window, key_revision, lasts] = lease;
    auto& [node, boot, number] = holder;
    return io(field.node(node), field.boot(boot), field.number(number), field.units(units),
              field.key_revision(key_revision), field.lasts(lasts), field.window(window));
}

bool map(auto io, schema::StatedSecret field, Of<StatedSecret> auto& secret) {
    auto& [version, time, seq] = secret;
    return io(field.version(version), field.time(time), field.seq(seq));
}

bool map(auto io, schema::DayOfUse field, Of<DayOfUse> auto& use) {
    auto& [day, outcome, count, cost, refunded, excess] = use;
    auto days = static_cast<std::uint32_t>(day.time_since_epoch() / std::chrono::days(1));
    return io(field.day(days), field.outcome(outcome), field.count(count), field.cost(cost),
              field.refunded(refunded), field.excess(excess)) &&
           derive(day, Timestamp(std::chrono::days(days)));
}

bool map(auto io, schema::StatedRun field, Of<StatedRun> auto& run) {
    auto& [node, boot, last_flush, last_counted] = run;
    return io(field.node(node), field.boot(boot), field.last_flush(last_flush),
              field.last_counted(last_counted));
}

bool map(auto io, schema::DetailsRemoved field, Of<DetailsRemoved> auto& fact) {
    auto& [details, until, before] = fact;
    return io(field.details(details), field.until(until), field.before(before));
}

bool map(auto io, schema::EventsArchived field, Of<EventsArchived> auto& fact) {
    auto& [until, label] = fact;
    return io(field.until(until), field.label(label));
}

bool map(auto io, schema::ValuesErased field, Of<ValuesErased> auto& fact) {
    auto& [keys, values] = fact;
    return io(field.keys(keys), field.values(values));
}

bool map(auto io, schema::ErasedValue field, Of<ErasedValue> auto& erased) {
    auto& [seq, time, ordinal, row] = erased;
    return io(field.seq(seq), field.time(time), field.ordinal(ordinal), field.row(row)) &&
           ordinal != 0;
}

bool map(auto io, schema::ErasedKey field, Of<ErasedKey> auto& erased) {
    auto& [key, from, until, lost] = erased;
    return io(field.key(key.uuid), field.from(from), field.until(until), field.lost(lost)) &&
           lost <= all_settings;
}

bool map(auto io, schema::ErasureFinished field, Of<ErasureFinished> auto& fact) {
    auto& [node, until] = fact;
    return io(field.node(node), field.until(until));
}

// The setup.

bool map(auto io, schema::FormatRaised field, Of<FormatRaised> auto& fact) {
    auto& [later_format] = fact;
    return io(field.later_format(later_format)) &&
           (later_format == 0 || later_format > audit_trail_format) &&
           later_format <= ledger_format_newest;
}

bool map(auto io, schema::SettingsStated field, Of<SettingsStated> auto& fact) {
    auto& [node, boot, settings] = fact;
    return io(field.node(node), field.boot(boot), field.settings(settings));
}

bool map(auto io, schema::NodeSetting field, Of<NodeSetting> auto& setting) {
    auto& [name, value] = setting;
    return io(field.name(name), field.value(value)) && !name.empty();
}

// Webhooks.

bool map(auto io, schema::OlderWebhookSecret field, Of<OlderWebhookSecret> auto& secret) {
    auto& [log_key, secret_id, valid_until] = secret;
    return io(field.log_key(log_key), field.secret_id(secret_id), field.valid_until(valid_until));
}

bool map(auto io, schema::WebhookSet field, Of<WebhookSet> auto& fact) {
    auto& [webhook, of_workspace, url, types, log_key, after, secret_id, older_secret, has_headers,
           name] = fact;
    return io(field.id(webhook.uuid), field.types(types), field.log_key(log_key), field.url(url),
              field.of_workspace(of_workspace), field.after(after), field.secret_id(secret_id),
              field.older_secret(older_secret), field.has_headers(has_headers), field.name(name)) &&
           types <= all_notice_types;
}

bool map(auto io, schema::NoticeRaised field, Of<NoticeRaised> auto& fact) {
    auto& [type, of_key, subject, limit_name, meter] = fact;
    auto& [moment, level, limit] = subject;
    return io(field.of_key(of_key.uuid), field.type(type), field.moment(moment), field.level(level),
              field.limit(limit), field.limit_name(limit_name), field.meter(meter)) &&
           type >= NoticeType::expiring;
}

template <Of<DeliveriesStated> Fact>
bool map(auto io, schema::DeliveriesStated field, Fact& fact) {
    auto& [webhook, start_seq, cursor, aside, given_up, is_gone] = fact;
    std::vector<std::uint64_t> list = encode_aside_list(fact);
    const bool is_mapped = io(field.id(webhook.uuid), field.start_seq(start_seq),
                              field.cursor(cursor), field.aside(list), field.given_up(given_up));
    if constexpr (!std::is_const_v<Fact>) decode_aside_list(std::move(list), fact);
    return is_mapped;
}

bool map(auto io, schema::EventSeq field, Of<std::uint64_t> auto& seq) {
    std::uint64_t next = seq + 1;
    return io(field.next(next)) && next != 0 && derive(seq, next - 1);
}

// People and workloads.

bool map(auto io, schema::ActorIdentity field, Of<ActingIdentity> auto& identity) {
    auto& [id, kind, name] = identity;
    return io(field.key(id.uuid), field.kind(kind)) && is_identity(kind) && derive(name, {});
}

bool map(auto io, schema::IdentitySet field, Of<IdentitySet> auto& fact) {
    auto& [document] = fact;
    auto& [url, sso, issuers, break_glass] = document;
    return io(field.url(url), field.sso(sso), field.issuers(issuers),
              field.break_glass(break_glass)) &&
           std::ranges::count(break_glass, KeyId{}) == 0;
}

bool map(auto io, schema::SsoSettings field, Of<SsoSettings> auto& sso) {
    auto& [issuer, client_id, label, scopes, subject_claim, require, session_lifetime, roles] = sso;
    return io(field.session_lifetime(session_lifetime), field.issuer(issuer),
              field.client_id(client_id), field.label(label), field.scopes(scopes),
              field.subject_claim(subject_claim), field.require(require), field.roles(roles));
}

bool map(auto io, schema::RoleRule field, Of<RoleRule> auto& rule) {
    auto& [claims, role, scopes, workspace] = rule;
    return io(field.claims(claims), field.role(role), field.scopes(scopes),
              field.workspace(workspace)) &&
           !claims.empty();
}

bool map(auto io, schema::ClaimRule field, Of<ClaimRule> auto& rule) {
    auto& [name, value, is_literal] = rule;
    return io(field.is_literal(is_literal), field.name(name), field.value(value)) && !name.empty();
}

bool map(auto io, schema::TrustedIssuer field, Of<TrustedIssuer> auto& trusted) {
    auto& [issuer, jwks] = trusted;
    return io(field.issuer(issuer), field.jwks(jwks)) && !issuer.empty();
}

bool map(auto io, schema::WorkloadTrust field, Of<WorkloadTrust> auto& trust) {
    auto& [issuer, audience, claims, session_lifetime] = trust;
    return io(field.session_lifetime(session_lifetime), field.issuer(issuer),
              field.audience(audience), field.claims(claims));
}

// Access reviews.

bool map(auto io, schema::ReviewOpened field, Of<ReviewOpened> auto& fact) {
    auto& [review, name, environment, scope, due_at, as_of, count, root] = fact;
    return io(field.id(review.uuid), field.due_at(due_at), field.as_of(as_of), field.count(count),
              field.name(name), field.environment(environment), field.scope(scope),
              field.root(root));
}

bool map(auto io, schema::ReviewListed field, Of<ReviewListed> auto& fact) {
    auto& [review, first, items] = fact;
    return io(field.id(review.uuid), field.first(first), field.items(items));
}

bool map(auto io, schema::KeyRevision field, Of<KeyRevision> auto& item) {
    auto& [id, revision] = item;
    return io(field.key(id.uuid), field.revision(revision)) && revision != 0;
}

bool map(auto io, schema::ReviewDecided field, Of<ReviewDecided> auto& fact) {
    auto& [review, number, items, effective] = fact;
    return io(field.id(review.uuid), field.number(number), field.items(items),
              field.effective(effective));
}

bool map(auto io, schema::EffectiveAccess field, Of<EffectiveAccess> auto& access) {
    auto& [grants] = access;
    return io(field.grants(grants));
}

bool map(auto io, schema::ReviewedGrant field, Of<ReviewedGrant> auto& grant) {
    auto& [scopes, workspace, unknown] = grant;
    return io(field.scopes(scopes), field.workspace(workspace), field.unknown(unknown)) &&
           !scopes.empty();
}

bool map(auto io, schema::KeyDecision field, Of<KeyDecision> auto& item) {
    auto& [id, revision, revokes] = item;
    return io(field.key(id.uuid), field.revision(revision), field.revokes(revokes)) &&
           revision != 0;
}

bool map(auto io, schema::ReviewClosed field, Of<ReviewClosed> auto& fact) {
    auto& [review, is_signed, decisions, counts, rules] = fact;
    auto& [pending, kept, revoked, already_revoked] = counts;
    return io(field.id(review.uuid), field.is_signed(is_signed), field.decisions(decisions),
              field.pending(pending), field.kept(kept), field.revoked(revoked),
              field.already_revoked(already_revoked), field.rules(rules));
}

bool map(auto io, schema::RuleEvent field, Of<RuleEvent> auto& rule) {
    auto& [seq] = rule;
    return io(field.seq(seq)) && seq != 0;
}

// Statements.

bool map(auto io, schema::StatementsPosted field, Of<StatementsPosted> auto& fact) {
    auto& [as_of, saved_until, statements, books] = fact;
    return io(field.as_of(as_of), field.saved_until(saved_until), field.statements(statements),
              field.books(books));
}

bool map(auto io, schema::FinalStatement field, Of<FinalStatement> auto& one) {
    auto& [customer, previous_as_of, statement] = one;
    return io(field.customer(customer.uuid), field.previous_as_of(previous_as_of),
              field.statement(statement));
}

bool map(auto io, schema::CustomerBook field, Of<CustomerBook> auto& book) {
    auto& [customer, final_until, final_as_of, terms, open] = book;
    auto& [unit, anchor, is_closed, stated, has_split, is_suspended, expires_at] = terms;
    return io(field.customer(customer.uuid), field.final_until(final_until),
              field.final_as_of(final_as_of), field.unit(unit), field.anchor(anchor),
              field.is_closed(is_closed), field.terms(stated), field.open(open),
              field.has_split(has_split), field.is_suspended(is_suspended),
              field.expires_at(expires_at)) &&
           unit != CalendarUnit::none;
}

bool map(auto io, schema::Statement field, Of<Statement> auto& statement) {
    auto& [from, until, is_extra, terms, sums, plan_since, earlier_plans, status] = statement;
    auto& [allowed, credits, refunded, excess, lines, meter_lines] = sums;
    return io(field.from(from), field.until(until), field.allowed(allowed), field.credits(credits),
              field.refunded(refunded), field.excess(excess), field.is_extra(is_extra),
              field.terms(terms), field.lines(lines), field.plan_since(plan_since),
              field.earlier_plans(earlier_plans), field.status(status), field.meters(meter_lines));
}

bool map(auto io, schema::PlanSpan field, Of<PlanSpan> auto& span) {
    auto& [plan, from, until, included, units] = span;
    auto& [cost, from_credits, overage] = units;
    return io(field.from(from), field.until(until), field.included(included), field.cost(cost),
              field.from_credits(from_credits), field.overage(overage), field.plan(plan));
}

bool map(auto io, schema::StatementTerms field, Of<StatementTerms> auto& terms) {
    auto& [plan, time_zone, included] = terms;
    return io(field.included(included), field.plan(plan), field.time_zone(time_zone));
}

bool map(auto io, schema::StatementLine field, Of<StatementLine> auto& line) {
    auto& [environment, cost, adjustments, plan, cost_credits, cost_overage, adjusted_credits,
           adjusted_overage, cost_moved, adjusted_moved] = line;
    return io(field.cost(cost), field.adjustments(adjustments), field.environment(environment),
              field.plan(plan), field.cost_credits(cost_credits), field.cost_overage(cost_overage),
              field.adjusted_credits(adjusted_credits), field.adjusted_overage(adjusted_overage),
              field.cost_moved(cost_moved), field.adjusted_moved(adjusted_moved));
}

// Light edges.

bool map(auto io, schema::EdgeGroupSet field, Of<EdgeGroupSet> auto& fact) {
    auto& [group, name, workspaces, disclose, token, older_token] = fact;
    return io(field.id(group.uuid), field.disclose(disclose), field.name(name),
              field.workspaces(workspaces), field.token(token), field.older_token(older_token));
}

bool map(auto io, schema::OlderEdgeToken field, Of<OlderEdgeToken> auto& token) {
    auto& [digest, valid_until] = token;
    return io(field.valid_until(valid_until), field.digest(digest));
}

bool map(auto io, schema::EdgeStarted field, Of<EdgeStarted> auto& fact) {
    auto& [edge, boot, group, public_key, name, version] = fact;
    return io(field.edge(edge), field.boot(boot), field.group(group.uuid),
              field.public_key(public_key), field.name(name), field.version(version));
}

bool map(auto io, schema::EdgeStopped field, Of<EdgeStopped> auto& fact) {
    auto& [edge, boot, clean] = fact;
    return io(field.edge(edge), field.boot(boot), field.clean(clean));
}

bool map(auto io, schema::UsageReported field, Of<UsageReported> auto& fact) {
    auto& [reports] = fact;
    return io(field.reports(reports));
}

bool map(auto io, schema::ReportHeader field, Of<ReportHeader> auto& report) {
    auto& [edge, boot, number, from, until, checks, rows, signature] = report;
    auto halves = std::bit_cast<std::array<Digest, 2>>(signature);
    return io(field.edge(edge), field.boot(boot), field.number(number), field.from(from),
              field.until(until), field.checks(checks), field.rows(rows),
              field.signature_r(halves[0]), field.signature_s(halves[1])) &&
           derive(signature, std::bit_cast<EdgeSignature>(halves)) && edge != 0;
}

bool map(auto io, schema::FeedSealed field, Of<FeedSealed> auto& fact) {
    auto& [at_seq, heads] = fact;
    return io(field.at_seq(at_seq), field.heads(heads));
}

bool map(auto io, schema::SealedFeed field, Of<SealedFeed> auto& feed) {
    auto& [group, head] = feed;
    auto& [seq, hash] = head;
    return io(field.group(group.uuid), field.seq(seq), field.hash(hash)) && seq != 0;
}

}}}  // namespace keyledger::ledger::wire

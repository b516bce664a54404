#include "tests/support/random_event.hpp"

#include "ledger/values/ledger_format.hpp"
#include "tests/support/randomness.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>

namespace keyledger {

namespace {

class Draw {
public:
    explicit Draw(std::mt19937_64& engine) : engine_(engine) {}

    bool coin() { return draw<int>(engine_, 0, 1) == 1; }

    // Often one of the ends, where widths and signs show.
    template <class Integer>
    Integer number() {
        switch (draw<int>(engine_, 0, 3)) {
            case 0:
                return 0;
            case 1:
                return std::numeric_limits<Integer>::max();
            case 2:
                return draw<Integer>(engine_, 0, 100);
            default:
                return draw<Integer>(engine_, std::numeric_limits<Integer>::min(),
                                     std::numeric_limits<Integer>::max());
        }
    }

    std::uint64_t u64() { return number<std::uint64_t>(); }
    std::int64_t i64() { return number<std::int64_t>(); }
    std::uint64_t seq() { return u64() / 2; }

    template <class Enum>
    Enum one_of(Enum last) {
        return static_cast<Enum>(draw<int>(engine_, 0, static_cast<int>(last)));
    }

    std::string text() {
        return coin() ? "" : draw_bytes(engine_, draw<std::size_t>(engine_, 1, 20));
    }

    template <std::size_t Size>
    std::array<std::uint8_t, Size> bytes() {
        std::array<std::uint8_t, Size> drawn{};
        if (coin()) SeededRandom(engine_()).fill(drawn);
        return drawn;
    }

    Timestamp time() { return Timestamp(Duration(i64())); }
    Duration window() { return Duration(draw<std::int64_t>(engine_, 1, 1'000'000'000)); }
    KeyId key() { return {bytes<16>()}; }

    template <class Make>
    auto maybe(Make make) -> std::optional<decltype(make())> {
        return coin() ? std::nullopt : std::optional(make());
    }

    template <class Make>
    auto several(Make make) -> std::vector<decltype(make())> {
        std::vector<decltype(make())> drawn;
        const std::size_t count = coin() ? 0 : draw<std::size_t>(engine_, 1, 4);
        for (std::size_t i = 0; i < count; ++i) drawn.push_back(make());
        return drawn;
    }

    std::vector<std::string> texts() {
        return several([&] { return text(); });
    }

    RateLimit rate_limit() { return {.limit = number<std::uint32_t>(), .window = window()}; }

    QuotaLimit quota() {
        QuotaLimit drawn{u64(), maybe([&] { return window(); }), coin()};
        if (!drawn.window) drawn.unit = one_of(CalendarUnit::year);
        if (drawn.is_calendar()) drawn.time_zone = "Z" + text();
        drawn.anchor =
            anchor_on(drawn.unit, std::chrono::sys_days(std::chrono::days(u64() % 1461)));
        if (!drawn.lease && coin()) drawn.overdraft = u64() % (overdraft_max + 1);
        if (coin()) drawn.overage = u64() % (unlimited_overage + 1);
        return drawn;
    }

    NamedLimit named_limit() {
        NamedLimit drawn{"n" + text(), one_of(LimitKind::quota), text(), quota(), coin(), texts()};
        drawn.allowance.lease = false;
        drawn.allowance.overage = 0;
        drawn.overage = u64();
        return drawn;
    }

    std::vector<MeterBalance> balances() {
        const auto count = [&] {
            return MeterCount{u64(), i64(), u64(), u64(), u64(), i64(), u64(), coin(), coin()};
        };
        std::string meter;
        return several([&] {
            MeterBalance drawn{meter += 'm', u64() | 1};
            std::ranges::move(several(count), std::back_inserter(drawn.counts));
            return drawn;
        });
    }

    ClaimRule claim_rule() {
        return coin() ? ClaimRule{"c" + text(), text(), false} : ClaimRule{"c", "true", true};
    }

    StatedSettings settings() {
        StatedSettings drawn;
        drawn.name = text();
        drawn.owner = text();
        drawn.metadata = text();
        drawn.expires_at = maybe([&] { return time(); });
        drawn.rate_limit = maybe([&] { return rate_limit(); });
        drawn.quota = maybe([&] { return quota(); });
        if (drawn.quota) drawn.quota->overage = 0;  // only plans and overrides have it
        drawn.account = maybe([&] { return key(); });
        drawn.allowed_origins = texts();
        drawn.plan = text();
        drawn.quota_override = maybe([&] { return override_of(quota()); });
        drawn.customer_since = maybe([&] { return time(); });
        drawn.closed_at = maybe([&] { return time(); });
        drawn.next_plan = text();
        drawn.next_plan_at = maybe([&] { return time(); });
        drawn.named_limits = several([&] {
            return OwnLimit{draw<std::uint16_t>(engine_, 0, all_limit_parts), named_limit()};
        });
        drawn.overage_caps = several([&] { return MeterAmount{"m" + text(), u64()}; });
        drawn.allowed_ranges = several([&] {
            return AddressRange{.base = {bytes<16>()},
                                .prefix_bits = draw<std::uint8_t>(engine_, 0, 128)};
        });
        return drawn;
    }

    WorkspaceDocument document() {
        WorkspaceDocument drawn;
        drawn.slug = text();
        drawn.name = text();
        drawn.prefix = text();
        drawn.environments = several([&] {
            return Environment{text(), text(), maybe([&] { return rate_limit(); }), coin()};
        });
        drawn.scopes = several([&] { return ScopeEntry{.name = text(), .description = text()}; });
        drawn.empty_scopes = one_of(EmptyScopes::all);
        drawn.resource_scopes = several([&] {
            return ResourceScopes{.kind = text(), .scopes = several([&] { return text(); })};
        });
        drawn.token_from = several(
            [&] { return TokenPlace{.header = text(), .scheme = text(), .query = text()}; });
        drawn.meters = several([&] { return Meter{"m" + text(), texts()}; });
        if (coin()) drawn.portal.emplace().statements = maybe([&] { return coin(); });
        drawn.on_stale = one_of(OnStale::serve);
        drawn.locale = one_of(Locale::es);
        drawn.max_key_lifetime = maybe([&] { return window(); });
        drawn.max_token_lifetime = maybe([&] { return window(); });
        drawn.default_plan = text();
        drawn.require_customer = maybe([&] { return number<std::uint32_t>() % 2 == 1; });
        drawn.stale_for = maybe([&] { return window(); });
        drawn.suspend_unused_after = maybe([&] { return window(); });
        drawn.errors = maybe([&] {
            return ErrorDialect{.content_type = text(),
                                .body = text(),
                                .messages = several([&] { return std::pair(text(), text()); }),
                                .names = several([&] { return std::pair(text(), text()); })};
        });
        return drawn;
    }

    UseRow row() {
        UseRow drawn;
        drawn.derived = u64() % 4 == 1;
        drawn.key = key();
        drawn.secret_version = number<std::uint32_t>();
        drawn.outcome = one_of(last_outcome);
        drawn.scope = text();
        drawn.resource = text();
        drawn.address = text();
        drawn.count = number<std::uint32_t>();
        drawn.spent = number<std::uint32_t>();
        drawn.cost = u64();
        drawn.first = time();
        drawn.last = time();
        drawn.total = u64();
        drawn.prev_seq = u64();
        if (coin()) drawn.window = i64();
        if (coin()) drawn.balance = {.remaining = i64(), .credits = i64()};
        if (coin()) drawn.refunded = static_cast<std::uint32_t>(u64());
        if (coin()) drawn.recredited = static_cast<std::uint32_t>(u64());
        drawn.overdrawn = coin();
        drawn.charged = drawn.overdrawn && coin();
        if (drawn.charged) drawn.beyond_limit = u64();
        if (drawn.overdrawn && coin()) drawn.excess = u64();
        if (coin()) drawn.unrestored = number<std::uint32_t>();
        if (coin()) drawn.billed = {drawn.scope, u64(), u64(), drawn.count, drawn.spent};
        if (!drawn.billed && coin()) {
            drawn.credits_spent = i64();
            drawn.debt_refunded = i64();
        }
        if (drawn.billed && coin()) {
            drawn.billed->has_split = true;
            drawn.billed->from_credits = i64();
            drawn.billed->overage = i64();
            drawn.billed->refunded_to = drawn.scope;
            drawn.used_at = time();
        }
        const auto use = [&] { return MeterUse{text(), i64(), u64(), i64(), i64(), time()}; };
        if (coin()) {
            const std::vector<MeterUse> uses = several(use);
            drawn.meters.edit() = {{uses.begin(), uses.end()}, balances(), text(), u64()};
        }
        return drawn;
    }

    void fill(WorkspaceCreated& fact) { fact.document = document(); }
    void fill(WorkspaceChanged& fact) {
        fact.before = document();
        fact.after = document();
    }
    void fill(KeyCreated& fact) {
        fact.key = key();
        fact.environment = text();
        fact.settings = settings();
        fact.scopes = texts();
        fact.settings.resource = maybe([&] { return Resource{.kind = text(), .id = text()}; });
        fact.settings.not_before = maybe([&] { return time(); });
        fact.origin = one_of(Origin::workload);
        if (fact.origin == Origin::workload)
            fact.settings.trust = WorkloadTrust{text(), text(), {claim_rule()}, window()};
        fact.digest = bytes<32>();
        fact.hint = text();
        fact.old_hash = text();
        const auto some_time = [&] { return maybe([&] { return time(); }); };
        fact.past = maybe([&] { return KeyPast{some_time(), some_time(), coin(), text()}; });
    }
    void fill(KeyScoped& fact) { fact = {.key = key(), .before = texts(), .after = texts()}; }
    void fill(KeyChanged& fact) {
        if (coin()) fact.resting_debt = u64();
        fact.key = key();
        fact.changed = draw<std::uint32_t>(engine_, 0, (1U << settings_count) - 1);
        fact.before = settings();
        fact.after = settings();
        fact.of_account = coin();
        fact.effective_at = maybe([&] { return time(); });
        fact.plan_quota_before = maybe([&] { return quota(); });
        fact.plan_quota_after = maybe([&] { return quota(); });
        fact.window = i64();
        for (StatedSettings* said : {&fact.before, &fact.after}) {
            said->resource = maybe([&] { return Resource{.kind = text(), .id = text()}; });
            said->not_before = maybe([&] { return time(); });
        }
    }
    void fill(KeyRotated& fact) {
        fact.key = key();
        fact.version = number<std::uint32_t>();
        fact.digest = bytes<32>();
        fact.hint = text();
        fact.older_valid_until = time();
    }
    void fill(KeySuspended& fact) { fact = {key(), coin(), coin()}; }
    void fill(KeyResumed& fact) { fact.key = key(); }
    void fill(KeyRevoked& fact) { fact.key = key(); }
    void fill(KeyRehashed& fact) { fact = {key(), bytes<32>(), bytes<32>()}; }
    void fill(KeyCredited& fact) { fact = {key(), u64(), u64(), u64(), text()}; }
    void fill(KeysUsed& fact) {
        fact.flush = {.node = u64(), .boot = u64(), .number = u64()};
        fact.rows = several([&] { return row(); });
    }
    void fill(UsageGap& fact) { fact = {u64(), u64(), time(), time()}; }
    void fill(LedgerStarted& fact) { fact = {.node = u64(), .boot = u64(), .version = text()}; }
    void fill(LedgerStopped& fact) { fact = {.node = u64(), .boot = u64()}; }

    void fill(HistoryRead& fact) {
        fact.route = text();
        fact.of_key = key();
        fact.of_workspace = text();
        fact.filter = text();
        fact.from = u64();
        fact.until = u64();
        fact.events = u64();
        fact.count = u64();
        fact.first = time();
        fact.last = time();
    }
    void fill(RequestAnswered& fact) {
        fact = {text(), text(), key(), text(), text(), static_cast<std::uint16_t>(u64()),
                text(), text(), static_cast<std::uint32_t>(u64()), u64(), time(), time()};
    }
    void fill(StreamHeadsSealed& fact) {
        fact.root = bytes<32>();
        fact.keys = u64();
        fact.at_seq = u64();
    }
    void fill(LogKeyRotated& fact) { fact = {.before = text(), .after = text()}; }
    void fill(TablesDigest& fact) { fact = {.at_seq = u64(), .digest = bytes<16>()}; }

    void fill(NodeAdded& fact) {
        fact = {.node = u64(), .peer = text(), .api = text()};
        fact.edge = u64() % 2 == 1;
        fact.cosigner = text();
    }
    void fill(NodeRemoved& fact) { fact.node = u64(); }

    LeaseTag lease_tag() { return {u64(), u64(), u64()}; }

    void fill(QuotaLeased& fact) {
        fact.of_key = key();
        fact.holder = lease_tag();
        fact.units = u64();
        fact.until = time();
        fact.window = i64();
        fact.key_revision = u64();
    }

    void fill(QuotaReturned& fact) { fact = {key(), lease_tag(), u64(), u64()}; }

    void fill(QuotaRecounted& fact) { fact = {key(), i64(), u64(), u64(), u64(), u64(), coin()}; }

    void fill(RetentionSet& fact) {
        fact = {.uses = Duration(i64()), .reads = Duration(i64()), .needs_archive = coin()};
    }

    StatedUse stated_use() {
        StatedUse row;
        row.key = key();
        row.use = {.total = u64(),
                   .last_used_at = maybe([&] { return time(); }),
                   .last_seq = u64() | 1,  // a list of empty structs is never written
                   .quota_spent = u64(),
                   .quota_window = i64(),
                   .credits = i64(),
                   .beyond_limit = u64(),
                   .ended = {i64(), u64()},
                   .meters = MeterBalances(balances())};
        row.leases = several([&] {
            return QuotaLease{.holder = lease_tag(),
                              .units = u64(),
                              .window = i64(),
                              .key_revision = u64(),
                              .lasts = Duration(i64())};
        });
        row.secrets = several([&] { return StatedSecret{number<std::uint32_t>(), time(), u64()}; });
        row.days = several([&] {
            return DayOfUse{.day = Timestamp(std::chrono::days(number<std::uint16_t>())),
                            .outcome = one_of(last_outcome),
                            .count = u64(),
                            .cost = u64(),
                            .excess = u64()};
        });
        row.paid = several([&] {
            return PaidDay{Timestamp(std::chrono::days(number<std::uint16_t>())),
                           {text(), time(), coin(), i64(), i64(), i64()}};
        });
        return row;
    }

    void fill(UsageSummarized& fact) {
        fact.first = u64();
        fact.next = u64();
        fact.rows = several([&] { return stated_use(); });
        fact.runs = several([&] { return StatedRun{u64(), u64(), u64(), time()}; });
    }

    void fill(DetailsRemoved& fact) {
        fact.details = one_of(Details::reads);
        fact.until = u64();
        fact.before = time();
    }

    void fill(EventsArchived& fact) { fact = {.until = u64(), .label = text()}; }

    void fill(ValuesErased& fact) {
        fact.keys = several([&] {
            return ErasedKey{.key = key(),
                             .from = u64(),
                             .until = u64() | 1,  // a list of empty structs is never written
                             .lost = number<std::uint32_t>() % (1U << settings_count)};
        });
        fact.values = several([&] {
            return ErasedValue{.seq = u64(),
                               .time = Timestamp(Duration(number<std::uint32_t>())),
                               .ordinal = 1 + number<std::uint32_t>() % 10,
                               .row = number<std::uint32_t>()};
        });
    }

    void fill(ErasureFinished& fact) { fact = {.node = u64(), .until = u64()}; }

    void fill(WebhookSet& fact) {
        const NoticeTypes types = number<NoticeTypes>() & all_notice_types;
        fact = {{bytes<16>()}, text(), text(), types, number<std::uint32_t>(), {}};
        fact.after = maybe([&] { return seq(); });
        fact.secret_id = u64();
        fact.older_secret =
            maybe([&] { return OlderWebhookSecret{number<std::uint32_t>(), u64(), time()}; });
        fact.has_headers = u64() % 2 == 1;
        fact.name = text();
    }
    void fill(NoticeRaised& fact) {
        const NoticeType type = std::max(one_of(NoticeType::used_after_end), NoticeType::expiring);
        fact = {type, key(), {time(), u64(), u64()}, text(), text()};
    }
    void fill(DeliveriesStated& fact) {
        const auto any_seq = [&] { return seq(); };
        fact = {{bytes<16>()}, u64(), u64(), several(any_seq), several(any_seq)};
        fact.is_gone = fact.cursor % 2 == 1;
    }

    void fill(EdgeGroupSet& fact) {
        fact = {{bytes<16>()}, text(), texts(), number<std::uint32_t>(), bytes<32>()};
        fact.older_token = maybe([&] { return OlderEdgeToken{bytes<32>(), time()}; });
    }
    void fill(FormatRaised& fact) {
        fact.later_format = number<std::uint32_t>() % 2 == 1 ? token_from_format : 0;
    }
    void fill(SettingsStated& fact) {
        fact = {u64(), u64()};
        for (const std::string& value : texts())
            fact.settings.push_back({std::to_string(fact.settings.size()), value});
    }
    void fill(EdgeStarted& fact) {
        fact = {u64(), u64(), {bytes<16>()}, bytes<32>(), text(), text()};
    }
    void fill(EdgeStopped& fact) { fact = {u64(), u64(), coin()}; }
    void fill(UsageReported& fact) {
        fact.reports = several([&]() -> ReportHeader {
            return {1 + seq(), u64(), u64(), time(), time(), u64(), bytes<32>(), bytes<64>()};
        });
    }
    void fill(IdentitySet& fact) {
        const auto role = [&] { return RoleRule{{claim_rule()}, text(), texts(), text()}; };
        fact.document.url = text();
        fact.document.sso = maybe([&] {
            return SsoSettings{text(), text(),         text(),   texts(),
                               text(), {claim_rule()}, window(), several(role)};
        });
        fact.document.issuers =
            several([&] { return TrustedIssuer{"i" + text(), coin() ? "" : "{}"}; });
        fact.document.break_glass = several([&] { return key(); });
        std::erase(fact.document.break_glass, KeyId{});
    }
    void fill(PlanSet& fact) {
        fact.slug = text();
        fact.revision = u64();
        fact.action = one_of(PlanAction::deleted);
        for (PlanTerms* terms : {&fact.before, &fact.after})
            *terms = {text(), maybe([&] { return rate_limit(); }), maybe([&] { return quota(); }),
                      maybe([&] { return rate_limit(); }), several([&] { return named_limit(); }),
                      maybe([&] { return texts(); })};
        fact.recounts_overrides = coin();
        fact.ends = several([&] { return AnchoredEnd{draw<Anchor>(engine_, 0, 1231), i64()}; });
    }
    void fill(StatementsPosted& fact) {
        const auto terms = [&] { return StatementTerms{text(), text(), i64()}; };
        const auto line = [&] {
            StatementLine drawn{text(), i64(), i64(), text(), i64(), i64(), i64(), i64(), i64()};
            drawn.adjusted_moved = i64();
            return drawn;
        };
        const auto moment = [&] { return maybe([&] { return time(); }); };
        const auto span = [&] {
            return PlanSpan{text(), time(), time(), i64(), {i64(), i64(), i64()}};
        };
        const auto meter = [&] {
            return MeterLine{text(), text(), {i64(), i64(), i64()}, {i64(), i64(), i64()}};
        };
        const auto statement = [&] {
            const StatementSums sums{i64(), i64(), i64(), i64(), several(line), several(meter)};
            Statement drawn{time(), time(), coin(), terms(), sums, moment(), several(span)};
            drawn.status = one_of(KeyStatus::pending);
            return drawn;
        };
        fact = {u64(), u64()};
        fact.statements = several([&] { return FinalStatement{{bytes<16>()}, 1, statement()}; });
        fact.books = several([&] {
            BookTerms next{CalendarUnit::year, 317, coin(), terms(), coin(), coin()};
            next.expires_at = moment();
            return CustomerBook{{bytes<16>()}, time(), u64(), next, several(statement)};
        });
    }
    void fill(TokenKeySet& fact) { fact.public_key = bytes<32>(); }
    void fill(FeedSealed& fact) {
        fact.at_seq = u64();
        fact.heads = several([&] { return SealedFeed{{bytes<16>()}, {1 + seq(), bytes<32>()}}; });
    }

    void fill(ReviewOpened& fact) {
        fact = {{bytes<16>()}, text(), text(), text(), time(), u64(), u64(), bytes<32>()};
    }
    void fill(ReviewListed& fact) {
        fact = {{bytes<16>()}, u64()};
        fact.items = several([&] { return KeyRevision{{bytes<16>()}, 1 + seq()}; });
    }
    void fill(ReviewDecided& fact) {
        fact = {{bytes<16>()}, u64()};
        fact.items = several([&] { return KeyDecision{{bytes<16>()}, 1 + seq(), u64() % 2 == 1}; });
        if (u64() % 2 == 0) return;
        fact.effective.emplace().grants = several([] { return ReviewedGrant{{"*"}, "a", "b"}; });
    }
    void fill(ReviewClosed& fact) {
        fact = {{bytes<16>()}, u64() % 2 == 1, u64(), {u64(), u64(), u64(), u64()}};
        fact.rules = several([&] { return RuleEvent{1 + seq()}; });
    }

    void fill(EventRemoved&) {}  // never written
    void fill(Envelope& envelope) {
        envelope.seq = u64();
        envelope.id = bytes<16>();
        envelope.time = time();
        envelope.workspace = text();
        envelope.stream_revision = u64();
        envelope.previous = bytes<32>();
        envelope.actor.kind = one_of(ActorKind::admin_key);
        envelope.actor.id = key();
        envelope.actor.address = text();
        envelope.actor.identity = maybe(
            [&] { return ActingIdentity{key(), coin() ? Origin::person : Origin::workload}; });
        envelope.request_id = text();
        envelope.reason = text();
        envelope.idempotency =
            maybe([&] { return Idempotency{.slot = bytes<32>(), .request = bytes<32>()}; });
        if (envelope.idempotency) {
            envelope.idempotency->checks = several([&] {
                return SharedCheck{bytes<32>(), bytes<32>(), number<std::uint64_t>(),
                                   number<std::uint64_t>()};
            });
        }
        envelope.command_events = number<std::uint32_t>();
    }

private:
    std::mt19937_64& engine_;
};

template <std::size_t Kind = 0>
EventBody empty_body(std::size_t kind) {
    if constexpr (Kind + 1 < stored_kinds)
        if (kind != Kind) return empty_body<Kind + 1>(kind);
    return AnyFact::At<Kind>();
}

}  // namespace

Event random_event(std::mt19937_64& engine, std::size_t kind) {
    Draw drawing(engine);
    Event event;
    drawing.fill(event.envelope);
    event.body = empty_body(kind);
    visit([&](auto& fact) { drawing.fill(fact); }, event.body);
    if (const KeyId* key = key_of(event.body))
        event.envelope.stream = {.kind = StreamKind::key, .key = *key};
    else
        event.envelope.stream.kind = drawing.coin() ? StreamKind::uses : StreamKind::ledger;
    return event;
}

}  // namespace keyledger

#include "tests/support/golden_events.hpp"

namespace keyledger {

namespace {

Timestamp at(const char* time) {
    return *parse_rfc3339(time);
}

Uuid uuid(std::uint8_t last) {
    return {0x01, 0x9a, 0xbc, 0xde, 0xf0, 0x12, 0x73, 0x45,
            0x89, 0x67, 0xab, 0xcd, 0xef, 0x01, 0x23, last};
}

Digest digest(std::uint8_t first) {
    Digest bytes{};
    for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<std::uint8_t>(first + i);
    return bytes;
}

const KeyId key{uuid(0x11)};

// Everything that an envelope can hold.
Event full(EventBody body) {
    Event event;
    Envelope& envelope = event.envelope;
    envelope.seq = 0x0102030405060708;
    envelope.id = uuid(0x22);
    envelope.time = at("2026-11-21T20:53:04.123Z");
    envelope.workspace = "acme";
    envelope.stream_revision = 3;
    envelope.previous = digest(0x40);
    envelope.actor = {.kind = ActorKind::admin_key, .id = {uuid(0x33)}, .address = "192.0.2.7"};
    envelope.request_id = "req-0001";
    envelope.reason = "se pidió así";
    envelope.idempotency = Idempotency{.slot = digest(0x60), .request = digest(0x80)};
    envelope.command_events = 2;
    event.body = std::move(body);
    const KeyId* of = key_of(event.body);
    envelope.stream = {.kind = of ? StreamKind::key : StreamKind::audit, .key = of ? *of : KeyId{}};
    return event;
}

// As little as an envelope can hold.
Event bare(StreamKind stream, EventBody body) {
    Event event;
    event.envelope.stream.kind = stream;
    event.envelope.command_events = 0;
    event.body = std::move(body);
    return event;
}

WorkspaceDocument document() {
    WorkspaceDocument document;
    document.slug = "acme";
    document.name = "Acme, S.A.";
    document.prefix = "acme";
    document.environments = {
        {.name = "live",
         .tag = "live",
         .rate_limit = RateLimit{.limit = 600, .window = std::chrono::minutes(1)}},
        {.name = "test", .tag = "test", .rate_limit = std::nullopt}};
    document.scopes = {{.name = "leads:read", .description = "Read leads"},
                       {.name = "leads:*", .description = ""}};
    document.empty_scopes = EmptyScopes::all;
    document.on_stale = OnStale::serve;
    document.locale = Locale::es;
    document.errors = ErrorDialect{.content_type = "application/json",
                                   .body = R"({"error":"{message}"})",
                                   .messages = {{"revoked", "Clave revocada"}, {"401", "No"}},
                                   .names = {{"message", "detail"}}};
    return document;
}

StatedSettings settings() {
    StatedSettings settings;
    settings.name = "billing worker";
    settings.owner = "ana@example.com";
    settings.metadata = R"({"team":"billing"})";
    settings.expires_at = at("2027-11-21T00:00:00Z");
    settings.rate_limit = RateLimit{.limit = 100, .window = std::chrono::seconds(30)};
    settings.quota = QuotaLimit{.limit = 1'000'000, .window = std::chrono::days(30)};
    settings.allowed_ranges = {*parse_range("192.0.2.0/24"), *parse_range("2001:db8::/32")};
    return settings;
}

KeyCreated created() {
    KeyCreated fact;
    fact.key = key;
    fact.environment = "live";
    fact.settings = settings();
    fact.scopes = {"invoices:read", "leads:*"};
    fact.settings.resource = Resource{.kind = "location", .id = "madrid-1"};
    fact.settings.not_before = at("2026-12-01T00:00:00Z");
    fact.origin = Origin::imported;
    fact.digest = digest(0xa0);
    fact.hint = "a1B2c3D4";
    return fact;
}

KeyChanged changed() {
    KeyChanged fact;
    fact.key = key;
    fact.changed =
        1U << static_cast<unsigned>(Setting::owner) | 1U << static_cast<unsigned>(Setting::quota);
    fact.before.owner = "ana@example.com";
    fact.after.owner = "bo@example.com";
    fact.after.quota = QuotaLimit{.limit = 5, .window = std::nullopt};
    return fact;
}

KeysUsed used() {
    UseRow valid;
    valid.key = key;
    valid.secret_version = 2;
    valid.scope = "leads:read";
    valid.resource = "location/madrid-1";
    valid.address = "2001:db8::7";
    valid.count = 1;
    valid.spent = 1;
    valid.cost = 3;
    valid.first = at("2026-11-21T20:53:03.001Z");
    valid.last = valid.first;
    valid.total = 901;
    valid.prev_seq = 77;
    UseRow denied;
    denied.key = {uuid(0x12)};
    denied.outcome = Outcome::missing;
    denied.count = 4'000'000'000;
    denied.first = at("2026-11-21T20:53:03Z");
    denied.last = at("2026-11-21T20:53:04Z");
    denied.total = 4'000'000'000;
    return {.flush = {.node = 1, .boot = 0xfedcba9876543210, .number = 42},
            .rows = {valid, denied}};
}

HistoryRead read() {
    HistoryRead fact;
    fact.route = "/v1/keys/{id}/events";
    fact.of_key = key;
    fact.of_workspace = "acme";
    fact.filter = "type=KeyRevoked";
    fact.from = 17;
    fact.until = 4'000'000'000'000;
    fact.events = 12;
    fact.count = 2;
    fact.first = at("2026-11-21T20:00:00Z");
    fact.last = at("2026-11-21T20:53:04Z");
    return fact;
}

StatementsPosted posted_statements() {
    const Timestamp from{Duration(1'793'491'200'000)}, until{Duration(1'796'083'200'000)};
    const StatementTerms terms{"pro", "UTC", 1000};
    const Statement statement{from, until, true, terms, {1, -2, 3, 4, {{"live", 5, -6}}}};
    const BookTerms next{CalendarUnit::month, 17, true, terms};
    return {90, 80, {{{uuid(0x11)}, 70, statement}}, {{{uuid(0x22)}, from, 60, next, {statement}}}};
}

UsageSummarized summarized() {
    const StatedUse used{
        .key = key,
        .use = {.total = 12'401,
                .last_used_at = at("2026-11-21T20:50:00Z"),
                .last_seq = 118'001,
                .quota_spent = 166,
                .quota_window = 685},
        .leases = {{.holder = {.node = 3, .boot = 2, .number = 9},
                    .units = 166,
                    .window = 685,
                    .key_revision = 4,
                    .lasts = std::chrono::seconds(10)}},
        .secrets = {{.version = 2, .time = at("2026-11-21T20:50:00Z"), .seq = 118'001}},
        .days = {{.day = at("2026-11-20T00:00:00Z"),
                  .outcome = Outcome::valid,
                  .count = 12'000,
                  .cost = 12'000},
                 {.day = at("2026-11-20T00:00:00Z"),
                  .outcome = Outcome::insufficient_scope,
                  .count = 1,
                  .cost = 0}}};
    return {
        .first = 0,
        .next = 7,
        .rows = {used},
        .runs = {
            {.node = 3, .boot = 2, .last_flush = 81, .last_counted = at("2026-11-21T20:53:03Z")}}};
}

std::int64_t window_end_at(const char* time) {
    return at(time).time_since_epoch().count();
}

QuotaLimit monthly_quota() {
    return {
        .limit = 10'000, .window = {}, .unit = CalendarUnit::month, .time_zone = "Europe/Madrid"};
}

KeyCreated created_account() {
    KeyCreated fact;
    fact.key = key;
    fact.environment = "live";
    fact.settings.name = "Initech";
    fact.settings.quota = monthly_quota();
    fact.origin = Origin::account;
    fact.digest = digest(0xa0);
    return fact;
}

KeyChanged joined_account() {
    KeyChanged fact;
    fact.key = key;
    for (const Setting setting : {Setting::quota, Setting::account, Setting::allowed_origins})
        fact.changed |= 1U << static_cast<unsigned>(setting);
    fact.after.quota = monthly_quota();
    fact.after.account = KeyId{uuid(0x12)};
    fact.after.allowed_origins = {"https://shop.example.com", "https://*.example.org"};
    fact.window = window_end_at("2026-11-30T23:00:00Z");
    return fact;
}

KeysUsed charged() {
    UseRow row;
    row.key = key;
    row.secret_version = 2;
    row.cost = 15;
    row.first = row.last = at("2026-11-21T20:53:04.123Z");
    row.total = 901;
    row.prev_seq = 77;
    row.window = window_end_at("2026-11-30T23:00:00Z");
    row.balance = {.remaining = -3, .credits = -5};
    return {.flush = {.node = 1, .boot = 2, .number = 0}, .rows = {row}};
}

KeysUsed refund_of_charge() {
    KeysUsed refund = charged();
    UseRow& row = refund.rows.front();
    row.cost = 0;
    row.refunded = 15;
    row.recredited = 5;
    return refund;
}

KeysUsed overdrawn_uses() {
    KeysUsed flush = used();
    UseRow& row = flush.rows.front();
    row.overdrawn = row.charged = true;
    row.window = 682;
    row.beyond_limit = 2;
    row.excess = 1;
    return flush;
}

KeysUsed derived_uses() {
    KeysUsed flush = used();
    flush.rows.front().derived = true;
    return flush;
}

RequestAnswered answered(std::uint16_t status, const char* cause) {
    return {.method = "GET",
            .route = "/v1/reviews/{review}",
            .of_key = {uuid(0x11)},
            .of_workspace = "acme",
            .target = "rev_1",
            .status = status,
            .cause = cause,
            .credential = "key",
            .secret_version = 2,
            .count = 3,
            .first = at("2026-11-21T20:53:03Z"),
            .last = at("2026-11-21T20:53:04Z")};
}

KeysUsed billed_refund() {
    KeysUsed refund = refund_of_charge();
    refund.rows.front().unrestored = 1;
    refund.rows.front().billed = BilledUse{"live", 2, 3, 4, 5};
    return refund;
}

KeyChanged changed_customer() {
    KeyChanged fact;
    fact.key = key;
    fact.changed = bit_of(Setting::customer_since) | bit_of(Setting::closed_at) |
                   bit_of(Setting::quota_override) | bit_of(Setting::next_plan) |
                   bit_of(Setting::next_plan_at);
    fact.before.closed_at = at("2026-10-01T00:00:00Z");
    fact.before.quota_override = override_of(QuotaLimit{5, std::chrono::hours(1), true});
    fact.after.customer_since = at("2026-09-01T00:00:00Z");
    fact.after.quota_override =
        override_of(QuotaLimit{900, {}, false, CalendarUnit::year, "UTC", 317, 9});
    fact.after.next_plan = "pro";
    fact.after.next_plan_at = at("2026-12-01T00:00:00Z");
    fact.effective_at = at("2026-11-01T00:00:00Z");
    return fact;
}

WorkspaceDocument selling_document() {
    WorkspaceDocument selling = document();
    selling.default_plan = "free";
    selling.require_customer = true;
    selling.resource_scopes = {{.kind = "agent", .scopes = {"leads:read"}}};
    return selling;
}

Event shared_checks() {
    Event event = full(derived_uses());
    event.envelope.idempotency->checks = {{digest(0x10), digest(0x20), 77, 0},
                                          {digest(0x30), digest(0x40), 79, 2}};
    return event;
}

WorkspaceDocument migrated_document() {
    WorkspaceDocument migrated = selling_document();
    migrated.token_from = {
        {.header = "apikey"}, {.header = "Authorization", .scheme = "Api-Key"}, {.query = "key"}};
    return migrated;
}

WorkspaceDocument document_with_free_tests() {
    WorkspaceDocument generous = document();
    generous.environments.back().is_free = true;
    return generous;
}

KeysUsed split_refund() {
    KeysUsed refund = billed_refund();
    refund.rows.front().billed = BilledUse{"live", 0, 0, 4, 5, true, -3, -2};
    refund.rows.front().used_at = at("2026-11-20T10:00:00Z");
    return refund;
}

KeyChanged debt_put_to_rest() {
    KeyChanged fact;
    fact.key = key;
    fact.resting_debt = 30;
    return fact;
}

UsageSummarized split_summary() {
    UsageSummarized summary = summarized();
    const Timestamp day = at("2026-11-20T00:00:00Z");
    summary.rows.front().paid = {{day, {"", {}, true, 7, 0, 0}},
                                 {day, {"live", at("2026-11-19T00:00:00Z"), false, 1, 2, -3}}};
    return summary;
}

StatementsPosted split_statements() {
    StatementsPosted posted = posted_statements();
    Statement& statement = posted.statements.front().statement;
    const Timestamp upgraded = at("2026-11-15T00:00:00Z");
    statement.sums.lines = {{"live", 50, -6, "pro", 20, 10, -1, -2}, {"live", 9, 0, "trial", 3, 4}};
    statement.plan_since = upgraded;
    statement.earlier_plans = {{"trial", statement.from, upgraded, 2, {9, 3, 4}}};
    statement.status = KeyStatus::expired;
    BookTerms& terms = posted.books.front().terms;
    terms.has_split = terms.is_suspended = true;
    terms.expires_at = at("2027-01-01T00:00:00Z");
    return posted;
}

KeysUsed moved_refund() {
    KeysUsed refund = split_refund();
    UseRow unbilled = refund.rows.front();
    unbilled.billed.reset();
    unbilled.credits_spent = -7;
    unbilled.debt_refunded = 8;
    refund.rows.front().billed->refunded_to = "test";
    refund.rows.push_back(unbilled);
    return refund;
}

StatementsPosted statements_with_moved_refund() {
    StatementsPosted posted = split_statements();
    StatementLine& line = posted.statements.front().statement.sums.lines.front();
    line.cost_moved = -4;
    line.adjusted_moved = 5;
    return posted;
}

WorkspaceDocument metered_document() {
    WorkspaceDocument document = document_with_free_tests();
    document.meters = {{"emails", {}}, {"search", {"search:read"}}};
    document.portal.emplace().statements = false;
    return document;
}

PlanSet metered_plan() {
    PlanSet set{"pro", 5, PlanAction::changed, {"Pro"}, {"Pro"}};
    const QuotaLimit monthly{50'000, {}, false, CalendarUnit::month, "UTC", 17, 500};
    set.after.named_limits = {
        {"burst", LimitKind::rate, "checks", {5, Duration(1000)}, true, {"search"}},
        {"monthly", LimitKind::quota, "emails", monthly, false, {}, unlimited_overage}};
    set.before.scopes.emplace();
    set.after.scopes.emplace().emplace_back("basic:*");
    return set;
}

KeyChanged capped_customer() {
    KeyChanged changed;
    changed.key = {uuid(0x11)};
    changed.changed = named_limit_settings;
    changed.after.named_limits = {
        {static_cast<std::uint16_t>(LimitPart::overage), {.name = "monthly", .overage = 900}}};
    changed.after.overage_caps = {{"emails", 300}};
    return changed;
}

PlanSet plan_with_overage() {
    PlanSet set{"pro", 6, PlanAction::changed, {"Pro"}, {"Pro"}};
    set.after.quota = {500, {}, false, CalendarUnit::month, "UTC", 0, 0, 80};
    return set;
}

KeyChanged customer_with_overage() {
    KeyChanged changed;
    changed.key = {uuid(0x11)};
    changed.changed = bit_of(Setting::quota_override);
    changed.before.quota_override.emplace().set(QuotaPart::overage);
    changed.after.quota_override = changed.before.quota_override;
    changed.after.quota_override->values.overage = unlimited_overage;
    return changed;
}

MeterBalance email_balance() {
    const MeterCount count{77, 1'796'083'200'000, 90, 8, 7, 1'793'491'200'000, 6, false, true};
    return {"emails", 40, {count}};
}

KeysUsed metered_refund() {
    KeysUsed refund = split_refund();
    const MeterUse use{"emails", -9, 1, -2, -3, at("2026-11-15T00:00:00Z")};
    refund.rows.front().meters.edit() = {{use}, {email_balance()}, "daily", 4};
    return refund;
}

UsageSummarized metered_summary() {
    UsageSummarized summary = split_summary();
    summary.rows.front().use.meters = MeterBalances(std::vector{email_balance()});
    return summary;
}

StatementsPosted metered_statements() {
    StatementsPosted posted = split_statements();
    StatementSums& sums = posted.statements.front().statement.sums;
    sums.meter_lines = {{"emails", "pro", {90, 8, 7}, {-9, -2, -3}}};
    return posted;
}

constexpr std::uint64_t golden_edge = 7801255862106112;

EdgeGroupSet group_set() {
    return {.group = {uuid(0x66)},
            .name = "us",
            .workspaces = {"acme", "shop"},
            .disclose = bit_of(Setting::owner),
            .token = digest(0x10),
            .older_token = OlderEdgeToken{digest(0x40), at("2026-12-01T00:00:00Z")}};
}

ReportHeader report_header() {
    ReportHeader header{.edge = golden_edge,
                        .boot = 2,
                        .number = 7,
                        .from = at("2026-11-21T20:00:00Z"),
                        .until = at("2026-11-21T20:00:01Z"),
                        .checks = 450,
                        .rows = digest(0x10)};
    std::uint8_t next = 0x80;
    for (std::uint8_t& byte : header.signature) byte = next++;
    return header;
}

Event identity_set_by_person() {
    const SsoSettings sso{.issuer = "https://id.example.com",
                          .client_id = "keyledger",
                          .label = "Acme",
                          .scopes = {"openid"},
                          .subject_claim = "sub",
                          .require = {{"email_verified", "true", true}},
                          .roles = {{{{"groups", "ops", false}}, "administrator", {"*"}, "acme"}}};
    Event event = full(IdentitySet{{.url = "https://keys.example.com",
                                    .sso = sso,
                                    .issuers = {{"https://ci.example.com", R"({"keys":[]})"}},
                                    .break_glass = {KeyId{uuid(0x67)}}}});
    event.envelope.actor.identity = ActingIdentity{{uuid(0x68)}, Origin::person};
    return event;
}

}  // namespace

std::vector<Event> golden_events() {
    KeyCreated with_old_hash = created();
    with_old_hash.old_hash = "sha512$0$0$0$0$64$0$$0$";
    WorkspaceDocument renamed = document();
    renamed.name = "Acme";
    renamed.errors.reset();
    KeyChanged leased = changed();
    leased.after.quota = QuotaLimit{.limit = 5'000, .window = std::nullopt, .lease = true};
    WorkspaceDocument bounded = document();
    bounded.max_key_lifetime = std::chrono::days(90);
    WorkspaceDocument suspending = bounded;
    suspending.suspend_unused_after = std::chrono::days(90);
    WorkspaceDocument branded = document();
    branded.portal = PortalSettings{.origins = {"https://app.example.com"},
                                    .texts = {{"es.title", "Claves"}},
                                    .brand = {{"color", "#5b3df5"}, {"radius", "10px"}},
                                    .max_grace = std::chrono::days(7)};
    WorkspaceDocument deriving = bounded;
    deriving.max_token_lifetime = std::chrono::hours(1);
    WorkspaceDocument tolerant = document();
    tolerant.stale_for = std::chrono::minutes(15);
    UsageSummarized in_debt = summarized();
    in_debt.rows.front().use.credits = -5;
    return {
        full(WorkspaceCreated{document()}),
        full(WorkspaceChanged{.before = document(), .after = renamed}),
        full(created()),
        full(KeyScoped{.key = key, .before = {"leads:read"}, .after = {"*", "leads:read"}}),
        full(changed()),
        full(KeyRotated{.key = key,
                        .version = 2,
                        .digest = digest(0xc0),
                        .hint = "e5F6g7H8",
                        .older_valid_until = at("2026-11-22T20:53:04Z")}),
        full(KeySuspended{key}),
        full(KeyResumed{key}),
        full(KeyRevoked{key}),
        full(used()),
        full(UsageGap{.node = 1,
                      .boot = 2,
                      .from = at("2026-11-21T20:00:00Z"),
                      .until = at("2026-11-21T20:00:01Z")}),
        full(LedgerStarted{.node = 1, .boot = 2, .version = "0.1.0"}),
        full(LedgerStopped{.node = 1, .boot = 2}),
        bare(StreamKind::ledger, LedgerStopped{}),
        bare(StreamKind::uses, KeysUsed{}),
        bare(StreamKind::ledger, WorkspaceCreated{}),
        full(read()),
        full(StreamHeadsSealed{.root = digest(0xe0), .keys = 3, .at_seq = 0x0102030405060707}),
        full(LogKeyRotated{.before = "log.example+0a1b2c3d+AQ==",
                           .after = "log.example+4e5f6071+Ag=="}),
        full(TablesDigest{.at_seq = 65'536, .digest = uuid(0x44)}),
        bare(StreamKind::audit, HistoryRead{}),
        bare(StreamKind::ledger, StreamHeadsSealed{}),
        full(NodeAdded{.node = 3,
                       .peer = "10.0.0.3:7421",
                       .api = "https://ledger-3.example:7420",
                       .edge = true}),
        full(NodeRemoved{.node = 3}),
        full(NodeAdded{.node = 3,
                       .peer = "10.0.0.3:7421",
                       .api = "https://ledger-3.example:7420",
                       .cosigner = "node-3+8c9dadbe+BA=="}),
        full(QuotaLeased{.of_key = key,
                         .holder = {.node = 3, .boot = 2, .number = 9},
                         .units = 166,
                         .until = at("2026-11-21T20:53:14Z"),
                         .window = 685,
                         .key_revision = 4}),
        full(QuotaReturned{.of_key = key,
                           .holder = {.node = 3, .boot = 2, .number = 10},
                           .units = 120,
                           .spent = 46}),
        full(leased),
        full(LedgerStarted{.node = 1, .boot = 2, .version = "0.1.0+format.2"}),
        full(RetentionSet{
            .uses = std::chrono::days(90), .reads = std::chrono::days(400), .needs_archive = true}),
        full(summarized()),
        full(DetailsRemoved{
            .details = Details::uses, .until = 118'016, .before = at("2026-08-23T00:00:00Z")}),
        full(EventsArchived{.until = 118'204, .label = "s3-frankfurt"}),
        full(ValuesErased{.keys = {{.key = key, .from = 100, .until = 2000, .lost = 3}}}),
        full(ErasureFinished{.node = 2, .until = 118'300}),
        full(WebhookSet{.webhook = {uuid(0x55)},
                        .of_workspace = "acme",
                        .url = "https://hooks.example/T0/secret",
                        .types = bit_of(NoticeType::revoked) | bit_of(NoticeType::expiring),
                        .log_key = 0x0a1b2c3d,
                        .after = 118'400}),
        bare(StreamKind::ledger, WebhookSet{}),
        full(NoticeRaised{NoticeType::quota_reached, key, {at("2026-12-01T00:00:00Z"), 80, 5'000}}),
        full(DeliveriesStated{{uuid(0x55)}, 118'400, 118'500, {118'410, 118'420}, {118'405}}),
        full(created_account()),
        full(joined_account()),
        full(charged()),
        full(KeyCredited{key, 5'000}),
        full(WorkspaceCreated{bounded}),
        full(in_debt),
        full(WebhookSet{.webhook = {uuid(0x55)},
                        .of_workspace = "acme",
                        .url = "https://hooks.example/T0/secret#c2VhbGVk",
                        .types = bit_of(NoticeType::revoked),
                        .log_key = 0x0a1b2c3d,
                        .after = {},
                        .secret_id = 0x1122334455667788,
                        .older_secret = OlderWebhookSecret{7, 9, at("2026-12-01T00:00:00Z")},
                        .has_headers = true}),
        full(ValuesErased{
            .keys = {},
            .values = {{.seq = 100, .time = at("2026-11-21T20:00:00Z"), .ordinal = 9, .row = 3}}}),
        full(with_old_hash),
        full(KeyRehashed{key, digest(0x10), digest(0x40)}),
        full(group_set()),
        full(EdgeStarted{golden_edge, 2, {uuid(0x66)}, digest(0x20), "us-1", "0.1.0+reads.4"}),
        full(EdgeStopped{.edge = golden_edge, .boot = 2, .clean = true}),
        full(UsageReported{{report_header()}}),
        full(FeedSealed{118'500, {{{uuid(0x66)}, {118'410, digest(0x30)}}}}),
        identity_set_by_person(),
        full(ReviewOpened{{uuid(0x77)},
                          "Q1",
                          "live",
                          "leads:read",
                          Timestamp(Duration(1'800'000'000'000)),
                          118'400,
                          2,
                          digest(0x40)}),
        full(ReviewListed{{uuid(0x77)}, 2000, {{{uuid(0x11)}, 1}, {{uuid(0x22)}, 3}}}),
        full(ReviewDecided{{uuid(0x77)}, 1, {{{uuid(0x11)}, 1, false}, {{uuid(0x22)}, 4, true}}}),
        full(ReviewClosed{{uuid(0x77)}, true, 5, {1, 2, 3, 4}}),
        full(WorkspaceCreated{deriving}),
        full(TokenKeySet{digest(0x20)}),
        full(PlanSet{"pro",
                     2,
                     PlanAction::changed,
                     {"Pro", RateLimit{10, Duration(1000)}, QuotaLimit{100, {}}},
                     {"Pro+", {}, QuotaLimit{200, {}, false, CalendarUnit::day, "UTC"}},
                     {{0, 1'800'000'000'000}}}),
        full(KeyChanged{.key = {uuid(0x11)},
                        .changed = plan_settings,
                        .before = {.plan = "free"},
                        .after = {.plan = "pro", .billing_anchor = "2026-03-17"},
                        .plan_quota_before = QuotaLimit{100, {}},
                        .plan_quota_after = QuotaLimit{200, {}}}),
        full(KeyChanged{.key = key,
                        .changed = bit_of(Setting::owner),
                        .before = {},
                        .after = {.owner = "globex"},
                        .of_account = true}),
        full(KeySuspended{.key = key, .of_account = true}),
        full(KeySuspended{.key = key, .unused = true}),
        full(PlanSet{"pro",
                     3,
                     PlanAction::changed,
                     {"Pro", {}, QuotaLimit{100, {}, false, CalendarUnit::month, "UTC", 17}},
                     {"Pro", {}, QuotaLimit{900, {}, false, CalendarUnit::year, "UTC", 317}},
                     {{317, 1'805'241'600'000}}}),
        full(refund_of_charge()),
        full(WorkspaceCreated{suspending}),
        full(WorkspaceCreated{branded}),
        full(PlanSet{"pro",
                     3,
                     PlanAction::changed,
                     {"Pro", {}, QuotaLimit{100, {}, false, CalendarUnit::month, "UTC", 17}},
                     {"Pro", {}, QuotaLimit{900, {}, false, CalendarUnit::year, "UTC", 317, 9}},
                     {{317, 1'805'241'600'000}}}),
        full(WorkspaceCreated{tolerant}),
        full(overdrawn_uses()),
        full(posted_statements()),
        full(billed_refund()),
        full(changed_customer()),
        full(WorkspaceCreated{selling_document()}),
        full(KeyCredited{.key = key, .withdrawn = 70}),
        full(PlanSet{"pro",
                     4,
                     PlanAction::changed,
                     {"Pro"},
                     {"Pro", {}, QuotaLimit{100, {}}, RateLimit{10, Duration(1000)}},
                     {},
                     true}),
        full(FormatRaised{}),
        full(SettingsStated{7, 2, {{"console", "true"}, {"trusted_networks", "0.0.0.0/0"}}}),
        full(answered(403, "insufficient_scope")),
        bare(StreamKind::audit, answered(401, "unknown")),
        full(derived_uses()),
        full(ReviewDecided{{uuid(0x77)},
                           2,
                           {{{uuid(0x11)}, 1, false}},
                           EffectiveAccess{{{{"keys:read", "keys:write"}, "acme", ""},
                                            {{"*"}, "", "claims_not_seen"}}}}),
        full(ReviewDecided{{uuid(0x77)}, 3, {{{uuid(0x22)}, 4, false}}, EffectiveAccess{}}),
        full(ReviewClosed{{uuid(0x77)}, true, 5, {1, 2, 3, 4}, {{118'300}, {118'350}}}),
        full(WorkspaceCreated{migrated_document()}),
        full(FormatRaised{.later_format = 6}),
        shared_checks(),
        full(WorkspaceCreated{document_with_free_tests()}),
        full(QuotaRecounted{key, 1'796'083'200'000, 100, 290, 0, 210, true}),
        full(QuotaRecounted{.of_key = key, .spent = 5, .debt = 30}),
        full(split_refund()),
        full(debt_put_to_rest()),
        full(split_summary()),
        full(split_statements()),
        full(KeyCredited{.key = key, .units = 50, .spent = 30}),
        full(moved_refund()),
        full(statements_with_moved_refund()),
        full(WorkspaceCreated{metered_document()}),
        full(metered_plan()),
        full(capped_customer()),
        full(KeyCredited{.key = key, .units = 50, .meter = "emails"}),
        full(metered_refund()),
        full(metered_summary()),
        full(metered_statements()),
        full(NoticeRaised{NoticeType::quota_reached, key, {{}, 400, 5'000}, "monthly", "emails"}),
        full(plan_with_overage()),
        full(customer_with_overage()),
    };
}

}  // namespace keyledger

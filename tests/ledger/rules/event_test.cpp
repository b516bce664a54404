#include "ledger/rules/event.hpp"

#include "ledger/rules/typed_row.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

TEST_CASE("an event's type is written as its name") {
    CHECK(type_name(WorkspaceCreated{}) == "WorkspaceCreated");
    CHECK(type_name(WorkspaceChanged{}) == "WorkspaceChanged");
    CHECK(type_name(KeyCreated{}) == "KeyCreated");
    CHECK(type_name(KeyScoped{}) == "KeyScoped");
    CHECK(type_name(KeyChanged{}) == "KeyChanged");
    CHECK(type_name(KeyRotated{}) == "KeyRotated");
    CHECK(type_name(KeySuspended{}) == "KeySuspended");
    CHECK(type_name(KeyResumed{}) == "KeyResumed");
    CHECK(type_name(KeyRevoked{}) == "KeyRevoked");
    CHECK(type_name(KeysUsed{}) == "KeysUsed");
    CHECK(type_name(UsageGap{}) == "UsageGap");
    CHECK(type_name(LedgerStarted{}) == "LedgerStarted");
    CHECK(type_name(LedgerStopped{}) == "LedgerStopped");
    CHECK(type_name(HistoryRead{}) == "HistoryRead");
    CHECK(type_name(StreamHeadsSealed{}) == "StreamHeadsSealed");
    CHECK(type_name(LogKeyRotated{}) == "LogKeyRotated");
    CHECK(type_name(TablesDigest{}) == "TablesDigest");
    CHECK(type_name(QuotaLeased{}) == "QuotaLeased");
    CHECK(type_name(QuotaReturned{}) == "QuotaReturned");
    CHECK(type_name(WebhookSet{}) == "WebhookSet");
    CHECK(type_name(NoticeRaised{}) == "NoticeRaised");
    CHECK(type_name(DeliveriesStated{}) == "DeliveriesStated");
    CHECK(type_name(KeyCredited{}) == "KeyCredited");
    CHECK(type_name(EventRemoved{}) == "EventRemoved");
}

TEST_CASE("only a key's events have a key") {
    const KeyId key{{7}};
    const EventBody created =
        KeyCreated{.key = key, .environment = {}, .settings = {}, .scopes = {}, .hint = {}};
    const EventBody revoked = KeyRevoked{key};
    REQUIRE(key_of(created));
    CHECK(*key_of(created) == key);
    REQUIRE(key_of(revoked));
    CHECK(*key_of(revoked) == key);
    CHECK(key_of(WorkspaceCreated{}) == nullptr);
    CHECK(key_of(KeysUsed{.flush = {}, .rows = {UseRow{}}}) == nullptr);
    CHECK(key_of(LedgerStarted{}) == nullptr);
    HistoryRead read;
    read.of_key = key;
    CHECK(key_of(read) == nullptr);
}

TEST_CASE("stated settings say what the settings say") {
    KeySettings settings;
    settings.name = "billing";
    settings.owner = "ana@example.com";
    settings.metadata = R"({"team":"billing"})";
    settings.expires_at = Timestamp(Duration(5));
    settings.rate_limit = RateLimit{.limit = 3, .window = std::chrono::minutes(1)};
    settings.quota = QuotaLimit{.limit = 9, .window = std::nullopt};
    settings.allowed_ranges = {*parse_range("192.0.2.0/24")};

    const StatedSettings said = stated(settings);
    CHECK(said.name == Erasable("billing"));
    CHECK(said.owner == Erasable("ana@example.com"));
    CHECK(said.metadata == Erasable(R"({"team":"billing"})"));
    CHECK(said.expires_at == settings.expires_at);
    CHECK(said.rate_limit == settings.rate_limit);
    CHECK(said.quota == settings.quota);
    CHECK(said.allowed_ranges == settings.allowed_ranges);
    CHECK(said.name.commitment == Digest{});
}

TEST_CASE("a row's meaning follows from its members, and says what its date is") {
    const Timestamp then(Duration(1000)), now(Duration(2000));
    UseRow row;
    row.first = row.last = then;
    CHECK(row_as<NoteRow>(row));
    row.count = 1;
    CHECK(row_as<CheckRow>(row));
    row.used_at = now;
    CHECK(row_as<LateReportRow>(row).value().reported_at == now);
    CHECK_FALSE(earlier_time(typed_row(row)));
    row.count = 0;
    row.last = now;
    row.used_at = then;
    row.debt_refunded = 4;
    CHECK(row_as<DebtRefundRow>(row).value().rests_since == then);
    row.billed = {.from_credits = 4, .overage = -4};
    row.debt_refunded = 0;
    CHECK(row_as<PaymentRow>(row).value().until == then);
    row.billed = {.checks = 1};
    CHECK(row_as<LateBillRow>(row).value().checked_at == then);
    row.billed = {.units = 3, .refunded_late = 3, .refunded_to = "test"};
    CHECK(row_as<TradeRow>(row).value().from == "test");
    row.billed = {.refunded = 2, .refunded_late = 3};
    CHECK(row_as<RefundRow>(row).value().is_further_part);
    row.refunded = 9;
    CHECK(row_as<RefundRow>(row).value().units == 5);
    CHECK(earlier_time(typed_row(row)) == then);
    row = {};
    row.billed = {.units = 7};
    CHECK(row_as<OpeningBillRow>(row));
    row.cost = 7;
    CHECK(row_as<ChargeRow>(row));
}

}  // namespace keyledger

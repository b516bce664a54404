#include "http/api/accounts/limit_handlers.hpp"

#include "http/api/accounts/late_checks.hpp"
#include "http/api/accounts/limit_bodies.hpp"
#include "http/api/keys/key_handlers.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/quota.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <type_traits>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

void write_charged_quota(JsonWriter& writer, const AdminDoor& door, const UseRow& row,
                         std::uint64_t seq) {
    const std::optional<PastKey> key = door.past().key_at(row.key, seq);
    writer.key("quota");
    if (!key || !key->state.quota()) {
        writer.value(nullptr);
        return;
    }
    const QuotaLimit& quota = *key->state.quota();
    write_quota_state(writer, quota, row.balance, quota_resets_at(quota, row.window, row.last));
}

// From the charge's event, so that a repeat gets the same answer. Empty if it can't be read.
template <class Billing>
std::string charge_result(const AdminDoor& door, const Billing& asked, std::uint64_t seq) {
    constexpr bool is_refund = std::is_same_v<Billing, RefundKey>;
    const KeyId& id = asked.key;
    const std::optional<PastEvent> read = door.history().event(seq);
    const auto* charge = read ? std::get_if<KeysUsed>(&read->event.body) : nullptr;
    const std::optional<PastKey> key = door.past().key_at(id, seq);
    if (!charge || !charge->is_charge() || !key) return {};
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("keyId", to_text(id)).field("cost", asked.cost);
    if (is_refund) writer.field("refunded", charge->rows.front().refunded);
    write_charged_quota(writer, door, charge->rows.front(), seq);
    if (const std::optional<KeyId>& account = key->state.settings.account) {
        writer.key("account").begin_object().field("id", to_text(*account));
        const bool has_row = charge->rows.size() > 1;
        if (is_refund) writer.field("refunded", has_row ? charge->rows.back().refunded : 0U);
        if (has_row)
            write_charged_quota(writer, door, charge->rows.back(), seq);
        else
            writer.field("quota", nullptr);
        writer.end_object();
    }
    writer.end_object();
    return body;
}

template <class Billing>
asio::awaitable<void> bill_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key || !door.has_type(exchange, BodyType::json)) co_return;
    Parsed<UnitsBody> body = parse_charge(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const Billing asked{*key, body->units};
    if constexpr (std::is_same_v<Billing, RefundKey>) co_await wait_for_late_checks(door, asked);
    Command command = asked;
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) co_return;
    std::string result = charge_result(door, asked, receipt->first_seq);
    if (result.empty())
        answer_problem(exchange, ApiError::internal);
    else
        answer_json(exchange, 200, std::move(result));
}

}  // namespace

asio::awaitable<void> create_account(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    if (!door.has_type(exchange, BodyType::json)) co_return;
    Parsed<CreateKeyBody> body = parse_create_account(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const KeyId asked{mint_uuid7(door.now(), door.random())};
    body->command.key = asked;
    body->command.workspace = exchange.captures.front();
    door.random().fill(body->command.digest);
    Command command = std::move(body->command);
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) co_return;
    const KeyId id = door.past().created_key(asked, *receipt);
    const std::optional<PastKey> account = door.past().key_as_of(id, receipt->seq);
    if (!account) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    append_header(exchange.response.headers, "Location", "/v1/keys/" + to_text(id));
    answer_key(door, exchange, receipt->replayed ? 200 : 201, *account, {}, door.now());
}

asio::awaitable<void> charge_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return bill_key<ChargeKey>(door, exchange, caller);
}

asio::awaitable<void> refund_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return bill_key<RefundKey>(door, exchange, caller);
}

asio::awaitable<void> credit_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key || !door.has_type(exchange, BodyType::json)) co_return;
    Parsed<UnitsBody> body = parse_credit(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    Command command = CreditKey{*key, body->units};
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (receipt) answer_key_after(door, exchange, *key, *receipt);
}

}}  // namespace keyledger::http

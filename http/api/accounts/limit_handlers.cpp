#include "http/api/accounts/limit_handlers.hpp"

#include "http/api/accounts/limit_bodies.hpp"
#include "http/api/keys/key_handlers.hpp"
#include "http/verify/check_receipt.hpp"
#include "http/verify/key_document.hpp"
#include "http/verify/limit_json.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/policy/terms_span.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/node_formats.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/export/value_json.hpp"
#include "projections/tables/balance_watch.hpp"
#include "projections/usage/daily_feed.hpp"
#include "projections/usage/unit_tally.hpp"
#include "projections/usage/units_reading.hpp"
#include "replication/async/poll_until.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Light edges report every second, and the client libraries give up after two.
constexpr Duration late_checks_wait_max = std::chrono::milliseconds(1500);
constexpr Duration late_checks_poll = std::chrono::milliseconds(50);
constexpr Duration recent_terms = std::chrono::seconds(15);

// The recorded usage that a refund needs: one question for each quota that gets units back.
struct LateChecks {
    std::vector<UnitsQuestion> questions{};  // none if all checks are recorded before the response
    // Recorded usage can be older than a quota, which gives back only what it has counted itself.
    bool is_counted = true;
    std::optional<KeyState> customer{};  // who pays, if their terms may have changed
};

// Asks for the units in the shortest window of the payer's quotas on the meter, which is empty for
// `quota`. It returns false instead if one of them has its checks recorded before the response.
bool ask_for_late_units(LateChecks& late, const KeyId& key, const KeyState& payer,
                        const MeterAmount& amount, Timestamp now) {
    UnitsQuestion question{.key = key, .enough = amount.units};
    question.in_account = key != payer.id && (amount.meter.empty() || payer.is_customer());
    if (amount.meter != cost_meter) question.meter = amount.meter;
    bool is_late = true;
    each_quota(payer, [&](const NamedLimit& quota) {
        if (quota.meter != amount.meter) return;
        is_late = is_late && (quota.allowance.lease || is_paid_locally(quota));
        if (is_late)
            question.since = std::max(question.since, start_of_quota(quota.allowance, now));
    });
    if (is_late) late.questions.push_back(std::move(question));
    return is_late;
}

LateChecks late_checks_of(const AdminDoor& door, const RefundKey& refund) {
    const ReadGuard reading = door.tables().read();
    const KeyEntry* entry = door.tables().find_key(refund.key);
    if (!entry) return {};
    const KeyState key = entry->state();
    const auto& account = key.settings.account;
    const KeyEntry* holder = account ? door.tables().find_key(*account) : nullptr;
    const KeyState payer = holder ? holder->state() : key;
    const Timestamp now = door.now();
    LateChecks late;
    bool is_cost_late = (refund.cost > 0 || refund.meters.empty()) &&
                        (key.has_token() || key.is_customer()) && key.workspace != system_slug;
    for (const KeyEntry* one : {entry, holder}) {
        const KeyState& state = one == entry ? key : payer;
        const std::optional<QuotaLimit>& quota = state.quota();
        if (!is_cost_late || !one || !quota) continue;
        is_cost_late = ask_for_late_units(late, key.id, state, {"", refund.cost}, now);
        const KeyUse use = one->use();
        if (quota->is_reported_late() && (is_window_over(*quota, use.quota_window, now) ||
                                          use.quota_spent + use.beyond_limit < refund.cost))
            late.is_counted = false;
    }
    if (late.questions.empty()) late.questions.push_back({.key = key.id, .enough = refund.cost});
    if (!is_cost_late) late = {};
    if (is_cost_late && refund.cost > 0 && !limits_on(payer.named_limits(), cost_meter).empty())
        ask_for_late_units(late, key.id, payer, {std::string(cost_meter), refund.cost}, now);
    // Such a check has a receipt only because a quota on `checks` has counted it.
    if (refund.receipt && refund.cost == 0 && refund.meters.empty())
        ask_for_late_units(late, payer.id, payer, {std::string(checks_meter), 1}, now);
    for (const MeterAmount& amount : refund.meters)
        if (amount.units > 0 && find_meter(entry->workspace.state.load()->document, amount.meter))
            ask_for_late_units(late, key.id, payer, amount, now);
    if (payer.is_customer() && may_have_changed_terms(payer)) late.customer = payer;
    return late;
}

// When the customer got the terms that they had at that time. It reads their history.
Timestamp start_of_terms(const AdminDoor& door, const KeyState& customer, Timestamp time) {
    UnitsReading reading(door.history().log(), door.tables(),
                         {.key = customer.id, .asked = UnitsAsked::changes});
    reading.read(door.tables().applied() + 1);
    return terms_span_at(customer, reading.answer().changes, time).first;
}

// Whether no other node, and no light edge, answers the checks of the workspace.
bool answers_checks_alone(const Tables& tables, std::string_view workspace) {
    const auto state = tables.state();
    if (nodes_with_ledger(*state->formats, *state->nodes).size() > 1) return false;
    return std::ranges::none_of(state->edges->running, [&](const auto& edge) {
        const EdgeGroup* group = state->edges->find_group(edge.second.group);
        return group && group->has_workspace(workspace);
    });
}

// Checks without a quota, or from a lease or an overdraft, are recorded after their response. A
// refund for failed work can overtake them, and would then find nothing to give back, or only the
// units of the customer's previous plan.
// Waits until the recorded usage of such a key covers the refund, but at most for 1.5 seconds.
asio::awaitable<void> wait_for_late_checks(const AdminDoor& door,
                                           const PendingRefunds::Ticket& ticket) {
    const auto deadline = std::chrono::steady_clock::now() + late_checks_wait_max;
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer pause(executor);
    LateChecks late;
    bool is_recorded = false;
    const std::optional<ShownCheck> check = ticket.units_needed().receipt;
    const Timestamp time = check ? check->time : door.now();
    std::optional<Timestamp> since;
    const std::function<bool()> is_flushed = door.sequencer().hurry_uses();
    // A refund without a receipt may well be meant for an earlier plan's units. If the change isn't
    // recent and only this node can have checks, it waits just until these are recorded.
    bool takes_older_units = false;
    const auto look = [&] {
        if (!since)
            since = late.customer ? start_of_terms(door, *late.customer, time) : Timestamp{};
        is_recorded = std::ranges::all_of(late.questions, [&](UnitsQuestion question) {
            if (!takes_older_units) question.since = std::max(question.since, *since);
            return find_units(door.history().log(), door.tables(), question) == question.enough;
        });
    };
    while (std::chrono::steady_clock::now() < deadline) {
        late = late_checks_of(door, ticket.units_needed());
        if (late.questions.empty()) co_return;
        if (late.is_counted) co_await door.history_thread().once(look);
        if (is_recorded) co_return;
        if (!check && !takes_older_units && since > Timestamp{} && time > *since + recent_terms &&
            late.customer && answers_checks_alone(door.tables(), late.customer->workspace)) {
            co_await poll_until(is_flushed, late_checks_poll);
            takes_older_units = is_flushed();
            continue;
        }
        pause.expires_after(late_checks_poll);
        co_await pause.async_wait(asio::use_awaitable);
    }
}

// The key's customer, if they or their plan have changed since the check's quarter of an hour
// began. No row of checks begins earlier.
std::optional<KeyState> customer_changed_near(const AdminDoor& door, const KeyId& id,
                                              Timestamp check) {
    std::optional<KeyState> payer;
    {
        const ReadGuard reading = door.tables().read();
        const KeyEntry* key = door.tables().find_key(id);
        const std::optional<KeyId> account = key ? key->state().settings.account : std::nullopt;
        if (const KeyEntry* holder = account ? door.tables().find_key(*account) : nullptr)
            payer = holder->state();
    }
    if (!payer || !payer->is_customer() || !may_have_changed_terms(*payer)) return {};
    const auto newest = door.history().event(std::max(payer->seq, payer->plan.seq));
    if (!newest || newest->event.envelope.time < time_of_use({}, check)) return {};
    return payer;
}

// A node that hasn't heard of a change of terms folds the checks on both sides of it into one row,
// which is billed at its first check. Returns that time if such a row holds the receipt's check,
// and no row of the later terms may. It reads the history.
std::optional<Timestamp> billed_before_change(const AdminDoor& door, const KeyState& customer,
                                              const RefundKey& refund) {
    const Timestamp check = refund.receipt->time, change = start_of_terms(door, customer, check);
    if (change <= time_of_use({}, check)) return {};
    // A check that the leader has decided has the leader's time, and its receipt that of its node.
    constexpr Duration skew = std::chrono::seconds(2);
    const LogBefore past(door.history().log(), door.tables(), door.tables().applied() + 1);
    std::optional<Timestamp> billed_at;
    past.each_event(refund.key, {past.seq_from(check - skew), past.end}, [&](const Event& event) {
        const auto* used = get_if<KeysUsed>(&event.body);
        if (!used) return true;
        const Duration slack = used->flush.number == 0 ? skew : Duration{};
        for (const UseRow& row : used->rows) {
            if (row.key != refund.key || !row.is_valid_check() || row.cost < refund.cost ||
                check < row.first - slack || check > row.last + slack)
                continue;
            if (row.first >= change) {
                billed_at.reset();
                return false;
            }
            if (row.last >= change) billed_at = row.first;
        }
        return true;
    });
    return billed_at;
}

struct ReceiptRefund {
    ReceiptRefund(PendingRefunds& pending, const RefundKey& refund)
        : command(refund), ticket(pending, refund) {}

    RefundKey command;
    PendingRefunds::Ticket ticket;
};

// Dates the refund's check as it was billed, or else waits for it to be recorded.
asio::awaitable<void> prepare_receipt_refund(const AdminDoor& door,
                                             std::shared_ptr<ReceiptRefund> refund) {
    RefundKey& command = refund->command;
    const auto customer = customer_changed_near(door, command.key, command.receipt->time);
    std::optional<Timestamp> billed_at;
    const auto look = [&] { billed_at = billed_before_change(door, *customer, command); };
    if (customer) co_await door.history_thread().once(look);
    if (billed_at)
        command.receipt->time = *billed_at;
    else
        co_await wait_for_late_checks(door, refund->ticket);
}

bool is_free_key(const Tables& tables, const KeyId& id) {
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = tables.find_key(id);
    return entry && terms_in(tables, *entry, entry->state()).is_free;
}

void write_charged_quota(JsonWriter& writer, const AdminDoor& door, const UseRow& row,
                         std::uint64_t seq) {
    const std::optional<PastKey> key = door.past().key_at(row.key, seq);
    writer.key("quota");
    if (!key || !key->state.quota()) {
        writer.value(nullptr);
        return;
    }
    const QuotaLimit& quota = *key->state.quota();
    write_quota_state(writer, quota, key->state.overage_in_force(), row.balance,
                      quota_resets_at(quota, row.window, row.last));
}

// Adds `meters`: what the events have taken or returned of each. False if one can't be read.
bool write_billed_meters(JsonWriter& writer, const AdminDoor& door, const Receipt& receipt,
                         const KeyId& key, MeterAmounts meters) {
    if (meters.empty()) return true;
    for (MeterAmount& amount : meters) amount.units = 0;
    for (std::uint64_t i = 0; i < receipt.events; ++i) {
        const std::optional<PastEvent> read = door.history().event(receipt.first_seq + i);
        if (!read) return false;
        for (const UseRow& row : rows_of(read->event)) {
            for (const MeterUse& use : row.meters->uses) {
                const auto amount = std::ranges::find(meters, use.meter, &MeterAmount::meter);
                if (row.key == key && amount != meters.end())
                    amount->units += static_cast<std::uint64_t>(std::abs(use.units));
            }
        }
    }
    write_meter_amounts(writer.key("meters"), meters);
    return true;
}

// Adds `namedLimits`: the quotas whose balances the customer's row states.
void write_billed_limits(JsonWriter& writer, const AdminDoor& door, const UseRow& row,
                         std::uint64_t seq) {
    if (row.meters->balances.empty()) return;
    const std::optional<PastKey> customer = door.past().key_at(row.key, seq);
    if (!customer) return;
    KeyUse use;
    use.meters.restate(row.meters->balances);
    bool is_open = false;
    for (const NamedLimit& limit : customer->state.named_limits()) {
        if (!limit.is_quota() || !use.meters.find(limit.meter)) continue;
        if (!std::exchange(is_open, true)) writer.key("namedLimits").begin_object();
        write_quota_standing(writer.key(limit.name), limit, standing_of(limit, use, row.last),
                             row.last);
    }
    if (is_open) writer.end_object();
}

// From the charge's event, so that a repeat gets the same answer. Empty if it can't be read.
template <class Billing>
std::string charge_result(const AdminDoor& door, const Billing& asked, const Receipt& receipt) {
    const std::uint64_t seq = receipt.first_seq;
    constexpr bool is_refund = std::is_same_v<Billing, RefundKey>;
    const KeyId& id = asked.key;
    const std::optional<PastEvent> read = door.history().event(seq);
    const auto* charge = read ? get_if<KeysUsed>(&read->event.body) : nullptr;
    const std::optional<PastKey> key = door.past().key_at(id, seq);
    if (!charge || !charge->is_charge() || !key) return {};
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("keyId", to_text(id));
    writer.field("cost", is_refund ? asked.cost : charge->rows.front().cost);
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
    if (!write_billed_meters(writer, door, receipt, id, asked.meters)) return {};
    write_billed_limits(writer, door, charge->rows.back(), seq);
    writer.end_object();
    return body;
}

template <class Billing>
ChangeOrProblem bill_key(AdminDoor& door, Exchange& exchange, KeyId key) {
    UnitsBody body = TRY(parse_charge(exchange.request.body));
    const Billing asked{.key = key, .cost = body.units, .meters = std::move(body.meters)};
    const auto answer = [&door, &exchange, asked](const Receipt& receipt) -> Handled {
        std::string result = charge_result(door, asked, receipt);
        if (result.empty()) return ApiError::internal;
        if (receipt.refunded_earlier > 0 && !receipt.replayed) {
            append_header(exchange.response.headers, "X-Keyledger-Refunded-Earlier",
                          receipt.refunded_earlier);
        }
        return answer_json(exchange, 200, std::move(result));
    };
    return AdminChange{.command = asked, .remarks = std::move(body.remarks), .answer = answer};
}

// A light edge vouches only for the keys of its group, and only while that group exists.
bool is_within_its_group(const Tables& tables, const CheckReceipt& receipt) {
    if (!receipt.group) return true;
    const auto edges = tables.edges();
    const EdgeGroup* group = edges->find_group(*receipt.group);
    const ReadGuard reading = tables.read();
    const KeyEntry* key = tables.find_key(receipt.key);
    return group && key && group->has_workspace(key->workspace.slug);
}

// From the refund's event, so that a repeat gets the same answer.
Handled answer_refunded_check(const AdminDoor& door, Exchange& exchange, const Receipt& receipt,
                              const MeterAmounts& meters) {
    const std::optional<PastEvent> read = door.history().event(receipt.first_seq);
    const auto* refund = read ? get_if<KeysUsed>(&read->event.body) : nullptr;
    if (!refund || !refund->is_charge()) return ApiError::internal;
    const UseRow& row = refund->rows.front();
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("keyId", to_text(row.key)).field("refunded", row.refunded);
    if (!write_billed_meters(writer, door, receipt, row.key, meters)) return ApiError::internal;
    writer.end_object();
    return answer_json(exchange, 200, std::move(body));
}

}  // namespace

ChangeOrProblem create_account(AdminDoor& door, Exchange& exchange) {
    CreateKeyBody body = TRY(parse_create_account(exchange.request.body));
    body.command.workspace = exchange.captures.front();
    return create_without_token(door, exchange, std::move(body));
}

ChangeOrProblem charge_key(AdminDoor& door, Exchange& exchange, KeyId key) {
    return bill_key<ChargeKey>(door, exchange, key);
}

ChangeOrProblem refund_key(AdminDoor& door, PendingRefunds& pending, Exchange& exchange,
                           KeyId key) {
    AdminChange change = TRY(bill_key<RefundKey>(door, exchange, key));
    if (is_free_key(door.tables(), key)) return change;  // no units are on their way
    const auto ticket =
        std::make_shared<PendingRefunds::Ticket>(pending, get<RefundKey>(change.command));
    change.prepare = [&door, ticket] { return wait_for_late_checks(door, *ticket); };
    return change;
}

ChangeOrProblem refund_by_receipt(AdminDoor& door, PendingRefunds& pending, const LogKeys& keys,
                                  Exchange& exchange, const Caller& caller) {
    const std::string text = TRY(parse_check_refund(exchange.request.body));
    const auto signing = keys.load()->signing;
    if (!signing) return ApiError::unavailable;
    const Timestamp now = door.now();
    const auto receipt = ReceiptKey::open(text, caller.authority.admin_key(), *signing, now);
    if (!receipt || !is_within_its_group(door.tables(), *receipt)) return ApiError::invalid_receipt;
    if (std::chrono::abs(now - receipt->time) > receipt_lifetime)
        return Rejection{Refusal::receipt_expired};

    const RefundKey refund{
        receipt->key, receipt->cost,
        ShownCheck{
            .time = receipt->time, .keyed = receipt->keyed, .is_further = receipt->is_further},
        receipt->meters};
    AdminChange change{.command = refund, .remarks = {}};
    change.answer = [&door, &exchange, meters = refund.meters](const Receipt& committed) {
        return answer_refunded_check(door, exchange, committed, meters);
    };
    // The receipt takes the place of an Idempotency-Key. For a keyed check, the leader replaces it.
    const std::string nonce(receipt->nonce.begin(), receipt->nonce.end());
    const Digest slot = sha256({"receipt\n", nonce});
    exchange.idempotency = Idempotency{.slot = slot};
    if (receipt->keyed || door.history().log().row(Family::idempotency, ledger::view_of(slot)))
        return change;
    const auto prepared = std::make_shared<ReceiptRefund>(pending, refund);
    change.prepare = [&door, prepared] { return prepare_receipt_refund(door, prepared); };
    change.amend = [prepared](Command& command) { command = prepared->command; };
    return change;
}

ChangeOrProblem credit_key(AdminDoor& door, Exchange& exchange, KeyId key) {
    UnitsBody body = TRY(parse_credit(exchange.request.body));
    return AdminChange{.command = CreditKey{key, body.units, body.is_negative, body.meter},
                       .remarks = std::move(body.remarks),
                       .answer = changed_key_answer(door, exchange, key)};
}

}}  // namespace keyledger::http

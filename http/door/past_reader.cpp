#include "http/door/past_reader.hpp"

#include "http/verify/customer_document.hpp"
#include "ledger/rules/billing_period.hpp"
#include "projections/history/running_period.hpp"
#include "projections/history/standings.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

std::optional<PastKey> PastReader::key_alone(const KeyId& key, std::uint64_t seq) const {
    {
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = tables_.find_key(key);
        if (!entry) return {};
        PastKey newest{entry->state(), entry->use()};
        if (newest.state.seq <= seq && history_.rewind_plan(newest.state, seq)) return newest;
    }
    return history_.key_at(key, seq);
}

std::optional<PastKey> PastReader::with_account(std::optional<PastKey> key,
                                                std::uint64_t seq) const {
    if (!key || !key->state.settings.account) return key;
    const auto event =
        seq < tables_.applied() ? read_impersonal_event(history_.log(), seq) : std::nullopt;
    const Timestamp at = event ? event->envelope.time : now();
    key->account_standing = Standings(history_, tables_).imposed_on(key->state, seq, at);
    return key;
}

std::optional<PastKey> PastReader::key_at(const KeyId& key, std::uint64_t seq) const {
    return with_account(key_alone(key, seq), seq);
}

std::optional<PastKey> PastReader::key_as_of(const KeyId& key, std::uint64_t seq) const {
    std::optional<PastKey> past = key_alone(key, seq);
    if (past && past->use.last_seq > seq) past = history_.key_at(key, seq);
    return with_account(std::move(past), seq);
}

std::optional<AsOf> PastReader::as_of(const std::optional<AskedMoment>& moment) const {
    const std::uint64_t applied = tables_.applied();
    if (!moment) return AsOf{applied, now()};
    std::optional<Timestamp> asked_time;
    if (const auto* given = std::get_if<Timestamp>(&*moment)) asked_time = *given;
    if (const auto* number = std::get_if<std::uint64_t>(&*moment); number && *number > applied)
        asked_time = past_unix_time(*number, now());
    if (asked_time) {
        const std::optional<std::uint64_t> seq = history_.seq_at(*asked_time, applied);
        return seq ? std::optional(AsOf{*seq, *asked_time}) : std::nullopt;
    }
    const auto* const judged = std::get_if<JudgedEvent>(&*moment);
    const std::uint64_t seq = judged ? judged->seq : std::get<std::uint64_t>(*moment);
    const std::optional<PastEvent> last = seq <= applied ? history_.event(seq) : std::nullopt;
    if (!last) return {};
    const Timestamp time = last->event.envelope.time;
    return AsOf{seq, judged ? std::max(judged->at, time) : time};
}

std::optional<PastKey> PastReader::key_after(const KeyId& key, std::uint64_t seq) const {
    std::optional<PastKey> past = key_as_of(key, seq);
    if (!past || past->has_exact_quota) return past;
    const std::optional<PastKey> newest = key_at(key, no_end);
    if (!newest || newest->state.quota() != past->state.quota()) return past;
    past->use.quota_spent = newest->use.quota_spent;
    past->use.quota_window = newest->use.quota_window;
    past->use.credits = newest->use.credits;
    return past;
}

std::optional<PastKey> PastReader::key_to_change(const KeyId& key) const {
    std::optional<PastKey> past = key_at(key, tables_.applied());
    if (!past || !past->state.quota() || past->use.last_seq <= past->state.seq) return past;
    const std::optional<PastEvent> last = history_.event(past->use.last_seq);
    const auto* used = last ? get_if<KeysUsed>(&last->event.body) : nullptr;
    past->is_last_charged = used && used->is_charge();
    return past;
}

KeyUse PastReader::use_for(KeyReader reader, const KeyState& key, KeyUse use) const {
    const auto& quota = key.quota();
    if (reader != KeyReader::customer || !quota || !key.settings.account) return use;
    const std::optional<PastKey> account = key_at(*key.settings.account, no_end);
    if (!account || !is_shared_account(account->state) || account->state.quota() != quota)
        return use;
    if (quota_remaining(*quota, account->use, now()) < quota_remaining(*quota, use, now())) {
        use.quota_spent = account->use.quota_spent;
        use.quota_window = account->use.quota_window;
        use.credits = account->use.credits;
    }
    return use;
}

void PastReader::write_customer(JsonWriter& writer, KeyState customer, KeyUse use,
                                Timestamp at) const {
    Plans plans;
    {
        const ReadGuard reading = tables_.read();
        plans = tables_.workspace(customer.workspace).state.load()->plans;
    }
    const CalendarPeriod period = running_period(history_, customer, plans, at);
    anticipate_next_plan(customer, use, plans, at, tables_.formats()->agreed);
    write_customer_members(writer, customer, use, period, at);
}

std::vector<KeyId> PastReader::keys_of(const Receipt& receipt) const {
    std::vector<KeyId> keys;
    for (std::uint64_t i = 0; i < receipt.events; ++i) {
        const std::optional<PastEvent> event = history_.event(receipt.first_seq + i);
        if (const KeyId* key = event ? key_of(event->event.body) : nullptr) keys.push_back(*key);
    }
    return keys;
}

KeyId PastReader::created_key(const KeyId& asked, const Receipt& receipt) const {
    if (!receipt.replayed) return asked;
    // The events of a new account come first, and those of its opening counts last.
    for (std::uint64_t i = receipt.events; i-- > 0;) {
        const std::optional<PastEvent> past = history_.event(receipt.first_seq + i);
        if (const auto* created = past ? get_if<KeyCreated>(&past->event.body) : nullptr)
            return created->key;
    }
    return asked;
}

}}  // namespace keyledger::http

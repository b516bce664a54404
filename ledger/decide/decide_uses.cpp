#include "ledger/decide/decide_uses.hpp"

#include "ledger/decide/flush_charges.hpp"
#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <span>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t row_fixed_bytes = 176;  // without its texts, with their pointers
constexpr std::size_t environment_bytes_max = 64;
constexpr std::size_t rows_of_event_max = use_rows_bytes_max / row_fixed_bytes;

// Rows that speak of the same key keep together: one event holds all of them, or, where they are
// too many, several that follow each other.
std::size_t key_rows(std::span<const UseRow> rows, std::size_t first) {
    std::size_t last = first;
    while (last < rows.size() && rows[last].key == rows[first].key) ++last;
    return last - first;
}

std::size_t stored_bytes(std::span<const UseRow> rows, std::size_t first, std::size_t end) {
    std::size_t bytes = 0;
    for (std::size_t i = first; i < end; ++i) bytes += stored_bytes(rows[i]);
    return bytes;
}

// The clock of who counted them may be ahead of the ledger's. No use is later than the event that
// tells of it: who looks for a key's last use relies on that.
void hold_to_ledger_time(UseRow& row, Timestamp now) {
    row.first = std::min(row.first, now);
    row.last = std::min(row.last, now);
}

std::string joined(const std::vector<std::string>& scopes) {
    std::string text;
    for (const std::string& scope : scopes) {
        if (!text.empty()) text += ',';
        text += scope;
    }
    return text;
}

// The key that a use is of.
struct AskedKey {
    const KeyState& key;
    const Secret& secret;
    const WorkspaceDocument& workspace;
    KeyTerms terms;
};

std::optional<AskedKey> find_asked(const Circumstances& given, const UseKey& command) {
    const KeyState* key = key_of_token(given, command.digest);
    if (!key) return {};
    const WorkspaceState* workspace = given.state.workspace(key->workspace);
    assert(workspace);
    return AskedKey{*key, *find_secret(*key, command.digest), workspace->document,
                    KeyTerms(*key, workspace->document, account_of(given.state, *key))};
}

// Without regard to limits.
UseVerdict judged(const Circumstances& given, const UseKey& command, const AskedKey& asked) {
    const std::vector<std::string_view> scopes(command.scopes.begin(), command.scopes.end());
    Question question{.workspace = {},
                      .environment = {},
                      .scopes = scopes,
                      .resource = {},
                      .address = command.address,
                      .origin = command.origin};
    if (command.workspace) question.workspace = *command.workspace;
    if (command.environment) question.environment = *command.environment;
    if (command.resource) question.resource = {command.resource->kind, command.resource->id};
    const auto& [key, secret, workspace, terms] = asked;
    UseVerdict verdict;
    verdict.key = key.id;
    verdict.secret_version = secret.version;
    const AccountStanding standing = terms.standing();
    if (standing.outcome(given.now) == Outcome::valid && !standing.scopes) {
        verdict.outcome = judge(key, secret, workspace, question, given.now);
    } else {
        KeyState restricted = key;
        standing.impose_on(restricted);
        verdict.outcome = judge(restricted, secret, workspace, question, given.now);
    }
    return verdict;
}

UseRow row_of(const Circumstances& given, const UseKey& command, const AskedKey& asked) {
    UseRow row = spending_row(given, asked.key, asked.terms.cost_of(command.cost));
    row.secret_version = asked.secret.version;
    row.scope = joined(command.scopes);
    if (command.resource) row.resource = command.resource->kind + '/' + command.resource->id;
    if (command.record_address && command.address) row.address = to_text(*command.address);
    row.derived = command.derived;
    row.count = 1;
    row.spent = command.is_further ? 0 : 1;
    if (command.meters.empty() && row.cost == command.cost) return row;
    asked.terms.record({command.cost, command.meters}, row.cost, row.meters.edit());
    drop_unknown_meters(asked.workspace, row);
    return row;
}

}  // namespace

std::size_t stored_bytes(const UseRow& row) {
    const std::size_t environment = row.billed ? row.billed->environment.size() : 0;
    const std::size_t meters = row.meters ? row.meters->stored_bytes() : 0;
    return row_fixed_bytes + row.scope.size() + row.resource.size() + environment + meters;
}

void drop_unknown_meters(const WorkspaceDocument& workspace, UseRow& row) {
    const auto is_unknown = [&](const MeterUse& use) {
        return use.meter == cost_meter ? use.units != 0 : !find_meter(workspace, use.meter);
    };
    if (std::ranges::none_of(row.meters->uses, is_unknown)) return;
    auto& uses = row.meters.edit().uses;
    uses.erase(std::ranges::remove_if(uses, is_unknown).begin(), uses.end());
}

std::size_t stored_bytes_max(const UseKey& use) {
    std::size_t bytes = 2 * (row_fixed_bytes + row_widening_bytes) + environment_bytes_max;
    bytes += use.meters.size() * meter_stored_bytes / 3;
    if (use.idempotency) bytes += shared_check_bytes;
    for (const std::string& scope : use.scopes) bytes += scope.size() + 1;
    return use.resource ? bytes + use.resource->kind.size() + 1 + use.resource->id.size() : bytes;
}

Result<Decision> decision_on(const Circumstances& given, const UseKey& command) {
    Decision decision;
    const std::optional<AskedKey> asked = find_asked(given, command);
    if (!asked) return decision;
    decision.use = judged(given, command, *asked);
    if (command.assumed_meters && decision.use.outcome == Outcome::valid &&
        *command.assumed_meters != meters_of_scopes(asked->workspace.meters, command.scopes))
        decision.use.deny_as_outdated();
    admit_check(given, asked->terms, command, decision.use);
    if (decision.use.outcome != Outcome::valid) return decision;
    // The recount comes before the check, so it has failed to read the history.
    if (customer_to_recount(given.state, command, given.now, true))
        return Rejection{Refusal::stale_revision};
    const KeyState& key = asked->key;
    KeysUsed used;
    used.rows.push_back(row_of(given, command, *asked));
    add_account_part(given, key, used.rows);
    decision.events.push_back(on_uses_stream(system_slug, std::move(used)));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ChargeKey& command) {
    const KeyState* key = TRY(key_to_bill(given, command.key));
    TRY(require_meters_of(given, *key, command.meters));
    const KeyTerms terms = terms_of(given.state, *key);
    std::vector rows{spending_row(given, *key, terms.cost_of(command.cost))};
    for (const auto& [meter, units] : command.meters)
        rows[0].meters.edit().uses.push_back(
            {meter, static_cast<std::int64_t>(terms.cost_of(units))});
    add_account_part(given, *key, rows);
    return billed(given, std::move(rows));
}

UseVerdict judge_again(const Circumstances& given, const UseKey& command) {
    const std::optional<AskedKey> asked = find_asked(given, command);
    if (!asked) return {};
    UseVerdict verdict = judged(given, command, *asked);
    list_limits(given, asked->terms, command, verdict);
    return verdict;
}

Result<Decision> decision_on(const Circumstances& given, const RecordUses& command) {
    Decision decision;
    const FlushTag& flush = command.flush;
    if (flush.number <= given.state.ledger_state().last_flush(flush.node, flush.boot))
        return decision;
    // Rows are large, so each is copied once, straight into its event.
    std::span<const UseRow> rows = command.rows;
    std::vector<UseRow> sorted;
    // They come in this order, but for uses that are told one by one.
    if (!std::ranges::is_sorted(rows, {}, &UseRow::key)) {
        sorted = command.rows;
        std::ranges::stable_sort(sorted, {}, &UseRow::key);
        rows = sorted;
    }
    const bool charges = !rows.empty() && (given.state.has_customers() ||
                                           std::ranges::any_of(rows, &UseRow::overdrawn));
    const auto is_wide = [](const UseRow& row) { return row.derived || row.meters; };
    const std::size_t widening =
        charges || std::ranges::any_of(rows, is_wide) ? row_widening_bytes : 0;
    std::size_t expected_until = 0;
    KeysUsed used{.flush = flush, .rows = {}};
    std::size_t used_bytes = 0;
    const auto end_event = [&] {
        decision.events.push_back(on_uses_stream(system_slug, std::move(used)));
        used = {.flush = flush, .rows = {}};
        used_bytes = 0;
    };
    for (std::size_t first = 0; first < rows.size();) {
        const std::size_t end = first + key_rows(rows, first);
        const std::size_t key_bytes = stored_bytes(rows, first, end) + (end - first) * widening;
        if (!used.rows.empty() && used_bytes + key_bytes > use_rows_bytes_max) end_event();
        if (first >= expected_until) {
            given.state.expect_uses(rows.subspan(first));
            expected_until = first + uses_expected_at_once;
        }
        const KeyUse before = given.state.use(rows[first].key);
        std::uint64_t total = before.total;
        std::uint64_t prev_seq = before.last_seq;
        for (; first < end; ++first) {
            const std::size_t bytes = stored_bytes(rows[first]) + widening;
            if (!used.rows.empty() && used_bytes + bytes > use_rows_bytes_max) {
                prev_seq = given.state.next_seq() + decision.events.size();
                end_event();
            }
            if (used.rows.empty()) {
                used.rows.reserve(std::min(rows.size() - first, rows_of_event_max));
            }
            UseRow& row = used.rows.emplace_back(rows[first]);
            total += row.count;
            row.total = total;
            row.prev_seq = prev_seq;
            hold_to_ledger_time(row, given.now);
            row.overdrawn = row.overdrawn && row.is_valid_check() && row.cost > 0;
            used_bytes += bytes;
        }
    }
    if (!used.rows.empty()) decision.events.push_back(on_uses_stream(system_slug, std::move(used)));
    if (charges) charge_flush(given, decision.events);
    return decision;
}

}}  // namespace keyledger::ledger

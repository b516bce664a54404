#include "ledger/decide/decide_uses.hpp"

#include "ledger/base/workers.hpp"
#include "ledger/decide/spending.hpp"
#include "ledger/rules/evolve.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <span>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t row_fixed_bytes = 176;  // without its texts, with their pointers

Draft on_uses_stream(KeysUsed used) {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::uses, .key = {}},
            .body = std::move(used)};
}

// What decides where a row goes. Rows are large, so a serial pass over these is much faster.
struct RowShape {
    std::uint32_t bytes = 0;
    std::int8_t order = 1;  // of its key to that of the row before: -1, 0 or 1
};

std::vector<RowShape> shapes_of(std::span<const UseRow> rows) {
    std::vector<RowShape> shapes(rows.size());
    for_each_range(rows.size(), parts_for(rows.size(), part_rows_min),
                   [&](std::size_t begin, std::size_t end) {
                       for (std::size_t i = begin; i < end; ++i) {
                           shapes[i].bytes = static_cast<std::uint32_t>(stored_bytes(rows[i]));
                           if (i > 0 && rows[i].key <= rows[i - 1].key)
                               shapes[i].order = rows[i].key == rows[i - 1].key ? 0 : -1;
                       }
                   });
    return shapes;
}

// The clock of who counted them may be ahead of the ledger's. No use is later than the event that
// tells of it: who looks for a key's last use relies on that.
void hold_to_ledger_time(UseRow& row, Timestamp now) {
    row.first = std::min(row.first, now);
    row.last = std::min(row.last, now);
}

// The first row of each event, and then the end of the rows. The rows of a key keep together: one
// event holds all of them, or, where they are too many, several that follow each other.
std::vector<std::size_t> event_begins(std::span<const RowShape> rows) {
    std::vector<std::size_t> begins{0};
    std::size_t event_bytes = 0;
    const auto make_room = [&](std::size_t row, std::size_t bytes) {
        if (event_bytes == 0 || event_bytes + bytes <= use_rows_bytes_max) return;
        begins.push_back(row);
        event_bytes = 0;
    };
    for (std::size_t row = 0; row < rows.size();) {
        std::size_t end = row + 1, key_bytes = rows[row].bytes;
        for (; end < rows.size() && rows[end].order == 0; ++end) key_bytes += rows[end].bytes;
        make_room(row, key_bytes);
        for (; row < end; ++row) {
            make_room(row, rows[row].bytes);
            event_bytes += rows[row].bytes;
        }
    }
    if (!rows.empty()) begins.push_back(rows.size());
    return begins;
}

// Copies the rows into the events from `first` to `end`, and continues each key's chain. A key
// whose rows span several events is done by the call that has the first of them.
void fill_events(const Circumstances& given, std::span<const UseRow> rows,
                 std::span<const std::size_t> begins, std::size_t first, std::size_t end,
                 std::span<Draft> events) {
    const auto continues_key = [&](std::size_t row) {
        return row > 0 && row < rows.size() && rows[row].key == rows[row - 1].key;
    };
    while (continues_key(begins[first])) ++first;
    while (continues_key(begins[end])) ++end;
    std::uint64_t total = 0, prev_seq = 0;
    for (std::size_t event = first; event < end; ++event) {
        std::vector<UseRow>& filled = std::get<KeysUsed>(events[event].body).rows;
        filled.reserve(begins[event + 1] - begins[event]);
        for (std::size_t i = begins[event]; i < begins[event + 1]; ++i) {
            if (filled.size() % uses_expected_at_once == 0)
                given.state.expect_uses(rows.subspan(i));
            if (!continues_key(i)) {
                const KeyUse before = given.state.use(rows[i].key);
                total = before.total;
                prev_seq = before.last_seq;
            } else if (filled.empty()) {
                prev_seq = given.state.next_seq() + event - 1;
            }
            UseRow& row = filled.emplace_back(rows[i]);
            total += row.count;
            row.total = total;
            row.prev_seq = prev_seq;
            hold_to_ledger_time(row, given.now);
        }
    }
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
};

std::optional<AskedKey> find_asked(const Circumstances& given, const UseKey& command) {
    const KeyState* key = key_of_token(given, command.digest);
    if (!key) return {};
    const WorkspaceState* workspace = given.state.workspace(key->workspace);
    assert(workspace);
    return AskedKey{*key, *find_secret(*key, command.digest), workspace->document};
}

const KeyState* account_with_quota(const Circumstances& given, const KeyState& key) {
    const KeyState* account = account_of(given.state, key);
    return account && account->settings.quota ? account : nullptr;
}

// Without regard to limits; with what is left of its quota.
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
    const auto& [key, secret, workspace] = asked;
    UseVerdict verdict;
    verdict.key = key.id;
    verdict.secret_version = secret.version;
    verdict.outcome = judge(key, secret, workspace, question, given.now);
    if (const auto& quota = key.settings.quota)
        verdict.quota_remaining = quota_remaining(*quota, given.state.use(key.id), given.now);
    if (const KeyState* account = account_with_quota(given, key)) {
        verdict.account_remaining =
            quota_remaining(*account->settings.quota, given.state.use(account->id), given.now);
    }
    return verdict;
}

UseRow row_of(const Circumstances& given, const UseKey& command, const AskedKey& asked,
              std::uint64_t cost) {
    UseRow row = spending_row(given, asked.key, cost);
    row.secret_version = asked.secret.version;
    row.scope = joined(command.scopes);
    if (command.resource) row.resource = command.resource->kind + '/' + command.resource->id;
    if (command.record_address && command.address) row.address = to_text(*command.address);
    row.count = 1;
    row.spent = 1;
    return row;
}

UseRow charge_row(const Circumstances& given, const KeyState& key, std::uint64_t cost) {
    UseRow row = spending_row(given, key, cost);
    if (const auto& quota = key.settings.quota) {
        KeyUse use = given.state.use(key.id);
        evolve(use, row, &*quota, given.state.next_seq());
        row.balance = quota_balance(*quota, use, given.now);
    }
    return row;
}

}  // namespace

std::size_t stored_bytes(const UseRow& row) {
    return row_fixed_bytes + row.scope.size() + row.resource.size();
}

Result<Decision> use_key(const Circumstances& given, const UseKey& command) {
    Decision decision;
    const std::optional<AskedKey> asked = find_asked(given, command);
    if (!asked) return decision;
    decision.use = judged(given, command, *asked);
    if (decision.use.outcome != Outcome::valid) return decision;
    const KeyState& key = asked->key;
    UseVerdict& verdict = decision.use;
    verdict.exceeded = admit_check(given, key, asked->workspace, command.cost);
    if (verdict.exceeded != Limit::none) {
        const bool is_rate =
            verdict.exceeded == Limit::rate || verdict.exceeded == Limit::account_rate;
        verdict.outcome = is_rate ? Outcome::rate_limited : Outcome::quota_exceeded;
        return decision;
    }
    const KeyState* account = account_with_quota(given, key);
    KeysUsed used;
    used.rows.push_back(
        row_of(given, command, *asked, key.settings.quota || account ? command.cost : 0));
    if (key.settings.quota) verdict.quota_remaining -= static_cast<std::int64_t>(command.cost);
    if (account && command.cost > 0) {
        verdict.account_remaining -= static_cast<std::int64_t>(command.cost);
        used.rows.push_back(spending_row(given, *account, command.cost));
    }
    decision.events.push_back(on_uses_stream(std::move(used)));
    return decision;
}

// The key's status doesn't matter: the work was done.
Result<Decision> charge_key(const Circumstances& given, const ChargeKey& command) {
    const KeyState* key = given.state.key(command.key);
    if (!key) return Rejection{Refusal::key_not_found, "", {to_text(command.key)}};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != key->revision) return Rejection{Refusal::stale_revision};
    TRY(require_format(given, limits_format));
    KeysUsed used;
    used.rows.push_back(charge_row(given, *key, command.cost));
    if (const KeyState* account = account_with_quota(given, *key))
        used.rows.push_back(charge_row(given, *account, command.cost));
    Decision decision;
    decision.events.push_back(on_uses_stream(std::move(used)));
    return decision;
}

UseVerdict judge_again(const Circumstances& given, const UseKey& command) {
    const std::optional<AskedKey> asked = find_asked(given, command);
    return asked ? judged(given, command, *asked) : UseVerdict{};
}

Result<Decision> record_uses(const Circumstances& given, const RecordUses& command) {
    Decision decision;
    const FlushTag& flush = command.flush;
    if (flush.number <= given.state.last_flush(flush.node, flush.boot)) return decision;
    // Rows are large, so each is copied once, straight into its event.
    std::span<const UseRow> rows = command.rows;
    std::vector<RowShape> shapes = shapes_of(rows);
    std::vector<UseRow> sorted;
    // They come in this order, but for uses that are told one by one.
    if (std::ranges::find(shapes, -1, &RowShape::order) != shapes.end()) {
        sorted = command.rows;
        std::ranges::stable_sort(sorted, {}, &UseRow::key);
        rows = sorted;
        shapes = shapes_of(rows);
    }
    const std::vector<std::size_t> begins = event_begins(shapes);
    decision.events.assign(begins.size() - 1, on_uses_stream({.flush = flush, .rows = {}}));
    for_each_range(decision.events.size(), parts_for(rows.size(), part_rows_min),
                   [&](std::size_t first, std::size_t end) {
                       fill_events(given, rows, begins, first, end, decision.events);
                   });
    return decision;
}

}}  // namespace keyledger::ledger

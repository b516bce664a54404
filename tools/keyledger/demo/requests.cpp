#include "tools/keyledger/demo/requests.hpp"

#include "ledger/policy/spending.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/judge.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ratio>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using namespace std::chrono_literals;

using Hours = std::chrono::duration<double, std::ratio<3600>>;

constexpr double slips_share = 0.01;
constexpr double rushes_per_hour = 0.01;
constexpr std::string_view strange_address = "198.51.100.9", strange_agent = "ventas";

// For each hour of the day, in percent of the busiest.
using Day = std::array<std::uint8_t, 24>;
constexpr Day steady{45, 40, 37, 35, 36, 41, 52, 66, 82, 94, 100, 97,
                     90, 92, 96, 94, 88, 81, 76, 72, 66, 60, 54,  49};
constexpr Day office{0,  0,  0,  0,  0,  1,  4,  21, 70, 95, 100, 91,
                     64, 79, 96, 92, 75, 44, 17, 8,  5,  3,  1,   0};
constexpr Day evening{11, 6,  3,  2,  2,  4,  12, 24, 35,  41, 46, 51,
                      61, 56, 50, 49, 55, 66, 81, 95, 100, 91, 62, 27};
constexpr Day nightly{0, 0, 100, 35};
// The share of each day of the week, from Monday.
constexpr std::array week_shape{0.93, 1.0, 0.97, 0.91, 0.84, 0.62, 0.68};

const Day& day_of(Rhythm rhythm) {
    switch (rhythm) {
        case Rhythm::office:
            return office;
        case Rhythm::evening:
            return evening;
        case Rhythm::nightly:
            return nightly;
        case Rhythm::steady:
            break;
    }
    return steady;
}

double busyness(const DemoClient& client, Timestamp time) {
    const Timestamp local = time + std::chrono::hours(client.hours_from_utc);
    const auto day = std::chrono::floor<std::chrono::days>(local);
    const unsigned weekday = std::chrono::weekday(day).iso_encoding();
    const bool is_quiet = client.program->rhythm == Rhythm::office && weekday > 5;
    const auto hour = static_cast<std::size_t>((local - day) / 1h);
    return day_of(client.program->rhythm).at(hour) * week_shape.at(weekday - 1) *
           (is_quiet ? 0.0008 : 0.01);
}

// How many requests are expected in a time, and between which moments of it.
struct Stretch {
    double expected = 0;
    Timestamp first{}, last{};
};

Stretch stretch_of(const DemoClient& client, Timestamp begin, Timestamp end) {
    Stretch stretch;
    for (Timestamp next; begin < end; begin = next) {
        next = std::min<Timestamp>(end, std::chrono::floor<std::chrono::hours>(begin) + 1h);
        const double per_hour = client.program->per_hour * client.size * busyness(client, begin);
        const double expected = per_hour * Hours(next - begin).count();
        if (expected == 0) continue;
        if (stretch.expected == 0) stretch.first = begin;
        stretch.expected += expected;
        stretch.last = next;
    }
    return stretch;
}

// When the key's state changes by itself next, so that checks before and after may differ.
Timestamp next_turn(const KeyState& key, Timestamp after, Timestamp end) {
    const auto look_at = [&](const std::optional<Timestamp>& turn) {
        if (turn && *turn > after) end = std::min(end, *turn);
    };
    look_at(key.settings.not_before);
    look_at(key.settings.expires_at);
    for (const Secret& secret : key.secrets) look_at(secret.valid_until);
    return end;
}

// The requests of one client in a time in which its key does not change.
class Requests {
public:
    Requests(const LedgerView& state, DemoClient& client, const KeyState& key, Dice& dice,
             std::vector<UseRow>& rows)
        : state_(state),
          client_(client),
          program_(*client.program),
          key_(key),
          workspace_(state.workspace(key.workspace)->document),
          dice_(dice),
          rows_(rows) {}

    void count(Timestamp begin, Timestamp end) {
        const Stretch stretch = stretch_of(client_, begin, end);
        const Secret& current = key_.secrets.back();
        const Question asked = question();
        std::uint32_t all = how_many(stretch.expected);
        if (program_.slip == Slip::rush) all += rush(stretch, asked, Hours(end - begin).count());
        if (key_.secrets.size() > 1) {
            const auto late = static_cast<std::uint32_t>(all * client_.late_share);
            add(stretch, late, asked, key_.secrets[key_.secrets.size() - 2]);
            all -= late;
        }
        add(stretch, all, asked, current);
        const std::uint32_t slips = dice_.about(stretch.expected * slips_share);
        const Question wrong = slipped(asked);
        const Outcome outcome = judge(key_, current, workspace_, wrong, stretch.first);
        if (outcome != Outcome::valid) add_rows(stretch, slips, outcome, wrong, current);
    }

private:
    std::uint32_t how_many(double expected) {
        if (!client_.is_exact) return dice_.about(expected);
        client_.unsent += expected;
        const auto whole = static_cast<std::uint32_t>(client_.unsent);
        client_.unsent -= whole;
        return whole;
    }

    Outcome outcome_of_account(Timestamp time) const {
        const KeyTerms terms = terms_of(state_, key_);
        const Outcome standing = terms.standing().outcome(time);
        if (standing != Outcome::valid || !terms.quota(Limit::account_quota)) return standing;
        const bool is_spent = quota_remaining(*terms.quota(Limit::account_quota),
                                              state_.use(terms.account->id), time) <= 0;
        return is_spent ? Outcome::quota_exceeded : Outcome::valid;
    }

    Question question() {
        scope_ = program_.asks;
        Question asked{.workspace = key_.workspace,
                       .environment = key_.environment,
                       .scopes = {&scope_, 1},
                       .resource = {},
                       .address = parse_address(client_.address)};
        if (!program_.agent.empty()) asked.resource = ResourceView{"agent", program_.agent};
        if (const auto& origins = key_.settings.allowed_origins; !origins.empty())
            asked.origin = origins.front();
        return asked;
    }

    // Not always wrong: another scope may be one that the key has.
    Question slipped(Question asked) {
        const auto& environments = workspace_.environments;
        switch (program_.slip) {
            case Slip::scope:
                scope_ = dice_.pick(workspace_.scopes).name;
                break;
            case Slip::environment:
                asked.environment = dice_.pick(environments).name;
                break;
            case Slip::workspace:
                asked.workspace = key_.workspace == "hostreach" ? "horneross" : "hostreach";
                break;
            case Slip::address:
                asked.address = parse_address(strange_address);
                break;
            case Slip::resource:
                asked.resource = ResourceView{"agent", strange_agent};
                break;
            case Slip::none:
            case Slip::rush:
                break;
        }
        return asked;
    }

    // Now and then a minute with more requests than its limit. Returns those within it.
    std::uint32_t rush(const Stretch& stretch, const Question& asked, double hours) {
        const RateLimit* limit = KeyTerms(key_, workspace_).rate();
        const Secret& current = key_.secrets.back();
        if (!limit || stretch.expected == 0 || !dice_.chance(rushes_per_hour * hours)) return 0;
        if (judge(key_, current, workspace_, asked, stretch.first) != Outcome::valid) return 0;
        const auto refused = static_cast<std::uint32_t>(20 + dice_.below(400));
        add_rows(stretch, refused, Outcome::rate_limited, asked, current);
        return limit->limit;
    }

    void add(const Stretch& stretch, std::uint32_t count, const Question& asked,
             const Secret& secret) {
        Outcome outcome = judge(key_, secret, workspace_, asked, stretch.first);
        if (outcome == Outcome::valid) outcome = outcome_of_account(stretch.first);
        const QuotaLimit* quota = KeyTerms(key_, workspace_).quota();
        if (outcome == Outcome::valid && quota) {
            // What spends a quota is decided one by one (plan_scenes.cpp).
            if (quota_remaining(*quota, state_.use(key_.id), stretch.first) > 0) return;
            outcome = Outcome::quota_exceeded;
        }
        // A program that is refused tries less often.
        if (outcome != Outcome::valid && !client_.is_exact) count = (count + 7) / 8;
        add_rows(stretch, count, outcome, asked, secret);
    }

    void add_rows(const Stretch& stretch, std::uint32_t count, Outcome outcome,
                  const Question& asked, const Secret& secret) {
        if (count == 0) return;
        const auto at = [&](double share) {
            return stretch.first +
                   std::chrono::floor<Duration>((stretch.last - stretch.first) * share);
        };
        const bool is_valid = outcome == Outcome::valid;
        UseRow row;
        row.key = key_.id;
        row.secret_version = secret.version;
        row.outcome = outcome;
        const KeyTerms terms = terms_of(state_, key_);
        row.overdrawn = is_valid && terms.quota(Limit::account_quota) != nullptr;
        row.scope = asked.scopes.front();
        if (is_valid && asked.resource)
            row.resource.append(asked.resource->kind).append("/").append(asked.resource->id);
        if (client_.is_each_told) {
            row.count = 1;
            row.spent = is_valid ? 1 : 0;
            row.cost = terms.cost_of(row.spent);
            row.address = std::string(client_.address);
            for (std::uint32_t i = 0; i < count; ++i) {
                row.first = row.last = at((i + dice_.below_one()) / count);
                rows_.push_back(row);
            }
            return;
        }
        row.count = count;
        row.spent = is_valid ? count : 0;
        row.cost = terms.cost_of(row.spent);
        const double gap = dice_.below_one() / count;
        row.last = at(1 - gap);
        row.first = count == 1 ? row.last : at(gap);
        rows_.push_back(std::move(row));
    }

    const LedgerView& state_;
    DemoClient& client_;
    const DemoProgram& program_;
    const KeyState& key_;
    const WorkspaceDocument& workspace_;
    Dice& dice_;
    std::vector<UseRow>& rows_;
    std::string_view scope_;  // that the question asks for
};

}  // namespace

double expected_requests(const DemoClient& client, Timestamp begin, Timestamp end) {
    return stretch_of(client, begin, end).expected;
}

void count_requests(const LedgerView& state, DemoClient& client, Timestamp until, Dice& dice,
                    std::vector<UseRow>& rows) {
    const Timestamp end = std::min(until, client.until);
    while (client.counted < end) {
        const KeyState& key = *state.key(client.key);
        const Timestamp turn = next_turn(key, client.counted, end);
        Requests(state, client, key, dice, rows).count(client.counted, turn);
        client.counted = turn;
    }
}

}}  // namespace keyledger::tools

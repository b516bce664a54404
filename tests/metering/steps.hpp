#pragma once
// What happens to both the model and the ledger. Any step is possible in any state, so a failing
// history can be shrunk by leaving steps out.

#include "tests/metering/model_calendar.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger::metering {

// Two customers, a plain account, and keys. They exist from `opening` on, without any plan.
enum Who : std::uint8_t { ann, bob, team, ann_live, ann_test, ann_dev, bob_live, team_live, solo };
inline constexpr Time opening = Date(std::chrono::year(2027) / 1 / 1);

struct Party {
    Who who;
    const char* name;
    const char* environment = "";
    std::optional<Who> account{};
};
inline constexpr std::array parties{
    Party{ann, "ann"},
    Party{bob, "bob"},
    Party{team, "team"},
    Party{ann_live, "ann_live", "live", ann},
    Party{ann_test, "ann_test", "test", ann},
    Party{ann_dev, "ann_dev", "dev", ann},
    Party{bob_live, "bob_live", "live", bob},
    Party{team_live, "team_live", "live", team},
    Party{solo, "solo", "test"},
};
// These have no quota at first.
inline constexpr std::array plan_slugs{"free", "pro", "ent", "prepaid"};

constexpr bool is_customer(Who who) {
    return who < team;
}
constexpr bool is_key(Who who) {
    return who > team;
}

struct Allowance {
    std::int64_t limit = 0;
    Calendar calendar{};
    bool has_overdraft = false;
    std::int64_t overage = 0;  // UnitModel knows none
    friend bool operator==(const Allowance&, const Allowance&) = default;
};

enum class Act : std::uint8_t {
    check,
    report,     // a node reports a check that it allowed at `time`
    take_back,  // with the receipt of the key's last check, if that is still valid
    charge,
    credit,  // negative units withdraw
    refund,
    move,  // to `account`
    set_plan,
    set_next_plan,
    set_quota,
    set_limit,        // a customer's exception of the limit alone
    set_billing_day,  // to that of `time`
    set_expiry,
    suspend,  // 0 units resume
    edit_plan,
    make_dev_free,  // 0 units undo it
    post,           // makes the statements final that are due
    prune,          // posts, and removes all details but those of `units` days
    restart,        // with units, it rebuilds
};

struct Step {
    Act act = Act::check;
    Who who = ann;
    std::int64_t units = 0;
    std::string plan{};
    std::optional<Allowance> quota{};
    std::optional<Who> account{};
    std::optional<Time> time{};
    Time at{};
    bool joins_batch = false;  // that of the step before it
    bool is_overdrawn = false;
    // Its units are emails, `named_quotas` are on those instead of on `cost`, and `set_limit` sets
    // the cap.
    bool is_metered = false;
    std::map<std::string, Allowance> named_quotas{};  // "main" has the longest window
};
using Steps = std::vector<Step>;

std::string spelled(const Step& step);
Steps random_steps(std::uint64_t seed, std::size_t count);
// All of them concern `ann`, and her meter `emails`.
Steps random_metered_steps(std::uint64_t seed, std::size_t count);

// What can be observed, by name. A missing fact is 0.
using Facts = std::map<std::string, std::string>;

inline void note(Facts& facts, const std::string& name, std::int64_t number) {
    if (number != 0) facts[name] = std::to_string(number);
}

}  // namespace keyledger::metering

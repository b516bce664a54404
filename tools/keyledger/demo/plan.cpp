#include "tools/keyledger/demo/plan.hpp"

#include "ledger/base/base62.hpp"
#include "ledger/values/secret.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using namespace std::chrono_literals;

constexpr Duration least_between_changes = 5min;

// Puts a time of any hour between 8 and 18 o'clock. Two times keep their order. Today's stay as
// they are: they would else be later than now.
Timestamp in_working_hours(Timestamp time, Timestamp now) {
    const auto day = std::chrono::floor<std::chrono::days>(time);
    if (day == std::chrono::floor<std::chrono::days>(now)) return time;
    return day + 8h + (time - day) * 10 / 24;
}

Submission submission_of(const DemoActor& by, Command command, std::string reason) {
    Submission submission;
    submission.command = std::move(command);
    submission.authority = by.authority;
    submission.actor = {
        .kind = ActorKind::admin_key, .id = by.authority.key, .address = by.address};
    submission.actor.identity = by.authority.identity;
    submission.reason = std::move(reason);
    return submission;
}

}  // namespace

Digest DemoPlanner::digest() {
    Digest drawn{};
    dice.fill(drawn);
    return drawn;
}

KeyId DemoPlanner::create(Timestamp time, const DemoActor& by, CreateKey key, std::string reason) {
    key.key = KeyId{mint_uuid7(time, dice)};
    if (key.digest == Digest{}) key.digest = digest();
    if (key.origin == Origin::minted) key.hint = random_base62(dice, hint_characters);
    const KeyId id = key.key;
    steps_.push_back({time, {}, submission_of(by, std::move(key), std::move(reason))});
    return id;
}

void DemoPlanner::rotate(Timestamp time, const DemoActor& by, const KeyId& key, Duration grace,
                         std::string reason) {
    RotateKey rotate{.key = key, .digest = digest(), .hint = {}, .grace = grace};
    rotate.hint = random_base62(dice, hint_characters);
    change(time, by, key, std::move(rotate), std::move(reason));
}

void DemoPlanner::change(Timestamp time, const DemoActor& by, std::optional<KeyId> key,
                         Command command, std::string reason) {
    steps_.push_back({time, key, submission_of(by, std::move(command), std::move(reason))});
}

void DemoPlanner::react(Timestamp time, const DemoActor& by, DemoReaction reaction) {
    steps_.push_back({time, {}, submission_of(by, {}, {}), std::move(reaction)});
}

void DemoPlanner::sign_up(const DemoActor& by, std::string_view workspace,
                          const DemoCustomer& owner, Timestamp billing_day) {
    const std::string metadata = R"({"crmId":)" + std::to_string(10'000 + dice.below(9000)) + "}";
    Timestamp time = now - std::chrono::days(30);  // so that everybody has a past statement
    for (DemoStep& step : steps_) {
        auto* key = get_if<CreateKey>(&step.submission.command);
        if (!key || key->workspace != workspace || key->settings.owner != owner.name) continue;
        time = std::min(time, step.time - 1min);
        key->settings.metadata = metadata;
        for (DemoClient& client : clients_)
            if (client.key == key->key) client.customer = owner.name;
    }
    SetCustomer set{.workspace = std::string(workspace),
                    .owner = std::string(owner.name),
                    .changed = plan_settings | bit_of(Setting::name) | bit_of(Setting::metadata)};
    set.settings.name = owner.name;
    set.settings.metadata = metadata;
    set.settings.plan = owner.plan;
    set.settings.billing_anchor = to_rfc3339(billing_day).substr(0, billing_anchor_bytes);
    change(time, by, {}, std::move(set), "subscription started");
    first_sign_up_ = std::min(first_sign_up_, time);
}

void DemoPlanner::suspend(Timestamp time, const DemoActor& by, std::string_view workspace,
                          std::string_view customer, std::string reason) {
    const auto command = [workspace, customer](const LedgerView& state) -> Command {
        return SuspendKey{state.customer(workspace, customer)->id};
    };
    steps_.push_back({time, {}, submission_of(by, {}, std::move(reason)), command, customer});
}

Timestamp DemoPlanner::moment(Timestamp from, Timestamp until) {
    const Timestamp least = from + least_between_changes;
    // Whether the range is empty depends on the time of day. Skipping the draw would change all
    // later ones.
    const Duration offset = dice.below(std::max(until - least, Duration(1)));
    if (until <= least) return least;
    return std::max(least, in_working_hours(least + offset, now));
}

DemoPlan DemoPlanner::finish() {
    std::ranges::stable_sort(steps_, {}, &DemoStep::time);
    return {std::move(steps_), std::move(clients_)};
}

std::vector<std::string> split_scopes(std::string_view scopes) {
    std::vector<std::string> split;
    for (;;) {
        const std::size_t comma = scopes.find(',');
        split.emplace_back(scopes.substr(0, comma));
        if (comma == scopes.npos) return split;
        scopes.remove_prefix(comma + 1);
    }
}

CreateKey key_for(const DemoProduct& product, const DemoCustomer& customer,
                  const DemoProgram& program) {
    CreateKey create;
    create.workspace = product.workspace;
    create.environment = program.environment;
    create.scopes = split_scopes(program.scopes);
    create.settings.name = program.name;
    create.settings.owner = customer.name;
    create.settings.metadata = R"({"plan":")" + std::string(customer.plan) + R"("})";
    if (!program.agent.empty())
        create.settings.resource = Resource{"agent", std::string(program.agent)};
    return create;
}

}}  // namespace keyledger::tools

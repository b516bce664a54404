#include "tests/replication/simulation/lease_life.hpp"

#include "tests/replication/simulation/light_fleet.hpp"

#include <functional>
#include <optional>
#include <string_view>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

class LifeOfLeases {
public:
    explicit LifeOfLeases(const LeaseWorldSettings& settings)
        : settings_(settings), world_(settings) {
        // Where a fault would show: right after the answer, on each node.
        world_.when_answered = [this] {
            for (auto& [id, node] : world_.nodes()) {
                for (const Millis delay : {0ms, 1ms, 5ms, 15ms}) check(node, delay);
            }
        };
        repeat(20ms, [this] { check(world_.any_node(), 0ms); });
        repeat(100ms, [this] { world_.change(world_.any_node()); });
        if (settings.has_light_edges) add_light_edges();
        if (!settings.has_faults) return;
        repeat(100ms, [this] {
            if (!world_.has_leader() || up_to(50ms) == 0ms) world_.elect(world_.any_node());
        });
        repeat(2'000ms, [this] { world_.change_members(world_.any_node()); });
        repeat(4'000ms, [this] {
            count("clean restarts");
            world_.restart(world_.any_node());
        });
        repeat(3'000ms, [this] {
            count("crashes");
            world_.crash(world_.any_node());
        });
        repeat(2'000ms, [this] {
            count("stopped processes");
            world_.any_node().stopped_until = world_.time().now() + up_to(4'000ms);
        });
        repeat(1'500ms, [this] {
            count("nodes cut off");
            LeaseWorld::Node& node = world_.any_node();
            node.is_cut_off = true;
            world_.time().after(up_to(6'000ms), [&node] { node.is_cut_off = false; });
        });
    }

    LeaseLife run() {
        while (world_.violation.empty() && world_.time().step(60s)) {
        }
        count("lost messages", world_.messages_lost);
        count("changes of members", world_.changes_of_members);
        life_.endured.time = world_.time().now();
        life_.violation = world_.violation;
        life_.answers = world_.answers;
        life_.elections = world_.elections;
        life_.changes_of_members = world_.changes_of_members;
        life_.longest_wait = world_.longest_wait;
        if (fleet_) life_.fleet = fleet_->counts();
        return life_;
    }

private:
    void add_light_edges() {
        fleet_.emplace(world_, settings_);
        repeat(100ms, [this] { fleet_->revoke(world_.any_node()); });
        if (!settings_.has_faults) return;
        repeat(1'000ms, [this] { count(fleet_->disturb_an_edge()); });
        repeat(1'000ms, [this] { fleet_->change_a_group(world_.any_node()); });
    }

    void count(std::string_view fault, std::uint64_t times = 1) {
        life_.endured.faults[fault] += times;
    }

    Millis up_to(Millis most) {
        return Millis(draw<Millis::rep>(world_.time().random(), 0, most.count()));
    }

    void repeat(Millis about, std::function<void()> action) {
        world_.time().after(up_to(2 * about), [this, about, action] {
            action();
            repeat(about, action);
        });
    }

    // Its thread may be left without a processor between any two steps.
    Millis pause() { return up_to(settings_.has_faults && up_to(9ms) == 0ms ? 4'000ms : 0ms); }

    void check(LeaseWorld::Node& node, Millis delay) {
        world_.on(node, delay, [this](LeaseWorld::Node& on_node) {
            const ReadLease lease = on_node.held->read_lease();
            const bool was_current = on_node.held->is_current(lease);
            world_.on(on_node, pause(), [this, lease, was_current](LeaseWorld::Node& same) {
                look_up(same, lease, was_current);
            });
        });
    }

    void look_up(LeaseWorld::Node& node, ReadLease lease, bool was_current) {
        const bool knows = node.applied >= world_.answered;
        world_.on(node, pause(), [this, lease, was_current, knows](LeaseWorld::Node& same) {
            bool accepted = same.held->is_current(lease);
            switch (settings_.mutation) {
                case LeaseMutation::lease_not_checked:
                    accepted = true;
                    break;
                case LeaseMutation::lease_after_look_up:
                    accepted = same.held->is_current();
                    break;
                case LeaseMutation::clock_before_look_up:
                    accepted = was_current;
                    break;
                default:
                    break;
            }
            (accepted ? life_.accepted : life_.refused) += 1;
            if (accepted && !knows) {
                world_.violation =
                    "a check was accepted that did not know what was answered before";
            }
        });
    }

    const LeaseWorldSettings settings_;
    LeaseWorld world_;
    std::optional<LightFleet> fleet_;
    LeaseLife life_;
};

}  // namespace

LeaseLife live(const LeaseWorldSettings& settings) {
    return LifeOfLeases(settings).run();
}

}  // namespace keyledger

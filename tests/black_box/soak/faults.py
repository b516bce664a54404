"""What happens to the cluster while clients use it. Each fault ends with three running voters."""

import random
import shutil

from harness.cluster import Node

from soak.feature import Feature
from soak.world import World, wait_for


def wait_for_traffic(world: World) -> None:
    """Returns once clients have had more verdicts, so that a fault meets requests under way."""
    first = len(world.uses)
    wait_for(lambda: sum(bool(use.code) for use in world.uses[first:]) >= 20, "traffic")


def wait_for_successor(world: World, leader: Node) -> None:
    def has_successor() -> bool:
        statuses = [node.status() for node in world.nodes if node is not leader]
        return any(status and status["leader"] == status["self"] for status in statuses)

    wait_for(has_successor, "another leader")


def kill_leader(world: World, _: random.Random) -> None:
    leader = world.wait_for_leader()
    leader.kill()
    wait_for_successor(world, leader)
    wait_for_traffic(world)
    leader.start()


def kill_follower(world: World, chance: random.Random) -> None:
    follower = chance.choice(world.followers())
    follower.kill()
    wait_for_traffic(world)
    follower.start()


def kill_all(world: World, chance: random.Random) -> None:
    for node in chance.sample(world.nodes, 3):
        node.kill()
    for node in world.nodes:
        node.spawn(node.address)


def freeze_leader(world: World, _: random.Random) -> None:
    leader = world.wait_for_leader()
    with leader.paused():
        wait_for_successor(world, leader)


def restart_leader(world: World, _: random.Random) -> None:
    world.wait_for_leader().restart()


def replace_node(world: World, chance: random.Random) -> None:
    old = chance.choice(world.nodes)
    world.add()
    world.settle()
    old.kill()
    world.nodes.remove(old)
    removed = world.call("DELETE", f"/v1/cluster/nodes/{world.members[old]}")
    assert removed.status in (200, 404), removed
    world.audit(old.data)


def back_up(world: World, chance: random.Random) -> None:
    backup, restored = world.directory / "backup", world.directory / "restored"
    world.command("backup", "--to", backup, node=chance.choice(world.nodes))
    world.command("restore", "--from", backup, "--data", restored)
    world.audit(restored)
    shutil.rmtree(backup)
    shutil.rmtree(restored)


FAULTS = (
    kill_leader,
    kill_follower,
    kill_all,
    freeze_leader,
    restart_leader,
    replace_node,
    back_up,
)


def lose_cluster(world: World, features: list[Feature]) -> None:
    """Follows the runbook "An old backup was restored". Clients wait meanwhile, as it demands."""
    backup, erasures = world.directory / "backup", world.directory / "erasures"
    for feature in features:
        feature.before_backup()
    old = world.wait_for_leader()
    world.wait_until_applied()
    world.command("backup", "--to", backup, node=old)
    for feature in features:
        feature.after_backup()
    world.wait_until_applied()
    erasures.write_text(world.command("erasures", "list", "--for-restore", node=old))
    for node in world.nodes:
        node.kill()
    for node in world.nodes:
        world.audit(node.data)

    new = world.make_node()
    new.root_token = world.token
    world.nodes[:] = [new]
    saved = ("--from", backup, "--log-key", old.data / "log.key", "--erasures", erasures)
    world.command("restore", "--data", new.data, *saved)
    shutil.rmtree(backup)
    new.start()
    world.settle()
    world.command("keys", "compare", "--with", old.data, "--revoke", "--yes", node=new)
    world.add()
    world.add()
    world.settle()

"""The faults that a cluster is put through while clients record their calls.

Each takes a faulty cluster and one node of it, lasts a second or two, and is over when it returns:
then the cluster has all that it needs to be whole again.
"""

import signal
import time

from harness.program import STOP_SECONDS

from cluster.faulty_cluster import ELECTION_SECONDS

# Longer than a lease, which is four election timeouts: the node must refuse, and others go on.
LONG = 5 * ELECTION_SECONDS


def killed(cluster, node):
    node.kill()
    time.sleep(3 * ELECTION_SECONDS)
    node.start()


def stopped_for_a_while(cluster, node):
    """SIGSTOP, as of a host that swaps; then it goes on as if no time had passed."""
    node.child.pause()
    try:
        time.sleep(LONG)
    finally:
        node.child.signal(signal.SIGCONT)


def cut_off(cluster, node):
    with cluster.cut_off(node, "both"):
        time.sleep(LONG)


def deaf(cluster, node):
    """What it says arrives; it hears nothing."""
    with cluster.cut_off(node, "in"):
        time.sleep(LONG)


def mute(cluster, node):
    """It hears all; nothing that it says arrives."""
    with cluster.cut_off(node, "out"):
        time.sleep(LONG)


def on_a_slow_disk(cluster, node):
    """Slow at first; then a sync takes longer than the others wait for a leader."""
    for seconds in (ELECTION_SECONDS / 3, 3 * ELECTION_SECONDS):
        node.host_below.slow_disk(seconds)
        time.sleep(LONG / 2)
    node.host_below.heal()


def on_a_failing_disk(cluster, node):
    """No sync succeeds: the node ends by itself, and is started on a disk that is good."""
    node.host_below.failing_disk()
    assert node.child.wait(STOP_SECONDS) == 1, node.log_tail()
    assert "ledger_failed" in node.log_tail(), node.log_tail()
    node.host_below.heal()
    node.start()


def with_a_clock_that_jumps(cluster, node):
    for seconds in (-3600, 3600, 20, -20):
        node.host_below.step_clock(seconds)
        time.sleep(LONG / 4)


def asked_to_hand_over(cluster, node):
    """Leadership goes round. Who does not lead passes the request on."""
    for _ in range(5):
        node.root().post("/v1/cluster:transfer", {})
        time.sleep(ELECTION_SECONDS)


def replaced(cluster, node):
    """Removed, whether it leads or not; clients of it go to the one that joined in its place."""
    cluster.replace(node)


ALL = (killed, stopped_for_a_while, cut_off, deaf, mute, on_a_slow_disk, on_a_failing_disk,
       with_a_clock_that_jumps, asked_to_hand_over, replaced)

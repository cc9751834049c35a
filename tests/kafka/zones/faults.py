"""What happens to broker 3, the follower in the consumers' rack, or to its leader.

Each fault starts and ends with a steady follower.
"""

from collections.abc import Callable
from dataclasses import dataclass

from clients.cluster import Cluster, wait_for
from zones.brokers import Broker
from zones.network import Link, Network
from zones.readers import WINDOW_RECORDS, Readers

LEADER, FOLLOWER, SPARE = 1, 3, 4


@dataclass(frozen=True)
class Zones:
    cluster: Cluster
    network: Network
    follower: Broker
    readers: Readers

    def cut(self, links: Callable[[Link], bool]) -> None:
        with self.network.cut(links):
            self.readers.expect_senders(LEADER)
        self.readers.expect_senders(FOLLOWER)

    def restart(self, *, gracefully: bool = False, wiped: bool = False) -> None:
        self.follower.stop(gracefully=gracefully)
        self.readers.expect_senders(LEADER)
        if wiped:
            self.follower.wipe()
        self.follower.start()
        wait_for("the follower to be ready", self.follower.ready)
        self.readers.expect_senders(FOLLOWER)


def isolated(zones: Zones) -> None:
    zones.cut(lambda link: FOLLOWER in (link.source, link.target))


def cut_from_leader(zones: Zones) -> None:
    """The other brokers and the controller still take the follower for healthy."""
    zones.cut(lambda link: {link.source, link.target} == {LEADER, FOLLOWER})


def not_replicating(zones: Zones) -> None:
    """Heartbeats pass, so only the announced end offsets show the follower that it is behind."""
    zones.cut(lambda link: FOLLOWER in (link.source, link.target) and link.listener == "raft")


def leader_isolated(zones: Zones) -> None:
    """The producer and the consumers must find the new leader, although the old one still responds."""
    with zones.network.cut(lambda link: LEADER in (link.source, link.target)):
        zones.readers.await_records(WINDOW_RECORDS)
    zones.readers.expect_senders(FOLLOWER)


def killed(zones: Zones) -> None:
    zones.restart()


def stopped(zones: Zones) -> None:
    zones.restart(gracefully=True)


def rebuilt(zones: Zones) -> None:
    zones.restart(wiped=True)


def drained(zones: Zones) -> None:
    """Must come last, because the replicas move to the other broker of the rack."""
    zones.cluster.admin("drain", str(FOLLOWER))
    zones.readers.expect_senders(SPARE)


BY_NAME = {
    fault.__name__.replace("_", "-"): fault
    for fault in (isolated, cut_from_leader, not_replicating, leader_isolated, killed, stopped, rebuilt, drained)
}

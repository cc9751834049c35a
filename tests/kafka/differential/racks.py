"""Scenarios for two brokers: the leader in rack a, and a follower in rack b."""

from differential.log import GZIP, THREE, fetching, listing, producing
from differential.session import TIMEOUT_MS, Session, find, succeeded

RACK_VERSION = 11


def follower_fetch(s: Session) -> None:
    assignment = [{"PartitionIndex": 0, "BrokerIds": [1, 2]}]
    wanted = {"Name": s.name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": assignment}
    s.prepare("CreateTopics", succeeded, Topics=[wanted])
    topic = s.await_topic(1)
    for batch in (THREE, GZIP):
        s.prepare("Produce", **producing(topic, batch))
    s.prepare("Fetch", lambda r: find(r, "PreferredReadReplica") == [2], RackId="b", **fetching(topic, 6))

    # Versions without a rack send the same requests, and must be served by the leader.
    for case, offset in {"start": 0, "end": 6, "past the end": 7}.items():
        s.check(f"follower's rack, {case}", "Fetch", RackId="b", **fetching(topic, offset))
    s.check("long poll", "Fetch", RACK_VERSION, RackId="b", MinBytes=1, MaxWaitMs=TIMEOUT_MS, **fetching(topic, 6))
    s.check("read committed", "Fetch", RackId="b", IsolationLevel=1, **fetching(topic, 0))
    for case, rack in {"leader's rack": "a", "unknown rack": "z", "no rack": ""}.items():
        s.check(case, "Fetch", RackId=rack, **fetching(topic, 0))

    follower = next(broker for broker in s.prepare("Metadata", Topics=[])["Brokers"] if broker["NodeId"] == 2)
    with s.at(f"{follower['Host']}:{follower['Port']}"):
        s.prepare("Fetch", lambda r: find(r, "HighWatermark") == [6], RackId="b", **fetching(topic, 0))
        for case, offset in {"start": 0, "inside a batch": 4, "end": 6, "past the end": 7, "negative": -1}.items():
            s.check(f"on the follower, {case}", "Fetch", RackId="b", **fetching(topic, offset))
        s.check("on the follower, read committed", "Fetch", RackId="b", IsolationLevel=1, **fetching(topic, 0))
        s.check("on the follower, future epoch", "Fetch", RackId="b", **fetching(topic, 0, CurrentLeaderEpoch=1000))
        s.check("on the follower, other rack", "Fetch", RackId="a", **fetching(topic, 0))
        s.check("on the follower, no rack", "Fetch", **fetching(topic, 0))
        s.check("on the follower", "ListOffsets", **listing(topic, -1))


SCENARIOS = [follower_fetch]

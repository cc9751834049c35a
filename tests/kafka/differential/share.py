"""The scenario for share groups."""

from typing import Any

from differential.admin import GROUP
from differential.groups import inspect
from differential.log import THREE, producing
from differential.session import MISSING, Session, find
from protocol.schema import Struct

MEMBER = "Z3Etc2hhcmUtbWVtYmVyIQ"
ACCEPT, RELEASE, REJECT = 1, 2, 3


def _join(s: Session) -> None:
    def beat(case: str, **fields: Any) -> None:
        request: Struct = {"GroupId": s.name, "MemberId": MEMBER, **fields}
        s.check(case, "ShareGroupHeartbeat", **request)

    beat("empty group id", GroupId="", SubscribedTopicNames=[s.name])
    beat("no subscription")
    beat("unknown group", GroupId="missing", MemberEpoch=3)
    beat("join", until=lambda response: find(response, "Partitions"), SubscribedTopicNames=[s.name])
    beat("stranger", MemberId="stranger", MemberEpoch=1)
    beat("future epoch", MemberEpoch=99)


def _deliver(s: Session, topic: Struct) -> None:
    def request(epoch: int, *batches: Struct) -> Struct:
        topics = [topic | {"Partitions": [{"AcknowledgementBatches": list(batches)}]}]
        return {"GroupId": s.name, "MemberId": MEMBER, "ShareSessionEpoch": epoch, "Topics": topics}

    def fetch(case: str, epoch: int) -> None:
        s.check(case, "ShareFetch", MaxWaitMs=5000, MinBytes=1, MaxRecords=10, BatchSize=10, **request(epoch))

    def acknowledge(case: str, epoch: int, first: int, *types: int) -> None:
        batch = {"FirstOffset": first, "LastOffset": first + len(types) - 1, "AcknowledgeTypes": list(types)}
        s.check(case, "ShareAcknowledge", **request(epoch, batch))

    fetch("unknown session", 5)
    acknowledge("no session", 0, 0, ACCEPT)
    fetch("first delivery", 0)
    fetch("wrong session epoch", 9)
    acknowledge("unknown type", 1, 0, 9)
    acknowledge("release, accept and reject", 2, 0, RELEASE, ACCEPT, REJECT)
    acknowledge("second time", 3, 1, ACCEPT)
    acknowledge("past the end", 4, 50, ACCEPT)
    fetch("redelivery", 5)
    acknowledge("closing", -1, 0, ACCEPT)


def share_group(s: Session) -> None:
    topic = s.create_topic()
    s.prepare("Produce", **producing(topic, THREE))
    group = {"ResourceType": GROUP, "ResourceName": s.name}
    for value in ("sometime", "earliest"):
        setting = {"Name": "share.auto.offset.reset", "Value": value}
        s.check(f"share group starts {value}", "IncrementalAlterConfigs", Resources=[group | {"Configs": [setting]}])
    s.prepare(
        "DescribeConfigs", lambda r: "earliest" in find(r, "Value"), Resources=[group | {"ConfigurationKeys": None}]
    )

    def describe(case: str, of: Struct = topic) -> None:
        s.check(case, "DescribeShareGroupOffsets", Groups=[{"GroupId": s.name, "Topics": [of | {"Partitions": [0]}]}])

    def alter(case: str, of: Struct = topic) -> None:
        s.check(case, "AlterShareGroupOffsets", GroupId=s.name, Topics=[of | {"Partitions": [{"StartOffset": 1}]}])

    _join(s)
    inspect(s, "stable share group")
    _deliver(s, topic)
    describe("unknown topic", MISSING)
    alter("active group")
    s.check("active group", "DeleteShareGroupOffsets", GroupId=s.name, Topics=[topic])
    s.check("active share group", "DeleteGroups", GroupsNames=[s.name])
    s.check("leave", "ShareGroupHeartbeat", GroupId=s.name, MemberId=MEMBER, MemberEpoch=-1)
    alter("unknown topic", MISSING)
    alter("valid")
    describe("after a reset")
    s.check("unknown group", "DeleteShareGroupOffsets", GroupId="missing", Topics=[topic])
    s.check("valid", "DeleteShareGroupOffsets", GroupId=s.name, Topics=[topic])
    s.check("empty share group", "DeleteGroups", GroupsNames=[s.name])


SCENARIOS = (share_group,)

"""Scenarios for metadata, topics and their settings."""

from typing import Any

from differential.session import MISSING, TIMEOUT_MS, Session, find, succeeded
from protocol.schema import Struct

TOPIC, BROKER, GROUP = 2, 4, 32
SET, DELETE, APPEND = range(3)
QUORUM_POSITIONS = {"HighWatermark", "LogEndOffset", "LastFetchTimestamp", "LastCaughtUpTimestamp"}


def _keep(response: Struct, field: str, key: str, *wanted: object) -> None:
    for items in find(response, field):
        if items:
            items[:] = [item for item in items if item[key] in wanted]


def cluster(s: Session) -> None:
    for case, name, since in (("valid", "tests", 0), ("invalid client name", "two words", 3)):
        response = s.check(case, "ApiVersions", since, ClientSoftwareName=name, ClientSoftwareVersion="1")
        response.pop("ApiKeys", None)  # The run as a whole tests every advertised version.
    s.check(
        "wrong cluster", "ApiVersions", 5, ClientSoftwareName="t", ClientSoftwareVersion="1", ClusterId="x", NodeId=1
    )
    s.check("brokers", "DescribeCluster")
    s.check("authorized operations", "DescribeCluster", IncludeClusterAuthorizedOperations=True)
    s.check("controllers", "DescribeCluster", 1, EndpointType=2)
    s.check("unknown endpoint type", "DescribeCluster", 1, EndpointType=9)


def metadata(s: Session) -> None:
    topic = s.create_topic(2)
    for case, names in {"topic": [s.name], "twice": [s.name] * 2, "unknown": ["missing"], "bad name": ["a b"]}.items():
        s.check(case, "Metadata", Topics=[{"Name": name} for name in names])
        s.check(case, "DescribeTopicPartitions", Topics=[{"Name": name} for name in names])
    s.check("no topics", "Metadata", 1, Topics=[])
    _keep(s.check("all topics", "Metadata", Topics=None if s.version("Metadata") else []), "Topics", "Name", s.name)
    s.check("by id", "Metadata", 12, Topics=[topic | {"Name": None}])
    s.check("unknown id", "Metadata", 12, Topics=[MISSING | {"Name": None}])
    s.check("authorized operations", "Metadata", 8, Topics=[{"Name": s.name}], IncludeTopicAuthorizedOperations=True)
    first = s.check("first page", "DescribeTopicPartitions", Topics=[topic], ResponsePartitionLimit=1)
    s.check("second page", "DescribeTopicPartitions", Topics=[topic], Cursor=first["NextCursor"])
    s.check("foreign cursor", "DescribeTopicPartitions", Topics=[topic], Cursor=MISSING)
    s.check("one partition", "DescribeLogDirs", Topics=[topic | {"Partitions": [1]}])
    s.check("unknown topic", "DescribeLogDirs", Topics=[MISSING | {"Partitions": [0]}])


def topics(s: Session) -> None:
    def create(case: str, validate: bool = True, copies: int = 1, **fields: Any) -> None:
        wanted = {"Name": s.name, "NumPartitions": 1, "ReplicationFactor": 1, **fields}
        response = s.check(
            f"validating {case}" if validate else case, "CreateTopics", Topics=[wanted] * copies, validateOnly=validate
        )
        _keep(response, "Configs", "Name", "retention.ms")

    for case, name in {"empty": "", "dot": ".", "space": "a b", "long": "x" * 250, "internal": "@coordinator"}.items():
        create(f"{case} name", Name=name)
    create("longest name", Name="x" * 249)
    create("twice", copies=2)
    create("defaults", NumPartitions=-1, ReplicationFactor=-1)
    create("no partitions", NumPartitions=0)
    create("no replicas", ReplicationFactor=0)
    create("more replicas than brokers", ReplicationFactor=3)
    create("assignment", NumPartitions=-1, ReplicationFactor=-1, Assignments=[{"BrokerIds": [1]}])
    create("assignment and counts", Assignments=[{"BrokerIds": [1]}])
    for name, value in (
        ("unknown", "1"),
        ("retention.ms", "soon"),
        ("retention.ms", None),
        ("cleanup.policy", "delete"),
        ("cleanup.policy", "compact"),
        ("compression.type", "uncompressed"),
        ("min.insync.replicas", "1"),
        ("min.insync.replicas", "many"),
        ("max.message.bytes", "10000000"),
        ("unclean.leader.election.enable", "true"),
        ("cleanup.policy", ""),
        ("compression.gzip.level", "0"),
        ("local.retention.ms", "-3"),
        ("local.retention.ms", "60000"),
        ("local.retention.bytes", "1000000"),
        ("remote.storage.enable", "false"),
        ("remote.storage.enable", "true"),
        ("message.timestamp.after.max.ms", "1000"),
        ("segment.bytes", "2147483647"),
        ("segment.ms", str(2**63 - 1)),
        ("min.compaction.lag.ms", str(2**63 - 1)),
    ):
        create(f"{name}={value}", Configs=[{"Name": name, "Value": value}])
    create("valid", validate=False, Configs=[{"Name": "retention.ms", "Value": "7200000"}])
    create("existing", validate=False)
    topic = s.await_topic(1)

    def grow(case: str, count: int, validate: bool = False, copies: int = 1, **fields: Any) -> None:
        wanted = {"Name": s.name, "Count": count, "Assignments": None, **fields}
        s.check(case, "CreatePartitions", Topics=[wanted] * copies, TimeoutMs=TIMEOUT_MS, ValidateOnly=validate)

    grow("validation", 5, validate=True)
    grow("assignment", 2, validate=True, Assignments=[{"BrokerIds": [1]}])
    grow("valid", 2)
    grow("same count", 2)
    grow("fewer", 1)
    grow("twice", 3, copies=2)
    grow("unknown topic", 2, Name="missing")

    def delete(case: str, since: int, *which: Struct) -> None:
        names = [each["Name"] for each in which]
        s.check(case, "DeleteTopics", since, Topics=list(which), TopicNames=names, TimeoutMs=TIMEOUT_MS)

    delete("unknown topic", 0, {"Name": "missing"})
    delete("twice", 0, {"Name": "missing"}, {"Name": "missing"})
    delete("unknown id", 6, MISSING | {"Name": None})
    delete("name and id", 6, MISSING)
    delete("neither name nor id", 6, {"Name": None})
    delete("by id", 6, topic | {"Name": None})
    delete("by name", 0, {"Name": s.name})
    gone = s.prepare("Metadata", lambda response: not succeeded(response), Topics=[{"Name": s.name}])
    s.observed.append(("DeleteTopics", "metadata afterwards", gone))


def configs(s: Session) -> None:
    s.create_topic(config={"retention.bytes": "5000000000"})
    topic = {"ResourceType": TOPIC, "ResourceName": s.name}
    missing = topic | {"ResourceName": "missing"}
    broker = {"ResourceType": BROKER, "ResourceName": "1"}

    def describe(case: str, key: str, value: str | None = None, of: Struct = topic) -> None:
        until = None if value is None else lambda response: value in find(response, "Value")
        s.check(case, "DescribeConfigs", until=until, Resources=[of | {"ConfigurationKeys": [key]}])

    def alter(case: str, api: str, *settings: Struct, of: Struct = topic, validate: bool = False) -> None:
        s.check(case, api, Resources=[of | {"Configs": list(settings)}], ValidateOnly=validate)

    listed = s.prepare("DescribeConfigs", Resources=[topic | {"ConfigurationKeys": None}])
    names = sorted(name for name in find(listed, "Name") if not name.startswith("gq."))
    s.observed.append(("DescribeConfigs", "all names", {"Names": names}))
    for key in (*names, "unknown"):
        describe(key, key)
    describe("unknown topic", "retention.ms", of=missing)
    describe("broker", "auto.create.topics.enable", of=broker)
    hour = {"Name": "retention.ms", "Value": "3600000"}
    for api in ("AlterConfigs", "IncrementalAlterConfigs"):
        alter("unknown topic", api, hour, of=missing)
        alter("unknown setting", api, hour | {"Name": "unknown"})
        alter("invalid value", api, hour | {"Value": "soon"})
        alter("null value", api, hour | {"Value": None}, validate=True)
        alter("setting twice", api, hour, hour, validate=True)
        alter("validation", api, hour, validate=True)
        alter("broker", api, hour | {"Name": "log.retention.ms"}, of=broker, validate=True)
    describe("after validation", "retention.ms")
    alter("delete unknown setting", "IncrementalAlterConfigs", {"Name": "unknown", "ConfigOperation": DELETE})
    alter("append to a number", "IncrementalAlterConfigs", hour | {"ConfigOperation": APPEND})
    alter("set", "IncrementalAlterConfigs", hour | {"ConfigOperation": SET})
    describe("after set", "retention.ms", "3600000")
    describe("other setting after set", "retention.bytes")
    alter("delete", "IncrementalAlterConfigs", hour | {"ConfigOperation": DELETE})
    describe("after delete", "retention.ms", "604800000")
    alter("replace", "AlterConfigs", hour)
    describe("other setting after replace", "retention.bytes", "-1")


def reassignments(s: Session) -> None:
    topic = s.create_topic()

    def alter(case: str, replicas: list[int] | None, of: Struct = topic, partition: int = 0) -> None:
        partitions = [{"PartitionIndex": partition, "Replicas": replicas}]
        s.check(case, "AlterPartitionReassignments", Topics=[of | {"Partitions": partitions}])

    alter("same replicas", [1])
    alter("nothing to cancel", None)
    alter("no replicas", [])
    alter("unknown broker", [9])
    alter("broker twice", [1, 1])
    alter("unknown topic", [1], MISSING)
    alter("unknown partition", [1], partition=7)
    own = find(s.prepare("DescribeLogDirs", Topics=None), "LogDir")[0]
    for case, path in {"current directory": own, "unknown directory": own + "-other"}.items():
        s.check(case, "AlterReplicaLogDirs", Dirs=[{"Path": path, "Topics": [topic | {"Partitions": [0]}]}])
    s.check("all", "ListPartitionReassignments")
    s.check("unknown topic", "ListPartitionReassignments", Topics=[MISSING | {"PartitionIndexes": [0]}])


def elections(s: Session) -> None:
    topic = s.create_topic()
    for case, of, partition in (("led", topic, 0), ("unknown partition", topic, 7), ("unknown topic", MISSING, 0)):
        partitions = [of | {"Partitions": [partition]}]
        s.check(case, "ElectLeaders", TopicPartitions=partitions)
        s.check(f"unclean, {case}", "ElectLeaders", 1, ElectionType=1, TopicPartitions=partitions)
    s.check("unknown type", "ElectLeaders", 1, ElectionType=9, TopicPartitions=[topic | {"Partitions": [0]}])
    _keep(s.check("all", "ElectLeaders", TopicPartitions=None), "ReplicaElectionResults", "Topic", s.name)


def quorum(s: Session) -> None:
    for case, name in {"metadata": "__cluster_metadata", "other topic": "missing"}.items():
        response = s.check(case, "DescribeQuorum", Topics=[{"TopicName": name, "Partitions": [{"PartitionIndex": 0}]}])
        for node in find(response, "Nodes"):
            node[:] = [each["NodeId"] for each in node]  # Kafka's controller has a listener of its own.
        for holder in (*find(response, "Partitions"), *find(response, "CurrentVoters")):
            for item in holder:
                item.update({field: item[field] > 0 for field in item.keys() & QUORUM_POSITIONS})


def features(s: Session) -> None:
    for case, name, level in (
        ("current level", "transaction.version", 2),
        ("unknown level", "transaction.version", 99),
        ("unknown feature", "unknown", 1),
    ):
        s.check(case, "UpdateFeatures", FeatureUpdates=[{"Feature": name, "MaxVersionLevel": level}])


def config_resources(s: Session) -> None:
    s.create_topic()
    _keep(s.check("all", "ListConfigResources"), "ConfigResources", "ResourceName", s.name)
    s.check("brokers", "ListConfigResources", 1, ResourceTypes=[BROKER])
    s.check("unknown type", "ListConfigResources", 1, ResourceTypes=[99])


def acls(s: Session) -> None:
    """Neither broker enforces ACLs."""
    rule = {"Operation": 3, "PermissionType": 3}
    matching = rule | {"ResourceTypeFilter": TOPIC, "ResourceNameFilter": s.name, "PatternTypeFilter": 3}
    new = rule | {"ResourceType": TOPIC, "ResourceName": s.name, "Principal": "User:alice", "Host": "*"}
    anyone = {"PrincipalFilter": None, "HostFilter": None}
    s.check("open cluster", "CreateAcls", Creations=[new])
    s.check("open cluster", "DeleteAcls", Filters=[matching | anyone])
    request: Struct = {**matching, **anyone}
    s.check("open cluster", "DescribeAcls", **request)


SCENARIOS = (cluster, metadata, topics, configs, reassignments, elections, quorum, features, config_resources, acls)

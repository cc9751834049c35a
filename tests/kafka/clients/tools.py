"""Runs Kafka's command-line tools. Some exit with 0 after an error, so each check looks at the effect."""

import json
import re

from confluent_kafka import KafkaException, Producer

from clients.cluster import Cluster, expect, run

PACKAGE = "org.apache.kafka.tools."
CLASSES = {
    "topics": PACKAGE + "TopicCommand",
    "configs": PACKAGE + "ConfigCommand",
    "console-producer": PACKAGE + "ConsoleProducer",
    "console-consumer": PACKAGE + "consumer.ConsoleConsumer",
    "console-share-consumer": PACKAGE + "consumer.ConsoleShareConsumer",
    "consumer-groups": PACKAGE + "consumer.group.ConsumerGroupCommand",
    "share-groups": PACKAGE + "consumer.group.ShareGroupCommand",
    "transactions": PACKAGE + "TransactionsCommand",
    "get-offsets": PACKAGE + "GetOffsetShell",
    "delete-records": PACKAGE + "DeleteRecordsCommand",
    "producer-perf-test": PACKAGE + "ProducerPerformance",
    "consumer-perf-test": PACKAGE + "ConsumerPerformance",
}


def _tool(cluster: Cluster, line: str, *more: str, prints: str = "", stdin: bytes = b"") -> str:
    name, *arguments = line.split()
    java = [*cluster.java, "-cp", cluster.kafka_jars / "*", CLASSES[name]]
    output = run([*java, "--bootstrap-server", cluster.bootstrap, *arguments, *more], stdin)
    if not re.search(prints, output, re.MULTILINE):
        raise AssertionError(f"The output of kafka-{line} does not match {prints!r}:\n{output}")
    return output


def _fill(cluster: Cluster, topic: str) -> None:
    cluster.create(topic)
    cluster.gq("produce", topic, stdin=b"one\ntwo\nthree\n")


def topics(cluster: Cluster) -> None:
    topic = "topics --topic tool-topics"
    _tool(cluster, f"{topic} --create --partitions 2 --replication-factor 3 --config retention.ms=7200000")
    _tool(cluster, f"{topic} --alter --partitions 3")
    _tool(cluster, f"{topic} --describe", prints=r"PartitionCount: 3\s+ReplicationFactor: 3.*retention.ms=7200000")
    _tool(cluster, "topics --list", prints="^tool-topics$")
    _tool(cluster, f"{topic} --delete")
    expect("deleted topic is listed", "tool-topics" in _tool(cluster, "topics --list").split(), False)


def configs(cluster: Cluster) -> None:
    cluster.create("tool-configs", config={"retention.bytes": "5000000000"})
    _tool(
        cluster,
        "configs --topic tool-configs --alter --add-config retention.ms=7200000 --delete-config retention.bytes",
    )
    _tool(cluster, "configs --topic tool-configs --describe", prints=r"^\s+retention.ms=7200000 ")
    config = cluster.admin("describe-topic", "tool-configs")["config"]
    expect("settings in gq-admin", (config["retention_ms"], config["retention_bytes"]), ("7200000", "-1"))


def console(cluster: Cluster) -> None:
    cluster.create("tool-console")
    lines = "trace:1\tada\tfirst\ntrace:2,via:web\tbob\tsecond\n"
    parsing = "--reader-property parse.key=true --reader-property parse.headers=true"
    printing = "--formatter-property print.key=true --formatter-property print.headers=true"
    _tool(cluster, f"console-producer --topic tool-console {parsing}", stdin=lines.encode())
    _tool(cluster, f"console-consumer --topic tool-console --from-beginning --max-messages 2 {printing}", prints=lines)


def consumer_groups(cluster: Cluster) -> None:
    _fill(cluster, "tool-groups")
    group = "consumer-groups --group tool-readers"
    _tool(cluster, "console-consumer --topic tool-groups --group tool-readers --from-beginning --max-messages 2")
    _tool(cluster, f"{group} --describe", prints=r"tool-groups\s+0\s+2\s+3\s+1\s")
    _tool(cluster, f"{group} --reset-offsets --topic tool-groups --to-offset 1 --execute")
    resumed = cluster.gq("consume", "tool-groups", "--group", "tool-readers", "--max", "1")
    expect("first record of gq consume in the same group", resumed, "two\n")
    _tool(cluster, "consumer-groups --list", prints="^tool-readers$")
    _tool(cluster, f"{group} --delete", prints="was successful")


def share_groups(cluster: Cluster) -> None:
    _fill(cluster, "tool-share")
    _tool(cluster, "configs --group tool-workers --alter --add-config share.auto.offset.reset=earliest")
    consumer = "console-share-consumer --topic tool-share --group tool-workers"
    _tool(cluster, f"{consumer} --max-messages 3", prints="^one\ntwo\nthree$")
    _tool(cluster, "share-groups --group tool-workers --describe", prints=r"tool-share\s+0\s+3\s")


def offsets(cluster: Cluster) -> None:
    _fill(cluster, "tool-offsets")
    plan = cluster.work / "delete-records.json"
    plan.write_text(json.dumps({"version": 1, "partitions": [{"topic": "tool-offsets", "partition": 0, "offset": 3}]}))
    _tool(cluster, "delete-records --offset-json-file", str(plan), prints="low_watermark: 3")
    _tool(cluster, "get-offsets --topic tool-offsets --time earliest", prints="^tool-offsets:0:3$")


def transactions(cluster: Cluster) -> None:
    cluster.create("tool-txn")
    config = {"bootstrap.servers": cluster.bootstrap, "transactional.id": "tool-writer", "log_level": 0}
    producer = Producer({**config, "transaction.timeout.ms": 600_000})
    producer.init_transactions()
    for value in ("committed", "open"):
        producer.begin_transaction()
        producer.produce("tool-txn", value)
        producer.flush()
        if value == "committed":
            producer.commit_transaction()
    _tool(cluster, "transactions list", prints=r"^tool-writer\s.*Ongoing")
    _tool(cluster, "transactions describe --transactional-id tool-writer", prints="Ongoing.*tool-txn-0")
    _tool(cluster, "transactions describe-producers --topic tool-txn --partition 0", prints=r"\s2\s*$")
    _tool(cluster, "transactions abort --topic tool-txn --partition 0 --start-offset 2")
    try:
        producer.commit_transaction()
    except KafkaException:
        expect("records", cluster.gq("consume", "tool-txn", "--from-beginning", "--exit-at-end"), "committed\n")
    else:
        raise AssertionError("The aborted transaction was committed.")


def perf(cluster: Cluster) -> None:
    cluster.create("tool-perf", 3)
    load = "--topic tool-perf --num-records 5000"
    _tool(cluster, f"producer-perf-test {load} --record-size 1024 --throughput -1", prints="^5000 records sent")
    _tool(cluster, f"consumer-perf-test {load} --timeout 60000", prints=", 5000, ")


CHECKS = {
    "kafka-topics": topics,
    "kafka-configs": configs,
    "kafka-console-producer, kafka-console-consumer": console,
    "kafka-consumer-groups": consumer_groups,
    "kafka-console-share-consumer, kafka-share-groups": share_groups,
    "kafka-delete-records, kafka-get-offsets": offsets,
    "kafka-transactions": transactions,
    "kafka-producer-perf-test, kafka-consumer-perf-test": perf,
}

"""What users do with gq-admin import-kafka and promote, and what can go wrong meanwhile."""

import json
import os
import shutil
import subprocess
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass

from confluent_kafka import KafkaError, KafkaException

from clients.cluster import expect, run, wait_for
from migration.records import Client, expect_same, noise, numbered
from migration.servers import Gq, Kafka

FOLLOW = ["--follow", "--interval", "200ms"]
COMPACTED = {"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0.01"}


@dataclass(frozen=True)
class World:
    kafka: Kafka
    gq: Gq
    standby: Gq
    source: Client
    copy: Client

    def importing(self, topics: str, *options: str) -> list[str]:
        return ["import-kafka", *self.kafka.source, "--topics", topics, *options]

    def promoting(self, topics: str, *options: str) -> list[str]:
        return ["promote", *self.kafka.source, "--topics", topics, *options]

    def await_copy(self, topic: str) -> None:
        wait_for(f"the copy of {topic}", lambda: self.copy.bounds(topic) == self.source.bounds(topic) != [])

    def compact(self, topic: str, done: Callable[[list[bytes]], bool]) -> None:
        """Kafka cleans only closed segments, and closes one only when a record arrives."""

        def cleaned() -> bool:
            self.source.write(topic, [(b"filler", b"x")])
            return done([record.key for record in self.source.read(topic)])

        wait_for(f"Kafka to compact {topic}", cleaned)


def write_transactions(client: Client, topic: str) -> None:
    """Two producers interleave committed and aborted transactions. The log ends in an aborted one."""
    first, second = (client.producer(transactional_id=f"{topic}-{n}", compression_type="lz4") for n in (1, 2))
    for producer in (first, second):
        producer.init_transactions()
    for turn in range(4):
        winner, loser = (first, second) if turn % 2 else (second, first)
        for producer in (first, second):
            producer.begin_transaction()
        for _ in range(2):
            client.write(topic, numbered("aborted", 60), loser)
            client.write(topic, numbered(f"committed{turn}", 60), winner)
        winner.commit_transaction()
        loser.abort_transaction()


def migrate(world: World) -> None:
    """Imports every kind of topic over TLS and SASL, and moves a consumer group."""
    source, copy, gq = world.source, world.copy, world.gq
    source.create("shop.orders", 3, {"retention.ms": "86400000", "flush.messages": "1000"})
    write_transactions(source, "shop.orders")
    source.create("shop.prices", 1, COMPACTED)
    source.write("shop.prices", [*numbered("price", 300, keys=70), (b"k3", None)])
    source.create("shop.trimmed", 1, {"message.timestamp.type": "LogAppendTime"})
    for codec in ("gzip", "snappy", "zstd"):
        source.write("shop.trimmed", numbered(codec, 100), source.producer(compression_type=codec, linger_ms=50))
    source.trim("shop.trimmed", 17)
    source.create("shop.large", 1, {"max.message.bytes": "8000000"})
    source.write("shop.large", noise(50, 100_000), source.producer(batch_size=8_000_000, linger_ms=200))
    source.create("shop.empty", 2)
    source.write("shop.empty", numbered("gone", 1))
    source.trim("shop.empty", 1)
    world.compact("shop.prices", lambda keys: keys.count(b"k0") == 1)
    before = source.consume("billing", "shop.orders", 200)

    plan = gq.admin(*world.importing("shop.*", "--dry-run"))
    expect("planned actions", [topic["action"] for topic in plan["topics"]], ["create"] * 5)
    expect("planned groups", [group["group"] for group in plan["groups"]], ["billing"])
    expect("partitions after a dry run", copy.partitions("shop.orders"), 0)

    report = {topic["topic"]: topic for topic in gq.admin(*world.importing("shop.*"))["topics"]}
    expect("verified records", report["shop.orders"]["records_verified"], 480)
    expect("flush.messages is reported", "flush.messages=1000" in str(report["shop.orders"]["notes"]), True)
    expect("the batch limit is reported", "instead of 8000000" in str(report["shop.large"]["notes"]), True)
    for topic in ("shop.orders", "shop.trimmed", "shop.large", "shop.empty"):
        expect_same(source, copy, topic)
    latest = [{r.key: r for r in client.read("shop.prices") if r.key != b"filler"} for client in (source, copy)]
    expect("latest prices", latest[1], latest[0])
    after = copy.consume("billing", "shop.orders")
    expect("records of the moved group", sorted(before + after), source.read("shop.orders"))
    copy.write("shop.orders", numbered("new", 3))
    expect(
        "new offsets",
        sorted(r.offset for r in copy.consume("billing", "shop.orders")),
        [end for _, end in source.bounds("shop.orders")],
    )


def mirror(world: World) -> None:
    """Follows Kafka through kill -9 of the mirror, and cuts over only when Kafka is idle."""
    source, copy, gq = world.source, world.copy, world.gq
    source.create("live.a", 2)
    source.write("live.a", numbered("first", 500))
    metrics = f"127.0.0.1:{9404 + gq.offset}"
    with gq.background(*world.importing("live.*", *FOLLOW)):
        world.await_copy("live.a")
    try:
        copy.trim("live.a", 5)
        raise AssertionError("records were deleted from a loading topic")
    except KafkaException as rejection:
        expect("deleting records of a loading topic", rejection.args[0].code(), KafkaError.POLICY_VIOLATION)
    source.write("live.a", numbered("while down", 500))
    with gq.background(*world.importing("live.*", *FOLLOW, "--metrics", metrics)) as follower:
        world.await_copy("live.a")
        source.grow("live.a", 3)
        source.write("live.a", numbered("grown", 30))
        source.trim("live.a", 100)
        source.create("live.b")
        source.write("live.b", numbered("new topic", 10))
        before = source.consume("live-readers", "live.a", 400)
        world.await_copy("live.a")
        world.await_copy("live.b")
        wait_for(
            "group offsets",
            lambda: copy.committed("live-readers", "live.a") == source.committed("live-readers", "live.a"),
        )
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        wait_for(
            "no lag",
            lambda: b'gq_mirror_lag_offsets{topic="live.a"} 0.0' in direct.open(f"http://{metrics}/metrics").read(),
        )

        producer = source.producer(transactional_id="live")
        producer.init_transactions()
        producer.begin_transaction()
        source.write("live.b", numbered("open", 5), producer)
        wait_for("the lag of an open transaction", lambda: follower.topic("live.b").get("lag") == 5)
        gq.rejects("SOURCE_ACTIVE", "open transaction", *world.promoting("live.*"))
        producer.commit_transaction()
        wait_for("the commit marker", lambda: source.bounds("live.b") == [(0, 16)])
        before += source.consume("live-readers", "live.a", 100)
        gq.admin(*world.promoting("live.*"))
        expect("the mirror's exit code after the promotion", follower.exit_code(), 0)
    expect_same(source, copy, "live.b")
    expect("records of the moved group", sorted(before + copy.consume("live-readers", "live.a")), source.read("live.a"))


def failover(world: World) -> None:
    """Mirrors one gq cluster to another, and promotes one topic with the source and one without."""
    primary, standby = world.copy, world.standby
    standby.start()
    copy = Client(standby.kafka)
    primary.create("site.planned", 2, {"retention.ms": "7200000"})
    write_transactions(primary, "site.planned")
    primary.create("site.lost")
    primary.write("site.lost", numbered("mirrored", 100))
    before = primary.consume("site-readers", "site.planned", 150)
    primary.consume("site-readers", "site.lost", 60)
    with standby.background("import-kafka", "--from", world.gq.kafka, "--topics", "site.*", *FOLLOW):
        wait_for("the standby", lambda: copy.bounds("site.lost") == [(0, 100)])
        wait_for("its group offsets", lambda: copy.committed("site-readers", "site.lost") == [60])
    primary.write("site.lost", numbered("never mirrored", 10))
    primary.write("site.planned", numbered("late", 10))

    report = standby.admin("promote", "--source-lost", "--topics", "site.lost")["partitions"]
    last = primary.read("site.lost")[99].timestamp[1]
    expect("reported loss", [(row["missing_from_offset"], row["last_timestamp_ms"]) for row in report], [(100, last)])
    standby.admin("promote", "--from", world.gq.kafka, "--topics", "site.planned", "--verify", "all")
    expect_same(primary, copy, "site.planned")
    after = copy.consume("site-readers", "site.planned")
    expect("records of the moved group", sorted(before + after), primary.read("site.planned"))
    copy.write("site.lost", numbered("after", 1))
    expect(
        "offsets after the failover", [r.offset for r in copy.consume("site-readers", "site.lost")], [*range(60, 101)]
    )
    standby.stop()


def rejections(world: World) -> None:
    source, copy, gq = world.source, world.copy, world.gq
    wrong = ["--source-config", str(world.kafka.client_properties("wrong"))]
    gq.rejects(
        "SOURCE_REJECTED",
        "Authentication failed",
        "import-kafka",
        "--from",
        world.kafka.secure,
        *wrong,
        "--topics",
        "x",
    )
    gq.rejects(
        "SOURCE_UNAVAILABLE",
        "PLAINTEXT",
        "import-kafka",
        "--from",
        world.kafka.secure,
        "--topics",
        "x",
        "--timeout",
        "2s",
    )
    gq.rejects("UNKNOWN_TOPIC", "nothing", *world.importing("nothing"))
    source.create("taken")
    copy.create("taken")
    gq.rejects("TOPIC_EXISTS", "taken", *world.importing("taken"))
    source.create("huge", 1, {"max.message.bytes": "20000000"})
    source.write("huge", [*noise(3, 10), *noise(1, 17_000_000)])
    gq.rejects("SOURCE_INCOMPATIBLE", "offset 3 of huge-0", *world.importing("huge"))

    source.create("busy", 1, {"retention.ms": "3600000"})
    source.write("busy", numbered("busy", 10))
    source.consume("busy-readers", "busy", 4)
    with source.consumer("busy-readers") as consumer:
        consumer.subscribe(["busy"])
        wait_for("the group's member", lambda: consumer.poll(0.1) is not None)
        gq.rejects("SOURCE_ACTIVE", "busy-readers", *world.importing("busy"))
        gq.admin(*world.importing("busy", "--allow-active"))
    expect("a repeated import", gq.admin(*world.importing("busy"))["topics"][0]["state"], "already_open")
    repeated = subprocess.run(gq.command(*world.importing("busy,bussy")), capture_output=True, text=True, timeout=90)
    for warning in ("neither updated nor verified", "'bussy' selects no topic"):
        expect(f"{repeated.stderr} mentions {warning}", warning in repeated.stderr, True)
    expect("the copied retention", "3600000" in json.dumps(gq.admin("describe-topic", "busy")), True)

    source.create("named")
    source.write("named", numbered("named", 10))
    source.consume("g" * 256, "named")
    plan = subprocess.run(gq.command(*world.importing("named", "--dry-run")), capture_output=True, timeout=90)
    expect("the plan", (plan.returncode, "error" in json.loads(plan.stdout)["groups"][0]), (1, True))
    gq.rejects("SOURCE_INCOMPATIBLE", "group name", *world.importing("named"))
    expect("partitions after the rejection", copy.partitions("named"), 0)


def kills(world: World) -> None:
    """Kills the import, and then a broker of each cluster, each time in the middle of the copy."""
    source, copy, gq = world.source, world.copy, world.gq
    count = 300_000
    source.create("bulk", 6)
    source.write("bulk", noise(count, 1000))

    def await_progress() -> None:
        """Watches a broker's disk, because a client may take longer to find a new leader than the import to finish."""
        begin = gq.stored_bytes(2)
        wait_for("progress", lambda: gq.stored_bytes(2) > begin + 40_000_000)

    with gq.background(*world.importing("bulk")) as importer:
        await_progress()
        expect("the import is still running", importer.process.poll(), None)
    with gq.background(*world.importing("bulk", "--timeout", "90s")) as importer:
        await_progress()
        gq.kill(1)
        await_progress()
        expect("the import is still running", importer.process.poll(), None)
        world.kafka.kill()
        world.kafka.start()
        expect("the import's exit code", importer.process.wait(180), 0)
        expect("verified records", importer.topic("bulk")["records_verified"], count)
        expect("the import resumed", importer.last()["bytes_copied"] < count * 1000, True)
    gq.start()
    expect_same(source, copy, "bulk")


def divergence(world: World) -> None:
    """While the mirror is down, the source loses records, expires them, replaces a topic and removes a tombstone."""
    source, copy, gq = world.source, world.copy, world.gq
    for topic in ("div.shorter", "div.rewritten", "div.expired", "div.recreated", "div.healthy", "div.compacted"):
        source.create(topic, 1, COMPACTED | {"delete.retention.ms": "0"} if topic == "div.compacted" else {})
        source.write(topic, numbered("old", 100))
    logs = [world.kafka.data / f"{topic}-0" / f"{0:020}.log" for topic in ("div.shorter", "div.rewritten")]
    sizes = [log.stat().st_size for log in logs]
    for topic in ("div.shorter", "div.rewritten"):
        source.write(topic, numbered("lost", 50))
    with gq.background(*world.importing("div.*", *FOLLOW)):
        for topic in ("shorter", "rewritten", "expired", "recreated", "compacted"):
            world.await_copy(f"div.{topic}")

    world.kafka.kill()
    for log, size in zip(logs, sizes, strict=True):
        os.truncate(log, size)
    world.kafka.start()
    wait_for("Kafka's recovery", lambda: source.bounds("div.shorter") == [(0, 100)])
    source.write("div.rewritten", numbered("replacement", 80))
    source.write("div.expired", numbered("unseen", 50))
    source.trim("div.expired", 120)
    source.delete("div.recreated")
    source.create("div.recreated")
    source.write("div.healthy", numbered("more", 10))
    source.write("div.compacted", [(b"k5", None)])
    world.compact("div.compacted", lambda keys: b"k5" not in keys)

    with gq.background(*world.importing("div.*", *FOLLOW)) as follower:
        follower.await_stop("div.shorter", "truncated")
        follower.await_stop("div.rewritten", "differs")
        follower.await_stop("div.expired", "offsets 100 to 119")
        follower.await_stop("div.recreated", "created again")
        world.await_copy("div.healthy")
        log = gq.folder.with_suffix(".err")
        wait_for("the compacted topic to be copied again", lambda: "removed a tombstone" in log.read_text())
        gq.admin("delete-topic", "div.shorter")
        world.await_copy("div.shorter")
        world.await_copy("div.compacted")
    gq.rejects("SOURCE_DIVERGED", "differs", *world.promoting("div.rewritten"))
    gq.admin(*world.promoting("div.expired,div.compacted", "--skip-expired"))
    expect_same(source, copy, "div.expired")
    expect("the deleted key", [record for record in copy.read("div.compacted") if record.key == b"k5"], [])


def tiered(world: World) -> None:
    """Imports records that Kafka has only in its remote storage, and the settings of its tiered topics."""
    source, gq = world.source, world.gq
    world.kafka.restart_with_tiered_storage()
    remote = {"remote.storage.enable": "true"}
    local = {"local.retention.ms": "1000", "local.retention.bytes": "1000000"}
    source.create("cold.evicted", 2, remote | local | {"segment.ms": "100"})
    source.create("cold.defaults", 1, remote)
    source.create("cold.frozen", 1, remote | {"remote.log.copy.disable": "true"})
    source.create("cold.untiered", 1, local)
    write_transactions(source, "cold.evicted")
    ends = [end for _, end in source.bounds("cold.evicted")]
    wait_for(
        "Kafka to evict the transactions",
        lambda: all(world.kafka.local_start("cold.evicted", p) >= end for p, end in enumerate(ends)),
    )

    report = {topic["topic"]: topic for topic in gq.admin(*world.importing("cold.*"))["topics"]}
    expect("verified records", report["cold.evicted"]["records_verified"], 480)
    expect_same(source, world.copy, "cold.evicted")
    expect("the ignored setting is reported", "remote.log.copy.disable" in str(report["cold.frozen"]["notes"]), True)
    for topic, wanted in {
        "cold.evicted": ["true", "1000", "1000000"],
        "cold.defaults": ["true", "-1", "-1"],
        "cold.frozen": ["true", "-1", "-1"],
        "cold.untiered": ["false", "21600000", "-1"],
    }.items():
        config = gq.admin("describe-topic", topic)["config"]
        found = [config[key] for key in ("tiered", "local_retention_ms", "local_retention_bytes")]
        expect(f"tiering settings of {topic}", found, wanted)


def rate(world: World, megabytes: int) -> None:
    """Rates count the bytes of record values, like those of gq bench."""
    gq = world.gq
    free = shutil.disk_usage(gq.folder).free // 10**6
    expect(f"{free} MB of free disk space are enough", free > 5 * megabytes, True)
    world.source.create("rate", 6)
    producer = world.source.producer(batch_num_messages=10_000, batch_size=256_000, linger_ms=20)
    world.source.write("rate", noise(megabytes * 1000, 1000), producer)
    bench = ["bench", "produce", "--bootstrap", gq.bootstrap, "--warm-up", "10s", "--time", "10s", "-o", "json"]
    produced = json.loads(run([gq.root / "bin/gq", *bench]))["mb_per_s"]
    print(f"gq bench produce: {produced:.1f} MB/s")
    for name, source in (("plaintext", ["--from", world.kafka.plain]), ("TLS and SASL", world.kafka.source)):
        with gq.background("import-kafka", *source, "--topics", "rate") as importer:
            expect("the import's exit code", importer.process.wait(), 0)
            report = importer.last()
        copying = megabytes * 1000 / report["copy_ms"]
        verified = megabytes * 1000 / (report["copy_ms"] + report["verify_ms"])
        print(f"import, {name}: {copying:.1f} MB/s ({copying / produced:.2f} x)", end="; ")
        print(f"including verification: {verified:.1f} MB/s ({verified / produced:.2f} x)")
        gq.admin("delete-topic", "rate")


SHORT = [migrate, mirror, failover]
ALL = [*SHORT, rejections, kills, divergence, tiered]

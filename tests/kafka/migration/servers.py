"""The Kafka broker and the gq clusters of the migration tests."""

import json
import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from clients.cluster import expect, run, wait_for

PASSWORD = "correct-horse"


class Kafka:
    """One broker. The tests use its plaintext listener, and the import its SASL_SSL listener."""

    def __init__(self, root: Path, work: Path, java: Path, jars: Path, offset: int) -> None:
        self.work = work
        self.data = work / "kafka"
        self.port = 9192 + offset
        self.plain = f"127.0.0.1:{self.port}"
        self.secure = f"127.0.0.1:{9193 + offset}"
        self.java = [str(java), "-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{jars}/*"]
        self.java.append("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
        self.process: subprocess.Popen[bytes] | None = None
        keys = work / "keys"
        (keys / "kafka.pem").write_text((keys / "kafka.key").read_text() + (keys / "kafka.crt").read_text())
        quorum = f"127.0.0.1:{9292 + offset}"
        self.config = work / "kafka.properties"
        self.config.write_text(
            (root / "tests/kafka/kafka.properties").read_text()
            + f"""
log.dirs={self.data}
listeners=PLAINTEXT://{self.plain},SASL_SSL://{self.secure},CONTROLLER://{quorum}
controller.quorum.voters=1@{quorum}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
ssl.keystore.type=PEM
ssl.keystore.location={keys}/kafka.pem
sasl.enabled.mechanisms=SCRAM-SHA-256
listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
log.cleaner.backoff.ms=200
log.cleaner.dedupe.buffer.size=8000000
log.initial.task.delay.ms=0
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
"""
        )
        self.source = ["--from", self.secure, "--source-config", str(self.client_properties(PASSWORD))]

    def client_properties(self, password: str) -> Path:
        """As a Windows editor saves a consumer's file: with a byte-order mark, CRLF and settings that do not apply."""
        file = self.work / f"client-{password}.properties"
        text = f"""security.protocol=SASL_SSL
# Used by the billing service
group.id=billing
sasl.mechanism=SCRAM-SHA-256
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
    username="importer" password="{password}";
ssl.truststore.type=PEM
ssl.truststore.location={self.work}/keys/ca.crt
"""
        file.write_text(text, encoding="utf-8-sig", newline="\r\n")
        return file

    def start(self) -> None:
        if not self.data.exists():
            user = f"SCRAM-SHA-256=[name=importer,password={PASSWORD}]"
            options = ["--cluster-id", "Z3EtZGlmZmVyZW50aWFsIQ", "--config", str(self.config), "--add-scram", user]
            run([*self.java, "kafka.tools.StorageTool", "format", *options])
        with (self.work / "kafka.log").open("ab") as log:
            self.process = subprocess.Popen([*self.java, "kafka.Kafka", str(self.config)], stdout=log, stderr=log)
        wait_for("Kafka to listen", self.listening)

    def restart_with_tiered_storage(self) -> None:
        with self.config.open("a") as config:
            config.write(f"""
remote.log.storage.system.enable=true
remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
remote.log.storage.manager.class.path={self.work}/remote-storage/*
rsm.config.dir={self.work}/kafka-store
remote.log.metadata.manager.listener.name=PLAINTEXT
rlmm.config.remote.log.metadata.topic.num.partitions=1
rlmm.config.remote.log.metadata.topic.replication.factor=1
rlmm.config.remote.log.metadata.topic.min.isr=1
remote.log.manager.task.interval.ms=200
log.retention.check.interval.ms=200
""")
        self.kill()
        self.start()

    def local_start(self, topic: str, partition: int) -> int:
        return min(int(segment.stem) for segment in (self.data / f"{topic}-{partition}").glob("*.log"))

    def listening(self) -> bool:
        expect("Kafka's exit code", self.process and self.process.poll(), None)
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()


class Gq:
    def __init__(self, root: Path, folder: Path, nodes: int, offset: int) -> None:
        self.root, self.folder, self.nodes, self.offset = root, folder, nodes, offset
        self.bootstrap = ",".join(f"127.0.0.1:{9091 + node + offset}" for node in range(1, nodes + 1))
        self.kafka = ",".join(f"127.0.0.1:{19091 + node + offset}" for node in range(1, nodes + 1))

    def start(self) -> None:
        """Also restarts brokers that were killed."""
        options = ["--nodes", str(self.nodes), "--dir", str(self.folder), "--port-offset", str(self.offset)]
        store = self.folder.with_suffix(".store")
        store.mkdir(exist_ok=True)
        run([self.root / "scripts/start-cluster.sh", *options], GQ_TIERING_LOCATION=str(store))

    def stop(self) -> None:
        subprocess.run(
            [self.root / "scripts/stop-cluster.sh", "--dir", self.folder, "--timeout", "0"], capture_output=True
        )

    def kill(self, node: int) -> None:
        os.kill(int((self.folder / f"run/broker{node}.pid").read_text().split()[0]), signal.SIGKILL)

    def stored_bytes(self, node: int) -> int:
        total = 0
        for file in (self.folder / f"broker{node}").rglob("*"):
            with suppress(FileNotFoundError):
                total += file.stat().st_blocks * 512
        return total

    def command(self, *arguments: str) -> list[str]:
        return [str(self.root / "bin/gq-admin"), *arguments, "--bootstrap", self.bootstrap, "-o", "json"]

    def admin(self, *arguments: str) -> Any:
        return json.loads(run(self.command(*arguments)))

    def rejects(self, error: str, text: str, *arguments: str) -> None:
        done = subprocess.run(self.command(*arguments), capture_output=True, text=True, timeout=90)
        expect(f"exit code of {arguments} is not 0", done.returncode != 0, True)
        found = json.loads(done.stderr.splitlines()[-1])
        expect(f"{found} is {error} and mentions '{text}'", (found["error"], text in found["message"]), (error, True))

    @contextmanager
    def background(self, *arguments: str) -> Iterator["Background"]:
        """Runs gq-admin with a small heap, and ends it with kill -9."""
        output = self.folder.with_suffix(".out")
        with output.open("wb") as out, self.folder.with_suffix(".err").open("ab") as err:
            environment = os.environ | {"GQ_JAVA_OPTS": "-Xmx256m"}
            process = subprocess.Popen(self.command(*arguments), stdout=out, stderr=err, env=environment)
        try:
            yield Background(process, output)
        finally:
            process.kill()
            process.wait()


class Background:
    def __init__(self, process: subprocess.Popen[bytes], output: Path) -> None:
        self.process, self.output = process, output

    def last(self) -> Any:
        """The last complete line of output."""
        lines = self.output.read_text().split("\n")[:-1]
        return json.loads(lines[-1]) if lines else {"topics": []}

    def topic(self, name: str) -> Any:
        return next((topic for topic in self.last()["topics"] if topic["topic"] == name), {})

    def await_stop(self, name: str, reason: str) -> None:
        wait_for(f"the mirror to stop {name}", lambda: self.topic(name).get("state") == "stopped")
        expect(f"'{self.topic(name)['error']}' mentions '{reason}'", reason in self.topic(name)["error"], True)

    def exit_code(self) -> int:
        return self.process.wait(90)

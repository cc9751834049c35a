"""Broker processes in racks, which reach each other only through the relays of a `Network`."""

import os
import re
import shutil
import subprocess
import urllib.request
from pathlib import Path

from zones.network import Link, Network, relay_host

# As in scripts/lib.sh: broker n listens on the base plus n plus the offset.
PEER_PORTS = {"grpc": 9091, "raft": 8000, "raft_replicated": 8200, "controller": 8100}
CLIENT_PORTS = {"kafka": 19091, "http": 8080}
FOUNDERS = (1, 2, 3)
SETTINGS = {
    "listeners.kafka.api": "kafka",
    "fetch.follower_warmup": "2s",
    "balance.delay": "2s",
    "groups.shards": "3",
    "storage.preallocate_bytes": "256KB",
}
# Without the proxies that the environment may name.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Broker:
    def __init__(self, root: Path, work: Path, port_offset: int, node: int, rack: str) -> None:
        self.root = root
        self.node = node
        self._rack = rack
        self._port_offset = port_offset
        self._folder = work / f"broker{node}"
        self._folder.mkdir()
        self._process: subprocess.Popen[bytes] | None = None

    def port(self, listener: str, node: int = 0) -> int:
        return (PEER_PORTS | CLIENT_PORTS)[listener] + (node or self.node) + self._port_offset

    def address(self, listener: str) -> str:
        return f"127.0.0.1:{self.port(listener)}"

    def connect(self, network: Network, target: "Broker") -> None:
        for listener in PEER_PORTS:
            network.add(Link(self.node, target.node, listener), target.port(listener))

    def start(self) -> None:
        """Brokers advertise `localhost`, which each resolves to its own relays. Clients resolve it as usual."""
        hosts = self._folder / "hosts"
        hosts.write_text(f"{relay_host(self.node)} localhost\n")
        settings = SETTINGS | {"node_id": str(self.node), "rack": self._rack, "data_dir": str(self._folder / "data")}
        settings |= {f"listeners.{name}.bind": self.address(name) for name in PEER_PORTS | CLIENT_PORTS}
        settings |= {f"listeners.{name}.advertised": f"localhost:{self.port(name)}" for name in PEER_PORTS}
        founders = {node: f"localhost:{self.port('grpc', node)}" for node in FOUNDERS}
        if self.node in founders:
            settings["controllers"] = ",".join(f"{node}@{address}" for node, address in founders.items())
        else:
            settings["join"] = ",".join(founders.values())
        flags = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
        java = {"GQ_JAVA_OPTS": f"-Djdk.net.hosts.file={hosts}", "GQ_JIT": "quick", "GQ_HEAP": "512m"}
        with (self._folder / "log").open("ab") as log:
            self._process = subprocess.Popen(
                [self.root / "bin/gq-broker", *flags],
                env=os.environ | java,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def stop(self, *, gracefully: bool = False) -> None:
        if self._process:
            if gracefully:
                self._process.terminate()
            else:
                self._process.kill()
            self._process.wait()
            self._process = None

    def wipe(self) -> None:
        shutil.rmtree(self._folder / "data")

    def ready(self) -> bool:
        if self._process and self._process.poll() is not None:
            raise AssertionError(f"Broker {self.node} exited; see {self._folder / 'log'}.")
        try:
            return bool(self._get("/health/ready"))
        except OSError:
            return False

    def fetched_bytes(self) -> dict[str, float]:
        """What this process has sent to consumers, by topic. Empty if the broker is stopped."""
        metrics = self._get("/metrics") if self._process else ""
        samples = re.findall(r'^gq_topic_fetch_bytes_total\{.*topic="([^"]*)".*\} (\S+)$', metrics, re.MULTILINE)
        return {topic: float(value) for topic, value in samples}

    def _get(self, path: str) -> str:
        with HTTP.open(f"http://{self.address('http')}{path}", timeout=30) as response:
            return str(response.read().decode())

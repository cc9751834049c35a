"""Real brokers and workers for the tests. integrations/python/check.sh sets the variables that they need."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import ssl
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypeVar
from unittest import mock

import gq
from gq.testing import InMemoryQueue

T = TypeVar("T")

HOME = Path(os.environ["TEST_CLONE"])
OFFSET = int(os.environ["TEST_PORT_OFFSET"])
PATIENCE = 60
"""The seconds after which a test stops waiting. It is no expectation of speed."""


def eventually(probe: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + PATIENCE
    while not (value := probe()):
        assert time.monotonic() < deadline, "The condition never held."
        time.sleep(0.02)
    return value


def run(*command: str | Path, stdin: str = "", env: Mapping[str, str] | None = None) -> str:
    done = subprocess.run(
        command, input=stdin, env={**os.environ, **(env or {})}, capture_output=True, text=True, timeout=2 * PATIENCE
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def is_gone(pid: int) -> bool:
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True).stdout
    return state[:1] in ("", "Z")


def keep_connection(client: gq.Client) -> None:
    """Enqueues until the client has a connection on which it sends from the caller's thread."""
    eventually(lambda: client.enqueue("warm-up") and client._delegate._shortcut._idle)


@dataclass
class Broker:
    offset: int
    tls: ssl.SSLContext | None = None
    cli_env: Mapping[str, str] = field(default_factory=dict)

    @property
    def url(self) -> str:
        return f"{'https' if self.tls else 'http'}://127.0.0.1:{8081 + self.offset}"

    def api(self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", **(headers or {})}
        request = urllib.request.Request(f"{self.url}/api/v1{path}", data, headers, method=method)
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.tls)
        )
        with opener.open(request, timeout=PATIENCE) as response:
            return json.loads(response.read() or "{}")

    def cli(self, program: str, *arguments: str, stdin: str = "") -> str:
        env = {"GQ_BOOTSTRAP": f"127.0.0.1:{9092 + self.offset}", **self.cli_env}
        return run(HOME / "bin" / program, *arguments, stdin=stdin, env=env)

    def create_queue(self, name: str, partitions: int = 1, **settings: object) -> None:
        settings = {"retry_first_ms": 10, **settings}
        self.api("PUT", f"/queues/{name}", {"jobs": True, "partitions": partitions, "settings": settings})

    def allow_jobs(self, principal: str, name: str, pattern: str = "literal") -> None:
        """Grants read and write on the topics and queues that match."""
        acl = {"principal": principal, "name": name, "pattern": pattern}
        items = [{**acl, "operation": op, "resource_type": on} for op in ("read", "write") for on in ("topic", "group")]
        self.api("POST", "/acls", {"items": items})

    def depth(self, queue: str) -> dict[str, int]:
        return dict(self.api("GET", f"/queues/{queue}")["depth"])


@dataclass
class Secured:
    broker: Broker
    keys: Path
    token: str

    def app(self, queue: str = "shop", **options: Any) -> gq.App:
        settings: dict[str, Any] = {
            "url": self.broker.url,
            "tls_ca": self.keys / "ca.crt",
            "token": self.token,
            **options,
        }
        return gq.App(queue, **settings)


@contextlib.contextmanager
def dev_broker(offset: int, folder: Path, env: Mapping[str, str]) -> Iterator[None]:
    command = [str(HOME / "bin/gq"), "dev", "--dir", str(folder / "data"), "--port-offset", str(offset)]
    log = folder / "output.log"
    with log.open("w") as output:
        process = subprocess.Popen(command, env={**os.environ, **env}, stdout=output, stderr=output)
    try:
        eventually(lambda: "is ready" in log.read_text() or process.poll() is not None)
        assert process.poll() is None, log.read_text()
        yield
    finally:
        process.terminate()
        process.wait()


@contextlib.contextmanager
def working(app: gq.App, **options: Any) -> Iterator[Future[None]]:
    """Runs a worker in this process, and raises its error on exit."""
    worker = gq.Worker(app, **options)
    # A stopping worker awaits its last poll, which would add two seconds to every test.
    with mock.patch("gq._session._POLL", 0.2), ThreadPoolExecutor(1) as pool:
        running = pool.submit(worker.run)
        try:
            yield running
        finally:
            worker.stop()
    running.result()


@dataclass
class Backend:
    """An app whose jobs are in a broker or, if there is `memory`, in that."""

    app: gq.App
    memory: InMemoryQueue | None = None

    def working(self) -> contextlib.AbstractContextManager[object]:
        return contextlib.nullcontext() if self.memory else working(self.app)

    def waiting(self, job: gq.JobHandle[Any], name: str) -> gq.JobStatus:
        """Returns the job's status once it waits for this step."""
        if self.memory:
            self.memory.run()
        return eventually(lambda: now if (step := (now := job.status()).waiting_for) and step.name == name else None)


@contextlib.contextmanager
def django_site(url: str, queue: str, folder: Path) -> Iterator[Callable[[str], Any]]:
    """Serves the module shop, and yields a function that requests a path. New workers share its database."""
    command = [sys.executable, str(Path(__file__).with_name("shop.py"))]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with mock.patch.dict(os.environ, SHOP_DATABASE=str(folder / "shop.db")), (folder / "site.log").open("w") as log:
        env = {**os.environ, "GQ_HTTP_URL": url, "SAMPLE_QUEUE": queue}
        with subprocess.Popen(command, env=env, stdout=subprocess.PIPE, stderr=log, text=True) as server:
            try:
                port = server.stdout and server.stdout.readline().strip()
                assert port, Path(log.name).read_text()
                yield lambda path: json.load(opener.open(f"http://127.0.0.1:{port}/{path}", timeout=2 * PATIENCE))
            finally:
                server.kill()


class WorkerProcess(contextlib.AbstractContextManager["WorkerProcess"]):
    """Runs the worker command."""

    def __init__(self, url: str, queue: str, log: Path, *options: str, module: str = "sample_app") -> None:
        self._log = log
        # The worker's processes share the log. Unbuffered, print writes a line in pieces, which would interleave.
        env = {**os.environ, "GQ_HTTP_URL": url, "SAMPLE_QUEUE": queue, "PYTHONUNBUFFERED": ""}
        with log.open("w") as output:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "gq", "worker", module, *options],
                cwd=Path(__file__).parent,
                env=env,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )

    def await_log(self, text: str) -> None:
        eventually(lambda: text in self._log.read_text())

    def terminate(self) -> None:
        self.process.send_signal(signal.SIGTERM)
        self.await_log("stopping")

    def exit_code(self) -> int:
        return self.process.wait(PATIENCE)

    def __exit__(self, *_: object) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        print(self._log.read_text()[-5_000:])

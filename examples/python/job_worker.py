#!/usr/bin/env python3
"""A gq job worker that needs only the standard library.

Run it to count the words in each job's payload, or import Queue and Worker and pass a handler of your own.
Delivery is at-least-once, so a handler must be idempotent.
"""

from __future__ import annotations

import argparse
import base64
import http.client
import json
import logging
import os
import signal
import socket
import ssl
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from concurrent import futures
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlsplit

LOG = logging.getLogger("gq")
Json = dict[str, Any]

POLL_MS = 5_000
RESPONSE_TIMEOUT_S = 20
BACKOFF_MAX_S = 2.0
RESULT_MAX = 4_000
CAUSE_MAX = 500
LOOPBACK = ("127.0.0.1", "::1", "localhost")


class ApiError(Exception):
    """A broker rejected the request."""

    def __init__(self, problem: Json) -> None:
        super().__init__(f"{problem['code']} {problem['name']}: {problem['detail']}")
        self.name: str = problem["name"]


class UnavailableError(Exception):
    """No broker served the request in time. It may have taken effect."""


class PermanentError(Exception):
    """Raise it in a handler to make the job a dead letter without further attempts."""


class Queue:
    """A job queue. After an outage, a request is repeated on the next broker.

    A cluster in enforced mode needs a token from gq-admin create-token.
    """

    def __init__(
        self,
        urls: Sequence[str],
        name: str,
        patience_s: float = 30,
        tls: ssl.SSLContext | None = None,
        token: str = "",
    ) -> None:
        self._urls = [urlsplit(url) for url in urls]
        if not urls or any(url.scheme not in ("http", "https") or not url.netloc for url in self._urls):
            raise ValueError(f"urls: {urls} (expected: addresses such as http://127.0.0.1:8081)")
        self._headers = {"Content-Type": "application/json"}
        if token := token.strip():
            if not (token.isascii() and token.isprintable()):
                raise ValueError("The token contains characters that no token has.")
            if any(url.scheme == "http" and url.hostname not in LOOPBACK for url in self._urls):
                raise ValueError(f"urls: {urls} (expected: https, to keep the token secret)")
            self._headers["Authorization"] = "Bearer " + token
        self._path = "/api/v1/queues/" + quote(name, safe="")
        self._patience_s = patience_s
        self._tls = tls
        self._current = 0

    def exists(self) -> bool:
        """Needs no permission to create queues, which a worker usually lacks."""
        try:
            self.request("GET", "")
        except ApiError as error:
            if error.name == "UNKNOWN_QUEUE":
                return False
            raise
        return True

    def create(self, **settings: object) -> None:
        """Creates the queue unless it exists."""
        self.request("PUT", "", {"jobs": True, "settings": settings})

    def enqueue(self, payload: bytes, job_id: str | None = None, **options: object) -> str:
        """Returns the job's id, which is chosen before the first request so that a retry adds no second job."""
        job_id = job_id or uuid.uuid4().hex
        self.request("POST", "/jobs", {"id": job_id, "payload_base64": base64.b64encode(payload).decode(), **options})
        return job_id

    def wait(self, job_id: str, timeout_s: float) -> Json:
        """Returns the job once it has ended, or its current state after the timeout."""
        deadline = time.monotonic() + timeout_s
        while True:
            wait_ms = max(0, min(POLL_MS, int(1000 * (deadline - time.monotonic()))))
            job = self.request("GET", f"/jobs/{quote(job_id, safe='')}?wait_ms={wait_ms}")
            if job["state"] not in ("scheduled", "pending", "in_flight") or wait_ms == 0:
                return job

    def request(self, method: str, path: str, body: Json | None = None) -> Json:
        """Sends a request, which must be safe to repeat, to a path below the queue's."""
        deadline = time.monotonic() + self._patience_s
        backoff_s = 0.05
        while True:
            try:
                return self._send(method, path, body)
            except ssl.SSLCertVerificationError:
                raise
            except (OSError, http.client.HTTPException) as error:
                self._current = (self._current + 1) % len(self._urls)
                if time.monotonic() >= deadline:
                    raise UnavailableError(f"no broker served {method} {self._path}{path}: {error}") from error
            time.sleep(backoff_s)
            backoff_s = min(BACKOFF_MAX_S, 2 * backoff_s)

    def _send(self, method: str, path: str, body: Json | None) -> Json:
        url = self._urls[self._current]
        connection = (
            http.client.HTTPSConnection(url.netloc, timeout=RESPONSE_TIMEOUT_S, context=self._tls)
            if url.scheme == "https"
            else http.client.HTTPConnection(url.netloc, timeout=RESPONSE_TIMEOUT_S)
        )
        with closing(connection):
            target = url.path.rstrip("/") + self._path + path
            content = None if body is None else json.dumps(body)
            connection.request(method, target, content, self._headers)
            response = connection.getresponse()
            data = response.read()
        if response.status < http.client.MULTIPLE_CHOICES:
            return dict(json.loads(data or b"{}"))
        if response.getheader("Content-Type") != "application/problem+json":
            raise http.client.HTTPException(f"status {response.status} from {url.netloc}")
        problem = json.loads(data)
        if problem["retriable"] or problem["outcome_unknown"]:
            raise http.client.HTTPException(problem["detail"])
        raise ApiError(problem)


@dataclass
class Job:
    """One attempt at a job."""

    id: str
    type: str
    attempt: int
    payload: bytes
    progress: str = ""
    """Shown in the job's status from the next lease extension on."""
    lost: threading.Event = field(default_factory=threading.Event)
    """Set if the job was cancelled, timed out or lost its lease. The handler should then return."""


class Worker:
    """Runs one job at a time, and extends its lease while the handler runs."""

    def __init__(
        self, queue: Queue, handler: Callable[[Job], str | None], types: Sequence[str] = (), tags: Sequence[str] = ()
    ) -> None:
        self._queue = queue
        self._handler = handler
        name = f"{socket.gethostname()}-{uuid.uuid4().hex[:8]}"
        self._poll = {"worker": name, "wait_ms": POLL_MS, "types": list(types), "tags": list(tags)}
        self._stopping = threading.Event()

    def run(self) -> None:
        """Works until stop() is called, also across outages."""
        while not self._stopping.is_set():
            try:
                self.run_once()
            except UnavailableError as error:
                LOG.warning("%s", error)

    def stop(self) -> None:
        """Makes run() return after the current poll and job."""
        self._stopping.set()

    def run_once(self) -> None:
        """Polls once, and runs the job if there is one."""
        for item in self._queue.request("POST", "/leases", self._poll)["items"]:
            value = item["record"].get("value", {"encoding": "utf8", "data": ""})
            payload = base64.b64decode(value["data"]) if value["encoding"] == "base64" else value["data"].encode()
            job = Job(item.get("job_id", ""), item.get("type", ""), item["attempt"], payload)
            # Python cannot interrupt a thread, so leaving this block waits for the handler.
            with futures.ThreadPoolExecutor(max_workers=1) as pool:
                try:
                    action, body = self._supervise(item, job, pool.submit(self._handler, job))
                    self._queue.request("POST", f"/leases/{item['lease']}/{action}", body)
                    LOG.info("job %r attempt %d: %s", job.id, job.attempt, action)
                except ApiError as error:
                    if error.name != "LEASE_LOST":
                        raise
                    LOG.warning("job %r is no longer leased to this worker", job.id)
                finally:
                    job.lost.set()

    def _supervise(self, item: Json, job: Job, running: futures.Future[str | None]) -> tuple[str, Json]:
        deadline = time.monotonic() + item.get("timeout_ms", float("inf")) / 1000
        extend_every_s = item["lease_ms"] / 1000 / 3
        while futures.wait([running], min(extend_every_s, deadline - time.monotonic())).not_done:
            if time.monotonic() >= deadline:
                return "fail", {"cause": f"not done within {item['timeout_ms']} ms"}
            extension = {"lease_ms": item["lease_ms"], "progress": _encodable(job.progress[:CAUSE_MAX])}
            self._queue.request("POST", f"/leases/{item['lease']}/extend", extension)
        error = running.exception()
        if error is not None:
            cause = _encodable(f"{type(error).__name__}: {error}"[:CAUSE_MAX])
            return "fail", {"cause": cause, "retry": not isinstance(error, PermanentError)}
        returned: object = running.result()
        if returned is not None and not isinstance(returned, str):
            return "fail", {"cause": f"the handler returned {type(returned).__name__} instead of str", "retry": False}
        result = _encodable(returned or "")
        if len(result.encode("utf-16-le")) > 2 * RESULT_MAX:  # the broker counts UTF-16 code units
            return "fail", {"cause": f"the result is longer than {RESULT_MAX} characters", "retry": False}
        return "complete", {"result": result}


def _encodable(text: str) -> str:
    return text.encode(errors="backslashreplace").decode()


def count_words(job: Job) -> str:
    """The example's handler."""
    return str(len(job.payload.split()))


def main() -> None:
    """Runs the example's handler until SIGINT or SIGTERM."""
    parser = argparse.ArgumentParser(
        description="Count the words in each job's payload.",
        epilog="Set GQ_TOKEN to log in, and GQ_TLS_CA to trust a private certificate authority.",
    )
    parser.add_argument("queue", help="the job queue, which is created if it is missing")
    parser.add_argument("--url", action="append", help="a broker; may be repeated (default: http://127.0.0.1:8081)")
    arguments = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    try:
        authority = os.environ.get("GQ_TLS_CA", "system")
        tls = ssl.create_default_context(cafile=None if authority == "system" else authority)
        urls = arguments.url or ["http://127.0.0.1:8081"]
        queue = Queue(urls, arguments.queue, tls=tls, token=os.environ.get("GQ_TOKEN", ""))
        if not queue.exists():
            queue.create()
        worker = Worker(queue, count_words)
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda *_: worker.stop())
        LOG.info("waiting for jobs in %s", arguments.queue)
        worker.run()
    except (ApiError, UnavailableError, ValueError, OSError) as error:
        parser.exit(1, f"error: {error}\n")


if __name__ == "__main__":
    main()

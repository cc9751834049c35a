"""Faults that a broker cannot be made to show on demand, injected by a proxy in front of a real one."""

from __future__ import annotations

import asyncio
import contextlib
import socket
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from json import dumps, loads
from unittest import mock
from urllib.error import HTTPError

import pytest

import gq
from gq._connection import Connection
from harness import PATIENCE, Broker, eventually, keep_connection, working


@contextlib.contextmanager
def proxy(broker: Broker, fault: Callable[[str, bytes], str | None]) -> Iterator[str]:
    """`fault` selects a fault's name, a status or nothing by a request's path and body."""

    class Forwarder(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            selected = fault(self.path, body)
            if selected in ("throttle", "reject"):
                self.send_response(429 if selected == "throttle" else 502)
                self.send_header("Retry-After", "3600" if selected == "throttle" else "0")
                self.end_headers()
                return
            if selected == "trickle":
                self.send_response(200)
                self.end_headers()
                with contextlib.suppress(OSError):
                    while self.wfile.write(b" "):
                        time.sleep(0.05)
                return
            if selected and selected.isdecimal():
                self.send_error(int(selected))
                return
            if selected == "unknown-field":
                body = body.replace(b"result_dropped", b"result_unknown")
            if selected == "unknown-path":
                self.path += "-unknown"
            format = {"Gq-Job-Format": self.headers["Gq-Job-Format"]}
            try:
                response = broker.api(self.command, self.path.removeprefix("/api/v1"), loads(body or "null"), format)
            except HTTPError as rejection:
                self.send_response(rejection.code)
                self.send_header("Content-Type", rejection.headers["Content-Type"])
                self.end_headers()
                self.wfile.write(rejection.read())
                return
            if selected == "old-leases":
                for item in response["items"]:
                    del item["steps"]
            if selected != "lose-response":
                self.send_response(200)
                self.end_headers()
                self.wfile.write(dumps(response).encode())

        do_GET = do_POST

    with ThreadingHTTPServer(("127.0.0.1", 0), Forwarder) as server:
        server.socket.listen(1_000)
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def dead_broker(*, hangs: bool) -> Iterator[str]:
    with socket.socket() as port:
        port.bind(("127.0.0.1", 0))
        if hangs:
            port.listen()
        yield f"http://127.0.0.1:{port.getsockname()[1]}"


def test_client_passes_brokers_that_are_down_or_hang(app: gq.App, broker: Broker) -> None:
    with dead_broker(hangs=False) as down, dead_broker(hangs=True) as hanging:
        client = gq.Client(app.queue, url=[down, hanging, broker.url], request_timeout=1)
        assert client.enqueue("t").status().state == "pending"

        with pytest.raises(gq.UnavailableError, match=r"cannot connect.*no response.*GQ_HTTP_URL"):
            gq.Client(url=[down, hanging], request_timeout=0.1, retry_timeout=0).enqueue("t")


def test_lost_responses_store_no_second_job(app: gq.App, broker: Broker) -> None:
    faults = iter(["lose-response", None] * 2)
    with proxy(broker, lambda *_: next(faults)) as url:
        client = gq.Client(app.queue, url=url)
        jobs = [client.enqueue("t"), *client.enqueue_many([gq.NewJob("t")] * 2)]

    assert [job.id for job in app.list_jobs()] == [job.id for job in jobs]


@pytest.mark.parametrize(
    ("fault", "error", "requests"),
    [
        ("lose-response", None, 2),
        ("reject", None, 2),
        ("throttle", "429", 1),
        ("403", "proxy.*403", 1),
        ("trickle", "no response", 1),
    ],
)
def test_fault_on_a_kept_connection_is_handled_like_any_other(
    fault: str, error: str | None, requests: int, app: gq.App, broker: Broker
) -> None:
    seen: list[bytes] = []

    def select(_: str, body: bytes) -> str | None:
        if b"warm-up" in body:
            return None
        seen.append(body)
        return fault if len(seen) == 1 else None

    with proxy(broker, select) as url:
        client = gq.Client(
            app.queue, url=url, request_timeout=3600, retry_timeout=1 if fault == "trickle" else PATIENCE
        )
        keep_connection(client)
        with pytest.raises(gq.UnavailableError, match=error) if error else contextlib.nullcontext():
            client.enqueue("t")

    assert (len(seen), len(list(app.list_jobs(type="t")))) == (requests, 0 if error else 1)


@pytest.mark.parametrize(
    ("parts", "reusable"),
    [
        ([b"Content-Length: 2\r\nConnection: keep-alive\r\n\r\n{}"], True),
        ([b"Content-Length: 2\r\n\r\n{", b"}"], True),
        ([b"Content-Length: 2\r\nConnection: close\r\n\r\n{}"], False),
        ([b"Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n", b"1\r\n}\r\n0\r\n\r\n"], True),
    ],
    ids=["whole", "split", "closing", "chunked"],
)
def test_kept_connection_reads_the_responses_of_proxies(parts: list[bytes], reusable: bool) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor(1) as pool:
        connection = Connection(f"http://127.0.0.1:{server.getsockname()[1]}/prefix", None)
        response = pool.submit(connection.exchange, "POST", "/path", {}, b"", PATIENCE)
        with server.accept()[0] as peer:
            assert peer.recv(1_000).startswith(b"POST /prefix/path HTTP/1.1\r\n")
            peer.sendall(b"HTTP/1.1 201 Created\r\n" + parts[0])
            for part in parts[1:]:
                assert not wait([response], 0.1).done
                peer.sendall(part)
            assert (response.result().status, response.result().body, connection.reusable) == (201, b"{}", reusable)


def test_kept_connection_needs_no_other_thread_and_recreates_its_queue(app: gq.App, broker: Broker) -> None:
    keep_connection(app)
    with mock.patch("gq._shortcut.io_thread", side_effect=AssertionError):
        assert all(app.enqueue("t").created for _ in range(3))
        with pytest.raises(gq.BrokerError, match="priority"):
            app.enqueue("t", priority=10)

    keep_connection(app)
    broker.api("DELETE", f"/queues/{app.queue}")
    assert app.enqueue("t").status().state == "pending"


def test_firing_is_not_repeated_after_a_lost_response(app: gq.App, broker: Broker) -> None:
    app.put_schedule("s", gq.NewJob("t"), cron="@yearly")
    with proxy(broker, lambda *_: "lose-response") as url, pytest.raises(gq.UnavailableError, match="may have taken"):
        gq.Client(app.queue, url=[url, broker.url]).fire_schedule("s")

    assert len(list(app.list_jobs())) == 1


def test_throttled_request_is_not_repeated_before_retry_after(app: gq.App, broker: Broker) -> None:
    with proxy(broker, lambda *_: "throttle") as url, pytest.raises(gq.UnavailableError, match="429"):
        gq.Client(app.queue, url=[url, broker.url]).enqueue("t")

    assert list(app.list_jobs()) == []


def test_timeouts_are_deadlines_against_unresponsive_brokers() -> None:
    """Only the deadline can end these calls, because a request may take an hour."""
    with dead_broker(hangs=True) as hanging:
        with pytest.raises(gq.UnavailableError, match="no response"):
            gq.Client(url=[hanging] * 3, request_timeout=3600, retry_timeout=0.2).enqueue("t")
        for timeout in (0, 0.2):
            with pytest.raises(gq.ResultTimeoutError, match="no response") as raised:
                gq.Client(url=[hanging] * 3, request_timeout=3600, retry_timeout=3600).job("a").result(timeout)
            assert isinstance(raised.value, gq.UnavailableError)


def test_timeouts_are_deadlines_against_a_token_source_that_hangs(broker: Broker) -> None:
    unblock = threading.Event()
    client = gq.Client(url=broker.url, token=lambda: str(unblock.wait()), request_timeout=3600, retry_timeout=0.1)
    with pytest.raises(gq.UnavailableError, match=r"has not returned one within [01]\b"):
        client.enqueue("t")
    unblock.set()


@pytest.mark.slow
def test_drain_ends_although_the_broker_has_become_unresponsive(app: gq.App, broker: Broker) -> None:
    started, over = threading.Event(), threading.Event()

    def hang(*_: object) -> str | None:
        return "reject" if started.is_set() and over.wait() else None

    with proxy(broker, hang) as url:
        proxied = gq.App(app.queue, url=url, request_timeout=3600, retry_timeout=3600)

        @proxied.handler("t")
        def block() -> None:
            started.set()
            over.wait()

        app.enqueue("t")
        with working(proxied, drain_timeout=0):
            assert started.wait(PATIENCE)
        over.set()


def test_final_status_of_a_proxy_is_not_retried(app: gq.App, broker: Broker) -> None:
    requests: list[str] = []

    def forbid(path: str, _: bytes) -> str:
        requests.append(path)
        return "403"

    with proxy(broker, forbid) as url:
        forbidden = gq.App(app.queue, url=url)
        with pytest.raises(gq.UnavailableError, match=r"proxy.*403"):
            forbidden.enqueue("t")
        assert len(requests) == 1
        assert gq.Client(app.queue, url=[url, broker.url]).enqueue("t").created

        forbidden.handler("t")(lambda: None)
        with pytest.raises(gq.UnavailableError, match="403"):
            gq.Worker(forbidden).run()


def test_requests_that_are_too_large_for_a_proxy_are_split(broker: Broker, queue: str) -> None:
    broker.create_queue(queue, lease_ms=600_000)
    together = threading.Barrier(20)
    with proxy(broker, lambda _, body: "413" if len(body) > 25_000 else None) as url:
        app = gq.App(queue, url=url)

        @app.handler("t")
        def echo(text: str) -> str:
            together.wait(PATIENCE)
            return text

        texts = [f"{number:10000}" for number in range(20)]
        jobs = app.enqueue_many(map(echo.new_job, texts))
        with working(app, concurrency=20):
            assert [job.result(PATIENCE) for job in jobs] == texts
        with pytest.raises(gq.UnavailableError, match=r"After 1 jobs.*413"):
            app.enqueue_many([gq.NewJob("other"), gq.NewJob("other", "x" * 25_000)])


def test_concurrent_calls_share_a_limited_number_of_connections(app: gq.App, broker: Broker) -> None:
    held: list[int] = []
    go = threading.Event()

    def hold(*_: object) -> None:
        held.append(1)
        go.wait(PATIENCE)

    async def scenario(client: gq.AsyncClient) -> int:
        calls = asyncio.gather(*(client.enqueue("t") for _ in range(100)), *(client.job(id).wait() for id in ids))
        await asyncio.to_thread(eventually, lambda: len(held) >= 128)
        await asyncio.sleep(0.3)
        most = len(held)
        go.set()
        await calls
        return most

    ended = app.enqueue("t")
    ended.cancel()
    ids = [ended.id] * 100
    with proxy(broker, hold) as url:
        assert asyncio.run(scenario(gq.AsyncClient(app.queue, url=url, request_timeout=60, retry_timeout=60))) == 128


def test_ended_job_is_returned_while_other_waits_hold_all_connections(app: gq.App, broker: Broker) -> None:
    held: list[int] = []
    go = threading.Event()

    def hold_polls(path: str, _: bytes) -> None:
        if "wait_ms" in path:
            held.append(1)
            go.wait(PATIENCE)

    async def scenario(client: gq.AsyncClient) -> str:
        others = asyncio.gather(*(client.job(ended.id).wait() for _ in range(64)))
        await asyncio.to_thread(eventually, lambda: len(held) == 64)
        try:
            return (await client.job(ended.id).wait(PATIENCE / 2)).state
        finally:
            go.set()
            await others

    ended = app.enqueue("t")
    ended.cancel()
    with proxy(broker, hold_polls) as url:
        client = gq.AsyncClient(app.queue, url=url, request_timeout=PATIENCE, retry_timeout=PATIENCE)
        assert asyncio.run(scenario(client)) == "cancelled"


@pytest.mark.timing
def test_burst_may_outlast_retry_timeout_while_the_broker_serves_it(app: gq.App, broker: Broker) -> None:
    async def burst(client: gq.AsyncClient) -> int:
        return len(await asyncio.gather(*(client.enqueue("t") for _ in range(5_000))))

    assert asyncio.run(burst(gq.AsyncClient(app.queue, url=broker.url, retry_timeout=1))) == 5_000


def test_settlement_is_repeated_until_it_is_confirmed(broker: Broker, queue: str) -> None:
    broker.create_queue(queue)
    faults = iter(["reject", "403", "404", "413", "lose-response"])
    runs: list[int] = []
    with proxy(broker, lambda path, _: next(faults, None) if path.endswith("/settlements") else None) as url:
        app = gq.App(queue, url=url)
        once = app.handler("t")(lambda: runs.append(1))
        with working(app):
            assert once.enqueue().wait(PATIENCE).state == "completed"

    assert runs == [1] and next(faults, None) is None


def test_signal_to_an_older_broker_does_not_report_a_missing_job(app: gq.App, broker: Broker) -> None:
    job = gq.Client(app.queue, url=broker.url).enqueue("t")
    with (
        proxy(broker, lambda *_: "unknown-path") as url,
        pytest.raises(gq.BrokerError, match=r"UNSUPPORTED_VERSION.*0\.5\.0") as raised,
    ):
        gq.Client(app.queue, url=url).signal(job.id, "go")

    assert not isinstance(raised.value, gq.NotFoundError)


def test_dropped_results_are_recorded_by_a_broker_that_takes_no_reason(app: gq.App, broker: Broker) -> None:
    together = threading.Barrier(10)
    with proxy(broker, lambda *_: "unknown-field") as url:
        proxied = gq.App(app.queue, url=url)

        @proxied.handler("t")
        def odd_ones_are_dropped(number: int) -> object:
            together.wait(PATIENCE)
            return {number} if number % 2 else number

        jobs = app.enqueue_many(map(odd_ones_are_dropped.new_job, range(10)))
        with working(proxied, concurrency=10):
            ended = [job.wait(PATIENCE) for job in jobs]

    assert [(job.result, job.result_dropped) for job in ended] == [
        (None, True) if n % 2 else (n, False) for n in range(10)
    ]
    assert {len(job.history) for job in ended} == {1}


def test_job_that_arrives_during_the_last_poll_is_released(broker: Broker, queue: str) -> None:
    broker.create_queue(queue)
    client = gq.Client(queue, url=broker.url)

    def stop_then_enqueue(path: str, _: bytes) -> None:
        if path.endswith("/leases"):
            worker.stop()
            client.enqueue("t", id="late")

    with proxy(broker, stop_then_enqueue) as url:
        app = gq.App(queue, url=url)
        app.handler("t")(lambda: None)
        worker = gq.Worker(app)
        worker.run()

    status = client.job("late").status()
    assert (status.state, status.attempts) == ("pending", 0)


@pytest.mark.slow
def test_worker_that_cannot_settle_stops_leasing(broker: Broker, queue: str) -> None:
    broker.create_queue(queue, lease_ms=600_000)
    rejected: list[str] = []
    healed = threading.Event()

    def reject_settlements(path: str, _: bytes) -> str | None:
        if path.endswith("/settlements") and not healed.is_set():
            rejected.append(path)
            return "reject"
        return None

    with proxy(broker, reject_settlements) as url:
        app = gq.App(queue, url=url)
        nothing = app.handler("t")(lambda: None)
        app.enqueue_many([nothing.new_job()] * 10_000)
        with working(app):
            eventually(lambda: len(rejected) > 20 and broker.depth(queue)["leased"] > 2_000)
            assert broker.depth(queue)["leased"] < 4_500
            healed.set()
            eventually(lambda: broker.depth(queue)["acknowledged"] == 10_000)


def test_steps_share_requests_and_are_sent_again_after_a_lost_response(app: gq.App, broker: Broker) -> None:
    sizes: list[int] = []
    ran: list[int] = []

    def fault(path: str, body: bytes) -> str | None:
        if not path.endswith("/steps"):
            return None
        sizes.append(len(loads(body)["items"]))
        return "lose-response" if len(sizes) == 1 else "413" if sizes[-1] > 20 else None

    def run(number: int) -> int:
        ran.append(number)
        return number

    with proxy(broker, fault) as url:
        proxied = gq.App(app.queue, url=url)

        @proxied.handler("t", max_attempts=1)
        async def handle(_: None, job: gq.Job) -> int:
            return sum(await asyncio.gather(*(job.step_async(str(n), partial(run, n)) for n in range(200))))

        with working(proxied):
            assert handle.enqueue().result(PATIENCE) == sum(range(200))
    assert ran == [*range(200)] and len(sizes) < 100


def test_step_does_not_run_if_the_broker_cannot_store_it(app: gq.App, broker: Broker) -> None:
    ran = list[str]()
    with proxy(broker, lambda path, _: "old-leases" if path.endswith("/leases") else None) as url:
        proxied = gq.App(app.queue, url=url)
        proxied.handler("t")(lambda _, job: job.step("a", partial(ran.append, "a")))
        with working(proxied):
            status = app.enqueue("t", max_attempts=2).wait(PATIENCE)
    assert status.attempts == 2 and "0.5.0 or newer" in status.history[-1].text and not ran


def test_wait_keeps_its_timeout_while_every_successor_is_superseded(app: gq.App, broker: Broker) -> None:
    series = [app.enqueue("t", key="a", debounce=3600)]

    def supersede(_path: str, _body: bytes) -> None:
        if len(series) < 20:
            series.append(app.enqueue("t", key="a", debounce=3600))
            eventually(lambda: series[-2].status().superseded_by)

    with proxy(broker, supersede) as url, pytest.raises(gq.ResultTimeoutError, match="series"):
        gq.App(app.queue, url=url).job(series[0].id, key="a").wait(0)
    assert len(series) == 3


@pytest.mark.parametrize("rejected", ["/steps", "/enqueue"])
def test_handler_cannot_skip_children_by_catching_a_failed_request(app: gq.App, broker: Broker, rejected: str) -> None:
    with proxy(broker, lambda path, _: "unknown-path" if path.endswith(rejected) else None) as url:
        proxied = gq.App(app.queue, url=url)

        @proxied.handler("t")
        def handle(_: None, job: gq.Job) -> None:
            with contextlib.suppress(Exception):
                job.children("parts", [gq.NewJob("part")])

        with working(proxied):
            status = app.enqueue("t", max_attempts=2).wait(PATIENCE)
    assert (status.state, status.attempts) == ("dead", 2)


def test_timeout_ends_a_step_that_no_broker_stores(app: gq.App, broker: Broker) -> None:
    stopped = threading.Event()
    with proxy(broker, lambda path, _: "reject" if path.endswith("/steps") else None) as url:
        proxied = gq.App(app.queue, url=url)

        @proxied.handler("t", max_attempts=1, timeout=0.3)
        def handle(_: None, job: gq.Job) -> None:
            with pytest.raises(asyncio.CancelledError):
                job.step("a", int)
            stopped.set()

        with working(proxied):
            assert handle.enqueue().wait(PATIENCE).history[-1].text.startswith("TimeoutError")
            assert stopped.wait(PATIENCE)

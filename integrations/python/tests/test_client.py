from __future__ import annotations

import asyncio
import dataclasses
import json
import logging
import pickle
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest

import gq
from harness import PATIENCE, Broker, eventually, run, working


def test_first_enqueue_creates_the_queue(broker: Broker, queue: str, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "gq")
    with pytest.raises(gq.NotFoundError, match="UNKNOWN_QUEUE"):
        gq.Client(queue, url=broker.url, create_queue=False).enqueue("t")

    with ThreadPoolExecutor(4) as pool:
        jobs = list(pool.map(lambda _: gq.Client(queue, url=broker.url).enqueue("t"), range(4)))

    assert [job.status().state for job in jobs] == ["pending"] * 4
    assert broker.api("GET", f"/queues/{queue}")["partitions"] == 6
    assert "created job queue" in caplog.text


def test_a_known_id_is_enqueued_once(app: gq.App) -> None:
    first, second = app.enqueue("t", 1, id="a"), app.enqueue("t", 2, id="a")
    other_key = app.enqueue("t", 3, id="a", key="k")

    assert (first.created, second.created, other_key.created) == (True, False, True)
    assert (second.status().payload, other_key.status().payload) == (1, 3)


def test_any_text_is_an_id_key_or_name(app: gq.App) -> None:
    for text in ["..", ".", "a/b?c=d#e", "50% +&;", "Zoë 🙂", "a\\b", "%2F", "cancel"]:
        job = app.enqueue(text, id=text, key=text, batch=text)
        app.put_schedule(text, gq.NewJob("t"), cron="@yearly")

        assert [(each.id, each.key) for each in app.list_jobs(type=text, key=text)] == [(text, text)]
        assert job.cancel()
        assert app.get_batch(text).cancelled == 1
        assert app.get_schedule(text).name == text


@pytest.mark.slow
def test_bulk_enqueue_splits_by_count_and_size(app: gq.App, broker: Broker) -> None:
    threads = set()

    def jobs() -> Iterator[gq.NewJob]:
        threads.add(threading.current_thread())
        yield from (gq.NewJob("t", number, id=str(number)) for number in range(10_001))
        yield from (gq.NewJob("t", '"' * 400_000) for _ in range(6))

    handles = app.enqueue_many(jobs())

    assert [handle.id for handle in handles[:10_001]] == [str(number) for number in range(10_001)]
    assert broker.depth(app.queue)["ready"] == len({job.id for job in app.list_jobs()}) == 10_007
    assert next(app.list_jobs(newest_first=True)).id == handles[-1].id
    assert threads == {threading.current_thread()}
    assert app.enqueue_many([]) == []


def test_bulk_error_reports_how_far_it_got(app: gq.App) -> None:
    with pytest.raises(gq.BrokerError, match=r"After 1000 jobs .*priority"):
        app.enqueue_many([*[gq.NewJob("t")] * 1_000, gq.NewJob("t", priority=10)])


@pytest.mark.parametrize("size", [2 << 20, 40 << 20])
def test_a_payload_past_the_limit_is_rejected(app: gq.App, size: int) -> None:
    with pytest.raises(gq.BrokerError, match="MESSAGE_TOO_LARGE"):
        app.enqueue("t", "x" * size)


def test_invalid_jobs_are_rejected(app: gq.App) -> None:
    cases: list[tuple[dict[str, Any], str]] = [
        ({"payload": {1, 2}}, "not JSON serializable"),
        ({"payload": float("nan")}, "not JSON compliant"),
        ({"delay": -1}, "delay: -1"),
        ({"run_at": datetime(2030, 1, 1)}, "time zone"),
        ({"tags": "gpu"}, "list of strings"),
        ({"retries": 3}, "retries"),
        ({"id": "x" * 2_550}, "INVALID_REQUEST"),
        ({"id": ""}, "INVALID_REQUEST"),
        ({"headers": {"gq-id": "x"}}, "INVALID_REQUEST"),
    ]
    for options, message in cases:
        with pytest.raises((TypeError, ValueError, gq.BrokerError), match=message):
            app.enqueue("t", **options)
    assert list(app.list_jobs()) == []


def test_delayed_job_can_be_run_now_cancelled_and_replaced(app: gq.App) -> None:
    due = datetime.now(timezone.utc).replace(microsecond=0) + timedelta(days=1)
    job = app.enqueue("t", id="a", run_at=due, priority=3)
    assert (job.status().state, job.status().due_at, job.status().priority) == ("scheduled", due, 3)

    job.run_now()
    eventually(lambda: job.status().state == "pending")
    with pytest.raises(TimeoutError, match="Is a worker for the type 't' running"):
        job.result(timeout=0.05)

    assert job.cancel() and job.cancel()
    with pytest.raises(gq.JobCancelledError) as raised:
        job.result()
    assert pickle.loads(pickle.dumps(raised.value)).status.state == "cancelled"
    assert app.enqueue("t", id="a", replace=True, delay=timedelta(hours=1)).created
    with pytest.raises(gq.NotFoundError):
        app.job("unknown").status()


def test_job_has_its_own_backoff_and_expiry(app: gq.App) -> None:
    failing = app.handler("t", backoff=[0, timedelta(days=2)])(lambda: 1 / 0)
    expiring = failing.enqueue(ttl=0.05, backoff=3, tags=["nowhere"], headers={"a": "b"}, timeout=4, max_attempts=2)

    with working(app):
        job = failing.enqueue()
        due = eventually(lambda: status.due_at if (status := job.status()).attempts == 2 else None)
        assert due > datetime.now(timezone.utc) + timedelta(days=1)
        dead = expiring.wait(PATIENCE)

    assert (dead.state, dead.attempts) == ("dead", 0)
    assert (dead.ttl, dead.backoff, dead.timeout) == (
        timedelta(seconds=0.05),
        [timedelta(seconds=3)],
        timedelta(seconds=4),
    )
    assert (dead.tags, dead.headers, dead.max_attempts) == (["nowhere"], {"a": "b"}, 2)


def test_queue_is_configured_paused_and_counted(broker: Broker, queue: str) -> None:
    app = gq.App(queue, url=broker.url)
    nothing = app.handler("t")(lambda: None)

    first = app.configure(lease=60, max_attempts=2, backoff=[1, 2], rate="100/s", key_running_max=3, hold=timedelta(1))
    assert (first.lease, first.max_attempts, first.hold) == (timedelta(minutes=1), 2, timedelta(1))
    assert (first.rate, first.key_running_max, first.running_max, len(first.backoff)) == ("100/s", 3, None, 2)
    assert broker.api("GET", f"/queues/{queue}")["partitions"] == 6
    app.configure(rate=None, key_running_max=None, hold=None, backoff=None)
    assert app.settings() == dataclasses.replace(first, rate=None, key_running_max=None, hold=None, backoff=[])
    with pytest.raises(TypeError, match="queue setting: retries"):
        app.configure(retries=3)  # type: ignore[call-arg]

    app.pause()
    assert app.settings().paused
    jobs = app.enqueue_many([*[nothing.new_job()] * 4, *[nothing.new_job(delay=3600)] * 2])
    jobs[0].cancel()
    eventually(
        lambda: app.counts() == gq.JobCounts(scheduled=2, pending=3, in_flight=0, completed=0, dead=0, cancelled=1)
    )
    app.resume()
    with working(app):
        eventually(lambda: app.counts().completed == 3)


def test_schedule_life_cycle(app: gq.App) -> None:
    report = app.handler("report")(lambda payload: payload)
    app.put_schedule("nightly", report.new_job([1]), cron="0 3 1 1 *", zone="Europe/Berlin", skip_if_open=True)
    app.put_schedule("often", gq.NewJob("other"), every=timedelta(hours=1))
    assert [(each.name, each.type, each.zone, each.every) for each in app.list_schedules()] == [
        ("nightly", "report", "Europe/Berlin", None),
        ("often", "other", None, timedelta(hours=1)),
    ]

    paused = app.pause_schedule("nightly")
    assert paused.paused and paused.next_at is None
    fired, skipped = app.fire_schedule("nightly"), app.fire_schedule("nightly")
    assert fired.last_job_id and skipped.last_job_id == fired.last_job_id and skipped.last_skipped_at
    with working(app):
        assert app.job(fired.last_job_id).result(PATIENCE) == [1]

    assert app.resume_schedule("nightly").next_at
    assert (app.delete_schedule("nightly"), app.delete_schedule("nightly")) == (True, False)
    with pytest.raises(gq.NotFoundError):
        app.get_schedule("nightly")


def test_first_schedule_creates_the_queue(broker: Broker, queue: str) -> None:
    client = gq.Client(queue, url=broker.url)
    client.put_schedule("s", gq.NewJob("t"), cron="@yearly")
    assert broker.api("GET", f"/queues/{queue}")["jobs"]


def test_completion_job_receives_the_counts(app: gq.App) -> None:
    @app.handler("part")
    def part(action: str, job: gq.Job) -> None:
        if action == "fail":
            raise gq.PermanentError
        if action == "add":
            app.enqueue("part", "succeed", batch=job.batch)

    @app.handler("done")
    def done(payload: str, job: gq.Job) -> list[object]:
        return [payload, job.batch_result == gq.BatchResult("b", completed=3, dead=1, cancelled=1)]

    members = app.enqueue_many(part.new_job(action, batch="b") for action in ["cancel", "succeed", "fail", "add"])
    members[0].cancel()
    completion = app.seal_batch("b", done.new_job("p"))
    batch = app.get_batch("b")
    assert batch.open == 3 and batch.completion and batch.completion.due_at is None

    with working(app):
        assert completion.result(PATIENCE) == ["p", True]
    assert not app.seal_batch("b", done.new_job("p")).created


def test_asyncio_client_works_on_successive_loops(app: gq.App) -> None:
    @app.handler("double")
    async def double(number: int) -> int:
        return 2 * number

    async def use() -> list[int]:
        jobs = await asyncio.gather(*map(double.enqueue_async, range(150)))
        return await asyncio.gather(*(job.result(PATIENCE) for job in jobs))

    async def count() -> int:
        return len([job async for job in app.aio.list_jobs(state="completed")])

    with working(app):
        assert asyncio.run(use()) == list(range(0, 300, 2))
    assert asyncio.run(count()) == 150


def test_both_clients_have_the_same_methods() -> None:
    def public(kind: type) -> set[str]:
        return {name for name in dir(kind) if not name.startswith("_")}

    assert public(gq.Client) == public(gq.AsyncClient)
    assert public(gq.JobHandle) == public(gq.AsyncJobHandle)


FORKING = """
import gq, os, sys, threading
client = gq.Client(sys.argv[1], url=sys.argv[2], retry_timeout=0)
client.enqueue("t")
def enqueue():
    for _ in range(25):
        client.enqueue("t")
threads = [threading.Thread(target=enqueue) for _ in range(8)]
for thread in threads:
    thread.start()
for _ in range(4):
    if os.fork() == 0:
        enqueue()
        sys.exit()
assert [os.wait()[1] for _ in range(4)] == [0] * 4
for thread in threads:
    thread.join()
client.enqueue("t")
"""


def test_client_is_shared_by_threads_and_forked_children(app: gq.App, broker: Broker) -> None:
    run(sys.executable, "-c", FORKING, app.queue, broker.url)
    assert broker.depth(app.queue)["ready"] == 2 + 12 * 25


@pytest.mark.slow
def test_jobs_of_the_cli_run_in_python(app: gq.App, broker: Broker) -> None:
    app.handler("")(lambda payload: {"got": payload})
    payloads = [{"to": "Zoë"}, "plain text", "NaN", [1, 2.5]]
    lines = [json.dumps({"id": str(index), "payload": payload}) for index, payload in enumerate(payloads)]
    broker.cli("gq", "jobs", "enqueue", "--queue", app.queue, stdin="\n".join(lines))

    with working(app):
        assert [app.job(str(index)).result(PATIENCE)["got"] for index in range(4)] == payloads
    assert json.loads(broker.cli("gq", "jobs", "wait", "0", "--queue", app.queue)) == {"got": {"to": "Zoë"}}


@pytest.mark.slow
def test_jobs_of_python_run_in_the_cli(app: gq.App, broker: Broker) -> None:
    jobs = [app.enqueue("t", payload) for payload in [{"to": "ada"}, "ada", b"ada"]]

    broker.cli("gq", "jobs", "run", "--queue", app.queue, "--max", "3", "--exec", "tr a-z A-Z")

    assert [job.result(PATIENCE) for job in jobs] == [{"TO": "ADA"}, '"ADA"', "ADA"]
    assert [job.status().raw_payload for job in jobs] == [b'{"to":"ada"}', b'"ada"', b"ada"]

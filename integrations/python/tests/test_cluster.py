from __future__ import annotations

import contextlib
import os
import signal
import threading
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import gq
from harness import HOME, OFFSET, PATIENCE, Backend, Broker, WorkerProcess, django_site, eventually, run
from workflow_app import noted

BROKERS = {node: Broker(OFFSET + 10 + node - 1) for node in (1, 2, 3)}


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[dict[int, int]]:
    """The process ids of three brokers, by node."""
    folder = tmp_path / "cluster"
    try:
        run(HOME / "scripts/start-cluster.sh", "--dir", folder, "--port-offset", str(OFFSET + 10))
        yield {node: int((folder / f"run/broker{node}.pid").read_text().split()[0]) for node in BROKERS}
    finally:
        run(HOME / "scripts/stop-cluster.sh", "--dir", folder, "--timeout", "0")


def test_django_shop_ships_every_order_although_a_broker_is_killed(
    cluster: dict[int, int], queue: str, tmp_path: Path
) -> None:
    BROKERS[1].create_queue(queue, partitions=3, lease_ms=3_000, max_attempts=50)
    leader = eventually(lambda: BROKERS[1].api("GET", f"/partitions?topic={queue}")["items"][0].get("leader"))
    # The site and the workers connect to the broker that is killed.
    urls = ",".join(BROKERS[node].url for node in sorted(BROKERS, key=lambda node: node != leader))
    placed: list[str] = []
    stop = threading.Event()

    def place_orders() -> None:
        while not stop.wait(0.02):
            placed.append(site("place")["job"])
            site("place?declined")

    def await_shipments() -> None:
        enough = len(placed) + 20
        eventually(lambda: site("states").get("shipped", 0) > enough or customer.done())

    with contextlib.ExitStack() as stack:
        site = stack.enter_context(django_site(urls, queue, tmp_path))
        workers = [
            stack.enter_context(WorkerProcess(urls, queue, tmp_path / name, *options, module="shop"))
            for name, options in {"threads": [], "processes": ["--processes", "-c2"]}.items()
        ]
        for worker in workers:
            worker.await_log("ready")
        customer = stack.enter_context(ThreadPoolExecutor(1)).submit(place_orders)
        stack.callback(stop.set)
        await_shipments()
        os.kill(cluster[leader], signal.SIGKILL)
        await_shipments()
        stop.set()
        customer.result()

        eventually(lambda: site("states") == {"shipped": len(placed)})
        client = gq.Client(queue, url=urls)
        eventually(lambda: all(job.state == "completed" for job in client.list_jobs()))
        for worker in workers:
            worker.terminate()
        assert [worker.exit_code() for worker in workers] == [0, 0]

    assert {job.id for job in client.list_jobs(type="charge")} == set(placed)


@pytest.mark.slow
def test_workflow_repeats_no_finished_step_although_its_worker_and_leader_are_killed(
    cluster: dict[int, int], queue: str, tmp_path: Path
) -> None:
    BROKERS[1].create_queue(queue, lease_ms=3_000)
    leader = eventually(lambda: BROKERS[1].api("GET", f"/partitions?topic={queue}")["items"][0].get("leader"))
    urls = ",".join(BROKERS[node].url for node in sorted(BROKERS, key=lambda node: node != leader))
    app = gq.App(queue, url=urls, retry_timeout=PATIENCE)
    job = app.enqueue("order", 30, headers={"journal": str(tmp_path)})

    with WorkerProcess(urls, queue, tmp_path / "first", module="workflow_app") as first:
        eventually(lambda: "pack" in noted(tmp_path, "ran"))
        os.kill(cluster[leader], signal.SIGKILL)
    with WorkerProcess(urls, queue, tmp_path / "second", module="workflow_app"):
        Backend(app).waiting(job, "approval")
    job.signal("approval", "ada")
    with WorkerProcess(urls, queue, tmp_path / "third", module="workflow_app") as third:
        assert job.result(PATIENCE) == [first.process.pid, "ada", 30, third.process.pid]

    assert noted(tmp_path, "ran") == ["charge", "pack", "ship"]
    assert [step.name for step in job.status().steps] == ["charge", "pack", "pause", "approval", "parcels", "ship"]
    assert len(list(app.list_jobs(type="part"))) == 30


@pytest.mark.slow
def test_acknowledged_jobs_survive_a_paused_broker_a_killed_leader_and_a_killed_worker(
    cluster: dict[int, int], queue: str, tmp_path: Path
) -> None:
    BROKERS[1].create_queue(queue, partitions=6, lease_ms=3_000, max_attempts=50)
    leader = eventually(lambda: BROKERS[1].api("GET", f"/partitions?topic={queue}")["items"][0].get("leader"))
    paused, observer = (node for node in BROKERS if node != leader)
    # Everything connects to the broker that is paused first, and fails over to the one that is killed next.
    urls = ",".join(BROKERS[node].url for node in (paused, leader, observer))
    client = gq.Client(queue, url=urls, request_timeout=3, retry_timeout=PATIENCE)
    acknowledged: dict[str, int] = {}
    stop = threading.Event()

    def produce() -> None:
        while not stop.wait(0.05):
            numbers = range(len(acknowledged), len(acknowledged) + 10)
            jobs = client.enqueue_many(gq.NewJob("square", number, batch="all") for number in numbers)
            acknowledged.update(zip((job.id for job in jobs), numbers, strict=True))

    def await_progress() -> None:
        def completed() -> int:
            return BROKERS[observer].depth(queue)["acknowledged"]

        enqueued = len(acknowledged)
        eventually(lambda: (len(acknowledged) > enqueued + 50 and completed() > enqueued) or producer.done())

    with contextlib.ExitStack() as stack:
        victim, survivor = (stack.enter_context(WorkerProcess(urls, queue, tmp_path / name)) for name in "ab")
        producer = stack.enter_context(ThreadPoolExecutor(1)).submit(produce)
        stack.callback(stop.set)
        await_progress()

        os.kill(cluster[paused], signal.SIGSTOP)
        try:
            await_progress()
        finally:
            os.kill(cluster[paused], signal.SIGCONT)
        await_progress()

        held = client.enqueue("await-file", str(tmp_path / "go"), batch="early")
        early = client.seal_batch("early", gq.NewJob("summary"))
        holder = eventually(lambda: (status := held.status()).progress and status.worker)
        if f"-{survivor.process.pid}-" in holder:
            victim, survivor = survivor, victim
        os.kill(cluster[leader], signal.SIGKILL)
        victim.process.kill()
        (tmp_path / "go").touch()
        await_progress()

        stop.set()
        producer.result()
        completion = client.seal_batch("all", gq.NewJob("summary"))
        assert completion.result(PATIENCE) == [len(acknowledged), 0, 0]
        assert early.result(PATIENCE) == [1, 0, 0]
        survivor.terminate()
        assert survivor.exit_code() == 0

    assert f"-{survivor.process.pid}-" in held.status().history[-1].worker
    assert {job.id for job in client.list_jobs(type="square")} == set(acknowledged)
    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(lambda id: client.job(id).result(PATIENCE), acknowledged)) == [
            n * n for n in acknowledged.values()
        ]
    assert sorted(job.id for job in client.list_jobs(type="summary")) == ["all@completion", "early@completion"]
    assert BROKERS[observer].depth(queue)["acknowledged"] == len(acknowledged) + 3

    # A new queue needs the dead broker, which is an outage to wait out and not a mistake.
    # The controller still assigns replicas to it for a few seconds after the API lists it as down.
    def rejection() -> str:
        name = f"{queue}-{uuid.uuid4().hex[:8]}"
        try:
            gq.Client(name, url=BROKERS[observer].url, retry_timeout=2).enqueue("square", 1)
        except gq.UnavailableError as error:
            return str(error)
        return ""

    eventually(lambda: "replicas: 3" in rejection())

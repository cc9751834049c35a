"""Handlers in child processes."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

import gq
from harness import PATIENCE, Broker, WorkerProcess, eventually, is_gone


def start(broker: Broker, queue: str, folder: Path, *options: str) -> WorkerProcess:
    return WorkerProcess(broker.url, queue, folder / "log", *options, module="child_app:app")


@pytest.fixture
def worker(app: gq.App, broker: Broker, tmp_path: Path) -> Iterator[WorkerProcess]:
    with start(broker, app.queue, tmp_path, "--processes", "--drain-timeout", "3600") as worker:
        yield worker


def processes(file: Path) -> list[int]:
    return [int(pid) for pid in eventually(lambda: file.read_text().split() if file.exists() else None)]


def test_children_are_reused_and_run_middleware_and_enqueue(app: gq.App, worker: WorkerProcess) -> None:
    first = app.enqueue("describe", headers={"tenant": "ada"}).result(PATIENCE)
    second = app.enqueue("describe").result(PATIENCE)
    chained = app.job(app.enqueue("chain", headers={"tenant": "bo"}).result(PATIENCE)).result(PATIENCE)

    assert first["pid"] == second["pid"] != worker.process.pid
    assert [each["tenant"] for each in (first, second, chained)] == ["ada", "nobody", "bo"]
    assert app.enqueue("describe-in-worker").result(PATIENCE)["pid"] == worker.process.pid

    jobs = [app.enqueue("raise", picklable, max_attempts=1) for picklable in (True, False)]
    assert jobs[0].wait(PATIENCE).history[-1].text.startswith("KeyError: 'missing'\nTraceback")
    worker.await_log("listener saw KeyError True")
    worker.await_log("listener saw RuntimeError True")
    worker.await_log("WARNING gq: job failed")
    app.enqueue("raise-own", max_attempts=1)
    worker.await_log("listener got OrderMissingError('order 3 is missing in Bath')")


def test_handler_can_choose_a_child_and_a_worker_serves_several_queues(
    app: gq.App, broker: Broker, tmp_path: Path
) -> None:
    other = gq.Client(app.queue + "-other", url=broker.url)
    with start(broker, app.queue, tmp_path, "child_app:other") as worker:
        assert app.enqueue("describe-in-child").result(PATIENCE)["pid"] != worker.process.pid
        for client in (app, other):
            described = client.enqueue("describe").result(PATIENCE)
            assert (described["pid"], described["queue"]) == (worker.process.pid, client.queue)


def test_child_runs_the_handler_of_its_own_app_among_several_alike(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    client = gq.Client(app.queue + "-regional", url=broker.url)
    for region in ("first", "second"):
        with start(broker, app.queue, tmp_path, f"child_app:{region}") as worker:
            assert client.enqueue("region").result(PATIENCE) == region
            worker.terminate()
            assert worker.exit_code() == 0


def test_every_core_gets_a_child_and_a_signal_to_all_drains_them(
    app: gq.App, worker: WorkerProcess, tmp_path: Path
) -> None:
    cores = len(os.sched_getaffinity(0))
    jobs = app.enqueue_many([gq.NewJob("await-file", str(tmp_path / "go"))] * cores)
    pids = [int(eventually(lambda job=job: job.status().progress)) for job in jobs]  # type: ignore[misc]
    assert len(set(pids)) == cores

    for pid in pids:
        os.kill(pid, signal.SIGTERM)
    worker.terminate()
    (tmp_path / "go").touch()

    assert worker.exit_code() == 0
    assert [job.result(PATIENCE) for job in jobs] == pids
    for pid in pids:
        assert is_gone(pid)
        worker.await_log(f"atexit ran in {pid}")


@pytest.mark.parametrize("type", ["hold-gil", "sleep", "leave-thread"])
def test_timeout_kills_the_work_before_it_is_reported(
    type: str, app: gq.App, worker: WorkerProcess, tmp_path: Path
) -> None:
    status = app.enqueue(type, str(tmp_path / "pids"), timeout=1, max_attempts=1).wait(PATIENCE)

    child, grandchild = processes(tmp_path / "pids")
    assert is_gone(child)
    eventually(lambda: is_gone(grandchild))
    assert status.history[-1].text.startswith("TimeoutError: not done within 1 s")
    assert app.enqueue("describe").result(PATIENCE)["pid"] != child


@pytest.mark.timing
def test_interrupted_handler_reports_its_place_and_cleans_up(
    app: gq.App, worker: WorkerProcess, tmp_path: Path
) -> None:
    status = app.enqueue("leave-thread", str(tmp_path / "pids"), timeout=0.5, max_attempts=1).wait(PATIENCE)
    assert "in leave_thread" in status.history[-1].text
    assert (tmp_path / "pids.cleaned").exists()


def test_cancellation_and_drain_timeout_kill_the_child(broker: Broker, queue: str, tmp_path: Path) -> None:
    broker.create_queue(queue, lease_ms=6_000)  # The worker notices a cancellation when it renews the lease.
    client = gq.Client(queue, url=broker.url)
    cancelled, drained = (client.enqueue("sleep", str(tmp_path / name)) for name in "ab")
    with start(broker, queue, tmp_path, "--processes", "-c2", "--drain-timeout", "0") as worker:
        first, second = processes(tmp_path / "a"), processes(tmp_path / "b")
        cancelled.cancel()
        eventually(lambda: all(map(is_gone, first)))
        assert not any(map(is_gone, second))
        worker.terminate()
        assert worker.exit_code() == 0
        eventually(lambda: all(map(is_gone, second)))
    assert (drained.status().state, drained.status().attempts) == ("pending", 0)


def test_crash_fails_only_its_attempt_and_an_idle_child_may_die(app: gq.App, worker: WorkerProcess) -> None:
    job = app.enqueue("crash")
    assert job.result(PATIENCE) == 3
    assert [attempt.text.splitlines()[0] for attempt in job.status().history[:2]] == [
        "ChildProcessError: The handler's process was killed by SIGKILL.",
        "ChildProcessError: The handler's process exited with code 3.",
    ]

    os.kill(app.enqueue("describe").result(PATIENCE)["pid"], signal.SIGKILL)
    assert app.enqueue("describe", max_attempts=1).wait(PATIENCE).state == "completed"


def test_child_does_not_outlive_a_killed_worker(app: gq.App, worker: WorkerProcess, tmp_path: Path) -> None:
    app.enqueue("hold-gil", str(tmp_path / "pids"))
    pids = processes(tmp_path / "pids")
    os.killpg(worker.process.pid, signal.SIGKILL)
    eventually(lambda: all(map(is_gone, pids)))


def test_job_uses_no_attempt_while_children_cannot_start(
    app: gq.App, broker: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMPLE_BREAK", str(tmp_path / "broken"))
    with start(broker, app.queue, tmp_path, "--processes") as worker:
        pid = app.enqueue("describe").result(PATIENCE)["pid"]
        (tmp_path / "broken").touch()
        os.kill(pid, signal.SIGKILL)
        job = app.enqueue("describe", max_attempts=1)
        worker.await_log("cannot load the handlers. ImportError: The deployment is broken.")
        (tmp_path / "broken").unlink()
        assert job.wait(PATIENCE).state == "completed"


SCRIPT = """
    {first}
    import os, sys, threading, gq
    app = gq.App(sys.argv[1], url=sys.argv[2])
    parent = app.handler("parent")(lambda: os.getppid())
    if {guard}:
        {late}
        worker = gq.Worker(app, processes=True)
        def check():
            print(parent.enqueue().result(50) == os.getpid())
            worker.stop()
        threading.Thread(target=check, daemon=True).start()
        worker.run()
"""


@pytest.mark.parametrize(
    ("parts", "output"),
    [
        ({}, "True"),
        ({"first": "from gevent import monkey; monkey.patch_all()"}, "True"),
        ({"guard": "True"}, 'Start it under if __name__ == "__main__"'),
        ({"late": "app.handler('late')(lambda: 0)"}, "The handler for 'late' does not exist there"),
        ({"late": "app.use(lambda job, next: next())"}, "The middleware of 'parent' is [] there"),
    ],
    ids=["plain", "gevent", "unguarded", "late-handler", "late-middleware"],
)
def test_script_runs_its_handlers_in_children_or_names_the_obstacle(
    parts: dict[str, str], output: str, app: gq.App, broker: Broker, tmp_path: Path
) -> None:
    script = tmp_path / "script.py"
    script.write_text(
        textwrap.dedent(SCRIPT).format_map({"first": "", "guard": "__name__ == '__main__'", "late": ""} | parts)
    )
    done = subprocess.run(
        [sys.executable, script, app.queue, broker.url], capture_output=True, text=True, timeout=PATIENCE
    )
    assert output in (done.stderr if done.returncode else done.stdout), done.stderr
    assert (done.returncode == 0) == (output == "True")

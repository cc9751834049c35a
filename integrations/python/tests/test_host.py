"""The package inside an application's process: beside its logging, signals, threads and exit."""

from __future__ import annotations

import contextvars
import logging
import os
import signal
import subprocess
import sys
import textwrap
import threading
from pathlib import Path

import pytest

import gq
from harness import PATIENCE, Broker, WorkerProcess, eventually, is_gone, run, working


def run_program(source: str, broker: Broker, queue: str) -> list[str]:
    """The program reaches the broker by name, which takes a thread that an address does not need."""
    env = {"GQ_HTTP_URL": broker.url.replace("127.0.0.1", "localhost"), "SAMPLE_QUEUE": queue}
    return run(sys.executable, "-c", textwrap.dedent(source), env=env).split()


@pytest.mark.parametrize("start", ["pass", "os.fork() and os._exit(os.wait()[1] and 1)"], ids=["direct", "forked"])
def test_gevent_application_sees_no_event_loop_and_keeps_running(start: str, app: gq.App, broker: Broker) -> None:
    program = f"""
        import os, threading; {start}
        from gevent import monkey; monkey.patch_all()
        import asyncio, logging, os, subprocess, gevent, gq
        loops = set()
        def watch():
            while True:
                loops.add(asyncio._get_running_loop())
                gevent.sleep(0.001)
        gevent.spawn(watch)
        logging.getLogger("gq").setLevel("INFO")
        logging.getLogger("gq").addFilter(lambda record: gevent.sleep(0.01))
        app = gq.App(os.environ["SAMPLE_QUEUE"])
        double = app.handler("t")(lambda number: 2 * int(subprocess.check_output(["echo", str(number)])))
        waits = [gevent.spawn(lambda n=n: double.enqueue(n).result(50)) for n in range(20)]
        while len(list(app.list_jobs())) < 20:
            gevent.sleep(0.05)
        worker = gq.Worker(app)
        gevent.spawn(lambda: (gevent.joinall(waits), worker.stop()))
        worker.run()
        print(*loops, sum(wait.get() for wait in waits))
    """
    assert run_program(program, broker, app.queue) == ["None", "380"]


@pytest.mark.parametrize(
    "setup",
    [
        "monkey.patch_all(thread=False); import gq",
        "monkey.patch_all(); import gq; gevent.get_hub().threadpool.apply(enqueue)",
        "import gq; enqueue(); monkey.patch_all()",
    ],
    ids=["unpatched-threads", "first-call-in-pool", "patched-after-use"],
)
def test_client_works_however_gevent_is_set_up(setup: str, app: gq.App, broker: Broker) -> None:
    program = f"""
        import os, gevent
        from gevent import monkey
        def enqueue():
            return gq.Client(os.environ["SAMPLE_QUEUE"]).enqueue("t").created
        {setup}
        print(*(each.get() for each in [gevent.spawn(enqueue) for _ in range(3)]))
    """
    assert run_program(program, broker, app.queue) == ["True"] * 3


@pytest.mark.parametrize(
    "later",
    [
        "threading.Thread(target=lambda: (threading.main_thread().join(), enqueue())).start()",
        "atexit.register(enqueue)",
        "atexit.register(enqueue); gq.Client(queue, url=url.replace('localhost', '127.0.0.1')).enqueue('t')",
    ],
    ids=["thread", "atexit", "atexit-after-use"],
)
def test_client_works_after_the_main_thread_has_returned(later: str, app: gq.App, broker: Broker) -> None:
    program = f"""
        import atexit, os, threading, gq
        queue, url = os.environ["SAMPLE_QUEUE"], os.environ["GQ_HTTP_URL"]
        def enqueue():
            print(gq.Client(queue).enqueue("t").status().state)
        {later}
    """
    assert run_program(program, broker, app.queue) == ["pending"]


def test_failures_are_settled_although_reporting_them_raises(app: gq.App, capsys: pytest.CaptureFixture[str]) -> None:
    request_id = contextvars.ContextVar[str]("request_id")

    def needs_request(_: logging.LogRecord) -> bool:
        return bool(request_id.get())

    class ApiError(Exception):
        def __getattr__(self, name: str) -> object:
            raise KeyError(name)

        def __str__(self) -> str:
            raise SystemExit

    class UnfinishedRetryError(gq.RetryError):
        def __init__(self) -> None:
            pass

    errors = [ValueError(), ApiError(), GeneratorExit(), UnfinishedRetryError()]

    @app.handler("blocking", max_attempts=1)
    def blocking(index: int) -> None:
        raise errors[index]

    @app.handler("async", max_attempts=1)
    async def awaiting(index: int) -> None:
        raise errors[index]

    logging.getLogger("gq").addFilter(needs_request)
    try:
        with working(app, concurrency=1):
            ended = [each.enqueue(index).wait(PATIENCE) for each in (blocking, awaiting) for index in range(4)]
    finally:
        logging.getLogger("gq").removeFilter(needs_request)

    assert [job.history[-1].text.split()[0].rstrip(":") for job in ended] == [type(e).__name__ for e in errors] * 2
    assert "job failed" in capsys.readouterr().err


def test_leases_are_renewed_while_handler_threads_are_slow_to_start(
    broker: Broker, queue: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A start waits for the GIL behind every handler that computes."""
    broker.create_queue(queue, lease_ms=600_000)
    app = gq.App(queue, url=broker.url)
    entered, delayed, go = threading.Event(), threading.Event(), threading.Event()
    start = threading.Thread.start

    def start_slowly(thread: threading.Thread) -> None:
        if entered.is_set() and thread.name.startswith("gq-handler"):
            delayed.set()
            go.wait(2 * PATIENCE)
        start(thread)

    @app.handler("first")
    def first(_: None, job: gq.Job) -> None:
        entered.set()
        delayed.wait(PATIENCE)
        job.progress("renewed")
        go.wait(2 * PATIENCE)

    second = app.handler("second")(lambda: "ran")
    monkeypatch.setattr(threading.Thread, "start", start_slowly)
    with working(app):
        job = first.enqueue()
        assert entered.wait(PATIENCE)
        broker.api("POST", f"/queues/{queue}/jobs", {"type": second.type, "id": "second"})
        try:
            eventually(lambda: "renewed" in str(broker.api("GET", f"/queues/{queue}/jobs/{job.id}")))
        finally:
            go.set()
        assert app.job("second").result(PATIENCE) == "ran"


def test_command_logs_despite_a_configuration_that_disables_existing_loggers(
    app: gq.App, broker: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMPLE_LOGGING", '{"version": 1}')
    with WorkerProcess(broker.url, app.queue, tmp_path / "log") as worker:
        worker.await_log("ready")


def test_signal_handler_of_the_host_is_called_and_exits_after_the_drain(app: gq.App, broker: Broker) -> None:
    program = """
        import asyncio, os, signal, sys, gq
        def on_term(number, frame):
            print("host")
            sys.exit()
        signal.signal(signal.SIGTERM, on_term)
        app = gq.App(os.environ["SAMPLE_QUEUE"])
        @app.handler("t")
        async def terminate():
            signal.raise_signal(signal.SIGTERM)
            await asyncio.sleep(0.1)
            print("finished")
        try:
            gq.Worker(app).run()
        except SystemExit:
            print("exit", signal.getsignal(signal.SIGTERM) is on_term)
    """
    job = app.enqueue("t")
    assert run_program(program, broker, app.queue) == ["host", "finished", "exit", "True"]
    assert job.status().state == "completed"


def test_signal_that_a_wrapper_forwards_counts_once(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    running = app.enqueue("interrupt-twice")
    with WorkerProcess(broker.url, app.queue, tmp_path / "log") as worker:
        assert worker.exit_code() == 0
    assert running.status().state == "completed"


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_signal_to_the_process_group_releases_jobs_whose_children_it_ends(
    number: int, app: gq.App, broker: Broker, tmp_path: Path
) -> None:
    types = ["command", "pool", "fail-in-drain"]
    jobs = [app.enqueue(type, str(tmp_path / type), max_attempts=1) for type in types]
    with WorkerProcess(broker.url, app.queue, tmp_path / "log") as worker:
        eventually(lambda: all((tmp_path / type).exists() for type in types))
        os.killpg(worker.process.pid, number)
        worker.await_log("stopping")
        (tmp_path / "fail-in-drain").unlink()
        assert worker.exit_code() == 0

    assert [(job.status().state, job.status().attempts) for job in jobs] == [("pending", 0)] * 2 + [("dead", 1)]


def test_child_that_is_killed_while_the_worker_continues_fails_its_job(app: gq.App) -> None:
    killed = app.handler("t", max_attempts=1)(lambda: subprocess.run(["sh", "-c", "kill $$"], check=True))
    with working(app):
        assert killed.enqueue().wait(PATIENCE).state == "dead"


@pytest.mark.parametrize("type", ["executor", "pool"])
def test_process_exits_after_the_drain_despite_executors(
    type: str, app: gq.App, broker: Broker, tmp_path: Path
) -> None:
    started = tmp_path / "started"
    job = app.enqueue(type, str(started))
    with WorkerProcess(broker.url, app.queue, tmp_path / "log", "--drain-timeout", "0") as worker:
        pid = eventually(lambda: started.read_text() if started.exists() else None)
        worker.terminate()
        assert worker.exit_code() == 0
        worker.await_log("atexit ran")
        eventually(lambda: is_gone(int(pid)))

    assert (job.status().state, job.status().attempts) == ("pending", 0)

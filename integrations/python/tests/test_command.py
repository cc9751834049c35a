from __future__ import annotations

import os
import signal
import subprocess
import time
from pathlib import Path

import pytest

import gq
from harness import HOME, OFFSET, PATIENCE, Broker, WorkerProcess, eventually, run


def test_sigterm_finishes_running_jobs_and_starts_no_others(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    running = app.enqueue("await-file", str(tmp_path / "go"))
    with WorkerProcess(broker.url, app.queue, tmp_path / "log") as worker:
        eventually(lambda: running.status().progress)
        worker.terminate()
        late = app.enqueue("square", 2)
        (tmp_path / "go").touch()
        assert worker.exit_code() == 0

    assert running.result(PATIENCE) == 1
    assert (late.status().state, late.status().attempts) == ("pending", 0)


def test_drain_timeout_releases_a_hung_job(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    hung = app.enqueue("await-file", str(tmp_path / "never"))
    with WorkerProcess(broker.url, app.queue, tmp_path / "log", "--drain-timeout", "0.1") as worker:
        eventually(lambda: hung.status().progress)
        worker.terminate()
        assert worker.exit_code() == 0

    assert (hung.status().state, hung.status().attempts) == ("pending", 0)


def test_second_signal_exits_immediately(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    hung = app.enqueue("await-file", str(tmp_path / "never"))
    with WorkerProcess(broker.url, app.queue, tmp_path / "log", "--drain-timeout", "3600") as worker:
        eventually(lambda: hung.status().progress)
        worker.terminate()
        time.sleep(1)  # An earlier signal counts as a copy of the first.
        worker.process.send_signal(signal.SIGINT)
        assert worker.exit_code() == 128 + signal.SIGINT


@pytest.mark.slow
def test_job_that_kills_its_workers_dies_alone(broker: Broker, queue: str, tmp_path: Path) -> None:
    broker.create_queue(queue, partitions=3, lease_ms=1_000, max_attempts=2)
    client = gq.Client(queue, url=broker.url)
    poison, *others = client.enqueue_many([gq.NewJob("crash"), *(gq.NewJob("square", n) for n in range(12))])

    def all_ended() -> bool:
        return all(job.ended for job in client.list_jobs())

    for _ in range(10):
        with WorkerProcess(broker.url, queue, tmp_path / "log", "--concurrency", "16") as worker:
            eventually(lambda: worker.process.poll() is not None or all_ended())
        if all_ended():
            break

    assert poison.status().state == "dead"
    assert [job.result(PATIENCE) for job in others] == [n * n for n in range(12)]


def test_console_script_has_help_and_version() -> None:
    assert "--drain-timeout" in run("gq-py", "worker", "--help")
    assert run("gq-py", "--version").strip() in run(HOME / "bin/gq", "--version")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["nowhere"], "There is no module nowhere"),
        (["sample_app.py"], "not a file name"),
        (["json"], "has no gq.App"),
        (["sample_app:other"], "expected: one of sample_app:app"),
        (["sample_app", "-c", "0"], "concurrency: 0"),
        (["sample_app", "--type", "cube"], "type: 'cube'"),
    ],
)
def test_usage_errors_name_their_cause(arguments: list[str], message: str) -> None:
    env = {**os.environ, "SAMPLE_QUEUE": "unused", "GQ_HTTP_URL": Broker(OFFSET).url}
    done = subprocess.run(
        ["gq-py", "worker", *arguments],
        cwd=Path(__file__).parent,
        env=env,
        capture_output=True,
        text=True,
        timeout=PATIENCE,
    )
    assert (done.returncode, message in done.stderr) == (2, True), done.stderr

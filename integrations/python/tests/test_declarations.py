"""What the package rejects before it sends a request, and what type checkers see."""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import Any

import pytest

import gq
from harness import run


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"url": "localhost:8081"}, "GQ_HTTP_URL"),
        ({"url": []}, "GQ_HTTP_URL"),
        ({"url": "http://127.0.0.1:port"}, "GQ_HTTP_URL"),
        ({"url": "http://ada:secret@127.0.0.1"}, "cannot contain credentials"),
        ({"url": "http://broker.invalid", "token": "secret"}, "only over TLS"),
        ({"token": "secret\nX-Other: 1"}, "characters"),
        ({"tls_ca": "ca.crt"}, "need https"),
        ({"url": "https://127.0.0.1", "tls_ca": "missing.crt"}, "GQ_TLS_CA"),
        ({"url": "https://127.0.0.1", "tls_key": "a.key"}, "needs tls_cert"),
        ({"request_timeout": 0}, "request_timeout"),
    ],
)
def test_invalid_settings_are_named(options: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=message) as raised:
        gq.Client(**options)
    assert "secret" not in str(raised.value)


def test_invalid_handlers_are_rejected() -> None:
    app: Any = gq.App()
    double = app.handler("t")(lambda number, factor=2: number * factor)
    assert double(4) == 8

    with pytest.raises(ValueError, match="already has a handler"):
        app.handler("t")(lambda: None)
    with pytest.raises(TypeError, match="needs a job type"):
        app.handler(lambda: None)
    with pytest.raises(TypeError, match="must take"):
        app.handler("u")(lambda a, b, c: None)
    with pytest.raises(TypeError, match="generator"):
        app.handler("u")(lambda: (yield))
    with pytest.raises(TypeError, match="handler option: id"):
        app.handler("u", id="same")


USAGE = """
import gq
from typing_extensions import assert_type

app = gq.App()

@app.handler("length")
def length(text: str) -> int: return len(text)

@app.handler("name")
async def name(number: int, job: gq.Job) -> str: return job.id

async def workflow(job: gq.Job) -> None:
    assert_type(job.step("a", lambda: 1), int)
    assert_type(await job.step_async("b", lambda: app.aio.delete_schedule("s")), bool)
    assert_type(await job.step_async("c", lambda: "text"), str)
    assert_type(job.children("d", [length.new_job("a")]).jobs[0].status(), gq.JobStatus)

async def use() -> None:
    assert_type(length.enqueue("a", delay=1).result(), int)
    assert_type(await (await name.enqueue_async(1)).result(), str)
    assert_type(app.get_schedule("s"), gq.Schedule)
    assert_type(next(app.list_jobs(state="dead")), gq.JobStatus)
    length.enqueue(1)  # type: ignore[arg-type]
    length.enqueue("a", retries=1)  # type: ignore[call-arg]
    app.list_jobs(state="gone")  # type: ignore[arg-type]
"""


@pytest.mark.slow
def test_installed_package_types_payloads_and_results(tmp_path: Path) -> None:
    (tmp_path / "usage.py").write_text(USAGE)
    run(os.environ["TEST_MYPY"], "--strict", "--python-executable", sys.executable, tmp_path / "usage.py")

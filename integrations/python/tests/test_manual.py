"""The Python code of the manual's guides, as it is written, against a broker."""

from __future__ import annotations

import re
from typing import Any

import pytest

import gq
from harness import HOME, PATIENCE, Backend, Broker, working


def blocks(page: str) -> list[str]:
    text = (HOME / "docs/develop" / page).read_text()
    return re.findall(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)


def follow(page: str, app: gq.App, **names: object) -> None:
    exec("\n".join(blocks(page)), {"gq": gq, "app": app, **names})


def test_jobs(broker: Broker, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setenv("GQ_HTTP_URL", broker.url)
    names: dict[str, Any] = {"send": lambda name: f"sent to {name}"}
    handler, enqueue, hooks, unit_test = blocks("jobs.md")

    exec(handler + hooks, names)
    with working(names["app"]):
        exec(enqueue, names)
    exec(unit_test, names)

    assert {"starting mail-1", "sent to ada"} <= set(capsys.readouterr().out.splitlines())


def test_workflows(app: gq.App) -> None:
    follow("workflows.md", app, charge=str, send=str.upper, pack=app.handler("pack")(lambda item: item))
    order, trial = app.enqueue("order", ["book", "pen"]), app.enqueue("trial", "ada")

    with working(app):
        order.signal("approval")
        Backend(app).waiting(trial, "trial")
        trial.signal("purchase")
        trial.run_now()

        assert (order.result(PATIENCE), trial.result(PATIENCE)) == ("2 parcels", "ADA")


def test_batches(app: gq.App) -> None:
    @app.handler("publish")
    def publish(album: str, job: gq.Job) -> str:
        assert job.batch_result
        return f"{album}: {job.batch_result.completed}"

    app.handler("resize")(lambda file: file)
    follow("job-batches.md", app)

    with working(app):
        assert app.job("album-7@completion").result(PATIENCE) == "album 7: 2"


def test_schedules(app: gq.App) -> None:
    follow("delays.md", app)

    assert app.get_schedule("cleanup").cron == "@daily"

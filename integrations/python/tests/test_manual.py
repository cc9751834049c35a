"""The Python code of the manual's guides, as it is written, against a broker."""

from __future__ import annotations

import re
import sys
from types import ModuleType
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
    mails = ModuleType("mails")
    monkeypatch.setitem(sys.modules, "mails", mails)
    names: dict[str, Any] = vars(mails)
    names["send"] = str
    handler, enqueue, options, retries, lookup, settings, hooks, unit_test = blocks("jobs.md")

    exec(handler + retries + hooks, names)
    app = names["app"]
    with working(app):
        exec(enqueue + options + lookup + settings, names)
        assert app.job("invoice-1").wait(PATIENCE).state == "completed"
    exec(unit_test, names)

    assert {"starting mail-1", "Welcome, ada!", "scheduled"} <= set(capsys.readouterr().out.splitlines())
    assert (app.job("mail-2").status().state, app.settings().max_attempts) == ("cancelled", 10)


def test_workflows(app: gq.App) -> None:
    follow("workflows.md", app, charge=str, send=str.upper, pack=app.handler("pack")(lambda item: item))
    order, trial = app.enqueue("order", ["book", "pen"]), app.job("trial-ada")
    newsletter = app.enqueue("newsletter", ["ada", "grace"])

    with working(app):
        order.signal("approval")
        Backend(app).waiting(trial, "trial")
        trial.run_now()

        assert (order.result(PATIENCE), trial.result(PATIENCE)) == ("2 parcels", "ADA@EXAMPLE.COM")
        assert [step.value for step in newsletter.wait(PATIENCE).steps] == [2]


def test_batches(app: gq.App) -> None:
    follow("job-batches.md", app)

    with working(app):
        assert app.job("album-7@completion").result(PATIENCE) == "album 7: 2"


def test_schedules(app: gq.App) -> None:
    follow("delays.md", app)

    assert app.get_schedule("cleanup").cron == "@daily"

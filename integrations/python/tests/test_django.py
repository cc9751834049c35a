from __future__ import annotations

from pathlib import Path

import pytest

import gq
from harness import PATIENCE, Broker, WorkerProcess, django_site, eventually


def test_job_is_enqueued_only_if_its_transaction_commits(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    with django_site(broker.url, app.queue, tmp_path) as site:
        declined, placed = site("place?declined")["job"], site("place")["job"]

    assert (app.job(placed).status().type, app.job(placed).status().payload) == ("charge", 1)
    with pytest.raises(gq.NotFoundError):
        app.job(declined).status()


def test_broken_connection_reaches_no_later_attempt_or_listener(app: gq.App, broker: Broker, tmp_path: Path) -> None:
    log = tmp_path / "log"
    with django_site(broker.url, app.queue, tmp_path), WorkerProcess(broker.url, app.queue, log, "-c1", module="shop"):
        for type in ["disconnect", "disconnect-async"] * 2:
            assert app.enqueue(type, max_attempts=1).result(PATIENCE) == 0
        eventually(lambda: log.read_text().count("disconnected") == 6)

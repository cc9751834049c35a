"""An enforced broker with TLS, and a user with only the permissions that the manual lists."""

from __future__ import annotations

import sys
from typing import Any

import pytest

import gq
from harness import HOME, PATIENCE, Secured, eventually, keep_connection, run, working


def test_token_and_authority_come_from_the_environment(secured: Secured, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GQ_HTTP_URL", secured.broker.url)
    monkeypatch.setenv("GQ_TOKEN", secured.token)
    monkeypatch.setenv("GQ_TLS_CA", str(secured.keys / "ca.crt"))
    app = gq.App("shop")
    greet: gq.Handler[Any, Any] = app.handler("greet")(lambda name: f"Hello, {name}")

    with working(app):
        assert greet.enqueue("Ada", batch="b").result(PATIENCE) == "Hello, Ada"
        assert app.seal_batch("b", greet.new_job("all")).result(PATIENCE) == "Hello, all"
        app.put_schedule("s", greet.new_job("again"), cron="@yearly")
        assert app.job(app.fire_schedule("s").last_job_id or "").result(PATIENCE) == "Hello, again"


@pytest.mark.slow
def test_grants_of_the_tutorial_allow_retrying_a_dead_job(secured: Secured) -> None:
    secured.broker.create_queue("jobs")
    secured.broker.cli("gq-admin", "create-user", "tutorial", "--certificate")
    for line in (HOME / "docs/tutorials/jobs-python.md").read_text().splitlines():
        if line.startswith("gq-admin grant shop "):
            secured.broker.cli(*line.replace(" shop ", " tutorial ").split())
    app = secured.app("jobs", token=secured.broker.cli("gq-admin", "create-token", "tutorial"))
    failures = [gq.PermanentError("Not yet.")]

    @app.handler("flaky")
    def flaky() -> str:
        if failures:
            raise failures.pop()
        return "done"

    with working(app):
        job = app.enqueue(flaky.type)
        with pytest.raises(gq.JobFailedError):
            job.result(PATIENCE)
        job.retry()
        assert job.result(PATIENCE) == "done"


def test_certificate_logs_in(secured: Secured) -> None:
    app = secured.app(token="", tls_cert=secured.keys / "shop.crt", tls_key=secured.keys / "shop.key")
    assert app.enqueue("t").created


def test_token_function_is_called_again_after_a_failure_or_a_rejection(secured: Secured) -> None:
    tokens: list[str] = []

    def source() -> str:
        tokens.append("expired" if len(tokens) < 2 else secured.token)
        if len(tokens) == 1:
            raise OSError("The provider is down.")
        return tokens[-1]

    assert secured.app(token=source).enqueue("t").created
    assert len(tokens) == 3


def test_kept_connection_uses_tls_and_replaces_a_rejected_token(secured: Secured) -> None:
    first = secured.broker.api("POST", "/tokens", {"owner": "shop"})
    tokens = [secured.token, first["token"]]
    app = secured.app(token=tokens.pop)
    keep_connection(app)
    assert app.enqueue("t").created and app._delegate._shortcut._idle

    secured.broker.api("DELETE", f"/tokens/{first['id']}")
    eventually(lambda: app.enqueue("t").created and not tokens)


def test_errors_name_what_to_change(secured: Secured) -> None:
    with pytest.raises(gq.TlsError, match="GQ_TLS_CA"):
        secured.app(tls_ca=None).enqueue("t")
    with pytest.raises(gq.UnavailableError, match="needs https for TLS"):
        secured.app(url=secured.broker.url.replace("https:", "http:"), tls_ca=None, retry_timeout=0).enqueue("t")
    with pytest.raises(gq.BrokerError, match=r"UNAUTHENTICATED.*GQ_TOKEN"):
        secured.app(token="").enqueue("t")
    with pytest.raises(gq.BrokerError, match="UNAUTHORIZED"):
        secured.app("other").enqueue("t")
    with pytest.raises(gq.NotFoundError, match="may not create it"):
        secured.app("shop-new").enqueue("t")


def test_worker_exits_when_its_token_becomes_invalid(secured: Secured) -> None:
    token = secured.broker.api("POST", "/tokens", {"owner": "shop"})
    app = secured.app(token=lambda: token["token"])
    invalidate = app.handler("invalidate")(lambda: secured.broker.api("DELETE", f"/tokens/{token['id']}"))
    secured.app().enqueue(invalidate.type)

    with pytest.raises(gq.BrokerError, match="UNAUTHENTICATED"), working(app) as running:
        eventually(running.done)


FORKING = """
import gq, os, sys
client = gq.Client("shop", retry_timeout=0)
while not client._delegate._shortcut._idle:
    client.enqueue("t")
if os.fork() == 0:
    client.enqueue("t")
    sys.exit()
assert os.wait()[1] == 0
client.enqueue("t")
"""


def test_forked_child_leaves_the_tls_connection_of_its_parent_intact(secured: Secured) -> None:
    env = {"GQ_HTTP_URL": secured.broker.url, "GQ_TOKEN": secured.token, "GQ_TLS_CA": str(secured.keys / "ca.crt")}
    run(sys.executable, "-c", FORKING, env=env)

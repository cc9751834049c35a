"""Token sources, against an enforced broker that allows no clock skew."""

from __future__ import annotations

import asyncio
import gc
import logging
import ssl
import sys
import threading
import traceback
import weakref
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

import gq
from gq._tokens import TokenRefresher, remaining_lifetime
from harness import PATIENCE, Secured, eventually, run, working
from provider import ISSUER, SECRET, Provider, Signer, encode


@pytest.fixture(scope="module")
def signer(secured: Secured) -> Signer:
    signer = Signer(secured.keys)
    issuer = {"url": ISSUER, "audiences": ["gq"], "clock_skew_ms": 0, "keys": signer.public_keys}
    secured.broker.api("PUT", "/issuers/corp", issuer)
    secured.broker.allow_jobs("User:corp:shop", "*")
    return signer


@pytest.fixture
def provider(secured: Secured, signer: Signer) -> Iterator[Provider]:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(secured.keys / "broker.crt", secured.keys / "broker.key")
    with Provider(signer, tls) as provider:
        yield provider
        provider.responsive.set()
        provider.shutdown()


def grant(secured: Secured, provider: Provider, secret: str = SECRET) -> gq.ClientCredentialsGrant:
    return gq.ClientCredentialsGrant(provider.url, "shop", secret, tls_ca=secured.keys / "ca.crt", scope="gq jobs")


def is_expired(secured: Secured, token: str) -> bool:
    try:
        list(secured.app(token=token).list_schedules())
    except gq.BrokerError as error:
        return error.name == "LOGIN_EXPIRED"
    return False


def test_concurrent_calls_share_one_request_to_the_provider(secured: Secured, provider: Provider) -> None:
    app = secured.app(token=grant(secured, provider))

    with ThreadPoolExecutor(20) as pool:
        assert all(job.created for job in pool.map(app.enqueue, ["t"] * 40))
    assert asyncio.run(app.aio.enqueue("t")).created

    assert provider.requests == [{"grant_type": "client_credentials", "scope": "gq jobs"}]


@pytest.mark.slow
def test_idle_client_refreshes_until_it_is_dropped(secured: Secured, provider: Provider) -> None:
    provider.lifetime = 3
    source = grant(secured, provider)
    alive = weakref.ref(source)
    app = secured.app(token=source)
    app.enqueue("t")

    eventually(lambda: len(provider.issued) >= 3)

    del app, source
    eventually(lambda: gc.collect() >= 0 and alive() is None)


@pytest.mark.parametrize("trouble", ["stalls", "fails", "rejects"])
def test_calls_use_the_old_token_while_the_provider(
    trouble: str, secured: Secured, provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("gq._tokens.remaining_lifetime", lambda *_, **__: 0)  # The broker still accepts the token.
    app = secured.app(token=grant(secured, provider), retry_timeout=0)
    app.enqueue("t")
    if trouble == "stalls":
        provider.responsive.clear()
    else:
        provider.response = (503, "") if trouble == "fails" else (401, '{"error": "invalid_client"}')
    before = len(provider.requests)
    eventually(lambda: len(provider.requests) > before + (trouble != "stalls"))

    assert app.enqueue("t").created


def test_refresh_is_due_after_70_to_85_percent_of_the_lifetime(signer: Signer) -> None:
    token = signer.token(lifetime=1000)
    delays = [TokenRefresher(str)._obtained(token) for _ in range(500)]

    assert 700 - PATIENCE < min(delays) < 720
    assert 830 - PATIENCE < max(delays) <= 850


@pytest.mark.parametrize(
    ("claims", "now", "fresh", "expected"),
    [
        ({"iat": 1000, "exp": 1300}, 1100, True, 200),
        ({"iat": 1000, "exp": 1300}, 0, True, 300),
        ({"iat": 1000, "exp": 1300}, 9000, True, 300),
        ({"iat": 1000, "exp": 1300}, 9000, False, 0),
        ({"exp": 1300}, 1100, True, 200),
        ({"exp": "soon"}, 0, True, 60),
        ({"exp": 10**400}, 0, True, 60),
        ({}, 0, True, 60),
    ],
)
def test_lifetime_tolerates_a_wrong_clock(claims: dict[str, object], now: int, fresh: bool, expected: int) -> None:
    assert remaining_lifetime(f"header.{encode(claims)}.signature", now, fresh) == expected


def test_expired_token_is_replaced_within_the_call(secured: Secured, signer: Signer) -> None:
    tokens = [signer.token(), signer.token(lifetime=-5)]

    async def source() -> str:
        await asyncio.sleep(0)
        return tokens.pop()

    assert secured.app(token=source, retry_timeout=0).enqueue("t").created
    assert not tokens


def test_errors_tell_a_fixed_token_from_a_stale_source(secured: Secured, signer: Signer) -> None:
    expired = signer.token(lifetime=-5)
    with pytest.raises(gq.BrokerError, match=r"LOGIN_EXPIRED.*GQ_TOKEN_FILE"):
        secured.app(token=expired).enqueue("t")
    with pytest.raises(gq.UnavailableError, match=r"its source has no valid one yet\)\.$"):
        secured.app(token=lambda: expired, retry_timeout=0).enqueue("t")
    with pytest.raises(gq.BrokerError, match="UNAUTHENTICATED"):
        secured.app(token=lambda: signer.token(audience="other")).enqueue("t")


@pytest.mark.parametrize("response", [(503, ""), (401, '{"error": "invalid_client"}')])
@pytest.mark.slow
def test_worker_outlasts_an_outage_that_is_longer_than_its_token(
    response: tuple[int, str], secured: Secured, provider: Provider, queue: str, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG, "gq")
    secured.broker.create_queue(queue, lease_ms=600_000)
    provider.lifetime = 3
    app = secured.app(queue, token=grant(secured, provider))
    started, finish = threading.Event(), threading.Event()

    @app.handler("hold")
    def hold(_: None, job: gq.Job) -> int:
        started.set()
        finish.wait(PATIENCE)
        return job.attempt

    with working(app):
        job = hold.enqueue()
        assert started.wait(PATIENCE)
        provider.response = response
        eventually(lambda: "waiting until jobs can be leased" in caplog.text)
        eventually(lambda: is_expired(secured, provider.issued[-1]))
        finish.set()
        before = len(provider.requests)
        eventually(lambda: len(provider.requests) > before)
        provider.response = None
        eventually(lambda: "obtained a token again" in caplog.text)

        assert job.result(PATIENCE) == 1
        assert hold.enqueue().result(PATIENCE) == 1
    assert not any(secret in caplog.text for secret in [SECRET, *provider.issued])


def test_wrong_secret_fails_calls_and_a_new_worker_without_being_shown(
    secured: Secured, provider: Provider, caplog: pytest.LogCaptureFixture
) -> None:
    secret = "mistyped" + "-secret"
    source = grant(secured, provider, secret)
    app = secured.app(token=source)
    app.handler("t")(lambda: None)

    with pytest.raises(gq.TokenError, match=r"invalid_client \(\.\.\. in Basic \.\.\. is wrong\)") as raised:
        app.enqueue("t")
    with pytest.raises(gq.TokenError):
        gq.Worker(app).run()

    shown = [
        *traceback.format_exception(raised.value),
        caplog.text,
        repr(source),
        repr(app.aio._queue.transport.settings),
    ]
    assert secret not in "".join(shown)


@pytest.mark.parametrize(
    ("response", "message"),
    [
        ((200, "<html>"), "returned no access_token"),
        ((200, '{"access_token": "two\\nlines"}'), "characters that no token has"),
        ((200, "x" * (10 << 20)), "exceeds 1 MB"),
        ((307, ""), "HTTP status 307"),
        ((403, "<html>"), "HTTP status 403"),
    ],
    ids=["html", "line break", "huge", "redirect", "proxy"],
)
def test_unusable_response_is_an_outage(
    response: tuple[int, str], message: str, secured: Secured, provider: Provider
) -> None:
    provider.response = response
    with pytest.raises(gq.UnavailableError, match=message):
        secured.app(token=grant(secured, provider), retry_timeout=0).enqueue("t")


def test_provider_must_have_a_trusted_certificate(secured: Secured, provider: Provider) -> None:
    with pytest.raises(gq.UnavailableError, match="CERTIFICATE_VERIFY_FAILED"):
        secured.app(token=gq.ClientCredentialsGrant(provider.url, "shop", SECRET), retry_timeout=0).enqueue("t")
    assert not provider.requests


@pytest.mark.parametrize("url", ["http://provider.invalid/token", "https://shop:hunter2@provider.invalid", "hunter2"])
def test_token_url_must_protect_the_secret(url: str) -> None:
    with pytest.raises(ValueError, match="must use https") as raised:
        gq.ClientCredentialsGrant(url, "shop", SECRET)
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_token_file_is_read_again(
    encoding: str, secured: Secured, signer: Signer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = tmp_path / "token"
    monkeypatch.setenv("GQ_TOKEN_FILE", str(file))
    file.write_text(signer.token(lifetime=-5))
    app = secured.app(token=None, retry_timeout=0)
    with pytest.raises(gq.UnavailableError, match="has expired"):
        app.enqueue("t")

    (tmp_path / "next").write_text(f"{signer.token()}\u00a0\r\n", encoding)
    (tmp_path / "next").replace(file)

    assert app.enqueue("t").created


def test_token_file_has_the_lowest_precedence_and_is_not_named(
    secured: Secured, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GQ_TOKEN_FILE", "hunter2")
    assert secured.app().enqueue("t").created
    with pytest.raises(gq.UnavailableError, match="GQ_TOKEN_FILE cannot be read: No such file") as raised:
        secured.app(token=None, retry_timeout=0).enqueue("t")
    assert "hunter2" not in str(raised.value)
    monkeypatch.setenv("GQ_TOKEN", secured.token)
    assert secured.app(token=None).enqueue("t").created

    (tmp_path / "huge").write_text("x" * 1_000_000)
    with pytest.raises(gq.UnavailableError, match="longer than any token"):
        secured.app(token=None, token_file=tmp_path / "huge", retry_timeout=0).enqueue("t")
    options: dict[str, Any] = {"url": "http://broker.invalid", "token_file": "token"}
    with pytest.raises(ValueError, match="only over TLS"):
        gq.Client(**options)
    with pytest.raises(ValueError, match="either token or token_file"):
        gq.Client(**options, token="other")


FORKING = """
import gq, os, sys, threading, time
parent, refreshing, refreshed = os.getpid(), threading.Event(), threading.Event()
token, calls = sys.stdin.read(), []
def source():
    calls.append(None)
    if os.getpid() != parent:
        refreshed.set()
    elif len(calls) > 1:
        refreshing.set()
        time.sleep(3600)
    return token
gq._tokens.remaining_lifetime = lambda *_, **__: 0
client = gq.Client("shop", token=source)
client.enqueue("t")
refreshing.wait()
if os.fork() == 0:
    client.enqueue("t")
    os._exit(0 if refreshed.wait(60) else 1)
assert os.wait()[1] == 0
"""


def test_hung_source_delays_neither_a_forked_child_nor_the_exit(secured: Secured, signer: Signer) -> None:
    env = {"GQ_HTTP_URL": secured.broker.url, "GQ_TLS_CA": str(secured.keys / "ca.crt")}
    run(sys.executable, "-c", FORKING, stdin=signer.token(), env=env)

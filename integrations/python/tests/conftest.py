from __future__ import annotations

import ssl
import uuid
from collections.abc import Iterator

import pytest

import gq
from gq.testing import InMemoryQueue
from harness import HOME, OFFSET, Backend, Broker, Secured, dev_broker, run


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Names the marked tests that were omitted, which pytest only counts."""
    for test in terminalreporter.stats.get("deselected", []):
        for mark in filter(test.get_closest_marker, ["slow", "timing"]):
            terminalreporter.write_line(f"omitted ({mark}): {test.path.name}::{test.name}")


@pytest.fixture(scope="session")
def broker(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Broker]:
    with dev_broker(OFFSET, tmp_path_factory.mktemp("broker"), {}):
        yield Broker(OFFSET)


@pytest.fixture
def queue() -> str:
    return f"q-{uuid.uuid4().hex[:8]}"


@pytest.fixture
def app(broker: Broker, queue: str) -> gq.App:
    """An app on a new queue with one partition, a short backoff and a lease that outlasts any stall."""
    broker.create_queue(queue, lease_ms=600_000)
    return gq.App(queue, url=broker.url)


@pytest.fixture(params=["broker", "memory"])
def backend(request: pytest.FixtureRequest) -> Iterator[Backend]:
    if request.param == "broker":
        yield Backend(request.getfixturevalue("app"))
    else:
        with InMemoryQueue(app := gq.App()) as memory:
            yield Backend(app, memory)


@pytest.fixture(scope="session")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Secured]:
    """An enforced broker with TLS, and a user with only the permissions that the manual lists."""
    keys = tmp_path_factory.mktemp("secured")
    run(HOME / "scripts/make-certificates.sh", keys, "broker,127.0.0.1", "shop")
    (keys / "admin.password").write_text("password-of-the-test")
    authority, certificate, key = (str(keys / name) for name in ("ca.crt", "broker.crt", "broker.key"))
    env = {
        "GQ_PEER_IDENTITIES": "broker",
        "GQ_SECURITY_MODE": "enforced",
        "GQ_SECURITY_ADMIN_PASSWORD_FILE": str(keys / "admin.password"),
        "GQ_LISTENERS_HTTP_TLS_CLIENT_AUTH": "optional",
    }
    for listener in ("GRPC", "RAFT", "RAFT_REPLICATED", "CONTROLLER", "HTTP", "KAFKA"):
        settings = {"PROTOCOL": "tls", "TLS_CA_FILE": authority, "TLS_CERT_FILE": certificate, "TLS_KEY_FILE": key}
        env |= {f"GQ_LISTENERS_{listener}_{name}": value for name, value in settings.items()}
    tls = ssl.create_default_context(cafile=authority)
    tls.load_cert_chain(certificate, key)
    broker = Broker(OFFSET + 40, tls, {"GQ_TLS_CA": authority, "GQ_TLS_CERT": certificate, "GQ_TLS_KEY": key})
    with dev_broker(broker.offset, keys, env):
        broker.create_queue("shop")
        broker.api("POST", "/users", {"name": "shop", "certificate_login": True})
        broker.allow_jobs("User:shop", "shop", "prefixed")
        yield Secured(broker, keys, broker.api("POST", "/tokens", {"owner": "shop"})["token"])

from __future__ import annotations

import uuid
from collections.abc import Iterator

import pytest

import gq
from harness import OFFSET, Broker, dev_broker


@pytest.fixture(scope="session")
def broker(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Broker]:
    with dev_broker(OFFSET, tmp_path_factory.mktemp("broker"), {}):
        yield Broker(OFFSET)


@pytest.fixture
def queue() -> str:
    return f"q-{uuid.uuid4().hex[:8]}"


@pytest.fixture
def app(broker: Broker, queue: str) -> gq.App:
    """An app on a new queue with one partition, a short backoff and a lease of two seconds."""
    broker.create_queue(queue, lease_ms=2_000)
    return gq.App(queue, url=broker.url)

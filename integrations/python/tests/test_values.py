"""A payload or result arrives as it was sent, or the call fails."""

from __future__ import annotations

import dataclasses
import pickle
from datetime import date, datetime, time, timezone
from decimal import Decimal
from typing import Any
from uuid import uuid4

import pytest

import gq
from harness import PATIENCE, Broker, working


def test_text_and_bytes_keep_their_type(app: gq.App, broker: Broker) -> None:
    app.handler("t")(lambda payload: repr(payload))
    texts = ["10115", "1e3", "null", "", '"quoted"', "{}"]
    binary = [b"10115", b"", b"text", b"\xff"]
    jobs = [
        app.job(broker.api("POST", f"/queues/{app.queue}/jobs", {"type": "t", "payload": text})["id"]) for text in texts
    ]
    jobs += [app.enqueue("t", payload) for payload in binary]

    with working(app):
        assert [job.result(PATIENCE) for job in jobs] == [*map(repr, texts), *map(repr, binary)]
    assert [job.status().payload for job in jobs] == [*texts, *binary]


def test_ttl_of_zero_is_not_taken_for_no_limit(app: gq.App) -> None:
    with pytest.raises(ValueError, match="ttl: 0"):
        app.enqueue("t", ttl=0)


def test_result_that_was_sent_as_text_is_a_string(app: gq.App, broker: Broker) -> None:
    job = app.enqueue("t")
    (lease,) = broker.api("POST", f"/queues/{app.queue}/leases", {"worker": "w", "wait_ms": 50_000})["items"]
    broker.api("POST", f"/queues/{app.queue}/leases/{lease['lease']}/complete", {"result": "10115"})
    assert job.result(PATIENCE) == "10115"


def test_unmarked_payloads_are_guessed_and_invalid_json_is_dead(app: gq.App, broker: Broker) -> None:
    def enqueue(payload: str, headers: dict[str, str]) -> gq.JobHandle[Any]:
        return app.job(
            broker.api("POST", f"/queues/{app.queue}/jobs", {"type": "t", "payload": payload}, headers)["id"]
        )

    app.handler("t")(lambda payload: [payload])
    released = {"User-Agent": "Python/3.12 aiohttp/3.10.0"}

    with working(app):
        assert [enqueue(text, released).result(PATIENCE) for text in ["1", "{"]] == [[1], ["{"]]
        with pytest.raises(gq.JobFailedError, match="marked as json") as raised:
            enqueue("{", {"Gq-Job-Format": "json"}).result(PATIENCE)
    assert raised.value.status.attempts == 1


def test_dates_uuids_and_decimals_arrive_as_strings(app: gq.App) -> None:
    id = uuid4()
    values = [date(2027, 1, 2), datetime(2027, 1, 2, 3, 4, 5, 6, timezone.utc), time(7), Decimal("0.10"), id]
    texts = ["2027-01-02", "2027-01-02T03:04:05.000006+00:00", "07:00:00", "0.10", str(id)]
    app.handler("t")(lambda payload: {"got": payload, "returned": values})

    with working(app):
        assert app.enqueue("t", values, id=id, key=id, batch=id).id == str(id)
        assert app.job(id, key=id).result(PATIENCE) == {"got": texts, "returned": texts}
    assert app.get_batch(id).completed == 1


@dataclasses.dataclass
class Box:
    content: object


def test_encoder_converts_payloads_and_results(app: gq.App, broker: Broker) -> None:
    def encode(value: object) -> object:
        return float(value) if isinstance(value, Decimal) else vars(value) if isinstance(value, Box) else None

    custom = gq.App(app.queue, url=broker.url, encoder=encode)
    wrap: gq.Handler[Any, Any] = custom.handler("t")(lambda payload: Box(payload))

    with working(custom):
        result = wrap.enqueue(Box([Decimal("1.5"), date(2027, 1, 2)])).result(PATIENCE)
    assert result == {"content": {"content": [1.5, "2027-01-02"]}}
    for payload in [{1}, Box({1: 2})]:
        with pytest.raises(TypeError):
            wrap.enqueue(payload)


@pytest.mark.parametrize("payload", [{1: "a"}, [({"a": {None: 1}},)], {"a": b"bytes"}, [float("inf")], iter([])])
def test_value_that_json_would_change_is_rejected(payload: object, app: gq.App) -> None:
    with pytest.raises((TypeError, ValueError), match="JSON"):
        app.enqueue("t", payload)


def test_known_id_with_another_type_raises(app: gq.App) -> None:
    app.enqueue("charge", id="order-1")
    app.enqueue("", id="untyped")

    with pytest.raises(gq.JobTypeConflictError, match="such as 'ship-order-1'") as raised:
        app.enqueue("ship", id="order-1")
    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.id, error.type, error.known_type) == ("order-1", "ship", "charge")

    with pytest.raises(gq.JobTypeConflictError) as raised:
        app.enqueue_many(
            [gq.NewJob("ship", id="untyped"), *[gq.NewJob("ship")] * 1_000, gq.NewJob("charge", id="order-1")]
        )
    conflict, *_, last, known = raised.value.handles
    assert (conflict.known_type, last.status().state, known.created) == ("", "pending", False)

    app.seal_batch("b", gq.NewJob("first"))
    with pytest.raises(gq.JobTypeConflictError):
        app.seal_batch("b", gq.NewJob("second"))

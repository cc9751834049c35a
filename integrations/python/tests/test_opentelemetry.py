from __future__ import annotations

from importlib import import_module
from typing import Any

import pytest

import gq
import gq.opentelemetry
from harness import PATIENCE, working

trace, sdk, export = (import_module(f"opentelemetry.{name}") for name in ["trace", "sdk.trace", "sdk.trace.export"])


class Traces:
    def __init__(self, client: gq.Client, **options: Any) -> None:
        self._exporter = import_module(f"{export.__name__}.in_memory_span_exporter").InMemorySpanExporter()
        provider = sdk.TracerProvider()
        provider.add_span_processor(export.SimpleSpanProcessor(self._exporter))
        gq.opentelemetry.install(client, tracer_provider=provider, **options)
        self.tracer = provider.get_tracer("test")

    def named(self, start: str) -> list[Any]:
        return [span for span in self._exporter.get_finished_spans() if span.name.startswith(start)]


def test_trace_continues_from_the_caller_through_retries_and_further_jobs(app: gq.App) -> None:
    traces = Traces(app)
    script = iter([ValueError("busy"), gq.Snooze(0), None])

    @app.handler("second")
    async def second() -> object:
        return trace.get_current_span().get_span_context().trace_id

    @app.handler("first")
    def first() -> str:
        if error := next(script):
            raise error
        return app.enqueue_many([second.new_job()])[0].id

    with working(app), traces.tracer.start_as_current_span("request") as request:
        following = first.enqueue(id="a").result(PATIENCE)
        assert app.job(following).result(PATIENCE) == request.get_span_context().trace_id

    send, bulk = traces.named(f"send {app.queue}")
    failed, snoozed, *others = traces.named(f"process {app.queue}")
    assert (send.kind, send.parent) == (trace.SpanKind.PRODUCER, request.get_span_context())
    assert {span.parent.span_id for span in others} == {send.context.span_id, bulk.context.span_id}
    assert failed.parent.span_id == failed.links[0].context.span_id == send.context.span_id
    assert (failed.status.description, snoozed.status.is_ok) == ("ValueError: busy", True)
    assert dict(failed.attributes) == {
        "messaging.system": "gq",
        "messaging.operation.name": "process",
        "messaging.operation.type": "process",
        "messaging.destination.name": app.queue,
        "messaging.destination.subscription.name": app.queue,
        "messaging.destination.partition.id": "0",
        "messaging.gq.offset": 0,
        "messaging.gq.attempt": 1,
        "messaging.message.id": "a",
        "messaging.gq.job.type": "first",
        "error.type": "_OTHER",
    }


def test_links_only_starts_new_traces_and_schedules_carry_none(app: gq.App) -> None:
    traces = Traces(app, links_only=True)
    nothing = app.handler("t")(lambda: None)

    with working(app), traces.tracer.start_as_current_span("request"):
        app.seal_batch("b", nothing.new_job()).result(PATIENCE)
        app.put_schedule("s", nothing.new_job(), cron="@yearly")
        app.job(app.fire_schedule("s").last_job_id or "").result(PATIENCE)

    (send,), (linked, fired) = traces.named("send"), traces.named("process")
    assert (linked.parent, linked.links[0].context.span_id) == (None, send.context.span_id)
    assert (fired.parent, fired.links) == (None, ())


def test_wait_is_no_error_and_children_continue_the_trace(app: gq.App) -> None:
    traces = Traces(app)
    child = app.handler("child")(lambda: None)
    app.handler("parent")(lambda _, job: job.children("all", [child.new_job()]).completed)

    with working(app):
        assert app.enqueue("parent").result(PATIENCE) == 1

    spans = traces.named("process")
    assert [span.status.is_ok for span in spans] == [True] * 3
    assert len({span.context.trace_id for span in spans}) == 1


def test_rejected_send_names_its_error(app: gq.App) -> None:
    traces = Traces(app)
    with pytest.raises(gq.BrokerError):
        app.enqueue("t", priority=10)
    assert traces.named("send")[0].attributes["error.type"] == "INVALID_REQUEST"

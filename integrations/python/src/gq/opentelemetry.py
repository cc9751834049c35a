"""Traces jobs with OpenTelemetry, from the call that enqueues them to each attempt."""

from __future__ import annotations

import contextlib
import importlib
from collections.abc import Awaitable, Callable, Iterator, Mapping
from typing import Any

from . import __version__
from ._app import App
from ._blocking import Client
from ._client import AsyncClient
from ._codec import Json, present
from ._errors import BrokerError, Snooze, Waiting
from ._job import Job
from ._outcomes import summary

__all__ = ["install"]

# These are in a namespace package, which mypy resolves inconsistently with the repository's settings.
trace: Any = importlib.import_module("opentelemetry.trace")
_Context: Any = importlib.import_module("opentelemetry.context").Context
# The format is fixed, because the other libraries read these headers, and deduplication ignores them.
_W3C = importlib.import_module("opentelemetry.trace.propagation.tracecontext").TraceContextTextMapPropagator()


def install(client: Client | AsyncClient, *, tracer_provider: Any = None, links_only: bool = False) -> None:
    """Creates a span for each call that enqueues and, for an App, adds middleware that creates one for each attempt.

    With `links_only`, each attempt starts a new trace that links to the producer's span. This suits long delays.
    """
    sender = client.aio if isinstance(client, Client) else client
    if sender._shared.sending:
        raise ValueError("This client is already traced.")
    tracing = _Tracing(trace.get_tracer(__name__, __version__, tracer_provider), sender.queue, links_only)
    sender._shared.sending = tracing.sending
    if isinstance(client, App):
        client.use(tracing.process, tracing.process_async)


class _Tracing:
    def __init__(self, tracer: Any, queue: str, links_only: bool) -> None:
        self._tracer = tracer
        self._queue = queue
        self._links_only = links_only

    @contextlib.contextmanager
    def sending(self, job: Json) -> Iterator[Mapping[str, str]]:
        attributes = {"messaging.message.id": job.get("id"), "messaging.gq.job.type": job.get("type")}
        with self._span("send", attributes, kind=trace.SpanKind.PRODUCER):
            headers: dict[str, str] = {}
            _W3C.inject(headers)
            yield headers

    def process(self, job: Job, next: Callable[[], object]) -> object:
        with self._processing(job):
            return next()

    async def process_async(self, job: Job, next: Callable[[], Awaitable[object]]) -> object:
        with self._processing(job):
            return await next()

    def _processing(self, job: Job) -> contextlib.AbstractContextManager[None]:
        producer = _W3C.extract(job.headers, _Context())
        sent = trace.get_current_span(producer).get_span_context()
        attributes = {
            "messaging.message.id": job.id,
            "messaging.gq.job.type": job.type,
            "messaging.gq.attempt": job.attempt,
            "messaging.destination.subscription.name": self._queue,
            "messaging.destination.partition.id": str(job._record["partition"]),
            "messaging.gq.offset": job._record["offset"],
        }
        return self._span(
            "process",
            attributes,
            job,
            kind=trace.SpanKind.CONSUMER,
            context=_Context() if self._links_only else producer,
            links=[trace.Link(sent)] if sent.is_valid else [],
        )

    @contextlib.contextmanager
    def _span(self, operation: str, attributes: Json, job: Job | None = None, **options: Any) -> Iterator[None]:
        common = {
            "messaging.system": "gq",
            "messaging.operation.name": operation,
            "messaging.operation.type": operation,
            "messaging.destination.name": self._queue,
        }
        with self._tracer.start_as_current_span(
            f"{operation} {self._queue}",
            attributes=common | present(attributes),
            record_exception=False,
            set_status_on_exception=False,
            **options,
        ) as span:
            try:
                yield
            except (Snooze, Waiting):
                raise
            except BaseException as error:
                name = error.name if isinstance(error, BrokerError) else type(error).__name__
                _fail(span, "_OTHER" if job else name, summary(error))
                raise
            if job and job.cancelled:
                _fail(span, "_OTHER", "The attempt timed out or was cancelled.")


def _fail(span: Any, type: str, description: str) -> None:
    span.set_status(trace.StatusCode.ERROR, description)
    span.set_attribute("error.type", type)

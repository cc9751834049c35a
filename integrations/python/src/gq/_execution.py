"""The wrapper around every attempt."""

from __future__ import annotations

import asyncio
import contextvars
from functools import partial
from typing import Any

from . import _outcomes
from ._app import Handler
from ._bridge import Bridge
from ._hooks import Scopes
from ._job import Job
from ._outcomes import Outcome


class Execution:
    """Calls the middleware and the handler, and returns an outcome whatever they do."""

    def __init__(self, handler: Handler[Any, Any], job: Job, loop: asyncio.AbstractEventLoop, scopes: Scopes) -> None:
        self.job = job
        self._handler = handler
        self._layers = tuple(handler._layers)
        self._bridge = Bridge(loop, scopes)

    @property
    def needs_thread(self) -> bool:
        return not self._handler._is_async or not all(layer.is_async for layer in self._layers)

    def context(self, of_worker: contextvars.Context) -> contextvars.Context:
        """Returns the context in which to run. An async handler inherits one like any task, and a thread does not."""
        return of_worker.copy() if self._handler._is_async else contextvars.Context()

    def run(self) -> Outcome:
        """Blocks, so it cannot be called on the event loop."""
        try:
            outcome: Outcome = self._bridge.run(self._call_all)
        except BaseException as error:
            return self._raised(error)
        return outcome

    async def run_async(self) -> Outcome:
        """For an execution that needs no thread."""
        try:
            result = await self._bridge.run_async(partial(self._await, 0))
        except BaseException as error:
            return self._raised(error)
        return self._completion(result)

    def interrupt(self) -> None:
        self.job._cancelled.set()
        self._bridge.cancel()

    def trace(self) -> list[str]:
        """Returns where the handler is."""
        return _outcomes.trace(self._bridge.stack())

    def _is_async(self, depth: int) -> bool:
        return self._layers[depth].is_async if depth < len(self._layers) else self._handler._is_async

    def _step(self, depth: int, continuation: Any) -> Any:
        if depth == len(self._layers):
            return self._handler._invoke(self.job)
        return self._layers[depth].function(self.job, partial(continuation, depth + 1))

    def _call_all(self) -> Outcome:
        if self._layers or self._handler._is_async:
            return self._completion(self._call(0))
        return self._completion(self._bridge.resolve(self._handler._invoke(self.job)))

    def _next_of_blocking(self, depth: int) -> Any:
        """A plain decorator can hide that middleware is async. Blocking for its next() would stop the event loop."""
        return self._await(depth) if self._bridge.in_task else self._call(depth)

    def _call(self, depth: int) -> Any:
        if self._is_async(depth):
            return self._bridge.on_loop(partial(self._await, depth))
        return self._bridge.resolve(self._step(depth, self._next_of_blocking))

    async def _await(self, depth: int) -> Any:
        if not self._is_async(depth):
            return await self._bridge.on_thread(partial(self._call, depth))
        result = await self._step(depth, self._await)
        # Async middleware that returns next() without awaiting it would otherwise complete a job that has not run.
        return await result if depth < len(self._layers) and asyncio.iscoroutine(result) else result

    def _completion(self, result: object) -> Outcome:
        return _outcomes.completion(self.job, result, self._handler._values)

    def _raised(self, error: BaseException) -> Outcome:
        if self.job.cancelled and isinstance(error, asyncio.CancelledError | GeneratorExit):
            return _outcomes.release()
        return _outcomes.raised(self.job, error)

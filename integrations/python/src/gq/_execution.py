"""The wrapper around every attempt."""

from __future__ import annotations

import asyncio
import contextvars
from functools import partial
from typing import Any

from . import _outcomes
from ._app import Handler
from ._blocking import run_to_end
from ._bridge import Bridge
from ._errors import Waiting
from ._hooks import Scopes
from ._job import Job
from ._outcomes import Outcome
from ._steps import Save, Steps


class Execution:
    """Calls the middleware and the handler, and returns an outcome whatever they do."""

    def __init__(
        self, handler: Handler[Any, Any], job: Job, loop: asyncio.AbstractEventLoop, scopes: Scopes, save: Save
    ) -> None:
        self.job = job
        self._handler = handler
        self._layers = tuple(handler._layers)
        self._bridge = Bridge(loop, scopes)
        self._steps = job._steps = Steps(job, handler._client, save)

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
        finally:
            self._close_steps()
        return outcome

    async def run_async(self) -> Outcome:
        """For an execution that needs no thread."""
        try:
            result = await self._bridge.run_async(self._await_all)
        except BaseException as error:
            return self._raised(error)
        finally:
            self._close_steps()
        return self._completion(result)

    def interrupt(self) -> None:
        self.job._cancelled.set()
        self._bridge.cancel()
        self._steps.interrupt()

    def trace(self) -> list[str]:
        """Returns where the handler is."""
        return _outcomes.trace(self._bridge.stack())

    def _close_steps(self) -> None:
        """A task or thread that the handler has left behind runs no further step."""
        self.job._steps = None
        self._steps.interrupt()

    def _is_async(self, depth: int) -> bool:
        return self._layers[depth].is_async if depth < len(self._layers) else self._handler._is_async

    def _step(self, depth: int, continuation: Any) -> Any:
        if depth == len(self._layers):
            self._steps.start_run()
            return self._handler._invoke(self.job)
        return self._layers[depth].function(self.job, partial(continuation, depth + 1))

    def _call_all(self) -> Outcome:
        try:
            if self._layers or self._handler._is_async:
                result = self._call(0)
            else:
                result = self._bridge.resolve(self._handler._invoke(self.job))
        except Exception as error:
            self._steps.handler_failed(error)
            raise
        finally:
            if self._steps.halt:
                run_to_end(self._steps.finish_calls(blocking=True))
                raise self._steps.halt
        return self._completion(result)

    async def _await_all(self) -> Any:
        try:
            return await self._await(0)
        finally:
            if self._steps.halt:
                await self._steps.finish_calls(blocking=False)
                raise self._steps.halt

    def _next_of_blocking(self, depth: int) -> Any:
        """A plain decorator can hide that middleware is async. Blocking for its next() would stop the event loop."""
        return self._await(depth) if self._bridge.in_task else self._call(depth)

    def _call(self, depth: int) -> Any:
        if self._is_async(depth):
            return self._bridge.on_loop(partial(self._await, depth))
        try:
            return self._bridge.resolve(self._step(depth, self._next_of_blocking))
        finally:
            self._steps.raise_if_halted()  # Middleware sees the real outcome, even if the handler has caught it.

    async def _await(self, depth: int) -> Any:
        if not self._is_async(depth):
            return await self._bridge.on_thread(partial(self._call, depth))
        try:
            result = await self._step(depth, self._await)
            # Async middleware that returns next() without awaiting it would otherwise complete a job that has not run.
            return await result if depth < len(self._layers) and asyncio.iscoroutine(result) else result
        except Exception as error:
            if depth == 0:  # Otherwise middleware may call the handler again.
                self._steps.handler_failed(error)
            raise
        finally:
            self._steps.raise_if_halted()

    def _completion(self, result: object) -> Outcome:
        return _outcomes.completion(self.job, result, self._handler._values)

    def _raised(self, error: BaseException) -> Outcome:
        if self.job.cancelled and isinstance(error, asyncio.CancelledError | GeneratorExit):
            return _outcomes.release()
        if isinstance(error, Waiting) and error is self._steps.halt:
            return _outcomes.waiting(self.job, error)
        return _outcomes.raised(self.job, error)

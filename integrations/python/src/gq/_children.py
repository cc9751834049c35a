"""Runs attempts in child processes, which can be killed."""

from __future__ import annotations

import asyncio
import contextlib
import os
import pickle
import subprocess
import time
from collections import deque
from collections.abc import Callable, Coroutine, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from . import _outcomes, _watchdog
from ._app import Handler
from ._codec import Json
from ._errors import GqError
from ._lease import Lease
from ._log import LOG
from ._outcomes import Outcome
from ._process import ChildProcess, exit_code, poll, start_python
from ._recipe import recipe

_GRACE = 0.5
"""How long an interrupted handler has for its cleanup."""
_EXIT = 3.0
"""How long an idle child has for its functions in atexit."""
_CHECK_INTERVAL = 0.5
_RETRY_DELAY = 1.0


@dataclass(eq=False)
class Work:
    handler: Handler[Any, Any]
    lease: Lease
    on_call: Callable[[], None]
    on_step: Callable[[Json, Callable[[Json], None]], None]
    on_return: Callable[[Outcome], None]


class Children:
    """Used on the I/O thread. A child starts when a job finds none idle, and is reused unless it was interrupted."""

    def __init__(self, handlers: Sequence[Handler[Any, Any]], first_steps: Sequence[Callable[[], object]]) -> None:
        self._recipe = recipe(handlers, first_steps)
        self._indexes = {handler: index for index, handler in enumerate(handlers)}
        self._watchdog: subprocess.Popen[bytes] | None = None
        self._all: set[ChildProcess] = set()
        self._idle: list[ChildProcess] = []
        self._busy: dict[Lease, ChildProcess] = {}
        self._waiting: deque[Work] = deque()
        self._starting = 0
        self._tasks: set[asyncio.Task[None]] = set()

    def runs(self, handler: Handler[Any, Any]) -> bool:
        return handler in self._indexes

    async def open(self) -> None:
        """Starts the first child, so that a worker whose children cannot work raises GqError before it leases jobs."""
        if self._indexes:
            arguments = ["-I", "-S", _watchdog.__file__, str(os.getpid())]
            self._watchdog = await start_python(arguments, stdin=subprocess.PIPE, bufsize=0)
            self._spawn(self._check_periodically())
            self._idle.append(await self._start_child())

    def start(self, work: Work) -> None:
        self._waiting.append(work)
        self._assign()

    def interrupt(self, lease: Lease) -> None:
        """The child is killed even if the handler returns, because its threads and processes may continue the work."""
        if child := self._busy.get(lease):
            child.send("interrupt")
            asyncio.get_running_loop().call_later(_GRACE, child.kill)
        for work in [work for work in self._waiting if work.lease is lease]:
            self._waiting.remove(work)
            work.on_return(_outcomes.release())

    async def close(self) -> None:
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        for child in self._idle:
            child.disconnect()
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.gather(*(exit_code(child.process) for child in self._idle)), _EXIT)
        ending = [child.process for child in self._all]
        for child in [*self._all]:
            self._discard(child)
        if self._watchdog and self._watchdog.stdin:
            self._watchdog.stdin.close()
            self._watchdog.kill()
            ending.append(self._watchdog)
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.gather(*map(exit_code, ending)), _EXIT)

    def _spawn(self, coroutine: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def _assign(self) -> None:
        while self._waiting and self._idle:
            work, child = self._waiting.popleft(), self._idle.pop()
            work.lease.claim()
            self._busy[work.lease] = child
            self._spawn(self._run(work, child))
        while self._starting < len(self._waiting):
            self._starting += 1
            self._spawn(self._add_child())

    async def _add_child(self) -> None:
        try:
            self._idle.append(await self._start_child())
        except GqError as error:
            LOG.error("job released because no child process could start cause=%s", error)
            if len(self._waiting) >= self._starting:
                self._waiting.pop().on_return(_outcomes.release(_RETRY_DELAY))
        self._starting -= 1
        self._assign()

    async def _start_child(self) -> ChildProcess:
        try:
            child = await ChildProcess.start()
        except OSError as error:
            raise GqError(f"A child process cannot be started: {error}") from None
        self._all.add(child)
        self._tell_watchdog(child.process.pid)
        child.send(self._recipe)
        kind, *reason = await child.receive()
        if kind == "ready":
            return child
        self._discard(child)
        await exit_code(child.process)
        raise GqError(f"A child process cannot load the handlers. {'It ' if kind == 'exited' else ''}{reason[0]}")

    async def _run(self, work: Work, child: ChildProcess) -> None:
        job = work.lease.job
        outcome = _outcomes.release() if job.cancelled else await self._converse(work, child)
        del self._busy[work.lease]
        if job.cancelled or poll(child.process) is not None:
            self._discard(child)
            await exit_code(child.process)
        else:
            self._idle.append(child)
        work.on_return(outcome)
        self._assign()

    async def _converse(self, work: Work, child: ChildProcess) -> Outcome:
        lease, job = work.lease, work.lease.job
        lease.called_at = time.monotonic()
        child.send("run", self._indexes[work.handler], job._fields, [*work.handler._hooks.listeners])
        started = False
        while True:
            match await child.receive():
                case ["started"]:
                    started = True
                    work.on_call()
                case ["progress", text]:
                    job._progress = text
                case ["save", number, step]:
                    work.on_step(step, partial(child.send, "saved", number))
                case ["trace", lines]:
                    lease.trace = lines
                case ["ended", Outcome() as outcome, details]:
                    return outcome._replace(details=_Details(outcome, details))
                case ["exited", how] if started and not job.cancelled:
                    return _outcomes.raised(job, ChildProcessError(f"The handler's process {how}."))
                case _:
                    return _outcomes.release()

    async def _check_periodically(self) -> None:
        """A dead child's connection has no reader while it is idle, and stays open while a fork of the child lives."""
        while True:
            await asyncio.sleep(_CHECK_INTERVAL)
            for child in [child for child in self._all if poll(child.process) is not None]:
                self._discard(child)

    def _discard(self, child: ChildProcess) -> None:
        child.kill()
        if child in self._idle:
            self._idle.remove(child)
        if child in self._all:
            self._all.remove(child)
            self._tell_watchdog(-child.process.pid)

    def _tell_watchdog(self, group: int) -> None:
        assert self._watchdog and self._watchdog.stdin
        try:
            self._watchdog.stdin.write(b"%d\n" % group)
        except OSError as error:
            LOG.warning("child processes may outlive this worker, because their watchdog is gone cause=%s", error)


@dataclass
class _Details:
    """Unpickles an event's details on the listeners' thread, because that runs the application's code."""

    outcome: Outcome
    pickled: bytes

    def __iter__(self) -> Iterator[object]:
        settlement = self.outcome.settlement
        cause = settlement.get("fail", {}).get("cause", "")
        try:
            details = pickle.loads(self.pickled)
        except Exception:
            details = [RuntimeError(cause.partition("\n")[0]) if cause else None]
        if cause:
            details[0].__cause__ = ChildProcessError(cause)  # Pickling discards the traceback.
        return iter(details)

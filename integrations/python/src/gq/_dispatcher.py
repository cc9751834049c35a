"""Decides when each leased job starts, and how its attempt ends.

    received --> ready (confirmed again if it has waited) ----> running --> settled
             '-> trial (one suspect at a time) ---------------^
    ready, trial --> released, if no handler becomes free

A suspect is a job whose earlier lease expired, so it may crash its worker. The broker counts a crash against every
suspect that the worker holds, which is why other suspects are released before one starts.
"""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import Callable, Mapping
from typing import Any

from . import _outcomes
from ._app import Handler
from ._children import Children
from ._codec import ITEMS_MAX, Json
from ._events import Events
from ._lease import Lease
from ._log import LOG
from ._outbox import Outbox, Report
from ._outcomes import Outcome
from ._prefetch import Prefetch
from ._queue import Queue
from ._runner import Runner
from ._saver import Saver

_HOLD = 1.0
"""How long a job may wait for a handler before it is released to other workers."""
_GRACE = 1.0
"""How long an interrupted handler keeps its slot."""
_TRIAL_QUIET = 0.25
"""How long nothing is leased after a suspect starts, which is when it is most likely to crash the worker."""
_SIGNAL_DELAY = 0.25
"""How much sooner than the worker itself a handler may notice a signal to their process group."""
_HUNG_MAX = 1_000
_EVENTS_MAX = 2 * ITEMS_MAX
_READY_BYTES = 16 << 20


class Dispatcher:
    """Used on the I/O thread. Sets `changed` whenever `wanted()` or `running` may have changed."""

    def __init__(
        self,
        queue: Queue,
        handlers: Mapping[str, Handler[Any, Any]],
        events: Events,
        children: Children,
        handler_loop: asyncio.AbstractEventLoop,
        concurrency: int,
        prefetch: int,
    ) -> None:
        self._loop = asyncio.get_running_loop()
        self._handlers = handlers
        self._concurrency = concurrency
        self._prefetch = Prefetch(concurrency, prefetch)
        self.saver = Saver(queue, self._step_rejected)
        self._runner = Runner(handler_loop, children, self.saver, self._announce, self._returned)
        self._ready: deque[Lease] = deque()
        self._ready_bytes = 0
        self._trial: Lease | None = None
        self._other_suspects: set[Lease] = set()
        self._hung: set[Lease] = set()
        self._interrupted: dict[object, Lease] = {}
        """The attempts that have ended although their handlers have not, by the identity of their jobs."""
        self._accepting = True
        self.has_interrupted = False
        self.running: set[Lease] = set()
        self.events = events
        self.outbox = Outbox(queue, self._reported)
        self.changed = asyncio.Event()

    def wanted(self) -> int:
        """Returns how many jobs to lease: none until half of the buffer is used, because each request has a cost."""
        if self.outbox.full or self._ready_bytes > _READY_BYTES or self._trial_blocks_leasing():
            return 0
        if self.events.backlog > _EVENTS_MAX:
            return 0
        target = self._free() + self._prefetch.size
        return min(ITEMS_MAX, target - len(self._ready)) if 2 * len(self._ready) <= target else 0

    def receive(self, leases: list[Lease]) -> None:
        for lease in leases:
            if not self._accepting:
                self._release(lease)
            elif lease.job.type not in self._handlers:
                error = LookupError(f"The worker has no handler for the job type {lease.job.type!r}.")
                self._settle(lease, _outcomes.raised(lease.job, error))
            elif (self._interrupted or lease.suspect) and self._is_running(lease):
                self._release(lease, delay=_HOLD)
            elif not lease.suspect:
                self._ready.append(lease)
                self._ready_bytes += lease.size
            elif self._trial is None:
                self._trial = lease
            else:
                self._other_suspects.add(lease)
                # Beside a long trial, the delay lets the broker offer the jobs that are behind this one.
                self._release(lease, delay=0 if self._trial.started_at is None else _HOLD)
        self._dispatch()

    def tick(self) -> None:
        """Renews leases, sends progress, and releases the jobs that have waited too long."""
        now = self._loop.time()
        while self._ready and self._overdue(self._ready[0], now):
            self._prefetch.reset()
            self._release(self._pop_ready())
        trial = self._waiting_trial()
        if trial and not trial.exclusive and not self._free() and self._overdue(trial, now):
            self._release(trial)
        for lease in (*self.running, *self._ready, *filter(None, [self._waiting_trial()])):
            if lease.renewal_due(now):
                self._renew(lease)
        self._dispatch()

    def stop_accepting(self) -> None:
        self._accepting = False
        while self._ready:
            self._release(self._pop_ready())
        if trial := self._waiting_trial():
            self._release(trial)

    def abort(self) -> None:
        """Interrupts the running jobs, and releases them without counting an attempt."""
        for lease in self.running:
            if lease.open:
                LOG.warning("job released because the worker is stopping type=%r id=%r", lease.job.type, lease.job.id)
            self._end(lease, _outcomes.release)

    def close(self) -> None:
        self._runner.close()
        self.events.close()

    def _free(self) -> int:
        return self._concurrency - len(self.running)

    def _is_running(self, lease: Lease) -> bool:
        """Whether an earlier attempt still runs. If its lease has expired, the worker may not have noticed yet."""
        return lease.identity in self._interrupted or (
            lease.suspect and any(each.identity == lease.identity for each in self.running)
        )

    def _overdue(self, lease: Lease, now: float) -> bool:
        return now - lease.received_at >= _HOLD * (2 if lease.renewing else 1)

    def _waiting_trial(self) -> Lease | None:
        trial = self._trial
        return trial if trial and trial.open and trial.started_at is None else None

    def _trial_blocks_leasing(self) -> bool:
        trial = self._trial
        return trial is not None and (
            trial.exclusive or trial.started_at is None or self._loop.time() - trial.started_at < _TRIAL_QUIET
        )

    def _pop_ready(self) -> Lease:
        lease = self._ready.popleft()
        self._ready_bytes -= lease.size
        return lease

    def _dispatch(self) -> None:
        now = self._loop.time()
        trial = self._waiting_trial()
        if trial and not self._other_suspects and (not self.running if trial.exclusive else self._free()):
            if trial.may_start(now):
                self._start(trial, now)
            else:
                self._renew(trial)
        if self._trial is None or not self._trial.exclusive:
            self._start_ready(now, slots_kept=1 if self._waiting_trial() else 0)
        self.changed.set()

    def _start_ready(self, now: float, slots_kept: int) -> None:
        while self._ready and self._free() > slots_kept:
            first = self._ready[0]
            if not first.open:
                self._pop_ready()
            elif first.may_start(now):
                self._start(self._pop_ready(), now)
            else:
                if not first.renewing:
                    for lease in self._ready:
                        if not lease.may_start(now):
                            self._renew(lease)
                return

    def _start(self, lease: Lease, now: float) -> None:
        handler = self._handlers[lease.job.type]
        lease.started_at = now
        self.running.add(lease)
        if timeout := lease.timeout or handler._timeout:
            lease.timer = self._loop.call_later(timeout, self._timed_out, lease, timeout)
        self._runner.start(handler, lease)

    def _returned(self, lease: Lease, outcome: Outcome) -> None:
        if lease.verdict:
            self._finish(lease, lease.verdict())
        elif outcome.signalled and lease.open:
            if lease.timer:
                lease.timer.cancel()
            self._loop.call_later(_SIGNAL_DELAY, self._child_was_signalled, lease, outcome)
        else:
            self._finish(lease, outcome)

    def _child_was_signalled(self, lease: Lease, failure: Outcome) -> None:
        if not self._accepting and lease.open:
            LOG.warning("job released because the signal ended its child type=%r id=%r", lease.job.type, lease.job.id)
            self._release(lease)
        self._finish(lease, failure)

    def _finish(self, lease: Lease, outcome: Outcome) -> None:
        self._settle(lease, outcome)
        if self._interrupted or self._hung:
            self._hung.discard(lease)
            if self._interrupted.get(lease.identity) is lease:
                del self._interrupted[lease.identity]
        self._vacate(lease)

    def _vacate(self, lease: Lease) -> None:
        if lease.timer:
            lease.timer.cancel()
        if lease in self.running and lease.started_at is not None:
            self.running.remove(lease)
            self._prefetch.finished(self._loop.time() - lease.started_at)
            if self._trial:
                self._end_trial_if_over()
        self._dispatch()

    def _timed_out(self, lease: Lease, timeout: float) -> None:
        if lease.claim():
            LOG.warning("job released because its handler could not start type=%r id=%r", lease.job.type, lease.job.id)
            self._end(lease, _outcomes.release)
        elif (left := timeout - (time.monotonic() - lease.called_at if lease.called_at else 0)) > 0:
            lease.timer = self._loop.call_later(left, self._timed_out, lease, timeout)
        else:
            self._end(lease, lambda: _outcomes.timeout(lease.job, timeout, self._runner.trace(lease)))

    def _end(self, lease: Lease, outcome: Callable[[], Outcome]) -> None:
        """Reports only once a child process is dead, so that no worker can start the job beside it."""
        if lease.in_child:
            lease.verdict = lease.verdict or outcome
        else:
            self._settle(lease, outcome())
        self._interrupt(lease)

    def _interrupt(self, lease: Lease) -> None:
        self.has_interrupted |= not lease.in_child
        self._interrupted[lease.identity] = lease
        self._runner.interrupt(lease)
        if lease.timer:
            lease.timer.cancel()
        lease.timer = self._loop.call_later(_GRACE, self._abandon, lease)

    def _abandon(self, lease: Lease) -> None:
        if lease.verdict:
            self._settle(lease, lease.verdict())
        if len(self._hung) >= _HUNG_MAX and self._accepting:
            LOG.error("too many hung handlers, restart this worker hung=%d", len(self._hung))
            return
        job = lease.job
        LOG.warning("handler has not returned, continuing with other jobs only type=%r id=%r", job.type, job.id)
        self._hung.add(lease)
        self._vacate(lease)

    def _renew(self, lease: Lease) -> None:
        if lease.open and not lease.renewing:
            lease.renewing = True
            self.outbox.add(lease, lease.extension())

    def _release(self, lease: Lease, delay: float = 0) -> None:
        self._settle(lease, _outcomes.release(delay))

    def _settle(self, lease: Lease, outcome: Outcome) -> None:
        if lease.open:
            self._close(lease, outcome)
            lease.settling = True
            self.outbox.add(lease, outcome.settlement)

    def _close(self, lease: Lease, outcome: Outcome) -> None:
        if lease.called_at is not None and self.events.observed:
            self._announce(lease)
            self.events.emit(outcome.event, lease.job, outcome.details)
        lease.open = False

    def _announce(self, lease: Lease) -> None:
        if lease.open and not lease.announced:
            lease.announced = True
            self.events.emit("started", lease.job)

    def _end_trial_if_over(self) -> None:
        trial = self._trial
        if trial and not trial.open and not trial.settling and trial not in self.running:
            self._trial = None

    def _lose(self, lease: Lease, cause: str) -> None:
        if lease.open:
            LOG.info("job cancelled or lease expired type=%r id=%r cause=%s", lease.job.type, lease.job.id, cause)
            self._close(lease, _outcomes.lost())
            if lease in self.running:
                self._interrupt(lease)

    def _step_rejected(self, lease: Lease, cause: str) -> None:
        self._lose(lease, cause)
        self._end_trial_if_over()
        self._dispatch()

    def _reported(self, report: Report, requested_at: float, problem: Json | None) -> None:
        lease, job = report.lease, report.lease.job
        if not report.renews:
            lease.settling = False
            self._other_suspects.discard(lease)
            if problem and lease.started_at is not None:
                LOG.info("outcome not confirmed type=%r id=%r cause=%s", job.type, job.id, problem["detail"])
        elif problem is None:
            lease.renewing = False
            lease.renewed(requested_at, self._loop.time())
        else:
            self._lose(lease, problem["detail"])
        if report.renews or lease.suspect:
            self._end_trial_if_over()
            self._dispatch()
        self.changed.set()

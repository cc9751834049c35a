"""Decides how many jobs a worker leases ahead of time."""

from __future__ import annotations

_SPAN = 0.15
"""The seconds of work to hold: short enough that prefetched jobs start before they need a confirmation."""
_SMOOTHING = 0.05


class Prefetch:
    """Grows by one with each finished job, so that a few short jobs do not make a worker hoard slow ones."""

    def __init__(self, concurrency: int, maximum: int) -> None:
        self._concurrency = concurrency
        self._maximum = maximum
        self._duration: float | None = None
        self.size = 0

    def finished(self, duration: float) -> None:
        average = duration if self._duration is None else self._duration
        self._duration = average + _SMOOTHING * (duration - average)
        self.size = min(self._maximum, self.size + 1, int(self._concurrency * _SPAN / max(self._duration, 1e-6)))

    def reset(self) -> None:
        """Called when prefetched jobs have waited too long."""
        self.size = 0

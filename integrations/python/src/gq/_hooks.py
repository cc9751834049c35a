"""What an app adds around its handlers."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, TypeAlias

from ._job import Job

Middleware: TypeAlias = Callable[[Job, Callable[[], Any]], Any]
EventName: TypeAlias = Literal["started", "completed", "failed", "snoozed", "waiting", "released"]


class Layer(NamedTuple):
    function: Middleware
    is_async: bool


@dataclass
class Scopes:
    """They surround the application's code on each thread and in each task, also that of middleware and listeners."""

    of_threads: list[Callable[[], AbstractContextManager[object]]] = field(default_factory=list)
    of_tasks: list[Callable[[], AbstractAsyncContextManager[object]]] = field(default_factory=list)


@dataclass
class Hooks:
    around_blocking: list[Layer] = field(default_factory=list)
    """The middleware of blocking handlers, outermost first."""
    around_async: list[Layer] = field(default_factory=list)
    listeners: dict[EventName, list[Callable[..., object]]] = field(default_factory=dict)
    scopes: Scopes = field(default_factory=Scopes)
    child_setup: list[Callable[[], object]] = field(default_factory=list)
    """What a child process calls before it imports the handlers' modules. It must be picklable."""


def layer(function: Middleware) -> Layer:
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError("Middleware cannot be a generator. It takes (job, next), and returns the result of next().")
    require_parameters("Middleware", function, "job", "next")
    return Layer(function, any(map(inspect.iscoroutinefunction, (function, type(function).__call__))))


def require_parameters(subject: str, function: Callable[..., object], *names: str) -> None:
    try:
        inspect.signature(function).bind(*names)
    except ValueError:
        pass  # Some built-in functions have no signature.
    except TypeError:
        raise TypeError(f"{subject} must be a function that takes ({', '.join(names)}).") from None

"""How a child process finds the handlers of its worker. It imports them, because a fork of threads is unsafe."""

from __future__ import annotations

import importlib
import multiprocessing.spawn
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple

from ._app import APPS, Handler
from ._errors import GqError

_loading = False


class _Description(NamedTuple):
    queue: str
    type: str
    function: str
    hooks: list[str]


@dataclass(frozen=True)
class Recipe:
    main: dict[str, Any]
    """The worker's main module, in the form of multiprocessing."""
    steps: Sequence[Callable[[], object]]
    handlers: Sequence[_Description]

    def load(self) -> list[Handler[Any, Any]]:
        """Called in the child. Returns the handlers in the order in which they were described."""
        global _loading
        _loading = True
        multiprocessing.spawn.prepare(self.main)
        for step in self.steps:
            step()
        _loading = False
        return [_find(wanted) for wanted in self.handlers]


def recipe(handlers: Sequence[Handler[Any, Any]], first_steps: Sequence[Callable[[], object]]) -> Recipe:
    main: dict[str, Any] = {"sys_argv": sys.argv}
    if spec := getattr(sys.modules["__main__"], "__spec__", None):
        main["init_main_from_name"] = spec.name
    elif os.path.isfile(file := getattr(sys.modules["__main__"], "__file__", "")):
        main["init_main_from_path"] = file
    setup = dict.fromkeys(step for handler in handlers for step in handler._hooks.child_setup)
    functions = [function for handler in handlers for function in (handler._function, *_hooks(handler))]
    modules = dict.fromkeys(getattr(function, "__module__", None) for function in functions)
    imports = [partial(importlib.import_module, name) for name in modules if name and name != "__main__"]
    return Recipe(main, [*first_steps, *setup, *imports], [_describe(handler) for handler in handlers])


def reject_worker_in_import() -> None:
    if _loading:
        raise GqError('Importing the main module starts a worker. Start it under if __name__ == "__main__".')


def _hooks(handler: Handler[Any, Any]) -> Iterator[object]:
    yield from (layer.function for layer in handler._layers)
    yield from handler._hooks.scopes.of_threads


def _name(function: object) -> str:
    return getattr(function, "__qualname__", type(function).__qualname__)


def _describe(handler: Handler[Any, Any]) -> _Description:
    return _Description(handler._client.queue, handler.type, _name(handler._function), [*map(_name, _hooks(handler))])


def _find(wanted: _Description) -> Handler[Any, Any]:
    problem = f"The handler for {wanted.type!r} does not exist there."
    for app in APPS:
        if handler := app._handlers.get(wanted.type):
            found = _describe(handler)
            if found == wanted:
                return handler
            if found._replace(hooks=wanted.hooks) == wanted:
                problem = f"The middleware of {wanted.type!r} is {found.hooks} there, instead of {wanted.hooks}."
    raise GqError(f"{problem} Register handlers and middleware while their module is imported.")

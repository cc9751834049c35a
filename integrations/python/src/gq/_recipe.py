"""How a child process finds the handlers of its worker. It imports them, because a fork of threads is unsafe."""

from __future__ import annotations

import importlib
import multiprocessing.spawn
import os
import pickle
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


class _Wanted(NamedTuple):
    """A factory can build several apps that look alike, so only their order distinguishes them."""

    description: _Description
    position: int
    alike: int


@dataclass(frozen=True)
class Recipe:
    main: dict[str, Any]
    """The worker's main module, in the form of multiprocessing."""
    steps: Sequence[bytes]
    """Pickled, because loading one imports its module, which must not happen before the main module's first lines."""
    handlers: Sequence[_Wanted]

    def load(self) -> list[Handler[Any, Any]]:
        """Called in the child. Returns the handlers in the order in which they were described."""
        global _loading
        _loading = True
        multiprocessing.spawn.prepare(self.main)
        for step in self.steps:
            pickle.loads(step)()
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
    return Recipe(main, [*map(pickle.dumps, [*first_steps, *setup, *imports])], [*map(_want, handlers)])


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


def _of_type(type: str) -> list[Handler[Any, Any]]:
    return [app._handlers[type] for app in [*APPS] if type in app._handlers]


def _alike(description: _Description) -> list[Handler[Any, Any]]:
    return [handler for handler in _of_type(description.type) if _describe(handler) == description]


def _want(handler: Handler[Any, Any]) -> _Wanted:
    description = _describe(handler)
    alike = _alike(description)
    return _Wanted(description, alike.index(handler), len(alike))


def _find(wanted: _Wanted) -> Handler[Any, Any]:
    description = wanted.description
    if len(alike := _alike(description)) == wanted.alike:
        return alike[wanted.position]
    problem = f"The handler for {description.type!r} does not exist there."
    for found in map(_describe, _of_type(description.type)):
        if found._replace(hooks=description.hooks) == description:
            problem = f"The middleware of {description.type!r} is {found.hooks} there, instead of {description.hooks}."
    if alike:
        problem = f"{len(alike)} apps have the handler for {description.type!r} there, instead of {wanted.alike}."
    raise GqError(f"{problem} Register handlers and middleware while their module is imported.")

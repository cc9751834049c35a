"""Prints what a program may rely on in the package gq, one fact per line, for tools/lint-released.sh."""

from __future__ import annotations

import importlib
import inspect
import pkgutil
import re
import subprocess
import sys
import typing
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import gq

PROTOCOLS = re.compile(r"__(init|call|await|a?enter|a?exit|a?iter)__")


def exports() -> Iterator[tuple[str, Any]]:
    yield from ((name, getattr(gq, name)) for name in gq.__all__)
    for found in pkgutil.iter_modules(gq.__path__):
        if not found.name.startswith("_"):
            module = importlib.import_module(f"gq.{found.name}")
            yield from ((f"{found.name}.{name}", getattr(module, name)) for name in module.__all__)


def facts() -> Iterator[str]:
    for name, value in exports():
        yield name
        if inspect.isclass(value):
            yield from of_class(name, value)
        elif typing.get_origin(value) is typing.Literal:
            yield from (f"{name} may be {constant}" for constant in typing.get_args(value))
        elif inspect.isfunction(value):
            yield from of_function(name, value)
    usage = subprocess.check_output([sys.executable, "-m", "gq", "worker", "--help"], text=True)
    for line in re.findall(r"(?m)^  (-.*?)(?:  |$)", usage):
        yield from (f"gq-py worker {option}" for option in re.findall(r"(?<!\S)--?[\w-]+", line))
    for file in Path(gq.__file__).parent.glob("*.py"):
        yield from (f"environment {name}" for name in re.findall(r'"(GQ_[A-Z_]+)"', file.read_text()))


def of_class(name: str, cls: type[Any]) -> Iterator[str]:
    for base in cls.__mro__[1:-1]:
        if not base.__name__.startswith("_"):
            yield f"{name} extends {base.__name__}"
    for owner in cls.__mro__:
        if not owner.__module__.startswith("gq."):
            continue
        assigned = re.findall(r"self\.(\w+)(?::[^=\n]+)? = ", inspect.getsource(owner))
        for member in {*vars(owner), *inspect.get_annotations(owner), *assigned}:
            value = getattr(cls, member, None)
            if callable(value) and (not member.startswith("_") or PROTOCOLS.fullmatch(member)):
                yield from of_function(f"{name}.{member}", value)
            elif not member.startswith("_"):
                yield f"{name}.{member}"


def of_function(name: str, function: Callable[..., object]) -> Iterator[str]:
    """A parameter has a line for each way of passing it, so that an incompatible change removes one."""
    yield f"{name}() {'async' if inspect.iscoroutinefunction(function) else 'sync'}"
    parameters = [one for one in inspect.signature(function).parameters.values() if one.name != "self"]
    for position, parameter in enumerate(parameters):
        if parameter.kind is parameter.VAR_POSITIONAL:
            yield f"{name}(*args)"
        elif parameter.kind is parameter.VAR_KEYWORD:
            options = re.fullmatch(r"Unpack\[(\w+)]", str(parameter.annotation))
            keys = inspect.get_annotations(getattr(gq, options[1])) if options else ["**kwargs"]
            yield from (f"{name}({key}=){mark}" for key in keys for mark in ("", " optional"))
        else:
            if parameter.kind is not parameter.POSITIONAL_ONLY:
                yield f"{name}({parameter.name}=)"
            if parameter.kind is not parameter.KEYWORD_ONLY:
                yield f"{name}({parameter.name}) at {position}"
            if parameter.default is not parameter.empty:
                yield f"{name}({parameter.name}=) optional"


if __name__ == "__main__":
    print("\n".join(facts()))

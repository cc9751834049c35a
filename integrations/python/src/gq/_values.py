"""Encodes and decodes payloads and results, in the format that all gq libraries share."""

from __future__ import annotations

import base64
import contextlib
import datetime
import decimal
import json
import uuid
from collections.abc import Callable
from typing import Any, NoReturn, TypeAlias

from ._codec import Json

Encoder: TypeAlias = Callable[[Any], object]

FORMAT_HEADER = "gq-job-format"
_CONTAINERS = (dict, list, tuple)


class Values:
    """Thread-safe. Its methods raise TypeError or ValueError for a value that JSON would change."""

    def __init__(self, encoder: Encoder | None) -> None:
        if encoder is not None and (not callable(encoder) or isinstance(encoder, type)):
            raise TypeError(f"encoder: {encoder!r} (expected: a function that converts one value)")
        self._encoder = encoder
        self._json = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=self._convert)

    def encode(self, value: object) -> bytes:
        text = self._json.encode(value)  # First, because it detects cycles.
        _check_keys(value)
        # A lone surrogate has no UTF-8 form, and its backslash escape is also its JSON escape.
        return text.encode(errors="backslashreplace")

    def payload_fields(self, payload: object) -> Json:
        if payload is None:
            return {}
        if isinstance(payload, (bytes, bytearray, memoryview)):
            return {"payload_base64": base64.b64encode(payload).decode()}
        return {"payload": self.encode(payload).decode()}

    def _convert(self, value: object) -> object:
        converted = None
        if self._encoder:
            with contextlib.suppress(TypeError):
                converted = self._encoder(value)
        if converted is not None and converted is not value:
            _check_keys(converted)
            return converted
        if isinstance(value, datetime.date | datetime.time):
            return value.isoformat()
        if isinstance(value, uuid.UUID | decimal.Decimal):
            return str(value)
        raise TypeError(
            f"An object of type {type(value).__name__} is not JSON serializable. Convert it, or set the option encoder."
        )


def _check_keys(value: object) -> None:
    if isinstance(value, dict):
        for key, item in value.items():
            if not isinstance(key, str):
                raise TypeError(f"A dictionary has a key of type {type(key).__name__}, but JSON's keys are strings.")
            if isinstance(item, _CONTAINERS):
                _check_keys(item)
    elif isinstance(value, _CONTAINERS):
        for item in value:
            if isinstance(item, _CONTAINERS):
                _check_keys(item)


def _reject_constant(name: str) -> NoReturn:
    raise json.JSONDecodeError("Not a JSON value", name, 0)


_DECODER = json.JSONDecoder(parse_constant=_reject_constant)


def decode(raw: bytes, format: str | None) -> Any:
    """Without a known format, returns the first of None (for no bytes), JSON, text and bytes that fits."""
    if format == "bytes":
        return raw
    try:
        if format == "text":
            return raw.decode()
        return _DECODER.decode(raw.decode()) if raw else None
    except (ValueError, RecursionError) as error:  # also numbers and nesting beyond the interpreter's limits
        if format in ("text", "json"):
            raise ValueError(f"The payload is marked as {format}, but cannot be decoded: {error}") from None
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return raw

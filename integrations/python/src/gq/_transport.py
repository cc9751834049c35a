"""Sends REST requests, with retries and failover between brokers."""

from __future__ import annotations

import asyncio
import json
import math
import random
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import quote, urlencode

import aiohttp
from yarl import URL

from . import __version__
from ._codec import Json, present
from ._errors import BrokerError, NotFoundError, ProxyError, TlsError, UnavailableError
from ._io import io_thread
from ._log import LOG
from ._settings import Settings
from ._tokens import NoTokenError

API = "/api/v1"
TOKEN_REJECTED = ("LOGIN_EXPIRED", "UNAUTHENTICATED")
CONNECT_TIMEOUT = 3.0
LAST_RESPONSE = 1.0
"""How long after a deadline a response may arrive, so that the last attempt does not hide why the others failed."""
_BACKOFF_FIRST = 0.05
_BACKOFF_MAX = 2.0
_HEADERS = {
    "Content-Type": "application/json",
    "User-Agent": f"gq-python/{__version__}",
    "Gq-Job-Format": "json",  # Payloads and results are sent as strings that hold JSON.
}


def path(*segments: str) -> str:
    if not all(segments):
        raise ValueError("A name or id cannot be empty.")
    # Dots are escaped because proxies resolve the segments . and ..
    return "".join("/" + quote(segment, safe="").replace(".", "%2E") for segment in segments)


@dataclass(slots=True)
class Request:
    method: str
    path: str
    body: bytes | None = None
    query: Mapping[str, object] = field(default_factory=dict)
    wait: float = 0
    """How long the broker may hold a long poll, in seconds."""
    repeatable: bool = True
    """Whether it may be sent again after an attempt with an unknown outcome."""
    request_timeout: float | None = None
    retry_timeout: float | None = None
    """The time after which no further round of the brokers starts."""
    deadline: float = math.inf
    """The same as a monotonic time. Shortly after it, the last round is abandoned too."""
    failed: dict[str, AttemptError] = field(default_factory=dict)
    """By URL, the failure of a first attempt that was sent on another connection."""


class Response(NamedTuple):
    status: int
    content_type: str
    retry_after: str
    body: bytes


@dataclass
class AttemptError(Exception):
    """A failure after which another broker, or a later attempt, may succeed."""

    reason: str
    outcome_unknown: bool = False
    retry_after: float = 0
    throttled: bool = False
    tls: bool = False
    no_token: bool = False
    final_status: int = 0


class Transport:
    """Its coroutines must run on the I/O thread."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._current = 0

    @property
    def url(self) -> str:
        """The broker that the next request tries first."""
        return self.settings.urls[self._current]

    def ready_token(self) -> str | None:
        tokens = self.settings.token
        return tokens if isinstance(tokens, str) else tokens.ready(io_thread().loop)

    async def send(self, request: Request) -> Json:
        patience = self.settings.retry_timeout if request.retry_timeout is None else request.retry_timeout
        deadline = min(request.deadline, time.monotonic() + request.wait + patience)
        backoff = _BACKOFF_FIRST
        warned = False
        while True:
            failures: dict[str, AttemptError] = {}
            response = await self._try_each_broker(request, failures)
            if response is not None:
                return response
            reasons = "; ".join(f"{url}: {failure.reason}" for url, failure in failures.items())
            if all(failure.tls for failure in failures.values()):
                raise TlsError(f"The TLS handshake failed ({reasons}). Check tls_ca or GQ_TLS_CA, and the URLs.")
            statuses = [failure.final_status for failure in failures.values()]
            if all(statuses) or statuses[-1] == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
                raise _proxy_error(statuses[-1], reasons)
            retry_after = max(failure.retry_after for failure in failures.values())
            pause = max(backoff * random.uniform(0.5, 1), retry_after)
            if time.monotonic() + pause > deadline:
                advice = " Check that gq is running, and url or GQ_HTTP_URL, which needs https for TLS."
                explained = retry_after or any(failure.no_token for failure in failures.values())
                error = UnavailableError(f"No broker served the request ({reasons}).{'' if explained else advice}")
                error.retry_after = retry_after
                raise error
            if not warned and max(backoff, pause) >= 1:
                warned = True
                LOG.warning("retrying a request that no broker has served (%s)", reasons)
            await asyncio.sleep(pause)
            backoff = min(_BACKOFF_MAX, 2 * backoff)

    async def _try_each_broker(self, request: Request, failures: dict[str, AttemptError]) -> Json | None:
        urls = self.settings.urls
        first = self._current
        for index in [*range(first, len(urls)), *range(first)]:
            try:
                return await self._attempt(urls[index], request)
            except AttemptError as failure:
                LOG.debug("request failed url=%s path=%s cause=%s", urls[index], request.path, failure.reason)
                failures[urls[index]] = failure
                if failure.throttled or failure.no_token or failure.final_status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
                    break
                if self._current == index:
                    self._current = (index + 1) % len(urls)
                if failure.outcome_unknown and not request.repeatable:
                    raise UnavailableError(
                        f"The request to {urls[index]} may have taken effect ({failure.reason}). "
                        "Check that before you repeat it."
                    ) from None
                if time.monotonic() >= request.deadline + LAST_RESPONSE:
                    break
        return None

    async def _attempt(self, url: str, request: Request) -> Json:
        if failure := request.failed.pop(url, None):
            raise failure
        tokens = self.settings.token
        if isinstance(tokens, str):
            return await self._exchange(url, request, tokens)
        try:
            token = await tokens.get(self.timeout(request, request.deadline))
            try:
                return await self._exchange(url, request, token)
            except BrokerError as error:
                if error.name not in TOKEN_REJECTED:
                    raise
                tokens.reject(token)
                if (renewed := await tokens.get(self.timeout(request, request.deadline))) == token:
                    raise
            return await self._exchange(url, request, renewed)
        except NoTokenError as error:
            raise AttemptError(f"cannot obtain a token: {error}", no_token=True) from None
        except BrokerError as error:
            if error.name != "LOGIN_EXPIRED":
                raise
            raise AttemptError("the token has expired, and its source has no valid one yet", no_token=True) from None

    def timeout(self, request: Request, deadline: float, wait: float = 0) -> float:
        """Is positive, because zero means no limit to aiohttp."""
        timeout = wait + (request.request_timeout or self.settings.request_timeout)
        return max(0.001, min(timeout, deadline + LAST_RESPONSE - time.monotonic()))

    async def _exchange(self, url: str, request: Request, token: str) -> Json:
        query = urlencode(present(request.query), quote_via=quote)
        timeout = self.timeout(request, request.deadline, request.wait)
        try:
            async with io_thread().session.request(
                request.method,
                URL(f"{url}{API}{request.path}{query and '?'}{query}", encoded=True),
                data=request.body,
                headers=headers(token),
                ssl=self.settings.tls or True,
                allow_redirects=False,
                timeout=aiohttp.ClientTimeout(total=timeout, sock_connect=CONNECT_TIMEOUT, ceil_threshold=math.inf),
            ) as response:
                retry_after = response.headers.get("Retry-After", "")
                return parse(Response(response.status, response.content_type, retry_after, await response.read()))
        except aiohttp.ClientSSLError as error:
            raise AttemptError(str(error), tls=True) from error
        except (aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError) as error:
            raise AttemptError("cannot connect" if _is_refusal(error) else str(error)) from error
        except asyncio.TimeoutError as error:
            raise no_response(timeout) from error
        except (aiohttp.ClientError, OSError) as error:
            raise AttemptError(f"{type(error).__name__}: {error}", outcome_unknown=True) from error


def headers(token: str) -> Mapping[str, str]:
    return _HEADERS | {"Authorization": f"Bearer {token}"} if token else _HEADERS


def no_response(timeout: float) -> AttemptError:
    return AttemptError(f"no response within {round(timeout, 2):g} s", outcome_unknown=True)


def _is_refusal(error: Exception) -> bool:
    return isinstance(error.__cause__, ConnectionRefusedError)


def parse(response: Response) -> Json:
    if response.status == HTTPStatus.NO_CONTENT:
        return {}
    try:
        document = json.loads(response.body)
    except ValueError:
        document = None
    retry_after = float(response.retry_after) if response.retry_after.isdecimal() else 0
    throttled = response.status == HTTPStatus.TOO_MANY_REQUESTS
    if isinstance(document, dict):
        if response.status < HTTPStatus.MULTIPLE_CHOICES:
            return document
        if response.content_type == "application/problem+json" and "retriable" in document:
            # Repeating a request with the same expired token cannot succeed.
            if not is_transient(document) or document["name"] == "LOGIN_EXPIRED":
                raise _rejection(response.status, document)
            reason = f"{document['name']}: {document['detail']}"
            raise AttemptError(reason, document["outcome_unknown"], retry_after, throttled)
    reason = f"status {response.status} without a gq response"
    if 300 <= response.status < 500 and not throttled and response.status != HTTPStatus.REQUEST_TIMEOUT:
        raise AttemptError(reason, final_status=response.status)
    raise AttemptError(reason, not throttled, retry_after, throttled)


def _proxy_error(status: int, reasons: str) -> ProxyError:
    too_large = status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE
    advice = "Raise its limit for request bodies." if too_large else "Check its rules, and url or GQ_HTTP_URL."
    error = ProxyError(f"A proxy or another server rejected the request ({reasons}). {advice}")
    error.status = status
    return error


def is_transient(problem: Json) -> bool:
    # A queue cannot be created with its usual number of replicas while a broker is down.
    return bool(problem["retriable"] or problem["outcome_unknown"] or problem.get("name") == "INVALID_REPLICAS")


def _rejection(status: int, problem: Json) -> BrokerError:
    advice = {
        "UNAUTHENTICATED": "provide a valid token in token, token_file, GQ_TOKEN or GQ_TOKEN_FILE",
        "LOGIN_EXPIRED": "a fixed token is not refreshed, so use token_file, GQ_TOKEN_FILE or a token function",
        "HTTP_ACCESS_DENIED": problem["hint"],
    }
    detail = problem["detail"] + (f" ({advice[problem['name']]})" if problem["name"] in advice else "")
    return (NotFoundError if status == HTTPStatus.NOT_FOUND else BrokerError)(problem["code"], problem["name"], detail)

"""Resolves and validates the connection settings."""

from __future__ import annotations

import ipaddress
import os
import ssl
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TypeAlias, TypedDict

from yarl import URL

from ._codec import Duration, seconds
from ._token_file import READ_INTERVAL, token_file_source
from ._tokens import TokenFunction, TokenRefresher
from ._values import Encoder, Values

Path: TypeAlias = str | os.PathLike[str]

DEFAULT_URLS = "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083"


class ClientOptions(TypedDict, total=False):
    """The keyword arguments of Client, AsyncClient and App."""

    url: str | Sequence[str] | None
    token: str | TokenFunction | None
    token_file: Path | None
    tls_ca: Path | None
    tls_cert: Path | None
    tls_key: Path | None
    create_queue: bool
    request_timeout: Duration
    retry_timeout: Duration
    encoder: Encoder | None


@dataclass(frozen=True)
class Settings:
    urls: Sequence[str]
    token: str | TokenRefresher = field(repr=False)
    tls: ssl.SSLContext | None
    create_queue: bool
    request_timeout: float
    retry_timeout: float
    values: Values


def resolve(
    *,
    url: str | Sequence[str] | None = None,
    token: str | TokenFunction | None = None,
    token_file: Path | None = None,
    tls_ca: Path | None = None,
    tls_cert: Path | None = None,
    tls_key: Path | None = None,
    create_queue: bool = True,
    request_timeout: Duration = 10,
    retry_timeout: Duration = 30,
    encoder: Encoder | None = None,
) -> Settings:
    urls = _parse_urls((os.environ.get("GQ_HTTP_URL") or DEFAULT_URLS) if url is None else url)
    login = _login(token, token_file)
    if login and not all(map(is_confidential, urls)):
        raise ValueError("A token is sent only over TLS or loopback. Use https in url or GQ_HTTP_URL.")
    encrypted = any(each.scheme == "https" for each in urls)
    if not encrypted and (tls_ca or tls_cert or tls_key):
        raise ValueError("The settings tls_ca, tls_cert and tls_key need https in url or GQ_HTTP_URL.")
    if not seconds("request_timeout", request_timeout):
        raise ValueError(f"request_timeout: {request_timeout} (expected: > 0)")
    return Settings(
        urls=[str(each).rstrip("/") for each in urls],
        token=login,
        tls=_tls_context(tls_ca or os.environ.get("GQ_TLS_CA"), tls_cert, tls_key) if encrypted else None,
        create_queue=create_queue,
        request_timeout=seconds("request_timeout", request_timeout),
        retry_timeout=seconds("retry_timeout", retry_timeout),
        values=Values(encoder),
    )


def _login(token: str | TokenFunction | None, token_file: Path | None) -> str | TokenRefresher:
    if token is not None and token_file is not None:
        raise ValueError("Set either token or token_file.")
    if token is None and token_file is None:
        token = os.environ.get("GQ_TOKEN")
        token_file = None if token else os.environ.get("GQ_TOKEN_FILE") or None
    if token_file is not None:
        return TokenRefresher(token_file_source(token_file), READ_INTERVAL)
    if callable(token):
        return TokenRefresher(token)
    token = (token or "").strip()
    if not (token.isascii() and token.isprintable()):
        raise ValueError("The token contains characters that no token has. Check token or GQ_TOKEN.")
    return token


def _parse_urls(given: str | Sequence[str]) -> list[URL]:
    invalid = "url or GQ_HTTP_URL: {!r} (expected: addresses such as http://127.0.0.1:8081, separated by commas)"
    try:
        urls = [URL(text.strip()) for text in (given.split(",") if isinstance(given, str) else given) if text.strip()]
    except ValueError:
        raise ValueError(invalid.format(given)) from None
    if any(url.user or url.password for url in urls):
        raise ValueError("A broker's URL cannot contain credentials. Set token or GQ_TOKEN instead.")
    if not urls or any(u.scheme not in ("http", "https") or not u.host or u.query or u.fragment for u in urls):
        raise ValueError(invalid.format(given))
    return urls


def is_confidential(url: URL) -> bool:
    try:
        return url.scheme == "https" or ipaddress.ip_address(url.host or "").is_loopback
    except ValueError:
        return url.host == "localhost"


def _tls_context(authority: Path | None, certificate: Path | None, key: Path | None) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=None if authority in (None, "", "system") else authority)
    except OSError as error:
        raise ValueError(f"tls_ca or GQ_TLS_CA: {authority} (expected: a PEM certificate; {error})") from None
    if key and not certificate:
        raise ValueError("The setting tls_key needs tls_cert.")
    if certificate:
        try:
            context.load_cert_chain(certificate, key)
        except OSError as error:
            raise ValueError(f"tls_cert: {certificate} (expected: a PEM file that matches tls_key; {error})") from None
    return context

"""OAuth's client-credentials grant."""

from __future__ import annotations

import asyncio
import base64
import json
import ssl
from http import HTTPStatus
from urllib.parse import quote_plus

import aiohttp
from yarl import URL

from ._codec import Json
from ._errors import TokenError
from ._settings import Path, is_confidential
from ._tokens import NoTokenError

_TIMEOUT = 10.0
_RESPONSE_BYTES_MAX = 1 << 20
_REJECTIONS = (HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
"""Any other status may be an outage of the provider or of a proxy."""


class ClientCredentialsGrant:
    """Obtains access tokens from an identity provider. Pass it to a client as `token`.

    It authenticates with HTTP Basic. `tls_ca` is a PEM file to trust in addition to the system's authorities. Other
    keyword arguments, such as `scope`, `audience` or `resource`, are sent to the provider.
    """

    def __init__(
        self, token_url: str, client_id: str, client_secret: str, *, tls_ca: Path | None = None, **parameters: str
    ) -> None:
        for name, value in {"client_id": client_id, "client_secret": client_secret, **parameters}.items():
            if not isinstance(value, str) or not value:
                raise ValueError(f"The argument {name} must be a string that is not empty.")
        self._url = _checked_url(token_url)
        self._shown_url = self._url.with_query(None)
        self._tls = _tls_context(tls_ca)
        self._form = {**parameters, "grant_type": "client_credentials"}
        self._login = base64.b64encode(f"{quote_plus(client_id)}:{quote_plus(client_secret)}".encode()).decode()
        self._secrets = (self._login, quote_plus(client_secret), client_secret)

    def __repr__(self) -> str:
        return f"ClientCredentialsGrant({str(self._shown_url)!r})"

    async def __call__(self) -> str:
        """Requests a new token, and waits for at most 10 seconds."""
        status, body = await self._send()
        if status == HTTPStatus.OK:
            if not isinstance(token := body.get("access_token"), str):
                raise NoTokenError(f"{self._shown_url} returned no access_token")
            return token
        if status not in _REJECTIONS or "error" not in body:
            raise NoTokenError(f"{self._shown_url} responded with HTTP status {status}")
        reason = f"{body['error']} ({body['error_description']})" if "error_description" in body else body["error"]
        raise TokenError(f"The identity provider rejected the token request: {self._sanitized(str(reason))}")

    async def _send(self) -> tuple[int, Json]:
        headers = {"Authorization": f"Basic {self._login}", "Accept": "application/json"}
        content = bytearray()
        try:
            async with (
                aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=_TIMEOUT)) as session,
                session.post(
                    self._url, data=self._form, headers=headers, ssl=self._tls, allow_redirects=False
                ) as reply,
            ):
                async for chunk in reply.content.iter_any():
                    content += chunk
                    if len(content) > _RESPONSE_BYTES_MAX:
                        raise NoTokenError(f"the response of {self._shown_url} exceeds 1 MB")
        except asyncio.TimeoutError:
            raise NoTokenError(f"{self._shown_url} has not responded within {_TIMEOUT:g} s") from None
        except aiohttp.ClientConnectorError as error:
            raise NoTokenError(f"{self._shown_url} is unreachable: {error.os_error}") from None
        except (aiohttp.ClientError, OSError) as error:
            # Its message can quote the response, which may contain a token.
            raise NoTokenError(f"the request to {self._shown_url} failed with {type(error).__name__}") from None
        try:
            body = json.loads(content)
        except ValueError:
            body = None
        return reply.status, body if isinstance(body, dict) else {}

    def _sanitized(self, text: str) -> str:
        """Some providers quote the request in their errors."""
        for secret in self._secrets:
            text = text.replace(secret, "...")
        return "".join(character if character.isprintable() else " " for character in text[:500])


def _checked_url(text: str) -> URL:
    """An error does not repeat the text, which may be the secret, given in the wrong position."""
    try:
        url = URL(text)
    except (TypeError, ValueError):
        url = URL()
    if url.scheme not in ("http", "https") or not url.host or url.user or url.password or not is_confidential(url):
        raise ValueError("The token_url must use https, or http on loopback, and cannot contain a user or password.")
    return url


def _tls_context(authority: Path | None) -> ssl.SSLContext:
    context = ssl.create_default_context()
    if authority:
        try:
            context.load_verify_locations(authority)
        except OSError as error:
            raise ValueError(f"tls_ca: {authority} (expected: a PEM certificate; {error})") from None
    return context

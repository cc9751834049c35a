"""An identity provider that a test can stop, stall and count. tests/oidc/check.sh uses a real one."""

from __future__ import annotations

import base64
import json
import ssl
import subprocess
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote_plus

from harness import PATIENCE, run

ISSUER = "https://provider.invalid"
SECRET = "s3cret: +ü&"


def encode(data: bytes | dict[str, object]) -> str:
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode().rstrip("=")


class Signer:
    """Signs with OpenSSL, because the standard library has no RSA."""

    def __init__(self, folder: Path) -> None:
        self._key = folder / "provider.key"
        run("openssl", "genrsa", "-out", self._key, "2048")
        modulus = run("openssl", "rsa", "-in", self._key, "-noout", "-modulus").strip().removeprefix("Modulus=")
        key = {"kty": "RSA", "kid": "one", "e": "AQAB", "n": encode(bytes.fromhex(modulus))}
        self.public_keys = json.dumps({"keys": [key]})

    def token(self, lifetime: int = 600, audience: str = "gq") -> str:
        now = int(time.time())
        claims = {"iss": ISSUER, "aud": audience, "sub": "shop", "iat": now, "exp": now + lifetime}
        signed = f"{encode({'alg': 'RS256', 'kid': 'one'})}.{encode({**claims, 'jti': uuid.uuid4().hex})}"
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self._key], input=signed.encode())
        return f"{signed}.{encode(signature)}"


class Provider(ThreadingHTTPServer):
    """Serves the client-credentials grant over TLS."""

    def __init__(self, signer: Signer, tls: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), _Grant)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"https://127.0.0.1:{self.server_port}/token"
        self.lifetime = 600
        self.signer = signer
        self.response: tuple[int, str] | None = None
        """Replaces the normal response."""
        self.responsive = threading.Event()
        self.responsive.set()
        self.requests: list[dict[str, str]] = []
        self.issued: list[str] = []
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()


class _Grant(BaseHTTPRequestHandler):
    server: Provider

    def do_POST(self) -> None:
        provider = self.server
        provider.requests.append(dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode())))
        provider.responsive.wait(PATIENCE)
        status, body = provider.response or self._decide()
        self.send_response(status)
        self.send_header("Location", provider.url)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def _decide(self) -> tuple[int, str]:
        login = self.headers["Authorization"]
        _, secret = map(unquote_plus, base64.b64decode(login.removeprefix("Basic ")).decode().split(":"))
        if secret != SECRET:
            return 401, json.dumps({"error": "invalid_client", "error_description": f"{secret} in\n{login} is wrong"})
        self.server.issued.append(token := self.server.signer.token(self.server.lifetime))
        return 200, json.dumps({"access_token": token})

    def log_message(self, format: str, *args: object) -> None:
        pass

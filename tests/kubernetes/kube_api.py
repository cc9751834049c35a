"""The administrator's connection to the API server of control-plane.sh."""

import json
import ssl
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

Object = dict[str, Any]


class Api:
    def __init__(self, work: Path, port: int) -> None:
        self.port = port
        self._token = (work / "control/token").read_text().strip()
        tls = ssl.create_default_context(cafile=work / "control/ca.crt")
        self._opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls)
        )

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        """Returns an empty object if the target does not exist, or has changed in the meantime."""
        request = urllib.request.Request(
            f"https://127.0.0.1:{self.port}{path}",
            data=None if body is None else json.dumps(body).encode(),
            method=method,
            headers={
                "Authorization": f"Bearer {self._token}",
                "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
            },
        )
        try:
            with self._opener.open(request, timeout=60) as response:
                result: Object = json.load(response)
                return result
        except urllib.error.HTTPError as error:
            if error.code in (404, 409) or (error.code == 422 and b"metadata.uid" in error.read()):
                return {}
            raise

    def items(self, path: str) -> list[Object]:
        return list(self.call("GET", path).get("items", []))

"""The administrator's connection to the API server of control-plane.sh."""

import http.client
import json
import ssl
import threading
from pathlib import Path
from typing import Any

Object = dict[str, Any]


class Api:
    def __init__(self, work: Path, port: int) -> None:
        self.port = port
        self._token = (work / "control/token").read_text().strip()
        tls = ssl.create_default_context(cafile=work / "control/ca.crt")
        self._connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=tls)
        self._lock = threading.Lock()

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        """Returns an empty object if the target does not exist, or has been replaced in the meantime."""
        headers = {
            "Authorization": f"Bearer {self._token}",
            "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
        }
        with self._lock:
            self._connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = self._connection.getresponse()
            text = response.read().decode()
        if response.status in (404, 409) or (response.status == 422 and "metadata.uid" in text):
            return {}
        if response.status >= 300:
            raise OSError(f"{method} {path}: {text}")
        return dict(json.loads(text))

    def items(self, path: str) -> list[Object]:
        return list(self.call("GET", path).get("items", []))

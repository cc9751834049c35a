"""The handler for gq's worker and, as a program, one turn."""

from __future__ import annotations

import json
import os
import urllib.request
from typing import Any

import gq
import turn

app = gq.App("bench")


@app.handler("nothing")
def nothing(payload: object) -> bool:
    return True


def _queue(method: str, body: bytes | None = None) -> Any:
    url = os.environ["GQ_HTTP_URL"].split(",")[0] + "/api/v1/queues/bench"
    request = urllib.request.Request(url, body, {"Content-Type": "application/json"}, method=method)
    with _OPENER.open(request) as response:
        return json.load(response)


def _unfinished() -> int:
    depth = _queue("GET")["depth"]
    if depth["dead"] or depth["retrying"]:
        raise RuntimeError(f"Jobs have failed: {depth}")
    return int(depth["ready"] + depth["leased"])


_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))

if __name__ == "__main__":
    turn.run(
        enqueue_one=lambda: nothing.enqueue(turn.PAYLOAD),
        enqueue_bulk=lambda count: app.enqueue_many(nothing.new_job(turn.PAYLOAD) for _ in range(count)),
        set_working=lambda working: _queue("PATCH", json.dumps({"paused": not working}).encode()),
        unfinished=_unfinished,
    )

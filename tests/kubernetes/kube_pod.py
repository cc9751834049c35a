"""The life of one pod: its processes, its probes and its status."""

import http.client
import ssl
import subprocess
import threading
import time
from datetime import datetime, timezone
from pathlib import Path

from kube_api import Api, Object
from kube_container import Container
from kube_network import OFFSET, loopback

SYNC_SECONDS = 10


class Pod(threading.Thread):
    """In a namespace whose name starts with "real", every container runs. With "dry", none does.
    Elsewhere only the guard and the hooks do.

    A simulated pod is ready unless the file unready/NAMESPACE.POD exists.
    Creating the file crash/NAMESPACE.POD kills a real container once.
    """

    def __init__(self, api: Api, work: Path, pod: Object, address: str) -> None:
        super().__init__()
        self.stopping = threading.Event()
        self._api, self._work, self._pod = api, work, pod
        self._container = pod["spec"]["containers"][0]
        self._process: subprocess.Popen[bytes] | None = None
        self._reported: tuple[str, bool, bool] | None = None
        namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
        self._path = f"/api/v1/namespaces/{namespace}/pods/{name}"
        self._unready = work / "unready" / f"{namespace}.{name}"
        self._crash = work / "crash" / f"{namespace}.{name}"
        self._restarts = 0
        tool = self._container["name"] == "guard" or pod["spec"]["restartPolicy"] == "Never"
        self._real = namespace.startswith("real") or (tool and not namespace.startswith("dry"))
        node = api.call("GET", f"/api/v1/nodes/{pod['spec']['nodeName']}")
        pod["status"] = {"podIP": address, "hostIP": node["status"]["addresses"][0]["address"]}

    def run(self) -> None:
        try:
            while not self.stopping.is_set():
                code = self._run_once() if self._real else self._simulate()
                if self._pod["spec"]["restartPolicy"] == "Never":
                    self._report("Failed" if code else "Succeeded", {"terminated": {"exitCode": code}}, False)
                    self.stopping.wait()
                elif not self.stopping.is_set():
                    self._report("Running", {"waiting": {"reason": "CrashLoopBackOff"}}, False)
                    self.stopping.wait(10)
                    self._restarts += 1
        finally:
            self._stop_process()
        self._api.call(
            "DELETE", self._path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self._pod["metadata"]["uid"]}}
        )

    def kill(self) -> None:
        self.stopping.set()
        if self._process:
            self._process.kill()

    def _simulate(self) -> int:
        while self._pod["spec"]["restartPolicy"] != "Never" and not self.stopping.wait(0.1):
            self._report("Running", {"running": {}}, not self._unready.exists(), started=True)
        return 0

    def _run_once(self) -> int:
        self._report("Pending", {"waiting": {"reason": "ContainerCreating"}}, False)
        for spec in self._pod["spec"].get("initContainers", []):
            if code := Container(self._api, self._work, self._pod, spec).start().wait():
                return code
        if "command" in self._container and self._container["image"].endswith(":0.3.0"):
            return 127  # that image has no kubernetes.sh
        container = Container(self._api, self._work, self._pod, self._container)
        self._process = container.start()
        synced = time.monotonic()
        probe = self._container.get("readinessProbe", {"failureThreshold": 1})
        failures = probe["failureThreshold"]
        started = "startupProbe" not in self._container
        while self._process.poll() is None and not self.stopping.is_set():
            started = started or self._probe(self._container["startupProbe"]["httpGet"])
            failures = 0 if "httpGet" not in probe or self._probe(probe["httpGet"]) else failures + 1
            self._report("Running", {"running": {}}, failures < probe["failureThreshold"], started)
            if self._crash.exists():
                self._crash.unlink()
                self._process.kill()
            if time.monotonic() > synced + SYNC_SECONDS:
                synced = time.monotonic()
                container.update_volumes()
                if not container.is_alive():
                    self._stop_process()
            self.stopping.wait(0.5)
        return self._process.returncode or 0

    def _probe(self, request: Object) -> bool:
        port = next(port["containerPort"] for port in self._container["ports"] if port["name"] == request["port"])
        address = f"{loopback(self._pod['status']['podIP'])}:{port + OFFSET}"
        connection = http.client.HTTPConnection(address, timeout=5)
        if request["scheme"] == "HTTPS":
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE  # as in the kubelet
            connection = http.client.HTTPSConnection(address, timeout=5, context=tls)
        try:
            connection.request("GET", request["path"])
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def _stop_process(self) -> None:
        if self._process:
            self._process.terminate()
            try:
                self._process.wait(self._pod["spec"]["terminationGracePeriodSeconds"])
            except subprocess.TimeoutExpired:
                self._process.kill()

    def _report(self, phase: str, state: Object, ready: bool, started: bool = False) -> None:
        if self._reported == (phase + str(state), ready, started):
            return
        self._reported = (phase + str(state), ready, started)
        now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        container = {"name": self._container["name"], "state": state, "ready": ready, "started": started}
        status = self._pod["status"] | {
            "phase": phase,
            "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": now}],
            "containerStatuses": [
                container | {"restartCount": self._restarts, "image": self._container["image"], "imageID": ""}
            ],
        }
        self._api.call(
            "PATCH", f"{self._path}/status", {"metadata": {"uid": self._pod["metadata"]["uid"]}, "status": status}
        )

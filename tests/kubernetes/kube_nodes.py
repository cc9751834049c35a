"""Stands in for the kubelets, the volume provisioner and the network of the cluster of control-plane.sh.

usage: OFFSET=N kube_nodes.py WORK API_PORT LOG_PORT

When a broker is stopped, it adds "NAMESPACE POD OTHERS" to WORK/stops, with the number of other ready brokers.
"""

import http.server
import signal
import ssl
import sys
import threading
import time
from pathlib import Path

from kube_api import Api, Object
from kube_network import Network
from kube_pod import Pod

WORK = Path(sys.argv[1])


class Logs(http.server.BaseHTTPRequestHandler):
    """Serves /containerLogs/NAMESPACE/POD/CONTAINER, from which Helm shows why a hook failed."""

    def do_GET(self) -> None:
        namespace, pod = self.path.split("/")[2:4]
        self.send_response(200)
        self.end_headers()
        self.wfile.write((WORK / "logs" / f"{namespace}.{pod}.log").read_bytes())


def serve_logs(port: int) -> None:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Logs)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(WORK / "control/apiserver.crt", WORK / "control/apiserver.key")
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def provision(api: Api, claim: Object) -> None:
    reference = {field: claim["metadata"][field] for field in ("namespace", "name", "uid")}
    spec = {
        "claimRef": reference,
        "accessModes": claim["spec"]["accessModes"],
        "capacity": claim["spec"]["resources"]["requests"],
        "hostPath": {"path": str(WORK / "volumes" / reference["uid"])},
    }
    api.call("POST", "/api/v1/persistentvolumes", {"metadata": {"name": reference["uid"]}, "spec": spec})


def record_stop(stopped: Object, pods: list[Object]) -> None:
    metadata = stopped["metadata"]
    if "hostname" in stopped["spec"]:
        others = sum(
            pod["metadata"]["namespace"] == metadata["namespace"]
            and "hostname" in pod["spec"]
            and "deletionTimestamp" not in pod["metadata"]
            and any(container["ready"] for container in pod["status"].get("containerStatuses", []))
            for pod in pods
        )
        with (WORK / "stops").open("a") as stops:
            print(metadata["namespace"], metadata["name"], others, file=stops)


def run(api: Api, running: dict[str, Pod]) -> None:
    network = Network(api, WORK)
    while True:
        network.refresh()
        for claim in api.items("/api/v1/persistentvolumeclaims"):
            if claim["status"]["phase"] == "Pending":
                provision(api, claim)
        pods = api.items("/api/v1/pods?fieldSelector=spec.nodeName!=")
        for pod in pods:
            uid = pod["metadata"]["uid"]
            if uid not in running:
                third, fourth = divmod(len(running), 250)
                running[uid] = Pod(api, WORK, pod, f"10.83.{third + 1}.{fourth + 1}")
                running[uid].start()
            if "deletionTimestamp" in pod["metadata"] and not running[uid].stopping.is_set():
                record_stop(pod, pods)
                running[uid].stopping.set()
        for uid in running.keys() - {pod["metadata"]["uid"] for pod in pods}:
            running[uid].stopping.set()
        time.sleep(0.25)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit())
    serve_logs(int(sys.argv[3]))
    running: dict[str, Pod] = {}
    try:
        run(Api(WORK, int(sys.argv[2])), running)
    finally:
        for pod in running.values():
            pod.kill()


if __name__ == "__main__":
    main()

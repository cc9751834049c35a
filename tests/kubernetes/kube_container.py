"""Runs a pod's container as a process of this machine, with its rendered command, environment and volumes."""

import base64
import os
import re
import shlex
import subprocess
import threading
from pathlib import Path

from kube_api import Api, Object
from kube_network import loopback, shift_ports

GQ_ROOT = Path(__file__).resolve().parents[2]
ENTRYPOINT = "/opt/gq/docker/entrypoint.sh"
ADDRESS = re.compile(r"(?m)^(controllers|listeners\.\w+\.(?:bind|advertised)) +(\S+)")
# The effective settings of each pod template.
PRINTED: dict[tuple[str, str, str | None], str] = {}
PRINTING = threading.Lock()


class Container:
    def __init__(self, api: Api, work: Path, pod: Object, spec: Object) -> None:
        self._api, self._work, self._pod, self._spec = api, work, pod, spec
        self._namespace = pod["metadata"]["namespace"]
        self._objects = f"/api/v1/namespaces/{self._namespace}"
        self._root = work / "pods" / pod["metadata"]["uid"]
        self._name = f"{self._namespace}.{pod['metadata']['name']}"
        self._released = spec["image"].endswith(":0.3.0")

    def start(self) -> "subprocess.Popen[bytes]":
        for volume, path in self._mounts():
            self._mount(volume, path)
        env = self._environment()
        command = [
            self._localize(expand(word, env))
            for word in self._spec.get("command", [ENTRYPOINT]) + self._spec.get("args", [])
        ]
        # The scripts source this file in place of kubectl exec.
        (self._work / "pods" / f"{self._name}.env").write_text(
            "".join(f"export {name}={shlex.quote(value)}\n" for name, value in env.items())
        )
        if "subdomain" in self._pod["spec"] and self._spec["name"] == "broker":
            env |= self._broker_overrides(env)
        with (self._work / "logs" / f"{self._name}.log").open("ab") as log:
            return subprocess.Popen(command, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def update_volumes(self) -> None:
        for volume, path in self._mounts():
            if "secret" in volume or "configMap" in volume:
                self._mount(volume, path)

    def is_alive(self) -> bool:
        """Runs the liveness probe if it is a command."""
        command = self._spec.get("livenessProbe", {}).get("exec", {}).get("command")
        return not command or subprocess.run(list(map(self._localize, command)), capture_output=True).returncode == 0

    def _mounts(self) -> list[tuple[Object, Path]]:
        volumes = {volume["name"]: volume for volume in self._pod["spec"]["volumes"]}
        return [(volumes[mount["name"]], self._root / mount["mountPath"][1:]) for mount in self._spec["volumeMounts"]]

    def _localize(self, text: str) -> str:
        text = re.sub(r"/(etc/gq|var/lib/gq|run/gq|backup|tmp/tls)\b", lambda path: f"{self._root}{path[0]}", text)
        return text.replace("/opt/gq/", f"{self._work / 'released' if self._released else GQ_ROOT}/")

    def _environment(self) -> dict[str, str]:
        env: dict[str, str] = {}
        for item in self._spec["env"]:
            if "valueFrom" in item:
                env[item["name"]] = self._field(item["valueFrom"]["fieldRef"]["fieldPath"])
            else:
                env[item["name"]] = self._localize(expand(item["value"], env))
        env["GQ_BOOTSTRAP"] = shift_ports(env.get("GQ_BOOTSTRAP", ""))
        # With a hosts file, the JVM never asks this machine's DNS.
        env["GQ_JAVA_OPTS"] = f"{env.get('GQ_JAVA_OPTS', '')} -Djdk.net.hosts.file={self._work}/hosts.inside"
        env |= {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(self._api.port)}
        return env | {name: os.environ[name] for name in ("PATH", "JAVA_HOME") if name in os.environ}

    def _field(self, path: str) -> str:
        if entry := re.fullmatch(r"metadata\.(labels|annotations)\['(.*)'\]", path):
            return str(self._pod["metadata"][entry[1]].get(entry[2], ""))
        section, name = path.split(".")
        return str(self._pod[section][name])

    def _broker_overrides(self, env: dict[str, str]) -> dict[str, str]:
        """Moves the broker's effective addresses from a network of its own to the pod's loopback address."""
        name = self._pod["spec"]["subdomain"]
        node = env["GQ_NODE_ID"] if self._released else "{node_id}"  # 0.3.0 has no placeholders
        host = f"{name}-{node}.{name}.{self._namespace}.svc.cluster.local"
        overrides = {
            "GQ_CONTAINER_HOST": host,
            "GQ_DATA_DIR": self._localize("/var/lib/gq"),
            "GQ_HEAP": "256m",
            "GQ_JIT": "quick",
        }
        template = (host, self._pod["metadata"]["labels"]["controller-revision-hash"], env.get("HOST_IP"))
        with PRINTING:
            if template not in PRINTED:
                command = [self._localize(ENTRYPOINT), "--print-config", "--set", "rack=any"]
                PRINTED[template] = subprocess.run(
                    command, env={**env, **overrides}, capture_output=True, text=True
                ).stdout
        for key, value in ADDRESS.findall(PRINTED[template]):
            address = shift_ports(value).replace("0.0.0.0", loopback(self._pod["status"]["podIP"]))
            overrides["GQ_" + key.upper().replace(".", "_")] = address
        return overrides

    def _mount(self, volume: Object, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        if "persistentVolumeClaim" in volume:
            claim = self._api.call(
                "GET", f"{self._objects}/persistentvolumeclaims/{volume['persistentVolumeClaim']['claimName']}"
            )
            target = self._work / "volumes" / claim["metadata"]["uid"]
            target.mkdir(parents=True, exist_ok=True)
            path.unlink(missing_ok=True)
            path.symlink_to(target)
            return
        path.mkdir(exist_ok=True)
        for source in volume.get("projected", {}).get("sources", [volume]):
            for name, content in self._files(source).items():
                (path / ".new").write_text(content)
                (path / ".new").replace(path / name)

    def _files(self, source: Object) -> dict[str, str]:
        if "configMap" in source:
            # A deleted ConfigMap leaves the mounted files as they are.
            data = self._api.call("GET", f"{self._objects}/configmaps/{source['configMap']['name']}").get("data", {})
            return {name: self._localize(text) for name, text in selected(data, source["configMap"]).items()}
        if "secret" in source:
            secret = self._api.call("GET", f"{self._objects}/secrets/{source['secret']['secretName']}")
            data = secret.get("data", {}) if source["secret"].get("optional") else secret["data"]
            return {name: base64.b64decode(text).decode() for name, text in selected(data, source["secret"]).items()}
        if "serviceAccountToken" in source:
            account = self._pod["spec"]["serviceAccountName"]
            token = self._api.call("POST", f"{self._objects}/serviceaccounts/{account}/token", {"spec": {}})
            return {source["serviceAccountToken"]["path"]: token["status"]["token"]}
        fields = source.get("downwardAPI", {}).get("items", [])
        return {item["path"]: self._localize(self._field(item["fieldRef"]["fieldPath"])) for item in fields}


def selected(data: dict[str, str], source: Object) -> dict[str, str]:
    if "items" not in source:
        return data
    return {item["path"]: data[item["key"]] for item in source["items"] if item["key"] in data}


def expand(text: str, env: dict[str, str]) -> str:
    return re.sub(r"\$\((\w+)\)", lambda found: env.get(found[1], found[0]), text)

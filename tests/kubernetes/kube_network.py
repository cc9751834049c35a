"""DNS, load balancers, node ports and a gateway, derived from the cluster's Services, EndpointSlices and TLSRoutes."""

import os
import re
from pathlib import Path

from kube_api import Api, Object
from kube_proxy import Address, Proxy

OFFSET = int(os.environ["OFFSET"])
GATEWAY = "127.83.255.1"


def loopback(pod_address: str) -> str:
    """Pods report addresses in 10.83.0.0/16, because an EndpointSlice cannot hold a loopback address."""
    return "127" + pod_address.removeprefix("10")


def shift_ports(text: str) -> str:
    return re.sub(r":(8443|8[012]01|8081|1?909[24])\b", lambda port: f":{int(port[1]) + OFFSET}", text)


class Network:
    """Writes hosts.inside for pods, and hosts.outside for clients that must not resolve internal names."""

    def __init__(self, api: Api, work: Path) -> None:
        self._api, self._work = api, work
        self._proxy = Proxy()
        self._outside: dict[str, str] = {"localhost": "127.0.0.1"}
        self._inside = self._outside | {"kubernetes.default.svc": "127.0.0.1"}
        self._balancers: dict[str, str] = {}

    def refresh(self) -> None:
        slices = self._api.items("/apis/discovery.k8s.io/v1/endpointslices")
        routes = self._api.items("/apis/gateway.networking.k8s.io/v1/tlsroutes")
        table: dict[tuple[Address, str], list[Address]] = {}
        for service in self._api.items("/api/v1/services"):
            namespace, name, spec = service["metadata"]["namespace"], service["metadata"]["name"], service["spec"]
            if not namespace.startswith("real"):
                continue
            for port in spec["ports"]:
                for endpoint, target in endpoints(slices, service, port["name"]):
                    fronts: list[tuple[Address, str]] = []
                    if spec["clusterIP"] == "None":
                        self._inside[f"{endpoint['hostname']}.{name}.{namespace}.svc.cluster.local"] = target[0]
                    elif spec["type"] == "LoadBalancer":
                        address = self._balancers.setdefault(name, f"127.83.254.{len(self._balancers) + 1}")
                        self._outside[
                            service["metadata"]["annotations"]["external-dns.alpha.kubernetes.io/hostname"]
                        ] = address
                        fronts.append(((address, port["port"] + OFFSET), ""))
                    elif spec["type"] == "NodePort":  # only on the pod's node, as with externalTrafficPolicy: Local
                        fronts.append(((f"127.83.0.{endpoint['nodeName'].removeprefix('node')}", port["nodePort"]), ""))
                    for host in routed_hosts(routes, service, port["port"]):
                        self._outside[host] = GATEWAY
                        fronts.append(((GATEWAY, 8443 + OFFSET), host))
                    for front in fronts:
                        table.setdefault(front, []).append(target)
        self._proxy.route(table)
        self._write("hosts.inside", self._inside)
        self._write("hosts.outside", self._outside)

    def _write(self, name: str, hosts: dict[str, str]) -> None:
        draft = self._work / "hosts.new"
        draft.write_text("".join(f"{address} {host}\n" for host, address in hosts.items()))
        draft.replace(self._work / name)


def endpoints(slices: list[Object], service: Object, port_name: str) -> list[tuple[Object, Address]]:
    return [
        (endpoint, (loopback(endpoint["addresses"][0]), port["port"] + OFFSET))
        for part in slices
        if any(owner["uid"] == service["metadata"]["uid"] for owner in part["metadata"].get("ownerReferences", []))
        for port in part["ports"] or []
        if port["name"] == port_name
        for endpoint in part["endpoints"] or []
        if endpoint["conditions"]["ready"]
    ]


def routed_hosts(routes: list[Object], service: Object, port: int) -> list[str]:
    return [
        host
        for route in routes
        if route["metadata"]["namespace"] == service["metadata"]["namespace"]
        and {"name": service["metadata"]["name"], "port": port} in route["spec"]["rules"][0]["backendRefs"]
        for host in route["spec"]["hostnames"]
    ]

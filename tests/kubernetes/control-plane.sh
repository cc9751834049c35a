# shellcheck shell=bash
# A Kubernetes control plane on loopback, with six nodes in three zones; sourced by tests/kubernetes/check.sh.

# background <name> <command>...: runs it as a job of this shell, with its output in $WORK/logs/<name>.log.
background() { "${@:2}" > "$WORK/logs/$1.log" 2>&1 & }

# The stand-in for the nodes goes first, because it ends the pods' processes.
stop_control_plane() {
  if [ -n "${NODES_PID:-}" ] && kill "$NODES_PID"; then wait "$NODES_PID" || true; fi
  jobs -p | xargs -r kill -KILL || true
  wait
} 2> /dev/null

start_control_plane() {
  local keys=$WORK/control etcd=http://127.0.0.1:$((8600 + OFFSET)) peer=http://127.0.0.1:$((8601 + OFFSET))
  API_PORT=$((8602 + OFFSET)) LOG_PORT=$((8603 + OFFSET))
  "$GQ_ROOT/scripts/make-certificates.sh" "$keys" apiserver,127.0.0.1,kubernetes.default.svc > /dev/null
  openssl genrsa -out "$keys/accounts.key" 2048 2> /dev/null
  openssl rand -hex 16 > "$keys/token"
  echo "$(< "$keys/token"),admin,admin,system:masters" > "$keys/tokens.csv"

  export KUBECONFIG=$keys/kubeconfig KUBECACHEDIR=$keys/cache
  export HELM_CACHE_HOME=$keys/helm HELM_CONFIG_HOME=$keys/helm HELM_DATA_HOME=$keys/helm
  unset "${!HELM_KUBE@}" HELM_NAMESPACE HELM_DRIVER
  {
    kubectl config set-cluster check --server "https://127.0.0.1:$API_PORT" --certificate-authority "$keys/ca.crt"
    kubectl config set-credentials admin --token "$(< "$keys/token")"
    kubectl config set-context check --cluster check --user admin
    kubectl config use-context check
  } > /dev/null

  background etcd etcd --data-dir "$WORK/etcd" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer"
  background apiserver kube-apiserver --etcd-servers "$etcd" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
    --secure-port "$API_PORT" --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16 \
    --tls-cert-file "$keys/apiserver.crt" --tls-private-key-file "$keys/apiserver.key" --token-auth-file "$keys/tokens.csv" \
    --authorization-mode RBAC --service-account-issuer https://kubernetes.default.svc.cluster.local \
    --service-account-key-file "$keys/accounts.key" --service-account-signing-key-file "$keys/accounts.key" \
    --disable-admission-plugins TaintNodesByCondition \
    --kubelet-preferred-address-types ExternalIP --feature-gates PodTopologyLabelsAdmission=true
  await "the API server" kubectl get --raw /readyz
  # The node lifecycle controller would evict the pods of nodes that have no kubelet.
  background controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --controllers '*,-node-lifecycle-controller' --root-ca-file "$keys/ca.crt" --kube-api-qps 200 --kube-api-burst 200 \
    --pvclaimbinder-sync-period 1s
  # The scheduler can miss that a claim was bound, and by default looks at its pod again only after five minutes.
  background scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --pod-max-in-unschedulable-pods-duration 5s
  { nodes; custom_resources; } | kubectl create -f - > /dev/null
  OFFSET=$OFFSET background nodes python3 -B "$GQ_ROOT/tests/kubernetes/kube_nodes.py" "$WORK" "$API_PORT" "$LOG_PORT"
  NODES_PID=$!
}

nodes() {
  local node zones=(- a a b b c c)
  for node in 1 2 3 4 5 6; do
    cat <<Y
---
apiVersion: v1
kind: Node
metadata: {name: node$node, labels: {kubernetes.io/hostname: node$node, topology.kubernetes.io/zone: zone-${zones[node]}}}
status:
  addresses: [{type: InternalIP, address: 127.83.0.$node}, {type: ExternalIP, address: 127.0.0.1}]
  daemonEndpoints: {kubeletEndpoint: {Port: $LOG_PORT}}
  allocatable: {cpu: "64", memory: 256Gi, pods: "110"}
Y
  done
}

# The kinds of cert-manager, the Gateway API and the Prometheus operator, without their schemas and controllers.
custom_resources() {
  local kind plural group
  while read -r kind plural group; do
    cat <<Y
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: $plural.$group, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: $group
  scope: Namespaced
  names: {kind: $kind, plural: $plural}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
Y
  done <<K
Certificate certificates cert-manager.io
TLSRoute tlsroutes gateway.networking.k8s.io
PodMonitor podmonitors monitoring.coreos.com
PrometheusRule prometheusrules monitoring.coreos.com
K
}

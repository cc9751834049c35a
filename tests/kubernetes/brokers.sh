# shellcheck shell=bash
# Real brokers with the chart's environment and settings, and clients that can reach them only through the external addresses.

# install_real <namespace> <name of a values file> <option of helm>...: the certificate has the names that cert-manager would put into it.
# It waits for $BROKERS brokers, or three.
install_real() {
  local options=(-f "$VALUES/$2.yaml" "${@:3}")
  enter "$1" "$(render "${options[@]}" --namespace "$1" --set replicas=5 |
    yq 'select(.kind == "Certificate") | .spec | .dnsNames + (.ipAddresses // []) | join(",")')"
  quietly helm install gq "$CHART" "${options[@]}"
  await "the brokers" settled "${BROKERS:-3}"
  HOSTS=$WORK/hosts.outside
  case $2 in
    gateway) GRPC=grpc.gq.test:$((8443 + OFFSET)) KAFKA=kafka.gq.test:$((8443 + OFFSET)) ;;
    loadBalancer) GRPC=bootstrap.gq.test:$((9094 + OFFSET)) KAFKA=bootstrap.gq.test:$((19094 + OFFSET)) ;;
    nodePort) GRPC=$(echo 127.83.0.{1..6}":$NODE_PORT" | tr ' ' ,) KAFKA=${GRPC//$NODE_PORT/$((NODE_PORT + 100))} ;;
  esac
}

# client <gq or gq-admin> <argument>...: runs it as admin, and lets it resolve only the names in $HOSTS.
client() {
  GQ_JAVA_OPTS=-Djdk.net.hosts.file=$HOSTS GQ_BOOTSTRAP=$GRPC GQ_TLS_CA=$WORK/keys/ca.crt GQ_USER=admin \
    GQ_PASSWORD_FILE=$WORK/keys/admin.password "$GQ_ROOT/bin/$1" "${@:2}"
}

numbers() {
  local next=0
  until [ -e "$WORK/stop" ]; do
    seq "$next" $((next + 19))
    next=$((next + 20))
    sleep 0.1
  done
}

start_load() {
  rm -f "$WORK/stop" "$WORK/kafka-started"
  await "the first login" client gq-admin create-topic grpc --partitions 3 --replicas 3
  quietly client gq-admin create-topic kafka --partitions 3 --replicas 3
  numbers | tee "$WORK/produced" | client gq produce grpc > "$WORK/logs/grpc-load.log" 2>&1 &
  GRPC_LOAD=$!
  "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Djdk.net.hosts.file=$HOSTS" -cp "$(printf '%s:' "$(programs cli)"/lib/{kafka-clients,slf4j-api}-*.jar)" \
    "$GQ_ROOT/tests/kubernetes/KafkaLoad.java" "$KAFKA" "$WORK" > "$WORK/logs/kafka-load.log" 2>&1 &
  KAFKA_LOAD=$!
  await "Kafka's producer" test -e "$WORK/kafka-started"
}

verify_load() {
  touch "$WORK/stop"
  wait "$GRPC_LOAD" || fail "gq produce failed: $(tail "$WORK/logs/grpc-load.log")"
  client gq consume grpc --from-beginning --exit-at-end | sort -n | cmp - "$WORK/produced" || fail "gRPC records were lost or repeated"
  wait "$KAFKA_LOAD" || fail "Kafka's client failed: $(tail "$WORK/logs/kafka-load.log")"
  passed "each record arrived once: $(wc -l < "$WORK/produced") over gRPC, and $(tail -n 1 "$WORK/logs/kafka-load.log") over Kafka's protocol"
}

racks() { in_pod gq-admin describe-cluster -o json | jq -r '[.brokers[].rack] | unique | join(" ")'; }

check_restart() {
  prints "zone-a zone-b zone-c" racks
  quietly change --set settings.cluster_name=restarted
  await "the rolling restart" settled 3
  prints "gq-3:2 gq-2:2 gq-1:2" stops
  passed "$1: a rolling restart under load"
}

# Scrapes a pod's address with the CA and the server name of the PodMonitor.
check_scrape() {
  local name address
  name=$(field podmonitor/gq '.spec.podMetricsEndpoints[0].tlsConfig.serverName') address=$(field pod/gq-2 .status.podIP)
  quietly curl --silent --show-error --fail --noproxy '*' --cacert "$WORK/keys/ca.crt" \
    --connect-to "::127${address#10}:$((8081 + OFFSET))" "https://$name/metrics"
  grep -q '^gq_partitions_led.*node="2"' "$WORK/output" || fail "the metrics of gq-2 lack gq_partitions_led"
  passed "the PodMonitor's TLS settings reach the metrics"
}

holds_replicas() { in_pod gq-admin list-brokers -o json | jq -e --argjson node "$1" '.brokers[] | select(.node == $node) | .replicas > 0'; }

# Follows the manual's steps for scaling.
check_scaling() {
  local three
  three=$(helm status gq -o json | jq .version)
  forget_stops
  quietly change --set replicas=4
  await "four brokers" settled 4
  await "replicas on the new broker" holds_replicas 4
  rejected "gq-admin drain 4 --yes" helm rollback gq "$three"
  quietly helm rollback gq "$(helm history gq -o json | jq '.[] | select(.status == "deployed") | .revision')"
  rejected "gq-admin drain 4 --yes" change --set replicas=3
  rejected "gq-4 is not drained (state: active)" helm rollback gq "$three" --no-hooks
  rejected "gq-4 is not drained (state: active)" kubectl scale statefulset gq --replicas=3
  prints "" stops
  quietly in_pod gq-admin drain 4 --yes
  quietly change --set replicas=3
  await "three brokers" settled 3
  quietly in_pod gq-admin remove-broker 4 --yes
  quietly kubectl delete persistentvolumeclaim data-gq-4
  prints "gq-4:3" stops
  passed "a rollback cannot undo a scale-up, and a drained broker can leave"
}

has_restore_points() {
  local backup
  backup=$WORK/volumes/$(field persistentvolumeclaim/backups .metadata.uid)/gq
  prints "$1" jq length <("$GQ_ROOT/bin/gq-admin" list-backups --from "$backup" -o json) && "$GQ_ROOT/bin/gq-admin" verify-backup --from "$backup"
}

# The interval is so long that only a restart writes a second restore point.
check_restore_points() {
  quietly kubectl create -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}'
  quietly change --set backup.enabled=true,backup.claim=backups,backup.to=/backup/gq,backup.interval=1h
  await "a restore point" has_restore_points 1
  passed "the backup writes a restore point"
}

shows_new_certificate() {
  local address
  address=$(field "pod/$1" .status.podIP)
  openssl s_client -connect "127${address#10}:$((8081 + OFFSET))" < /dev/null | openssl x509 | cmp - "$WORK/keys/gq-broker.crt"
}

check_renewal() {
  local pod
  forget_stops
  new_tls_secret | quietly kubectl replace -f -
  for pod in gq-{1..3}; do await "the new certificate on $pod" shows_new_certificate "$pod"; done
  await "the backup to restart" has_restore_points 2
  prints "" stops
  passed "a new certificate restarts the backup, and no broker"
}

# Follows the manual's steps for replacing the CA. The secret's own ca.crt changes together with the certificate, as with cert-manager.
check_new_authority() {
  local pod
  "$GQ_ROOT/scripts/make-certificates.sh" "$WORK/next-keys" unused > /dev/null
  quietly kubectl create configmap gq-trust --from-file=bundle.pem=<(cat "$WORK"/{keys,next-keys}/ca.crt)
  quietly change --set security.trustBundle.configMap=gq-trust,security.trustBundle.key=bundle.pem,backup.enabled=false
  await "the restart with the bundle" settled 3
  mv "$WORK"/next-keys/ca.{crt,key} "$WORK/keys"
  new_tls_secret | quietly kubectl replace -f -
  for pod in gq-{1..3}; do await "the new certificate on $pod" shows_new_certificate "$pod"; done
  restart_container gq-2
  quietly in_pod gq-admin create-topic rotated --replicas 3
  passed "with a trust bundle, the brokers move to another CA"
}

voters() { in_pod gq-admin list-brokers -o json | jq '[.brokers[] | select(.voter)] | length'; }

check_growth() {
  enter real-single
  quietly helm install gq "$CHART" -f "$VALUES/quick.yaml" -f "$VALUES/insecure.yaml" --set replicas=1
  await "one broker" settled 1
  quietly in_pod gq-admin create-topic kept
  quietly in_pod gq produce kept <<< record
  quietly change --set replicas=3
  await "three brokers" settled 3
  await "three voters" prints 3 voters
  quietly in_pod gq-admin rebalance --min-replicas 3 --yes
  prints 3 jq '.partitions | map(.replicas | length) | min' <(in_pod gq-admin describe-topic kept -o json)
  prints record in_pod gq consume kept --from-beginning --exit-at-end
  quietly helm uninstall gq
  passed "a single broker grows to three"
}

# Scales as the manual of 0.3.0 did, which relies on the guard's labels alone.
check_overlay() {
  enter real-overlay
  quietly kubectl apply -k "$GQ_ROOT/deploy/kubernetes-secure"
  quietly kubectl scale statefulset gq --replicas=4
  await "four brokers" settled 4
  await "the guard's label" prints active field pod/gq-4 '.metadata.labels.gq/state'
  rejected "gq-4 is not drained (state: active)" kubectl apply -k "$GQ_ROOT/deploy/kubernetes-secure"
  quietly in_pod gq-admin drain 4 --yes
  await "the scale-down" kubectl scale statefulset gq --replicas=3
  await "three brokers" settled 3
  quietly in_pod gq-admin remove-broker 4 --yes
  quietly in_pod gq-admin doctor
  quietly kubectl delete -k "$GQ_ROOT/deploy/kubernetes-secure"
  passed "the secure manifests run, and scale down after a drain"
}

versions() { client gq-admin describe-cluster -o json | jq -r '[.brokers[].version | split("-")[0]] | unique | join(" ")'; }

# switch_image <version>
switch_image() {
  forget_stops
  TAG=$1 yq -i '.images[0].newTag = strenv(TAG)' "$WORK/new/kubernetes/kustomization.yaml"
  quietly kubectl apply -k "$WORK/new/kubernetes-secure"
  await "three brokers of $1" settled 3
  prints "gq-3:2 gq-2:2 gq-1:2" stops
  prints "$1" versions
}

check_upgrade() {
  local released
  released=$(build_of "$FAULTY_RELEASE" "$GQ_ROOT/target/released")
  ln -sfn "$released" "$WORK/released"
  prepare_manifests
  enter real-upgrade
  quietly kubectl apply -k "$WORK/old/kubernetes-secure"
  await "three brokers" settled 3
  HOSTS=$WORK/hosts.inside
  GRPC=$(echo gq-{1..3}".gq.$NAMESPACE.svc.cluster.local:$((9092 + OFFSET))" | tr ' ' ,)
  KAFKA=${GRPC//:$((9092 + OFFSET))/:$((19092 + OFFSET))}
  start_load
  switch_image "$(yq .appVersion "$CHART/Chart.yaml")"
  passed "real brokers of 0.3.0 upgrade with today's manifests"
  switch_image 0.3.0
  passed "they roll back to the 0.3.0 image"
  verify_load
  quietly kubectl delete -k "$WORK/new/kubernetes-secure"
}

# as_account <audience> <argument of gq>...: logs in with a token of the service account "checkout".
as_account() {
  kubectl create token checkout --audience "$1" > "$WORK/account.jwt"
  GQ_JAVA_OPTS=-Djdk.net.hosts.file=$WORK/hosts.inside GQ_BOOTSTRAP=gq-1.gq.$NAMESPACE.svc.cluster.local:$((9092 + OFFSET)) \
    GQ_TLS_CA=$WORK/keys/ca.crt GQ_TOKEN_FILE=$WORK/account.jwt "$GQ_ROOT/bin/gq" "${@:2}"
}

# Follows docs/security/oidc.md, except that the API server's port is not 443.
check_serviceAccount() {
  local api=https://kubernetes.default.svc:$API_PORT issuer
  enter real-account
  quietly helm install gq "$CHART" -f "$VALUES/quick.yaml" -f "$VALUES/serviceAccount.yaml" --set "replicas=1,settings.security.oidc.bearer_url=$api"
  quietly kubectl create serviceaccount checkout
  await "one broker" settled 1
  issuer=$(kubectl get --raw /.well-known/openid-configuration | jq -r .issuer)
  quietly in_pod gq-admin set-issuer k8s --url "$issuer" --audience gq --keys-url "$api/openid/v1/jwks"
  quietly in_pod gq-admin create-topic orders
  quietly in_pod gq-admin grant "User:k8s:system:serviceaccount:$NAMESPACE:checkout" --operation write --topic orders
  quietly as_account gq produce orders <<< order
  prints order in_pod gq consume orders --from-beginning --exit-at-end
  rejected UNAUTHORIZED as_account gq consume orders --from-beginning --exit-at-end
  rejected UNAUTHENTICATED as_account "$issuer" produce orders <<< order
  quietly helm uninstall gq
  passed "a service account logs in with a token for gq, but not with its token for the API server"
}

check_single() {
  BROKERS=1 install_real real-record gateway -f "$VALUES/quick.yaml" --set replicas=1
  await "the first login" client gq-admin create-topic orders
  quietly client gq produce orders <<< order
  prints order client gq consume orders --from-beginning --exit-at-end
  await "the guard's label" prints active field pod/gq-1 '.metadata.labels.gq/state'
  quietly helm uninstall gq
  passed "a broker with TLS serves a record through a gateway, and the guard reaches it"
}

check_gateway() {
  install_real real-gateway gateway -f "$VALUES/quick.yaml"
  start_load
  check_restart gateway
  check_scrape
  check_scaling
  verify_load
  quietly helm uninstall gq
}

check_operations() {
  install_real real-operations gateway -f "$VALUES/quick.yaml"
  start_load
  check_invalid_setting
  verify_load
  check_kept_settings
  check_restore_points
  check_renewal
  check_new_authority
  quietly helm uninstall gq
}

check_loadBalancer() {
  install_real real-balancer loadBalancer
  start_load
  check_restart loadBalancer
  check_scaling
  verify_load
  quietly helm uninstall gq
}

# The cluster gains its zones and external listeners while it runs.
check_nodePort() {
  local NODE_PORT=$((30000 + OFFSET / 5)) # Kubernetes' range of node ports is too small for the whole offset
  install_real real-nodeport nodePort -f "$VALUES/quick.yaml" --set external.mode=none,zones.enabled=false \
    --set "external.grpc.nodePortBase=$NODE_PORT,external.kafka.nodePortBase=$((NODE_PORT + 100))"
  quietly change --set external.mode=nodePort,zones.enabled=true
  await "the new listeners" settled 3
  forget_stops
  start_load
  check_restart nodePort
  check_scaling
  verify_load
  quietly helm uninstall gq
}

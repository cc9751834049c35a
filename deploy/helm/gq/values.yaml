# Every value with its default. docs/operate/kubernetes.md explains how to use them.
# As a dependency, the chart also accepts "enabled", for the parent chart's condition.

# Name of the StatefulSet, and prefix of the other objects. If empty, the release's name is used. It cannot change later.
name: ""
# Number of brokers: 1, or at least 3. Drain brokers before you lower it.
replicas: 3
clusterDomain: cluster.local

image:
  repository: gq
  # If empty, the chart's appVersion is used.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets with registry credentials.
  pullSecrets: []

# Broker settings, as in configs/broker.yaml. A change restarts the brokers one at a time.
# Quote text that looks like a number or a boolean, such as "007" or "no".
settings: {}
# Fails a Helm upgrade or rollback whose settings the new image rejects, before anything changes.
settingsHook: true

security:
  # TLS on every listener, and enforced mode. If false, anyone on the network can read, write and delete data.
  enabled: true
  # Secret with tls.crt, tls.key (PKCS#8) and ca.crt. If empty, NAME-tls is used.
  tlsSecret: ""
  # A ConfigMap or a secret with the trusted CAs, in place of that secret's ca.crt. Replacing the CA needs it.
  trustBundle: {configMap: "", secret: "", key: ca.crt}
  # Common name of the brokers' certificate. Any certificate from the same CA with this name has a superuser's rights.
  peerIdentity: gq-broker
  # Secret whose key "password" is the password of the first superuser, admin. If empty, NAME-admin is used.
  adminSecret: ""
  certManager:
    # With a name, cert-manager fills tlsSecret. Without trustBundle, the issuer must supply ca.crt, as CA and Vault issuers do.
    issuerRef: {name: "", kind: Issuer, group: cert-manager.io}
    # Added to the names that the chart derives.
    dnsNames: []
    ipAddresses: []

# Each broker's volume. Neither value can change after the installation.
storage:
  size: 20Gi
  # If empty, the cluster's default class is used.
  className: ""

# Unless GQ_HEAP is set, the heap is half of the memory limit and at most 1 GB.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# required keeps brokers on separate nodes. preferred lets a small test cluster run several on one.
hostSpread: required

zones:
  # Spreads the brokers across zones, and makes each zone a rack.
  enabled: false
  # Brokers stay pending rather than share fewer zones than this.
  minimum: 3
  # Where a broker learns its zone: podLabel (Kubernetes 1.35 and later), node (an init container that may read nodes),
  # or auto, which chooses by the version of Kubernetes.
  source: auto

# Access from outside the cluster. It needs security.enabled.
external:
  # none, loadBalancer, nodePort or gateway.
  mode: none
  # If false, the brokers advertise the addresses below, and you create the Services and routes.
  createServices: true
  # Secret with tls.crt and tls.key for the external listeners. If empty, they use security.tlsSecret.
  tlsSecret: ""
  # Annotations of each broker's Service, in which {node_id} is replaced, and of the bootstrap Service.
  annotations: {}
  bootstrapAnnotations: {}
  grpc:
    enabled: true
    # A broker's DNS name, such as gq-{node_id}.example.com. With nodePort, an empty name means the node's address.
    host: ""
    # DNS name for the first connection. The gateway mode needs it; the other modes only add it to the certificate.
    bootstrapHost: ""
    # Port of the load balancers.
    port: 9094
    # Node port of the bootstrap Service. Broker N has this port plus N.
    nodePortBase: 30100
  kafka:
    enabled: true
    host: ""
    bootstrapHost: ""
    port: 19094
    nodePortBase: 30200
  loadBalancer:
    className: ""
    # Client networks that may connect, such as 192.0.2.0/24. If empty, all may.
    sourceRanges: []
  gateway:
    # A Gateway with a TLS listener in Passthrough mode, such as [{name: edge, namespace: infra}].
    parentRefs: []
    port: 443
    # Older releases of the Gateway API serve TLSRoute as v1alpha2 or v1alpha3.
    apiVersion: gateway.networking.k8s.io/v1

# AMQP 0-9-1 for RabbitMQ's clients, through the Service NAME-amqp. Any broker serves any queue, so they need only its address.
amqp:
  enabled: false
  # LoadBalancer and NodePort need security.enabled.
  type: ClusterIP
  annotations: {}
  # Further host names by which it is addressed, for the certificate.
  hosts: []

# The Service NAME-http, for the console and the REST API.
http:
  type: ClusterIP
  # ClientIP keeps a browser on the broker that holds its console session. Use None if the load balancer rejects it, as on AWS.
  sessionAffinity: ClientIP
  annotations: {}
  # Further host names by which it is addressed, such as that of an Ingress.
  hosts: []

networkPolicy:
  # Admits only brokers to the Raft ports.
  enabled: true
  # NetworkPolicy peers that may use the internal client ports and HTTP. If empty, all may. Include Prometheus.
  clients: []

scaling:
  # The broker settings scaling.rebalance_on_join and scaling.rereplicate_after.
  rebalanceOnJoin: true
  rereplicateAfter: 30m
  # Fails a Helm upgrade or rollback that would stop brokers that are not drained.
  hook: true
  # Rejects such a change from any tool. Installing the policy needs the rights of a cluster administrator.
  admissionPolicy: true

# How long a restarted broker must be ready before the next one stops. Keep it above the setting balance.delay.
minReadySeconds: 30
# Keep it above the setting shutdown.timeout.
terminationGracePeriodSeconds: 45

monitoring:
  # Adds prometheus.io/* annotations to the brokers' pods.
  annotations: false
  # Objects of the Prometheus operator, and the labels by which it selects them.
  podMonitor: false
  rules: false
  labels: {}
  # A ConfigMap with the dashboards, and the labels by which Grafana's sidecar finds it.
  dashboards: false
  dashboardLabels: {grafana_dashboard: "1"}

# Runs gq-admin backup --follow.
backup:
  enabled: false
  # Either s3://BUCKET/PREFIX, or a directory below /backup if claim is set.
  to: ""
  # An existing PersistentVolumeClaim, which is mounted at /backup.
  claim: ""
  interval: 5m
  # If empty, no restore point is deleted.
  keepFor: 7d
  # Further options, such as [--s3-instance-role].
  args: []
  env: []
  envFrom: []
  volumes: []
  volumeMounts: []
  serviceAccountAnnotations: {}
  resources:
    requests: {cpu: 100m, memory: 1Gi}
    limits: {memory: 1Gi}

# Additions to the brokers' pods, such as a secret that a setting refers to.
env: []
envFrom: []
volumes: []
volumeMounts: []
podAnnotations: {}
podLabels: {}
# Annotations of the service account NAME, which the brokers have if these or settings.tiering are set.
serviceAccountAnnotations: {}

# These apply to all pods of the chart.
nodeSelector: {}
tolerations: []
priorityClassName: ""
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise the kubelet visits every file of the volume whenever a pod starts.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Generated from deploy/helm/gq by tools/generate-manifests.sh.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gq
  labels:
    app.kubernetes.io/name: gq
    app.kubernetes.io/part-of: gq
spec:
  serviceName: gq
  replicas: 3
  ordinals: {start: 1} # gq-1 is node 1
  podManagementPolicy: Parallel # no pod becomes ready until a majority is running
  # Kubernetes' own rolling update would stop a broker while another one is down, so the guard restarts them instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null # removes the default from an existing StatefulSet, which would otherwise reject this type
  minReadySeconds: 30
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {matchLabels: {app.kubernetes.io/name: gq}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gq
        gq/cluster: gq
      annotations:
        prometheus.io/port: "8081"
        prometheus.io/scheme: http
        prometheus.io/scrape: "true"
    spec:
      # Service links (GQ_PORT, GQ_SERVICE_HOST) would share the prefix of gq's own settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: gq}}
      containers:
        - name: broker
          image: gq
          imagePullPolicy: IfNotPresent
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
          env:
            - {name: GQ_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - name: GQ_BOOTSTRAP
              value: gq-1.gq.$(NAMESPACE).svc.cluster.local:9092,gq-2.gq.$(NAMESPACE).svc.cluster.local:9092,gq-3.gq.$(NAMESPACE).svc.cluster.local:9092
            # These pods found the cluster, and further pods join through them.
            # Use full names: .gq is a public top-level domain, so a short name could resolve outside the cluster.
            - name: GQ_CONTROLLERS
              value: "1@gq-1.gq.$(NAMESPACE).svc.cluster.local:9092,2@gq-2.gq.$(NAMESPACE).svc.cluster.local:9092,3@gq-3.gq.$(NAMESPACE).svc.cluster.local:9092"
            - {name: GQ_SCALING_REBALANCE_ON_JOIN, value: "true"}
            - {name: GQ_SCALING_REREPLICATE_AFTER, value: 30m}
            - {name: GQ_LISTENERS_KAFKA_API, value: kafka}
            - {name: GQ_LISTENERS_KAFKA_BIND, value: "0.0.0.0:19092"}
            - {name: GQ_INSECURE, value: "true"} # anyone on the cluster's network can read and write
          ports:
            - {name: grpc, containerPort: 9092}
            - {name: kafka, containerPort: 19092}
            - {name: http, containerPort: 8081}
          readinessProbe: {httpGet: {path: /health/ready, port: http, scheme: HTTP}, periodSeconds: 5, timeoutSeconds: 5}
          # Allows five minutes for log recovery after a crash.
          startupProbe: {httpGet: {path: /health/live, port: http, scheme: HTTP}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 60}
          livenessProbe: {httpGet: {path: /health/live, port: http, scheme: HTTP}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/gq}
            - {name: tmp, mountPath: /tmp} # native libraries are unpacked there
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}

# Generated from deploy/helm/gq by tools/generate-manifests.sh.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gq-guard
  labels:
    app.kubernetes.io/name: gq-guard
    app.kubernetes.io/part-of: gq
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gq-guard
  labels:
    app.kubernetes.io/name: gq-guard
    app.kubernetes.io/part-of: gq
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [gq], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list, patch, delete]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gq-guard
  labels:
    app.kubernetes.io/name: gq-guard
    app.kubernetes.io/part-of: gq
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: gq-guard}
subjects: [{kind: ServiceAccount, name: gq-guard}]
---
# Restarts outdated brokers one at a time, and labels the drained ones for the admission policy.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gq-guard
  labels:
    app.kubernetes.io/name: gq-guard
    app.kubernetes.io/part-of: gq
spec:
  replicas: 1
  minReadySeconds: 10 # the previous guard stays if a new image cannot run it
  selector: {matchLabels: {app.kubernetes.io/name: gq-guard}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: gq-guard}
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
      serviceAccountName: gq-guard
      containers:
        - name: guard
          image: gq
          imagePullPolicy: IfNotPresent
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
          command: [/opt/gq/docker/kubernetes.sh]
          args: ["guard","gq"]
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - name: GQ_BOOTSTRAP
              value: gq-1.gq.$(NAMESPACE).svc.cluster.local:9092,gq-2.gq.$(NAMESPACE).svc.cluster.local:9092,gq-3.gq.$(NAMESPACE).svc.cluster.local:9092
            - {name: KUBERNETES_CREDENTIALS, value: /etc/gq/kubernetes}
            - {name: GQ_JAVA_OPTS, value: -Xmx96m}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp} # native libraries are unpacked there
            - {name: kubernetes, mountPath: /etc/gq/kubernetes, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}

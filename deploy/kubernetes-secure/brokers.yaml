# Generated from deploy/helm/gq by tools/generate-manifests.sh.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gq
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gq
        gq/cluster: gq
      annotations:
        prometheus.io/port: "8081"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      containers:
        - name: broker
          env:
            - {name: GQ_INSECURE, $patch: delete}
            - {name: GQ_TLS_CA, value: /etc/gq/tls/ca.crt}
            - {name: GQ_TLS_CERT, value: /etc/gq/tls/tls.crt}
            - {name: GQ_TLS_KEY, value: /etc/gq/tls/tls.key}
            - {name: GQ_CONFIG, value: /etc/gq/config/broker.yaml}
          volumeMounts:
            - {name: tls, mountPath: /etc/gq/tls, readOnly: true}
            - {name: config, mountPath: /etc/gq/config, readOnly: true}
            - {name: admin, mountPath: /etc/gq/admin, readOnly: true}
          readinessProbe: {httpGet: {scheme: HTTPS}}
          startupProbe: {httpGet: {scheme: HTTPS}}
          livenessProbe: {httpGet: {scheme: HTTPS}}
      volumes:
        - {name: tls, secret: {secretName: "gq-tls", defaultMode: 288}}
        - {name: config, configMap: {name: gq-config}}
        - {name: admin, secret: {secretName: "gq-admin", defaultMode: 288, optional: true}}

# Generated from deploy/helm/gq by tools/generate-manifests.sh.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gq-guard
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gq-guard
    spec:
      containers:
        - name: guard
          env:
            - {name: GQ_TLS_CA, value: /etc/gq/tls/ca.crt}
            - {name: GQ_TLS_CERT, value: /etc/gq/tls/tls.crt}
            - {name: GQ_TLS_KEY, value: /etc/gq/tls/tls.key}
          volumeMounts:
            - {name: tls, mountPath: /etc/gq/tls, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: "gq-tls", defaultMode: 288}}

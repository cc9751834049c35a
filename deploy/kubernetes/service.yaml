# Generated from deploy/helm/gq by tools/generate-manifests.sh.
# Gives each broker a DNS name. Names are published before the pods are ready, because a new cluster needs all brokers to find each other.
apiVersion: v1
kind: Service
metadata:
  name: gq
  labels:
    app.kubernetes.io/name: gq
    app.kubernetes.io/part-of: gq
spec:
  selector: {app.kubernetes.io/name: gq}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: grpc, port: 9092}
    - {name: kafka, port: 19092}
    - {name: raft, port: 8001}
    - {name: replicated, port: 8201}
    - {name: controller, port: 8101}
    - {name: http, port: 8081}

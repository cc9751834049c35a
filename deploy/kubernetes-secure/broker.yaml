# Generated from deploy/helm/gq by tools/generate-manifests.sh.
listeners:
  controller:
    protocol: tls
    tls: {ca_file: /etc/gq/tls/ca.crt, cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key}
  grpc:
    protocol: tls
    tls: {ca_file: /etc/gq/tls/ca.crt, cert_file: /etc/gq/tls/tls.crt, client_auth: optional, key_file: /etc/gq/tls/tls.key}
  http:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, client_auth: none, key_file: /etc/gq/tls/tls.key}
  kafka:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, client_auth: none, key_file: /etc/gq/tls/tls.key}
  raft:
    protocol: tls
    tls: {ca_file: /etc/gq/tls/ca.crt, cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key}
  raft_replicated:
    protocol: tls
    tls: {ca_file: /etc/gq/tls/ca.crt, cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key}
peer_identities:
  - gq-broker
security:
  admin_password_file: /etc/gq/admin/password
  mode: enforced

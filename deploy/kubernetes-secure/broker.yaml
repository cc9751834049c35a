# The brokers share one certificate, with the common name gq-broker and a wildcard for their hosts.
peer_identities: [gq-broker]
security:
  mode: enforced
  admin_password_file: /etc/gq/admin/password
listeners:
  grpc:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, ca_file: /etc/gq/tls/ca.crt, client_auth: optional}
  kafka:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, client_auth: none}
  http:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, client_auth: none}
  raft:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, ca_file: /etc/gq/tls/ca.crt}
  raft_replicated:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, ca_file: /etc/gq/tls/ca.crt}
  controller:
    protocol: tls
    tls: {cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key, ca_file: /etc/gq/tls/ca.crt}

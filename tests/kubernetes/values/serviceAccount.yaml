settings:
  security: {oidc: {bearer_file: /etc/gq/api/token, ca_file: /etc/gq/api/ca.crt}}
volumes:
  - name: api
    projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt}}]}
volumeMounts: [{name: api, mountPath: /etc/gq/api, readOnly: true}]

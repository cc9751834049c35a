security:
  certManager:
    issuerRef: {name: gq}
    ipAddresses: [127.83.0.1, 127.83.0.2, 127.83.0.3, 127.83.0.4, 127.83.0.5, 127.83.0.6]
zones: {enabled: true, source: podLabel}
external: {mode: nodePort}

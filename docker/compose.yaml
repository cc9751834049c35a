# Three brokers on this machine. Run this in an unpacked archive, or in a clone after scripts/package.sh (see docs/operate/containers.md):
#
#   docker compose -f docker/compose.yaml up --build --detach --wait
#   docker compose -f docker/compose.yaml --profile metrics up --detach     # adds Prometheus and Grafana
#   docker compose -f docker/compose.yaml down                              # keeps the records; --volumes deletes them
#
# bin/gq and bin/gq-admin connect to them by default. Ports are published on loopback only, because traffic is not encrypted.
name: gq

x-broker: &broker
  image: gq
  pull_policy: never # broker1 builds the image; parallel builds of one tag would conflict
  stop_grace_period: 45s # leadership transfer takes up to 30 s
  restart: unless-stopped
  mem_limit: 2g
  # NICE_LIMIT=25 lets heartbeat threads run at a higher priority. Rootless Docker and Podman cannot raise a limit, and would not start.
  ulimits: {nice: "${NICE_LIMIT:-0}"}

x-settings: &settings
  GQ_CONTROLLERS: 1@broker1:9092,2@broker2:9092,3@broker3:9092
  GQ_HTTP_API: write # the console is at http://127.0.0.1:8081/console/
  GQ_INSECURE: "true" # no TLS inside the Compose network
  GQ_LISTENERS_MACHINE_BIND: 0.0.0.0:19092 # for clients on the host; advertises the published port
  GQ_LISTENERS_KAFKA_API: kafka # for Kafka clients in the Compose network: broker1:29092
  GQ_LISTENERS_KAFKA_BIND: 0.0.0.0:29092
  GQ_LISTENERS_KAFKA_MACHINE_API: kafka # for Kafka clients on the host: 127.0.0.1:19092
  GQ_LISTENERS_KAFKA_MACHINE_BIND: 0.0.0.0:29093

services:
  broker1:
    <<: *broker
    build: {context: .., dockerfile: docker/Dockerfile}
    hostname: broker1
    environment: {<<: *settings, GQ_NODE_ID: 1, GQ_LISTENERS_MACHINE_ADVERTISED: "127.0.0.1:9092", GQ_LISTENERS_KAFKA_MACHINE_ADVERTISED: "127.0.0.1:19092"}
    ports: ["127.0.0.1:9092:19092", "127.0.0.1:19092:29093", "127.0.0.1:8081:8081"]
    volumes: ["broker1:/var/lib/gq"]
  broker2:
    <<: *broker
    hostname: broker2
    environment: {<<: *settings, GQ_NODE_ID: 2, GQ_LISTENERS_MACHINE_ADVERTISED: "127.0.0.1:9093", GQ_LISTENERS_KAFKA_MACHINE_ADVERTISED: "127.0.0.1:19093"}
    ports: ["127.0.0.1:9093:19092", "127.0.0.1:19093:29093", "127.0.0.1:8082:8081"]
    volumes: ["broker2:/var/lib/gq"]
  broker3:
    <<: *broker
    hostname: broker3
    environment: {<<: *settings, GQ_NODE_ID: 3, GQ_LISTENERS_MACHINE_ADVERTISED: "127.0.0.1:9094", GQ_LISTENERS_KAFKA_MACHINE_ADVERTISED: "127.0.0.1:19094"}
    ports: ["127.0.0.1:9094:19092", "127.0.0.1:19094:29093", "127.0.0.1:8083:8081"]
    volumes: ["broker3:/var/lib/gq"]

  prometheus: # http://127.0.0.1:9090
    profiles: [metrics]
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus.yaml:/etc/prometheus/prometheus.yml:ro", "prometheus:/prometheus",
              "../deploy/prometheus/alerts.yaml:/etc/prometheus/alerts.yaml:ro"]
  grafana: # http://127.0.0.1:3000
    profiles: [metrics]
    image: grafana/grafana:12.1.0
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true", GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer, GF_ANALYTICS_REPORTING_ENABLED: "false"}
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./grafana.yaml:/etc/grafana/provisioning/datasources/gq.yaml:ro",
              "./dashboards.yaml:/etc/grafana/provisioning/dashboards/gq.yaml:ro",
              "../deploy/grafana:/var/lib/grafana/dashboards:ro"]

volumes: {broker1: {}, broker2: {}, broker3: {}, prometheus: {}}

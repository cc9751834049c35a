# Broker settings. /usr/share/gq/conf/broker.yaml documents every setting and its default.
#
# This file configures a single-node cluster that listens on loopback only. For three brokers, set a unique node_id, the same list of
# controllers and reachable listeners on each of them before the first start. See /usr/share/gq/docs/operate/deployment.md.
node_id: 1
data_dir: /var/lib/gq
controllers: ["1@127.0.0.1:9092"]

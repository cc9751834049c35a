apiVersion: v2
name: gq
description: A message broker with a partitioned log, work queues, background jobs and delayed delivery
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.30.0-0"

# bin/gq jobs run --config examples/jobs/worker.yaml --exec examples/jobs/send.sh
worker:
  worker_count: 4
  task_timeout: 30s
  max_attempts: 4

#!/bin/sh
# Runs the broker in a container. GQ_CONTAINER_HOST selects the container defaults: data in /var/lib/gq, and listeners that bind every
# address and advertise this name. A settings file, variables and flags all override them.
export GQ_CONTAINER_HOST="${GQ_CONTAINER_HOST:-$(hostname -f 2> /dev/null || hostname)}"
# A volume that already holds a broker's data outranks the file's data_dir, or the broker would start empty beside its records.
if [ -z "${GQ_DATA_DIR:-}" ] && [ -e /var/lib/gq/gq.meta ]; then
  echo "Using the existing data in /var/lib/gq. Set GQ_DATA_DIR to use another directory." >&2
  export GQ_DATA_DIR=/var/lib/gq
fi
exec "$(dirname "$(readlink -f "$0")")/../bin/gq-broker" "$@"

#!/bin/sh
# Runs a job from jobs.json: reads a mail from standard input and stores it in $MAILS (default: /tmp/mails).
#   bin/gq jobs enqueue --file examples/jobs/jobs.json
#   bin/gq jobs run --exec examples/jobs/send.sh
set -eu
mails=${MAILS:-${TMPDIR:-/tmp}/mails}
case $GQ_JOB_ID in */* | .*) echo "id: $GQ_JOB_ID (expected: a file name)"; exit 1 ;; esac
mkdir -p "$mails"
# A job can run twice or be killed at any moment, so the file is named after the job and renamed into place atomically.
cat > "$mails/.$GQ_JOB_ID.$$"
mv "$mails/.$GQ_JOB_ID.$$" "$mails/$GQ_JOB_ID"
echo "delivered to $mails/$GQ_JOB_ID"

# shellcheck shell=bash
# A MinIO server on loopback for tests; to be sourced after tools/lib.sh.

# start_s3 <folder> <port>: starts the server as a job of this shell with the bucket "backups", and exports the variables that gq-admin reads.
start_s3() {
  local minio deadline=$((SECONDS + 60))
  require curl
  minio=$(cached minio "$GQ_ROOT/tools/s3-packages.txt" from_conda)/bin/minio
  port_free "$2" || fail "port $2 is in use by another process"
  unset AWS_SESSION_TOKEN AWS_PROFILE AWS_ENDPOINT_URL_S3
  export AWS_ENDPOINT_URL=http://127.0.0.1:$2 AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=backup-check AWS_SECRET_ACCESS_KEY=backup-check-secret
  export no_proxy=127.0.0.1 NO_PROXY=127.0.0.1
  mkdir -p "$1/data"
  MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_UPDATE=off MINIO_CALLHOME_ENABLE=off MINIO_BROWSER=off \
    "$minio" server --quiet --address "127.0.0.1:$2" --certs-dir "$1/certs" "$1/data" > "$1/minio.log" 2>&1 &
  until s3 PUT backups 2> /dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || fail "the S3 server did not start; see $1/minio.log"
    sleep 0.1
  done
}

# s3 <method> <bucket/key> [curl option ...]: a request that does not go through gq.
s3() {
  curl --silent --show-error --fail --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' --request "$1" "${@:3}" "$AWS_ENDPOINT_URL/$2"
}

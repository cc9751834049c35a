#!/usr/bin/env bash
# usage: container.sh UNPACKED_ARCHIVE EMPTY_DIRECTORY SHORT
# Builds docker/Dockerfile with Buildah and runs three brokers from the image, each with its own network, host name and memory limit.
# scripts/package.sh calls this in private mount, network and process namespaces. SHORT is true or false.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../scripts/lib.sh"
tree=$1 work=$2 short=$3
BASE=localhost/gq-base IMAGE=localhost/gq

# with_log <file> <message>: prints the end of the log and fails.
with_log() { tail -n "$GQ_LINES" "$1" >&2; fail "$2"; }

# build <context> <option>...
build() {
  buildah build --pull-never --network host --format docker --build-arg "BASE=$BASE" --file "$1/docker/Dockerfile" "${@:2}" "$1" > "$work/build.log" 2>&1
}

# image_list <field>: prints a list from the image's configuration, one item per line.
image_list() { buildah inspect --type image --format "{{range .Docker.Config.$1}}{{println .}}{{end}}" "$IMAGE"; }

# inside <node> <command>...: runs the command in that broker's container.
inside() {
  buildah run --network "/run/netns/broker$1" --hostname "broker$1" --cap-drop all \
    --volume "$work/data$1:/var/lib/gq" --volume "$work/broker.yaml:/etc/gq.yaml:ro" \
    --env "GQ_NODE_ID=$1" --env GQ_INSECURE=true "broker$1" -- \
    env GQ_CONTROLLERS=1@broker1:9092,2@broker2:9092,3@broker3:9092 "${@:2}" < /dev/null
}

create() {
  local node=$1
  ip netns add "broker$node"
  ip link add "v$node" type veth peer name eth0 netns "broker$node"
  ip link set "v$node" master bridge up
  ip -n "broker$node" address add "10.9.9.$node/24" dev eth0
  ip -n "broker$node" link set eth0 up
  ip -n "broker$node" link set lo up
  buildah from --quiet --pull-never --memory 1g --name "broker$node" "$IMAGE" > /dev/null
  buildah config --volume /var/lib/gq- "broker$node" # Buildah's anonymous volume would hide the mounted one
  cp -a "$(buildah mount "broker$node")/var/lib/gq" "$work/data$node" # a new volume inherits its owner from the image
}

# expect_settings <pattern>...: checks the settings that broker 1 derives from the mounted file.
expect_settings() {
  local pattern
  inside 1 "${entrypoint[@]}" --config /etc/gq.yaml --print-config > "$work/settings"
  for pattern; do grep -q -E "^$pattern " "$work/settings" || fail "no setting matches '$pattern' in $work/settings"; done
}

mkdir "$work/storage"
for folder in "$work/storage" /run; do mount -t tmpfs gq "$folder"; done
export CONTAINERS_STORAGE_CONF=$work/storage.conf TMPDIR=$work/storage
printf '[storage]\ndriver = "overlay"\ngraphroot = "%s/images"\nrunroot = "/run/containers"\n' "$work/storage" > "$CONTAINERS_STORAGE_CONF"
{ echo "127.0.0.1 localhost $(hostname)"; for node in 1 2 3; do echo "10.9.9.$node broker$node"; done; } > "$work/hosts"
mount --bind "$work/hosts" /etc/hosts # Buildah copies it into each container

"$GQ_ROOT/dist/check/base-image.sh" "$BASE"
say "the base image is assembled ($SECONDS s)"
training=1
if $short; then training=0; fi
build "$GQ_ROOT" --tag "$IMAGE" --build-arg "TRAINING_SECONDS=$training" || with_log "$work/build.log" "the image does not build from the clone"
say "the image builds from the clone ($SECONDS s)"
if ! $short; then
  grep -q -E 'created /opt/gq/lib/gq-broker.aot|has no ahead-of-time cache' "$work/build.log" || with_log "$work/build.log" "the training run failed"
  # Only the first stage reads the context.
  build "$tree" --target package || with_log "$work/build.log" "the image does not build from the archive"
  mkdir "$work/unbuilt"
  cp -R "$GQ_ROOT/docker" "$work/unbuilt"
  if build "$work/unbuilt" || ! grep -q '^No package found' "$work/build.log"; then with_log "$work/build.log" "an unbuilt clone was not rejected"; fi
fi
mapfile -t entrypoint < <(image_list Entrypoint)
mapfile -t -s 1 healthcheck < <(image_list Healthcheck.Test) # the first item is "CMD"

ip link add bridge type bridge
ip address add 10.9.9.9/24 dev bridge
ip link set bridge up
for node in 1 2 3; do create "$node"; done
printf '%s\n' 'data_dir: /srv/gq' 'listeners: {grpc: {advertised: "10.9.9.1:19092"}}' > "$work/broker.yaml"
expect_settings 'data_dir +/srv/gq' 'listeners.grpc.advertised +10.9.9.1:19092' 'listeners.raft.advertised +broker1:8001'

pids=() deadline=$((SECONDS + 90))
for node in 1 2 3; do
  inside "$node" "${entrypoint[@]}" > "$work/broker$node.log" 2>&1 &
  pids[node]=$!
done
for node in 1 2 3; do
  until inside "$node" "${healthcheck[@]}" > /dev/null 2>&1; do
    if [ "$SECONDS" -ge "$deadline" ] || ! kill -0 "${pids[node]}"; then with_log "$work/broker$node.log" "broker $node did not become healthy"; fi
    sleep 1
  done
done
say "three containers are healthy ($SECONDS s)"

buildah from --quiet --pull-never --name client "$IMAGE" > /dev/null
buildah run --network host --cap-drop all --env GQ_BOOTSTRAP=broker1:9092 client -- sh -ec \
  'gq-admin create-topic logs --replicas 3 >&2; echo hello | gq produce logs; gq consume logs --from-beginning --exit-at-end' \
  < /dev/null > "$work/consumed" 2> "$work/client.log" || with_log "$work/client.log" "the image's tools failed"
[ "$(< "$work/consumed")" = hello ] || fail "consume: the output differs from the produced record"
say "the containers serve a record ($SECONDS s)"

# stop <node>: sends SIGTERM to the container's only process.
stop() {
  local broker status=0
  broker=$(ip netns pids "broker$1")
  grep -q '^Uid:[[:space:]]*10001' "/proc/$broker/status" || fail "broker $1 does not run as user 10001"
  grep -q '^CapEff:[[:space:]]*0*$' "/proc/$broker/status" || fail "broker $1 has capabilities"
  grep -q -z -x -e -Xmx512m "/proc/$broker/cmdline" || fail "the heap of broker $1 is not half of its memory limit"
  kill -TERM "$broker"
  wait "${pids[$1]}" || status=$?
  [ "$status" = 143 ] || with_log "$work/broker$1.log" "broker $1 exited with $status after SIGTERM (expected: 143)"
}

if $short; then
  stop 2
else
  "$tree/bin/gq" bench produce --bootstrap broker1:9092,broker2:9092,broker3:9092 --rate 500 --warm-up 2s --time 15s > "$work/load.log" 2>&1 &
  load=$!
  sleep 8
  stop 2
  wait "$load" || with_log "$work/load.log" "the producer failed while broker 2 stopped"
  say "broker 2 stopped under load, and no request failed"
fi
stop 1
stop 3
expect_settings 'data_dir +/var/lib/gq' # the volume now holds data

#!/usr/bin/env bash
# usage: packages.sh SHORT KEEP
# Tests the packages in dist/target, for scripts/package.sh --check. Both arguments are true or false.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
SHORT=$1 KEEP=$2
cd "$GQ_ROOT"
target=$GQ_ROOT/dist/target
step() { say "[$SECONDS s] $*"; }

# The folder that the archives hold.
tree() { echo "$target"/gq-*/gq-*; }

if [ "$(uname -s)" != Linux ]; then
  say "skipping all checks: they need Linux"
  exit 3
fi

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-package.XXXXXX")
export WORK SHORT
# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$?
  if [ "$status" -ne 0 ] && [ "$status" -ne 3 ]; then say "FAILED; the logs and unpacked files are in $WORK"; elif $KEEP; then say "files kept in $WORK"; else rm -rf "$WORK"; fi
  exit "$status"
}
trap cleanup EXIT

# alone <function> <argument>...: runs it in namespaces of its own. No process outlives it, and no port is anybody else's.
alone() {
  local user=()
  if [ "$(id -u)" != 0 ]; then user=(--user --map-root-user --map-auto); fi
  # shellcheck disable=SC2016
  unshare ${user[@]+"${user[@]}"} --mount --net --pid --fork --kill-child --mount-proc \
    bash -euo pipefail -c 'ip link set lo up; "$@"' alone "$@"
}

# Whether this machine lets files be changed for one process only.
overlay() {
  mkdir "$WORK/overlay"
  mount -t tmpfs gq "$WORK/overlay"
  mkdir "$WORK"/overlay/{upper,work,root}
  mount -t overlay gq -o "lowerdir=/,upperdir=$WORK/overlay/upper,workdir=$WORK/overlay/work" "$WORK/overlay/root"
}

# The README's tour in a folder that nobody may write to.
tour() {
  local home="$WORK/my folder/$1"
  mount --bind "$home" "$home"
  mount -o remount,bind,ro "$home"
  cd "$home"
  export HOME="$WORK/home" XDG_CACHE_HOME=''
  bin/gq --version | grep -q '^gq [0-9.]* (commit [0-9a-f]*' || fail "gq --version: $(bin/gq --version) (expected: version and commit)"
  scripts/start-cluster.sh >&2
  bin/gq-admin create-topic logs --partitions 3 --replicas 3 >&2
  seq 10000 | bin/gq produce logs
  bin/gq consume logs --from-beginning --exit-at-end | sort -n > "$WORK/consumed"
  cmp "$WORK/consumed" <(seq 10000) || fail "consume: the output differs from the produced records"
  scripts/stop-cluster.sh >&2
  archived "$HOME/.cache"
  [ -s "$HOME/.local/state/gq/logs/broker1.log" ] || fail "$HOME/.local/state/gq: no log (expected: data and logs of the cluster)"
}

# archived <cache directory>: waits for the class archive that the first command creates in the background.
archived() {
  local until=$((SECONDS + 180))
  until compgen -G "$1/gq/gq-cli-*.aot" > /dev/null || compgen -G "$1/gq/gq-cli-*.jsa" > /dev/null; do
    [ "$SECONDS" -lt "$until" ] || fail "$1/gq: no class archive (expected: one after the first command)"
    sleep 0.5
  done
}

# ready_within <seconds>: whether the broker at the default port is ready by then.
ready_within() {
  local until=$((SECONDS + $1))
  until http_get 8081 /health/ready > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$until" ] || return 1
    sleep 0.2
  done
}

# What there is now and was not before, but for records of what was installed.
traces() {
  (cd "$WORK/deb/upper" && find . -mindepth 1 | while IFS= read -r path; do
    if [ ! -e "/$path" ] && [ ! -L "/$path" ]; then echo "${path#.}"; fi
  done | grep -v -e '^/var/lib/dpkg/' -e '^/var/log/' -e '^/tmp/' -e '^/etc/[a-z]*-$' -e '^/etc/.pwd.lock$') || true
  if grep -q '^gq:' "$WORK/deb/root/etc/passwd"; then echo "user gq"; fi
}

# deb <package> <its source folder>: installs it in an overlay of this machine, starts the broker as its unit does, and removes and purges it.
deb() {
  local root="$WORK/deb/root" start status=0 left page pages
  mkdir "$WORK/deb"
  mount -t tmpfs gq "$WORK/deb"
  mkdir "$WORK/deb/upper" "$WORK/deb/work" "$root"
  mount -t overlay gq -o "lowerdir=/,upperdir=$WORK/deb/upper,workdir=$WORK/deb/work" "$root"
  for folder in proc sys dev; do mount --rbind "/$folder" "$root/$folder"; done
  cp "$1" "$root/tmp/gq.deb"

  chroot "$root" dpkg --install /tmp/gq.deb > "$WORK/dpkg" 2>&1 || { cat "$WORK/dpkg" >&2; fail "dpkg --install failed"; }
  chroot "$root" dpkg --purge gq >> "$WORK/dpkg" 2>&1
  left=$(traces)
  [ -z "$left" ] || fail "dpkg --purge left: $left (expected: nothing)"

  install -d "$root/usr/share/gq" "$root/usr/share/doc/gq"
  ln -s ../doc/gq "$root/usr/share/gq/docs" # the link that an upgrade finds; see preinst
  chroot "$root" dpkg --install /tmp/gq.deb >> "$WORK/dpkg" 2>&1
  [ ! -L "$root/usr/share/gq/docs" ] || fail "/usr/share/gq/docs is a link (expected: the manual, beside the files that it links to)"
  pages=$(grep -rhoE '/usr/share/[a-z/]+\.md' "$2") || fail "$2 refers to no page of the manual"
  for page in $pages; do
    [ -f "$root$page" ] || fail "the package refers to $page, but does not install it"
  done
  start=$(sed -n 's/^ExecStart=//p' "$root/usr/lib/systemd/system/gq.service")
  # shellcheck disable=SC2086  # the words of a command
  chroot --userspec gq:gq "$root" env -i PATH=/usr/bin:/bin $start > "$WORK/gq.log" 2>&1 &
  ready_within 60 || { tail -n 40 "$WORK/gq.log" >&2; fail "$start: not ready within 60 s"; }
  [ "$(ps -o user:20= -p $!)" != root ] || fail "the broker runs as root (expected: gq)"
  export XDG_CACHE_HOME=/tmp/gq-cache
  if $SHORT; then XDG_CACHE_HOME=/nonexistent/cache; fi # prevents a second class archive after the tour's
  chroot "$root" gq-admin create-topic logs --replicas 1 > /dev/null
  echo hello | chroot "$root" gq produce logs
  [ "$(chroot "$root" gq consume logs --from-beginning --exit-at-end)" = hello ] || fail "consume: the output differs from the produced records"
  $SHORT || archived "$root$XDG_CACHE_HOME"
  kill -TERM $!
  wait $! || status=$?
  [ "$status" = 143 ] || { tail -n 40 "$WORK/gq.log" >&2; fail "the broker exited with $status after SIGTERM (expected: 143)"; }

  # shellcheck disable=SC2016  # expanded by the inner shell
  left=$(chroot "$root" env -i HOME=/root /bin/bash -c '. /usr/share/gq/scripts/lib.sh && echo "$GQ_DATA"')
  [ "$left" = /root/.local/state/gq ] || fail "root's local cluster is in $left (expected: /root/.local/state/gq)"
  touch "$root"/usr/share/gq/lib/gq-{broker-17.jsa,broker.aot,cli-25-1.aot} # as start-cluster.sh and train-broker.sh do for root
  chroot "$root" dpkg --remove gq >> "$WORK/dpkg" 2>&1
  [ -e "$root/etc/gq/broker.yaml" ] || fail "dpkg --remove deleted /etc/gq/broker.yaml"
  chroot "$root" dpkg --purge gq >> "$WORK/dpkg" 2>&1
  [ -e "$root/var/lib/gq/gq.meta" ] || fail "dpkg --purge deleted the data in /var/lib/gq"
  left=$(traces | grep -v '^/var/lib/gq')
  [ "$left" = "user gq" ] || fail "dpkg --purge left: $left (expected: /var/lib/gq and its user)"
}
export -f say fail http_get overlay tour archived ready_within traces deb

step "unpacking the archives in a directory with a space in its name"
mkdir "$WORK/my folder" "$WORK/zip"
tar -xzf "$target"/gq-*.tar.gz -C "$WORK/my folder"
unzip -q "$target"/gq-*.zip -d "$WORK/zip"
files() { (cd "$1" && find . -type f -printf '%m %P ' -exec md5sum {} + | sort); }
cmp <(files "$WORK/my folder") <(files "$WORK/zip") || fail "the zip differs from the tar.gz"
step "checking that every bundled library has a license entry"
licensed=$(sed -n 's/^|.*| \(.*\) |$/\1/p' "$(tree)/licenses/README.md" | tr ',;' '\n' | awk '{ print "^" $1 "-" }')
unlisted=$(find "$(tree)/lib" -name '*.jar' ! -name 'gq-*' -printf '%f\n' | grep -v -e "$licensed" || true)
[ -z "$unlisted" ] || fail "dist/src/licenses/README.md does not list: $unlisted"
step "checking that the archive has the SDK and the job libraries"
for library in python node java; do
  "$WORK/my folder/$(basename "$(tree)")"/scripts/library.sh "$library" | tr : '\n' | while IFS= read -r file; do
    [[ -s $file && $file == "$WORK/my folder"/* ]] || fail "library.sh $library: $file (expected: a file of the archive)"
  done
done
step "checking the links of the packaged documentation"
dist/check/links.sh "$WORK/my folder"/gq-*
if command -v dpkg-deb > /dev/null; then
  dpkg-deb --extract "$target"/gq_*.deb "$WORK/deb-files"
  dist/check/links.sh "$WORK/deb-files"
fi
if ! alone true; then
  say "skipping the remaining checks: creating namespaces needs root or subordinate user IDs"
  exit 3
fi
step "running the tour with three brokers"
alone tour "$(basename "$(tree)")" || fail "the tour failed" # gq exits with 3 too, which here means "skipped"
if ! alone overlay; then
  say "skipping the remaining checks: cannot mount an overlay of /"
  exit 3
fi
if command -v dpkg > /dev/null; then
  step "installing, running, removing and purging the Debian package"
  alone deb "$(echo "$target"/gq_*.deb)" "$GQ_ROOT/dist/src/deb" || fail "the Debian package failed its check"
fi
if ! $SHORT; then
  step "building examples/own-project against a temporary Maven repository"
  private_repository "$WORK/repository"
  mvn="mvn -q -B ${GQ_MVN_OPTS:-}"
  scripts/library.sh maven
  cp -R examples/own-project "$WORK/own-project"
  (cd "$WORK/own-project" && $mvn verify) || fail "examples/own-project failed"
  step "building the project shown in docs/start/install.md"
  mkdir -p "$WORK/documented/src/test/java"
  code_block() { awk -v start='```'"$1" '/^```/ { inside = ($0 == start); next } inside' docs/start/install.md; }
  code_block xml > "$WORK/documented/pom.xml"
  code_block java > "$WORK/documented/src/test/java/OrdersTest.java"
  (cd "$WORK/documented" && $mvn test && grep -q '^Tests run: 1,' target/surefire-reports/OrdersTest.txt) || fail "the test in docs/start/install.md failed or did not run"
fi
if [ "$(id -u)" != 0 ] || ! command -v buildah > /dev/null || ! command -v runc > /dev/null; then
  say "skipping the container image: the check needs root, Buildah and runc"
  exit 3
fi
step "building and running the container image"
mkdir "$WORK/container"
alone "$GQ_ROOT/dist/check/container.sh" "$(tree)" "$WORK/container" "$SHORT" || fail "the container image failed its check"
if $SHORT; then
  say "The short form omits the example projects, the Debian package's class archive, the image's training run and other build contexts, and load on the containers."
fi
step "passed"

#!/usr/bin/env bash
# Builds the archives and the Debian package (docs/start/install.md).
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: package.sh [--platform NAME] [--check [--short]] [--keep]

Builds gq-<version>-<platform>.tar.gz and .zip in dist/target and, on Linux with dpkg-deb, gq_<version>_<architecture>.deb.
It builds only if a source file has changed. The job libraries need Python 3.10 and Node.js 20; a package omits one that cannot be built.
With SOURCE_DATE_EPOCH, which scripts/release.sh sets, two builds give the same bytes.

  --platform NAME   Build for linux-x86_64, linux-aarch_64, osx-x86_64 or osx-aarch_64 (default: this machine's).
  --check           Test the archives, the Debian package, the links in their documentation, the container image and the example
                    projects. Needs Linux; the image also needs root, Buildah and runc. The packages run in private namespaces, so
                    nothing is installed on this machine.
  --short           Skip the example projects, the Debian package's class archive, the image's training run and other build contexts,
                    and load on the containers. A broker from the archive, the Debian package and the image still serves a record.
  --keep            Keep the files that the checks unpacked.

Exit codes: 0 success; 1 failure; 2 usage error; 3 some checks cannot run on this machine.
U
}

CHECK=false SHORT=false KEEP=false PLATFORM=$(own_platform)
while [ $# -gt 0 ]; do
  case $1 in
    --platform) PLATFORM=${2:-}; require_platform "$PLATFORM"; shift 2 ;;
    --check) CHECK=true; shift ;;
    --short) SHORT=true; shift ;;
    --keep) KEEP=true; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
if $SHORT && ! $CHECK; then usage_error "--short requires --check"; fi
if $CHECK && [ "$PLATFORM" != "$(own_platform)" ]; then usage_error "--check runs the packages, so they must be for this machine"; fi
umask 022

cd "$GQ_ROOT"
target=$GQ_ROOT/dist/target

changed() {
  [ -n "$(find pom.xml LICENSE ./*.md ./*/pom.xml ./*/src/main bench/load/{pom.xml,src} bin scripts configs deploy docker docs dist/{pom.xml,src} \
    examples integrations tests/kafka/differences.txt \( -name target -o -name __pycache__ -o -path integrations/node/dist \) -prune -o \
    -type f -newer "$target/gq-$(project_version)-$PLATFORM.tar.gz" -print 2>&1 | head -n 1)" ]
}

# The broker is useful without them, so a failure only leaves one out.
build_libraries() {
  rm -f integrations/python/target/*.whl integrations/node/target/*.tgz
  scripts/package-python.sh > /dev/null || true
  scripts/package-node.sh > /dev/null || true
}

build_archives() {
  local profiles=packages platform
  for platform in "${GQ_PLATFORMS[@]}"; do
    # The default, linux-x86_64, has no profile.
    case $platform in linux-x86_64) ;; "$PLATFORM") profiles+=,$platform ;; *) profiles+=",!$platform" ;; esac
  done
  # shellcheck disable=SC2086  # options
  mvn -q -B -DskipTests -Djacoco.skip "-P$profiles" ${SOURCE_DATE_EPOCH:+"-Dgq.timestamp=$SOURCE_DATE_EPOCH"} ${GQ_MVN_OPTS:-} \
    -pl dist -am package || fail "the build failed"
}

# The folder that the archives hold.
tree() { echo "$target"/gq-*/gq-*; }

build_deb() {
  local root=$target/deb source=$GQ_ROOT/dist/src/deb architecture=amd64 version package size
  [ "$PLATFORM" = linux-x86_64 ] || architecture=arm64
  version=$(cut -d ' ' -f 1 "$(tree)/lib/version")
  local built=${SOURCE_DATE_EPOCH:-$(date -r "$(tree)/lib/version" +%s)}
  case $(tree) in *-SNAPSHOT) version=$version~$(date -u -d "@$built" +%Y%m%d%H%M) ;; esac # sorts before the release
  package=$target/gq_${version}_$architecture.deb
  if [ -e "$package" ]; then return; fi
  rm -rf "$root" "$target"/gq_*.deb
  install -d "$root"/{DEBIAN,etc/default,etc/gq,usr/bin,usr/lib/systemd/system,usr/share/doc/gq}
  cp -R "$(tree)" "$root/usr/share/gq"
  install -m 644 "$source/README.Debian" "$root/usr/share/doc/gq"
  cat "$root/usr/share/gq/NOTICE" "$root"/usr/share/gq/licenses/README.md > "$root/usr/share/doc/gq/copyright"
  for name in gq gq-admin gq-broker; do ln -s "../share/gq/bin/$name" "$root/usr/bin/$name"; done
  install -m 644 "$source/broker.yaml" "$root/etc/gq/broker.yaml"
  install -m 644 "$source/default" "$root/etc/default/gq"
  install -m 644 "$source"/{gq,gq-training}.service "$root/usr/lib/systemd/system"
  install -m 755 "$source"/{preinst,postinst,prerm,postrm} "$root/DEBIAN"
  printf '%s\n' /etc/gq/broker.yaml /etc/default/gq > "$root/DEBIAN/conffiles"
  size=$(find "$root" -type f -printf '%s\n' | awk '{ kb += int(($1 + 1023) / 1024) } END { print kb }') # du depends on the file system
  sed -e "s/@version@/$version/" -e "s/@architecture@/$architecture/" -e "s/@size@/$size/" "$source/control" > "$root/DEBIAN/control"
  # jars are packed already
  dpkg-deb --root-owner-group -Zgzip -z1 --build "$root" "$package" > /dev/null
  rm -rf "$root"
}

if changed; then
  say "building for $PLATFORM ..."
  build_libraries
  build_archives
fi
compgen -G 'dist/target/gq-*/gq-*/libraries/*.whl' > /dev/null || say "note: the packages lack the Python library; see scripts/package-python.sh"
compgen -G 'dist/target/gq-*/gq-*/libraries/*.tgz' > /dev/null || say "note: the packages lack the Node.js library; see scripts/package-node.sh"
packages=("$target"/gq-*.tar.gz "$target"/gq-*.zip)
if [[ $PLATFORM == osx-* ]]; then
  : # macOS has only the archives
elif [ "$(uname -s)" = Linux ] && command -v dpkg-deb > /dev/null; then
  build_deb
  packages+=("$target"/gq_*.deb)
else
  say "note: skipping the Debian package, which needs Linux and dpkg-deb"
fi
ls -sh "${packages[@]}"
$CHECK || exit 0
exec dist/check/packages.sh "$SHORT" "$KEEP"

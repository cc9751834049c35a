#!/usr/bin/env bash
# usage: base-image.sh IMAGE
# Creates a small Buildah image from this Debian or Ubuntu machine's own shell tools and Java, so that docker/Dockerfile can be built
# without a registry.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../bin/java-home.sh"
gq_find_java
jdk=$(dirname "$(dirname "$(readlink -f "$JAVA")")")

programs() { dpkg --listfiles bash coreutils dash findutils grep hostname libc-bin mawk passwd sed util-linux | grep -E '^(/usr)?/s?bin/.'; }

# The programs, what RocksDB and the JVM load at run time, and the libraries that all of these link to.
files() {
  local binaries
  binaries=$(programs; dpkg --listfiles "libstdc++6:$(dpkg --print-architecture)" "libc6:$(dpkg --print-architecture)" | grep -E '/lib[^/]*\.so\.[0-9]+$')
  echo "$binaries"
  { xargs ldd "$jdk"/lib/lib{jli,zip}.so <<< "$binaries" 2> /dev/null || true; } | awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }'
}

container=$(buildah from scratch)
root=$(buildah mount "$container")
mkdir -p "$root"/{etc,opt/java,root}
install -d -m 1777 "$root/tmp"
for folder in bin sbin lib lib64; do
  mkdir -p "$root/usr/$folder"
  ln -s "usr/$folder" "$root/$folder"
done
files | grep -v -F "$jdk/" | sed -E 's,^(/usr)?/,/usr/,' | sort -u | xargs cp --dereference --parents --target-directory "$root"
ln -s mawk "$root/usr/bin/awk"
cp -R --parents /usr/lib/locale/C.* /etc/login.defs "$root"
cp /usr/share/base-passwd/passwd.master "$root/etc/passwd"
cp /usr/share/base-passwd/group.master "$root/etc/group"
echo 'hosts: files' > "$root/etc/nsswitch.conf"
(cd "$jdk" && find -L bin conf lib release -type f ! -name src.zip -exec cp --parents --target-directory "$root/opt/java" {} +)
buildah config --env JAVA_HOME=/opt/java --env PATH=/opt/java/bin:/usr/sbin:/usr/bin "$container"
buildah commit --quiet --rm --format docker "$container" "$1" > /dev/null

#!/usr/bin/env bash
# Installs the Debian packages that the checks need, if any is missing.
set -euo pipefail

missing=() apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
for tool in adduser buildah cc:gcc chromium curl ip:iproute2 jq kcat losetup:mount mkfs.ext4:e2fsprogs openssl ps:procps python3 runc shellcheck unzip; do # command[:package]
  command -v "${tool%:*}" > /dev/null || missing+=("${tool#*:}")
done
[ -e /usr/include/dlfcn.h ] || missing+=(libc6-dev) # for the library that injects disk faults
[ ${#missing[@]} -gt 0 ] || ! command -v promtool > /dev/null || exit 0 # downloading promtool needs the package lists too
[ "$(id -u)" = 0 ] || apt=(sudo "${apt[@]}")
"${apt[@]}" update
"${apt[@]}" install --yes --no-install-recommends "${missing[@]}"

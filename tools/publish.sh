#!/usr/bin/env bash
# Uploads the files of scripts/release.sh to one destination (docs/internals/releasing.md).
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: publish.sh DESTINATION TAG [DIR]
       publish.sh --check [TAG]

Uploads the release in DIR (default: target/release). It first checks that TAG is the version with a "v" in front, that the changelog has
a date for it, that the Debian package has a maintainer, and that the checksums match. --check runs all but the last of these, before a build.

  Destination   Uploads                                          Needs
  github        Every file, as a release of the repository       gh, GH_TOKEN
  registry      The image, and the chart below "charts"          Buildah, Helm, REGISTRY, REGISTRY_USER, REGISTRY_PASSWORD
  npm           The Node.js tarball                              npm, NPM_TOKEN
  maven         The signed artifacts, to Maven Central's portal  GnuPG, curl, CENTRAL_TOKEN, GPG_KEY, GPG_PASSPHRASE
  pypi          Nothing: it copies the wheel to target/pypi, for PyPI's own action

CENTRAL_URL replaces the portal's address, and npm's setting "registry" that of npm.
U
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  --check) [ $# -le 2 ] || usage_error "--check takes only a tag" ;;
  github | registry | npm | maven | pypi) if [ $# -lt 2 ] || [ $# -gt 3 ]; then usage_error "specify a destination and a tag"; fi ;;
  *) usage_error "DESTINATION: ${1:-''} (expected: github, registry, npm, maven or pypi)" ;;
esac
destination=$1 version=$(project_version)
tag=${2:-v$version}
[[ $version != *-SNAPSHOT ]] || fail "$version is a development version; run tools/set-version.sh ${version%-SNAPSHOT} and build again"
[ "$tag" = "v$version" ] || fail "TAG: $tag (expected: v$version, the version of pom.xml)"
grep -qE "^## $version \([0-9]{4}-[0-9]{2}-[0-9]{2}\)$" "$GQ_ROOT/CHANGELOG.md" || fail "CHANGELOG.md has no heading '## $version (YYYY-MM-DD)'"
! grep -q '^Maintainer:.*@localhost' "$GQ_ROOT/dist/src/deb/control" || fail "replace the maintainer's address in dist/src/deb/control"
if [ "$destination" = --check ]; then exit 0; fi
cd "${3:-$GQ_ROOT/target/release}"
[ -e "gq-$version.cdx.json" ] || fail "$PWD has no release of gq $version; build it with scripts/release.sh"
sha256sum --check --quiet SHA256SUMS || fail "the files in $PWD have changed since they were built"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

need() { for name; do [ -n "${!name:-}" ] || fail "$name is not set; see docs/internals/releasing.md"; done; }

to_github() {
  need GH_TOKEN
  local repository
  repository=$(cd "$GQ_ROOT" && gh repo view --json url --jq .url)
  awk -v version="$version" '/^## / { inside = ($2 == version); next } inside' "$GQ_ROOT/CHANGELOG.md" |
    sed -E "s|\]\(#|](CHANGELOG.md#|g; s|\]\(([^):]*)\)|]($repository/blob/$tag/\1)|g" > "$work/notes.md"
  gh release create "$tag" --repo "$repository" --verify-tag --title "gq $version" --notes-file "$work/notes.md" ./*
}

to_registry() {
  need REGISTRY REGISTRY_USER REGISTRY_PASSWORD
  local image
  tar -xOzf "gq-$version.tgz" gq/values.yaml | grep -xF "  repository: $REGISTRY/gq" > /dev/null ||
    fail "the chart uses another image; build the release with --image-name $REGISTRY/gq"
  export REGISTRY_AUTH_FILE=$work/auth.json HELM_REGISTRY_CONFIG=$work/auth.json
  buildah login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}" <<< "$REGISTRY_PASSWORD"
  image=$(load_image . "$work")
  buildah push --quiet "$image" "docker://$REGISTRY/gq:$version"
  helm push "gq-$version.tgz" "oci://$REGISTRY/charts"
}

to_npm() {
  need NPM_TOKEN
  local address
  address=$(npm config get registry)
  # shellcheck disable=SC2016  # npm expands it, so the token is not written to a file
  printf '%s:_authToken=${NPM_TOKEN}\n' "${address#*:}" > "$work/npmrc"
  npm publish "./gq-jobs-$version.tgz" --registry "$address" --userconfig "$work/npmrc"
}

# The portal validates the bundle, and then waits for a maintainer to release it.
to_maven() {
  need CENTRAL_TOKEN GPG_KEY GPG_PASSPHRASE
  local file
  unzip -q "gq-$version-maven.zip" -d "$work/bundle"
  cd "$work/bundle"
  ! grep -q '<url></url>' io/gq/*/*/*.pom || fail "the POMs lack the project's address; build the release with --repository"
  export GNUPGHOME=$work/gnupg
  mkdir -m 700 "$GNUPGHOME"
  gpg --batch --quiet --import <<< "$GPG_KEY"
  for file in io/gq/*/*/*.{jar,pom}; do
    gpg --batch --pinentry-mode loopback --passphrase-fd 0 --armor --detach-sign "$file" <<< "$GPG_PASSPHRASE"
  done
  jar --create --no-manifest --file "$work/bundle.zip" io
  curl --fail-with-body --silent --show-error --form "bundle=@$work/bundle.zip" --header @- \
    "${CENTRAL_URL:-https://central.sonatype.com}/api/v1/publisher/upload?name=gq-$version&publishingType=USER_MANAGED" \
    <<< "Authorization: Bearer $(printf %s "$CENTRAL_TOKEN" | base64 -w 0)"
}

to_pypi() { install -D -m 644 -t "$GQ_ROOT/target/pypi" "gq_jobs-$version"-*.whl; }

"to_$destination"

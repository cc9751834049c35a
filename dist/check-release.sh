#!/usr/bin/env bash
# Builds a release twice, compares the two, and uses its files outside the clone.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: dist/check-release.sh [--short]

Runs scripts/release.sh twice on the current commit, with different directories, time zones, locales and umasks, and fails if any file but
the image differs. Then it checks the bill of materials against the archive, installs the chart's templates, the wheel, the Node.js tarball
and the Maven artifacts in temporary folders, and starts the image. Needs root, for the image, and what release.sh needs.

  --short   Build only this machine's platform.
U
}

options=(--repository https://example.org/gq)
case "$*" in
  '') ;;
  --short) options+=(--platform "$(own_platform)") ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
version=$(project_version) number=${version%-SNAPSHOT}
work=$(mktemp -d)
trap 'remove_unless_failed $? "$work"' EXIT
release=$work/first

"$GQ_ROOT/scripts/release.sh" "${options[@]}" --out "$release" --base-image local
mkdir "$work/other"
(umask 077 && TMPDIR=$work/other TZ=Pacific/Auckland LC_ALL=C "$GQ_ROOT/scripts/release.sh" "${options[@]}" --out "$work/second" --no-image)
diff <(grep -v -e -image- "$release/SHA256SUMS") "$work/second/SHA256SUMS" >&2 || fail "two builds of one commit differ"
(cd "$release" && sha256sum --check --quiet SHA256SUMS)
say "two builds gave the same $(wc -l < "$work/second/SHA256SUMS") files"

cd "$work"
tar -xzf "$release/gq-$version-$(own_platform).tar.gz"
home=$work/gq-$version
jq -r '.components[] | "\(.name)-\(.version)"' "$release/gq-$version.cdx.json" > listed
unlisted=$(find "$home/lib" -name '*.jar' -printf '%f\n' | grep -vFf listed || true)
[ -z "$unlisted" ] || fail "the bill of materials lacks: $unlisted"
grep -q '^preact-' listed || fail "the bill of materials lacks the console's libraries"

"$(release_tools)/bin/helm" template gq "$release/gq-$number.tgz" --kube-version 1.30.0 | grep "image: \"gq:$number\"" > /dev/null ||
  fail "the chart does not use the image gq:$number"

"$(python_environment)/bin/python" -m venv --system-site-packages --without-pip python
python/bin/python -m pip install --quiet --no-index "$release"/*.whl
[ "$(python/bin/gq-py --version)" = "$number" ] || fail "the wheel does not have the version $number"

for readme in "$(unzip -p "$release"/*.whl '*/METADATA')" "$(tar -xOzf "$release/gq-jobs-$number.tgz" package/README.md)"; do
  [[ $readme == *'](https://example.org/gq/blob/'* && $readme != *'](.'* ]] || fail "a job library's README has links that a registry cannot follow"
done

mkdir node
(cd node && npm init --yes > /dev/null && npm install --silent "$release/gq-jobs-$number.tgz" && node -e 'new (require("gq-jobs").Queue)().close()')

private_repository "$work/repository"
unzip -q "$release/gq-$version-maven.zip" -d "$work/repository"
cp -R "$GQ_ROOT/examples/own-project" .
(cd own-project && mvn -q -B verify) || fail "examples/own-project does not work with the Maven artifacts"

image=$(load_image "$release" "$work")
container=$(buildah from --quiet --pull-never "$image")
reported=$(buildah run --network none "$container" -- gq-broker --version) || true
buildah rm "$container" > /dev/null
buildah rmi "$image" > /dev/null
[[ $reported == "gq-broker $number (commit "* ]] || fail "the image reports '$reported' (expected: the version $number)"
say "The release passed in $SECONDS s."

#!/usr/bin/env bash
# Builds every file of a release (docs/internals/releasing.md). It publishes nothing.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: release.sh [--out DIR] [--platform NAME]... [--base-image IMAGE | --no-image] [--repository URL] [--image-name NAME]

Builds the current commit in a temporary clone: the archives, the Debian packages, the container image, the Helm chart, the wheel, the
Node.js tarball, the Maven artifacts, a bill of materials and SHA256SUMS. With the same options and the same JDK, Maven and Node.js, two
builds give the same bytes, except for the image.

Needs Linux, Git, a JDK, Maven, Node.js 20, micromamba, dpkg-deb, jq and Buildah.

  --out DIR            Where to write the files; it must be empty or absent (default: target/release).
  --platform NAME      Build only these of linux-x86_64, linux-aarch_64, osx-x86_64 and osx-aarch_64. The image is for this machine's.
  --base-image IMAGE   The image's base (default: that of docker/Dockerfile). With "local", a minimal base is assembled from this
                       Debian or Ubuntu machine's own files, which needs root but no registry, and suits tests only.
  --no-image           Build no image.
  --repository URL     The project's address, which Maven Central requires in each POM. The job libraries' READMEs link to it.
  --image-name NAME    The image's name without a tag, which the chart then uses too (default: gq).

Exit codes: 0 success; 1 failure; 2 usage error.
U
}

out=$GQ_ROOT/target/release platforms=() image=true url='' image_name=gq
base=$(sed -n 's/^ARG BASE=//p' "$GQ_ROOT/docker/Dockerfile")
while [ $# -gt 0 ]; do
  case $1 in --out | --platform | --base-image | --repository | --image-name) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --out) out=$2; shift ;;
    --platform) require_platform "$2"; platforms+=("$2"); shift ;;
    --base-image) base=$2; shift ;;
    --no-image) image=false ;;
    --repository) url=$2; shift ;;
    --image-name) image_name=$2; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
  shift
done
[[ $url =~ ^(https://[A-Za-z0-9._~:/-]+)?$ ]] || usage_error "--repository: $url (expected: an https address)"
[[ $image_name =~ ^[a-z0-9]([a-z0-9._:/-]*/)?[a-z0-9._-]*$ ]] || usage_error "--image-name: $image_name (expected: a lowercase name without a tag)"
[ ${#platforms[@]} -gt 0 ] || platforms=("${GQ_PLATFORMS[@]}")
if $image && [[ " ${platforms[*]} " != *" $(own_platform) "* ]]; then usage_error "the image needs --platform $(own_platform); add it, or --no-image"; fi

for tool in git java jar mvn npm micromamba dpkg-deb jq sha256sum; do require "$tool"; done
if $image; then require buildah; fi
changes=$(git -C "$GQ_ROOT" status --porcelain) || fail "$GQ_ROOT is not a Git clone"
[ -z "$changes" ] || fail "the clone has changes that are not committed, and a release would omit them:"$'\n'"$changes"
"$GQ_ROOT/tools/set-version.sh" --check
version=$(project_version)
out=$(absolute "$out")
[ -z "$(ls -A "$out")" ] || fail "$out is not empty; delete it, or choose another directory with --out"

umask 022
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-release.XXXXXX")
files=$work/files own_base=''
cleanup() {
  [ -z "$own_base" ] || buildah rmi "$own_base" > /dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT
step() { say "[$SECONDS s] $*"; }

prepare_base() {
  if [ "$base" = local ]; then
    base=localhost/gq-release-base-$$
    own_base=$base
    dist/check/base-image.sh "$base"
  else
    # Unlike Docker, Buildah has no default registry.
    buildah inspect --type image "$base" > /dev/null 2>&1 || [[ $base == */* ]] || base=docker.io/library/$base
    buildah pull --quiet --policy missing "$base" > /dev/null || fail "the base image $base could not be pulled; use --base-image or --no-image"
  fi
}

build_image() {
  local name=$image_name file=$files/gq-$version-image-$1.tar
  # Docker reads a name without a registry as one of its default registry, and Buildah as one of localhost.
  [[ $name == */* ]] || name=docker.io/library/$name
  buildah build --quiet --pull-never --network none --format docker --build-arg "BASE=$base" --file docker/Dockerfile \
    --tag "docker-archive:$file:$name:${version%-SNAPSHOT}" \
    --label "org.opencontainers.image.version=$version" --label "org.opencontainers.image.revision=$(git rev-parse HEAD)" \
    --label org.opencontainers.image.licenses=Apache-2.0 ${url:+--label "org.opencontainers.image.source=$url"} . > /dev/null
  gzip -1 --no-name "$file"
}

# Has the layout of a Maven repository, which is also that of a bundle for Maven Central.
build_maven_bundle() {
  local module pom artifact folder file
  for module in bom sdk junit integrations/opentelemetry integrations/spring-boot; do
    pom=$(basename "$module"/target/gq-*.pom)
    artifact=${pom%-"$version".pom}
    folder=$work/maven/io/gq/$artifact/$version
    mkdir -p "$folder"
    cp "$module/target/$pom" "$folder"
    [ "$module" = bom ] || cp "$module/target/$artifact-$version"{,-sources,-javadoc}.jar "$folder"
    for file in "$folder"/*; do
      md5sum < "$file" | cut -d ' ' -f 1 > "$file.md5"
      sha1sum < "$file" | cut -d ' ' -f 1 > "$file.sha1"
    done
  done
  (cd "$work/maven" && find io -type f | sort |
    xargs jar --create --no-manifest --date "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)" --file "$files/gq-$version-maven.zip")
}

build_chart() {
  cp -R deploy/helm/gq "$work/chart"
  sed -i "s#^  repository: gq\$#  repository: $image_name#" "$work/chart/values.yaml"
  find "$work/chart" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
  helm package "$work/chart" --destination "$files" > /dev/null
}

# Maven knows the jars. The libraries that the console bundles are listed with their licenses.
build_bill_of_materials() {
  sed -n 's/^== \(.*\) ==$/\1/p' console/src/main/resources/io/gq/console/static/vendor/LICENSES.txt |
    jq --raw-input --null-input --slurpfile bill dist/target/sbom.json --slurpfile lock package-lock.json '
      [inputs | split(" ") as [$name, $version] | "pkg:npm/\($name | sub("@"; "%40"))@\($version)" as $url |
        {type: "library", "bom-ref": $url, name: $name, version: $version, purl: $url,
          licenses: [{license: {id: $lock[0].packages["node_modules/\($name)"].license}}]}] as $bundled |
      $bill[0] | .components += $bundled |
      (.dependencies[] | select(.ref | contains("/gq-console@")) | .dependsOn) += [$bundled[].purl]' > "$files/gq-$version.cdx.json"
}

# A registry shows a library's README without the files around it.
link_libraries() {
  local edited=(integrations/{python,node}/README.md integrations/python/pyproject.toml integrations/node/package.json)
  sed -i "s#](\.\./\.\./#]($url/blob/v$version/#g" "${edited[@]:0:2}"
  printf '\n[project.urls]\nRepository = "%s"\n' "$url" >> "${edited[2]}"
  (cd integrations/node && npm pkg set "repository.url=$url" repository.directory=integrations/node)
  git update-index --assume-unchanged "${edited[@]}" # otherwise the programs report a modified commit
}

git clone --quiet --shared --no-checkout "$GQ_ROOT" "$work/gq"
git -C "$work/gq" -c core.autocrlf=false checkout --quiet --detach "$(git -C "$GQ_ROOT" rev-parse HEAD)"
cd "$work/gq"
git config core.abbrev 10 # gq --version prints the commit, and the default length depends on the size of the repository
mkdir "$files"
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
PATH=$(release_tools)/bin:$PATH
export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C.UTF-8
if $image; then prepare_base; fi
[ -z "$url" ] || link_libraries

options="${GQ_MVN_OPTS:-} -Dgq.url=$url" once=' -Pjavadoc,sbom'
for platform in "${platforms[@]}"; do
  step "building the packages for $platform"
  GQ_MVN_OPTS=$options$once scripts/package.sh --platform "$platform" > /dev/null
  once=''
  cp dist/target/gq-*.{tar.gz,zip} "$files"
  if [[ $platform == linux-* ]]; then cp dist/target/gq_*.deb "$files"; fi
  cp dist/target/gq-*/gq-*/libraries/*.{whl,tgz} "$files" || fail "the packages for $platform lack a job library"
  if $image && [ "$platform" = "$(own_platform)" ]; then
    step "building the image"
    build_image "$platform"
  fi
done
step "building the Maven bundle, the chart and the bill of materials"
build_maven_bundle
build_chart
build_bill_of_materials
(cd "$files" && sha256sum -- * > "$work/SHA256SUMS")
mv "$files"/* "$work/SHA256SUMS" "$out"
step "gq $version is in $out"
ls -sh1 "$out"

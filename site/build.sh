#!/usr/bin/env bash
# Builds the manual into a static site.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: site/build.sh [--base PATH] [--repository URL] [--serve]

Builds the manual into site/target/html, which any web server can serve. Needs Node.js 20.

  --base PATH        The path under which the site is served. The default is /.
  --repository URL   Where the repository's files can be viewed, such as https://github.com/OWNER/gq/blob/v0.5.0. Without it, a link to
                     a source file becomes its path.
  --serve            Then serve the site on 127.0.0.1:4173 until you press Ctrl-C.
U
}

base=/ repository="" serve=false
while [ $# -gt 0 ]; do
  case $1 in
    --base | --repository) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --base) base=${2%/}/; shift 2 ;;
    --repository) repository=${2%/}; shift 2 ;;
    --serve) serve=true; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
[[ $base =~ ^(/[A-Za-z0-9._-]+)*/$ ]] || usage_error "--base: $base (expected: a path such as /gq)"
[[ -z $repository || $repository =~ ^https?:// ]] || usage_error "--repository: $repository (expected: an HTTP URL)"

cd "$GQ_ROOT/site"
install_node_modules "$PWD"
export GQ_SITE_BASE=$base GQ_SITE_REPOSITORY=$repository
node_modules/.bin/vitepress build
say "The site is in $PWD/target/html."
if $serve; then exec node_modules/.bin/vite preview --outDir target/html --base "$base" --host 127.0.0.1 --port 4173 --strictPort; fi

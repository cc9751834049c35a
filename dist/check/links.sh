#!/usr/bin/env bash
# Checks the relative links of an unpacked package's Markdown pages.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../scripts/lib.sh"

case ${1:-} in
  -h | --help)
    printf 'usage: links.sh DIR\n\nFails if a Markdown page below DIR links to a file or heading that is not below DIR.\n'
    exit 0
    ;;
esac
if [ $# -ne 1 ] || [ ! -d "$1" ]; then usage_error "specify one directory"; fi
cd "$1"
root=$(pwd -P)

prose() { awk '/^ *```/ { code = !code; next } !code' "$1"; }
# shellcheck disable=SC2016  # Markdown's backticks
links() { prose "$1" | sed 's/`[^`]*`//g' | { grep -o '\]([^):]*)' || true; } | sed 's/^](//; s/)$//' | sort -u; }
# As GitHub derives them from the headings.
anchors() { prose "$1" | sed -n 's/^##* //p' | tr '[:upper:] ' '[:lower:]-' | tr -cd 'a-z0-9_\n-'; }

declare -A headings
# has_heading <file> <anchor>
has_heading() {
  [ -n "${headings[$1]:-}" ] || headings[$1]=$'\n'$(anchors "$1")$'\n'
  [[ ${headings[$1]} == *$'\n'"$2"$'\n'* ]]
}

checked=0 broken=0
while IFS= read -r -d '' page; do
  mapfile -t found < <(links "$page")
  [ ${#found[@]} -gt 0 ] || continue
  paths=()
  for link in "${found[@]}"; do
    path=${link%%#*}
    paths+=("${page%/*}/${path:-${page##*/}}")
  done
  mapfile -t targets < <(realpath -m "${paths[@]}") # one process for each link would take most of the time
  for i in "${!found[@]}"; do
    link=${found[i]} target=${targets[i]} problem=
    if [[ $target/ != "$root"/* || ! -e $target ]]; then
      problem="no such file in the package"
    elif [[ $link == *#* ]] && ! has_heading "$target" "${link#*#}"; then
      problem="no such heading"
    fi
    checked=$((checked + 1))
    if [ -n "$problem" ]; then
      say "${page#./}: $link: $problem"
      broken=$((broken + 1))
    fi
  done
done < <(find . -name '*.md' -type f -print0)

[ "$checked" -gt 0 ] || fail "$1 has no Markdown page with a link"
[ "$broken" -eq 0 ] || fail "$broken of $checked links in $1 are broken; correct them, or add their targets to dist/src/packages.xml"
say "$checked links are intact"

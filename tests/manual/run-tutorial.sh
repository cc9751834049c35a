#!/usr/bin/env bash
# Follows a tutorial as it is written, in an empty folder and against a temporary broker.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: run-tutorial.sh PAGE [PORT_OFFSET]

Takes the page's code blocks in order. Needs a built gq, and whatever the tutorial itself requires.

  A block after a line that ends in `NAME`:   is saved as that file.
  Any other sh block                          is run. All of them share one shell, which stops at the first error.
  A text block                                lists lines that the previous sh block must have printed; ... matches any text.

gq and gq-admin are on the PATH, GQ_HOME is this clone, and GQ_BOOTSTRAP and GQ_HTTP_URL name the broker.
To use a package instead of the clone, set GQ_INSTALLATION to its directory.
Without PORT_OFFSET, the broker uses free ports.
U
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  '') usage_error "specify a page" ;;
esac
page=$(readlink -f "$1") OFFSET=${2:-}
[ -f "$page" ] || usage_error "$1: no such file"
if [ -n "$OFFSET" ]; then whole_number PORT_OFFSET "$OFFSET" 0 45000; else claim_offset; fi

# Prints the page as a shell script.
translate() {
  awk '
    /^```/ && end == "" {
      if (match(above, /`[^` ]+`:$/)) {
        name = substr(above, RSTART + 1, RLENGTH - 3)
        printf "mkdir -p \"$(dirname %s)\"; cat > %s <<\"END_OF_BLOCK\"\n", name, name
        end = "END_OF_BLOCK"
      } else if ($0 == "```sh") {
        commands++
        print "output=$OUTPUTS/" NR ".txt; {"
        end = "} >> \"$output\" 2>&1"
      } else {
        print ($0 == "```text" ? "printed " NR : ":") " <<\"END_OF_BLOCK\""
        end = "END_OF_BLOCK"
      }
      next
    }
    /^```/ { print end; end = above = ""; next }
    end != "" { print; next }
    NF { above = $0 }
    END { if (!commands) print "echo \"The page has no sh block.\" >&2; exit 1" }
  ' "$page"
}

# shellcheck disable=SC2317,SC2154  # called by the translated page, which sets $output
printed() {
  local line pattern deadline=$((SECONDS + 60)) # a command in the background may still be writing
  while IFS= read -r line; do
    # shellcheck disable=SC2016  # a character class
    pattern=$(sed 's/[][\\.*^$]/\\&/g; s/\\.\\.\\./.*/g' <<< "$line")
    until grep -q -e "$pattern" "$output"; do
      [ "$SECONDS" -lt "$deadline" ] || { echo "The block at line $1 expects: $line" >&2; return 1; }
      sleep 0.2
    done
  done
}

home=${GQ_INSTALLATION:-$GQ_ROOT}
work=$(mktemp -d)
mkdir "$work/project" "$work/outputs"
touch "$work/broker.log"
"$home/bin/gq" dev --dir "$work/data" --port-offset "$OFFSET" > "$work/broker.log" 2>&1 &
broker=$! steps=
# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$?
  [ -z "$steps" ] || kill -KILL -- "-$steps" 2> /dev/null || true
  # The brokers of start-cluster.sh are not in that process group.
  [ ! -d "$work/project/cluster/run" ] || "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/project/cluster" --timeout 0 > /dev/null 2>&1 || true
  kill "$broker" 2> /dev/null || true
  wait || true
  remove_unless_failed "$status" "$work"
}
trap cleanup EXIT
until url=$(sed -n 's|^ *console *\(.*\)/console/$|\1|p' "$work/broker.log") && [ -n "$url" ]; do
  if ! kill -0 "$broker" 2> /dev/null || [ "$SECONDS" -ge 120 ]; then
    cat "$work/broker.log" >&2
    fail "the broker did not start"
  fi
  sleep 0.2
done

{ declare -f printed; translate; } > "$work/steps.sh"
cd "$work/project"
set -m # gives the steps a process group, so that the workers which they leave running can be stopped
PATH=$home/bin:$PATH GQ_HOME=$home GQ_HTTP_URL=$url GQ_BOOTSTRAP=127.0.0.1:$((9092 + OFFSET)) OUTPUTS=$work/outputs \
  timeout --foreground 600 bash -e -o pipefail "$work/steps.sh" < /dev/null &
steps=$!
set +m
if ! wait "$steps"; then
  (cd "$work/outputs" && find . -name '*.txt' | sort -V | xargs -r tail -v -n 40) >&2
  fail "$1 does not work as written; above is the output of each block, by line number"
fi
say "$1 works as written"

#!/usr/bin/env bash
# Tests the alert rules and parses every dashboard query. Needs jq and promtool; with --install, a missing promtool is
# unpacked from Debian's package into target/. Installing that package would start a Prometheus service.
set -euo pipefail
cd "$(dirname "$0")/../.."

case "$*" in
  "" | --install) ;;
  -h | --help) sed -n '2,3s/^# //p' tests/monitoring/check.sh; exit 0 ;;
  *) echo "usage: tests/monitoring/check.sh [--install]" >&2; exit 2 ;;
esac

work=$PWD/target/monitoring
mkdir -p "$work"
PATH=$PATH:$work/usr/bin

if [ "$*" = --install ] && ! command -v promtool > /dev/null; then
  package=prometheus
  # Newer distributions package promtool separately.
  if [ -n "$(apt-cache search --names-only '^promtool$')" ]; then package=promtool; fi
  (cd "$work" && apt-get -qq download "$package")
  dpkg-deb --fsys-tarfile "$work/$package"_*.deb | tar -x -C "$work" ./usr/bin/promtool
  rm "$work/$package"_*.deb
fi
for tool in jq promtool; do
  command -v "$tool" > /dev/null || { echo "$tool is not installed; see --help." >&2; exit 1; }
done

jq --slurp '{groups: [{name: "dashboards", rules: [[.[].panels[].targets[].expr] | to_entries[]
  | {record: "query_\(.key)", expr: (.value | gsub("[$]__rate_interval"; "1m"))}]}]}' deploy/grafana/*.json > "$work/queries.json"
promtool check rules deploy/prometheus/alerts.yaml "$work/queries.json"
promtool test rules deploy/prometheus/alerts-test.yaml

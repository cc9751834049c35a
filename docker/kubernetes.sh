#!/bin/sh
# The programs that the Helm chart runs beside the brokers. See kubernetes.sh --help.
home=$(readlink -f "$0")
home=${home%/*/*}
main=io.gq.cli.kubernetes.KubernetesMain
# shellcheck source=../bin/launch.sh
. "$home/bin/launch.sh"

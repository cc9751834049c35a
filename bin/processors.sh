# shellcheck shell=dash
# To be sourced by the launchers.

# gq_processors <control groups>: prints how many processors this process may use: those it may run on, or fewer where its control group, or one
# above it, has a quota, as a container's does. The JVM counts in the same way, but only once it runs.
gq_processors() {
  local root=$1 processors group quota period
  processors=$(nproc 2> /dev/null || getconf _NPROCESSORS_ONLN 2> /dev/null || echo 4)
  group=$(sed -n 's/^0:://p' /proc/self/cgroup 2> /dev/null)
  group=${group%/}
  while :; do
    quota=max period=100000
    if [ -r "$root$group/cpu.max" ]; then
      read -r quota period < "$root$group/cpu.max"
    elif [ -z "$group" ] && [ -r "$root/cpu/cpu.cfs_quota_us" ]; then # version 1
      read -r quota < "$root/cpu/cpu.cfs_quota_us"
      read -r period < "$root/cpu/cpu.cfs_period_us"
    fi
    case $quota in
      max | -1) ;;
      *)
        quota=$(((quota + period - 1) / period))
        if [ "$quota" -lt "$processors" ]; then processors=$quota; fi
        ;;
    esac
    [ -n "$group" ] || break
    group=${group%/*}
  done
  echo "$processors"
}

# gq_jit <brokers>: prints the default of GQ_JIT for that many brokers on this machine. The optimizing compiler doubles the rate of small
# records, but takes about half a minute of CPU time per broker, and the code is slower until then. It needs a processor to spare.
gq_jit() {
  if [ "$(gq_processors /sys/fs/cgroup)" -gt "$1" ]; then echo full; else echo quick; fi
}

# shellcheck shell=dash
# To be sourced by the launchers.

# gq_demote_optimizer <pid>: lowers the priority of the optimizing compiler once that process has become a JVM. A new broker on a busy
# machine needs the quick compiler before anything else, but the JVM has only one priority for both.
gq_demote_optimizer() {
  local name thread found=false attempts=50
  while ! $found && [ "$attempts" -gt 0 ] && sleep 0.2 && [ -d "/proc/$1" ]; do
    attempts=$((attempts - 1))
    for thread in "/proc/$1/task"/*; do
      read -r name < "$thread/comm" || continue
      case $name in "C2 Compiler"*) renice 5 -p "${thread##*/}"; found=true ;; esac
    done
  done
}

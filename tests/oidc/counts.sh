# shellcheck shell=bash
# Counts what the clients of tests/oidc/check.sh have reported; clients/README.md describes their lines.

declare -A FIRST_EPOCHS

reported() { sed -n "s/^$2 //p" "$1.out" | sort; }
count() { reported "$1" "$2" | wc -l; }
duplicates() { reported "$1" received | uniq -d | wc -l; }
missing() { comm -23 <(reported "$1" sent) <(reported "$1" received | uniq) | wc -l; }
# tokens <client> [key id]
tokens() { grep -c "^issued $1 ${2:-}" provider.log || true; }
runs_jobs() { [[ " ${JOB_CLIENTS[*]} " == *" $1 "* ]]; }

# A group's epoch rises with every rebalance.
epoch() { api GET "/groups/$1" | jq -e .epoch; }
record_epochs() {
  local name
  for name in "${RECORD_CLIENTS[@]}"; do FIRST_EPOCHS[$name]=$(epoch "$name"); done
}

# is_drained <client>: whether it has finished everything that the brokers store, so that no duplicate is still to come.
is_drained() {
  if runs_jobs "$1"; then
    api GET "/queues/$1" | jq -e '.depth | .ready + .leased + .retrying == 0' > /dev/null
  else
    [ "$(count "$1" received)" -ge "$(api GET "/topics/$1" | jq -e .records)" ]
  fi
}

# surplus <client>: prints the duplicates, missing records, rebalances, repeated attempts and errors, or - if one does not apply.
surplus() {
  local rebalances=- attempts=- last
  if runs_jobs "$1"; then
    attempts=$(count "$1" retried)
  else
    last=$(epoch "$1") || fail "the group $1 cannot be described"
    rebalances=$((last - ${FIRST_EPOCHS[$1]}))
  fi
  echo "$(duplicates "$1") $(missing "$1") $rebalances $attempts $(count "$1" failed)"
}

# evidence <client>: its last retries, errors and log lines, because CI keeps no files.
evidence() { { grep -E '^(retried|failed) ' "$1.out" | tail -n 3 || true; tail -n 3 "$1.log"; } | paste -sd '|'; }

# check_counts <expiries>: prints the table, and fails unless the controls alone have surplus counts.
check_counts() {
  local format='%-16s %6s %7s %11s %8s %11s %15s %7s\n' name counts expected problems=()
  # shellcheck disable=SC2059  # a constant
  printf "$format" client sent tokens duplicates missing rebalances 'extra attempts' errors
  for name in "${CLIENTS[@]}"; do
    counts=$(surplus "$name")
    # shellcheck disable=SC2059,SC2086  # a constant, and five words
    printf "$format" "$name" "$(count "$name" sent)" "$(tokens "$name")" $counts
    case $name in
      records-control) expected='^1 1 [1-9][0-9]* - 1$' ;;
      jobs-control) expected='^1 0 - 1 0$' ;;
      *) expected='^[-0 ]+$' ;;
    esac
    [[ $counts =~ $expected ]] || problems+=("$name has unexpected counts ($(evidence "$name"))")
    [ "$(tokens "$name")" -gt "$1" ] || problems+=("$name obtained too few tokens for $1 expiries")
    (($(tokens "$name" key-1) && $(tokens "$name" key-2))) || problems+=("$name did not use both signing keys")
  done
  [ ${#problems[@]} -eq 0 ] || fail "$(printf '%s. ' "${problems[@]}")"
}

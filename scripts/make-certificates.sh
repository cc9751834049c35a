#!/usr/bin/env bash
# Issues certificates from a private certificate authority.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: make-certificates.sh [--days N] DIR NAME[,HOST...]...

Writes NAME.crt and NAME.key to DIR for each NAME, signed by the authority in DIR/ca.crt, which is created if it is missing.
NAME is the common name: a broker's host or a user. A certificate is valid for servers and clients, and for NAME and each HOST,
which may be an IP address or a wildcard. Run it again to renew a certificate. Keep DIR/ca.key off the brokers. Needs OpenSSL.

  --days N   How long the certificates are valid (default: 365). The authority is valid for ten years.

Example:
  make-certificates.sh keys one.example two.example three.example,10.0.0.3
U
}

days=365
while [[ ${1:-} == -* ]]; do
  case $1 in
    --days) [ $# -ge 2 ] || usage_error "$1 needs a value"; days=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
[ $# -ge 2 ] || usage_error "give a directory and at least one name"
whole_number --days "$days" 1 3650
for names in "${@:2}"; do
  [[ $names =~ ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}(,[A-Za-z0-9.*:-]+)*$ && ${names%%,*} != ca ]] ||
    usage_error "name: $names (expected: a host or user of up to 64 characters other than ca, and further hosts after commas)"
done
command -v openssl > /dev/null || fail "openssl is not on the PATH; install it and try again"

umask 077
cd "$(absolute "$1")"
work=$(mktemp -d ./.new.XXXXXX)
trap 'rm -rf "$work"' EXIT

quietly() { openssl "$@" 2> "$work/error" || fail "openssl $1 failed: $(cat "$work/error")"; }
# By default LibreSSL, which macOS ships, writes the curve's parameters instead of its name, and Java rejects those.
new_key=(-config "$work/config" -sha256 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes)
printf '%s\n' '[req]' distinguished_name=subject '[subject]' '[authority]' basicConstraints=critical,CA:TRUE \
  keyUsage=critical,keyCertSign,cRLSign subjectKeyIdentifier=hash > "$work/config"

if [ ! -e ca.crt ] && [ ! -e ca.key ]; then
  quietly req -x509 "${new_key[@]}" -extensions authority -days 3650 -subj "/CN=gq authority $(openssl rand -hex 4)" -keyout ca.key -out ca.crt
  chmod 644 ca.crt
elif [[ $(quietly x509 -in ca.crt -noout -text) == *"Field Type:"* ]]; then
  fail "Java cannot read $1/ca.crt, because it has explicit curve parameters; delete ca.crt and ca.key, and issue all certificates again"
fi

for names in "${@:2}"; do
  name=${names%%,*} alternatives=""
  IFS=, read -r -a hosts <<< "$names"
  for host in "${hosts[@]}"; do
    if [[ $host =~ ^[0-9.]+$|: ]]; then kind=IP; elif [[ $host == *@* ]]; then kind=email; else kind=DNS; fi
    alternatives+="${alternatives:+,}$kind:$host"
  done
  printf '%s\n' "subjectAltName=$alternatives" extendedKeyUsage=serverAuth,clientAuth authorityKeyIdentifier=keyid > "$work/extensions"
  quietly req -new "${new_key[@]}" -subj "/CN=$name" -keyout "$work/key" -out "$work/request"
  quietly x509 -req -sha256 -in "$work/request" -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 16)" -days "$days" \
    -extfile "$work/extensions" -out "$work/certificate"
  chmod 644 "$work/certificate"
  mv "$work/key" "$name.key"
  mv "$work/certificate" "$name.crt"
  echo "$1/$name.crt"
done

#!/bin/sh
# Warns if an enclave image would depend on one source of the chain, or would let its host answer in
# a provider's place. The Dockerfile and build.sh run it. It prints no URL, and stops no build.
#
#   check-providers.sh NODE_URL
#
# NODE_URL  the image's setting; if it is empty, the node reads Capsule's light client
set -eu

[ $# = 1 ] || {
  echo "usage: check-providers.sh NODE_URL" >&2
  exit 2
}

warn() {
  echo "WARNING: $* See docs/guide/enclave.md#the-chain." >&2
}

# A line for each provider, with its scheme and its host.
providers=$(printf '%s\n' "$1" | tr -d "\"' \t\r" | tr ',[:upper:]' '\n[:lower:]' |
  sed -E -e '/^$/d' -e 's|^([a-z]*):/*([^/?]*).*|\1 \2|' -e 's/\.?(:[0-9]*)?$//' \
    -e 's/ (127(\.[0-9]+){3}|\[::1])$/ localhost/')

# A reading needs a majority of the list, so a host with half of the entries is indispensable.
entries=$(echo "$providers" | wc -l)
largest=$(echo "$providers" | cut -d ' ' -f 2 | sort | uniq -c | sort -rn | sed -n '1s/^ *\([0-9]*\).*/\1/p')
if [ $((largest * 2)) -ge "$entries" ]; then
  warn "this image depends on one source of the chain. If that source stops, as Capsule's light client does" \
    "at a fork, the nodes close, and only custodians can recover the keys. Build it with three independent" \
    "https providers in NODE_URL, separated by commas."
fi
if echo "$providers" | grep '^http ' | grep -qvx 'http localhost'; then
  warn "NODE_URL has a provider without TLS, so the enclave's host can answer in its place. Use its https URL."
fi

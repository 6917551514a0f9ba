# shellcheck shell=bash
# Checks of the node in node-1, on the application server in $SERVER.

setting() { sed -n "s/^$1=//p" node-1/node.env; }

node_url() { echo "https://localhost:$(setting HTTPS_PORT)"; }

# Succeeds if the node serves, with the wallet that init created.
serves() {
  curl -fs -m 30 -o /dev/null --cacert ca/ca.pem "$(node_url)/health" &&
    curl -fs -m 30 --cacert ca/ca.pem "$(node_url)/status" | grep -i "$(wallet_of node-1)" > /dev/null
}

# Fails if a password of the node is in a file of the server, or in the arguments of any process.
keeps_secrets() {
  { setting KMS_KEYSTORE_PASSWORD; sed -n 's/.*Password=//p' node-1/tls.properties; } > secrets
  [ "$(grep -c . secrets)" = 2 ]
  local found
  found=$(grep -rlsF -f secrets --exclude='*.jar' "$SERVER" /proc/[0-9]*/cmdline) || :
  [ -z "$found" ] || { echo "a password is in: $found"; return 1; }
}

# Gives the node a new certificate as the guide says, and waits until the node presents it.
renew_certificate() {
  nova-kms init renewed --dev-ca ca
  local before
  before=$(certificate)
  OLD=$(sed -n 's/.*Password=//p' renewed/tls.properties) NEW=$(sed -n 's/.*Password=//p' node-1/tls.properties) \
    keytool -importkeystore -srckeystore renewed/tls.p12 -srcstorepass:env OLD -destkeystore node-1/tls.new -deststorepass:env NEW
  mv node-1/tls.new node-1/tls.p12
  eventually presents_other_than "$before"
}

certificate() { keytool -printcert -rfc -sslserver "localhost:$(setting HTTPS_PORT)" 2> /dev/null | grep -v '^$'; }

presents_other_than() {
  local now
  now=$(certificate) && [ "$now" != "$1" ]
}

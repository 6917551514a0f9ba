# shellcheck shell=bash
# Continues the page of WildFly with what an operator does later.

unset KMS_CA_FILE
scripts=$RELEASE/server-config/wildfly
cli() { "$SERVER/bin/jboss-cli.sh" --connect "$@"; }
stop_server() { kill "$server" && { wait "$server" || :; }; }
start_server() {
  JBOSS_PIDFILE=wildfly.pid LAUNCH_JBOSS_IN_BACKGROUND=true "$SERVER/bin/standalone.sh" "$@" > wildfly.log 2>&1 &
  server=$!
  eventually grep -qs 'WFLYSRV002[56]' wildfly.log
}
fingerprint() { find "$@" -type f -exec cksum {} + | sort; }
server=$!

renew_certificate
echo shop > index.html
jar --create --file shop.war index.html
cli --command='deploy shop.war'
stop_server
grep -q node.stop node-1/audit/audit.log.0

# A second run changes nothing, and names the other applications.
cp shop.war "$SERVER/standalone/deployments/old.war"
before=$(fingerprint "$SERVER/bin" "$SERVER/standalone/configuration")
"$scripts/configure.sh" "$SERVER" node-1
diff <(echo "$before") <(fingerprint "$SERVER/bin" "$SERVER/standalone/configuration")
"$scripts/restore.sh" "$SERVER"
grep -q '<port>9990</port>' "$SERVER/bin/jboss-cli.xml"

# The node moves to a server with a space in its path, which had a server.env, and runs the full profile.
mv "$SERVER" "$SERVER two"
SERVER="$SERVER two"
cp node-1/tls.p12 "$HOME"
{
  grep '_PORT=\|_ADDRESS=\|_HEAP=' node-1/node.env
  printf '%s\n' "TLS_KEYSTORE=$HOME/tls.p12" TLS_ALIAS=nova-kms "AUDIT_LOG=$HOME/audit.log"
  sed -n 's/.*Password=/TLS_KEYSTORE_PASSWORD=/p' node-1/tls.properties
} > server.env
"$scripts/configure.sh" "$SERVER" server.env standalone-full.xml

# Release 1.7.0 wrote no AUDIT_LOG.
sed -i '/^AUDIT_LOG=/d' node-1/node.env
rm -r node-1/audit
# The address of owner.key.
echo KMS_OPERATORS=0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266 >> node-1/node.env
"$scripts/configure.sh" "$SERVER" node-1 standalone-full.xml

before=$(fingerprint node-1)
"$scripts/prepare.sh" "$SERVER" "$RELEASE/nova-kms.war" standalone-full.xml
diff <(echo "$before") <(fingerprint node-1)

start_server -c standalone-full.xml
cli --commands="deploy $RELEASE/nova-kms.war,deploy shop.war"
eventually serves
grep -q nova-kms.jsa "/proc/$(cat wildfly.pid)/maps"
nova-kms node status --dir node-1
KMS_CA_FILE=ca/ca.pem nova-kms cluster check --key owner.key || :
grep -q node.start node-1/audit/audit.log.0
keeps_secrets

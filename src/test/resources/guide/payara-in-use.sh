# shellcheck shell=bash
# Continues the page of Payara Server with what an operator does later.

unset KMS_CA_FILE
export NOVA_KMS_CLIENT_CLUSTER_KEY=none
asadmin=$SERVER/bin/asadmin

nova-kms init-app client
nova-kms registry enroll client --new-app --yes
nova-kms registry register --app 2 --identity client --yes
put_greeting() { printf 'hello, again' | KMS_CA_FILE=ca/ca.pem nova-kms kv put greeting --app-keys client; }
eventually put_greeting
renew_certificate

mkdir pages
echo shop > pages/index.html
jar --create --file shop.war -C pages .
"$asadmin" deploy shop.war
"$asadmin" stop-domain

# The script needs no password, although the administrator now has one.
env -u AS_ADMIN_PASSWORDFILE -u AS_ADMIN_USER "$RELEASE/server-config/payara/configure.sh" "$SERVER" node-1
"$asadmin" start-domain
eventually serves
KMS_CA_FILE=ca/ca.pem nova-kms kv get greeting --app-keys client
keeps_secrets

"$asadmin" stop-domain
"$RELEASE/server-config/payara/restore.sh" "$SERVER"

#!/bin/sh
# Renews a node's key store. Save it as /etc/letsencrypt/renewal-hooks/deploy/nova-kms, make it
# executable, and fill in the certificate's name, the server's user and the two paths. To create the
# first key store, run it once with RENEWED_LINEAGE set to the certificate's directory.
#
# A node from "nova-kms init DIR" has DIR/tls.p12 and DIR/tls.properties on every server. Under
# systemd, DIR is /var/lib/nova-kms. Without such a directory, the password is in tls.properties on
# Payara Micro, and in server.env on the other servers.
set -eu
[ "$RENEWED_LINEAGE" = /etc/letsencrypt/live/kms-1.example.com ] || exit 0
user=nova-kms
store=/etc/nova-kms/tls.p12
password_file=/etc/nova-kms/tls.properties
# Only for a WildFly with role-based access: its directory, such as /opt/wildfly, and MANAGEMENT_PORT.
wildfly=
management_port=9990

PASSWORD=$(sed -n 's/^javax.net.ssl.keyStorePassword=//p; s/^TLS_KEYSTORE_PASSWORD=//p' "$password_file")
export PASSWORD
umask 077
openssl pkcs12 -export -name nova-kms \
  -inkey "$RENEWED_LINEAGE/privkey.pem" -in "$RENEWED_LINEAGE/fullchain.pem" \
  -passout env:PASSWORD -out "$store.new"
chown "$user" "$store.new"
mv "$store.new" "$store"

# With role-based access, the node may not tell WildFly to load the file. The server's user needs no password.
[ -z "$wildfly" ] || runuser -u "$user" -- "$wildfly/bin/jboss-cli.sh" --connect \
  --controller="127.0.0.1:$management_port" \
  --commands=/subsystem=elytron/key-store=nova-kms:load,/subsystem=elytron/key-manager=nova-kms:init

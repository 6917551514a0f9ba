#!/bin/sh
# Shows and steers the node of this machine, or of this container, in the same way on each server:
#
#   node-control.sh COMMAND [ARGUMENT]
#
# NodeControl.java says which commands there are. Run it as the server's user, or as root: it logs in with what the
# server keeps for that user alone. It takes a JDK, or a compiled NodeControl beside it.
#
# The server is looked for where the units of systemd and the images have it. SERVER_HOME names another place: the
# directory that Payara Micro runs in, that of the domain of Payara Server, or that of WildFly.
set -eu

tools=$(dirname "$(readlink -f "$0")")
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

# control LIBRARY OPTION...: with a jar that it needs, or none.
control() {
  classes=$tools${1:+:$1}
  shift
  program=$tools/NodeControl.java
  [ ! -f "$tools/NodeControl.class" ] || program=NodeControl
  exec "$java" -Xmx256m -XX:TieredStopAtLevel=1 -cp "$classes" "$program" "$@"
}

# The last value of the name $1 in the file $2.
value() {
  sed -n "s/^$1=//p" "$2" | tail -n 1
}

# Steers the server in the directory $1; returns where there is none that may be read.
steer() {
  home=$1
  shift
  operator=$home/payara-micro.operator
  if [ -r "$operator/password" ]; then
    KMS_JMX_PASSWORD=$(sed 's/^operator //' "$operator/password")
    export KMS_JMX_PASSWORD
    port=$(value com.sun.management.jmxremote.port "$operator/jmx.properties")
    control "" --url "127.0.0.1:$port" --user operator "$@"
  elif [ -r "$home/config/domain.xml" ]; then
    # Where asadmin has the administrator's password from; without it, NodeControl asks.
    passwords=${AS_ADMIN_PASSWORDFILE:-$home/config/operator.password}
    if [ -r "$passwords" ]; then
      KMS_JMX_PASSWORD=$(value AS_ADMIN_PASSWORD "$passwords")
      export KMS_JMX_PASSWORD
    fi
    port=$(sed -n '/<jmx-connector /{s/.* port="\([0-9]*\)".*/\1/p;q}' "$home/config/domain.xml")
    control "" --url "127.0.0.1:$port" --user admin "$@"
  elif [ -r "$home/bin/client/jboss-cli-client.jar" ]; then
    # WildFly knows its own user by a file that only this user can read.
    port=$(sed -n 's/.*<socket-binding name="management-http" .*port="\([0-9]*\)".*/\1/p' \
      "$home/standalone/configuration/standalone.xml")
    control "$home/bin/client/jboss-cli-client.jar" --url "remote+http://127.0.0.1:${port:-9990}" "$@"
  fi
}

if [ -n "${SERVER_HOME:-}" ]; then
  steer "$SERVER_HOME" "$@"
else
  for place in /var/lib/nova-kms /var/lib/nova-kms/domains/domain1 \
    /opt/payara7/glassfish/domains/domain1 /opt/payara6/glassfish/domains/domain1 /opt/wildfly; do
    steer "$place" "$@"
  done
fi
echo "node-control.sh: there is no server here that this user may read; SERVER_HOME says where it is" >&2
exit 2

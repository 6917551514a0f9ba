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
program=$tools/NodeControl.java
[ ! -f "$tools/NodeControl.class" ] || program=NodeControl

if [ -n "${SERVER_HOME:-}" ]; then
  set -- --dir "$SERVER_HOME" "$@"
else
  set -- --dir /var/lib/nova-kms --dir /var/lib/nova-kms/domains/domain1 --dir /opt/payara7/glassfish/domains/domain1 \
    --dir /opt/payara6/glassfish/domains/domain1 --dir /opt/wildfly "$@"
fi
# WildFly's client library uses sun.misc.Unsafe, about which Java would print four warnings.
# By default, Java's own warnings would go to standard output.
exec "$java" -Xmx256m -XX:TieredStopAtLevel=1 -XX:-UseBASE64Intrinsics -Dsun.misc.unsafe.memory.access=allow \
  -Xlog:all=off:stdout -Xlog:all=warning:stderr -XX:+DisplayVMOutputToStderr -cp "$tools" "$program" "$@"

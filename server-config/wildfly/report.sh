# shellcheck shell=sh disable=SC2154
# Tells what configure.sh means for a server that was already in use. It is read, not run, after open_server.

# Prints $2 if the configuration matched the pattern $1 before the first run, and no longer does.
if_removed() {
  ! grep -q "$1" "$original/$config" || grep -q "$1" "$configuration/$config" || echo "$2"
}

# Prints the services that configure.sh has removed, one on each line.
turned_off() {
  if_removed '<deployment-scanner [^>]*path="deployments"' "the deployment scanner, so files in standalone/deployments no longer start"
  if_removed '<http-listener name="default"' "the plain HTTP listener"
  if_removed '<https-listener name="https" .*enable-http2="true"' "HTTP/2"
  if_removed '<http-connector name="http-remoting-connector"' "remote calls of EJBs"
  if_removed '<orb ' "IIOP"
  if_removed '<http-acceptor ' "remote clients of the message broker"
}

# Prints the server's applications other than the node, one on each line.
other_applications() {
  {
    sed -n 's/^ *<deployment name="\([^"]*\)" runtime-name=.*/\1 (deployed, but only reachable at the HTTPS port)/p' \
      "$configuration/$config"
    for file in "$wildfly"/standalone/deployments/*; do
      case $file in
        *.[wejrs]ar | *.[WEJRS]AR | *.xml) echo "${file##*/} (in standalone/deployments, so it no longer starts)" ;;
      esac
    done
  } | grep -v '^nova-kms[^ ]*\.war ' || true
}

# Keeps or reports the settings that a server had before configure.sh. It is read, not run, by that script, which sets
# the variables.
# shellcheck shell=sh disable=SC2154,SC2016

# Sets new_address, which is empty if the interface "public" stays as it is, and adds the address to fill.
choose_address() {
  address=$(sed -n 's|^/interfaces/interface=public/inet-address value.||p' "$work/before")
  new_address=$(chosen HTTPS_ADDRESS)
  # Peers can't reach WildFly's default. Releases up to 1.8.0 replaced it with 0.0.0.0, which disabled -b.
  [ -n "$new_address" ] || case $address in
    '${jboss.bind.address:127.0.0.1}' | 0.0.0.0) new_address='${jboss.bind.address:0.0.0.0}' ;;
  esac
  address=${new_address:-$address}
  property=$(printf '%s\n' "$address" | sed -n 's/^${\([A-Za-z0-9._-]*\)[:}].*/\1/p')
  host=$(printf '%s\n' "$address" | sed 's/^${[^:]*:\(.*\)}$/\1/' | tr -d '[]')
  case $host in '' | *[!A-Za-z0-9.:_-]*) host=0.0.0.0 ;; esac
  fill="s|@HTTPS_ADDRESS@|$host|g; s|@ADDRESS_PROPERTY@|$property|g; $fill"
}

# Prints the Java options that standalone.sh would use without this project's block.
java_options() {
  without_block "$wildfly/bin/standalone.conf" > "$work/own.conf"
  JBOSS_HOME=$wildfly DIRNAME=$wildfly/bin sh -c '. "$1" > /dev/null 2>&1
    printf %s "$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $PREPEND_JAVA_OPTS $JAVA_OPTS"' \
    "$wildfly/bin/standalone.sh" "$work/own.conf" || true
}

# Prints the last value of the system property $1 among the Java options $2.
java_property() {
  printf '%s\n' "$2" | tr -d "\"'" | tr ' ' '\n' | sed -n "s/^-D$1=//p" | tail -n 1
}

report_own_settings() {
  options=$(java_options)
  kms_java_options "$(chosen JAVA_MAX_HEAP)" "$options" | kms_report_java_options
  [ "$(java_property java.net.preferIPv4Stack "$options")" != true ] ||
    echo "kept: Java option -Djava.net.preferIPv4Stack=true; if clients, peers or providers use IPv6," \
      "set it to false in bin/standalone.conf"
  xml_settings "$configuration/$config" > "$work/after"
  offset=$(java_property jboss.socket.binding.port-offset "$options")
  [ -n "$offset" ] || offset=$(sed -n 's/^[^ ]* port-offset[^0-9]*\([0-9]*\).*/\1/p' "$work/after")
  [ "${offset:-0}" = 0 ] ||
    echo "kept: the port offset $offset, which WildFly adds to the ports below; register the node with the sum"
  report_changes "$work/before" "$work/after"
}

report_address() {
  if [ -n "$(chosen HTTPS_ADDRESS)" ]; then
    echo "HTTPS address: $address, from HTTPS_ADDRESS, which takes precedence over -b"
  elif [ "$property" = jboss.bind.address ]; then
    echo "HTTPS address: that of -b or jboss.bind.address, otherwise $host"
  else
    echo "HTTPS address: kept ${address:-the criteria of the interface public}; set HTTPS_ADDRESS for another one"
  fi
}

# The steps of configure.sh that only a node's directory needs; it is read, not run. That script sets the variables.
# shellcheck shell=sh disable=SC2154

# Checks the ports that the directory chooses for the administration server. Sets jmx_port. The domain keeps its
# management_port unless node.env sets MANAGEMENT_PORT.
check_node_ports() {
  health_port=$(value HEALTH_PORT 8081)
  jmx_port=$(value JMX_PORT $((health_port + 605)))
  [ -z "$(node_setting MANAGEMENT_PORT)" ] || management_port=$(value MANAGEMENT_PORT)
  ! is_listening "$management_port" ||
    fail "the administration port $management_port is in use; set MANAGEMENT_PORT to a free port in $env_file"
  [ "$jmx_port" = 0 ] || check_port JMX_PORT "$jmx_port"
}

# Changes the administration port in domain.xml, where asadmin start-domain looks for it before any command runs.
move_admin_port() {
  sed '/<config [^>]*name="server-config"/,/<\/config>/{
    /<network-listener [^>]*name="admin-listener"/s/ port="[^"]*"/ port="'"$management_port"'"/
  }' "$config/domain.xml" > "$work/domain"
  cmp -s "$work/domain" "$config/domain.xml" || cat "$work/domain" > "$config/domain.xml"
}

# Prints the commands that must run before the domain opens its ports.
node_preboot_commands() {
  filled node-preboot.asadmin
  connector=configs.config.server-config.admin-service.jmx-connector.system
  if [ "$jmx_port" = 0 ]; then
    echo "set $connector.enabled=false"
  else
    printf 'set %s\n' "$connector.enabled=true" "$connector.port=$jmx_port"
  fi
}

# Prints the commands that tie the configuration to the directory. A directory from release 1.7.0 or older names no
# audit log. It gets a default, which must not override a later line in node.env.
node_commands() {
  filled node.asadmin
  default_log=$node_dir/audit/audit.log
  if [ -z "$(node_setting AUDIT_LOG)" ]; then
    echo "create-system-properties \"AUDIT_LOG=$default_log\""
  elif grep '<system-property [^>]*name="AUDIT_LOG"' "$config/domain.xml" | grep -q '/audit/audit\.log"'; then
    echo "delete-system-property AUDIT_LOG"
  fi
}

# Prints the commands that store the key store's password. The first one fails if the alias exists.
alias_commands() {
  printf '%s\n' "create-password-alias $password_alias" "update-password-alias $password_alias"
}

# The master password that encrypts aliases is usually the public default, and Payara creates their file anew with
# each change, so only the modes of directories protect them. Each instance gets a copy of that file.
protect_aliases() {
  chmod go-rwx "$config"
  [ ! -d "$payara/glassfish/nodes" ] || chmod go-rwx "$payara/glassfish/nodes"
}

# Prints the line of asadmin's password file, a properties file, that those commands read. The shell's own printf
# keeps the password out of the process list.
alias_password() {
  printf 'AS_ADMIN_ALIASPASSWORD=%s\n' "$TLS_KEYSTORE_PASSWORD" | sed 's/[\\ ]/\\&/g'
}

# Lets "nova-kms node --dir NODE_DIR" find the domain.
record_domain() {
  (dirname "$config" > "$node_dir/server.home") 2> /dev/null ||
    echo "configure.sh: $node_dir is not writable, so give nova-kms node the option --dir $(dirname "$config")" >&2
}

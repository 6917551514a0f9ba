#!/bin/sh
# Configures a domain of Payara Server for Nova KMS. A second run changes nothing, and one with
# other values changes those only; restore.sh takes it all back.
#
#   configure.sh PAYARA NODE_DIR [DOMAIN]
#   configure.sh PAYARA ENV_FILE [DOMAIN]
#   configure.sh --target INSTANCE PAYARA NODE_DIR [DOMAIN]
#   configure.sh --target INSTANCE PAYARA ENV_FILE [DOMAIN]
#
# INSTANCE  an instance of the domain, such as one of a deployment group, to configure instead of the
#           administration server. Instances that share its configuration get the same values
# PAYARA    the directory of the unpacked server, the one with bin/asadmin
# NODE_DIR  the directory that nova-kms init created. The domain then needs nothing in its environment
# ENV_FILE  the values for a node that has no such directory; see server.env
# DOMAIN    domain1 where it isn't given
#
# The domain must not be running: it is started for the while, and stopped. With --target, the domain
# must be running, and the instance stopped. Run this as the domain's user. If the domain has its own master
# password, AS_ADMIN_PASSWORDFILE names asadmin's file with it.
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

here=$(cd "$(dirname "$0")" && pwd)
. "$here/domain.sh"
. "$here/values.sh"
. "$here/node.sh"
. "$here/own.sh"
usage="usage: configure.sh [--target INSTANCE] PAYARA NODE_DIR|ENV_FILE [DOMAIN]"
target=server
case ${1:-} in
  --target) target=${2:?$usage} && shift 2 ;;
  --target=*) target=${1#*=} && shift ;;
esac
open_domain "${1:-}" "${3:-}"
[ $# -ge 2 ] && [ $# -le 3 ] || fail "$usage"
open_target "$target"
open_values "$2"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Some shells skip the exit trap after a signal, and the directory holds passwords.
trap 'exit 1' HUP INT TERM

# The first releases had no HEALTH_PORT and no HTTP_PORT.
fill_in HTTPS_ADDRESS HTTPS_PORT HTTP_PORT=0 HEALTH_PORT=8081 TLS_KEYSTORE TLS_ALIAS JAVA_MAX_HEAP AUDIT_LOG \
  ${node_dir:+NODE_DIR}
check_java
check_heap
kms_java_options "$(chosen JAVA_MAX_HEAP)" "$(java_options)" > "$work/java"
fill="s|@JAVA_MAX_HEAP@|$(sed -n '1s/.* -Xmx//p' "$work/java")|g; $fill"
password_alias=$alias_prefix$settings
fill="s|@PASSWORD_ALIAS@|$password_alias|g; $fill"
if [ -n "$node_dir" ]; then
  case $node_dir in *[:=]*) fail "Payara can't use the path $node_dir, which contains : or =; rename it" ;; esac
else
  fill_in_audit_size
fi
check_port HEALTH_PORT 8081

# Runs a command of asadmin on the running domain, in English. At each start, the domain writes a password with
# which its own user can log in. Lines of the operator's password file come later, and take precedence.
manage() {
  {
    [ ! -r "$config/local-password" ] || awk '{ print "AS_ADMIN_PASSWORD=" $0 }' "$config/local-password"
    [ -z "${AS_ADMIN_PASSWORDFILE:-}" ] || awk 1 "$AS_ADMIN_PASSWORDFILE"
    [ -z "$node_dir" ] || alias_password
  } > "$work/passwords"
  JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -Duser.language=en" \
    "$payara/bin/asadmin" --port "$management_port" --passwordfile "$work/passwords" "$@"
}

check_files() {
  check_key_store
  [ -z "$node_dir" ] || return 0
  # Java's logging goes on without a file that it can't write.
  audit_directory=$(dirname "$(value AUDIT_LOG)")
  [ -w "$audit_directory" ] || fail "the directory of AUDIT_LOG, $audit_directory, must exist and be writable"
}

# Adds the module that keeps Payara from losing an application. Another domain may have the former file open.
install_module() {
  extension=$here/nova-kms-payara.jar
  if [ ! -r "$extension" ]; then
    echo "configure.sh: Payara may run without the node, because $extension is missing;" \
      "copy all of server-config from a release, or from a clone after mvn package" >&2
  elif ! cmp -s "$extension" "$module"; then
    if { cp "$extension" "$module.part" && chmod 644 "$module.part" && mv "$module.part" "$module"; } 2> /dev/null; then
      echo "installed: $module"
    else
      echo "configure.sh: Payara may run without the node, because this user can't write $module;" \
        "copy $extension there before you start the server" >&2
    fi
  fi
}

management_port=$(admin_port)
if [ "$target" = server ]; then
  check_files
  is_stopped || fail "stop the domain first: asadmin stop-domain $domain"
  [ -z "$node_dir" ] || check_node_ports
else
  if [ -n "$node_dir" ] || [ -e "$(value TLS_KEYSTORE)" ]; then
    check_files
  else
    echo "configure.sh: TLS_KEYSTORE is not on this machine, so $target must find it and AUDIT_LOG on its own" >&2
  fi
  ! is_stopped || fail "start the domain first, which manages $target: asadmin start-domain $domain"
  state=$(manage list-instances "$target") ||
    fail "the domain does not report the state of $target: $state"
  case $state in *"not running"*) ;; *) fail "stop the instance first: asadmin stop-instance $target" ;; esac
fi

# As it was before the first run, to the byte.
if [ ! -d "$original" ]; then
  rm -rf "$original.part"
  mkdir "$original.part"
  cp -p "$config/domain.xml" "$config/logging.properties" "$original.part"
  [ ! -f "$config/$instances" ] || cp -p "$config/$instances" "$original.part"
  mv "$original.part" "$original"
fi
[ "$target" = server ] || [ -f "$original/$settings.logging" ] || cp -p "$logging" "$original/$settings.logging"
[ -z "$node_dir" ] || protect_aliases
install_module
domain_settings > "$work/before"
cp "$config/domain.xml" "$work/domain.before"
[ "$target" != server ] || replace_java_options "$work/java"

if [ -z "$node_dir" ]; then
  without_block "$logging" && filled logging.properties
else
  # The console drops the block's markers when it saves the file, so an earlier handler may be outside them.
  without_block "$logging" | sed '/^io\.novakms\.audit\.handlers=/d'
  filled logging.properties | sed -E '/^[[:blank:]]*(io\.novakms\.audit\.handlers|java\.util\.logging\.)/d'
fi > "$work/logging"
cmp -s "$work/logging" "$logging" || cat "$work/logging" > "$logging"

# Whatever heap there was; one that isn't there is deleted without a complaint.
sed -n 's|.*<jvm-options>\(-Xmx[^<]*\)</jvm-options>.*|delete-jvm-options \1|p' "$config/domain.xml" | sort -u > "$work/commands"
[ "$target" = server ] || java_option_commands "$work/java" >> "$work/commands"
[ -z "$node_dir" ] || alias_commands >> "$work/commands"
filled server.asadmin | keeping_address >> "$work/commands"
[ -z "$node_dir" ] || node_commands >> "$work/commands"
front_port=$(value HTTP_PORT 0)
had_front=
! target_config | grep -q '<protocol [^>]*name="front-listener"' || had_front=yes
if [ "$front_port" != 0 ]; then
  [ -n "$had_front" ] || cat >> "$work/commands" << END
create-protocol front-listener
create-http --default-virtual-server=server front-listener
create-network-listener --protocol=front-listener --listenerport=$front_port --address=127.0.0.1 --enabled=false front-listener
END
  filled front.asadmin >> "$work/commands"
elif [ -n "$had_front" ]; then
  printf '%s\n' "delete-network-listener front-listener" "delete-protocol front-listener" >> "$work/commands"
fi

# Payara 7 sends no X-Powered-By header, and refuses the setting.
if ! grep -qs '^major_version=[1-6][[:space:]]*$' "$payara/glassfish/config/branding/glassfish-version.properties"; then
  grep -v '\.xpowered-by=' "$work/commands" > "$work/supported"
  mv "$work/supported" "$work/commands"
fi

# Runs the commands on the running domain, and fails if it refuses one.
apply_commands() {
  status=0
  manage multimode --encoding UTF-8 --file "$work/commands" > "$work/output" 2>&1 || status=$?
  # multimode continues after a refused command, and exits with the status of the last one.
  if [ "$status" != 0 ] || grep '^Command .* failed\.' "$work/output" | grep -qv create-password-alias; then
    cat "$work/output" >&2
    return 1
  fi
}
report_node() {
  [ -z "$node_dir" ] || echo "node: $node_dir"
  echo "HTTPS port: $(value HTTPS_PORT), open only while the node is deployed"
  echo "probes: http://127.0.0.1:$(value HEALTH_PORT 8081)/health/ready"
}
refused="the server refused a command, see above; restore.sh undoes the earlier commands"

if [ "$target" != server ]; then
  # An instance has no settings of an administration server, which must still reach it from another machine.
  # Its configuration has no element for MicroProfile Health until that command creates one.
  sed -E -e '/das-config|phone-home|admin-listener\.address|healthcheck-configuration\.endpoint/d' \
    -e 's/^set .*healthcheck-configuration\.enabled=.*/set-microprofile-healthcheck-configuration --enabled=true --endpoint=health/' \
    -e "s/configs\\.config\\.server-config\\./configs.config.$settings./" \
    -e "/^[a-z]+-password-alias /!s/^(create-[a-z-]+|delete-[a-z-]+|set-[a-z-]+) /\\1 --target=$settings /" \
    "$work/commands" > "$work/targeted"
  mv "$work/targeted" "$work/commands"
  apply_commands || fail "$refused"
  report_own_settings
  echo "configured: $settings, the configuration of $target in $domain of $payara"
  report_node
  exit 0
fi

# Payara reports to its makers as soon as it boots, and takes no command against that before.
if ! grep -q '<phone-home-runtime-configuration ' "$config/domain.xml"; then
  sed 's|<config name="server-config">|&<phone-home-runtime-configuration enabled="false"/>|' \
    "$config/domain.xml" > "$work/domain"
  cat "$work/domain" > "$config/domain.xml"
fi

# A new domain has no JMS service for a command to disable. It would create one, with a port open to others.
if ! sed -n '/<config name="server-config">/,/<\/config>/p' "$config/domain.xml" | grep -q '<jms-service'; then
  jms='<jms-service type="DISABLED" default-jms-host="default_JMS_host">'
  jms="$jms<jms-host name=\"default_JMS_host\" host=\"localhost\" port=\"\${JMS_PROVIDER_PORT}\"/></jms-service>"
  sed "s|<config name=\"server-config\">|&$jms|" "$config/domain.xml" > "$work/domain"
  cat "$work/domain" > "$config/domain.xml"
fi

# With commands before it boots, so that what is open by default is never open to others.
filled server-preboot.asadmin | keeping_address > "$work/preboot"
if [ -n "$node_dir" ]; then
  move_admin_port
  node_preboot_commands >> "$work/preboot"
fi
echo "configure.sh: starting $domain to configure it" >&2
# server.asadmin explains both options.
JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS -XX:-UseBASE64Intrinsics" \
  "$payara/bin/asadmin" --terse start-domain --prebootcommandfile "$work/preboot" "$domain" || {
  ! is_stopped || cat "$work/domain.before" > "$config/domain.xml"
  fail "$domain did not start, see above; correct the cause, and run this script again"
}
is_applied=yes
apply_commands || is_applied=
is_protected=yes
echo AS_ADMIN_PASSWORD= > "$work/empty"
! asadmin --port "$management_port" --interactive=false --passwordfile "$work/empty" uptime > /dev/null 2>&1 ||
  is_protected=
asadmin --terse stop-domain "$domain"
[ -n "$is_applied" ] || fail "$refused"
[ -z "$node_dir" ] || record_domain

report_own_settings
echo "configured: $domain of $payara"
report_node
echo "console: http://127.0.0.1:$management_port"
echo "turned off: autodeploy and dynamic reloading; deploy with asadmin or the console"
echo "turned off: JMS, the data grid,${node_dir:+ IIOP,} and plain HTTP and administration from other machines"
echo "start it with: asadmin start-domain $domain; then: asadmin --port $management_port deploy nova-kms.war"
restore="'$here/restore.sh' '$payara' $domain"
echo "to undo: $restore"
other_applications | report_others "$restore"
[ -n "$is_protected" ] ||
  echo "Warning: the administrator has no password, so every user of this machine can read the node's secrets." \
    "Before you start the domain, run: asadmin change-admin-password --domain_name $domain" >&2

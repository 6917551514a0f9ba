#!/bin/sh
# Configures a domain of Payara Server for Nova KMS. A second run changes nothing, and one with
# other values changes those only; restore.sh takes it all back.
#
#   configure.sh PAYARA ENV_FILE [DOMAIN]
#   configure.sh --target INSTANCE PAYARA ENV_FILE [DOMAIN]
#
# INSTANCE  an instance of the domain, such as one of a deployment group, to configure instead of the
#           administration server. Instances that share its configuration get the same values
# PAYARA    the directory of the unpacked server, the one with bin/asadmin
# ENV_FILE  the values; see server.env
# DOMAIN    domain1 where it isn't given
#
# The domain must not be running: it is started for the while, and stopped. With --target, the domain
# must be running, and the instance stopped. Where the administrator has a password,
# AS_ADMIN_PASSWORDFILE names asadmin's file with it.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
. "$here/domain.sh"
. "$here/values.sh"
usage="usage: configure.sh [--target INSTANCE] PAYARA ENV_FILE [DOMAIN]"
target=server
case ${1:-} in
  --target) target=${2:?$usage} && shift 2 ;;
  --target=*) target=${1#*=} && shift ;;
esac
open_domain "${1:-}" "${3:-}"
env_file=${2:?$usage}
[ $# -le 3 ] || fail "$usage"
open_target "$target"

check_env_file
# The first releases had no HEALTH_PORT and no HTTP_PORT.
fill_in HTTPS_ADDRESS HTTPS_PORT HTTP_PORT=0 HEALTH_PORT=8081 TLS_KEYSTORE TLS_ALIAS JAVA_MAX_HEAP AUDIT_LOG
check_port HEALTH_PORT 8081
check_files() {
  check_key_store
  # Java's logging goes on without a file that it can't write.
  audit_directory=$(dirname "$(value AUDIT_LOG)")
  [ -w "$audit_directory" ] || fail "the directory of AUDIT_LOG, $audit_directory, must exist and be writable"
}
if [ "$target" = server ]; then
  check_files
  is_stopped || fail "stop the domain first: asadmin stop-domain $domain"
else
  if [ -e "$(value TLS_KEYSTORE)" ]; then
    check_files
  else
    echo "configure.sh: TLS_KEYSTORE is not on this machine, so $target must find it and AUDIT_LOG on its own" >&2
  fi
  ! is_stopped || fail "start the domain first, which manages $target: asadmin start-domain $domain"
  state=$(JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -Duser.language=en" asadmin --port "$(admin_port)" list-instances "$target") ||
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

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

without_block "$logging" > "$work/logging"
filled logging.properties >> "$work/logging"
cmp -s "$work/logging" "$logging" || cat "$work/logging" > "$logging"

# Whatever heap there was; one that isn't there is deleted without a complaint.
sed -n 's|.*<jvm-options>\(-Xmx[^<]*\)</jvm-options>.*|delete-jvm-options \1|p' "$config/domain.xml" | sort -u > "$work/commands"
filled server.asadmin >> "$work/commands"
front_port=$(value HTTP_PORT 0)
had_front=
! sed -n "/<config [^>]*name=\"$settings\"/,/<\/config>/p" "$config/domain.xml" |
  grep -q '<protocol [^>]*name="front-listener"' || had_front=yes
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
  JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -Duser.language=en" \
    "$payara/bin/asadmin" --port "$(admin_port)" multimode --file "$work/commands" > "$work/output" 2>&1 || status=$?
  cat "$work/output"
  # multimode continues after a refused command, and exits with the status of the last one.
  [ "$status" = 0 ] && ! grep -q '^Command .* failed\.' "$work/output"
}
refused="the server refused a command, see above; restore.sh undoes the earlier commands"

if [ "$target" != server ]; then
  # An instance has no settings of an administration server, which must still reach it from another machine.
  # Its configuration has no element for MicroProfile Health until that command creates one.
  sed -E -e '/das-config|phone-home|admin-listener\.address|healthcheck-configuration\.endpoint/d' \
    -e 's/^set .*healthcheck-configuration\.enabled=.*/set-microprofile-healthcheck-configuration --enabled=true --endpoint=health/' \
    -e "s/configs\\.config\\.server-config\\./configs.config.$settings./" \
    -e "s/^(create-[a-z-]+|delete-[a-z-]+|set-[a-z-]+) /\\1 --target=$settings /" \
    "$work/commands" > "$work/targeted"
  mv "$work/targeted" "$work/commands"
  apply_commands || fail "$refused"
  echo "configured: $settings, the configuration of $target in $domain of $payara"
  exit 0
fi

# Payara reports to its makers as soon as it boots, and takes no command against that before.
if ! grep -q '<phone-home-runtime-configuration ' "$config/domain.xml"; then
  sed 's|<config name="server-config">|&<phone-home-runtime-configuration enabled="false"/>|' \
    "$config/domain.xml" > "$work/domain"
  cat "$work/domain" > "$config/domain.xml"
fi

# With commands before it boots, so that what is open by default is never open to others.
# server.asadmin says why its services start one after the other.
JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS" \
  "$payara/bin/asadmin" start-domain --prebootcommandfile "$here/server-preboot.asadmin" "$domain"
is_applied=yes
apply_commands || is_applied=
asadmin stop-domain "$domain"
[ -n "$is_applied" ] || fail "$refused"
echo "configured: $domain of $payara"

# What configure.sh and restore.sh share; it is read, not run.

# What Payara notes of a domain's instances, in the directory of its configuration, from the first
# command on that changes anything.
instances=.instancestate

# The beginning of the name of each password alias that configure.sh creates.
alias_prefix=nova-kms-tls-

fail() {
  printf '%s: %s\n' "$(basename "$0")" "$*" >&2
  exit 1
}

# Sets payara, domain, config (the domain's directory of configuration), original (the copy), and module (the place
# of nova-kms-payara.jar, which all domains of the server share).
open_domain() {
  [ -n "$1" ] && [ -x "$1/bin/asadmin" ] || fail "there is no bin/asadmin in '$1'"
  payara=$(cd "$1" && pwd)
  domain=${2:-domain1}
  config=$payara/glassfish/domains/$domain/config
  original=$config/nova-kms.original
  module=$payara/glassfish/modules/nova-kms-payara.jar
  [ -f "$config/domain.xml" ] || fail "there is no domain '$domain' in $payara"
}

# Sets settings (the name of the configuration that the instance $1 uses) and logging (its file).
open_target() {
  settings=server-config
  logging=$config/logging.properties
  [ "$1" != server ] || return 0
  settings=$(grep '<server ' "$config/domain.xml" | grep -F " name=\"$1\"" | sed -n 's/.* config-ref="\([^"]*\)".*/\1/p')
  [ -n "$settings" ] ||
    fail "$domain has no instance '$1'; for a deployment group, name each instance that asadmin list-instances shows"
  logging=$config/$settings/logging.properties
  [ -f "$logging" ] || fail "there is no $logging, which $1 needs for its audit log"
}

asadmin() {
  "$payara/bin/asadmin" "$@"
}

is_stopped() {
  asadmin list-domains | grep -q "^$domain not running"
}

admin_port() {
  asadmin list-domains --long | awk -v name="$domain" '$1 == name { print $3 }'
}

# Prints the names of the domain's applications other than the node, and the files that wait in autodeploy.
other_applications() {
  domain_directory=$(dirname "$config")
  grep '<application ' "$config/domain.xml" | grep -v 'object-type="system' | sed -n 's/.* name="\([^"]*\)".*/\1/p' |
    while read -r name; do
      [ -d "$domain_directory/applications/$name/WEB-INF/classes/io/novakms" ] || echo "$name"
    done
  for file in "$domain_directory"/autodeploy/*.?ar; do
    case $file in */nova-kms*.war) continue ;; esac
    [ ! -e "$file" ] || echo "autodeploy/${file##*/}, whose updates are no longer deployed"
  done
}

# The file $1 without what configure.sh added.
without_block() {
  sed '/^# Nova KMS: begin\./,/^# Nova KMS: end\./d' "$1"
}

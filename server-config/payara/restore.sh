#!/bin/sh
# Takes back what configure.sh did to a domain of Payara Server: its configuration is again, byte for
# byte, as it was before the first run. What was deployed or set there since is gone with it. The node's directory
# is not touched, and the domain's directory config stays private to its user.
#
#   restore.sh PAYARA [DOMAIN]
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

here=$(cd "$(dirname "$0")" && pwd)
. "$here/domain.sh"
open_domain "${1:-}" "${2:-}"

if [ ! -d "$original" ]; then
  echo "nothing to restore: $domain of $payara"
  exit 0
fi
is_stopped || fail "stop the domain first: asadmin stop-domain $domain"

# Other aliases stay, because one of them may be the only copy of a password.
sed -n "s/.*\\\${ALIAS=\\(${alias_prefix}[^}]*\\)}.*/\\1/p" "$config/domain.xml" | sort -u | while read -r name; do
  # Payara's default master password is public.
  "${JAVA_HOME:+$JAVA_HOME/bin/}keytool" -delete -alias "$name" -keystore "$config/domain-passwords" \
    -storepass changeit > /dev/null 2>&1 ||
    echo "restore.sh: the password alias $name remains; once the domain runs: asadmin delete-password-alias $name" >&2
done

# Nothing is lost where this is interrupted: the copy goes last, and in one step.
take_back() {
  cp -p "$original/$1" "$config/$1.restored"
  mv "$config/$1.restored" "$config/$1"
}
if [ -f "$original/$instances" ]; then take_back "$instances"; else rm -f "$config/$instances"; fi
take_back logging.properties
# Those of the instances that configure.sh --target has set up.
for saved in "$original"/*.logging; do
  directory=$config/$(basename "$saved" .logging)
  [ ! -d "$directory" ] || cp -p "$saved" "$directory/logging.properties"
done
take_back domain.xml
rm -rf "$original.done"
mv "$original" "$original.done"
rm -r "$original.done"
# The module stays while another domain is configured.
set -- "$payara"/glassfish/domains/*/config/nova-kms.original
[ -d "$1" ] || rm -f "$module" 2> /dev/null || echo "restore.sh: this user can't delete $module, which remains" >&2
echo "restored: $domain of $payara"

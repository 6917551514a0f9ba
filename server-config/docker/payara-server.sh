#!/bin/sh
# The process of a container with Payara Server:
#
#   payara-server.sh PAYARA STATE
#
# PAYARA  the directory of the server, which may be read-only
# STATE   a directory that the server may write to
#
# The server runs on a copy of the domain that the image has, so that every start is the first. Java is
# the container's only process then, and gets its signals: asadmin only says how it would start it.
set -eu

# A core dump would contain the master secret.
# shellcheck disable=SC3045 # Every shell on Linux has -c.
ulimit -c 0

payara=$1
domains=$2/domains
deploy=${DEPLOY:-$(dirname "$0")/deploy.asadmin}
rm -rf "$domains"
cp -R "$payara/glassfish/domains" "$domains"

# Without its key store the server would start, and no client could connect.
key_store=$(sed -n 's/.* key-store="\([^"]*\)".*/\1/p' "$domains/domain1/config/domain.xml" | head -n 1)
[ -z "$key_store" ] || [ -r "$key_store" ] || {
  echo "payara-server.sh: the user $(id -u) can't read $key_store, and TLS needs it" >&2
  exit 1
}

# Without a password of the administrator, whoever reaches the container's 127.0.0.1, as all containers of a pod do,
# could steer the server. So there is a new one at each start, for tools/node-control.sh; asadmin needs none for the
# server's own user. A domain that has one keeps it.
(
  umask 077
  passwords=$domains/domain1/config/operator.password
  password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf 'AS_ADMIN_PASSWORD=\nAS_ADMIN_NEWPASSWORD=%s\n' "$password" > "$passwords"
  if "$payara/bin/asadmin" --user admin --passwordfile "$passwords" \
    change-admin-password --domaindir "$domains" --domain_name domain1 > /dev/null 2>&1; then
    echo "AS_ADMIN_PASSWORD=$password" > "$passwords"
  else
    rm "$passwords"
  fi
)

# Beginning with the program, one argument a line; an empty line ends them.
line=$("$payara/bin/asadmin" start-domain --dry-run --verbose --domaindir "$domains" \
  --postbootcommandfile "$deploy" domain1 | sed -n '2,/^$/p')
newline='
'
set -f
IFS=$newline
# shellcheck disable=SC2086 # Split at the ends of lines, and there only.
set -- $line
unset IFS
# The server would stay up without a node that can't start.
java=$1
shift
set -- "$java" -Dkms.exit.on.failed.start=true "$@"
# What asadmin would write to it: the password of the domain's own key store, which is Payara's default
# for everybody, and keeps nothing.
exec "$@" << END
AS_ADMIN_MASTERPASSWORD=changeit
END

# What configure.sh reads and checks before it changes anything; it is read, not run. wildfly/values.sh is a
# symbolic link to this file, and a copy of it in the release archive.

# Refuses an env file with line ends of Windows: a shell that loads it for the server would take them for a
# part of each value. Warns about each malformed line, without its text, which may be a secret.
check_env_file() {
  [ -f "$env_file" ] && [ -r "$env_file" ] || fail "there is no file '$env_file' that can be read"
  ! grep -q "$(printf '\r')\$" "$env_file" ||
    fail "$env_file has Windows line endings; remove them with: sed -i 's/\\r\$//' $env_file"
  LC_ALL=C sed -n '1s/^[^[:print:][:space:]]*//; /^[[:space:]]*$/d; /^[[:blank:]]*[#;]/d
    /^[[:blank:]]*[A-Za-z_][A-Za-z0-9_]*=/!=' "$env_file" | while read -r number; do
    echo "$(basename "$0"): line $number of $env_file is ignored; write NAME=value, with the whole value on one line" >&2
  done
}

# The value of one name, as a shell and systemd read it. A missing one is the second argument, where there is
# one, and else ends the script.
value() {
  found=$(sed -n "s/^$1=//p" "$env_file" | tail -n 1 | sed 's/[[:blank:]]*$//')
  case $found in
    \"*[\$\`\\]*\") fail "$1 has a \$, \` or \\ in double quotes; put it into single ones, in $env_file" ;;
    \"?*\" | \'?*\')
      found=${found#?}
      found=${found%?}
      ;;
    \"\" | \'\') found= ;;
    \"* | \'*) fail "$1 begins with a quote, and does not end with it, in $env_file" ;;
    *[[:blank:]]\#*) fail "$1 is followed by a comment, which systemd would read as part of the value; move the comment to its own line in $env_file" ;;
  esac
  if [ -z "$found" ]; then
    ! grep -v '^[[:blank:]]*#' "$env_file" | grep -v "^$1=" |
      grep -iq "\(^\|[^A-Za-z0-9_]\)$1[[:blank:]]*=" ||
      fail "$env_file has $1, but not as $1=VALUE: the line must not start with a blank, a byte order mark or export, and must have no blank before the ="
    found=${2:-}
    [ -n "$found" ] || fail "$env_file does not set $1"
  fi
  printf '%s' "$found"
}

# Sets fill, with which sed puts the values of these names in their places. One that sed or the server's
# tool could take for more than a value is refused. NAME=VALUE has a value for files without that name.
fill_in() {
  fill=
  for name; do
    default=
    case $name in *=*) default=${name#*=} ;; esac
    name=${name%%=*}
    text=$(value "$name" "$default")
    case $text in
      *[!A-Za-z0-9._/-]*) fail "$name may have letters, digits and the characters . _ / - only" ;;
    esac
    fill="$fill s|@$name@|$text|g;"
  done
}

# The file $1 beside the script with the values in it, and without what editors on Windows save with it: the
# ends of their lines, a byte order mark, and the zeros of UTF-16. Its last line has an end, for what follows.
filled() {
  tr -d '\000\r' < "$here/$1" | LC_ALL=C sed "1s/^[^[:print:][:space:]]*//; $fill" | awk 1
}

# Warns where something listens already at the port that this name has, as another node on this machine does.
# Only Linux tells.
check_port() {
  port=$(value "$1" "$2")
  ! awk -v "port=$(printf ':%04X' "$port" 2> /dev/null)" \
    '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }' \
    /proc/net/tcp /proc/net/tcp6 2> /dev/null ||
    echo "$(basename "$0"): something listens at port $port already; another node on this machine needs another $1 in $env_file" >&2
}

# Refuses a key store with which no client could connect. Exports its password.
check_key_store() {
  key_store=$(value TLS_KEYSTORE)
  alias=$(value TLS_ALIAS)
  TLS_KEYSTORE_PASSWORD=$(value TLS_KEYSTORE_PASSWORD)
  export TLS_KEYSTORE_PASSWORD
  [ -f "$key_store" ] && [ -r "$key_store" ] || fail "there is no $key_store that can be read, for TLS_KEYSTORE"
  keytool=${JAVA_HOME:+$JAVA_HOME/bin/}keytool
  command -v "$keytool" > /dev/null || {
    echo "$(basename "$0"): there is no $keytool, so the key store was not checked" >&2
    return 0
  }
  listed=$("$keytool" -J-Duser.language=en -J-Duser.country=US -list -storetype PKCS12 \
    -storepass:env TLS_KEYSTORE_PASSWORD -keystore "$key_store" 2>&1) ||
    case $listed in
      *"password was incorrect"*) fail "TLS_KEYSTORE_PASSWORD is not the password of $key_store" ;;
      *) fail "$key_store is not a PKCS#12 file, or damaged: $listed" ;;
    esac
  keys=$(printf '%s\n' "$listed" | sed -n 's/,.*, PrivateKeyEntry.*//p')
  [ -n "$keys" ] || fail "$key_store has no private key; make it with openssl pkcs12 -export -inkey KEY -in CHAIN -name $alias"
  # Servers tell upper case from lower case, and Java has all aliases in lower case.
  found=$(printf '%s\n' "$keys" | grep -ixF -e "$alias" | head -n 1)
  [ -n "$found" ] ||
    fail "$key_store has no private key with the alias $alias; set TLS_ALIAS to the one that it has: $(printf '%s' "$keys" | tr '\n' ' ')"
  fill="s|@TLS_ALIAS@|$found|g; $fill"
}

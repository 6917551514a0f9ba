# What both servers' configure.sh read, check and report; it is read, not run. wildfly/values.sh is a
# symbolic link to this file, and a copy of it in the release archive.

node_dir=

# Opens the values in $1, which is a node's directory or an env file. Sets env_file, and node_dir, which is the
# directory's absolute path, or empty for an env file.
open_values() {
  env_file=$1
  if [ ! -d "$1" ]; then
    [ -e "$1" ] || fail "there is no file or directory '$1'; nova-kms init creates a node's directory"
    [ ! -f "$(dirname "$1")/tls.properties" ] || [ "$(basename "$1")" != node.env ] || grep -qs TLS_KEYSTORE "$1" ||
      fail "name the node's directory, $(dirname "$1"), instead of its node.env"
    check_env_file
    return
  fi
  node_dir=$(CDPATH='' cd -- "$1" 2> /dev/null && pwd) || fail "the user $(id -un) can't read $1; run this as the node's user"
  env_file=$node_dir/node.env
  for file in node.env tls.properties; do
    [ -e "$node_dir/$file" ] || fail "$node_dir has no $file; name a directory that nova-kms init created"
    [ -r "$node_dir/$file" ] || fail "the user $(id -un) can't read $node_dir/$file; run this as the node's user"
  done
  [ "$(node_env | LC_ALL=C tr -dc '\000' | wc -c)" -eq 0 ] || fail "$env_file has a NUL character; save it as UTF-8"
}

# Prints the node's node.env in UTF-8.
node_env() {
  case $(od -An -N4 -tx1 "$env_file" | tr -d ' ') in
    fffe0000 | 0000feff) iconv -f UTF-32 -t UTF-8 ;;
    fffe* | feff*) iconv -f UTF-16 -t UTF-8 ;;
    *) cat ;;
  esac < "$env_file"
}

# Prints the value of the setting $1 in the node's node.env, or nothing. It reads the file as the node does
# (SettingsFile.java), and NodeValuesTest compares the two. The escapes are Unicode's blanks and typographic quotes.
node_setting() {
  node_env | LC_ALL=C tr '\r' '\n' | LC_ALL=C awk -v "name=$1" '
    function stripped(text) {
      sub("^" blank "+", "", text)
      sub(blank "+$", "", text)
      return text
    }
    function isQuoted(text, left, right,   end) {
      if (index(text, left) != 1) return 0
      text = substr(text, length(left) + 1)
      end = index(text, right)
      if (!end || substr(text, end + length(right)) !~ "^" blank "*(#.*)?$") return 0
      value = stripped(substr(text, 1, end - 1))
      return 1
    }
    BEGIN { blank = "([ \t\f\v]|\302\240|\357\273\277|\342\200[\200-\213\257]|\343\200\200)" }
    {
      line = stripped($0)
      sub(/^export[ \t]/, "", line)
      equals = index(line, "=")
      if (!equals || stripped(substr(line, 1, equals - 1)) != name) next
      value = stripped(substr(line, equals + 1))
      if (!isQuoted(value, "\"", "\"") && !isQuoted(value, "\047", "\047") && !isQuoted(value, "\342\200\234", "\342\200\235"))
        sub("(" blank "+#|#" blank ").*", "", value)
    }
    END { printf "%s", value }'
}

# Prints the property javax.net.ssl.$1 of the node's tls.properties. wildfly/standalone.conf reads it in the same way.
tls_property() {
  tr -d '\r' < "$node_dir/tls.properties" |
    sed -n "s/^[[:blank:]]*javax\.net\.ssl\.$1[[:blank:]]*[=:][[:blank:]]*//p" | tail -n 1 | sed 's/\\\(.\)/\1/g'
}

# Prints the value that a node's directory has for the name $1 of server.env, or else $2. Paths are absolute.
node_value() {
  missing="$env_file does not set $1"
  case $1 in
    NODE_DIR) found=$node_dir ;;
    TLS_KEYSTORE) found=$(tls_property keyStore) missing="$node_dir/tls.properties does not set javax.net.ssl.keyStore" ;;
    TLS_KEYSTORE_PASSWORD)
      found=$(tls_property keyStorePassword) missing="$node_dir/tls.properties does not set javax.net.ssl.keyStorePassword"
      ;;
    *) found=$(node_setting "$1") ;;
  esac
  [ -n "$found" ] || case $1 in
    HTTPS_ADDRESS) found=0.0.0.0 ;;
    TLS_ALIAS) found=nova-kms ;;
    JAVA_MAX_HEAP) found=1g ;;
    AUDIT_LOG) found=audit.log ;;
    # Nodes that share a machine differ in HEALTH_PORT. Its default, 8081, gives WildFly's usual 9990.
    MANAGEMENT_PORT) found=$(node_value HEALTH_PORT 8081) && found=$((found + 1909)) || exit 1 ;;
    *) found=${2:-} ;;
  esac
  [ -n "$found" ] || fail "$missing"
  case $1 in
    *_PORT)
      found=$(printf '%s\n' "$found" | sed -n 's/^0*\([0-9]\{1,5\}\)$/\1/p')
      [ -n "$found" ] && [ "$found" -le 65535 ] || fail "set $1 to a port number up to 65535, in $env_file"
      ;;
    TLS_KEYSTORE | AUDIT_LOG) [ "${found#/}" != "$found" ] || found=$node_dir/$found ;;
  esac
  printf '%s' "$found"
}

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
  if [ -n "$node_dir" ]; then
    node_value "$@"
    return
  fi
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

# Prints the value of $1 if the operator chose one. Otherwise the server's own setting applies.
chosen() {
  if [ -n "$node_dir" ]; then node_setting "$1"; else value "$1"; fi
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
    case ${node_dir:+path:}$name in
      path:NODE_DIR | path:TLS_KEYSTORE | path:AUDIT_LOG)
        case $text in
          *[\"\\\$\`[:cntrl:]]*) fail "the server can't use the path $text, which contains \", \\, \$, \` or a control character; rename it" ;;
        esac
        text=$(printf '%s\n' "$text" | sed 's/[&|]/\\&/g')
        ;;
      *)
        case $text in
          *[!A-Za-z0-9._/-]*) fail "$name may have letters, digits and the characters . _ / - only" ;;
        esac
        ;;
    esac
    fill="$fill s|@$name@|$text|g;"
  done
}

# Adds the size of each of the audit log's ten files to fill.
fill_in_audit_size() {
  audit_bytes=$(value KMS_AUDIT_LOG_BYTES 268435456)
  printf '%s\n' "$audit_bytes" | grep -Eqx '[1-9][0-9]{6,14}' ||
    fail "KMS_AUDIT_LOG_BYTES must be a number of bytes, such as 268435456, in $env_file"
  fill="s|@AUDIT_FILE_BYTES@|$((audit_bytes / 10))|g; s|@AUDIT_FILE_KIB@|$((audit_bytes / 10240))|g; $fill"
}

# The file $1 beside the script with the values in it, and without what editors on Windows save with it: the
# ends of their lines, a byte order mark, and the zeros of UTF-16. Its last line has an end, for what follows.
filled() {
  tr -d '\000\r' < "$here/$1" | LC_ALL=C sed "1s/^[^[:print:][:space:]]*//; $fill" | awk 1
}

# Succeeds if something listens at the port $1. Only Linux tells.
is_listening() {
  awk -v "port=$(printf ':%04X' "$1" 2> /dev/null)" \
    '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }' \
    /proc/net/tcp /proc/net/tcp6 2> /dev/null
}

# Warns where something listens already at the port that this name has, as another node on this machine does.
check_port() {
  port=$(value "$1" "$2")
  ! is_listening "$port" ||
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
      *"password was incorrect"*)
        [ -z "$node_dir" ] || fail "the password in $node_dir/tls.properties is not that of $key_store"
        fail "TLS_KEYSTORE_PASSWORD is not the password of $key_store"
        ;;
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

# Prints the bytes of a size in Java's notation, or 0 for any other text.
# WildFly's configure.sh copies the functions named kms_* into standalone.conf.
kms_bytes() (
  number=${1%[kKmMgGtT]}
  case $number in '' | 0* | *[!0-9]* | ???????????????*) number=0 ;; esac
  case $1 in *[kK]) bits=10 ;; *[mM]) bits=20 ;; *[gG]) bits=30 ;; *[tT]) bits=40 ;; *) bits=0 ;; esac
  echo $((number << bits))
)

# Prints a line "OLD NEW" for the maximum heap, and then for each of the Java options $2 that must change with it.
# The heap is $1. If that is empty, the options keep their heap, or get 1g if theirs is smaller.
kms_java_options() (
  set -f
  options=$(printf '%s' "$2" | tr -d "\"'")
  last() {
    found=
    for option in $options; do
      for flag; do
        case $option in "$flag"*) found=$option size=${option#"$flag"} ;; esac
      done
    done
    [ -n "$found" ]
  }
  heap=${1:-1g}
  [ -n "$1" ] || for flags in '-Xms -XX:InitialHeapSize=' '-Xmx -XX:MaxHeapSize='; do
    if last $flags && [ "$(kms_bytes "$size")" -ge "$(kms_bytes "$heap")" ]; then heap=$size; fi
  done
  last -Xmx -XX:MaxHeapSize= || last -XX:MaxRAMPercentage= || found=none
  echo "$found -Xmx$heap"
  limit=$(kms_bytes "$heap")
  # Java refuses to start if one of these exceeds the heap. A size from a variable may do so.
  for name in -Xms -XX:InitialHeapSize= -XX:MinHeapSize= -XX:SoftMaxHeapSize=; do
    last "$name" || continue
    [ "${size#*\$}" = "$size" ] && [ "$(kms_bytes "$size")" -le "$limit" ] || echo "$found $name$heap"
  done
  # The young generation must leave room for the store.
  for name in -Xmn -XX:NewSize= -XX:MaxNewSize=; do
    ! last "$name" || [ "$(kms_bytes "$size")" -lt "$limit" ] || echo "$found $name$((limit / 3 >> 20))m"
  done
  ! last -XX:-ExitOnOutOfMemoryError || echo "$found -XX:+ExitOnOutOfMemoryError"
)

# Describes the output of kms_java_options, from standard input.
kms_report_java_options() (
  while read -r old new; do
    if [ "$old" = "$new" ]; then echo "kept: Java option $old"; else echo "changed: Java option: $old -> $new"; fi
  done
)

# Refuses a Java on which the server could not load the WAR.
check_java() {
  case $("${JAVA_HOME:+$JAVA_HOME/bin/}java" -fullversion 2>&1) in
    *'version "1'[.0-9]* | *'version "2'[0-4]*) fail "Nova KMS needs Java 25 or newer; set JAVA_HOME to it, also for the server" ;;
  esac
}

# Refuses a heap with which no server starts.
check_heap() {
  [ "$(kms_bytes "$(value JAVA_MAX_HEAP)")" -ge $((64 << 20)) ] ||
    fail "JAVA_MAX_HEAP is $(value JAVA_MAX_HEAP); set it to a size such as 768m or 2g, in $env_file"
}

# Prints the elements and attributes of the XML file $1, one on each line: a path, a tab and a value.
xml_settings() {
  LC_ALL=C awk -v 'RS=<' '
    /^!--/ || isComment { isComment = !/-->/; next }
    /^\// { depth--; next }
    /^[A-Za-z]/ {
      gsub(/[\t\r\n]/, " ")
      element = rest = $0
      sub(/[ \/>].*/, "", element)
      if (match(rest, / (name|category)="[^"]*"/) || element == "subsystem" && match(rest, / xmlns="[^"]*"/)) {
        split(substr(rest, RSTART, RLENGTH), quoted, "\"")
        if (element == "subsystem") gsub(/^urn:(jboss:domain|wildfly):|:.*/, "", quoted[2])
        element = element "=" quoted[2]
      }
      path[depth + 1] = depth ? path[depth] "/" element : ""
      print path[++depth] "\t"
      while (match(rest, /[^ =]+="[^"]*"/)) {
        split(substr(rest, RSTART, RLENGTH), quoted, /=?"/)
        rest = substr(rest, RSTART + RLENGTH)
        if (depth > 1 && quoted[1] !~ /^(xmlns|name$)/) print path[depth] " " quoted[1] "\t" quoted[2]
      }
      if (rest ~ /\/>/) depth--
    }' "$1"
}

# Names each value in the file $1 that differs in $2. Both are lists such as those of xml_settings. Comparing the
# results also covers commands that an operator has added.
report_changes() {
  LC_ALL=C awk -F '\t' '
    function brief(path,   parts, count, i, text) {
      count = split(path, parts, "/")
      for (i = 1; i < count; i++) if (parts[i] ~ /=/) text = parts[i] "/"
      return text parts[count]
    }
    FILENAME == ARGV[1] { now[$1] = $2; unchanged[$0]; next }
    $0 in unchanged { next }
    tolower($1) ~ /password|secret|credential|token/ && $2 != "" { $2 = "(hidden)"; if ($1 in now) now[$1] = $2 }
    removed != "" && index($1, removed " ") == 1 { lines[total] = lines[total] substr($1, length(removed) + 1) "=" $2; next }
    $2 == "" && !($1 in now) { removed = $1; lines[++total] = "removed: " brief($1); next }
    { lines[++total] = "changed: " brief($1) ": " $2 " -> " ($1 in now ? now[$1] : "the default") }
    END { for (n = 1; n <= total; n++) print lines[n] }' "$2" "$1"
}

# Warns about the other applications in the server, which standard input names, one on each line. $1 is the
# command that undoes the configuration.
report_others() {
  others=$(sed 's/^/  /')
  [ -z "$others" ] || printf '%s\n' "Warning: this server has other applications:" "$others" \
    "An application in the node's server can read the master secret, so give the node a server of its own." \
    "To undo all changes, run: $1" >&2
}

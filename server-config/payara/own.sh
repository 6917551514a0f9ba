# Keeps or reports the settings that a domain had before configure.sh. It is read, not run, by that script, which sets
# the variables.
# shellcheck shell=sh disable=SC2154

# Prints the target's part of domain.xml.
target_config() {
  sed -n "/<config [^>]*name=\"$settings\"/,/<\/config>/p" "$config/domain.xml"
}

# Prints the target's Java options, without the range of Java versions that one may begin with.
java_options() {
  target_config | awk -v 'RS=<' '/^!--/ || isComment { isComment = !/-->/; next } sub(/^jvm-options>(\[[^]]*\])?/, "")'
}

# Replaces Java options in domain.xml as the file $1 says, because a domain may be unable to start with its own.
replace_java_options() {
  while read -r old new; do
    old=$(printf '%s\n' "$old" | sed 's/[][\\.*$|]/[&]/g')
    sed "/<config [^>]*name=\"$settings\"/,/<\/config>/s|\([]>]\)$old</jvm-options>|\1$new</jvm-options>|" \
      "$config/domain.xml" > "$work/domain"
    cmp -s "$work/domain" "$config/domain.xml" || cat "$work/domain" > "$config/domain.xml"
  done < "$1"
}

# Prints the commands that do the same for an instance, whose domain is running. server.asadmin creates the heap.
java_option_commands() {
  sed 's/:/\\:/g' "$1" | while read -r old new; do
    case $old in none | -Xmx*) ;; *) printf "delete-jvm-options '%s'\n" "$old" ;; esac
    case $new in -Xmx* | *OutOfMemoryError) ;; *) printf "create-jvm-options '%s'\n" "$new" ;; esac
  done
}

# Copies commands from standard input. Without HTTPS_ADDRESS, it omits those that would move the HTTPS listener.
keeping_address() {
  if [ -n "$(chosen HTTPS_ADDRESS)" ]; then cat; else grep -v 'http-listener-2\.address='; fi
}

# Prints the settings of the domain and of the target's log, for report_changes.
domain_settings() {
  xml_settings "$config/domain.xml"
  awk -F = '/^[A-Za-z].*=./ { last[$1] = substr($0, length($1) + 2) }
    END { for (name in last) print name "\t" last[name] }' "$logging" | sort
}

# Copies settings from standard input, and adds those that Payara no longer saves because they equal its default.
# Such a setting has the value that a command gave it, or else its former one.
with_defaults() {
  touch "$work/preboot"
  awk -F '\t' '
    part == "now" { now[$1]; print; next }
    part == "commands" {
      if (sub(/^set /, ".")) given[substr($0, 1, index($0, "=") - 1)] = substr($0, index($0, "=") + 1)
      next
    }
    !($1 in now) {
      element = dotted = $1
      gsub(/[\/= ]/, ".", dotted)
      if (sub(/ [^ ]*$/, "", element) && element in now) print $1 "\t" (dotted in given ? given[dotted] : $2)
    }' part=now - part=commands "$work/preboot" "$work/commands" part=before "$work/before"
}

report_own_settings() {
  kms_report_java_options < "$work/java"
  [ -n "$(chosen HTTPS_ADDRESS)" ] || target_config | sed -n '/<network-listener [^>]*name="http-listener-2"/{
    s/.* address="\([^"]*\)".*/kept: the HTTPS address \1; set HTTPS_ADDRESS for another one/p
  }'
  domain_settings | with_defaults > "$work/after"
  report_changes "$work/before" "$work/after"
}

package io.novakms.config;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds settings that this node does not know: those called {@code KMS_*}, and those whose name is
 * almost that of one that it does.
 */
final class UnknownSettings {
  private static final String PREFIX = "KMS_";

  /** What a server reads that the files of {@code server-config} have set up. */
  private static final Set<String> OF_SERVERS = Set.of("TLS_KEYSTORE_PASSWORD");

  /** The passwords of people, which a server inherits if it starts from their shell. */
  private static final Set<String> OF_COMMAND =
      Set.of("KMS_OWNER_PASSWORD", "KMS_CUSTODIAN_PASSWORD", "KMS_JMX_PASSWORD");

  /** How many letters there are to each wrong one where a name is surely meant. */
  private static final int SURE = 5;

  private static final Pattern PROFILE = Pattern.compile("^%[^.]+\\.(?=[A-Z_]+$)");
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Z_]{1,48}|[a-z_]{1,48}");
  private static final Pattern WORDS = Pattern.compile("_");

  // What Kubernetes sets in every container for a service whose name starts with "kms".
  private static final Pattern KUBERNETES =
      Pattern.compile(
          "KMS_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.+)?)");
  private static final Pattern KUBERNETES_PORT = Pattern.compile("KMS_(.+_)?PORT");
  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  private final Set<String> known = new LinkedHashSet<>();

  UnknownSettings() {
    known.add(Profiles.VARIABLE);
    // On Kubernetes, the backup job reads this from the nodes' settings.
    known.add("KMS_BACKUP_MAX_AGE_DAYS");
    Settings.ALL.stream().flatMap(Setting::names).forEach(known::add);
  }

  /** Returns an entry for each unknown setting, by name. Their values are not shown. */
  List<IgnoredSetting> in(Sources config) {
    Set<String> unknown = new LinkedHashSet<>();
    for (String listed : config.all().flatMap(s -> s.getPropertyNames().stream()).toList()) {
      String name = PROFILE.matcher(listed).replaceFirst("");
      boolean isMeant = isOwn(name) ? !isFromKubernetes(config, name) : isAlmostKnown(name);
      if (isMeant && !known.contains(name) && !isReadInCapitals(config, name)) {
        unknown.add(name);
      }
    }
    return unknown.stream().sorted().map(this::entry).toList();
  }

  /** A name without the prefix may be another program's, so it can't stop the node. */
  private IgnoredSetting entry(String name) {
    IgnoredSetting entry = new IgnoredSetting(subject(name), warning(name));
    return isOwn(name) && isAlmostKnown(name) && !OF_COMMAND.contains(name)
        ? entry.refusedAtStart("only the exact name of a setting. Correct it, or remove it")
        : entry;
  }

  /** Payara lists a password alias in lower case, and finds it in any case. */
  private boolean isReadInCapitals(Sources config, String name) {
    return known.contains(capitals(name))
        && config
            .all()
            .filter(source -> source.getPropertyNames().contains(name))
            .allMatch(
                source ->
                    !source.getPropertyNames().contains(capitals(name))
                        && source.getValue(capitals(name)) != null);
  }

  private static boolean isOwn(String name) {
    return capitals(name).startsWith(PREFIX);
  }

  /**
   * Other programs have variables for proxies that differ from these by a letter or two, and names
   * with dots are those of Java's system properties.
   */
  private boolean isAlmostKnown(String name) {
    String typed = capitals(name);
    return !OF_SERVERS.contains(name)
        && !typed.endsWith("PROXY")
        && !typed.contains(".")
        && known.stream().anyMatch(near -> Spelling.isWithin(typed.length() / SURE, typed, near));
  }

  /** Names count only as they are written, though shells and editors of files have other habits. */
  private static String capitals(String name) {
    return name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** A mistyped separator makes a value, which may be secret, a part of the name. */
  private static String subject(String name) {
    return PLAIN_NAME.matcher(name).matches() ? name : "an unknown name";
  }

  private String warning(String name) {
    if (OF_COMMAND.contains(name)) {
      return name
          + " is a password for the nova-kms command, and no node needs it; remove it from the"
          + " server's environment";
    }
    return name
        + " is not a setting of this node and has no effect"
        + nearest(capitals(name)).map(near -> "; did you mean " + near + "?").orElse("");
  }

  // Some settings carry the prefix and some do not, so its presence counts for nothing.
  private Optional<String> nearest(String name) {
    return known.stream()
        .min(Comparator.comparingInt(candidate -> Spelling.distance(bare(name), bare(candidate))))
        .filter(near -> Spelling.distance(bare(name), bare(near)) <= bare(name).length() / 3)
        .or(() -> sharingWords(name));
  }

  private Optional<String> sharingWords(String name) {
    return known.stream()
        .filter(candidate -> sharedWords(name, candidate) > 0)
        .max(
            Comparator.<String>comparingLong(candidate -> sharedWords(name, candidate))
                .thenComparing(candidate -> -Spelling.distance(bare(name), bare(candidate))));
  }

  private static long sharedWords(String a, String b) {
    Set<String> words = Set.of(WORDS.split(bare(b)));
    return WORDS.splitAsStream(bare(a)).distinct().filter(words::contains).count();
  }

  private static String bare(String name) {
    return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
  }

  private static boolean isFromKubernetes(Sources config, String name) {
    return KUBERNETES.matcher(name).matches()
        || KUBERNETES_PORT.matcher(name).matches()
            && config.raw(name, List.of()).stream()
                .anyMatch(value -> SERVICE_URL.matcher(value).matches());
  }
}

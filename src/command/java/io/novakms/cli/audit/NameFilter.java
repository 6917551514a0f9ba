package io.novakms.cli.audit;

import io.novakms.admin.AppRestore;
import io.novakms.audit.AuditLog;
import io.novakms.crypto.Sha256;
import io.novakms.model.SecretName;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Selects the events of one key, path or secret, and those of its copies from backups. */
final class NameFilter {
  private static final Pattern COPIES = Pattern.compile(AppRestore.ROOT + "([\\w.-]{1,64})/");

  private final String name;
  private final List<String> keys;
  private final Set<String> keyHashes = new HashSet<>();
  private final String pathHash;
  private final List<String> copies;
  private final Set<String> otherCopies = new TreeSet<>();
  private boolean hasSeenHashes;

  /**
   * Creates a filter that also knows the hashes of the name under these names of {@code copies}.
   */
  NameFilter(String name, List<String> copies) {
    this.name = name;
    this.keys = List.of(name, SecretName.KEY_PREFIX + name);
    this.pathHash = Sha256.hexOf(name);
    this.copies = copies;
    for (String key : keys) {
      keyHashes.add(Sha256.hexOf(key));
      copies.forEach(copy -> keyHashes.add(Sha256.hexOf(AppRestore.ROOT + copy + "/" + key)));
    }
  }

  boolean matches(Event event) {
    return event.field("key").filter(this::isKeyOrCopy).isPresent()
        || event.field("key_sha256").filter(keyHashes::contains).isPresent()
        || event.field("path").filter(AuditLog.shortened(name)::equals).isPresent()
        || event.field("path_sha256").filter(pathHash::equals).isPresent();
  }

  /** Learns from any event which copies operators have made. */
  void observe(Event event) {
    hasSeenHashes |= event.fields().has("key_sha256");
    event
        .field("detail")
        .map(COPIES::matcher)
        .filter(Matcher::find)
        .map(copy -> copy.group(1))
        .filter(copy -> !copies.contains(copy))
        .ifPresent(otherCopies::add);
  }

  /** Says how to find the copies that hashes have hidden from this search. */
  Optional<String> advice() {
    return hasSeenHashes && !otherCopies.isEmpty()
        ? Optional.of(
            "Names are hashed. To also search the copies from backups, add --restored-as "
                + String.join(",", otherCopies))
        : Optional.empty();
  }

  private boolean isKeyOrCopy(String logged) {
    Matcher copy = COPIES.matcher(logged);
    return isKeyUnder("", logged) || copy.lookingAt() && isKeyUnder(copy.group(), logged);
  }

  private boolean isKeyUnder(String prefix, String logged) {
    return keys.stream().anyMatch(key -> AuditLog.shortened(prefix + key).equals(logged));
  }
}

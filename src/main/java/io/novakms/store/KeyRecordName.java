package io.novakms.store;

import io.novakms.model.AppId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a key record, which holds what the cluster knows about an app's keys
 * (docs/design/keys.md). Key records are stored beside the {@linkplain LedgerKeys ledgers}, under
 * {@code KIND/APP} or {@code KIND/APP/SUFFIX}.
 *
 * @param kind lower-case letters
 * @param app {@link AppId#CLUSTER} for a record about the whole cluster
 * @param suffix empty, or up to 128 lower-case letters, digits and hyphens
 */
public record KeyRecordName(String kind, AppId app, String suffix) {
  private static final Pattern KIND = Pattern.compile("[a-z]{1,32}");
  private static final Pattern SUFFIX = Pattern.compile("[a-z0-9-]{1,128}");
  private static final Pattern KEY =
      Pattern.compile("(" + KIND + ")/(0|[1-9][0-9]{0,76})(?:/(" + SUFFIX + "))?");

  /** The record of the start. */
  public static final KeyRecordName STARTED = of("started", AppId.CLUSTER);

  /** The record that says since when the use of keys is known. */
  public static final KeyRecordName COVERAGE = of("coverage", AppId.CLUSTER);

  /** The kind of the markers of processes that may have notes on the use of keys. */
  public static final String RUN_KIND = "run";

  /** The kind of the records that hold the notes on the use of an app's keys. */
  public static final String USAGE_KIND = "usage";

  /** The kind of the records that hold an app's locks. */
  public static final String LOCKS_KIND = "locks";

  /** The kind of the copies of locks that the merge of a backup has displaced. */
  public static final String DISPLACED_KIND = "displaced";

  /** Throws {@link IllegalArgumentException} if the kind or the suffix is malformed. */
  public KeyRecordName {
    if (!KIND.matcher(kind).matches() || !suffix.isEmpty() && !SUFFIX.matcher(suffix).matches()) {
      throw new IllegalArgumentException("the name of a key record is malformed");
    }
  }

  /** Returns the name without a suffix. */
  public static KeyRecordName of(String kind, AppId app) {
    return new KeyRecordName(kind, app, "");
  }

  /** Returns the name that {@code key} stands for; empty if it is not the key of a key record. */
  public static Optional<KeyRecordName> parse(String key) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String suffix = parts.group(3) == null ? "" : parts.group(3);
    return Optional.of(new KeyRecordName(parts.group(1), AppId.parse(parts.group(2)), suffix));
  }

  /** Returns whether a stored record is a key record. The key of a ledger starts with a digit. */
  public static boolean isKeyRecord(AppId app, String key) {
    return LedgerKeys.isNamespace(app) && !key.isEmpty() && key.charAt(0) >= 'a';
  }

  /** Returns whether nodes write a stored record by themselves, and not for an app or a person. */
  public static boolean isAutomatic(AppId app, String key) {
    return isKeyRecord(app, key) && !key.startsWith(LOCKS_KIND + "/");
  }

  /** Returns whether a stored record is a marker or a note, without which a backup is complete. */
  public static boolean isDispensable(AppId app, String key) {
    return isKeyRecord(app, key)
        && parse(key)
            .filter(name -> name.isAboutMembers() || name.kind.equals(USAGE_KIND))
            .isPresent();
  }

  /** Returns whether the record describes the running cluster, which a backup cannot vouch for. */
  public boolean isAboutMembers() {
    return equals(STARTED) || equals(COVERAGE) || kind.equals(RUN_KIND);
  }

  /** Returns the key under which the record is stored. */
  public String key() {
    return kind + "/" + app + (suffix.isEmpty() ? "" : "/" + suffix);
  }
}

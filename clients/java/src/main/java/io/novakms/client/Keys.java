package io.novakms.client;

import java.util.List;

/**
 * The keys under which an app has values.
 *
 * @param names sorted
 * @param isComplete whether the node is sure that these are all, but for those of the last moments;
 *     one that is missing here may exist otherwise
 */
public record Keys(List<String> names, boolean isComplete) {
  /** Copies the names. */
  public Keys {
    names = List.copyOf(names);
  }

  /** Returns these keys without those under {@code nova-kms/}: the app's secrets and admins. */
  public Keys withoutReserved() {
    return new Keys(Secrets.withoutReserved(names), isComplete);
  }
}

package io.novakms.safety;

import io.novakms.config.KmsConfig;
import io.novakms.handover.SecretAccess;
import io.novakms.model.Custodian;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The settings that all members must share, as {@code nova-kms cluster check} shows them. */
public final class SharedSettings {
  private SharedSettings() {}

  /** Returns the values by name, in a form that is equal for equal meanings. None is secret. */
  public static SortedMap<String, String> of(KmsConfig config) {
    SortedMap<String, String> all = new TreeMap<>(config.shared());
    KmsConfig.Custody custody = config.secret().custody();
    String names =
        custody.custodians().stream()
            .map(Custodian::name)
            .sorted()
            .collect(Collectors.joining(","));
    new SecretAccess(config.secret().attestation(), custody)
        .custodianGroup()
        .ifPresent(group -> all.put("KMS_CUSTODIANS", names + " (group " + group + ")"));
    all.put("KMS_CUSTODY_THRESHOLD", Integer.toString(custody.threshold()));
    return all;
  }
}

package io.novakms.registrar;

import io.novakms.registry.AppRecord;
import io.novakms.registry.AppStatus;
import io.novakms.registry.Instance;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.tool.OwnedContracts;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells which instances of one app the nodes accept, now or after a change (protocol, section 2).
 *
 * @param isKms whether the instances are nodes, whose membership does not depend on {@code status}
 * @param status the app's status
 * @param versions the status of each version that was read
 * @param instances the ACTIVE and verified instances of those versions
 */
record AppAccess(
    boolean isKms,
    AppStatus status,
    Map<BigInteger, VersionStatus> versions,
    List<Instance> instances) {
  /** Reads the instances of some {@code versions} of {@code app}. */
  static AppAccess read(
      OwnedContracts contracts, AppRecord app, List<VersionListing> versions, boolean isKms) {
    Map<BigInteger, VersionStatus> statuses = new HashMap<>();
    versions.forEach(version -> statuses.put(version.id(), version.status()));
    List<Instance> instances =
        contracts.activeInstances(app).stream()
            .filter(instance -> statuses.containsKey(instance.versionId()) && instance.zkVerified())
            .toList();
    return new AppAccess(isKms, app.status(), statuses, instances);
  }

  AppAccess with(AppStatus changed) {
    return new AppAccess(isKms, changed, versions, instances);
  }

  AppAccess with(BigInteger version, VersionStatus changed) {
    Map<BigInteger, VersionStatus> statuses = new HashMap<>(versions);
    statuses.put(version, changed);
    return new AppAccess(isKms, status, statuses, instances);
  }

  List<Instance> accepted() {
    return instances.stream().filter(this::accepts).toList();
  }

  /** Returns the instances that are accepted here and not in {@code other}. */
  List<Instance> acceptedOnlyHere(AppAccess other) {
    return accepted().stream().filter(instance -> !other.accepts(instance)).toList();
  }

  /** Returns whether a node is on an ENROLLED version, as it must be to set the secret's hash. */
  boolean canSetHash() {
    return instances.stream()
        .anyMatch(node -> versions.get(node.versionId()) == VersionStatus.ENROLLED);
  }

  private boolean accepts(Instance instance) {
    return (isKms || status == AppStatus.ACTIVE)
        && versions.get(instance.versionId()) != VersionStatus.REVOKED;
  }
}

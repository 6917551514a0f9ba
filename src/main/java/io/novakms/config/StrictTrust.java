package io.novakms.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The settings that {@code KMS_TRUST=strict} requires and forbids. */
final class StrictTrust {
  private static final String LEVEL = " with KMS_TRUST=strict: ";

  private final SettingValues values;
  private final Map<Setting<?>, String> gaps = new LinkedHashMap<>();

  /** Compares {@code values} with the strictest settings. */
  StrictTrust(SettingValues values) {
    this.values = values;
    require(Settings.IN_ENCLAVE, true, "only an enclave hides the secret from its operator");
    if (!values.find(Settings.PEER_ATTESTATION).orElse(true)) {
      gap(Settings.PEER_ATTESTATION, "only `require`", "any registered node would get the secret");
      if (!values.isSet(Settings.PEER_SIGNER) && !values.isSet(Settings.CUSTODIANS)) {
        gap(
            Settings.PEER_SIGNER,
            "a certificate, unless KMS_CUSTODIANS is set,",
            "no later image could get the secret");
      }
    }
    if (!values.isSet(Settings.SECRET_ORIGIN)) {
      gap(
          Settings.SECRET_ORIGIN,
          "the hash on the chain",
          "the registries' owners could plant a secret. A new cluster creates its secret with a"
              + " first image that is not strict; see docs/guide/verify.md");
    }
    forbid(
        Settings.PEER_MEASUREMENTS, "these images would get the secret, whatever their settings");
    require(Settings.ALLOW_SEED, false, "a seed is known outside the enclave");
    forbid(Settings.SEED, "a seed is known outside the enclave");
    forbid(Settings.ATTESTATION_ROOT, "the holder of that root could attest any program");
  }

  /** Returns what is allowed for each setting that must change. */
  Map<Setting<?>, String> gaps() {
    return gaps;
  }

  /** Returns the warning for a node that requires attestation but is not strict. */
  Optional<String> warning() {
    if (values.get(Settings.STRICT_TRUST) || !values.get(Settings.PEER_ATTESTATION)) {
      return Optional.empty();
    }
    List<String> names = gaps.keySet().stream().map(Setting::name).collect(Collectors.toList());
    names.add("KMS_TRUST");
    return Optional.of(
        "this node requires attestation, but is not at the strictest level. To reach it, change "
            + String.join(", ", names)
            + "; see docs/guide/verify.md");
  }

  private void require(Setting<Boolean> setting, boolean wanted, String why) {
    if (values.find(setting).orElse(wanted) != wanted) {
      gap(setting, "only `" + wanted + "`", why);
    }
  }

  private void forbid(Setting<?> setting, String why) {
    if (values.isSet(setting)) {
      gap(setting, "no value", why);
    }
  }

  private void gap(Setting<?> setting, String allowed, String why) {
    gaps.put(setting, allowed + LEVEL + why);
  }
}

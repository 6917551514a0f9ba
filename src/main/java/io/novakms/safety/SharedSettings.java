package io.novakms.safety;

import io.novakms.config.KmsConfig;
import io.novakms.handover.SecretAccess;
import io.novakms.model.Custodian;
import io.novakms.model.Pcr;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** The safety settings that all members must share, because the weakest member decides. */
public final class SharedSettings {
  private static final String NONE = "none";

  private SharedSettings() {}

  /** Returns the values by name, in a form that is equal for equal meanings. None is secret. */
  public static SortedMap<String, String> of(KmsConfig config) {
    KmsConfig.Secret secret = config.secret();
    KmsConfig.PeerAttestation peers = secret.attestation();
    SortedMap<String, String> all = new TreeMap<>();
    BiConsumer<String, Object> add = (name, value) -> all.put(name, text(value));
    add.accept("IN_ENCLAVE", config.inEnclave());
    add.accept("CHAIN_CONFIRMATIONS", config.chain().confirmations());
    add.accept("CHAIN_MAX_AGE_SECONDS", config.chain().maxAge().toSeconds());
    add.accept("KMS_CHAIN_GRACE_SECONDS", config.chain().grace().toSeconds());
    add.accept("REGISTRY_CACHE_TTL_SECONDS", config.chain().registryCacheTtl().toSeconds());
    add.accept("KMS_NEW_SECRET", secret.continuity().asks() ? "ask" : "accept");
    add.accept("KMS_EMPTY_START", secret.continuity().asksIfEmpty() ? "ask" : "accept");
    add.accept("KMS_SECRET_ORIGIN", secret.continuity().origin());
    add.accept("KMS_CUSTODIANS", custodians(secret));
    add.accept("KMS_CUSTODY_THRESHOLD", secret.custody().threshold());
    add.accept("KMS_TRUST", peers.older().tiedOnly() ? "strict" : "default");
    add.accept("KMS_PEER_ATTESTATION", peers.required() ? "require" : "observe");
    add.accept("KMS_PEER_MEASUREMENTS", peers.images());
    add.accept("KMS_PEER_SIGNER", peers.signer().map(Pcr::hex));
    add.accept("KMS_PEER_PREDECESSORS", peers.older().predecessors());
    add.accept("KMS_PEER_REFUSED", peers.older().refused());
    add.accept("KMS_PEER_LEGACY_HANDOVER", peers.older().legacyHandover());
    add.accept("KMS_ATTESTATION_ROOT", peers.root());
    add.accept("KMS_WRITE_CONCERN", config.writes().concern().code());
    add.accept("KMS_CREATE_ONLY_KEYS", config.writes().createOnly());
    add.accept("MAX_APP_STORAGE_BYTES", config.store().maxAppBytes());
    add.accept("KMS_APP_STORAGE_EXCEPTIONS", config.apps().storageExceptions().entrySet());
    add.accept("MAX_KV_VALUE_SIZE_BYTES", config.store().maxValueBytes());
    add.accept("TOMBSTONE_RETENTION_MS", config.store().tombstoneRetention().toMillis());
    add.accept("MAX_CLOCK_SKEW_MS", config.store().maxClockSkew().toMillis());
    add.accept("KMS_OPERATORS", config.auth().operators());
    add.accept("KMS_BACKUP_OPERATORS", config.auth().backupOperators());
    add.accept("KMS_AUDIT_REQUIRED", config.auth().auditRequired());
    return all;
  }

  private static Optional<String> custodians(KmsConfig.Secret secret) {
    String names = text(secret.custody().custodians().stream().map(Custodian::name).toList());
    return new SecretAccess(secret.attestation(), secret.custody())
        .custodianGroup()
        .map(group -> names + " (group " + group + ")");
  }

  private static String text(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(Object::toString).orElse(NONE);
    }
    if (value instanceof Collection<?> list) {
      return list.isEmpty()
          ? NONE
          : list.stream()
              .map(Object::toString)
              .distinct()
              .sorted()
              .collect(Collectors.joining(","));
    }
    return value.toString();
  }
}

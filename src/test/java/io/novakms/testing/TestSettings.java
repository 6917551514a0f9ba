package io.novakms.testing;

import io.novakms.config.KmsConfig;
import io.novakms.config.KmsConfigLoader;
import io.novakms.config.OlderImages;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of a node outside an enclave, for tests: the defaults, but for what a test names, and
 * that a write is answered by this node alone, as most tests have no other.
 */
public final class TestSettings {
  /** The rules with which a node follows the chain. */
  public static final KmsConfig.Continuity FOLLOWS_CHAIN =
      new KmsConfig.Continuity(false, false, Optional.empty());

  /** The default, which names no older image. */
  public static final OlderImages NO_OLDER_IMAGES = new OlderImages(List.of(), List.of());

  private static final Map<String, String> NEEDED =
      Map.of(
          "IN_ENCLAVE", "false",
          "NOVA_APP_REGISTRY_ADDRESS", "0x5fbdb2315678afecb367f032d93f642f64180aa3",
          "KMS_REGISTRY_ADDRESS", "0xe7f1725e7734ce288f8367e1bb143e90bb3f0512",
          "KMS_APP_ID", Members.KMS.toString(),
          "NODE_URL", "http://127.0.0.1:18545",
          "KMS_ALLOW_SINGLE_PROVIDER", "true",
          "KMS_ALLOW_HTTP_PROVIDER", "true");

  /**
   * The settings of tests that are about something else: their nodes start empty, with a given
   * secret, on a chain that stands still.
   */
  public static final Map<String, String> LENIENT =
      Map.of(
          "KMS_DATA_DIR", "none",
          "KMS_EMPTY_START", "accept",
          "KMS_NEW_SECRET", "accept",
          "KMS_POST_QUANTUM", "prefer",
          "KMS_PEER_ATTESTATION", "observe",
          "CHAIN_MAX_AGE_SECONDS", "0");

  private TestSettings() {}

  /** The needed settings, the lenient ones and {@code others}. */
  public static KmsConfig with(Map<String, String> others) {
    Map<String, String> settings = new HashMap<>(LENIENT);
    settings.put("CHAIN_TIMEOUT_SECONDS", "1");
    settings.put("KMS_WRITE_CONCERN", "local");
    settings.putAll(others);
    return shipped(settings);
  }

  /** The shipped defaults, the needed settings and {@code others}. */
  public static KmsConfig shipped(Map<String, String> others) {
    Map<String, String> settings = new HashMap<>(NEEDED);
    settings.putAll(others);
    try {
      return KmsConfigLoader.load(
              new SmallRyeConfigBuilder()
                  .addDefaultInterceptors()
                  .withSources(
                      new PropertiesConfigSource(
                          TestSettings.class.getResource(
                              "/META-INF/microprofile-config.properties")),
                      new PropertiesConfigSource(settings, "test", 500))
                  .build())
          .config();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** {@code config} with other parts, which need not be what settings could say. */
  public static KmsConfig replacing(
      KmsConfig config, KmsConfig.Secret secret, KmsConfig.Sync sync, KmsConfig.Store store) {
    return new KmsConfig(
        config.inEnclave(),
        config.instanceUrl(),
        config.dataDir(),
        config.chain(),
        config.tee(),
        secret,
        config.tick(),
        config.egress(),
        config.peers(),
        config.writes(),
        sync,
        store,
        config.auth(),
        config.audit(),
        config.apps(),
        config.http(),
        config.metrics(),
        config.providerChoices(),
        config.shared());
  }
}

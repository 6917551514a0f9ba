package io.novakms.simulation;

import io.novakms.config.KmsConfig;
import io.novakms.testing.TestSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings of simulated nodes. They are the shipped defaults, with a journal, so a scene that
 * needs less safety must state what it relaxes.
 */
final class SimulatedSettings {
  /** Keeps data only in memory. */
  static final Map<String, String> NO_JOURNAL = Map.of("KMS_DATA_DIR", "none");

  /** Opens without consent if no member has data. */
  static final Map<String, String> OPENS_EMPTY = Map.of("KMS_EMPTY_START", "accept");

  /** Serves without consent whichever secret the chain names. */
  static final Map<String, String> ANY_SECRET = Map.of("KMS_NEW_SECRET", "accept");

  /** Believes a provider that shows no new blocks. */
  static final Map<String, String> ANY_BLOCK_AGE = Map.of("CHAIN_MAX_AGE_SECONDS", "0");

  /** Gives the master secret to a request with a P-384 key, too. */
  static final Map<String, String> ANY_KEY = Map.of("KMS_POST_QUANTUM", "prefer");

  private SimulatedSettings() {}

  /** Returns the configuration that differs from the defaults only by {@code stated}. */
  static KmsConfig load(Map<String, String> stated) {
    return TestSettings.shipped(and(Map.of("KMS_DATA_DIR", "/data"), stated));
  }

  /** Returns the settings of both, in a mutable map. Those of {@code second} take precedence. */
  static Map<String, String> and(Map<String, String> first, Map<String, String> second) {
    Map<String, String> both = new HashMap<>(first);
    both.putAll(second);
    return both;
  }
}

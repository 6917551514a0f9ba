package io.novakms.testing;

import io.novakms.config.MemoryFileSystem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The settings that every application server outside an enclave needs in a test. */
public final class PlainServer {
  private PlainServer() {}

  /** Returns them for a node whose keys are in {@code keystore}, with {@code others} on top. */
  public static Map<String, String> settings(Path keystore, Map<String, String> others) {
    Map<String, String> settings = new HashMap<>();
    settings.put("IN_ENCLAVE", "false");
    settings.put("KMS_KEYSTORE_FILE", keystore.toAbsolutePath().toString());
    settings.put("KMS_KEYSTORE_PASSWORD", "opens-the-test-keys");
    settings.put("KMS_CUSTODIANS", "none");
    // Only if needed, because the former release reports this name as unknown.
    if (MemoryFileSystem.holds(keystore)
        || MemoryFileSystem.holds(Path.of(System.getProperty("java.io.tmpdir")))) {
      settings.put("KMS_ALLOW_TMPFS", "true");
    }
    settings.putAll(others);
    return settings;
  }
}

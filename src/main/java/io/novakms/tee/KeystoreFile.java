package io.novakms.tee;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.diagnostics.LogContext;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@linkplain Pkcs12 file} with a node's two keys. They are kept as secret key entries, which
 * need no certificate: {@code wallet}, 32 bytes, and {@code envelope}, PKCS#8.
 */
public final class KeystoreFile {
  private static final System.Logger LOG = LogContext.logger("io.novakms.tee");
  private static final String WALLET = "wallet";
  private static final String ENVELOPE = "envelope";
  private static final String REMEDY =
      "restore it from a copy, because it is the only place that holds this node's " + "identity";

  private final Pkcs12 file;
  private final Path secrets;
  private final CryptoProviders providers;

  /**
   * The file at {@code path}.
   *
   * @param password of the file; where it is empty, only the file's permissions protect the keys
   * @param providers the library that the keys are for
   */
  public KeystoreFile(Path path, String password, CryptoProviders providers) {
    this.file = new Pkcs12(path, password, REMEDY);
    this.secrets = SealedSecretFile.beside(path);
    this.providers = providers;
  }

  /**
   * The keys in the file. Where there is no file, fresh keys, after they are written to it.
   *
   * @throws TeeException where the file can't be read, written, or opened with the password; the
   *     message says what to do
   */
  public TeeKeys loadOrCreate() {
    createIfAbsent();
    Map<String, byte[]> keys = file.load();
    if (!keys.containsKey(WALLET) && !keys.containsKey(ENVELOPE)) {
      throw file.refused(
          "it holds other keys, such as a TLS key; KMS_KEYSTORE_FILE must name the file"
              + " that this node created",
          null);
    }
    try {
      return new TeeKeys(
          WalletKey.of(bytes(keys, WALLET), providers),
          new P384(providers).importPkcs8(bytes(keys, ENVELOPE)));
    } catch (IllegalArgumentException e) {
      throw file.unreadable(e);
    }
  }

  private static byte[] bytes(Map<String, byte[]> keys, String alias) {
    return Optional.ofNullable(keys.get(alias))
        .orElseThrow(() -> new IllegalArgumentException("no key named " + alias));
  }

  /**
   * Creates the file if a starting node finds none, and warns: the usual causes are a wrong path,
   * another working directory and a volume that is not mounted. An existing file without a password
   * gets this one.
   *
   * @throws TeeException as {@link #loadOrCreate}
   */
  KeyOrigin createForNode() {
    if (!createIfAbsent()) {
      file.addPassword(Set.of(WALLET, ENVELOPE)::equals);
      return KeyOrigin.EXISTING_KEY_STORE;
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "This node found no key store, and created {0} with new keys. If it had another one, stop"
            + " the node, and name that one with KMS_NODE_DIR or KMS_KEYSTORE_FILE. If it is a new"
            + " node, keep a copy of this file, and register the node.",
        file.path());
    if (Files.exists(secrets)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} exists, so a node with other keys served here before. This node has a"
              + " new wallet, which must be registered. To keep the former wallet, stop the"
              + " node and restore its key store as {1}.",
          secrets.toAbsolutePath(),
          file.path());
    }
    return KeyOrigin.NEW_KEY_STORE;
  }

  /** Returns whether this call has created the file. */
  private boolean createIfAbsent() {
    if (!file.isAbsent()) {
      return false;
    }
    TeeKeys made = TeeKeys.generate(providers);
    Map<String, byte[]> keys = new HashMap<>();
    keys.put(WALLET, InsecureSecretAccess.bytes(made.walletKey()));
    keys.put(ENVELOPE, InsecureSecretAccess.pkcs8(made.envelopeKeys()));
    try {
      file.create(keys);
      return true;
    } catch (FileAlreadyExistsException e) {
      LOG.log(
          System.Logger.Level.INFO, "Another process has just made {0}; using it.", file.path());
      return false;
    } catch (IOException e) {
      throw file.unreachable(e);
    }
  }
}

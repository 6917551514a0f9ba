package io.novakms.tool;

import java.nio.file.Path;
import org.web3j.crypto.WalletFile;
import org.web3j.crypto.exception.CipherException;

/**
 * The memory that scrypt needs for a wallet's password (RFC 7914, section 5).
 *
 * @param cost the parameter N
 * @param blockSize the parameter r
 */
record ScryptMemory(int cost, int blockSize) {
  private static final long MIB = 1 << 20;
  private static final long BLOCKS_PER_MIB = MIB / 128;

  /** The heap that the rest of a command needs. */
  private static final long OTHER_HEAP_MIB = 64;

  /** The memory that Java needs besides its heap. */
  private static final long NATIVE_MIB = 192;

  /** Encrypts or decrypts a wallet. */
  interface Work<T> {
    T run() throws CipherException;
  }

  /** Returns the need of {@code file}, which is zero if it does not use scrypt. */
  static ScryptMemory of(WalletFile file) {
    return file.getCrypto().getKdfparams() instanceof WalletFile.ScryptKdfParams scrypt
        ? new ScryptMemory(scrypt.getN(), scrypt.getR())
        : new ScryptMemory(0, 0);
  }

  /**
   * Returns the result of {@code work} on the wallet in {@code path}.
   *
   * @throws ToolException if the heap is too small, with the size that is needed
   */
  <T> T spendOn(Path path, Work<T> work) throws CipherException {
    // In a container, a hopeless attempt could be killed before Java reports anything.
    if (mebibytes() >= Runtime.getRuntime().maxMemory() / MIB) {
      throw missing(path);
    }
    try {
      return work.run();
    } catch (OutOfMemoryError e) {
      throw missing(path);
    }
  }

  private long mebibytes() {
    return (long) cost * blockSize / BLOCKS_PER_MIB;
  }

  private ToolException missing(Path path) {
    long heap = mebibytes() + Math.max(OTHER_HEAP_MIB, mebibytes() / 4);
    long whole = Runtime.getRuntime().maxMemory() / MIB;
    return new ToolException(
        ("The encryption of %s needs %s MiB of free memory, but Java's whole heap has %s MiB."
                + " Allow the process %s MiB, and give Java the option -Xmx%sm, which bin/nova-kms"
                + " takes from NOVA_KMS_JAVA_OPTIONS")
            .formatted(path, mebibytes(), whole, heap + NATIVE_MIB, heap));
  }
}

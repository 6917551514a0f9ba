package io.novakms.crypto;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Named;

/** The libraries that every cryptographic test runs with. */
public final class Providers {
  private Providers() {}

  /** Returns Bouncy Castle for everything, as a node uses it if no native library loads. */
  public static CryptoProviders portable() {
    return CryptoProviders.choose(BouncyCastleProvider::new, BouncyCastleSecp256k1::new);
  }

  /** The native libraries, which must load where the tests run, and Bouncy Castle. */
  static Stream<Named<CryptoProviders>> both() {
    return Stream.of(
        Named.of("native", CryptoProviders.available()), Named.of("Bouncy Castle", portable()));
  }

  /** The same without names. */
  static List<CryptoProviders> all() {
    return both().map(Named::getPayload).toList();
  }

  /** The master secret whose bytes are all {@code fill}, on {@code providers}. */
  static MasterSecret secret(int fill, CryptoProviders providers) {
    return MasterSecret.of(filled(fill), providers);
  }

  /** 32 times {@code fill}: the bytes of a secret, of a share or of a key. */
  static byte[] filled(int fill) {
    byte[] bytes = new byte[MasterSecret.BYTES];
    Arrays.fill(bytes, (byte) fill);
    return bytes;
  }
}

package io.novakms.testing;

import java.security.Security;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.function.Executable;

/** The places that Bouncy Castle can have among the JVM's security providers. */
public enum ProviderOrder {
  WITHOUT_BOUNCY_CASTLE(0),
  BOUNCY_CASTLE_FIRST(1),
  /** Behind the JDK's key stores, but before its ciphers. */
  BOUNCY_CASTLE_SECOND(2);

  /** Bouncy Castle tests each RSA modulus, which takes seconds for Java's list of authorities. */
  private static final String PRIMALITY_TESTS = "org.bouncycastle.rsa.max_mr_tests";

  private final int position;

  ProviderOrder(int position) {
    this.position = position;
  }

  /** Runs {@code work} with the providers in this order, and then restores the JDK's. */
  public void during(Executable work) throws Throwable {
    System.setProperty(PRIMALITY_TESTS, "0");
    if (position > 0) {
      Security.insertProviderAt(new BouncyCastleProvider(), position);
    }
    try {
      work.execute();
    } finally {
      Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
      System.clearProperty(PRIMALITY_TESTS);
    }
  }
}

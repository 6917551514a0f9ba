package io.novakms.crypto;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.Provider;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.BadPaddingException;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.ShortBufferException;
import org.bouncycastle.jcajce.provider.asymmetric.ec.BCECPrivateKey;
import org.bouncycastle.jcajce.provider.asymmetric.ec.KeyAgreementSpi;
import org.bouncycastle.jcajce.provider.asymmetric.ec.KeyPairGeneratorSpi;
import org.bouncycastle.jcajce.provider.symmetric.AES;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/** Bouncy Castle, with references to the secrets that pass it, to show whether they are wiped. */
@SuppressWarnings("serial")
final class WatchedProvider extends Provider {
  private static final Provider LIBRARY = new BouncyCastleProvider();

  final List<byte[]> plaintexts = new ArrayList<>();
  final List<byte[]> sharedSecrets = new ArrayList<>();
  final List<PrivateKey> privateKeys = new ArrayList<>();

  WatchedProvider() {
    super("Watched", "1", "Bouncy Castle under observation");
  }

  /** Returns libraries that use this provider. Skips the test on a JDK that would refuse it. */
  CryptoProviders libraries() {
    assumeFalse(
        System.getProperty("java.runtime.name").startsWith("Java(TM)"),
        "Oracle's JDK accepts only signed providers");
    return CryptoProviders.choose(() -> this, BouncyCastleSecp256k1::new);
  }

  @Override
  public Service getService(String type, String algorithm) {
    return switch (type) {
      case "Cipher" -> service(type, algorithm, Gcm::new);
      case "KeyAgreement" -> service(type, algorithm, Agreement::new);
      case "KeyPairGenerator" -> service(type, algorithm, Generator::new);
      default -> LIBRARY.getService(type, algorithm);
    };
  }

  private Service service(String type, String algorithm, Supplier<Object> instances) {
    return new Service(this, type, algorithm, type, null, null) {
      @Override
      public Object newInstance(Object parameter) {
        return instances.get();
      }
    };
  }

  /** {@link Aes256Gcm} encrypts into a given array, and decrypts into a new one. */
  private final class Gcm extends AES.GCM {
    @Override
    protected int engineDoFinal(byte[] input, int from, int length, byte[] output, int offset)
        throws IllegalBlockSizeException, BadPaddingException, ShortBufferException {
      plaintexts.add(input);
      return super.engineDoFinal(input, from, length, output, offset);
    }

    @Override
    protected byte[] engineDoFinal(byte[] input, int from, int length)
        throws IllegalBlockSizeException, BadPaddingException {
      byte[] output = super.engineDoFinal(input, from, length);
      plaintexts.add(output);
      return output;
    }
  }

  private final class Agreement extends KeyAgreementSpi.DH {
    @Override
    protected byte[] engineGenerateSecret() {
      byte[] shared = super.engineGenerateSecret();
      sharedSecrets.add(shared);
      return shared;
    }
  }

  private final class Generator extends KeyPairGeneratorSpi.EC {
    @Override
    public KeyPair generateKeyPair() {
      KeyPair pair = super.generateKeyPair();
      PrivateKey key = new DestroyableKey((BCECPrivateKey) pair.getPrivate());
      privateKeys.add(key);
      return new KeyPair(pair.getPublic(), key);
    }
  }

  private static final class DestroyableKey extends BCECPrivateKey {
    private boolean isDestroyed;

    DestroyableKey(BCECPrivateKey key) {
      super(key.getAlgorithm(), key);
    }

    @Override
    public void destroy() {
      isDestroyed = true;
    }

    @Override
    public boolean isDestroyed() {
      return isDestroyed;
    }
  }
}

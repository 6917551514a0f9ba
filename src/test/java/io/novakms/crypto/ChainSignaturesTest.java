package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

/** Which certificates a node refuses because its callers could not verify them. */
class ChainSignaturesTest {
  private static final Provider PROVIDER = new BouncyCastleProvider();

  private record Authority(String name, KeyPair keys, String signature) {
    static Authority of(String name, String algorithm, String signature)
        throws GeneralSecurityException {
      return new Authority(
          name, KeyPairGenerator.getInstance(algorithm, PROVIDER).generateKeyPair(), signature);
    }

    static Authority ec(String name) throws GeneralSecurityException {
      return of(name, "EC", "SHA256withECDSA");
    }

    X509Certificate root() throws GeneralSecurityException, OperatorCreationException {
      return issue(name);
    }

    X509Certificate issue(String subject)
        throws GeneralSecurityException, OperatorCreationException {
      return new JcaX509CertificateConverter()
          .setProvider(PROVIDER)
          .getCertificate(
              new JcaX509v3CertificateBuilder(
                      new X500Principal("CN=" + name),
                      BigInteger.ONE,
                      new Date(0),
                      new Date(1_000),
                      new X500Principal("CN=" + subject),
                      keys.getPublic())
                  .build(
                      new JcaContentSignerBuilder(signature)
                          .setProvider(PROVIDER)
                          .build(keys.getPrivate())));
    }
  }

  @Test
  void signatureOfMlDsaIsRefusedExceptOnARoot() throws Exception {
    Authority authority = Authority.of("authority", "ML-DSA-44", "ML-DSA-44");
    List<X509Certificate> chain = List.of(authority.root());

    assertThat(ChainSignatures.fault(authority.issue("node"), chain, chain))
        .hasValueSatisfying(fault -> assertThat(fault).contains("CN=node", "not ML-DSA"));
    assertThat(ChainSignatures.fault(authority.root(), chain, chain)).isEmpty();
  }

  @Test
  void chainWithAnotherAuthorityOfTheSameNameIsRefusedUnlessCallersHaveTheRightOne()
      throws Exception {
    Authority authority = Authority.ec("authority");
    X509Certificate node = authority.issue("node");
    List<X509Certificate> right = List.of(authority.root());
    List<X509Certificate> wrong = List.of(Authority.ec("authority").root());

    assertThat(ChainSignatures.fault(node, wrong, List.of()))
        .hasValueSatisfying(fault -> assertThat(fault).contains("was not signed by"));
    assertThat(ChainSignatures.fault(node, wrong, right)).isEmpty();
    assertThat(ChainSignatures.fault(node, right, List.of())).isEmpty();
  }

  @Test
  void chainWithoutItsAuthorityIsLeftToTheCallers() throws Exception {
    X509Certificate node = Authority.ec("authority").issue("node");

    assertThat(ChainSignatures.fault(node, List.of(node), List.of())).isEmpty();
  }

  @Test
  void authorityHasIssuedNoCertificateThatNamesAnother() throws Exception {
    Authority authority = Authority.ec("authority");
    Authority renamed = new Authority("renamed", authority.keys(), authority.signature());

    assertThat(ChainSignatures.hasIssued(renamed.root(), authority.issue("node"))).isFalse();
  }
}

package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.setup.DevelopmentCa;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DevelopmentCaTest {
  @Test
  void authorityAndItsCertificatesUseP384AndSha384() {
    KeyStore.PrivateKeyEntry issued =
        DevelopmentCa.inMemory().issueEntry(List.of("localhost"), Instant.now().plusSeconds(60));

    assertThat(issued.getCertificateChain())
        .hasSize(2)
        .allSatisfy(
            certificate -> {
              ECPublicKey key = (ECPublicKey) certificate.getPublicKey();
              assertThat(key.getParams().getOrder().bitLength()).isEqualTo(384);
              assertThat(((X509Certificate) certificate).getSigAlgName())
                  .isEqualTo("SHA384withECDSA");
            });
  }
}

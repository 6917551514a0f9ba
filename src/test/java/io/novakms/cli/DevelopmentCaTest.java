package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.setup.DevelopmentCa;
import io.novakms.cli.setup.TlsIdentity;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DevelopmentCaTest {
  @Test
  void authorityAndItsCertificatesUseP384AndSha384() {
    DevelopmentCa authority = DevelopmentCa.inMemory("CN=Test");
    TlsIdentity issued = authority.issue(List.of("localhost"), Instant.now().plusSeconds(60));

    assertThat(List.of(issued.certificate(), authority.certificate()))
        .allSatisfy(
            certificate -> {
              ECPublicKey key = (ECPublicKey) certificate.getPublicKey();
              assertThat(key.getParams().getOrder().bitLength()).isEqualTo(384);
              assertThat(certificate.getSigAlgName()).isEqualTo("SHA384withECDSA");
            });
  }
}

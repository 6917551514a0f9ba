package io.novakms.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.Sha256;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CustodianTest {
  private static final List<Custodian> ALL = new TestCustodians(2).all();
  private static final Custodian ANNA = ALL.get(0);
  private static final Custodian BEN = ALL.get(1);

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "\n", "\r\n", "\n> "})
  void hybridKeyIsReadHoweverItsLineWasWrapped(String lineEnd) {
    assertThat(Custodian.parse(ANNA.toString().replaceAll(".{72}", "$0" + lineEnd)))
        .isEqualTo(ANNA);
  }

  @Test
  void changedOrShortenedKeyIsRefusedWithItsOwnersName() {
    String line = ANNA.toString();
    // This character is in ML-KEM's seed, of which every value is valid.
    int seed = "anna=pq1.".length() + 2_200;
    char other = line.charAt(seed) == 'A' ? 'B' : 'A';

    for (String damaged :
        List.of(
            line.substring(0, seed) + other + line.substring(seed + 1), line.substring(0, 1024))) {
      Map<String, String> settings =
          Map.of("KMS_CUSTODIANS", damaged + "," + BEN, "KMS_CUSTODY_THRESHOLD", "2");

      assertThatThrownBy(() -> TestSettings.with(settings))
          .hasMessageContaining("the key of anna is incomplete or was changed");
    }
  }

  @Test
  void fingerprintIsTheStartOfTheHashOfBothKeys() {
    byte[] keys = Arrays.copyOf(Base64Url.decode(ANNA.toString().substring(9)), 97 + 1665);

    assertThat(ANNA.fingerprint()).matches("([0-9a-f]{4}-){5}[0-9a-f]{4}");
    assertThat(Sha256.hexOf(keys)).startsWith(ANNA.fingerprint().replace("-", ""));
  }

  @Test
  void oneHybridKeyCannotHaveTwoShares() {
    Custodian twin = new Custodian("ben", BEN.publicKey(), ANNA.hybridKey());

    assertThat(KmsConfig.Custody.isGroup(ALL)).isTrue();
    assertThat(KmsConfig.Custody.isGroup(List.of(ANNA, twin))).isFalse();
  }
}

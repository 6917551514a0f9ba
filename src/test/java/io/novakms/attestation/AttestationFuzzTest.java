package io.novakms.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.testing.Edits;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The steps before the check of a document's signature refuse any bytes with a reason, or find a
 * key.
 */
class AttestationFuzzTest {
  static Stream<byte[]> seeds() {
    return Stream.of(Documents.AUTHORITY.document(Documents.fields()));
  }

  @MethodSource("seeds")
  @FuzzTest
  void isRefusedOrNamesAKey(byte[] bytes) {
    isAccepted(bytes);
  }

  @Test
  void survivesEditsOfValidInput() {
    assertThat(seeds()).allMatch(AttestationFuzzTest::isAccepted);
    assertThat(
            seeds()
                .flatMap(seed -> Edits.ofBytes(seed, 1000))
                .map(AttestationFuzzTest::isAccepted)
                .distinct())
        .contains(true, false);
  }

  private static boolean isAccepted(byte[] bytes) {
    try {
      NitroPayload payload = NitroPayload.parse(CoseSign1.parse(bytes).payload());
      assertThat(new CertificateChain(payload.certificate(), payload.authorities()).key())
          .isNotNull();
      return true;
    } catch (AttestationException e) {
      return false;
    }
  }
}

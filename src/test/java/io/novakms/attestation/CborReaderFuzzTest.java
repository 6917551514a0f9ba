package io.novakms.attestation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.testing.Edits;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are refused, or are exactly one CBOR value. Reading its fields throws nothing else. */
class CborReaderFuzzTest {
  static Stream<byte[]> seeds() {
    String user = "{\"eth_addr\": \"0x" + "5a".repeat(Wallet.BYTES) + "\"}";
    return Stream.of(
        Cbor.encode(Documents.with("user_data", user.getBytes(UTF_8))),
        Hex.decode("bf61619f0120f6ff6162a1011b7fffffffffffffffff"),
        Hex.decode("8181818181818162c3a4"));
  }

  @MethodSource("seeds")
  @FuzzTest
  void isRefusedOrExactlyOneValue(byte[] bytes) {
    isAccepted(bytes);
  }

  @Test
  void survivesEditsOfValidInput() {
    assertThat(seeds()).allMatch(CborReaderFuzzTest::isAccepted);
    assertThat(
            seeds()
                .flatMap(seed -> Edits.ofBytes(seed, 2000))
                .map(CborReaderFuzzTest::isAccepted)
                .distinct())
        .contains(true, false);
  }

  private static boolean isAccepted(byte[] bytes) {
    try {
      CborReader.read(bytes, 0);
    } catch (AttestationException e) {
      return false;
    }
    for (int length : List.of(bytes.length - 1, bytes.length + 1)) {
      assertThatThrownBy(() -> CborReader.read(Arrays.copyOf(bytes, length), 0))
          .isInstanceOf(AttestationException.class);
    }
    try {
      assertThat(NitroPayload.parse(bytes).attestation().at()).isAfterOrEqualTo(Instant.EPOCH);
    } catch (AttestationException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
    return true;
  }
}

package io.novakms.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.model.Hex;
import io.novakms.tee.CapsuleTransport.Answer;
import io.novakms.testing.Edits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are refused or are one bounded HTTP response, however they are split into packets. */
class CapsuleAnswerReaderFuzzTest {
  private static final int LIMIT = 16;

  static Stream<byte[]> seeds() {
    return Stream.of(
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}",
            "HTTP/1.1 400 Bad\r\nTransfer-Encoding: chunked\r\n\r\n2;a\r\n{}\r\n0\r\nA: b\r\n\r\n",
            "HTTP/1.0 200 OK\r\n\r\nuntil the end")
        .map(text -> text.getBytes(UTF_8));
  }

  @MethodSource("seeds")
  @FuzzTest
  void isRefusedOrReadInOneWay(byte[] bytes) {
    isAccepted(bytes);
  }

  @Test
  void survivesEditsOfValidInput() {
    assertThat(seeds()).allMatch(CapsuleAnswerReaderFuzzTest::isAccepted);
    assertThat(
            seeds()
                .flatMap(seed -> Edits.ofBytes(seed, 2000))
                .map(CapsuleAnswerReaderFuzzTest::isAccepted)
                .distinct())
        .contains(true, false);
  }

  private static boolean isAccepted(byte[] bytes) {
    Optional<String> whole = read(bytes, Integer.MAX_VALUE);
    assertThat(read(bytes, 1)).isEqualTo(whole);
    return whole.isPresent();
  }

  private static Optional<String> read(byte[] bytes, int packetBytes) {
    ByteArrayInputStream in = new ByteArrayInputStream(bytes);
    try {
      Answer answer =
          new CapsuleAnswerReader(
                  buffer -> in.read(buffer, 0, Math.min(buffer.length, packetBytes)))
              .read(LIMIT);
      assertThat(answer.body()).hasSizeLessThanOrEqualTo(LIMIT);
      return Optional.of(answer.status() + Hex.encode(answer.body()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}

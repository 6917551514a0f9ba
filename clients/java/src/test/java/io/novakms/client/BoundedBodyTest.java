package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.SubmissionPublisher;
import org.junit.jupiter.api.Test;

class BoundedBodyTest {
  @Test
  void endlessAnswerIsBrokenOff() {
    BoundedBody body = new BoundedBody(8, bytes -> {});
    SubmissionPublisher<List<ByteBuffer>> endless = new SubmissionPublisher<>(Runnable::run, 1);
    endless.subscribe(body);
    endless.submit(List.of(ByteBuffer.wrap(new byte[8])));
    assertThat(endless.hasSubscribers()).isTrue();
    endless.submit(List.of(ByteBuffer.wrap(new byte[1])));

    assertThat(endless.hasSubscribers()).isFalse();
    assertThatThrownBy(() -> body.getBody().toCompletableFuture().join())
        .hasMessageContaining("over 8 bytes");
  }
}

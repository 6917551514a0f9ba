package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Unavailable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;

/** An interrupt ends a call at once, keeps the thread's flag, and sends nothing more. */
@BothForms
class InterruptTest {
  private final InstanceKeys keys = TestKeys.random();
  @AutoClose private final FakeNode node = new FakeNode(keys.teePubkey());
  @AutoClose private final FakeNode other = new FakeNode(keys.teePubkey());
  private final NovaKms kms =
      new ClusterKms(
          new Cluster(
              Nodes.listed(node.node(), other.node()).withPostQuantum(PostQuantum.PREFER),
              keys,
              new Http(Http.client().build()),
              Pauses::new,
              () -> 0),
          Duration.ofMinutes(2));

  private final CompletableFuture<Void> over = new CompletableFuture<>();

  @Parameter private boolean hasChannels;

  @BeforeEach
  void chooseForm() {
    node.channels.areOffered = hasChannels;
    other.channels.areOffered = hasChannels;
  }

  @AfterEach
  void clearFlag() {
    over.complete(null);
    Thread.interrupted();
  }

  @Test
  void interruptedWriteIsReportedAsUnknownAndGoesToNoOtherNode() {
    interruptAtTheNode();

    assertThatThrownBy(() -> kms.put("k", new byte[1]))
        .isInstanceOf(Unavailable.class)
        .hasMessageContainingAll("unknown", "interrupted")
        .hasMessageNotContaining(";");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(List.of(node, other)).anyMatch(one -> one.requests.isEmpty());
  }

  @Test
  void interruptEndsTheWaitForASecret() {
    interruptAtTheNode();

    assertThatThrownBy(() -> kms.secret("name", Duration.ofDays(1)))
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void interruptedThreadSendsNothing() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> kms.sign("k", ToSign.message("hello")))
        .hasMessageContaining("before it was sent");
    assertThat(List.of(node, other)).allMatch(one -> one.requests.isEmpty());
  }

  private void interruptAtTheNode() {
    Thread caller = Thread.currentThread();
    for (FakeNode each : List.of(node, other)) {
      each.beforeAnswer =
          () -> {
            caller.interrupt();
            over.join();
          };
    }
  }
}

package io.novakms.http.api;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.read.Reader;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.TestCaller;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What a request allows its fresh read to do. */
class ReadModeTest {
  private final GuardedNode guarded = new GuardedNode(Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
  private final TestCaller app = guarded.newInstance();

  @Test
  void readIsConsistentOnlyIfItsCallerAsksForThat() {
    assertThat(reader(ReadMode.CONSISTENT).isConsistent()).isTrue();
    assertThat(reader(ReadMode.DEFAULT).isConsistent()).isFalse();
  }

  @Test
  void readMayNotClaimInTheGracePeriod() {
    assertThat(reader(ReadMode.DEFAULT).mayClaim()).isTrue();

    guarded.time.advance(guarded.node.config.tick().lease());
    guarded.node.heart.confirmOutage(Duration.ofMinutes(1));

    assertThat(reader(ReadMode.DEFAULT).mayClaim()).isFalse();
  }

  private Reader reader(ReadMode mode) {
    AtomicReference<Reader> reader = new AtomicReference<>();
    assertOk(
        guarded.asApp(
            app,
            object(),
            request -> {
              reader.set(mode.reader(request));
              return object();
            }));
    return reader.get();
  }
}

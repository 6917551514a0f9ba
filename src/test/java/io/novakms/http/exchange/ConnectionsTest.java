package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.LogLines;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What is done to a connection by the names that servers have for it. */
class ConnectionsTest {
  @Test
  void connectionOfPayaraIsEndedAndLimited() {
    ServersRequest.OfPayara request = new ServersRequest.OfPayara(0);

    Connections.queueAtMost(4096, new HttpServletRequestWrapper(request));
    assertThat(request.mostQueued).isEqualTo(4096);
    assertThat(Connections.isOfPayara(request)).isTrue();
    assertThat(request.connectionEnded).isFalse();

    Connections.end(new HttpServletRequestWrapper(request));
    assertThat(request.connectionEnded).isTrue();
  }

  @Test
  void endingARecycledRequestLogsNothing() {
    ServersRequest.OfPayara request = new ServersRequest.OfPayara(0);
    request.isRecycled = true;

    try (LogLines log = new LogLines("io.novakms.http")) {
      Connections.end(request);

      assertThat(log.lines()).isEmpty();
    }
  }

  @Test
  void nothingIsCompletedOnPayaraBeforeTheDispatchHasReturned() {
    ServersRequest.OfPayara request = new ServersRequest.OfPayara(0);
    AtomicInteger completed = new AtomicInteger();

    Connections.completer(new HttpServletRequestWrapper(request))
        .execute(completed::incrementAndGet);
    request.queue.remove().run();
    assertThat(completed).hasValue(0);

    request.hasReturned = true;
    request.queue.remove().run();
    assertThat(completed).hasValue(1);
    assertThat(request.queue).isEmpty();
  }

  @Test
  void elsewhereARequestMayBeCompletedAtOnce() {
    AtomicInteger completed = new AtomicInteger();

    Connections.completer(new ServersRequest.OfWildFly()).execute(completed::incrementAndGet);

    assertThat(completed).hasValue(1);
  }

  @Test
  void connectionOfWildFlyIsEnded() {
    ServersRequest request = new ServersRequest.OfWildFly();

    Connections.queueAtMost(4096, request);
    assertThat(Connections.isOfPayara(request)).isFalse();
    assertThat(request.connectionEnded).isFalse();

    Connections.end(request);
    assertThat(request.connectionEnded).isTrue();
  }

  @Test
  void requestOfAnotherServerIsLeftAlone() {
    ServersRequest request = new ServersRequest.OfAnother();

    Connections.queueAtMost(4096, request);
    Connections.end(request);

    assertThat(request.connectionEnded).isFalse();
  }

  @Test
  void serverThatChangedItsClassesIsNamedInTheLogAndFailsNoRequest() {
    ServersRequest changed =
        new ServersRequest.OfPayara(0) {
          @Override
          public Object getUnwrappedCoyoteRequest() {
            return "something else";
          }
        };
    try (LogLines log = new LogLines("io.novakms.http")) {
      Connections.queueAtMost(4096, changed);
      Connections.completer(changed).execute(() -> {});
      Connections.end(changed);

      assertThat(log.lines())
          .satisfiesExactly(
              first -> assertThat(first).contains("could not be limited"),
              second -> assertThat(second).contains("could not be deferred"),
              third -> assertThat(third).contains("could not be closed"));
    }
  }
}

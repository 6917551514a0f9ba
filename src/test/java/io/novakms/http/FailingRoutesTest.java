package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.secret.TestSecrets;
import io.novakms.testing.LogLines;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestNode;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client learns nothing of a fault that no route has caught. */
class FailingRoutesTest {
  @RegisterExtension
  static final InProcessServer server = new InProcessServer(FailingServlet.class);

  private final RawHttp http = server.serve(TestNode.serving(TestSecrets.verified(7)));

  /** Writes something, and then fails as its path says. */
  public static final class FailingServlet extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws IOException {
      response.getWriter().print("half an answer");
      String words = "what no client may read";
      switch (Objects.requireNonNullElse(request.getPathInfo(), request.getServletPath())) {
        case "/status" -> throw new IllegalStateException(words);
        case "/nodes" -> throw new StackOverflowError(words);
        case "/nonce" -> throw new NoClassDefFoundError(words);
        default -> throw new IOException(words);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/status", "/nodes", "/nonce", "/health"})
  void faultIsAPlainErrorToTheClientAndWholeInTheLog(String path) {
    try (LogLines log = new LogLines("io.novakms.http")) {
      Answer answer = http.send("GET", path);

      assertRefused(answer, 500, "internal_error");
      assertThat(answer.body()).doesNotContain("half an answer").doesNotContain("no client");
      assertThat(log.lines())
          .contains("[request " + answer.header("X-Request-Id") + "] a request failed");
    }
  }

  @Test
  void overflowMakesTheNodeLookForLocksThatAreHeldForEver() {
    try (LogLines log = new LogLines("io.novakms.node")) {
      http.send("GET", "/nodes");
      http.send("GET", "/nodes");

      assertThat(log.lines())
          .filteredOn(line -> line.contains("may have left a lock held"))
          .hasSize(1);
    }
  }

  @Test
  void requestThatFailedHoldsNoMemory() {
    http.send("GET", "/status");

    await().until(() -> server.budget().taken() == 0);
  }

  @Test
  void repeatedFaultIsNotLoggedForEveryRequest() {
    int requests = 21;
    try (LogLines log = new LogLines("io.novakms.http")) {
      Logger.getLogger("io.novakms.http").setLevel(Level.WARNING);

      for (int i = 0; i < requests; i++) {
        assertRefused(http.send("GET", "/status"), 500, "internal_error");
      }

      // The limit is ten lines a minute, and a new minute may begin during the test.
      assertThat(log.failures()).hasSizeLessThan(requests);
    }
  }
}

package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.secret.TestSecrets;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestNode;
import jakarta.servlet.UnavailableException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The application where the server did not start JAX-RS, and says 404 by itself: to apps that would
 * be the word that their key does not exist.
 */
class RoutesNotReadyTest {
  @RegisterExtension static final InProcessServer withFiles = new InProcessServer(Files.class);

  @RegisterExtension static final InProcessServer withNone = new InProcessServer(Unusable.class);

  /** What servers have for files that are not there. */
  public static final class Files extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws IOException {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
    }
  }

  /** Servers say 404 for a servlet that can't be used for good (Jakarta Servlet 6.0, 2.3.3.2). */
  public static final class Unusable extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Override
    public void init() throws UnavailableException {
      throw new UnavailableException("it can't be used");
    }
  }

  private final TestNode node = TestNode.serving(TestSecrets.verified(7));

  @ParameterizedTest
  @CsvSource({"GET, /kms/data/k", "GET, /kms/data?key=k", "POST, /kms/derive", "POST, /sync"})
  void nothingIsSaidToBeAbsent(String method, String target) {
    for (InProcessServer server : new InProcessServer[] {withFiles, withNone}) {
      RawHttp http = server.serve(node);

      ErrorShape.assertRefused(http.send(method, target), 503, "service_unavailable");
      assertThat(http.send("GET", "/nothing").status()).isEqualTo(404);
    }
  }
}

package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Container names often have an underscore, which {@link java.net.URI} does not take for a host.
 */
class CapsuleHostNameTest {
  @Test
  void connectsToAHostWithAnUnderscore(@TempDir Path directory) throws Exception {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 capsule_api\n");
    try (RawServer api = RawServer.answering("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}")) {
      // The JDK reads its hosts file once, so the call needs a JVM of its own.
      String printed =
          Jvm.output(
              List.of("-Djdk.net.hosts.file=" + hosts),
              Caller.class,
              "http://capsule_api:" + api.port());

      assertThat(printed).isEqualTo("{}");
    }
  }

  /** Prints the body of the response from the URL in its argument. */
  static final class Caller {
    private Caller() {}

    public static void main(String[] arguments) throws IOException {
      CapsuleHttp api = TestParts.capsuleHttp(arguments[0], Duration.ofSeconds(30));
      byte[] body = api.send("/", Optional.empty(), 2).get().body();
      System.out.print(new String(body, StandardCharsets.UTF_8));
    }
  }
}

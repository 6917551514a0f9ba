package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sample of a node's settings. */
class NodeEnvTest {
  private static final String FILE = "node.env";

  @Test
  void everyNameIsASetting() throws IOException {
    assertThat(ServerConfig.knownNames())
        .hasSizeGreaterThan(40)
        .containsAll(ServerConfig.settings(FILE).keySet())
        .containsAll(commentedOut());
  }

  @Test
  void everyLineIsACommentOrANameWithAValueThatEveryReaderTakesAsItIs() {
    assertThat(ServerConfig.read(FILE).lines())
        .allSatisfy(line -> assertThat(line).matches("|#.*|[A-Z_]+=[A-Za-z0-9.,:/_-]*"));
  }

  @Test
  void shellReadsTheSame() throws IOException, InterruptedException {
    String seen = Tool.output("env", "-i", "sh", "-c", "set -a; . server-config/node.env; env");

    ServerConfig.settings(FILE)
        .forEach((name, value) -> assertThat(seen.lines()).contains(name + "=" + value));
  }

  @Test
  void noSecretIsFilledIn() {
    assertThat(ServerConfig.settings(FILE))
        .allSatisfy(
            (name, value) -> {
              if (name.matches(".*(PASSWORD|TOKEN|PRIVATE_KEY|SECRET_HEX)")) {
                assertThat(value).isEmpty();
              }
            });
  }

  private static List<String> commentedOut() {
    return ServerConfig.read(FILE)
        .lines()
        .filter(line -> line.matches("#[A-Z_]+=.*"))
        .map(line -> line.substring(1, line.indexOf('=')))
        .toList();
  }
}

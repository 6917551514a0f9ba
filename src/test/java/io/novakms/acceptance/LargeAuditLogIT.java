package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged {@code nova-kms audit} keeps neither lines, events nor gaps without a bound. */
@Tag("long")
class LargeAuditLogIT {
  @Test
  void readsAShuffledLogInASmallHeap(@TempDir Path directory) {
    String script =
        """
        seq 400000 | shuf |
          sed 's/.*/{"time":"2027-01-01T03:00:00Z","seq":&,"node":"0x1","run":"a","event":"derive"}/' |
          NOVA_KMS_JAVA_OPTIONS=-Xmx16m nova-kms audit --app 2 -
        """;

    Launcher.Result result = new Launcher(directory).run(script);

    assertThat(result.ok()).isEmpty();
    assertThat(result.err()).contains("400000 events", "no gap");
  }

  @Test
  void readsALogThatIsLargerThanItsHeap(@TempDir Path directory) {
    String script =
        """
        {
          head -c 30000000 /dev/zero | tr '\\0' x
          echo
          seq 1 2 400000 | sed 's/.*/{"time":"2027-01-01T03:00:00Z","seq":&,"event":"derive"}/'
        } | NOVA_KMS_JAVA_OPTIONS=-Xmx16m nova-kms audit - | wc -l
        """;

    Launcher.Result result = new Launcher(directory).run(script);

    assertThat(result.ok()).isEqualTo("200000");
    assertThat(result.err()).hasLineCount(2).contains("Problems: 199999");
  }
}

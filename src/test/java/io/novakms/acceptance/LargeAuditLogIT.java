package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged {@code nova-kms audit} keeps neither lines, events nor gaps without a bound. */
@Tag("ci")
class LargeAuditLogIT {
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
    assertThat(result.err()).hasLineCount(21).contains("Problems: 199999");
  }
}

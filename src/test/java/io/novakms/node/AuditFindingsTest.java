package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditStatus;
import io.novakms.diagnostics.LogOutput;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditFindingsTest {
  @ParameterizedTest
  @CsvSource({"PT14M, true", "PT23H59M, true", "PT24H, false", ", false"})
  void fullFilesMustCoverADay(Duration covered, boolean isReported) {
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    Optional<Instant> fullSince = Optional.ofNullable(covered).map(now::minus);
    AuditStatus status =
        new AuditStatus(new LogOutput.Status(false, 0), false, "", 1, 0, fullSince);

    assertThat(AuditFindings.shortRetention(status, now).isPresent()).isEqualTo(isReported);
  }
}

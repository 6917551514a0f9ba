package io.novakms.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A name is reported as absent only if no use can be missing. */
class UseReportTest {
  private static final AppId APP = AppId.of(2);

  @Test
  void grantIsAbsentFromACompleteReport() {
    assertThat(hasGrant(new Coverage(5, 5), List.of())).contains(false);
  }

  @Test
  void grantIsUnknownWhileAMemberIsSilent() {
    assertThat(hasGrant(new Coverage(5, 5), List.of("A member did not respond."))).isEmpty();
  }

  @Test
  void grantIsUnknownOnceAProcessHasLostItsNotes() {
    assertThat(hasGrant(new Coverage(5, 6), List.of())).isEmpty();
  }

  private static Optional<Boolean> hasGrant(Coverage coverage, List<String> unknown) {
    SortedMap<AppId, AppUse> apps = new TreeMap<>(Comparator.comparing(AppId::value));
    return new UseReport(apps, Optional.of(coverage), unknown).hasGrant(APP, "job");
  }
}

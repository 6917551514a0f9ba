package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.CertificateStatus;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A node's findings about itself, which {@code /status} and its page must both have. */
class FindingsRouteTest extends ServedNode {
  @Test
  void nodeWithoutCustodiansWarnsThatBackupsWillBeUnreadable() {
    assertThat(findings().findValuesAsString("code")).containsExactly("no_custodians");
    assertThat(findings().at("/0/consequence").asString())
        .startsWith("Once the nodes are lost, backups can't be read");
  }

  @Test
  void nodeWithCustodiansHasNoFinding() {
    serve(new TestCustodians().asSettings());

    assertThat(findings()).isEmpty();
  }

  @Test
  void developmentIdentityIsAFindingAndHidesNoOther() {
    serve(Map.of("KMS_DEV_IDENTITY", "true"));

    assertThat(findings().findValuesAsString("code"))
        .containsExactly("dev_identity", "no_custodians");
  }

  @Test
  void statusDoesNotAdvertiseUnsafeSettings() {
    serve(
        Map.of(
            "KMS_DEV_IDENTITY",
            "true",
            "KMS_CONSOLE",
            "false",
            "KMS_WRITE_CONCERN",
            "local",
            "KMS_TRUSTED_PROXIES",
            "0.0.0.0/0"));

    assertThat(get("/status").at("/node/findings").findValuesAsString("code"))
        .containsExactly("no_custodians");
  }

  @ParameterizedTest
  @CsvSource({
    "37, , false, no_custodians, warning",
    "35, , false, certificate_expiring, warning",
    "-1, , false, certificate_expired, critical",
    "999, certificate_not_yet_valid, false, certificate_not_yet_valid, critical",
    "999, , true, certificate_not_loaded, warning"
  })
  void certificateIsReportedOnceItsRenewalIsDue(
      int hoursLeft, String problem, boolean reloadFailed, String first, String severity) {
    Instant expiry = time.instant().plus(Duration.ofHours(hoursLeft));

    node.observer.setCertificates(
        new CertificateStatus(
            Optional.of(expiry),
            Optional.of(expiry.minus(Duration.ofHours(36))),
            Optional.ofNullable(problem),
            reloadFailed,
            false));

    assertThat(findings().at("/0/code").asString()).isEqualTo(first);
    assertThat(findings().at("/0/severity").asString()).isEqualTo(severity);
  }

  @Test
  void unmonitoredCertificateIsReported() {
    node.observer.setCertificates(
        CertificateStatus.NONE.and(CertificateStatus.unknown(false, true)));

    assertThat(findings().at("/0/code").asString()).isEqualTo("certificate_not_monitored");
  }

  private JsonNode findings() {
    JsonNode own = get("/status").requiredAt("/node/findings");
    assertThat(get("/console/state").path("findings")).isEqualTo(own);
    return own;
  }
}

package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import io.novakms.testing.TestOrigins;
import io.novakms.tool.OriginCheck.Finding;
import io.novakms.tool.OriginCheck.Source;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which origin records prove that a named image generated a secret. */
class OriginCheckTest {
  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final EnclaveImage REVIEWED = EnclaveImage.named("reviewed");
  private static final EnclaveImage HOSTILE = EnclaveImage.named("hostile");
  private static final Wallet REGISTRY = Members.wallet(7);
  private static final SecretHash FIRST = new SecretHash("11".repeat(32));
  private static final SecretHash SECOND = new SecretHash("22".repeat(32));
  private static final OriginStatement CREATED =
      new OriginStatement(BigInteger.ONE, REGISTRY, FIRST, 0, Optional.empty());
  private static final OriginStatement ROTATED =
      new OriginStatement(BigInteger.ONE, REGISTRY, SECOND, 1, Optional.of(FIRST));
  private static final OriginRecord GENUINE = TestOrigins.record(NITRO, REVIEWED, CREATED);

  @Test
  void signedTextHasTheDocumentedForm() {
    String start = "NovaKMS:SecretOrigin:1:" + REGISTRY.address() + ":";

    assertThat(CREATED.text()).isEqualTo(start + FIRST + ":0:none");
    assertThat(ROTATED.text()).isEqualTo(start + SECOND + ":1:" + FIRST);
  }

  @Test
  void recordStaysValidAfterItsCertificatesHaveExpired() {
    Instant then = Instant.parse("2020-01-01T00:00:00Z");
    AttestationAuthority expired =
        AttestationAuthority.create(then.minusSeconds(60), then.plusSeconds(60));
    OriginRecord old =
        TestOrigins.record(expired, REVIEWED, CREATED, Clock.fixed(then, ZoneOffset.UTC));

    assertThat(trusting(expired).newest(subject(FIRST), List.of(with(old))).isProven()).isTrue();
  }

  @Test
  void secretWithoutARecordIsNotProven() {
    Finding finding = trusting(NITRO).newest(subject(FIRST), List.of(with()));

    assertThat(finding.text()).startsWith("NOT PROVEN: there is no origin record");
    assertThat(finding.isUndecided()).isFalse();
  }

  @Test
  void genuineDocumentDoesNotCoverTheSignatureOfAnotherWallet() {
    OriginRecord forged =
        new OriginRecord(
            CREATED, TestOrigins.record(NITRO, HOSTILE, CREATED).signature(), GENUINE.document());

    assertNotProven(forged, "the attested wallet did not sign");
  }

  @Test
  void recordOfAnotherImageRootOrClusterProvesNothing() {
    assertNotProven(TestOrigins.record(NITRO, HOSTILE, CREATED), "which you did not name");
    assertNotProven(
        TestOrigins.record(AttestationAuthority.create(), REVIEWED, CREATED),
        "does not come from an AWS");
    for (OriginStatement other :
        List.of(
            ROTATED,
            new OriginStatement(BigInteger.TWO, REGISTRY, FIRST, 0, Optional.empty()),
            new OriginStatement(BigInteger.ONE, Members.wallet(8), FIRST, 0, Optional.empty()))) {
      assertNotProven(TestOrigins.record(NITRO, REVIEWED, other), "another secret, chain or");
    }
  }

  @Test
  void rotationProvesItsOwnGenerationButNotAPlantedOlderOne() {
    OriginRecord rotation = TestOrigins.record(NITRO, REVIEWED, ROTATED);
    OriginCheck check = trusting(NITRO);

    assertThat(check.backTo(1, subject(SECOND), List.of(with(rotation))).isProven()).isTrue();
    assertThat(check.backTo(0, subject(SECOND), List.of(with(rotation))).text())
        .contains("NOT PROVEN", FIRST.toString());
    assertThat(check.backTo(0, subject(SECOND), List.of(with(rotation, GENUINE))).isProven())
        .isTrue();
  }

  @Test
  void silentOrLyingSourceDoesNotHideAnotherSourcesRecord() {
    Source silent =
        hash -> {
          throw new ToolException("no answer");
        };
    Source lying = with(TestOrigins.record(NITRO, HOSTILE, CREATED));

    assertThat(trusting(NITRO).newest(subject(FIRST), List.of(silent, lying)).isUndecided())
        .isTrue();
    assertThat(
            trusting(NITRO)
                .newest(subject(FIRST), List.of(silent, lying, with(GENUINE)))
                .isProven())
        .isTrue();
  }

  @Test
  void recordWithAMissingOrMistypedFieldIsMalformed() {
    assertThat(OriginRecord.parse(GENUINE.toJson())).contains(GENUINE);
    for (String field :
        List.of(
            "chain_id",
            "kms_registry",
            "master_secret_hash",
            "generation",
            "signature",
            "attestation",
            "previous_hash")) {
      assertThat(OriginRecord.parse(GENUINE.toJson().put(field, "?"))).as(field).isEmpty();
    }
  }

  private static void assertNotProven(OriginRecord origin, String why) {
    Finding finding = trusting(NITRO).newest(subject(FIRST), List.of(hash -> Optional.of(origin)));

    assertThat(finding.isProven()).isFalse();
    assertThat(finding.text()).contains("NOT PROVEN", why);
  }

  private static OriginCheck trusting(AttestationAuthority authority) {
    return new OriginCheck(
        new AttestationVerifier(authority.root()), List.of(REVIEWED.measurement()));
  }

  private static OriginCheck.Subject subject(SecretHash hash) {
    return new OriginCheck.Subject(BigInteger.ONE, REGISTRY, hash);
  }

  private static Source with(OriginRecord... records) {
    return hash -> Stream.of(records).filter(origin -> origin.hash().equals(hash)).findFirst();
  }
}

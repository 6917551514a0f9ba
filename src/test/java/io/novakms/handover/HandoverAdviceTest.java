package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A refusal names a setting only if that setting would rightly admit the peer. */
class HandoverAdviceTest {
  @Test
  void peerWithoutAProofGetsTheSettingsForItsKind() {
    ProvenImage missing = finding(Verdict.MISSING);

    assertThat(HandoverAdvice.toAccept(missing, true))
        .contains("KMS_PEER_ATTESTATION=observe")
        .doesNotContain("KMS_POST_QUANTUM");
    assertThat(HandoverAdvice.toAccept(missing, false))
        .contains("KMS_PEER_ATTESTATION=observe", "KMS_POST_QUANTUM=prefer");
  }

  @Test
  void otherImageIsNamedAsAPossiblePredecessor() {
    assertThat(HandoverAdvice.toAccept(finding(Verdict.NOT_ALLOWED), true))
        .contains("KMS_PEER_PREDECESSORS");
  }

  @Test
  void invalidProofGetsNoAdviceToAcceptIt() {
    assertThat(HandoverAdvice.toAccept(finding(Verdict.INVALID), true)).isEmpty();
  }

  private static ProvenImage finding(Verdict verdict) {
    return new ProvenImage(verdict, "why", Optional.empty(), Instant.EPOCH);
  }
}

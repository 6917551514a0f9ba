package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.testing.Members;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestCustodians;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The line of {@code /status} that says who can obtain the master secret. */
class SecretAccessTest extends ServedNode {
  private static final String OLD = EnclaveImage.named("old").measurement().toString();
  private static final String OTHER = EnclaveImage.named("other").measurement().toString();
  private static final String SIGNED = "the running image, images signed with a1a1a1a1a1a1";

  SecretAccessTest() {
    super(
        Map.of(
            "IN_ENCLAVE", "true",
            "KMS_PEER_ATTESTATION", "require",
            "KMS_PEER_SIGNER", "a1".repeat(48)));
  }

  @Test
  void anyRegisteredNodeCanObtainItByDefault() {
    serve(Map.of());

    assertThat(access()).isEqualTo("any registered node");
  }

  @Test
  void olderImagesAreNotAmongThoseThatCanObtainIt() {
    serveWith(Map.of("KMS_PEER_MEASUREMENTS", OLD + "," + OTHER, "KMS_PEER_PREDECESSORS", OLD));

    assertThat(access())
        .isEqualTo(
            "the running image, 1 listed image, images signed with a1a1a1a1a1a1 except 1"
                + " older");
    assertThat(get("/status").at("/node/attestation/predecessors/0").asString()).isEqualTo(OLD);
  }

  @Test
  void custodiansAreNamed() {
    serveWith(new TestCustodians().asSettings());

    assertThat(access()).matches(SIGNED + "; 2 of \\d custodians");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"policy\": \"observe\"}"})
  void weakerMemberOpensItWhileItServes(String attestation) {
    TestCaller peer = joinPeerThatReports(true, attestation);
    assertThat(access()).isEqualTo("any registered node, through the member " + peer.wallet());

    joinPeerThatReports(false, attestation);
    assertThat(access()).isEqualTo(SIGNED);
  }

  @Test
  void equallyStrictMemberChangesNothing() {
    joinPeerThatReports(true, "{\"policy\": \"require\"}");

    assertThat(access()).isEqualTo(SIGNED);
  }

  private TestCaller joinPeerThatReports(boolean serves, String attestation) {
    TestCaller peer = new TestCaller(CallerKind.PEER, node);
    node.members(Members.member(peer.wallet(), peer.publicKey(), "https://peer.example"));
    node.peersSay(
        "{\"node\": {\"tee_wallet\": \"%s\", \"service_available\": %s, \"attestation\": %s}}"
            .formatted(peer.wallet(), serves, attestation));
    return peer;
  }

  private String access() {
    return get("/status").at("/node/attestation/secret_access").asString();
  }
}

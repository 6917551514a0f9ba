package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Signatures and envelopes, held against the protocol's known answers. */
class InstanceKeysTest {
  private static final String OTHER_TEE_KEY =
      envelopes().findFirst().orElseThrow().path("sender_private_pkcs8").asString();

  static Stream<JsonNode> proofs() {
    return Vectors.cases("protocol", "proof_of_possession");
  }

  static Stream<JsonNode> envelopes() {
    return Vectors.cases("protocol", "envelope");
  }

  @ParameterizedTest
  @MethodSource("proofs")
  void signsAsTheProtocolHasIt(JsonNode proof) {
    InstanceKeys keys = InstanceKeys.of(proof.path("private_key").asString(), OTHER_TEE_KEY);
    String message = proof.path("message").asString();
    String signature = proof.path("signature").asString();

    assertThat(keys.wallet()).isEqualTo(proof.path("wallet").asString());
    assertThat(keys.sign(message)).isEqualTo(signature);
    assertThat(keys.signerOf(message, signature)).isEqualTo(keys.wallet());
    assertThat(keys.signerOf(message, withEthereumsV(signature))).isEqualTo(keys.wallet());
    assertThat(keys.signerOf(message + " ", signature)).isNotEqualTo(keys.wallet());
  }

  private static String withEthereumsV(String signature) {
    int end = signature.length() - 2;
    return signature.substring(0, end) + (signature.endsWith("00") ? "1b" : "1c");
  }

  @Test
  void everySignatureTellsItsSigner() {
    InstanceKeys keys = TestKeys.random();

    assertThat(IntStream.range(0, 100).mapToObj(String::valueOf))
        .allSatisfy(
            text -> assertThat(keys.signerOf(text, keys.sign(text))).isEqualTo(keys.wallet()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0x",
        "no hex",
        "0x00",
        "0x0000000000000000000000000000000000000000000000000000000000000000"
            + "000000000000000000000000000000000000000000000000000000000000000000",
        "0xffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff"
            + "ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff00",
        "0x844ae2e50500bbb8a9edd8298822005a28f9a25867c4636d4af14f5dba054519"
            + "1033ba11e8991840e6f157c5e7665073a4ac725b5e3645b0a480bf92b854374a02",
        "0x844ae2e50500bbb8a9edd8298822005a28f9a25867c4636d4af14f5dba054519"
            + "1033ba11e8991840e6f157c5e7665073a4ac725b5e3645b0a480bf92b854374aff"
      })
  void whatIsNoSignatureIsRefused(String signature) {
    assertThatThrownBy(() -> TestKeys.random().signerOf("text", signature))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @MethodSource("envelopes")
  void opensTheProtocolsEnvelopes(JsonNode known) {
    String wallet = "0x" + "1".repeat(64);
    InstanceKeys sender = InstanceKeys.of(wallet, known.path("sender_private_pkcs8").asString());
    InstanceKeys receiver =
        InstanceKeys.of(wallet, known.path("receiver_private_pkcs8").asString());
    Envelope envelope = Envelope.of(known.path("envelope"));

    assertThat(receiver.teePubkey()).isEqualTo(known.path("receiver_tee_pubkey").asString());
    assertThat(receiver.open(sender.teePubkey(), envelope))
        .isEqualTo(known.path("plaintext").asString());
  }

  @Test
  void envelopeOpensForItsReceiverFromItsSenderOnly() {
    InstanceKeys sender = TestKeys.random();
    InstanceKeys receiver = TestKeys.random();
    InstanceKeys other = TestKeys.random();
    Envelope envelope = sender.seal(receiver.teePubkey(), "text ✓");

    assertThat(receiver.open(sender.teePubkey(), envelope)).isEqualTo("text ✓");
    assertThatThrownBy(() -> other.open(sender.teePubkey(), envelope))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> receiver.open(other.teePubkey(), envelope))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void keysThatAreNoneAreRefusedWithoutBeingTold() {
    String wallet = "0x" + "f".repeat(64);
    assertThatThrownBy(() -> InstanceKeys.of(wallet, OTHER_TEE_KEY))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("ffff");
    assertThatThrownBy(() -> InstanceKeys.of("0x01", "3081"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("3081");
  }
}

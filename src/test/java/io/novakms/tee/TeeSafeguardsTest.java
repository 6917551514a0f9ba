package io.novakms.tee;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Each response of the Capsule API here has one fault. The transport opens no connection. */
class TeeSafeguardsTest {
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final Tee HONEST = new KeystoreTee(TeeKeys.generate(PROVIDERS), PROVIDERS);
  private static final Tee OTHER = new KeystoreTee(TeeKeys.generate(PROVIDERS), PROVIDERS);
  private static final String ADDRESS = "/v1/eth/address";
  private static final String SIGN = "/v1/eth/sign";
  private static final String ENCRYPT = "/v1/encryption/encrypt";
  private static final String DECRYPT = "/v1/encryption/decrypt";

  private final Map<String, String> bodies = new HashMap<>();
  private final List<String> requests = new ArrayList<>();
  private final Tee tee =
      new CapsuleTee(
          URI.create("http://capsule.invalid"),
          Duration.ofSeconds(30),
          PROVIDERS,
          (base, timeout) -> this::send);
  private int status = 200;

  @BeforeEach
  void respondHonestly() {
    respond(ADDRESS, "address", HONEST.wallet().address());
    respond("/v1/encryption/public_key", "public_key_der", HONEST.publicKey().hex());
    respond(SIGN, "signature", HONEST.sign("text"));
    respond(DECRYPT, "plaintext", "{}");
  }

  @ParameterizedTest
  @ValueSource(ints = {201, 302, 500})
  void validBodyWithAnotherStatusIsTheFaultOfTheTee(int other) {
    assertThat(decrypt(tee)).isEqualTo("{}");

    status = other;

    assertRefusedAs(Kind.UNAVAILABLE, () -> decrypt(tee));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'plaintext':'{}'} {}",
        "{'plaintext':'[]','plaintext':'{}'}",
        "{'plaintext':12}",
        "{'error':{'plaintext':'{}'}}",
        "[{'plaintext':'{}'}]"
      })
  void ambiguousResponseIsRefused(String body) {
    assertThat(decrypt(tee)).isEqualTo("{}");

    bodies.put(DECRYPT, body.replace('\'', '"'));

    assertRefusedAs(Kind.UNAVAILABLE, () -> decrypt(tee));
  }

  @Test
  void malformedResponseIsNotQuotedByAnyCause() {
    bodies.put(DECRYPT, "{\"plaintext\":hunter2}");

    assertRefusedAs(Kind.UNAVAILABLE, () -> decrypt(tee))
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  @Test
  void oversizedRequestIsNotSent() {
    String text = "x".repeat(CapsuleClient.MAX_BODY_BYTES);

    assertRefusedAs(Kind.TOO_LARGE, () -> tee.encrypt(OTHER.publicKey(), text));
    assertThat(requests).isEmpty();
  }

  @Test
  void identityIsUnknownWithOnlyTheWallet() {
    tee.wallet();

    assertThat(tee.knownIdentity()).isEmpty();
  }

  @Test
  void identityIsUnknownWithOnlyThePublicKey() {
    tee.publicKey();

    assertThat(tee.knownIdentity()).isEmpty();
  }

  static Stream<Named<Consumer<Tee>>> operations() {
    return Stream.of(
        Named.of("sign", tee -> tee.sign("text")),
        Named.of("encrypt", tee -> tee.encrypt(OTHER.publicKey(), "{}")),
        Named.of("decrypt", TeeSafeguardsTest::decrypt));
  }

  @ParameterizedTest
  @MethodSource("operations")
  void proofFromBeforeAFailureDoesNotRestoreTrust(Consumer<Tee> operation) {
    Supplier<String> earlier = tee.beginProof("text");
    status = 500;
    assertThatThrownBy(() -> operation.accept(tee)).isInstanceOf(TeeException.class);
    status = 200;
    assertThat(earlier.get()).isEqualTo(HONEST.sign("text"));

    respond(SIGN, "signature", OTHER.sign("text"));

    assertThatThrownBy(() -> tee.signProof("text")).isInstanceOf(TeeException.class);
  }

  @Test
  void otherTransactionWithTheRightSignatureAndHashIsRefused() {
    SignedTransaction signed = HONEST.signTransaction(transaction(7));
    String response =
        "{\"raw_transaction\":\"%s\",\"transaction_hash\":\"" + signed.transactionHash() + "\"}";
    bodies.put("/v1/eth/sign-tx", response.formatted(signed.rawTransaction()));
    assertThat(tee.signTransaction(transaction(7))).isEqualTo(signed);

    byte[] raw = Hex.decode(signed.rawTransaction());
    SignedTransaction other =
        Eip1559.signed(transaction(8), Eip1559.signatureOf(transaction(7), raw));
    bodies.put("/v1/eth/sign-tx", response.formatted(other.rawTransaction()));

    assertThatThrownBy(() -> tee.signTransaction(transaction(7))).isInstanceOf(TeeException.class);
  }

  @Test
  void encryptionUnderAnotherKeyIsRefused() {
    ObjectNode response = new Envelope(HONEST.publicKey(), payload(), Envelope.FIELD).toJson();
    bodies.put(ENCRYPT, response.put("enclave_public_key", HONEST.publicKey().hex()).toString());
    assertThat(tee.encrypt(OTHER.publicKey(), "{}").ciphertext()).hasSize(18);

    bodies.put(ENCRYPT, response.put("enclave_public_key", OTHER.publicKey().hex()).toString());

    assertRefusedAs(Kind.UNAVAILABLE, () -> tee.encrypt(OTHER.publicKey(), "{}"));
  }

  /** With a capacity of one, the nonce is already in the guard's older set. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void replayedEnvelopeDoesNotReachTheTee(int capacity) {
    Envelopes envelopes = new Envelopes(tee, new ReplayGuard(PROVIDERS, capacity));
    JsonNode envelope = new Envelope(OTHER.publicKey(), payload(), Envelope.FIELD).toJson();
    assertThat(envelopes.open(OTHER.publicKey(), envelope)).hasToString("Opened[body hidden]");

    assertRefusedAs(Kind.UNAUTHORIZED, () -> envelopes.open(OTHER.publicKey(), envelope));
    assertThat(requests).containsExactly(DECRYPT);
  }

  @Test
  void nestedFieldDoesNotReplaceTheResult() {
    bodies.put(DECRYPT, "{'plaintext':'{}','debug':{'plaintext':'[]'}}".replace('\'', '"'));

    assertThat(decrypt(tee)).isEqualTo("{}");
  }

  private static UnsignedTransaction transaction(long nonce) {
    return TeeContractTest.transaction(1, nonce, 2, 3, 4, Wallet.NOBODY, 0, new byte[0]);
  }

  private static EncryptedPayload payload() {
    return OTHER.encrypt(HONEST.publicKey(), "{}");
  }

  private static String decrypt(Tee tee) {
    return tee.decrypt(OTHER.publicKey(), payload());
  }

  private void respond(String path, String field, String value) {
    bodies.put(path, StrictJson.object("{}").put(field, value).toString());
  }

  private CapsuleTransport.Pending send(String path, Optional<byte[]> json, long limit) {
    requests.add(path);
    return () -> new CapsuleTransport.Answer(status, bodies.getOrDefault(path, "").getBytes(UTF_8));
  }
}

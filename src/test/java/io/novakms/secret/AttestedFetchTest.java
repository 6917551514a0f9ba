package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Forgery;
import io.novakms.handover.HandoverProof;
import io.novakms.handover.HandoverRole;
import io.novakms.handover.Handovers;
import io.novakms.handover.Handovers.Terms;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.Hex;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.sync.MasterSecretHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.SyncService;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestTransport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** From whom a node takes the master secret, by what the giver proves of its program. */
class AttestedFetchTest {
  private static final SecretSealing SEALING = new SecretSealing(CryptoProviders.available());
  private static final AttestationAuthority AUTHORITY = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("release 1");
  private static final EnclaveImage NEXT = EnclaveImage.named("release 2").signedBy("releases");
  private static final TeeKeys GIVERS_KEYS = TeeKeys.generate(CryptoProviders.available());
  private static final TeeKeys OWN_KEYS = TeeKeys.generate(CryptoProviders.available());
  private static final Peer GIVER =
      Members.peer(
          GIVERS_KEYS.walletKey().wallet(),
          GIVERS_KEYS.envelopeKeys().publicKey(),
          "https://kms-1.example");

  private final TestEnclave tee = ownTee(AUTHORITY);

  @ParameterizedTest
  @EnumSource(Forgery.class)
  void freshNodeTakesNoSecretFromAGiverWithoutAProof(Forgery forgery) {
    AttestationAuthority trusted = forgery.trusted(AUTHORITY);
    Wire wire = new Wire(giver("observe", IMAGE));
    wire.offer = terms -> forgery.offer(terms, AUTHORITY, IMAGE);

    SecretFetch.Outcome outcome =
        fetch(wire, TestHandovers.of("require", trusted, ownTee(trusted)));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.unproven()).isOne();
    assertThat(outcome.detail())
        .contains("this node does not accept a secret from it: " + forgery.why);
  }

  @Test
  void nodesOfOneImageHandTheSecretOver() {
    Wire wire = new Wire(giver("require", IMAGE));

    assertThat(fetch(wire, TestHandovers.of("require", AUTHORITY, tee)).fetched()).isPresent();
  }

  @Test
  void nodeOfAnImageThatMembersDoNotAllowIsToldSo() {
    Wire wire = new Wire(giver("require", NEXT));

    SecretFetch.Outcome outcome = fetch(wire, TestHandovers.of("observe", AUTHORITY, tee));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.unproven()).isOne();
    assertThat(outcome.detail()).contains("attestation_required (not allowed)");
  }

  @Test
  void nodeTakesNoSecretFromAPredecessorThatDoesNotSignItsKey() {
    Handovers taker = naming("KMS_PEER_PREDECESSORS");
    Wire wire = new Wire(giver("observe", NEXT));
    assertThat(fetch(wire, taker).fetched()).isPresent();

    wire.offer = terms -> Forgery.CHOSEN_KEY.offer(terms, AUTHORITY, NEXT);

    assertThat(fetch(wire, taker).detail()).contains("did not sign the key");
  }

  @Test
  void originRecordsComeWithTheSecretAndWithACandidate() throws InterruptedException {
    Handovers giver = giver("require", IMAGE);
    Handovers taker = TestHandovers.of("require", AUTHORITY, tee);
    giver.origins().generatedHere(TestSecrets.secret(3));
    giver.origins().generatedHere(TestSecrets.secret(4));

    fetch(new Wire(giver), taker);
    assertThat(taker.origins().of(TestSecrets.secret(3)))
        .hasSize(1)
        .isEqualTo(giver.origins().of(TestSecrets.secret(3)));
    assertThat(taker.origins().of(TestSecrets.secret(4))).isEmpty();

    candidate(new Wire(giver), taker);
    assertThat(taker.origins().of(TestSecrets.secret(4))).hasSize(1);
  }

  @Test
  void predecessorGivesTheSecretButNoCandidate() throws InterruptedException {
    Wire wire = new Wire(giver("observe", NEXT));
    Handovers successor = naming("KMS_PEER_PREDECESSORS");

    assertThat(fetch(wire, successor).fetched()).isPresent();
    assertThatThrownBy(() -> candidate(wire, successor))
        .hasMessageContaining("KMS_PEER_PREDECESSORS");
    assertThat(candidate(wire, naming("KMS_PEER_MEASUREMENTS"))).isEqualTo(TestSecrets.secret(4));
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_APP_ID, 77",
    "NOVA_APP_REGISTRY_ADDRESS, 0x7777777777777777777777777777777777777777",
    "KMS_REGISTRY_ADDRESS, 0x7777777777777777777777777777777777777777"
  })
  void signedImageOfAnotherClusterTakesNoSecret(String setting, String value) {
    TestEnclave signed = new TestEnclave(OWN_KEYS, AUTHORITY, NEXT);
    Handovers staging = TestHandovers.of("observe", AUTHORITY, signed, setting, value);
    Wire bySigner = new Wire(giverWith("KMS_PEER_SIGNER", NEXT.pcr8().hex()));
    Wire byName = new Wire(giverWith("KMS_PEER_MEASUREMENTS", NEXT.measurement().toString()));

    SecretFetch.Outcome outcome = fetch(bySigner, staging);

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.detail()).contains("a cluster with another chain, registry or KMS_APP_ID");
    assertThatThrownBy(() -> candidate(bySigner, staging)).hasMessageContaining("another chain");
    assertThat(fetch(bySigner, TestHandovers.of("observe", AUTHORITY, signed)).fetched())
        .isPresent();
    assertThat(fetch(byName, staging).fetched()).isPresent();
  }

  private static Handovers giverWith(String... settings) {
    return TestHandovers.of(
        "require", AUTHORITY, new TestEnclave(GIVERS_KEYS, AUTHORITY, IMAGE), settings);
  }

  @Test
  void refusedImageGivesNothingAlthoughItIsSigned() {
    Wire wire = new Wire(giver("observe", NEXT));

    SecretFetch.Outcome outcome = fetch(wire, naming("KMS_PEER_REFUSED"));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.detail()).contains("KMS_PEER_REFUSED");
  }

  @Test
  void legacyMemberIsAskedAsEverAndItsSecretIsTakenWhereNothingIsDemanded() {
    Wire wire = new Wire(giver("observe", IMAGE));
    wire.protocol = "[]";

    assertThat(fetch(wire, TestHandovers.of("observe", AUTHORITY, tee)).fetched()).isPresent();
    assertThat(wire.asked.has("attestation")).isFalse();
    assertThat(fetch(wire, TestHandovers.of("require", AUTHORITY, tee)).detail())
        .contains("missing");
  }

  @Test
  void nodeWhoseTeeFailsAsksWithoutAProof() {
    Wire wire = new Wire(giver("observe", IMAGE));
    tee.fails = true;

    assertThat(fetch(wire, TestHandovers.of("observe", AUTHORITY, tee)).fetched()).isPresent();
    assertThat(wire.asked.has("attestation")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "[\"attested_secret\"]"})
  void handoverIsHybridWhateverTheStatusSays(String protocol) throws InterruptedException {
    Wire wire = new Wire(giver("observe", IMAGE));
    wire.protocol = protocol;
    Handovers taker = TestHandovers.of("observe", AUTHORITY, tee);

    assertThat(fetch(wire, taker).fetched()).isPresent();
    assertThat(wire.answered.propertyNames()).contains("sealed_hybrid").doesNotContain("sealed");
    String firstKey = wire.asked.path("hybrid_pubkey").stringValue(null);

    assertThat(candidate(wire, taker)).isEqualTo(TestSecrets.secret(4));
    assertThat(wire.answered.propertyNames()).contains("sealed_hybrid").doesNotContain("sealed");
    assertThat(wire.asked.path("hybrid_pubkey").stringValue(null)).isNotEqualTo(firstKey);
  }

  @Test
  void hybridSignatureHasTheDocumentedText() {
    Wire wire = new Wire(giver("observe", IMAGE));
    fetch(wire, TestHandovers.of("observe", AUTHORITY, tee));

    String text =
        String.join(
            ":",
            "NovaKMS:HybridHandoverKey",
            Sha256.hexOf(("0x" + "0".repeat(129) + "1").getBytes(StandardCharsets.US_ASCII)),
            Sha256.hexOf(Hex.decode(wire.asked.path("ecdh_pubkey").asString())),
            Sha256.hexOf(
                Base64.getUrlDecoder().decode(wire.asked.path("hybrid_pubkey").asString())));

    assertThat(
            new Eip191(CryptoProviders.available())
                .recover(text, wire.asked.path("hybrid_signature").asString()))
        .isEqualTo(tee.wallet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"another key", "earlier key", "no signature", "no key", "short key"})
  void changedHybridKeyGetsNoSecretInAnyForm(String change) {
    Wire wire = new Wire(giver("observe", IMAGE));
    Handovers taker = TestHandovers.of("observe", AUTHORITY, tee);
    fetch(wire, taker);
    ObjectNode earlier = wire.asked.retain("ecdh_pubkey", "hybrid_pubkey", "hybrid_signature");
    wire.answered = null;
    wire.request =
        asked -> {
          switch (change) {
            case "another key" ->
                asked.put("hybrid_pubkey", SEALING.hybridKeys().publicKey().toString());
            case "earlier key" -> asked.setAll(earlier);
            case "no signature" -> asked.remove("hybrid_signature");
            case "no key" -> asked.remove("hybrid_pubkey");
            default -> asked.put("hybrid_pubkey", "AAAA");
          }
        };

    fetch(wire, taker);

    assertThat(wire.answered).isNull();
    assertThat(wire.refusal).hasMessageContaining("hybrid_");
  }

  @Test
  void requiringNodeRefusesTheFormerFormAndNamesThePeer() {
    Wire wire = inFormerForm(giverWith("KMS_POST_QUANTUM", "require"));

    SecretFetch.Outcome outcome = fetch(wire, TestHandovers.of("require", AUTHORITY, tee));

    assertThat(wire.answered).isNull();
    assertThat(outcome.detail()).contains("post_quantum_required");
    assertThat(wire.refusal).hasMessageContaining(tee.wallet().address());
  }

  @Test
  void requiringNodeTakesTheSecretFromANativeNodeButNoCandidate() throws InterruptedException {
    Wire wire = inFormerForm(giver("observe", IMAGE));
    wire.protocol = "[]";
    Handovers requiring =
        TestHandovers.of("observe", AUTHORITY, tee, "KMS_POST_QUANTUM", "require");

    assertThat(fetch(wire, requiring).fetched()).isPresent();
    assertThat(wire.answered.has("sealed")).isTrue();
    assertThatThrownBy(() -> candidate(wire, requiring)).hasMessageContaining("P-384 alone");
  }

  @Test
  void signedImageGetsNoSecretInTheFormThatNamesNoCluster() {
    Wire wire = inFormerForm(giverWith("KMS_PEER_SIGNER", NEXT.pcr8().hex()));
    TestEnclave signed = new TestEnclave(OWN_KEYS, AUTHORITY, NEXT);

    fetch(wire, TestHandovers.of("observe", AUTHORITY, signed, "KMS_APP_ID", "77"));

    assertThat(wire.answered).isNull();
    assertThat(wire.refusal).hasMessageContaining("must ask with a hybrid key");
  }

  @Test
  void nodeThatProvedItsImageTakesNoSecretInTheFormThatNamesNoCluster() {
    Wire wire = inFormerForm(giver("observe", IMAGE));

    SecretFetch.Outcome outcome = fetch(wire, TestHandovers.of("observe", AUTHORITY, tee));

    assertThat(wire.answered.has("sealed")).isTrue();
    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.detail()).contains("without the hybrid key");
  }

  @Test
  void tieOfAHybridHandoverCannotBeRemovedOrReplaced() {
    TestEnclave signed = new TestEnclave(OWN_KEYS, AUTHORITY, NEXT);
    Handovers staging = TestHandovers.of("observe", AUTHORITY, signed, "KMS_APP_ID", "77");
    Wire wire = new Wire(giverWith("KMS_PEER_SIGNER", NEXT.pcr8().hex()));

    wire.response = answer -> answer.remove("cluster");
    assertThat(fetch(wire, staging).detail()).contains("not a sealed secret");

    wire.response = answer -> answer.put("cluster", staging.hybrid().cluster());
    assertThat(fetch(wire, staging).detail()).contains("not a sealed secret");
  }

  @Test
  void attestationDoesNotCoverAnotherBox() {
    Wire wire = new Wire(giver("require", IMAGE));
    Handovers taker = TestHandovers.of("require", AUTHORITY, tee);
    wire.response =
        answer -> {
          HybridPublicKey key = HybridPublicKey.parse(wire.asked.path("hybrid_pubkey").asString());
          answer.set(
              "sealed_hybrid",
              taker.hybrid().seal(SEALING, key, TestSecrets.secret(5), false).toJson());
        };

    assertThatThrownBy(() -> candidate(wire, taker)).hasMessageContaining("does not have the key");
  }

  /**
   * Has {@code giver} see requests without the hybrid fields, as if the registry's owner removed
   * them.
   */
  private static Wire inFormerForm(Handovers giver) {
    Wire wire = new Wire(giver);
    wire.request = asked -> asked.remove(List.of("hybrid_pubkey", "hybrid_signature"));
    return wire;
  }

  private TestEnclave ownTee(AttestationAuthority trusted) {
    return new TestEnclave(OWN_KEYS, trusted, IMAGE);
  }

  private static Handovers giver(String mode, EnclaveImage image) {
    return TestHandovers.of(mode, AUTHORITY, new TestEnclave(GIVERS_KEYS, AUTHORITY, image));
  }

  /** A node that requires attestation, and has {@link #NEXT} in {@code setting}. */
  private Handovers naming(String setting) {
    return TestHandovers.of(
        "require",
        AUTHORITY,
        tee,
        "KMS_PEER_SIGNER",
        NEXT.pcr8().hex(),
        setting,
        NEXT.measurement().toString());
  }

  private static SecretFetch.Outcome fetch(Wire wire, Handovers taker) {
    return fetcher(wire, taker).fetch(TestSecrets.secret(3).hash(), Members.peers(GIVER));
  }

  private static MasterSecret candidate(Wire wire, Handovers taker) throws InterruptedException {
    SecretHash hash = TestSecrets.secret(4).hash();
    return fetcher(wire, taker).fetchCandidate(GIVER, hash);
  }

  private static SecretFetch fetcher(Wire wire, Handovers taker) {
    return new SecretFetch(
        wire,
        SEALING,
        taker,
        TestParts.scheduler(Runnable::run),
        System::nanoTime,
        Duration.ofMinutes(1));
  }

  /** Carries requests to a node that serves, and may put another proof into its answers. */
  private static final class Wire implements TestTransport {
    private final SyncService service;
    private int sent;
    private String protocol = "[\"attested_secret\"]";
    private ObjectNode asked;
    private Consumer<ObjectNode> request = unchanged -> {};
    private Consumer<ObjectNode> response = unchanged -> {};
    private ObjectNode answered;
    private KmsException refusal;
    private Function<Terms, Optional<HandoverProof>> offer;

    Wire(Handovers giver) {
      this.service =
          new SyncService(
              Map.of(
                  MasterSecretRequest.TYPE,
                  new MasterSecretHandler(
                      SEALING, giver, (member, hash) -> TestSecrets.secret(4))));
    }

    @Override
    public PeerKind kind(Peer peer) {
      return PeerKind.UNKNOWN;
    }

    @Override
    public CompletableFuture<PeerStatus> status(Peer peer) {
      return CompletableFuture.completedFuture(
          PeerStatus.of(StrictJson.object("{\"node\":{\"protocol\":" + protocol + "}}")));
    }

    @Override
    public CompletableFuture<JsonNode> sync(
        Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
      throw new UnsupportedOperationException("the secret alone is asked for");
    }

    @Override
    public CompletableFuture<JsonNode> syncProven(
        Peer peer, Function<String, ObjectNode> body, Duration deadline) {
      String signature = "0x" + String.format("%0130x", ++sent);
      asked = body.apply(signature);
      request.accept(asked);
      SyncRequest received =
          new SyncRequest(
              TestSecrets.verified(3),
              OWN_KEYS.walletKey().wallet(),
              signature,
              JsonNodeFactory.instance.objectNode(),
              asked,
              Optional.empty(),
              bytes -> {});
      try {
        answered = service.answer(received);
        response.accept(answered);
        return CompletableFuture.completedFuture(changed(signature, answered));
      } catch (KmsException e) {
        refusal = e;
        String word = e.getMessage().replaceFirst(":.*", "");
        return CompletableFuture.failedFuture(
            PeerException.refused(403, e.code() + " (" + word + ")"));
      }
    }

    private JsonNode changed(String signature, ObjectNode answer) {
      if (offer == null) {
        return answer;
      }
      MasterSecretResponse given = MasterSecretResponse.of(answer);
      Sealed sealed = given.sealed();
      Terms terms =
          new Terms(HandoverRole.ANSWER, GIVER.wallet(), signature, sealed.ephemeralPublicKey());
      return new MasterSecretResponse(sealed, given.cluster(), offer.apply(terms)).toJson();
    }
  }
}

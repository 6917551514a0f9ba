package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.SecretHash;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ForwardingTee;
import io.novakms.testing.Members;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestOrigins;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Which origin records a node takes from peers and custodians, and how many it keeps. */
class OriginSafeguardsTest {
  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("image");
  private static final TeeKeys KEYS = TeeKeys.generate(CryptoProviders.available());
  private static final MasterSecret SECRET = RotatedSecrets.of(1, 2);
  private static final OriginRecord FIRST = recordOf(RotatedSecrets.of(1));
  private static final OriginRecord SECOND = recordOf(SECRET);
  private static final OriginRecord UNRELATED = recordOf(RotatedSecrets.of(9));

  private final Tee tee = new TestEnclave(KEYS, NITRO, IMAGE);
  private final OriginRecords records = TestHandovers.of("require", NITRO, tee).origins();

  @Test
  void peerCannotPlantARecordOfAnotherSecret() {
    records.learn(SECRET, List.of(UNRELATED, FIRST, SECOND));

    assertThat(records.of(SECRET)).containsExactly(SECOND, FIRST);
    assertThat(records.find(UNRELATED.hash())).isEmpty();
  }

  @Test
  void custodianCannotPlantARecordOfAnotherSecret() {
    records.learn(SECRET.hash(), List.of(UNRELATED, SECOND, FIRST));

    assertThat(records.from(SECRET.hash())).containsExactly(SECOND, FIRST);
    assertThat(records.find(UNRELATED.hash())).isEmpty();
  }

  @Test
  void laterRecordsContinueTheKnownOnesButDoNotReplaceThem() {
    records.learn(SECRET.hash(), List.of(SECOND));
    records.learn(SECRET.hash(), List.of(FIRST));
    records.learn(SECRET.hash(), List.of(recordOf(SECRET)));

    assertThat(records.from(SECRET.hash())).containsExactly(SECOND, FIRST);
  }

  @Test
  void recordThatNamesItselfAsItsPredecessorGivesABoundedList() {
    records.learn(SECRET, List.of(recordOf(SECRET.hash(), 1, Optional.of(SECRET.hash()))));

    assertThat(records.from(SECRET.hash())).hasSize(MasterSecret.MAX_GENERATION + 1);
  }

  @Test
  void fullNodeTakesNoRecordUntilItDropsThoseOfOtherSecrets() {
    OriginRecords full = withCheapOwnRecords(true);
    full.learn(SECRET, List.of(FIRST));
    for (int fill = 1; fill < OriginRecords.MAX_RECORDS; fill++) {
      full.makeRoomFor(SECRET);
      full.generatedHere(RotatedSecrets.of(9, fill));
    }

    full.learn(SECRET, List.of(SECOND));
    assertThat(full.of(SECRET)).containsExactly(FIRST);

    full.makeRoomFor(SECRET);
    full.learn(SECRET, List.of(SECOND));
    assertThat(full.of(SECRET)).containsExactly(SECOND, FIRST);
  }

  @Test
  void nodeOutsideAnEnclaveCreatesNoRecord() {
    OriginRecords outside = withCheapOwnRecords(false);

    outside.generatedHere(SECRET);

    assertThat(outside.of(SECRET)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'chain_id':1.5}",
        "{'generation':1.5}",
        "{'generation':-1}",
        "{'generation':64}",
        "{'generation':0}",
        "{'previous_hash':null}",
        "{'signature':'0x12'}"
      })
  void malformedRecordInAMessageIsLeftOut(String change) {
    ObjectNode message = message(List.of(SECOND, FIRST));
    message.withObject("/origin_records/0").setAll(StrictJson.object(change.replace('\'', '"')));

    assertThat(OriginRecord.listIn(message)).containsExactly(FIRST);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 0"})
  void documentOfARecordHasALimit(int excessBytes, int accepted) {
    ObjectNode message = message(List.of(FIRST));
    byte[] document = new byte[AttestationVerifier.MAX_BYTES + excessBytes];
    message
        .withObject("/origin_records/0")
        .put("attestation", Base64.getEncoder().encodeToString(document));

    assertThat(OriginRecord.listIn(message)).hasSize(accepted);
  }

  @Test
  void messageYieldsNoMoreRecordsThanThereAreGenerations() {
    assertThat(OriginRecord.listIn(message(Collections.nCopies(65, FIRST)))).hasSize(64);
  }

  @Test
  void genuineDocumentDoesNotVouchForAStatementThatAnotherWalletSigned() {
    String signature = tee.sign(FIRST.statement().text());

    records.learn(
        SECRET, List.of(new OriginRecord(FIRST.statement(), signature, FIRST.document())));
    assertThat(records.of(SECRET)).isEmpty();

    records.learn(SECRET, List.of(FIRST));
    assertThat(records.of(SECRET)).containsExactly(FIRST);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kms_registry", "master_secret_hash", "previous_hash", "chain_id", "generation"})
  void signatureCoversEachFieldOfTheStatement(String field) {
    ObjectNode others =
        JsonNodeFactory.instance
            .objectNode()
            .put("kms_registry", Members.wallet(6).address())
            .put("master_secret_hash", UNRELATED.hash().toString())
            .put("previous_hash", UNRELATED.hash().toString())
            .put("chain_id", 2)
            .put("generation", 2);
    OriginRecord altered =
        OriginRecord.parse(SECOND.toJson().set(field, others.get(field))).orElseThrow();

    records.learn(altered.hash(), List.of(altered));

    assertThat(records.find(altered.hash())).isEmpty();
  }

  /** Returns the records of a node whose TEE spends no time on documents and signatures. */
  private OriginRecords withCheapOwnRecords(boolean isEnclave) {
    Tee signer =
        new ForwardingTee(tee) {
          @Override
          public String sign(String message) {
            return FIRST.signature();
          }
        };
    return new OriginRecords(
        new OriginRecords.Author(
            isEnclave, signer, Optional::of, () -> BigInteger.ONE, Members.wallet(5)),
        new AttestationVerifier(NITRO.root()),
        new Eip191(CryptoProviders.available()));
  }

  private static ObjectNode message(List<OriginRecord> carried) {
    return OriginRecord.addTo(JsonNodeFactory.instance.objectNode(), carried);
  }

  private static OriginRecord recordOf(MasterSecret secret) {
    return recordOf(
        secret.hash(), secret.generation(), secret.beforeRotation().map(MasterSecret::hash));
  }

  private static OriginRecord recordOf(
      SecretHash hash, int generation, Optional<SecretHash> previous) {
    return TestOrigins.record(
        NITRO,
        IMAGE,
        new OriginStatement(BigInteger.ONE, Members.wallet(5), hash, generation, previous));
  }
}

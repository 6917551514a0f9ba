package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.KeyMissing;
import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.web3j.NovaKmsSigner;
import java.math.BigInteger;
import java.security.SignatureException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;

/** How generations and encryption behave after two rotations, in the fake and in a real node. */
interface GenerationContract {
  byte[] PLAINTEXT = "4111 1111 1111 1111".getBytes(UTF_8);
  byte[] ROW = "cards/17".getBytes(UTF_8);

  /** Returns a client of a cluster whose latest generation is 2. */
  NovaKms rotatedTwice();

  @Test
  default void keysStayInGenerationZeroUnlessAnotherIsChosen() {
    NovaKms kms = rotatedTwice();

    assertThat(kms.latestGeneration()).isEqualTo(2);
    assertThat(kms.derive("p"))
        .isEqualTo(kms.inGeneration(0).derive("p"))
        .isNotEqualTo(kms.inGeneration(1).derive("p"))
        .isNotEqualTo(kms.inGeneration(2).within(Duration.ofMinutes(2)).derive("p"));
  }

  @Test
  default void generationThatDoesNotExistIsRefused() {
    assertThatThrownBy(() -> rotatedTwice().inGeneration(3).derive("p"))
        .isExactlyInstanceOf(Refused.class)
        .hasMessageContaining("unknown_generation");
    assertThatIllegalArgumentException().isThrownBy(() -> rotatedTwice().inGeneration(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> rotatedTwice().inGeneration(64));
  }

  @Test
  default void web3jSignerUsesTheChosenGeneration() throws SignatureException {
    NovaKmsSigner signer = new NovaKmsSigner(rotatedTwice().inGeneration(2), "k");
    BigInteger one = BigInteger.ONE;

    byte[] raw =
        signer.sign(
            RawTransaction.createEtherTransaction(one, one, one, SigningContract.PAYEE, one), 1);

    assertThat(((SignedRawTransaction) TransactionDecoder.decode(Hex.prefixed(raw))).getFrom())
        .isEqualToIgnoringCase(signer.getAddress())
        .isNotEqualTo(rotatedTwice().address("k"));
  }

  @Test
  default void operationOfABatchHasItsOwnGenerationOrTheClients() {
    NovaKms kms = rotatedTwice();
    var inherited = Operation.derive("p");
    var zero = Operation.derive("p").inGeneration(0);
    var missing = Operation.derive("p").inGeneration(3);
    var write = Operation.put("generations/value", ROW);

    Results results = kms.inGeneration(1).batch(List.of(inherited, zero, missing, write));

    assertThat(results.get(inherited)).isEqualTo(kms.inGeneration(1).derive("p"));
    assertThat(results.get(zero)).isEqualTo(kms.derive("p"));
    assertThat(results.failure(missing)).containsInstanceOf(Refused.class);
    assertThat(kms.get("generations/value").orElseThrow().bytes()).isEqualTo(ROW);
    assertThatIllegalArgumentException().isThrownBy(() -> write.inGeneration(1));
  }

  @Test
  default void encryptionUsesTheLatestGenerationAndAFreshSalt() {
    NovaKms kms = rotatedTwice();

    byte[] ciphertext = kms.encrypt(PLAINTEXT, ROW);

    assertThat(ciphertext).hasSize(PLAINTEXT.length + 54).isNotEqualTo(kms.encrypt(PLAINTEXT, ROW));
    assertThat(NovaKms.ciphertextGeneration(ciphertext)).isEqualTo(2);
    assertThat(kms.inGeneration(0).decrypt(ciphertext, ROW)).isEqualTo(PLAINTEXT);
    assertThatThrownBy(() -> kms.decrypt(ciphertext)).isInstanceOf(InvalidCiphertext.class);
  }

  @Test
  default void olderCiphertextIsDecryptedUnlessItIsBelowTheMinimum() {
    NovaKms kms = rotatedTwice();
    byte[] ciphertext = kms.inGeneration(1).encrypt(PLAINTEXT, ROW);

    assertThat(kms.decrypt(ciphertext, ROW, 1)).isEqualTo(PLAINTEXT);
    assertThatThrownBy(() -> kms.decrypt(ciphertext, ROW, 2))
        .isInstanceOf(InvalidCiphertext.class)
        .hasMessageContaining("generation 1");
  }

  @Test
  default void rowsOfAnyFormatAndGenerationAreDecryptedInOrder() {
    NovaKms kms = rotatedTwice();
    byte[] sealed = kms.encryptMany(List.of(Row.of(PLAINTEXT, ROW))).get(0);
    Row old = Row.of(kms.inGeneration(1).encrypt(ROW));
    List<Row> rows = List.of(Row.of(sealed, ROW), Row.of(kms.encrypt(ROW)), old, old);

    assertThat(sealed).startsWith('N', 'K', 'E', 2, 2);
    assertThat(kms.decryptMany(rows).toList()).containsExactly(PLAINTEXT, ROW, ROW, ROW);
    assertThatThrownBy(kms.decryptMany(rows, 2)::toList).hasMessageStartingWith("row 2: ");
    assertThat(kms.encryptMany(List.of()).toList()).isEmpty();
  }

  @Test
  default void badRowGetsItsOwnFailure() {
    NovaKms kms = rotatedTwice();
    kms.createErasableKey("gone");
    List<Row> plain = List.of(Row.of(PLAINTEXT), Row.of(ROW).withErasableKey("gone"));
    RowResults sealed = kms.encryptMany(plain);
    assertThat(kms.withErasableKey("gone").decrypt(sealed.get(1))).isEqualTo(ROW);
    kms.eraseKey("gone");
    byte[] damaged = sealed.get(0).clone();
    damaged[4] = 9;

    RowResults results =
        kms.decryptMany(
            List.of(
                Row.of(sealed.get(0), ROW),
                Row.of(sealed.get(0)).withErasableKey("gone"),
                Row.of(sealed.get(1)).withErasableKey("gone"),
                Row.of(sealed.get(1)).withErasableKey("none"),
                Row.of(damaged),
                Row.of(sealed.get(0))));

    assertThat(results.failure(0)).containsInstanceOf(InvalidCiphertext.class);
    assertThat(results.failure(1)).containsInstanceOf(InvalidCiphertext.class);
    assertThat(results.failure(2)).containsInstanceOf(KeyErased.class);
    assertThat(results.failure(3)).containsInstanceOf(KeyMissing.class);
    assertThatThrownBy(() -> results.get(4))
        .hasMessageStartingWith("row 4: the ciphertext names generation 9");
    assertThat(results.get(5)).isEqualTo(PLAINTEXT);
    assertThat(kms.encryptMany(plain).failure(1)).containsInstanceOf(KeyErased.class);
  }

  @Test
  default void policyAppliesToAllRows() {
    NovaKms kms = rotatedTwice();
    Policy present = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 1)));
    Policy future = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 2)));

    List<Row> rows = List.of(Row.of(kms.encryptMany(List.of(Row.of(ROW)), present).get(0)));

    assertThat(kms.decryptMany(rows, present).get(0)).isEqualTo(ROW);
    assertThat(kms.decryptMany(rows, present, 3).failure(0)).isPresent();
    assertThatThrownBy(() -> kms.decryptMany(rows, future)).isInstanceOf(PolicyDenied.class);
  }

  @Test
  default void minimumGenerationAppliesToCiphertextsWithAPolicy() {
    NovaKms kms = rotatedTwice();
    Policy policy = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 1)));
    byte[] ciphertext = kms.inGeneration(1).encrypt(PLAINTEXT, ROW, policy);
    List<Row> rows = List.of(Row.of(ciphertext, ROW));

    assertThat(kms.decrypt(ciphertext, ROW, policy, 1)).isEqualTo(PLAINTEXT);
    assertThatThrownBy(() -> kms.decrypt(ciphertext, ROW, policy, 2))
        .isInstanceOf(InvalidCiphertext.class)
        .hasMessageContaining("below the minimum 2");
    assertThat(kms.decryptMany(rows, policy, 1).get(0)).isEqualTo(PLAINTEXT);
    assertThat(kms.decryptMany(rows, policy, 2).failure(0))
        .containsInstanceOf(InvalidCiphertext.class);
  }

  @Test
  default void ciphertextWithAPolicyNeedsThatPolicy() {
    NovaKms kms = rotatedTwice();
    Policy present = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 1)));
    Policy future = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 2)));

    byte[] ciphertext = kms.encrypt(PLAINTEXT, ROW, present);

    assertThat(kms.decrypt(ciphertext, ROW, present)).isEqualTo(PLAINTEXT);
    assertThatThrownBy(() -> kms.decrypt(ciphertext, ROW)).isInstanceOf(InvalidCiphertext.class);
    assertThatThrownBy(() -> kms.encrypt(PLAINTEXT, ROW, future)).isInstanceOf(PolicyDenied.class);
  }
}

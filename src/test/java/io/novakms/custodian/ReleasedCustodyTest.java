package io.novakms.custodian;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.RotatedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The custody file of a release, and its custodians' keys, still make the master secret. */
class ReleasedCustodyTest {
  private static final Path RELEASED = Path.of("src/test/resources/released/custody");
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  @Test
  void custodiansBringTheSecretBack() throws IOException {
    assertThat(recovered("custody.json")).isEqualTo(TestSecrets.secret(1));
  }

  @Test
  void custodiansBringARotatedSecretBack() throws IOException {
    assertThat(recovered("custody-2.json")).isEqualTo(RotatedSecrets.of(1, 2, 3));
  }

  @ParameterizedTest
  @MethodSource("io.novakms.testing.FrozenCluster#all")
  void fileOfEachReleaseHasAValidSignatureAndNamesItsSecret(FrozenCluster frozen) {
    CustodyFile file =
        new CustodyFileReader(CRYPTO).read(frozen.bytes("generation-1/custody.json"));

    assertThat(file.signer()).isEqualTo(frozen.wallet("a"));
    assertThat(file.cluster().secretHash()).isEqualTo(frozen.secret(1).hash());
  }

  /** Keys are slow to decrypt, so this takes only the last release without hybrid keys. */
  @Test
  void p384KeysOpenFormat2(@TempDir Path directory) throws IOException {
    FrozenCluster frozen = new FrozenCluster("1.10.0");
    List<CustodianKey> keys = keys(frozen.unpack("custodians", directory), "ben", "cleo");

    assertThat(recovered(frozen.bytes("generation-1/custody.json"), keys))
        .isEqualTo(frozen.secret(1));
  }

  @Test
  void hybridKeysAloneOpenBothFormsOfFormat3(@TempDir Path directory) throws IOException {
    FrozenCluster frozen = new FrozenCluster("1.11.0");
    List<CustodianKey> keys = keys(frozen.unpack("custodians", directory), "anna", "cleo");

    assertThat(frozen.text("a/node.env")).contains("=" + keys.get(0).named("anna") + ",");
    for (int generation : List.of(0, 1)) {
      assertThat(recovered(frozen.bytes("generation-" + generation + "/custody.json"), keys))
          .isEqualTo(frozen.secret(generation));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.4.0", "1.11.0"})
  void originRecordsProveTheImageOfBothGenerations(FrozenCluster frozen)
      throws AttestationException {
    byte[] copy = frozen.bytes("enclave/custody.json");
    AttestationVerifier verifier = new AttestationVerifier(frozen.expected("root").asString());

    List<OriginRecord> records = CustodyOrigins.in(copy);

    assertThat(records).hasSize(2);
    assertThat(records.get(0).hash())
        .isEqualTo(new CustodyFileReader(CRYPTO).read(copy).cluster().secretHash());
    assertThat(records.get(0).statement().previous()).contains(records.get(1).hash());
    for (OriginRecord origin : records) {
      assertThat(origin.verify(verifier, new Eip191(CRYPTO)))
          .isEqualTo(EnclaveImage.named("frozen").measurement());
    }
  }

  private static MasterSecret recovered(String fileName) throws IOException {
    byte[] bytes = Files.readAllBytes(RELEASED.resolve(fileName));
    return recovered(bytes, keys(RELEASED, "anna", "ben"));
  }

  private static List<CustodianKey> keys(Path directory, String... names) {
    return Stream.of(names)
        .map(name -> new KeyFile(directory.resolve(name + ".pem"), CRYPTO))
        .map(file -> file.read(FrozenCluster.PASSWORD.toCharArray()).custodian(CRYPTO))
        .toList();
  }

  private static MasterSecret recovered(byte[] bytes, List<CustodianKey> keys) {
    CustodyFile file = new CustodyFileReader(CRYPTO).read(bytes);
    assertThat(file.bytes()).isEqualTo(bytes);
    List<SecretShare> shares = keys.stream().map(key -> key.open(file)).toList();
    return file.secretFrom(shares, new SecretSharing(CRYPTO)).orElseThrow();
  }
}

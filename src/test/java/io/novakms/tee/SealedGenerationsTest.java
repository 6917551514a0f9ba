package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.MasterSecret;
import io.novakms.tee.SealedSecrets.Candidate;
import io.novakms.testing.EncryptionStrength;
import io.novakms.testing.RotatedSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotated secrets and candidates in the files beside a keystore. Each call opens them anew. */
class SealedGenerationsTest {
  private static final Path FIXTURES = Path.of("src/test/resources/released/keystore-rotated");
  private static final String PASSWORD = "correct horse";
  private static final MasterSecret FIRST = RotatedSecrets.of(1);
  private static final MasterSecret SECOND = RotatedSecrets.of(1, 2);
  private static final MasterSecret THIRD = RotatedSecrets.of(1, 2, 3);

  @TempDir private Path directory;

  @Test
  void rotatedSecretReplacesItsPrefixesInFormat2() throws IOException {
    file().keep(FIRST);
    assertThat(entries(served())).containsKey("!format-1");

    file().keep(THIRD);

    assertThat(file().latest()).contains(THIRD);
    assertThat(file().find(THIRD.hash())).contains(THIRD);
    assertThat(file().find(FIRST.hash())).isEmpty();
    assertThat(entries(served())).containsKey("!format-2").hasSize(2);
  }

  @Test
  void onlyAProperPrefixOfAServedSecretHasASuccessor() {
    file().keep(FIRST);
    file().keepCandidates(List.of(new Candidate(SECOND, new byte[0])));
    assertThat(file().successorOf(FIRST.hash())).isEmpty();

    file().keep(THIRD);

    assertThat(file().successorOf(FIRST.hash())).contains(THIRD);
    assertThat(file().successorOf(SECOND.hash())).contains(THIRD);
    assertThat(file().successorOf(THIRD.hash())).isEmpty();
    assertThat(file().successorOf(RotatedSecrets.of(2).hash())).isEmpty();
  }

  @Test
  void prefixOfAServedSecretIsRefused() {
    file().keep(THIRD);

    assertThatThrownBy(() -> file().keep(SECOND)).hasMessageContaining("cannot be undone");
    assertThat(file().latest()).contains(THIRD);
  }

  @Test
  void rotatedSecretIsNeverPushedOut() {
    file().keep(SECOND);
    for (int other = 10; other <= 10 + SealedSecretFile.MOST; other++) {
      file().keep(RotatedSecrets.of(other));
    }

    assertThat(file().successorOf(FIRST.hash())).contains(SECOND);
    assertThat(file().find(RotatedSecrets.of(10).hash())).isEmpty();
    assertThat(file().find(RotatedSecrets.of(11).hash())).isPresent();
  }

  @Test
  void candidatesOfTheSmallestAndLargestSizeSurviveARestart() throws IOException {
    MasterSecret longest = RotatedSecrets.of(IntStream.rangeClosed(1, 64).toArray());
    byte[] state = new byte[Candidate.MAX_STATE_BYTES];
    new Random(50).nextBytes(state);

    file()
        .keepCandidates(List.of(new Candidate(longest, state), new Candidate(SECOND, new byte[0])));

    List<Candidate> read = file().candidates();
    assertThat(read).extracting(Candidate::secret).containsExactly(longest, SECOND);
    assertThat(read).extracting(Candidate::state).containsExactly(state, new byte[0]);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(candidates())))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> new Candidate(SECOND, new byte[Candidate.MAX_STATE_BYTES + 1]))
        .hasMessageContaining("64 KiB");
  }

  @Test
  void candidateIsNotAServedSecretAndAnAbortLeavesNoTrace() throws IOException {
    file().keep(FIRST);
    byte[] before = Files.readAllBytes(served());

    file().keepCandidates(List.of(new Candidate(SECOND, new byte[] {7})));
    assertThat(file().latest()).contains(FIRST);
    assertThat(file().find(SECOND.hash())).isEmpty();
    file().keepCandidates(List.of());

    assertThat(file().candidates()).isEmpty();
    assertThat(directory.toFile().list()).containsExactly("keys.p12.secrets");
    assertThat(served()).hasBinaryContent(before);
  }

  @Test
  void failureToWriteCandidatesIsReported() throws IOException {
    Files.createDirectory(candidates());

    assertThatThrownBy(() -> file().keepCandidates(List.of(new Candidate(SECOND, new byte[0]))))
        .isInstanceOf(TeeException.class)
        .hasMessageContaining("can't be read or written");
  }

  @Test
  void candidatesThatCannotBeReadAreNeitherAbsentNorOverwritten() throws IOException {
    file().keepCandidates(List.of(new Candidate(SECOND, new byte[0])));
    SealedSecretFile otherPassword = new SealedSecretFile(directory.resolve("keys.p12"), "other");
    assertThatThrownBy(otherPassword::candidates).hasMessageContaining("KMS_KEYSTORE_PASSWORD");
    assertThatThrownBy(() -> otherPassword.keepCandidates(List.of()))
        .isInstanceOf(TeeException.class);

    Map<String, byte[]> later = entries(candidates());
    later.put("!format-2", later.remove("!format-1"));
    new Pkcs12(candidates(), PASSWORD, "").write(later);

    assertThatThrownBy(() -> file().candidates()).hasMessageContaining("later release");
  }

  @Test
  void recordedFilesStillOpen() throws IOException {
    for (Path path : List.of(served(), candidates())) {
      Files.copy(FIXTURES.resolve(path.getFileName()), path);
    }

    assertThat(file().latest()).contains(SECOND);
    assertThat(file().successorOf(FIRST.hash())).contains(SECOND);
    Candidate candidate = file().candidates().get(0);
    assertThat(candidate.secret()).isEqualTo(THIRD);
    assertThat(new String(candidate.state(), StandardCharsets.UTF_8)).isEqualTo("state");
  }

  @Test
  void secretsAndCandidatesAreStronglyEncrypted() throws Exception {
    file().keep(FIRST);
    file().keepCandidates(List.of(new Candidate(SECOND, new byte[] {1})));

    EncryptionStrength strength = new EncryptionStrength();
    strength.assertStrongKeyStore(served(), PASSWORD);
    strength.assertStrongKeyStore(candidates(), PASSWORD);
  }

  private SealedSecretFile file() {
    return new SealedSecretFile(directory.resolve("keys.p12"), PASSWORD);
  }

  private Path served() {
    return directory.resolve("keys.p12.secrets");
  }

  private Path candidates() {
    return directory.resolve("keys.p12.candidates.secrets");
  }

  private static Map<String, byte[]> entries(Path path) throws IOException {
    return new Pkcs12(path, PASSWORD, "").load();
  }
}

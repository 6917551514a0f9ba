package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.disk.HangingFiles;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.SealedSecrets.Candidate;
import io.novakms.testing.ManualTicker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running node repairs the files from which its next start loads the master secret. */
class SecretsScrubTest {
  private static final String PASSWORD = "password";
  private static final MasterSecret FORMER = TestSecrets.secret(1);
  private static final MasterSecret SERVED = TestSecrets.secret(2);

  private final ManualTicker ticker = new ManualTicker();
  private final HangingFiles disk = new HangingFiles();

  @TempDir private Path directory;
  private Path keystore;
  private Path file;
  private SealedSecretFile running;
  private SecretsScrub scrub;

  @BeforeEach
  void startNode() {
    keystore = directory.resolve("keys.p12");
    file = SealedSecretFile.beside(keystore);
    new KeystoreFile(keystore, PASSWORD, CryptoProviders.available()).loadOrCreate();
    running = restarted();
    running.keep(FORMER);
    running.keep(SERVED);
    scrub = new SecretsScrub(running, disk.owner(Optional.empty()).newLane("test"), ticker);
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "emptied", "deleted", "unreadable"})
  void damagedFileIsWrittenAgainWithAllItsSecrets(String damage) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.delete(file);
    switch (damage) {
      case "flipped" -> Files.write(file, bytes);
      case "emptied" -> Files.createFile(file);
      case "unreadable" -> Files.createSymbolicLink(file, file);
      default -> assertThat(file).doesNotExist();
    }

    tickAfterAMinute();

    assertThat(restarted().latest()).contains(SERVED);
    assertThat(restarted().find(FORMER.hash())).contains(FORMER);
  }

  @Test
  void fileThatWasOnlyLoadedIsRepairedToo() throws IOException {
    SealedSecretFile loaded = restarted();
    loaded.latest();
    Files.delete(file);

    loaded.repair();

    assertThat(restarted().latest()).contains(SERVED);
  }

  @Test
  void candidateIsRepairedButDoesNotReturnAfterAnAbort() throws IOException {
    running.keepCandidates(List.of(new Candidate(TestSecrets.secret(3), new byte[1])));
    Files.writeString(directory.resolve("keys.p12.candidates.secrets"), "damaged");
    tickAfterAMinute();
    assertThat(restarted().candidates()).hasSize(1);

    running.keepCandidates(List.of());
    tickAfterAMinute();

    assertThat(restarted().candidates()).isEmpty();
  }

  @Test
  void otherFileThatOpensStays() {
    restarted().keep(TestSecrets.secret(3));

    tickAfterAMinute();

    assertThat(restarted().latest()).contains(TestSecrets.secret(3));
  }

  @Test
  void secretDoesNotReturnToADirectoryThatWasErased() throws IOException {
    Files.delete(keystore);
    Files.delete(file);

    tickAfterAMinute();

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void tickReadsOnceAMinuteAndDoesNotWaitForTheDisk() throws IOException {
    tickAfterAMinute();
    Files.delete(file);
    scrub.tick();
    disk.hang();

    tickAfterAMinute();

    assertThat(file).doesNotExist();
    disk.resume();
    assertThat(file).exists();
  }

  private void tickAfterAMinute() {
    ticker.advance(Duration.ofMinutes(1));
    scrub.tick();
  }

  private SealedSecretFile restarted() {
    return new SealedSecretFile(keystore, PASSWORD);
  }
}

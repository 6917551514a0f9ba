package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.SealedSecrets.Candidate;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.testing.LogLines;
import io.novakms.testing.RotatedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keystore and the files beside it are durable, and are never read in part. */
class KeystoreSafeguardsTest {
  private static final String PASSWORD = "correct horse";

  private final MasterSecret secret = TestSecrets.secret(1);

  @TempDir private Path directory;

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void linkToAMissingVolumeIsNotAnAbsentSecretOrCandidate() throws IOException {
    assertThat(files().latest()).isEmpty();
    assertThat(files().candidates()).isEmpty();

    linkToMissingVolume(".secrets", ".candidates.secrets");

    assertThatThrownBy(files()::latest).isInstanceOf(TeeException.class);
    assertThatThrownBy(files()::candidates).isInstanceOf(TeeException.class);
    assertThatThrownBy(() -> files().keepCandidates(List.of())).isInstanceOf(TeeException.class);
    assertThat(path(".candidates.secrets")).isSymbolicLink();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void linkToAMissingVolumeIsNotAnAbsentNote() throws IOException {
    assertThat(files().note(Note.JOURNAL)).isEmpty();
    assertThat(files().note(Note.TRUST)).isEmpty();

    linkToMissingVolume(".journal", ".trust");

    assertThatIOException().isThrownBy(() -> files().note(Note.JOURNAL));
    assertThatIOException().isThrownBy(() -> files().note(Note.TRUST));
  }

  @Test
  void notesSurviveARestart() throws IOException {
    files().keepNote(Note.JOURNAL, "journal");
    files().keepNote(Note.TRUST, "trust");

    assertThat(files().note(Note.JOURNAL)).contains("journal");
    assertThat(files().note(Note.TRUST)).contains("trust");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void notesAndTheDeletionOfCandidatesEachSyncTheDirectory() throws IOException {
    files().keepCandidates(List.of(new Candidate(secret, new byte[0])));
    Path events = directory.resolve("events.jfr");

    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      files().keepNote(Note.JOURNAL, "journal");
      files().keepNote(Note.TRUST, "trust");
      files().keepCandidates(List.of());
      recording.dump(events);
    }

    assertThat(RecordingFile.readAllEvents(events))
        .filteredOn(event -> directory.toString().equals(event.getString("path")))
        .hasSize(3);
  }

  @Test
  void secretThatIsServedAgainPushesNoOtherOut() {
    files().keep(secret);
    for (int served : List.of(2, 3, 2, 3)) {
      files().keep(TestSecrets.secret(served));
    }

    assertThat(files().find(secret.hash())).contains(secret);
  }

  @Test
  void secretIsStoredAlthoughItsDirectoryIsGone() {
    SealedSecretFile file = new SealedSecretFile(directory.resolve("gone/keys.p12"), PASSWORD);

    file.keep(secret);

    assertThat(file.latest()).contains(secret);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret-0", "state-0"})
  void candidateWithoutAnEntryIsDamaged(String entry) throws IOException {
    files().keepCandidates(List.of(new Candidate(secret, new byte[0])));
    assertThat(files().candidates()).hasSize(1);

    removeEntry(path(".candidates.secrets"), entry);

    assertThatThrownBy(files()::candidates).hasMessageContaining("the file is damaged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"wallet", "envelope"})
  void keystoreWithoutOneKeyIsDamaged(String entry) throws IOException {
    KeystoreFile keystore = new KeystoreFile(path(""), PASSWORD, CryptoProviders.available());
    keystore.loadOrCreate();

    removeEntry(path(""), entry);

    assertThatThrownBy(keystore::loadOrCreate).hasMessageContaining("the file is damaged");
  }

  /** The callers' arrays are private, so only the file's own class can show this. */
  @Test
  void writtenKeysAreWiped() throws IOException {
    byte[] key = {1, 2, 3};
    Pkcs12 file = new Pkcs12(path(""), PASSWORD, "");

    file.create(Map.of("key", key));

    assertThat(key).containsOnly(0);
    assertThat(file.load().get("key")).containsExactly(1, 2, 3);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void keystoreThatLinksToAMissingVolumeIsRefusedWithoutBlamingAnotherProcess() throws IOException {
    KeystoreFile keystore = new KeystoreFile(path(""), PASSWORD, CryptoProviders.available());
    linkToMissingVolume("");

    try (LogLines log = new LogLines("io.novakms.tee")) {
      assertThatThrownBy(keystore::loadOrCreate)
          .isInstanceOf(TeeException.class)
          .hasMessageContaining("can't be read or written");
      assertThat(log.lines()).noneMatch(line -> line.contains("Another process"));
    }
    assertThat(path("")).isSymbolicLink();
    assertThat(directory.resolve("unmounted")).doesNotExist();
  }

  /** Release 1.0.0 refuses format 2, and so cannot undo the rotation. */
  @Test
  void rotationRemovesTheEarlierSecretAndRaisesTheFormat() throws IOException {
    MasterSecret rotated = RotatedSecrets.of(1, 2);
    files().keep(secret);

    files().keep(rotated);

    assertThat(new Pkcs12(path(".secrets"), PASSWORD, "").load())
        .containsOnlyKeys("!format-2", "000000001-" + rotated.hash().hex());
    assertThat(files().latest()).contains(rotated);
  }

  @Test
  void filesOfALaterReleaseAreNeitherEmptyNorDeleted() throws IOException {
    new Pkcs12(path(".secrets"), PASSWORD, "").write(Map.of("!format-3", new byte[] {3}));
    Files.copy(path(".secrets"), path(".candidates.secrets"));

    assertThatThrownBy(files()::latest).hasMessageContaining("a later release");
    assertThatThrownBy(() -> files().keepCandidates(List.of()))
        .hasMessageContaining("a later release");
    assertThat(path(".candidates.secrets")).exists();
  }

  private void linkToMissingVolume(String... suffixes) throws IOException {
    for (String suffix : suffixes) {
      Files.createSymbolicLink(path(suffix), directory.resolve("unmounted/keys.p12" + suffix));
    }
  }

  private static void removeEntry(Path path, String entry) throws IOException {
    Pkcs12 file = new Pkcs12(path, PASSWORD, "");
    Map<String, byte[]> entries = file.load();
    entries.remove(entry);
    file.write(entries);
  }

  private SealedSecretFile files() {
    return new SealedSecretFile(path(""), PASSWORD);
  }

  private Path path(String suffix) {
    return directory.resolve("keys.p12" + suffix);
  }
}

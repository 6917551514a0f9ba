package io.novakms.tee;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskWork;
import io.novakms.disk.FileLane;
import io.novakms.model.SecretHash;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Uses the files beside the keystore on a thread of the disk. Each method waits as {@link
 * FileLane#call} does, and throws {@link io.novakms.disk.DiskStalledException} if the disk hangs.
 */
public final class SecretsOnLane implements SealedSecrets {
  private final SealedSecrets files;
  private final FileLane lane;

  /** Wraps {@code files}. */
  public SecretsOnLane(SealedSecrets files, FileLane lane) {
    this.files = files;
    this.lane = lane;
  }

  @Override
  public Optional<MasterSecret> find(SecretHash hash) {
    return callUnchecked(".secrets", () -> files.find(hash));
  }

  @Override
  public Optional<MasterSecret> latest() {
    return callUnchecked(".secrets", files::latest);
  }

  @Override
  public void keep(MasterSecret secret) {
    callUnchecked(
        ".secrets",
        () -> {
          files.keep(secret);
          return null;
        });
  }

  @Override
  public Optional<MasterSecret> successorOf(SecretHash hash) {
    return callUnchecked(".secrets", () -> files.successorOf(hash));
  }

  @Override
  public List<Candidate> candidates() {
    return callUnchecked(".candidates.secrets", files::candidates);
  }

  @Override
  public void keepCandidates(List<Candidate> candidates) {
    callUnchecked(
        ".candidates.secrets",
        () -> {
          files.keepCandidates(candidates);
          return null;
        });
  }

  @Override
  public Optional<String> journalNote() throws IOException {
    return call(".journal", files::journalNote);
  }

  @Override
  public void keepJournalNote(String line) throws IOException {
    call(
        ".journal",
        () -> {
          files.keepJournalNote(line);
          return null;
        });
  }

  @Override
  public Optional<String> trustNote() throws IOException {
    return call(".trust", files::trustNote);
  }

  @Override
  public void keepTrustNote(String line) throws IOException {
    call(
        ".trust",
        () -> {
          files.keepTrustNote(line);
          return null;
        });
  }

  private <T> T callUnchecked(String suffix, DiskWork<T> work) {
    try {
      return call(suffix, work);
    } catch (IOException e) {
      throw new TeeException("the files beside the keystore are closed: the node has stopped", e);
    }
  }

  private <T> T call(String suffix, DiskWork<T> work) throws IOException {
    return lane.call(() -> lane.besideKeystore(suffix, work));
  }
}

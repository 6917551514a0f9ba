package io.novakms.tee;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskWork;
import io.novakms.disk.FileLane;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets.Note;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Uses the files beside the keystore on a thread of the disk. Each method waits as {@link
 * FileLane#call} does, and throws {@link io.novakms.disk.DiskStalledException} if the disk hangs.
 */
public record SecretsOnLane(SealedSecrets files, FileLane lane) implements SealedSecrets {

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
    callUnchecked(".secrets", DiskWork.of(() -> files.keep(secret)));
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
    callUnchecked(".candidates.secrets", DiskWork.of(() -> files.keepCandidates(candidates)));
  }

  @Override
  public Optional<String> note(Note note) throws IOException {
    return call(note.suffix(), () -> files.note(note));
  }

  @Override
  public void keepNote(Note note, String line) throws IOException {
    call(note.suffix(), DiskWork.of(() -> files.keepNote(note, line)));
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

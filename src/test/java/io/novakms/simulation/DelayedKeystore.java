package io.novakms.simulation;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.tee.TeeException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The files beside a machine's keystore as one process sees them: each use may take time or fail.
 */
record DelayedKeystore(SealedSecrets files, DiskDelays delays, Process process)
    implements SealedSecrets {
  @Override
  public Optional<MasterSecret> find(SecretHash hash) {
    sealed(() -> read("secrets"));
    return files.find(hash);
  }

  @Override
  public void repair() {
    files.repair();
  }

  @Override
  public Optional<MasterSecret> latest() {
    sealed(() -> read("secrets"));
    return files.latest();
  }

  @Override
  public void keep(MasterSecret secret) {
    sealed(() -> writeDraft("secrets"));
    files.keep(secret);
    sealed(this::syncDirectory);
  }

  @Override
  public Optional<MasterSecret> successorOf(SecretHash hash) {
    sealed(() -> read("secrets"));
    return files.successorOf(hash);
  }

  @Override
  public List<Candidate> candidates() {
    sealed(() -> read("candidates"));
    return files.candidates();
  }

  @Override
  public void keepCandidates(List<Candidate> candidates) {
    sealed(() -> writeDraft("candidates"));
    files.keepCandidates(candidates);
    sealed(this::syncDirectory);
  }

  @Override
  public Optional<String> note(Note note) throws IOException {
    read(note.suffix().substring(1));
    return files.note(note);
  }

  @Override
  public void keepNote(Note note, String line) throws IOException {
    writeDraft(note.suffix().substring(1));
    files.keepNote(note, line);
    syncDirectory();
  }

  private interface Step {
    void run() throws IOException;
  }

  private static void sealed(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      throw new TeeException("the keystore can't be used: " + e.getMessage(), e);
    }
  }

  private void read(String suffix) throws IOException {
    delays.before(process, "read", "keystore." + suffix);
  }

  private void writeDraft(String suffix) throws IOException {
    delays.before(process, "write", "keystore." + suffix);
    delays.before(process, "sync", "keystore." + suffix);
  }

  /** The new file is in its place by now, although the caller still waits. */
  private void syncDirectory() throws IOException {
    delays.before(process, "sync", "keystore");
  }
}

package io.novakms.simulation;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The files beside a machine's keystore as one process sees them: each use may take time. */
record DelayedKeystore(SealedSecrets files, DiskDelays delays, Process process)
    implements SealedSecrets {
  @Override
  public Optional<MasterSecret> find(SecretHash hash) {
    read("secrets");
    return files.find(hash);
  }

  @Override
  public Optional<MasterSecret> latest() {
    read("secrets");
    return files.latest();
  }

  @Override
  public void keep(MasterSecret secret) {
    replace("secrets");
    files.keep(secret);
  }

  @Override
  public Optional<MasterSecret> successorOf(SecretHash hash) {
    read("secrets");
    return files.successorOf(hash);
  }

  @Override
  public List<Candidate> candidates() {
    read("candidates");
    return files.candidates();
  }

  @Override
  public void keepCandidates(List<Candidate> candidates) {
    replace("candidates");
    files.keepCandidates(candidates);
  }

  @Override
  public Optional<String> journalNote() throws IOException {
    read("journal");
    return files.journalNote();
  }

  @Override
  public void keepJournalNote(String line) throws IOException {
    replace("journal");
    files.keepJournalNote(line);
  }

  @Override
  public Optional<String> trustNote() throws IOException {
    read("trust");
    return files.trustNote();
  }

  @Override
  public void keepTrustNote(String line) throws IOException {
    replace("trust");
    files.keepTrustNote(line);
  }

  private void read(String suffix) {
    delays.before(process, "read", "keystore." + suffix);
  }

  /** A real file is replaced with two syncs: that of its draft, and that of its directory. */
  private void replace(String suffix) {
    for (String verb : List.of("write", "sync", "sync")) {
      delays.before(process, verb, "keystore." + suffix);
    }
  }
}

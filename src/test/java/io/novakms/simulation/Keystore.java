package io.novakms.simulation;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.tee.TeeException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The master secrets in the keystore of a machine: they outlive processes, and power. */
public final class Keystore implements SealedSecrets {
  private final Map<SecretHash, byte[]> secrets = new LinkedHashMap<>();
  private final CryptoProviders crypto;
  private List<Map.Entry<byte[], byte[]>> candidates = List.of();
  private boolean isUnreadable;
  private boolean isFull;
  private int repairs;
  private Optional<String> note = Optional.empty();
  private Optional<String> trustNote = Optional.empty();

  /** An empty keystore; {@code crypto} derives keys from what it gives. */
  public Keystore(CryptoProviders crypto) {
    this.crypto = crypto;
  }

  /** Loses all. */
  void clear() {
    secrets.clear();
    candidates = List.of();
    note = Optional.empty();
    trustNote = Optional.empty();
  }

  /** Returns the keystore of a machine that has a disk. */
  static Keystore of(Machine machine) {
    return (Keystore) machine.sealedSecrets().orElseThrow();
  }

  /** Loses the {@code .secrets} file, but not the file with the candidates. */
  void loseSecrets() {
    secrets.clear();
  }

  /** Makes every use of the {@code .secrets} file fail, or work again. */
  public void setUnreadable(boolean unreadable) {
    isUnreadable = unreadable;
  }

  /** Makes every write of a secret or a candidate fail. */
  public void setFull(boolean full) {
    isFull = full;
  }

  @Override
  public void repair() {
    repairs++;
  }

  /** Returns how often the node has had these files checked. */
  int repairs() {
    return repairs;
  }

  private void requireSpace() {
    if (isFull) {
      throw new TeeException("the keystore can't be written: the disk is full", null);
    }
  }

  private void requireReadable() {
    if (isUnreadable) {
      throw new TeeException("the keystore can't be opened: the file is damaged", null);
    }
  }

  @Override
  public Optional<MasterSecret> find(SecretHash hash) {
    requireReadable();
    return Optional.ofNullable(secrets.get(hash)).map(bytes -> MasterSecret.of(bytes, crypto));
  }

  @Override
  public Optional<MasterSecret> latest() {
    requireReadable();
    return secrets.keySet().stream().reduce((one, later) -> later).flatMap(this::find);
  }

  @Override
  public Optional<MasterSecret> successorOf(SecretHash hash) {
    requireReadable();
    return secrets.values().stream()
        .map(bytes -> MasterSecret.of(bytes, crypto))
        .filter(secret -> secret.earlierHashes().contains(hash))
        .max(Comparator.comparingInt(MasterSecret::generation));
  }

  @Override
  public List<Candidate> candidates() {
    return candidates.stream()
        .map(one -> new Candidate(MasterSecret.of(one.getKey(), crypto), one.getValue()))
        .toList();
  }

  @Override
  public void keepCandidates(List<Candidate> all) {
    requireSpace();
    candidates =
        all.stream()
            .map(one -> Map.entry(InsecureSecretAccess.bytes(one.secret()), one.state()))
            .toList();
  }

  @Override
  public void keep(MasterSecret secret) {
    requireSpace();
    requireReadable();
    secrets.keySet().removeIf(secret::continues);
    secrets.put(secret.hash(), InsecureSecretAccess.bytes(secret));
  }

  @Override
  public Optional<String> note(Note which) {
    return which == Note.JOURNAL ? note : trustNote;
  }

  @Override
  public void keepNote(Note which, String line) {
    if (which == Note.JOURNAL) {
      note = Optional.of(line);
    } else {
      trustNote = Optional.of(line);
    }
  }

  /** Flips a bit in one of the two notes, and returns which. */
  String flipBitOfNote(Chance chance) {
    if (chance.once(0.5)) {
      note = note.map(text -> withFlippedBit(text, chance));
      return "KEYSTORE.journal: " + note.orElse("");
    }
    trustNote = trustNote.map(text -> withFlippedBit(text, chance));
    return "KEYSTORE.trust: " + trustNote.orElse("");
  }

  private static String withFlippedBit(String text, Chance chance) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    bytes[chance.below(bytes.length)] ^= (byte) (1 << chance.below(Byte.SIZE));
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Loses the file that releases before 1.6.0 do not write. */
  void loseTrustNote() {
    trustNote = Optional.empty();
  }

  /** Replaces all files with copies of those of {@code other}. */
  void overwriteWith(Keystore other) {
    secrets.clear();
    secrets.putAll(other.secrets);
    candidates = other.candidates;
    note = other.note;
    trustNote = other.trustNote;
  }
}

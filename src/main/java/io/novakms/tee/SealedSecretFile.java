package io.novakms.tee;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DurableFiles;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets.Note;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The master secrets of a node outside an enclave, in a {@linkplain Pkcs12 file} beside the one
 * with its keys, under the same password: {@code nova-kms.p12.secrets} beside {@code nova-kms.p12}.
 * It is a file of its own so that a copy of the node's keys, which operators keep, has no secret of
 * the cluster in it. The latest {@link #MOST} secrets of 32 bytes are kept. A longer secret is the
 * evidence of a rotation, and stays until a secret that extends it takes its place.
 *
 * <p>The file has format 1 while all secrets have 32 bytes, and otherwise format 2. Release 1.0.0
 * refuses format 2, so it neither overwrites the file nor offers an earlier secret to the chain.
 */
public final class SealedSecretFile implements SealedSecrets {
  /** The maximum number of secrets of 32 bytes. */
  static final int MOST = 4;

  private static final System.Logger LOG = LogContext.logger("io.novakms.tee");
  private static final String SUFFIX = ".secrets";
  private static final int MAX_NOTE_BYTES = 1 << 20;
  private static final String REMEDY =
      "restore it from a copy, or move it elsewhere: the node then gets the secret from the others";

  /** An entry that names the format; it comes before all secrets, where former releases drop it. */
  private static final String FORMAT_NAME = "!format-";

  private static final byte FORMAT = 1;
  private static final byte FORMAT_WITH_GENERATIONS = 2;
  private static final Pattern NUMBERED = Pattern.compile("\\p{Nd}{9}(-.*)");

  private final Pkcs12 keystore;
  private final Pkcs12 file;
  private final SealedCandidateFile candidates;

  /**
   * The file beside {@code keystore}.
   *
   * @param password of both files
   */
  public SealedSecretFile(Path keystore, String password) {
    this.keystore = new Pkcs12(keystore, password, "restore it from a copy");
    this.file = new Pkcs12(beside(keystore), password, REMEDY);
    this.candidates = new SealedCandidateFile(keystore, password);
  }

  /** Encrypts the files that have no password so far. See {@link Pkcs12#addPassword}. */
  synchronized void addPassword() {
    file.addPassword(names -> true);
    candidates.addPassword();
  }

  /** Where the secrets are of the node that has its keys in {@code keystore}. */
  static Path beside(Path keystore) {
    return keystore.resolveSibling(keystore.getFileName() + SUFFIX);
  }

  @Override
  public synchronized Optional<MasterSecret> find(SecretHash hash) {
    return read(
        keys ->
            keys.entrySet().stream().filter(key -> key.getKey().endsWith(name(hash))).findFirst());
  }

  @Override
  public synchronized Optional<MasterSecret> latest() {
    return read(keys -> Optional.ofNullable(keys.lastEntry()));
  }

  @Override
  public synchronized Optional<MasterSecret> successorOf(SecretHash hash) {
    return read(keys -> successorIn(keys, hash));
  }

  private static Optional<Map.Entry<String, byte[]>> successorIn(
      Map<String, byte[]> keys, SecretHash hash) {
    return keys.entrySet().stream()
        .filter(key -> hasGenerations(key.getValue()) && earlierHashes(key).contains(hash))
        .max(Comparator.comparingInt(key -> key.getValue().length));
  }

  private static List<SecretHash> earlierHashes(Map.Entry<String, byte[]> key) {
    MasterSecret secret = secret(key.getKey(), key.getValue());
    try {
      return secret.earlierHashes();
    } finally {
      secret.destroy();
    }
  }

  private static boolean hasGenerations(byte[] secret) {
    return secret.length > MasterSecret.BYTES;
  }

  @Override
  public synchronized List<Candidate> candidates() {
    return candidates.read();
  }

  @Override
  public synchronized void keepCandidates(List<Candidate> kept) {
    candidates.write(kept);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Writes nothing unless the key store still opens. Otherwise an operator may be erasing the
   * node's files or changing their password, or the volume may be gone.
   */
  @Override
  public synchronized void repair() {
    keystore.verify();
    file.repair();
    candidates.repair();
  }

  @Override
  public Optional<String> note(Note note) throws IOException {
    if (DurableFiles.isAbsent(pathOf(note))) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(pathOf(note))) {
      return Optional.of(
          new String(in.readNBytes(MAX_NOTE_BYTES), StandardCharsets.US_ASCII).strip());
    }
  }

  @Override
  public void keepNote(Note note, String line) throws IOException {
    DurableFiles.replace(pathOf(note), (line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private Path pathOf(Note note) {
    return keystore.path().resolveSibling(keystore.path().getFileName() + note.suffix());
  }

  private Optional<MasterSecret> read(
      Function<TreeMap<String, byte[]>, Optional<Map.Entry<String, byte[]>>> choice) {
    TreeMap<String, byte[]> keys = load();
    try {
      return choice.apply(keys).map(key -> secret(key.getKey(), key.getValue()));
    } catch (IllegalArgumentException e) {
      throw file.unreadable(e);
    } finally {
      Pkcs12.wipe(keys);
    }
  }

  private static MasterSecret secret(String name, byte[] bytes) {
    MasterSecret secret = MasterSecret.of(bytes);
    if (!name.endsWith(name(secret.hash()))) {
      secret.destroy();
      throw new IllegalArgumentException("the secret does not match the hash in its name");
    }
    return secret;
  }

  @Override
  public synchronized void keep(MasterSecret secret) {
    TreeMap<String, byte[]> keys = load();
    try {
      if (!keys.isEmpty() && keys.lastKey().endsWith(name(secret.hash()))) {
        return;
      }
      if (successorIn(keys, secret.hash()).isPresent()) {
        throw new TeeException(
            file.path() + " holds a later generation of this secret; a rotation cannot be undone",
            null);
      }
      int number = keys.isEmpty() ? 0 : number(keys.lastKey()) + 1;
      secret.hashes().forEach(hash -> remove(keys, hash));
      keys.put(digits(number) + name(secret.hash()), InsecureSecretAccess.bytes(secret));
      List<String> unrotated =
          keys.keySet().stream().filter(key -> !hasGenerations(keys.get(key))).toList();
      byte format = unrotated.size() == keys.size() ? FORMAT : FORMAT_WITH_GENERATIONS;
      unrotated
          .subList(0, Math.max(0, unrotated.size() - MOST))
          .forEach(key -> Arrays.fill(keys.remove(key), (byte) 0));
      keys.put(FORMAT_NAME + format, new byte[] {format});
      file.write(keys);
      LOG.log(
          System.Logger.Level.INFO,
          "sealed the master secret with the hash {0} in {1}",
          secret.hash(),
          file.path());
    } catch (IllegalArgumentException e) {
      throw file.unreadable(e);
    } finally {
      Pkcs12.wipe(keys);
    }
  }

  private static void remove(Map<String, byte[]> keys, SecretHash hash) {
    List<String> names = keys.keySet().stream().filter(key -> key.endsWith(name(hash))).toList();
    names.forEach(key -> Arrays.fill(keys.remove(key), (byte) 0));
  }

  private TreeMap<String, byte[]> load() {
    TreeMap<String, byte[]> keys = new TreeMap<>(file.isAbsent() ? Map.of() : file.load());
    if (!keys.isEmpty() && keys.firstKey().startsWith(FORMAT_NAME)) {
      String format = keys.pollFirstEntry().getKey();
      if (!format.equals(FORMAT_NAME + FORMAT)
          && !format.equals(FORMAT_NAME + FORMAT_WITH_GENERATIONS)) {
        Pkcs12.wipe(keys);
        throw new TeeException(
            file.path()
                + " was written by a later release: start that one, or move the file elsewhere",
            null);
      }
    }
    // Release 1.0.0 wrote the numbers with the digits of the default locale, which sort last.
    for (String name : List.copyOf(keys.keySet())) {
      Matcher numbered = NUMBERED.matcher(name);
      if (numbered.matches()) {
        keys.put(digits(number(name)) + numbered.group(1), keys.remove(name));
      }
    }
    return keys;
  }

  /** Names begin with a number, which tells the order; PKCS#12 has them in lower case. */
  private static String name(SecretHash hash) {
    return "-" + hash.hex();
  }

  private static String digits(int number) {
    return String.format(Locale.ROOT, "%09d", number);
  }

  private static int number(String name) {
    return Integer.parseInt(name.substring(0, name.indexOf('-')));
  }
}

package io.novakms.tee;

import io.novakms.config.TypedText;
import io.novakms.crypto.KeyStores;
import io.novakms.crypto.Pkcs12Format;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFault;
import io.novakms.disk.DiskWork;
import io.novakms.disk.DurableFiles;
import io.novakms.model.Parsing;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A PKCS#12 file (RFC 7292) of secret keys by name. Only its owner may read it. It is written as a
 * whole, beside the former one and then in its place, so that a crash leaves one or the other.
 */
final class Pkcs12 {
  private static final System.Logger LOG = LogContext.logger("io.novakms.tee");

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** The first byte of a file in DER: a sequence. */
  private static final byte DER = 0x30;

  /** Release 2.0.0 took the word {@code none} for a password. */
  private static final List<String> NO_PASSWORD = List.of("", "none", "None", "NONE");

  private final Path path;
  private final char[] password;
  private final String remedy;

  /** The encrypted content that was last opened or written; null if there should be no file. */
  private volatile byte[] intact;

  /**
   * The file at {@code path}.
   *
   * @param password where it is empty, only permissions protect the file
   * @param remedy what to do where the file is damaged
   */
  Pkcs12(Path path, String password, String remedy) {
    this.path = path.toAbsolutePath();
    this.password = password.toCharArray();
    this.remedy = remedy;
  }

  Path path() {
    return path;
  }

  boolean isAbsent() {
    return DurableFiles.isAbsent(path);
  }

  /**
   * Returns the keys in it, which the caller wipes.
   *
   * @throws TeeException if the file can't be read or opened; the message says why
   */
  Map<String, byte[]> load() {
    return access(
        () -> {
          warnWhereOthersMayRead();
          return remember(Files.readAllBytes(path));
        });
  }

  private Map<String, byte[]> remember(byte[] content) {
    Map<String, byte[]> keys = decode(binary(content));
    intact = content;
    return keys;
  }

  /**
   * Reads the file back.
   *
   * @throws TeeException if it is missing, or can't be read or opened
   */
  void verify() {
    byte[] content = access(() -> Files.readAllBytes(path));
    if (!Arrays.equals(content, intact)) {
      wipe(remember(content));
    }
  }

  /**
   * Writes the last intact content again if {@link #verify} fails. A different file that opens
   * stays, because an operator may have restored it.
   *
   * @throws TeeException if the file can't be written
   */
  void repair() {
    if (intact == null) {
      return;
    }
    try {
      verify();
    } catch (TeeException damage) {
      change(() -> DurableFiles.replace(path, intact));
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} was missing, unreadable or damaged, and this node has written it again from memory."
              + " Check the disk.",
          path);
    }
  }

  /**
   * Encrypts the file with the password if it has none so far. Any other file stays as it is, and
   * {@link #load} reports its faults.
   *
   * @param isOwn tells by the names of its keys whether a node wrote the file
   * @throws TeeException if the file can't be written
   */
  void addPassword(Predicate<Set<String>> isOwn) {
    if (keysWith(new String(password)).map(Pkcs12::wipe).isPresent()) {
      return;
    }
    Optional<Map<String, byte[]>> unprotected =
        NO_PASSWORD.stream().flatMap(none -> keysWith(none).stream()).findFirst();
    if (unprotected.isEmpty() || !isOwn.test(unprotected.get().keySet())) {
      return;
    }
    try {
      // Replacing a symbolic link would leave its target without a password.
      DurableFiles.replace(path.toRealPath(), encode(unprotected.get()));
    } catch (IOException e) {
      throw new TeeException(
          "the password can't be added to "
              + path
              + ": "
              + DiskFault.reason(e)
              + ". The node must be able to replace that file, so mount its directory writable",
          e);
    }
    LOG.log(
        System.Logger.Level.INFO,
        "{0} had no password, and now has that of KMS_KEYSTORE_PASSWORD. Replace its copies.",
        path);
  }

  private Optional<Map<String, byte[]>> keysWith(String candidate) {
    try {
      return Optional.of(open(binary(Files.readAllBytes(path)), candidate.toCharArray()));
    } catch (GeneralSecurityException | IOException e) {
      return Optional.empty();
    }
  }

  /** Overwrites {@code keys}, and returns them. */
  static Map<String, byte[]> wipe(Map<String, byte[]> keys) {
    keys.values().forEach(key -> Arrays.fill(key, (byte) 0));
    return keys;
  }

  private Map<String, byte[]> decode(byte[] file) {
    try {
      return open(file, password);
    } catch (GeneralSecurityException | IOException e) {
      if (!KeyStores.isOfPassword(e)) {
        throw unreadable(e);
      }
      return openOtherwise(file).orElseThrow(() -> unreadable(e));
    }
  }

  private static Map<String, byte[]> open(byte[] file, char[] password)
      throws GeneralSecurityException, IOException {
    Optional<Map<String, byte[]>> usual = Pkcs12Format.secretKeys(file, password);
    if (usual.isPresent()) {
      return usual.get();
    }
    KeyStore keystore = KeyStores.read(file, password);
    Map<String, byte[]> keys = new TreeMap<>();
    for (String alias : Collections.list(keystore.aliases())) {
      Key key = keystore.getKey(alias, password);
      if (key != null) {
        keys.put(alias, key.getEncoded());
      }
    }
    return keys;
  }

  private Optional<Map<String, byte[]>> openOtherwise(byte[] file) {
    for (String other : otherForms(new String(password))) {
      try {
        Map<String, byte[]> keys = open(file, other.toCharArray());
        LOG.log(
            System.Logger.Level.WARNING,
            "KMS_KEYSTORE_PASSWORD opens {0} only after its quotes, surrounding blanks,"
                + " trailing comment or doubled dollar signs are changed: correct the setting.",
            path);
        return Optional.of(keys);
      } catch (GeneralSecurityException | IOException e) {
        // Then it is none of these.
      }
    }
    return Optional.empty();
  }

  /**
   * What the password was where another tool started the node, and the file was made: {@code docker
   * --env-file} keeps quotes, blanks and comments that others take off, and WildFly read two
   * dollars as one.
   */
  private static Set<String> otherForms(String password) {
    Set<String> forms = new LinkedHashSet<>();
    for (String form : List.of(password, TypedText.stripped(password))) {
      forms.addAll(List.of(form, '"' + form + '"', "'" + form + "'"));
    }
    forms.add(TypedText.unquoted(password));
    forms.add(password.replace("$$", "$"));
    forms.remove(password);
    return forms;
  }

  /** What is in the file, also where it is a copy in Base64, such as secret stores show. */
  private static byte[] binary(byte[] file) {
    if (file.length == 0 || file[0] == DER) {
      return file;
    }
    return Parsing.attempt(() -> Base64.getMimeDecoder().decode(file))
        .filter(decoded -> decoded.length > 0 && decoded[0] == DER)
        .orElse(file);
  }

  /** What to tell where the file's content can't be used. */
  TeeException unreadable(Exception why) {
    return refused(
        KeyStores.isOfPassword(why)
            ? "KMS_KEYSTORE_PASSWORD is wrong, or the file was altered, or it is a"
                + " different key store, such as the one for TLS"
            : "the file is damaged; " + remedy,
        why);
  }

  /** That the file can't be used, since {@code fault}. */
  TeeException refused(String fault, Exception why) {
    return new TeeException("the keystore " + path + " can't be opened: " + fault, why);
  }

  /** What to tell where the file can't be read or written. */
  TeeException unreachable(IOException why) {
    return new TeeException(
        "the keystore "
            + path
            + " can't be read or written: "
            + DiskFault.reason(why)
            + (why instanceof FileSystemException
                ? ". Is KMS_KEYSTORE_FILE right, and may this process use it?"
                : ""),
        why);
  }

  /** Creates or replaces the file with {@code keys}, which are wiped. */
  void write(Map<String, byte[]> keys) {
    change(
        () -> {
          DurableFiles.createDirectories(path.getParent());
          byte[] content = encode(keys);
          DurableFiles.replace(path, content);
          intact = content;
        });
  }

  /** Like {@link #write}, but fails if the file exists. */
  void create(Map<String, byte[]> keys) throws IOException {
    DurableFiles.createDirectories(path.getParent());
    DurableFiles.create(path, encode(keys));
  }

  /** Deletes the file, if there is one, so that it does not return after a loss of power. */
  void delete() {
    intact = null;
    if (access(() -> Files.deleteIfExists(path))) {
      change(() -> DurableFiles.syncDirectory(path.getParent()));
    }
  }

  private <T> T access(DiskWork<T> work) {
    try {
      return work.run();
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private void change(DiskWork.Action action) {
    access(DiskWork.of(action));
  }

  private byte[] encode(Map<String, byte[]> keys) throws IOException {
    try {
      return Pkcs12Format.ofSecretKeys(keys, password);
    } finally {
      wipe(keys);
    }
  }

  private void warnWhereOthersMayRead() throws IOException {
    boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
    if (isPosix && !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(path))) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Users other than its owner can access the keystore {0}: chmod 600 it.",
          path);
    }
  }
}

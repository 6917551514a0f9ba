package io.novakms.tee;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.Require;
import io.novakms.tee.SealedSecrets.Candidate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The candidates of a rotation, in a {@linkplain Pkcs12 PKCS#12 file} that exists only while there
 * are any. They have their own file so that preparing or aborting a rotation never changes the file
 * of the secrets that served, which an earlier release may have to read. Not thread-safe.
 */
final class SealedCandidateFile {
  private static final String SUFFIX = ".candidates.secrets";
  private static final String REMEDY =
      "move it elsewhere, then abort the rotation and prepare it again";
  private static final String FORMAT = "!format-1";
  private static final String SECRET = "secret-";
  private static final String STATE = "state-";

  private final Pkcs12 file;

  /** Uses the file beside {@code keystore}, which has the same password. */
  SealedCandidateFile(Path keystore, String password) {
    this.file =
        new Pkcs12(keystore.resolveSibling(keystore.getFileName() + SUFFIX), password, REMEDY);
  }

  /** See {@link SealedSecrets#candidates}. */
  List<Candidate> read() {
    if (file.isAbsent()) {
      return List.of();
    }
    Map<String, byte[]> entries = file.load();
    try {
      if (!entries.containsKey(FORMAT)) {
        throw file.refused(
            "it was written by a later release; start that release, or " + REMEDY, null);
      }
      List<Candidate> candidates = new ArrayList<>();
      for (int index = 0; 2 * index + 1 < entries.size(); index++) {
        candidates.add(candidate(entries.get(SECRET + index), entries.get(STATE + index)));
      }
      return List.copyOf(candidates);
    } catch (IllegalArgumentException e) {
      throw file.unreadable(e);
    } finally {
      Pkcs12.wipe(entries);
    }
  }

  /** See {@link SealedSecrets#keepCandidates}. */
  void write(List<Candidate> candidates) {
    // A file that cannot be read may hold a candidate whose hash can still reach the chain.
    read().forEach(former -> former.secret().destroy());
    Map<String, byte[]> entries = new TreeMap<>(Map.of(FORMAT, new byte[] {1}));
    try {
      if (candidates.isEmpty()) {
        file.delete();
        return;
      }
      for (int index = 0; index < candidates.size(); index++) {
        byte[] state = candidates.get(index).state();
        entries.put(SECRET + index, InsecureSecretAccess.bytes(candidates.get(index).secret()));
        // An entry must not be empty, so the state is followed by a zero byte.
        entries.put(STATE + index, Arrays.copyOf(state, state.length + 1));
      }
      file.write(entries);
    } finally {
      Pkcs12.wipe(entries);
    }
  }

  /** See {@link Pkcs12#addPassword}. */
  void addPassword() {
    file.addPassword(names -> true);
  }

  /** See {@link SealedSecrets#repair}. */
  void repair() {
    file.repair();
  }

  private static Candidate candidate(byte[] secret, byte[] state) {
    Require.that(secret != null && state != null, "an entry of a candidate is missing");
    return new Candidate(MasterSecret.of(secret), Arrays.copyOf(state, state.length - 1));
  }
}

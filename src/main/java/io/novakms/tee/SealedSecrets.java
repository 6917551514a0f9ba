package io.novakms.tee;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.Require;
import io.novakms.model.SecretHash;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Master secrets that outlive the process, protected as well as the node's own keys are. Safe for
 * use by many threads.
 */
public interface SealedSecrets {
  /**
   * A secret that a rotation has prepared, and that has not served.
   *
   * @param secret the candidate
   * @param state the rotation's own data, at most {@link #MAX_STATE_BYTES}; it is copied
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Candidate(MasterSecret secret, byte[] state) {
    /** The maximum length of the state. */
    public static final int MAX_STATE_BYTES = 64 * 1024;

    /** Checks the length of the state. */
    public Candidate {
      Objects.requireNonNull(secret, "secret");
      Require.that(state.length <= MAX_STATE_BYTES, "a candidate's state must not exceed 64 KiB");
      state = state.clone();
    }
  }

  /**
   * The secret with {@code hash}; empty where there is none.
   *
   * @throws TeeException where that can't be found out; the message says what to do
   */
  Optional<MasterSecret> find(SecretHash hash);

  /**
   * The secret that was kept last; empty where there is none.
   *
   * @throws TeeException as {@link #find}
   */
  Optional<MasterSecret> latest();

  /**
   * Keeps {@code secret} as the latest, and those that were kept before. When this returns, it
   * outlives a loss of power. Where it is the latest already, nothing is written. The secrets that
   * {@code secret} extends are removed, so that {@link #find} cannot undo a rotation.
   *
   * @throws TeeException where it can't be kept, or a kept secret extends it; what was kept before
   *     still is
   */
  void keep(MasterSecret secret);

  /**
   * Returns the longest kept secret of which the secret with {@code hash} is a proper prefix. If
   * there is one, serving {@code hash} would undo a rotation. Candidates do not count.
   *
   * @throws TeeException as {@link #find}
   */
  Optional<MasterSecret> successorOf(SecretHash hash);

  /**
   * Returns the candidates in the order in which they were given. No other method returns them.
   *
   * @throws TeeException as {@link #find}
   */
  List<Candidate> candidates();

  /**
   * Replaces all candidates. When this returns, the change outlives a loss of power.
   *
   * @throws TeeException if they cannot be written, or the former ones cannot be read
   */
  void keepCandidates(List<Candidate> candidates);

  /**
   * Reads the secrets and the candidates back, and writes them again from memory if their files are
   * damaged or missing.
   *
   * @throws TeeException if a fault remains that the next start would meet
   */
  default void repair() {}

  /**
   * A line about the node's data that is stored with the secrets, where it outlives the journal's
   * disk. It is not secret.
   */
  enum Note {
    /** The note on the node's journal. */
    JOURNAL,
    /** A supplement, which releases before 1.6.0 ignore. */
    TRUST;

    /** Returns what the name of its file adds to that of the keystore. */
    public String suffix() {
      return "." + name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the line that {@link #keepNote} stored last; empty if there is none. */
  default Optional<String> note(Note note) throws IOException {
    return Optional.empty();
  }

  /** Replaces a note. When this returns, the line outlives a loss of power. */
  default void keepNote(Note note, String line) throws IOException {}
}

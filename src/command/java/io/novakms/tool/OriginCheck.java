package io.novakms.tool;

import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Measurement;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks origin records against the images that the user names.
 *
 * @param images the images that may have generated the secret; if empty, any image is reported
 */
public record OriginCheck(AttestationVerifier verifier, List<Measurement> images) {
  /** The option that names images which may have generated the secret, besides the running one. */
  public static final String IMAGES = "--origin-measurement";

  /** The help of {@link #IMAGES}. */
  public static final String IMAGES_HELP =
      "An earlier image that may have generated the master secret, besides that of --measurement."
          + " The command then fails unless the origin is proven, as it does with KMS_TRUST=strict.";

  /** The option that lets a command succeed although the origin is not proven. */
  public static final String WAIVER = "--allow-unproven-origin";

  /** The help of {@link #WAIVER}. */
  public static final String WAIVER_HELP =
      "Continue even if nothing proves which image generated the master secret.";

  /** What a user can do if the origin is required and not proven. */
  public static final String ADVICE =
      "Someone may have chosen this master secret. See 'Check where the secret came from' in"
          + " docs/guide/verify.md. To accept that risk, add "
          + WAIVER;

  /** A place that may have records. */
  @FunctionalInterface
  public interface Source {
    /**
     * Returns the unverified record of the secret with this hash, if there is one.
     *
     * @throws ToolException if that is unknown
     */
    Optional<OriginRecord> find(SecretHash hash);
  }

  /** The secret with {@code hash} in the cluster of a chain and a {@code KMSRegistry}. */
  public record Subject(BigInteger chainId, Wallet kmsRegistry, SecretHash hash) {}

  /**
   * The outcome of a check.
   *
   * @param proof the accepted record of the oldest generation; empty if the origin is not proven
   * @param text what is proven, or why nothing is
   * @param isUndecided whether a source that did not respond might prove the origin
   */
  public record Finding(Optional<OriginRecord> proof, String text, boolean isUndecided) {
    /** Returns the finding that nothing is proven, for the reason {@code why}. */
    public static Finding notProven(String why, boolean isUndecided) {
      return new Finding(Optional.empty(), "NOT PROVEN: " + why, isUndecided);
    }

    /** Returns whether the origin is proven. */
    public boolean isProven() {
      return proof.isPresent();
    }
  }

  /** Returns the source that asks {@code node}. A native node has no records. */
  public static Source at(NodeClient node) {
    return hash ->
        NodeClient.unlessAbsent(
                node.getContent("/.well-known/secret-origin?hash=" + hash), "a node")
            .flatMap(response -> OriginRecord.parse(node.json(response).body()));
  }

  /** Checks every generation of {@code subject} from the newest back to {@code oldest}. */
  public Finding backTo(long oldest, Subject subject, List<Source> sources) {
    Finding finding = newest(subject, sources);
    if (!finding.isProven()) {
      return finding;
    }
    OriginStatement statement = finding.proof().orElseThrow().statement();
    if (statement.generation() <= oldest) {
      return finding;
    }
    Subject previous =
        new Subject(subject.chainId(), subject.kmsRegistry(), statement.previous().orElseThrow());
    Finding older = backTo(oldest, previous, sources);
    return older.isProven()
        ? new Finding(older.proof(), older.text() + "; " + finding.text(), false)
        : older;
  }

  /**
   * Checks the newest generation of {@code subject}. One source with an accepted record is enough.
   */
  public Finding newest(Subject subject, List<Source> sources) {
    Set<String> reasons = new LinkedHashSet<>();
    boolean isUndecided = false;
    for (Source source : sources) {
      try {
        Optional<OriginRecord> origin = source.find(subject.hash());
        if (origin.isPresent()) {
          return new Finding(origin, accepted(origin.get(), subject), false);
        }
      } catch (AttestationException e) {
        reasons.add(e.getMessage());
      } catch (ToolException e) {
        reasons.add("the origin record could not be fetched: " + e.getMessage());
        isUndecided = true;
      }
    }
    if (reasons.isEmpty()) {
      reasons.add(
          "there is no origin record for the secret "
              + subject.hash()
              + ". It was supplied from outside, or generated outside an enclave or before release 1.4.0."
              + " A rotation in an enclave creates a record for the new generation");
    }
    return Finding.notProven(String.join("; ", reasons), isUndecided);
  }

  private String accepted(OriginRecord origin, Subject subject) throws AttestationException {
    OriginStatement statement = origin.statement();
    if (!subject.equals(
        new Subject(statement.chainId(), statement.kmsRegistry(), statement.hash()))) {
      throw new AttestationException(
          "the origin record is for another secret, chain or KMSRegistry");
    }
    Measurement image = origin.verify(verifier, new Eip191(CryptoProviders.available()));
    String fact = "generation " + statement.generation() + " was generated by the image " + image;
    if (!images.isEmpty() && !images.contains(image)) {
      throw new AttestationException(
          "the origin record says that "
              + fact
              + ", which you did not name. If you have reviewed that image, name it with "
              + IMAGES);
    }
    return fact;
  }
}

package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.Sha256;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.SecretListener;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.ShareVerdict.Result;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * Custody on this node: it keeps a custody file of the verified master secret, and accepts
 * custodians' shares. It recovers the secret from them only where it lacks the one with the chain's
 * hash ({@link Purpose#RECOVER}), and otherwise checks whether they make the secret that it has
 * ({@link Purpose#REHEARSE}). No secret is adopted whose hash is not the chain's. Shares are
 * destroyed after use, and in any case an hour after they were given. Safe for use by many threads.
 */
public final class Custody implements SecretListener {
  /** How long a share is kept. */
  public static final Duration SHARES_KEPT = Duration.ofHours(1);

  /** The error code for a share that does not match the file's commitment. */
  public static final String WRONG_SHARE = "wrong_share";

  /** The error code for a share for a purpose that this node does not accept now. */
  public static final String NOT_WANTED = "share_not_wanted";

  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  /**
   * How this node behaves.
   *
   * @param custody the custodians and the threshold
   * @param fresh how long a tick's observation counts
   * @param offers how far the time in an offer may be off
   */
  public record Settings(KmsConfig.Custody custody, Duration fresh, Duration offers) {}

  private final Settings settings;
  private final CurrentFile file;
  private final ShareKey shareKey;
  private final MasterSecretHolder holder;
  private final SecretSharing sharing;
  private final Runnable onRecovery;
  private final Clock clock;
  private final WantedSecret wanted;
  private final ShareCollection recovery;
  private final ShareCollection rehearsal;

  private volatile Instant rehearsedAt;
  private volatile OptionalInt rehearsedGeneration = OptionalInt.empty();

  /**
   * A custody before the first tick.
   *
   * @param settings how it behaves
   * @param maker makes the custody file
   * @param shareKey receives shares
   * @param holder takes a recovered secret
   * @param sharing combines shares
   * @param onRecovery told when a secret was recovered; returns at once
   * @param clock dates rehearsals and offers
   * @param ticker measures how long shares are kept
   */
  public Custody(
      Settings settings,
      CustodyFileMaker maker,
      ShareKey shareKey,
      MasterSecretHolder holder,
      SecretSharing sharing,
      Runnable onRecovery,
      Clock clock,
      Ticker ticker) {
    this.settings = settings;
    this.file = new CurrentFile(settings.custody(), maker);
    this.shareKey = shareKey;
    this.holder = holder;
    this.sharing = sharing;
    this.onRecovery = onRecovery;
    this.clock = clock;
    this.wanted = new WantedSecret(settings.fresh(), ticker);
    this.recovery = new ShareCollection(ticker);
    this.rehearsal = new ShareCollection(ticker);
  }

  @Override
  public void verified(VerifiedSecret secret) {
    wanted.isHeld(secret);
    recovery.forgetAll();
    file.keepOf(secret);
  }

  @Override
  public String missing(SecretHash onChain) {
    rehearsal.forgetAll();
    if (!wanted.isMissing(onChain)) {
      recovery.forgetAll();
    }
    return settings.custody().isOn()
        ? recovery.most()
            + " of the "
            + settings.custody().threshold()
            + " shares that are needed were given by custodians"
        : "no custodian is set (KMS_CUSTODIANS)";
  }

  /** Destroys the shares whose time is over; to be called often. */
  public void expire() {
    recovery.expire();
    rehearsal.expire();
  }

  /** Destroys all shares: the node is stopping. */
  public void destroy() {
    shareKey.destroy();
    recovery.forgetAll();
    rehearsal.forgetAll();
  }

  /** Returns the key with which this process receives shares. */
  public ShareKey shareKey() {
    return shareKey;
  }

  /** Returns the names of the custodians who have no hybrid key. */
  public List<String> withFormerKeys() {
    return settings.custody().withFormerKeys();
  }

  /** How many custodians there are. */
  public int custodians() {
    return settings.custody().custodians().size();
  }

  /** The custody file of the secret that this node has; empty where there is none yet. */
  public Optional<CustodyFile> file() {
    return file.find();
  }

  /**
   * The custody file.
   *
   * @throws KmsException NOT_FOUND where this node has no custodians; UNAVAILABLE where there is no
   *     file yet, with the reason
   */
  public CustodyFile requireFile() {
    return file.require();
  }

  /**
   * Returns the custody file for the candidate of a rotation, or empty if there are no custodians.
   * The current file stays until the candidate is verified; then this file replaces it. Repeated
   * calls for one candidate return the same file.
   *
   * @throws KmsException if the chain's id or the TEE is unavailable
   */
  public Optional<CustodyFile> fileForCandidate(MasterSecret candidate) {
    return file.ofCandidate(candidate);
  }

  /**
   * Returns a digest of the threshold and the custodians' keys, in hex, or the empty string if
   * there are no custodians. Two nodes have the same digest if the same people can open their
   * files.
   */
  public String custodiansDigest() {
    if (!settings.custody().isOn()) {
      return "";
    }
    String keys =
        settings.custody().custodians().stream()
            .map(custodian -> Hex.encode(custodian.keyBytes()))
            .sorted()
            .collect(Collectors.joining(","));
    return Sha256.hexOf(
        (settings.custody().threshold() + ":" + keys).getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Returns the generation of the secret that shares last produced on this node, in a rehearsal or
   * a recovery; empty if they have not since it started. This is a node's only evidence that the
   * custodians have a file of that generation.
   */
  public OptionalInt rehearsedGeneration() {
    return rehearsedGeneration;
  }

  /** How many shares of one file are here, to recover the secret or to rehearse it. */
  public int shares(Purpose purpose) {
    return collection(purpose).most();
  }

  /**
   * When shares were last found to make the secret of this node; empty where never since it runs.
   */
  public Optional<Instant> rehearsedAt() {
    return Optional.ofNullable(rehearsedAt);
  }

  /**
   * The custodian with {@code key}.
   *
   * @throws KmsException FORBIDDEN where no custodian of this node has it
   */
  public Custodian custodian(TeePublicKey key) {
    return settings.custody().custodians().stream()
        .filter(custodian -> custodian.publicKey().equals(key))
        .findFirst()
        .orElseThrow(
            () -> KmsException.forbidden("this key is not among the KMS_CUSTODIANS of this node"));
  }

  /**
   * Takes the share of a custodian.
   *
   * @param giver the key of which the giver was proven to be the holder
   * @param offer the share and its file; the share is destroyed here, now or later
   * @throws KmsException FORBIDDEN where the giver is no custodian of this node, or not in the
   *     file; BAD_REQUEST where the share is not the one that the file commits to ({@link
   *     #WRONG_SHARE}), the file is of another secret, or this node does not accept a share for
   *     that purpose ({@link #NOT_WANTED}); UNAVAILABLE where it can't tell yet
   */
  public ShareVerdict give(TeePublicKey giver, ShareOffer offer) {
    boolean taken = false;
    try {
      custodian(giver);
      CustodyEntry entry = checked(giver, offer);
      SecretHash hash = wanted.hashFor(offer.purpose());
      if (!offer.file().cluster().secretHash().equals(hash)) {
        throw new KmsException(
            Kind.BAD_REQUEST,
            CustodyFileReader.BAD_FILE,
            "the custody file belongs to another master secret, not to the one whose hash"
                + " is on the chain; after a rotation, use the file that the rotation created");
      }
      taken = true;
      return count(giver, offer, entry, hash);
    } finally {
      if (!taken) {
        offer.share().destroy();
      }
    }
  }

  private CustodyEntry checked(TeePublicKey giver, ShareOffer offer) {
    if (Duration.between(offer.at(), clock.instant()).abs().compareTo(settings.offers()) > 0) {
      throw KmsException.badRequest("at_ms is too far from this node's clock");
    }
    return offer.entryOf(giver);
  }

  private synchronized ShareVerdict count(
      TeePublicKey giver, ShareOffer offer, CustodyEntry entry, SecretHash hash) {
    CustodyFile from = offer.file();
    ShareCollection collection = collection(offer.purpose());
    List<SecretShare> shares = collection.add(giver, from, offer.share());
    Result result = Result.COUNTED;
    if (shares.size() >= from.threshold()) {
      result =
          from.secretFrom(shares.subList(0, from.threshold()), sharing)
              .map(made -> use(offer.purpose(), made, hash))
              .orElse(Result.OF_ANOTHER_SECRET);
      collection.forget(from);
      LOG.log(
          Level.INFO,
          "{0} shares of custody file {1}: {2}",
          shares.size(),
          from.digest(),
          result.word());
    }
    if (result == Result.REHEARSED || result == Result.RECOVERED) {
      rehearsedGeneration = OptionalInt.of(from.generation());
    }
    if (result == Result.REHEARSED) {
      rehearsedAt = clock.instant();
    }
    if (result == Result.RECOVERED) {
      recovery.forgetAll();
      onRecovery.run();
    }
    return new ShareVerdict(result, entry.custodian().name(), shares.size(), from.threshold());
  }

  /**
   * Keeps the secret that shares produced only for a recovery, and only if its hash is the chain's
   * {@code hash}. Otherwise destroys it at once.
   */
  private Result use(Purpose purpose, MasterSecret made, SecretHash hash) {
    if (purpose == Purpose.RECOVER && holder.recovered(made, hash)) {
      return Result.RECOVERED;
    }
    made.destroy();
    return purpose == Purpose.REHEARSE && made.hash().equals(hash)
        ? Result.REHEARSED
        : Result.OF_ANOTHER_SECRET;
  }

  private ShareCollection collection(Purpose purpose) {
    return purpose == Purpose.RECOVER ? recovery : rehearsal;
  }
}

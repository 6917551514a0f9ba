package io.novakms.sync.process;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.NotReady;
import io.novakms.model.Parsing;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.ProcessProbe;
import io.novakms.peer.UrlPolicy;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.Waits;
import io.novakms.sync.process.OwnUrl.Target;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustKeeper;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * This process among all that may have its keys: its id, and whether it may count for its wallet.
 *
 * <p>A process is <em>cleared</em> if it answers at the registered URL. One that does not, as with
 * a mistyped URL, may be a copy whose original is down. It is cleared once it has caught up in a
 * new incarnation, because enough members then know that the original's incarnation is over. An
 * enclave is always cleared, since its keys can't be copied. Thread-safe.
 */
public final class OwnProcess {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");
  private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);

  /** For how long a tick waits for the first probe, so that a copy does not open at all. */
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

  private final Parts parts;
  private final String id;
  private final OwnUrl url;
  private volatile boolean isCaughtUpAnew;
  private volatile Optional<String> problem = Optional.empty();

  // Used only by the tick.
  private CompletableFuture<Void> probing;
  private String checkedUrl = "";
  private long probedAt;

  /**
   * The parts of the node.
   *
   * @param journal empty if it keeps none
   * @param progress changes while the node reads its journal or receives records
   */
  public record Parts(
      Supplier<Wallet> self,
      boolean inEnclave,
      ProcessProbe probe,
      Function<Wallet, Optional<PeerStatus>> statuses,
      UrlPolicy urls,
      Supplier<Optional<VerifiedSecret>> secret,
      Optional<NodeJournal> journal,
      KnownIncarnations incarnations,
      TrustKeeper trust,
      LongSupplier progress,
      Scheduler scheduler,
      Ticker ticker) {}

  /** Creates the process, with a random id. */
  public OwnProcess(Parts parts) {
    this.parts = parts;
    this.id = ProcessProbe.newToken(parts.probe().random());
    this.url = new OwnUrl(id, parts.ticker());
  }

  /**
   * Answers the challenge of a {@link ProcessProbe}; empty while the master secret is not verified.
   *
   * @throws KmsException BAD_REQUEST if the challenge is malformed
   */
  public Optional<ObjectNode> prove(String challenge) {
    if (!ProcessProbe.TOKEN.matcher(challenge).matches()) {
      throw new KmsException(
          KmsException.Kind.BAD_REQUEST, "'challenge' must be 32 hex digits in lower case");
    }
    return parts
        .secret()
        .get()
        .map(secret -> ProcessProbe.proof(parts.self().get(), id, challenge, secret.syncMac()));
  }

  /** Returns why the registered URL does not lead to this process; empty unless that is known. */
  public Optional<String> urlProblem() {
    return problem;
  }

  /** Checks the registered URL if that is due, and returns why this process must stay closed. */
  Optional<NotReady> check(VerifiedSecret secret, PeerSet members) {
    url.retain(members);
    String registered = members.self().map(self -> self.instance().url()).orElse("");
    if (!registered.equals(checkedUrl)) {
      checkedUrl = registered;
      url.reset();
    }
    Optional<URI> address = usable(registered);
    address.ifPresent(found -> probe(found, secret));
    String shown = "the registered URL" + address.map(found -> " " + found).orElse("");
    if (isDuplicate()) {
      String detail =
          "another process with this node's keys answers at "
              + shown
              + ". Only that one counts. Stop this copy; to use it instead, stop the other one and"
              + " let the URL lead here";
      report(Optional.of(detail), Level.ERROR);
      return Optional.of(new NotReady(Reason.DUPLICATE_NODE, detail));
    }
    Optional<String> fault = url.lastingFault();
    String remedy =
        ". Check the context root, the port and any proxy, or run 'nova-kms registry update'";
    Optional<String> wrong =
        fault.map(why -> shown + " does not lead to this node: " + why + remedy);
    report(wrong.or(() -> disputed(shown)), Level.WARNING);
    if (fault.isPresent()
        && url.says(Verdict.UNCONFIRMED)
        && isContinued()
        && canCatchUp(members)) {
      parts.incarnations().end();
    }
    isCaughtUpAnew = !isContinued() && parts.incarnations().hasCaughtUp();
    return Optional.empty();
  }

  /**
   * Returns whether a new incarnation could catch up now. Otherwise it would not clear this
   * process, and would keep it from confirming absences even if its port only opens late.
   */
  private boolean canCatchUp(PeerSet members) {
    List<PeerStatus> known =
        members.wallets().stream().map(parts.statuses()).flatMap(Optional::stream).toList();
    long caughtUp = known.stream().filter(one -> one.details().isCaughtUp().orElse(false)).count();
    int others = members.wallets().size();
    return caughtUp >= new Majority(others + 1).recovery()
        || known.stream().filter(PeerStatus::servesPeers).count() == others;
  }

  private Optional<String> disputed(String shown) {
    return url.says(Verdict.DUPLICATE) && !parts.inEnclave()
        ? Optional.of(
            "a member finds another process with this node's keys at "
                + shown
                + ". Check where that name leads on each machine, and stop the copy")
        : Optional.empty();
  }

  private Optional<URI> usable(String registered) {
    // The list of peers reports a malformed URL, and a private one must not be contacted.
    return Parsing.attempt(() -> parts.urls().check(registered));
  }

  private void probe(URI address, VerifiedSecret secret) {
    boolean isFirst = probing == null;
    boolean isSettled = url.target() == Target.THIS_PROCESS && !url.says(Verdict.DUPLICATE);
    long now = parts.ticker().nanos();
    if (isFirst || probing.isDone() && (!isSettled || now - probedAt >= PROBE_INTERVAL.toNanos())) {

      probedAt = now;
      probing =
          parts.probe().ask(address, parts.self().get(), secret.syncMac()).thenAccept(url::sighted);
    }
    if (isFirst) {
      Waits.atMost(FIRST_WAIT, probing, parts.scheduler());
    }
  }

  private void report(Optional<String> now, Level level) {
    if (!now.equals(problem)) {
      LOG.log(
          now.isPresent() ? level : Level.INFO,
          "{0}",
          now.orElse("the registered URL no longer leads elsewhere"));
      problem = now;
    }
  }

  /** Returns whether this process is in the incarnation that it found in its journal. */
  boolean isContinued() {
    Optional<JournalPosition> base = parts.journal().flatMap(NodeJournal::base);
    return base.isPresent() && base.get().incarnation() == parts.incarnations().incarnation();
  }

  TrustKeeper trust() {
    return parts.trust();
  }

  long progress() {
    return parts.progress().getAsLong();
  }

  String id() {
    return id;
  }

  boolean isDuplicate() {
    return !parts.inEnclave() && url.target() == Target.ANOTHER_PROCESS;
  }

  void heard(Wallet member, Verdict verdict) {
    url.heard(member, verdict);
  }

  /** Returns whether the members' verdicts are needed at every tick. */
  boolean isInQuestion() {
    return isDuplicate()
        || url.says(Verdict.DUPLICATE)
        || url.says(Verdict.UNCONFIRMED)
        || url.seesSomethingElse();
  }

  ProcessStatement statement() {
    Target target = url.target();
    boolean isCleared =
        parts.inEnclave()
            || target == Target.THIS_PROCESS
            || target != Target.ANOTHER_PROCESS && isCaughtUpAnew;
    Optional<JournalPosition> position = parts.journal().flatMap(NodeJournal::position);
    Optional<JournalPosition> base = parts.journal().flatMap(NodeJournal::base);
    Trust trust = parts.trust().current();
    return new ProcessStatement(
        id,
        isCleared,
        base.map(trust::announced),
        position.map(trust::announced),
        trust.owesJournal() && trust.awaitsJournal(),
        trust.debtPhase(),
        parts.incarnations().basis().isWhole(),
        trust.debt().isPresent() ? progress() : 0);
  }
}

package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.handover.OriginRecords;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationRequest.Action;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.rotation.MemberPoll.Reply;
import io.novakms.tee.Tee;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An operator's steps of a rotation, carried out by the node that is asked. The last step, the
 * commit, is the owner's reset of the hash on the chain; see {@link RotationTicks}.
 *
 * <p>All methods but {@link #status} read the chain first, wait for the members within a time
 * limit, and can be repeated. They throw a {@link RotationRefusedException} if a condition is not
 * met, and while the hash is zero. Thread-safe.
 */
public final class Rotations {
  private final Candidates candidates;
  private final RotationTicks ticks;
  private final MemberPoll members;
  private final Custody custody;
  private final OriginRecords origins;
  private final Tee tee;
  private final Function<Wallet, Optional<String>> whyUnpayable;

  /** The candidate that {@link #prepare} returned last, together with its custody file. */
  private volatile SecretHash proposed;

  /** Creates the operations; {@code whyUnpayable} says why a wallet can't pay for a hash. */
  public Rotations(
      Candidates candidates,
      RotationTicks ticks,
      MemberPoll members,
      Custody custody,
      OriginRecords origins,
      Tee tee,
      Function<Wallet, Optional<String>> whyUnpayable) {
    this.candidates = candidates;
    this.ticks = ticks;
    this.members = members;
    this.custody = custody;
    this.origins = origins;
    this.tee = tee;
    this.whyUnpayable = whyUnpayable;
  }

  /** Returns this node's generation and candidate, from memory. */
  public RotationStatus status() {
    return ticks.status();
  }

  /** Asks every member for its state, and checks all conditions. Changes nothing. */
  public RotationCheck check() {
    return check(freshView());
  }

  private RotationCheck check(ChainView view) {
    List<Reply> replies = members.ask(view, new RotationRequest(Action.STATUS, Optional.empty()));
    Optional<Candidate> own = candidates.active().map(KeptCandidate::facts);
    Exposures exposures = new Exposures(replies, custody.withFormerKeys());
    return new Preconditions(view, replies, own, exposures, whyUnpayable).check();
  }

  /**
   * Creates a candidate, unless this node holds one, and hands it to every member. No member offers
   * it before {@link #confirm}. If a member does not take a new candidate, it is cancelled.
   */
  public Proposal prepare() {
    return prepare(RotationCheck::problems);
  }

  /** As {@link #prepare()}, but also refuses if anyone would expose the new generation. */
  public Proposal prepareUnlessExposed() {
    return prepare(Rotations::problemsAndExposures);
  }

  private static List<String> problemsAndExposures(RotationCheck check) {
    List<String> all = new ArrayList<>(check.problems());
    if (!check.exposures().isEmpty()) {
      all.addAll(check.exposures());
      all.add(
          "to rotate in spite of these exposures, use 'nova-kms rotate prepare --accept-exposure'"
              + " of release 2.0.0 or later, or prepareExposedRotation");
    }
    return all;
  }

  private Proposal prepare(Function<RotationCheck, List<String>> obstacles) {
    ChainView view = freshView();
    requireNone(obstacles.apply(check(view)));
    Optional<KeptCandidate> earlier = candidates.active();
    KeptCandidate candidate = earlier.orElseGet(() -> create(view));
    Optional<SecretHash> hash = Optional.of(candidate.facts().hash());
    try {
      requireNone(
          problems(view, new RotationRequest(Action.HOLD, hash, candidate.facts().recipients())));
      Proposal proposal =
          new Proposal(
              candidate.facts(),
              custody.fileForCandidate(candidate.secret()),
              origins.from(hash.get()));
      proposed = hash.get();
      return proposal;
    } catch (KmsException e) {
      if (earlier.isEmpty()) {
        members.ask(view, new RotationRequest(Action.CANCEL, hash));
      }
      throw e;
    }
  }

  private KeptCandidate create(ChainView view) {
    MasterSecret secret = view.secret().secret().rotated(tee.random(MasterSecret.BYTES));
    origins.generatedHere(secret);
    Optional<RotationRefusal> refusal = candidates.hold(secret, view.members(), view.self());
    if (refusal.isPresent()) {
      throw new RotationRefusedException(MemberPoll.about(view.self(), refusal.get().advice()));
    }
    return candidates.find(secret.hash()).orElseThrow(Rotations::notProposed);
  }

  /**
   * Tells every member that the rotation is prepared. By calling it, the operator confirms having
   * saved the custody file that {@link #prepare} returned on this node.
   */
  public void confirm(SecretHash candidate) {
    ChainView view = freshView();
    if (!candidate.equals(proposed)) {
      throw notProposed();
    }
    // If this node has cancelled it, the others must not begin to offer it.
    requireNone(
        candidates.obstacle(candidate).stream()
            .map(why -> MemberPoll.about(view.self(), why.advice()))
            .toList());
    requireNone(problems(view, new RotationRequest(Action.CONFIRM, Optional.of(candidate))));
  }

  /**
   * Cancels the candidate of every member, whichever it is.
   *
   * @return a sentence for each member that may still offer its candidate
   */
  public List<String> abort() {
    return problems(freshView(), new RotationRequest(Action.CANCEL, Optional.empty()));
  }

  private List<String> problems(ChainView view, RotationRequest request) {
    return members.ask(view, request).stream().flatMap(reply -> reply.problem().stream()).toList();
  }

  private ChainView freshView() {
    ChainView view = ticks.freshView();
    view.secret();
    return view;
  }

  private static void requireNone(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new RotationRefusedException(String.join("; ", problems));
    }
  }

  private static RotationRefusedException notProposed() {
    return new RotationRefusedException(
        "this node has not handed out that candidate: prepare again at this node");
  }

  /** Restores the interrupt, and returns the error for the caller. */
  static KmsException interrupted() {
    Thread.currentThread().interrupt();
    return KmsException.unavailable("this node was interrupted during a rotation: try again");
  }
}

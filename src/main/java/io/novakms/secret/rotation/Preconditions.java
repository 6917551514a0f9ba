package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.message.CandidateState;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.rpc.ChainException;
import io.novakms.secret.rotation.MemberPoll.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Judges whether a rotation may be prepared and committed.
 *
 * @param view the chain as this node has just read it
 * @param replies the members' states, this node's first
 * @param own this node's active candidate
 * @param exposures who would expose the new generation
 * @param whyUnpayable says why a wallet can't pay for setting the hash; asks the chain
 */
record Preconditions(
    ChainView view,
    List<Reply> replies,
    Optional<Candidate> own,
    Exposures exposures,
    Function<Wallet, Optional<String>> whyUnpayable) {

  RotationCheck check() {
    List<String> problems =
        Stream.of(
                limits(),
                replies.stream().flatMap(reply -> reply.problem().stream()),
                outsiders(),
                noHashSetter().stream(),
                otherCustodians(),
                otherCandidates(),
                newMembers())
            .flatMap(Function.identity())
            .toList();
    return new RotationCheck(
        view.secret().hash(),
        view.secret().generation(),
        problems,
        Stream.concat(problems.stream(), unprepared()).toList(),
        own.filter(facts -> facts.state() == CandidateState.PREPARED).map(Candidate::hash),
        exposures.all());
  }

  private Stream<String> limits() {
    if (view.secret().generation() == MasterSecret.MAX_GENERATION) {
      return Stream.of("the master secret has reached generation 63 and can't be rotated again");
    }
    return view.members().size() > RotationRequest.MAX_RECIPIENTS
        ? Stream.of("a rotation supports at most " + RotationRequest.MAX_RECIPIENTS + " members")
        : Stream.empty();
  }

  /** {@code KMSRegistry} takes a hash from these instances, whether or not they are verified. */
  private Stream<Wallet> hashSetters() {
    return view.chain().members().stream()
        .filter(member -> member.instance().status() == InstanceStatus.ACTIVE)
        .filter(member -> member.versionStatus() == VersionStatus.ENROLLED)
        .map(member -> member.instance().wallet());
  }

  private Stream<String> outsiders() {
    List<Wallet> members = view.members();
    return hashSetters()
        .filter(wallet -> !members.contains(wallet))
        .map(
            wallet ->
                "instance "
                    + wallet
                    + " is not a member, but could set the hash after the reset: remove it from"
                    + " the registry");
  }

  private Optional<String> noHashSetter() {
    List<String> reasons = new ArrayList<>();
    for (Wallet wallet : hashSetters().filter(view.members()::contains).toList()) {
      try {
        Optional<String> why = whyUnpayable.apply(wallet);
        if (why.isEmpty()) {
          return why;
        }
        reasons.add(wallet + ": " + why.get());
      } catch (ChainException e) {
        return Optional.of("the members' balances could not be read: " + e.getMessage());
      }
    }
    return Optional.of(
        reasons.isEmpty()
            ? "no member can set the new hash, because none runs an ENROLLED version: register a"
                + " node on one"
            : "no member can pay for setting the new hash: send ether to one of them ("
                + String.join(", ", reasons)
                + ")");
  }

  /** Each member publishes a custody file of the new secret for its own custodians. */
  private Stream<String> otherCustodians() {
    String mine = replies.get(0).response().orElseThrow().custodians();
    return MemberPoll.aboutEach(
        replies,
        is -> !is.custodians().equals(mine),
        "has other custodians than this node: give all members the same KMS_CUSTODIANS and"
            + " threshold");
  }

  private Stream<String> otherCandidates() {
    Optional<SecretHash> mine = own.map(Candidate::hash);
    return MemberPoll.aboutEach(
        replies,
        is -> is.candidate().isPresent() && !is.candidate().equals(mine),
        RotationRefusal.OTHER_CANDIDATE.advice());
  }

  private Stream<String> newMembers() {
    return view.members().stream()
        .filter(wallet -> own.isPresent() && !own.get().recipients().contains(wallet))
        .map(
            wallet ->
                MemberPoll.about(
                    wallet, "joined after this rotation began: abort it, then prepare again"));
  }

  private Stream<String> unprepared() {
    if (own.isEmpty()) {
      return Stream.of("this node has no prepared rotation: prepare one first");
    }
    return MemberPoll.aboutEach(
        replies.stream().filter(reply -> own.get().recipients().contains(reply.wallet())).toList(),
        is -> is.state().orElse(null) != CandidateState.PREPARED,
        "has not prepared the rotation: prepare again");
  }
}

package io.novakms.node;

import io.novakms.model.Wallet;
import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.secret.VerifiedSecret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The checks by which this node decides requests, for its verdict to run. None of them sends a
 * message or waits.
 *
 * @param secret returns the verified master secret, also while the gate is closed to apps
 * @param majorities the checks of each service that needs members that have caught up
 * @param remedy returns what a 503 appends to name the operator's step; see {@link
 *     io.novakms.sync.ClaimedKeys#awaitedConsent}
 */
public record ServiceRules(
    Supplier<Optional<VerifiedSecret>> secret,
    Map<Service, Checks> majorities,
    Supplier<String> remedy) {
  /**
   * The checks of one service.
   *
   * @param counts whether this member counts in the majority of a request, at whichever node
   * @param isEnough whether a request succeeds if exactly the given members count
   * @param obstacle why this node refuses a request, however many members count
   */
  public record Checks(
      Predicate<VerifiedSecret> counts,
      Predicate<Set<Wallet>> isEnough,
      Function<VerifiedSecret, Optional<Refusal>> obstacle) {}

  /** Returns the services in whose majorities this member counts now, in their order. */
  public List<Service> countsIn() {
    return majorities.keySet().stream().filter(this::counts).sorted().toList();
  }

  boolean counts(Service service) {
    return secret.get().filter(majorities.get(service).counts()).isPresent();
  }

  boolean isEnough(Service service, Set<Wallet> counting) {
    return majorities.get(service).isEnough().test(counting);
  }

  Optional<Refusal> obstacle(Service service) {
    return secret.get().flatMap(majorities.get(service).obstacle());
  }
}

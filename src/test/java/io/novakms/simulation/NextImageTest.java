package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.Reason;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.rotation.Candidate;
import io.novakms.secret.rotation.Proposal;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a node of the next image gets the master secret from nodes that demand proofs. */
class NextImageTest {
  private static final String NEXT = EnclaveImage.named("whichever").measurement().toString();

  private final TestCustodians custodians = new TestCustodians(3);
  private final QuietNodes nodes = new QuietNodes(1, 0, Map.of());

  @AfterEach
  void end() {
    nodes.close();
  }

  @Test
  void releaseCertificateLetsItIn() {
    Map<String, String> signed = Map.of("KMS_PEER_SIGNER", SimulatedEnclaves.SIGNER);
    Map<String, String> next = new HashMap<>(signed);
    next.put("KMS_PEER_MEASUREMENTS", NEXT);
    serving(signed);

    Machine node = start(next);
    nodes.becomes(node::isOpen);

    assertThat(node.node().secret().status().origin()).isEqualTo(Origin.SYNCED);
  }

  @Test
  void custodiansLetItInWhileTheOthersServeAndItSaysAtItsStartThatNobodyElseDoes() {
    Map<String, String> former = custodians.asSettings();
    Map<String, String> next = new HashMap<>(former);
    next.put("KMS_PEER_MEASUREMENTS", NEXT);
    Machine old = serving(former);
    CustodyFile file = old.node().custody().requireFile();

    Machine node = start(next);
    nodes.becomes(() -> node.isClosedFor(Reason.SECRET_REFUSED));
    assertThat(node.node().gate().state().toString()).contains("not allowed", "0 of the 2 shares");
    assertThat(old.isOpen()).isTrue();
    nodes.recover(node, file, custodians, 1, 2);
    nodes.becomes(node::isOpen);
    assertThat(node.node().secret().status().origin()).isEqualTo(Origin.RECOVERED);

    Machine second = start(next);
    nodes.becomes(second::isOpen);
    assertThat(second.node().secret().status().syncedFrom()).contains(node.wallet());
  }

  @Test
  void candidateOfARotationMovesOnlyBetweenNodesThatAllowEachOthersImage() {
    Map<String, String> former = custodians.asSettings();
    Machine old = serving(former);
    Machine same = start(former);
    nodes.becomes(same::isOpen);
    assertThat(prepare(old)).succeedsWithin(Duration.ZERO);
    nodes.within(old.process(), () -> old.node().rotations().abort());

    Map<String, String> next = new HashMap<>(former);
    next.put("KMS_PEER_MEASUREMENTS", NEXT);
    Machine other = start(next);
    nodes.becomes(() -> other.isClosedFor(Reason.SECRET_REFUSED));
    nodes.recover(other, old.node().custody().requireFile(), custodians, 1, 2);
    nodes.becomes(other::isOpen);

    assertThat(prepare(old))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining(other.wallet() + " and this node do not allow each other's images");
    assertThat(Rotator.candidate(other)).isEmpty();
    assertThat(Rotator.candidate(same).filter(Candidate::isActive)).isEmpty();
  }

  private CompletableFuture<Proposal> prepare(Machine node) {
    CompletableFuture<Proposal> call =
        nodes.begin(node.process(), Duration.ZERO, () -> node.node().rotations().prepare());
    nodes.becomes(call::isDone);
    return call;
  }

  /** A node that has the secret, and demands proofs. */
  private Machine serving(Map<String, String> policy) {
    Machine machine = start(and(policy, Map.of("KMS_BOOTSTRAP", "generate")));
    nodes.becomes(machine::isOpen);
    return machine;
  }

  private Machine start(Map<String, String> policy) {
    Machine machine = nodes.add(SimulatedEnclaves.demanding(SimulatedEnclaves.trusting(policy)));
    machine.start();
    return machine;
  }
}

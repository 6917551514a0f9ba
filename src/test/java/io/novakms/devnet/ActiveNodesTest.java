package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.NodeAddress;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.registry.InstanceStatus;
import io.novakms.tee.TeeIdentity;
import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which nodes the Capsule API of a devnet app calls. */
@ExtendWith(AnvilExtension.class)
class ActiveNodesTest {
  @Test
  void leavesOutNodesThatAreStoppedOrNotRegistered(Anvil anvil) {
    DevChain chain = DevChain.deploy(anvil.url());
    NodeAddress active = newNode();
    NodeAddress stopped = newNode();
    register(chain, active);
    chain.setInstanceStatus(register(chain, stopped), InstanceStatus.STOPPED);
    List<NodeAddress> all = List.of(newNode(), stopped, active);

    assertThat(new ActiveNodes(() -> chain, () -> all).get()).containsExactly(active);
  }

  private static NodeAddress newNode() {
    TeeIdentity identity = CapsuleIdentity.random().identity();
    return new NodeAddress(
        URI.create("https://localhost"), identity.wallet(), identity.publicKey());
  }

  private static BigInteger register(DevChain chain, NodeAddress node) {
    return chain.registerInstance(
        chain.kmsAppId(),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(
            node.wallet(), node.url().toString(), node.publicKey().spki()));
  }
}

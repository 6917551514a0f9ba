package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.caller.NodeAddress;
import io.novakms.model.KmsException;
import io.novakms.registry.InstanceStatus;
import io.novakms.tee.TeeIdentity;
import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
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

  @Test
  void instanceThatIsNotActiveGetsATransientFailure(Anvil anvil) {
    DevChain chain = DevChain.deploy(anvil.url());
    NodeAddress instance = newNode();
    BigInteger id = register(chain, instance);
    Supplier<List<NodeAddress>> nodes =
        new ActiveNodes(() -> chain, () -> List.of(instance))
            .forInstance(chain.kmsAppId(), instance.wallet());
    assertThat(nodes.get()).containsExactly(instance);

    chain.setInstanceStatus(id, InstanceStatus.STOPPED);

    assertThatThrownBy(nodes::get)
        .isInstanceOf(KmsException.class)
        .hasMessageEndingWith("is not ACTIVE on registry");
  }

  private static NodeAddress newNode() {
    TeeIdentity identity = Capsules.newIdentity().identity();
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

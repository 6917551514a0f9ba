package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.testing.FakeChain;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A chain and its {@link SecretNode}s, which call each other on the test's thread. */
public final class SecretCluster {
  public final ManualTime time = new ManualTime();
  public final FakeChain chain = new FakeChain();

  final Map<Wallet, SecretNode> nodes = new HashMap<>();

  /** Registers and starts a node that has no secret and has not ticked yet. */
  public SecretNode join() {
    SecretNode node = new SecretNode(this, Members.wallet(nodes.size() + 1));
    nodes.put(node.wallet, node);
    register(node.wallet, InstanceStatus.ACTIVE, true, VersionStatus.ENROLLED);
    return node;
  }

  /** Adds a node that serves {@code secret}, whose hash the chain shows from now on. */
  public SecretNode joinServing(MasterSecret secret) {
    SecretNode node = join();
    assertThat(node.receive(secret)).isEmpty();
    return node;
  }

  /** Adds or replaces the registry's record of {@code wallet}. */
  public void register(
      Wallet wallet, InstanceStatus status, boolean isVerified, VersionStatus version) {
    remove(wallet);
    String url = "https://kms-" + wallet.address() + ".example";
    chain.members.add(Members.member(wallet, Members.KEY.hex(), url, status, isVerified, version));
  }

  /** Removes the registry's record of {@code wallet}. */
  public void remove(Wallet wallet) {
    chain.members.removeIf(member -> member.instance().wallet().equals(wallet));
  }

  /** Keeps {@code wallet} listed, with a record that the provider does not return. */
  public void hideRecord(Wallet wallet) {
    remove(wallet);
    chain.unknown = Set.of(wallet);
  }
}

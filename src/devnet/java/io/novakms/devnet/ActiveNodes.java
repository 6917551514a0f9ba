package io.novakms.devnet;

import io.novakms.caller.NodeAddress;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.web3j.abi.TypeReference;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.generated.Uint256;

/**
 * Finds the nodes that the registry lists as ACTIVE, as the Capsule runtime of an app does. While
 * the chain is away it keeps its last reading, which the real runtime does only until its cache
 * expires ({@code resolve_discovered_nodes} in its {@code nova_kms.rs}).
 */
final class ActiveNodes implements Supplier<List<NodeAddress>> {
  private final Supplier<DevChain> chain;
  private final Supplier<List<NodeAddress>> nodes;
  private final Map<AppId, List<?>> lastRead = new ConcurrentHashMap<>();

  ActiveNodes(Supplier<DevChain> chain, Supplier<List<NodeAddress>> nodes) {
    this.chain = chain;
    this.nodes = nodes;
  }

  @Override
  public List<NodeAddress> get() {
    List<?> active = activeWallets(chain.get().kmsAppId());
    return nodes.get().stream()
        .filter(node -> active.contains(new Address(node.wallet().address())))
        .toList();
  }

  /** Returns the same nodes for one instance, which the runtime first looks up in the registry. */
  Supplier<List<NodeAddress>> forInstance(AppId app, Wallet instance) {
    return () -> {
      if (!activeWallets(app).contains(new Address(instance.address()))) {
        throw new KmsException(
            KmsException.Kind.UNAVAILABLE,
            "instance " + instance.address() + " is not ACTIVE on registry");
      }
      return get();
    };
  }

  private List<?> activeWallets(AppId app) {
    DevChain contracts = chain.get();
    try {
      List<?> active =
          (List<?>)
              contracts
                  .appRegistry()
                  .call(
                      "getActiveInstances",
                      List.of(new TypeReference<DynamicArray<Address>>() {}),
                      new Uint256(app.value()))
                  .get(0)
                  .getValue();
      lastRead.put(app, active);
      return active;
    } catch (RuntimeException e) {
      if (lastRead.containsKey(app)) {
        return lastRead.get(app);
      }
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE, "registry discovery failed: the chain does not answer", e);
    }
  }
}

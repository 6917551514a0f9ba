package io.novakms.dev;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.AppId;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A real node in this process that is a member of a cluster on a real EVM. */
public final class NodeOnAnvil implements AutoCloseable {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final DevChain chain;
  private final DevNode node;
  private final NodeAddress address;
  private final HttpTransport transport = new HttpTransport(Optional.empty());

  /** Starts and registers the node, and waits until it serves. */
  public NodeOnAnvil(DevChain chain, Path scratch) throws IOException, InterruptedException {
    this(chain, scratch, settings -> {});
  }

  /** As above, with the settings that {@code change} leaves. It joins any earlier members. */
  public NodeOnAnvil(DevChain chain, Path scratch, Consumer<Map<String, String>> change)
      throws IOException, InterruptedException {
    this.chain = chain;
    Map<String, String> settings = new HashMap<>(clusterSettings());
    settings.putAll(TestSettings.LENIENT);
    settings.put("IN_ENCLAVE", "false");
    settings.put("MASTER_SECRET_HEX", "5a".repeat(32));
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    settings.put("KMS_NODE_TICK_SECONDS", "1");
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "100000");
    // Tests move the chain's time ahead of the node's clock.
    settings.put("MAX_CLOCK_SKEW_MS", "3600000");
    change.accept(settings);
    TeeKeys keys = TeeKeys.generate(CRYPTO);
    this.node =
        new DevNode(
            NodeSettings.load(settings).config(), keys, ListenAddress.LOOPBACK, 0, scratch, true);
    this.address =
        new NodeAddress(node.url(), keys.walletKey().wallet(), keys.envelopeKeys().publicKey());
    register(chain.kmsAppId(), DevChain.FIRST_VERSION, keys);
    chain.fund(address.wallet(), DevChain.ONE_ETHER);
    node.open();
  }

  /** Returns the settings by which commands find the cluster. */
  public Map<String, String> clusterSettings() {
    return Map.of(
        "NODE_URL", chain.rpc().url().toString(),
        "NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address(),
        "KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address(),
        "KMS_APP_ID", chain.kmsAppId().toString());
  }

  public URI url() {
    return address.url();
  }

  /** Registers a new instance of {@code version}, and returns a caller with its keys. */
  public NodeCaller newInstance(AppId app, BigInteger version) {
    TeeKeys keys = TeeKeys.generate(CRYPTO);
    register(app, version, keys);
    return NodeCaller.asApp(address, new CallerKeys(keys, CRYPTO), transport);
  }

  private void register(AppId app, BigInteger version, TeeKeys keys) {
    chain.registerInstance(
        app,
        version,
        NewInstance.verified(
            keys.walletKey().wallet(), url().toString(), keys.envelopeKeys().publicKey().spki()));
  }

  @Override
  public void close() {
    transport.close();
    node.close();
  }
}

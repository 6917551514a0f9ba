package io.novakms.dev;

import static org.awaitility.Awaitility.await;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.TestShell;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.NodeContact;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.tee.TeeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/** Real nodes with journals in this process, and one app, on a real EVM. */
public final class ClusterOnAnvil implements AutoCloseable {
  /** How long a test waits for the nodes. */
  public static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final DevChain chain;
  private final Path directory;
  private final TeeKeys app = TeeKeys.generate(CRYPTO);
  private final List<Node> nodes = new ArrayList<>();

  /** Registers the app. The contracts' owner is also every node's operator. */
  public ClusterOnAnvil(DevChain chain, Path directory) throws IOException {
    this.chain = chain;
    this.directory = directory;
    Files.writeString(ownerKey(), DevChain.OWNER_PRIVATE_KEY);
    register(chain.registerApp("app", Optional.empty(), Optional.empty()), app, "http://app");
  }

  /** Returns the wallet of the app's instance. */
  public Wallet appWallet() {
    return app.walletKey().wallet();
  }

  /** Returns the owner's key file. */
  public Path ownerKey() {
    return directory.resolve("owner.key");
  }

  /** Returns a shell whose environment names the cluster and the operator's key. */
  public TestShell shell() {
    TestShell shell = new TestShell().with("NOVA_KMS_KEY_FILE", ownerKey());
    clusterSettings().forEach(shell::with);
    return shell;
  }

  /** Registers and funds a node, without starting it. */
  public Node add() {
    return add(UnaryOperator.identity());
  }

  /** As {@link #add()}, at the URL of the front that {@code front} puts before the node's port. */
  public Node add(UnaryOperator<URI> front) {
    Node node = new Node(front);
    nodes.add(node);
    return node;
  }

  /** Returns the nodes, in the order in which they were added. */
  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  @Override
  public void close() {
    nodes.forEach(Node::stop);
  }

  private Map<String, String> clusterSettings() {
    return Map.of(
        "NODE_URL", chain.rpc().url().toString(),
        "NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address(),
        "KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address(),
        "KMS_APP_ID", chain.kmsAppId().toString());
  }

  private BigInteger register(AppId id, TeeKeys keys, String url) {
    byte[] key = keys.envelopeKeys().publicKey().spki();
    return chain.registerInstance(
        id, DevChain.FIRST_VERSION, NewInstance.verified(keys.walletKey().wallet(), url, key));
  }

  /** A member, which keeps its keys, port and journal across restarts. */
  public final class Node {
    private final TeeKeys keys = TeeKeys.generate(CRYPTO);
    private final int port = FreePorts.next();
    private final URI url;
    private DevNode running;

    private Node(UnaryOperator<URI> front) {
      this.url = front.apply(URI.create("http://127.0.0.1:" + port));
      register(chain.kmsAppId(), keys, url.toString());
      chain.fund(wallet(), DevChain.ONE_ETHER);
    }

    /** Returns its URL. */
    public URI url() {
      return url;
    }

    /** Returns how to call it. */
    public NodeAddress address() {
      return new NodeAddress(url, wallet(), keys.envelopeKeys().publicKey());
    }

    /** Returns the key pair of its envelopes. */
    public P384KeyPair envelopeKeys() {
      return keys.envelopeKeys();
    }

    /** Returns its wallet. */
    public Wallet wallet() {
      return keys.walletKey().wallet();
    }

    /** Starts it with additional settings, and returns before it serves. */
    public Node start(Map<String, String> more) throws IOException {
      return start(more, true);
    }

    /** As {@link #start(Map)}, but without the leniency of {@code nova-kms dev}. */
    public Node startAsDeployed(Map<String, String> more) throws IOException {
      return start(more, false);
    }

    private Node start(Map<String, String> more, boolean isDevelopment) throws IOException {
      Path home = directory.resolve(wallet().address());
      Map<String, String> settings = new HashMap<>(clusterSettings());
      settings.put("IN_ENCLAVE", "false");
      settings.put("KMS_DATA_DIR", Files.createDirectories(home.resolve("data")).toString());
      settings.put("KMS_OPERATORS", DevChain.OWNER.address());
      settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
      settings.put("KMS_NODE_TICK_SECONDS", "1");
      settings.put("KMS_GATE_LEASE_SECONDS", "60");
      settings.put("CHAIN_TIMEOUT_SECONDS", "20");
      settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "100000");
      settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "100000");
      // The chain makes blocks only for transactions.
      settings.put("CHAIN_MAX_AGE_SECONDS", "0");
      // Each transaction may move the chain's time ahead by a second.
      settings.put("MAX_CLOCK_SKEW_MS", "3600000");
      settings.putAll(more);
      DevNode node =
          new DevNode(
              NodeSettings.load(settings).config(),
              keys,
              ListenAddress.LOOPBACK,
              port,
              home.resolve("work"),
              isDevelopment);
      running = node;
      startTicking(node);
      return this;
    }

    /** Waits until it is closed for {@code reason}, or with "open" until it serves. */
    public Node awaitGate(String reason) {
      await()
          .atMost(PATIENCE)
          .until(() -> status().at("/node/reason").asString("open"), reason::equals);
      return this;
    }

    /** Waits until it has copied the others' claims, which it can't do once one of them is down. */
    public Node awaitClaims() {
      ConditionalWrites claims = running.beans.get(ConditionalWrites.class);
      await().atMost(PATIENCE).until(() -> claims.counts().isCaughtUp());
      return this;
    }

    /** Returns its {@code /status}. */
    public JsonNode status() {
      return StrictJson.value(get("/status"));
    }

    /** Returns the body of a public route. */
    public String get(String route) {
      try (InputStream body = URI.create(url + route).toURL().openStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Returns the app's client of this node. */
    public AppClient app() {
      return new AppClient(
          AppKeys.of(app),
          new NodeContact(url, wallet(), keys.envelopeKeys().publicKey()),
          AppHttp.plain(PATIENCE));
    }

    /** Stores a value as the app, and repeats the write if it times out on a loaded machine. */
    public void store(String key, String value) {
      await()
          .atMost(PATIENCE)
          .ignoreException(AppCallException.class)
          .untilAsserted(() -> app().put(key, value.getBytes(StandardCharsets.UTF_8), 0));
    }

    /** Stops it, if it runs. */
    public void stop() {
      if (running != null) {
        running.close();
        running = null;
      }
    }

    /** While {@link DevNode#open} waits, it consents to older journals, so its wait is cut off. */
    private void startTicking(DevNode node) {
      Thread.currentThread().interrupt();
      try {
        node.open();
      } catch (InterruptedException expected) {
        // The ticks continue.
      } finally {
        Thread.interrupted();
      }
    }
  }
}

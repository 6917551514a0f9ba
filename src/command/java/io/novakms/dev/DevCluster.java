package io.novakms.dev;

import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.config.LoadedConfig;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.dev.capsule.CapsuleServer;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** A running development cluster: one node, its registry, and apps with their Capsule APIs. */
public final class DevCluster implements AutoCloseable {
  private static final String UNLIMITED = "10000000";

  /** The setting that would give the node another identity. */
  private static final String PRIVATE_KEY = "NODE_PRIVATE_KEY";

  private final Deque<AutoCloseable> parts;
  private final List<DevApp> apps = new ArrayList<>();
  private final AttestationAuthority authority = AttestationAuthority.create();
  private final WalletKey owner;
  private final NodeAddress address;
  private final ObjectNode description;
  private final List<String> warnings;

  private DevCluster(DevOptions options, Deque<AutoCloseable> parts)
      throws IOException, InterruptedException {
    this.parts = parts;
    DevDirectory directory = own(DevDirectory.open(options.data()));
    DevKeys keys = new DevKeys(directory.seed(options.seed()));
    byte[] masterSecret = keys.masterSecret(directory.generations(options.generations()));
    this.owner = keys.owner();
    CapsuleServer registry = own(new CapsuleServer(options.listen(), options.portAfter(1)));

    TeeKeys nodeKeys = keys.instance("node");
    LoadedConfig loaded =
        NodeSettings.load(settings(options, masterSecret, registry.url(), directory));
    Path work = directory.resolve("work");
    DevNode node =
        own(new DevNode(loaded.config(), nodeKeys, options.listen(), options.port(), work, true));
    this.warnings = loaded.warnings();
    this.address = addressOf(node.url(), nodeKeys);

    startApps(options, keys, directory);
    List<NodeAddress> instances = new ArrayList<>(List.of(address));
    apps.forEach(app -> instances.add(addressOf(app.capsuleUrl(), app.keys())));
    MasterSecret secret = MasterSecret.of(masterSecret);
    Clock clock = Clock.systemUTC();
    DevContracts contracts =
        new DevContracts(
            owner.wallet(), secret.hash(), instances, clock.instant().getEpochSecond());
    registry.json("POST", "/", new DevRpc(contracts, clock)::respond);
    registry.start();

    Path settingsFile =
        directory.write(
            "cluster.env",
            ClusterSettings.text(
                List.of(registry.url()),
                DevContracts.APP_REGISTRY,
                DevContracts.KMS_REGISTRY,
                Optional.of(DevContracts.KMS_APP)));
    Path ownerFile =
        directory.write("owner.key", Hex.encode(InsecureSecretAccess.bytes(owner)) + "\n");
    this.description =
        new DevDescription(address, registry.url(), secret, settingsFile, ownerFile)
            .json(owner, apps);
    node.open();
  }

  /**
   * Starts a cluster, and returns when its node serves.
   *
   * @throws ToolException if a port is in use, a setting is invalid, or the directory is unusable
   */
  public static DevCluster start(DevOptions options) {
    Deque<AutoCloseable> parts = new ArrayDeque<>();
    boolean isStarted = false;
    try {
      DevCluster cluster = new DevCluster(options, parts);
      isStarted = true;
      return cluster;
    } catch (BindException e) {
      requireOwn(options.listen().address());
      int last = options.portAfter(1 + options.apps());
      throw new ToolException(
          ("One of the ports %s to %s is in use. Choose others with --port N, or free ones with"
                  + " --port 0")
              .formatted(options.port(), last));
    } catch (IOException e) {
      throw new ToolException("The cluster's files can't be used: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ToolException("Interrupted while the node was starting");
    } finally {
      if (!isStarted) {
        close(parts);
      }
    }
  }

  private static void requireOwn(InetAddress address) {
    try {
      new ServerSocket(0, 1, address).close();
    } catch (IOException e) {
      throw new ToolException(
          "--listen " + address.getHostAddress() + " is not an address of this machine");
    }
  }

  /** Returns the node's URL. */
  public URI url() {
    return address.url();
  }

  /** Returns the node as the registry describes it. */
  public NodeAddress node() {
    return address;
  }

  /** Returns the apps, whose ids count from 2. */
  public List<DevApp> apps() {
    return List.copyOf(apps);
  }

  /** Returns what {@code nova-kms dev --json} prints. It includes the private keys. */
  public ObjectNode description() {
    return description.deepCopy();
  }

  /** Returns the node's warnings about its settings. */
  public List<String> warnings() {
    return warnings;
  }

  /** Stops everything. A second call does nothing. */
  @Override
  public synchronized void close() {
    close(parts);
  }

  private static void close(Deque<AutoCloseable> parts) {
    AutoCloseable part = parts.poll();
    if (part == null) {
      return;
    }
    try {
      part.close();
    } catch (Exception e) {
      throw new IllegalStateException("a part of the development cluster did not stop", e);
    } finally {
      close(parts);
    }
  }

  private <T extends AutoCloseable> T own(T part) {
    parts.push(part);
    return part;
  }

  private Map<String, String> settings(
      DevOptions options, byte[] masterSecret, URI rpc, DevDirectory directory) {
    Map<String, String> fixed = new HashMap<>();
    fixed.put("IN_ENCLAVE", "false");
    fixed.put("NODE_URL", rpc.toString());
    fixed.put("NOVA_APP_REGISTRY_ADDRESS", DevContracts.APP_REGISTRY.address());
    fixed.put("KMS_REGISTRY_ADDRESS", DevContracts.KMS_REGISTRY.address());
    fixed.put("KMS_APP_ID", DevContracts.KMS_APP.toString());
    fixed.put("MASTER_SECRET_HEX", Hex.encode(masterSecret));
    fixed.put("KMS_DATA_DIR", options.data().isPresent() ? directory.resolve("node") + "" : "none");
    for (String name : options.settings().keySet()) {
      if (fixed.containsKey(name) || name.equals(PRIVATE_KEY)) {
        throw new ToolException("--set can't change " + name + ", which nova-kms dev manages");
      }
    }
    Map<String, String> settings = new HashMap<>();
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    settings.put("KMS_ATTESTATION_ROOT", authority.root());
    settings.put("KMS_OPERATORS", owner.wallet().address());
    // The hash is on this chain from its first block, so a first start looks like a loss.
    settings.put("KMS_EMPTY_START", "accept");
    // These limits apply to each client address, and here all clients have the same one.
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", UNLIMITED);
    settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", UNLIMITED);
    if (!options.settings().containsKey("KMS_NODE_TICK_SECONDS")) {
      // Budgets and time locks go by the block of the last tick, and tests wait for them.
      settings.put("KMS_NODE_TICK_SECONDS", "2");
      settings.put("KMS_GATE_LEASE_SECONDS", "45");
    }
    settings.putAll(options.settings());
    settings.putAll(fixed);
    return settings;
  }

  private void startApps(DevOptions options, DevKeys keys, DevDirectory directory)
      throws IOException {
    HttpTransport transport = own(new HttpTransport(Optional.empty()));
    for (int number = 2; number < 2 + options.apps(); number++) {
      AppId id = AppId.of(number);
      String name = DevApp.nameOf(id);
      TeeKeys instance = keys.instance(name);
      CapsuleIdentity identity = CapsuleIdentity.of(instance);
      int port = options.portAfter(number);
      CapsuleEmulator capsule =
          own(new CapsuleEmulator(identity, options.listen(), port, authority, DevApp.imageOf(id)));
      capsule.useKms(() -> List.of(address), transport);
      capsule.useStorage(directory.resolve(name).resolve("s3"));
      apps.add(new DevApp(id, instance, capsule.url(), directory.write(name, instance)));
    }
  }

  private static NodeAddress addressOf(URI url, TeeKeys keys) {
    return new NodeAddress(url, keys.walletKey().wallet(), keys.envelopeKeys().publicKey());
  }
}

package io.novakms.devnet;

import io.novakms.caller.NodeAddress;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A whole platform on one machine: a chain with the contracts, a TEE for every identity, nodes as
 * processes of their own, and apps. Everything listens on 127.0.0.1 only, and ends with {@link
 * #close}, or with this JVM.
 *
 * <p>{@code devnet.json} in its directory says where everything is; it is written anew whenever a
 * node or an app is added, or a node started again.
 */
public final class Devnet implements AutoCloseable {
  private final Options options;
  private final DirectoryLock lock;
  private final CompletableFuture<PayaraMicro> server;
  private final CertificateAuthority authority;
  private final AttestationAuthority images = AttestationAuthority.create();
  private final NodeProbe probe;
  private final LocalChain chain;
  private final Optional<EnclaveHost> enclaves;
  private final ExecutorService threads = Executors.newCachedThreadPool(Devnet::daemon);
  private final List<DevnetNode> nodes = new CopyOnWriteArrayList<>();
  private final List<DevnetApp> apps = new CopyOnWriteArrayList<>();

  private Devnet(
      Options options,
      DirectoryLock lock,
      CompletableFuture<PayaraMicro> server,
      LocalChain chain,
      Optional<Namespaces> namespaces) {
    this.options = options;
    this.lock = lock;
    this.server = server;
    this.chain = chain;
    this.authority = CertificateAuthority.create(options.directory().resolve("ca.pem"));
    this.probe = new NodeProbe(authority);
    this.enclaves =
        namespaces.map(
            allowed ->
                new EnclaveHost(options.directory(), allowed, authority, chain().rpc().url()));
  }

  /**
   * What to start with.
   *
   * @param directory for everything that is written; what was in it is deleted
   * @param war the application
   * @param settings of every node, beside or in place of the usual ones
   * @param inEnclaves whether each node runs in a world like that of an enclave
   */
  public record Options(
      Path directory, Path war, Map<String, String> settings, boolean inEnclaves) {
    /** Takes a copy that can't change. */
    public Options {
      settings = Map.copyOf(settings);
    }

    /** In {@code directory}, with the WAR that the build made. */
    public static Options in(Path directory) {
      Path war = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
      return new Options(directory.toAbsolutePath(), war.toAbsolutePath(), Map.of(), false);
    }

    /** The same, with each node in an enclave, or not. */
    public Options inEnclaves(boolean played) {
      return new Options(directory, war, settings, played);
    }

    /** The same, with one more setting of every node. */
    public Options with(String setting, String value) {
      Map<String, String> more = new HashMap<>(settings);
      more.put(setting, value);
      return new Options(directory, war, more, inEnclaves);
    }
  }

  /**
   * Starts the chain; nodes and apps are added then. Takes some seconds.
   *
   * @throws DevnetException where something is missing or in the way
   */
  public static Devnet start(Options options, Progress progress) {
    return start(options, progress, () -> PayaraMicroSetup.prepare(options.war()));
  }

  /** Starts the chain while {@code micro} prepares the server of the nodes. */
  static Devnet start(Options options, Progress progress, Supplier<PayaraMicro> micro) {
    if (!Files.isRegularFile(options.war())) {
      throw new DevnetException("there is no " + options.war() + "; 'mvn package' makes it");
    }
    DirectoryLock lock = DirectoryLock.take(options.directory());
    try {
      Directories.delete(options.directory());
      Directories.make(options.directory());
      Optional<Namespaces> namespaces =
          options.inEnclaves()
              ? Optional.of(EnclaveHost.check(options.directory().resolve("enclave-check")))
              : Optional.empty();
      CompletableFuture<PayaraMicro> server =
          CompletableFuture.supplyAsync(micro, task -> daemon(task).start());
      progress.say("starting a chain (anvil), and deploying the contracts");
      LocalChain chain = LocalChain.start(options.directory().resolve("anvil.log"));
      return new Devnet(options, lock, server, chain, namespaces);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Starts nodes, all at the same time; returns before they listen. */
  public List<DevnetNode> addNodes(List<NodePlan> plans) {
    return addNodes(plans, Map.of());
  }

  /**
   * Starts nodes, all at the same time. Those that {@code servers} names get a directory from
   * {@code nova-kms init} and that server, and this method waits for their deployment.
   */
  public List<DevnetNode> addNodes(List<NodePlan> plans, Map<String, ServerKind> servers) {
    return launchAll(
        plans,
        plan ->
            servers.containsKey(plan.name())
                ? inDirectory(plan, servers.get(plan.name()))
                : withCapsule(plan, options.war(), Path.of("server-config")));
  }

  /** Starts enclaves with the WAR and the scripts of any release; returns before they listen. */
  List<DevnetNode> addEnclaves(List<NodePlan> plans, Path war, Path serverConfig) {
    return launchAll(plans, plan -> withCapsule(plan, war.toAbsolutePath(), serverConfig));
  }

  private List<DevnetNode> launchAll(List<NodePlan> plans, Function<NodePlan, DevnetNode> create) {
    List<DevnetNode> added = plans.stream().map(plan -> enlist(plan, create.apply(plan))).toList();
    chain.mineEachSecond();
    await(forAll(added, node -> node.process().start()));
    writeFile();
    return added;
  }

  /** Starts one more node; returns before it listens. */
  public DevnetNode addNode(NodePlan plan) {
    return addNodes(List.of(plan)).get(0);
  }

  /**
   * Starts a node of this network whose process ended; returns before it listens. An enclave has
   * new keys each time, and is registered anew.
   */
  public void startAgain(DevnetNode node) {
    if (options.inEnclaves() && node.process().exitCode().isPresent()) {
      node.replaceTee(newTee(node.image()));
    }
    node.process().start();
    writeFile();
  }

  /** Registers one more app, with an instance. */
  public DevnetApp addApp(String name) {
    return addInstance(chain().registerApp(name, Optional.empty(), Optional.empty()));
  }

  /** Starts the TEE of an instance of a registered app, and registers the instance. */
  public DevnetApp addInstance(AppId id) {
    CapsuleEmulator capsule = newTee(DevnetApp.IMAGE);
    capsule.useKms(
        new ActiveNodes(this::chain, this::addresses)
            .forInstance(id, Wallet.parse(capsule.identity().address())),
        AppHttp.trusting(authority, Duration.ofSeconds(10)));
    Wallet wallet = Wallet.parse(capsule.identity().address());
    TeePublicKey key = TeePublicKey.parse(capsule.identity().teePubkey());
    BigInteger instance =
        chain()
            .registerInstance(
                id,
                DevChain.FIRST_VERSION,
                DevChain.NewInstance.verified(wallet, capsule.url().toString(), key.spki()));
    DevnetApp app = new DevnetApp(id, instance, capsule);
    apps.add(app);
    writeFile();
    return app;
  }

  /** The contracts, and what their owner can do. */
  public DevChain chain() {
    return chain.contracts();
  }

  /** Stops the chain: nodes find its port closed. */
  public void stopChain() {
    chain.stop();
  }

  /** Starts the chain again, on its old port, with all that was on it. */
  public void restartChain() {
    chain.restart();
  }

  /** The nodes, in the order in which they were added. */
  public List<DevnetNode> nodes() {
    return List.copyOf(nodes);
  }

  /** The apps, in the order in which they were added. */
  public List<DevnetApp> apps() {
    return List.copyOf(apps);
  }

  /** How all nodes look now, asked at the same time. */
  public List<NodeView> look() {
    List<CompletableFuture<NodeView>> views =
        nodes.stream().map(node -> CompletableFuture.supplyAsync(node::look, threads)).toList();
    return views.stream().map(CompletableFuture::join).toList();
  }

  /** Who signed the nodes' certificates. */
  public CertificateAuthority certificateAuthority() {
    return authority;
  }

  /** The SHA-256 of the root certificate that the proofs of its TEEs end in, in hex. */
  public String imagesRoot() {
    return images.root();
  }

  /** Returns the proxy that knows the registered URLs of enclaves; empty without enclaves. */
  Optional<String> egressProxy() {
    return enclaves.map(host -> "http://127.0.0.1:" + host.egressPort());
  }

  /** Returns the machine that runs the enclaves; empty without enclaves. */
  Optional<EnclaveHost> enclaveHost() {
    return enclaves;
  }

  /** Where {@code devnet.json} is. */
  public Path file() {
    return options.directory().resolve("devnet.json");
  }

  /** Stops everything; the nodes at the same time. */
  @Override
  public void close() {
    forAll(nodes, DevnetNode::close).join();
    enclaves.ifPresent(EnclaveHost::close);
    apps.forEach(app -> app.capsule().close());
    chain.close();
    threads.shutdown();
    lock.close();
  }

  private CompletableFuture<Void> forAll(List<DevnetNode> some, Consumer<DevnetNode> action) {
    return CompletableFuture.allOf(
        some.stream()
            .map(node -> CompletableFuture.runAsync(() -> action.accept(node), threads))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Waits for work that has a deadline of its own, and throws what it has thrown. */
  private static <T> T await(CompletableFuture<T> work) {
    try {
      return work.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private DevnetNode enlist(NodePlan plan, DevnetNode node) {
    nodes.add(node);
    if (plan.registered()) {
      node.register();
    }
    return node;
  }

  private DevnetNode withCapsule(NodePlan plan, Path war, Path serverConfig) {
    AtomicReference<CapsuleEmulator> tee = new AtomicReference<>(newTee(plan.image()));
    Map<String, String> own = new HashMap<>(Map.of("IN_ENCLAVE", "true", "KMS_DATA_DIR", "none"));
    if (enclaves.isEmpty()) {
      own.putAll(onThisMachine());
      own.put("CAPSULE_API_URL", tee.get().url().toString());
      // These nodes may stand beside servers that have no TEE.
      own.put("KMS_PEER_ATTESTATION", "observe");
    } else {
      own.put("NODE_URL", LightClient.URL);
      // Required attestation needs a signer or custodians, and only some scenes have custodians.
      own.put("KMS_PEER_SIGNER", plan.image().signedBy("devnet").pcr8().hex());
    }
    NodeLaunch launch = launch(plan, war, own);
    NodePlace place =
        enclaves
            .<NodePlace>map(
                host -> host.build(launch, serverConfig, () -> tee.get().url().getPort()))
            .orElseGet(
                () ->
                    new LocalPlace(await(server), authority, launch, FreePorts.next(), plan.tls()));
    return new DevnetNode(plan, chain(), tee, new NodeProcess(launch, place), probe);
  }

  private DevnetNode inDirectory(NodePlan plan, ServerKind kind) {
    NodeLaunch launch = launch(plan, options.war(), onThisMachine());
    InitializedNode directory = InitializedNode.create(launch, kind, authority);
    NodeProcess process = new NodeProcess(launch, new DirectoryPlace(directory, kind));
    // The node uses its key store. The emulator only offers the same identity to the devnet.
    CapsuleEmulator tee = newTee(directory.identity(), plan.image());
    return new DevnetNode(plan, chain(), new AtomicReference<>(tee), process, probe);
  }

  private Map<String, String> onThisMachine() {
    return Map.of("NODE_URL", chain().rpc().url().toString(), "KMS_ALLOW_PRIVATE_PEERS", "true");
  }

  private NodeLaunch launch(NodePlan plan, Path war, Map<String, String> ofPlace) {
    Map<String, String> settings = new HashMap<>(usualSettings());
    settings.putAll(ofPlace);
    settings.putAll(options.settings());
    settings.putAll(plan.settings());
    Path directory = options.directory().resolve(plan.name());
    return new NodeLaunch(plan.name(), directory, war, plan.javaOptions(), settings);
  }

  private Map<String, String> usualSettings() {
    return Map.ofEntries(
        Map.entry("NOVA_APP_REGISTRY_ADDRESS", chain().appRegistry().address().address()),
        Map.entry("KMS_REGISTRY_ADDRESS", chain().kmsRegistry().address().address()),
        Map.entry("KMS_APP_ID", chain().kmsAppId().toString()),
        Map.entry("KMS_BOOTSTRAP", "generate"),
        Map.entry("KMS_ATTESTATION_ROOT", images.root()),
        Map.entry("KMS_CA_FILE", authority.file().toString()),
        // As lively as a person who watches wants it.
        Map.entry("KMS_NODE_TICK_SECONDS", "2"),
        Map.entry("PEER_CACHE_TTL_SECONDS", "5"),
        Map.entry("REGISTRY_CACHE_TTL_SECONDS", "5"),
        Map.entry("SYNC_INTERVAL_SECONDS", "2"),
        // On a busy machine, three seconds are too short for a first write or a burst of payments.
        Map.entry("KMS_WRITE_TIMEOUT_MS", "8000"),
        // Who reaches it is on this machine.
        Map.entry("KMS_METRICS_ALLOW", "0.0.0.0/0,::/0"));
  }

  private List<NodeAddress> addresses() {
    return nodes.stream()
        .map(node -> new NodeAddress(node.url(), node.wallet(), node.teePublicKey()))
        .toList();
  }

  private CapsuleEmulator newTee(EnclaveImage image) {
    return newTee(Capsules.newIdentity(), image);
  }

  private CapsuleEmulator newTee(CapsuleIdentity identity, EnclaveImage image) {
    try {
      return Capsules.start(identity, images, image);
    } catch (IOException e) {
      throw new UncheckedIOException("no port for a Capsule API emulator", e);
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "devnet");
    thread.setDaemon(true);
    return thread;
  }

  private void writeFile() {
    DevnetFile.of(this).write(file());
  }
}

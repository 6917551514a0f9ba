package io.novakms.conformance;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.StoredValues;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.SimulatedRequest;
import io.novakms.testing.TestSettings;
import io.novakms.testing.TlsEnd;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Told;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/**
 * Three nodes of the product that replicate to each other, each behind a machine that ends the
 * client's connection, and may lie.
 */
final class HonestCluster implements AutoCloseable {
  /** How many nodes there are. */
  static final int NODES = 3;

  /** How long a value may be; two such are more than an app may have. */
  static final int VALUE_BYTES = 50_000;

  /** The highest app id that the registry had when the master secret was rotated. */
  static final int OLD_APPS = 1000;

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(20);

  private final CryptoProviders crypto = CryptoProviders.available();
  private final ExecutorService threads = Executors.newCachedThreadPool(HonestCluster::daemon);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(HonestCluster::daemon);
  private final MasterSecret secret;
  private final RegistryOfNodes members;
  private final RegistryOfNodes contracts;
  private final ScriptedProvider rpc;
  private final List<TlsEnd> ends = new ArrayList<>();
  private final List<TlsEnd> formerEnds = new ArrayList<>();

  /** The URLs by which the nodes know each other. */
  private final List<URI> peerUrls = new CopyOnWriteArrayList<>();

  private final List<HonestNode> nodes = new CopyOnWriteArrayList<>();
  private final AtomicLong apps = new AtomicLong(1);
  private volatile Set<Integer> cut = Set.of();
  private volatile boolean offersChannels = true;

  /** Starts all of it; returns once every node serves. */
  HonestCluster() {
    secret = newSecret();
    members = new RegistryOfNodes(secret.hash());
    LongStream.rangeClosed(1, OLD_APPS).mapToObj(AppId::of).forEach(members::create);
    contracts = new RegistryOfNodes(secret.hash());
    rpc = ScriptedProvider.answering(contracts::answer);
    renewEnds();
    ends.forEach(end -> peerUrls.add(end.url()));
    for (int i = 0; i < NODES; i++) {
      TeeKeys keys = TeeKeys.generate(crypto);
      members.join(keys.walletKey().wallet(), keys.envelopeKeys().publicKey(), peerUrls.get(i));
      nodes.add(started(keys, secret, members));
    }
    awaitOpen(nodes);
    await(nodes, HonestNode::decides);
    // As a server does: a gate stays open for as long as its node ticks.
    timer.scheduleAtFixedRate(() -> nodes.forEach(HonestNode::beat), 1, 1, TimeUnit.SECONDS);
  }

  /** The registry as clients see it: with the nodes of the scene. */
  RegistryOfNodes contracts() {
    return contracts;
  }

  /** Where clients read it. */
  ScriptedProvider rpc() {
    return rpc;
  }

  /** Registers an instance of {@code app}. */
  void register(AppId app, Wallet wallet, TeePublicKey key) {
    members.app(app, wallet, key);
    contracts.app(app, wallet, key);
  }

  /** Waits until every node knows which apps are older than the rotation. */
  void awaitRecordOfRotation() {
    String key = KeyRecordName.of("rotation", AppId.CLUSTER).key();
    await(nodes, node -> node.stored(AppId.CLUSTER, key).isPresent());
  }

  /** The id of an app that no one has used. */
  AppId newApp() {
    return AppId.of(apps.incrementAndGet());
  }

  /**
   * Puts honest ends on new ports, so that the probes and early attempts of one scene's client
   * can't reach the next scene. Requests at the former ends may finish meanwhile.
   */
  void renewEnds() {
    List<TlsEnd> fresh =
        Stage.all().stream().map(i -> new TlsEnd(asked -> answerClient(i, asked))).toList();
    formerEnds.forEach(TlsEnd::close);
    formerEnds.clear();
    formerEnds.addAll(ends);
    formerEnds.forEach(end -> end.does((node, asked) -> null));
    ends.clear();
    ends.addAll(fresh);
  }

  /** Makes the nodes answer clients as this release does, or as one without channels. */
  void offersChannels(boolean offers) {
    offersChannels = offers;
  }

  private Told answerClient(int number, Asked asked) {
    TlsEnd.Node node = request -> answer(nodes.get(number), request);
    return offersChannels ? node.ask(asked) : EnvelopeScenes.withoutChannels(node, asked);
  }

  /** What clients reach node {@code number} through. */
  TlsEnd end(int number) {
    return ends.get(number);
  }

  HonestNode node(int number) {
    return nodes.get(number);
  }

  /** The key that {@code app} has for {@code path}. */
  byte[] derived(AppId app, String path, String context, int length) {
    return keys(0).derive(app, path, context, length);
  }

  /** Returns the keys of generation 0 or 1. */
  KeyDerivation keys(int generation) {
    return secret.keys(generation);
  }

  /** What {@code app} wrote last under {@code key}, wherever it is. */
  Optional<String> stored(AppId app, String key) {
    return nodes.stream()
        .flatMap(node -> node.stored(app, key).stream())
        .max(Comparator.comparingLong(DataRecord::updatedAtMs))
        .map(last -> text(app, last));
  }

  /** Returns the result of a consistent read of {@code key}, which no front can touch. */
  Optional<String> agreed(AppId app, String key) {
    long start = System.nanoTime();
    while (true) {
      try {
        return nodes.get(0).read(app, key).map(value -> text(app, value));
      } catch (KmsException e) {
        if (System.nanoTime() - start > PATIENCE.toNanos()) {
          throw e;
        }
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
  }

  private String text(AppId app, DataRecord value) {
    byte[] bytes = new StoredValues(crypto).open(secret.keys().dataKey(app), value.ciphertext());
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** What a client sealed for node {@code number}. */
  JsonNode opened(int number, String envelope) {
    Envelope sealed = Envelope.parse(StrictJson.object(envelope));
    return StrictJson.object(
        new KeystoreTee(nodes.get(number).keys(), crypto)
            .decrypt(sealed.sender(), sealed.sealed()));
  }

  /** The address of the signing key {@code name} of {@code app}. */
  Wallet signer(AppId app, String name) {
    try (SigningKey key = keys(0).signingKey(app, SigningAlgorithm.SECP256K1, name)) {
      return key.address().orElseThrow();
    }
  }

  /** Cuts what connects the nodes to each other. */
  void cutPeers() {
    cut = Set.copyOf(Stage.all());
  }

  /** Keeps the other nodes' requests from one node, whose own requests still get answers. */
  void cutRequestsTo(int number) {
    cut = Set.of(number);
  }

  /** Connects them again, and waits until they have told each other everything. */
  void connectPeers() {
    if (!cut.isEmpty()) {
      cut = Set.of();
      nodes.forEach(HonestNode::tick);
      awaitOpen(nodes);
    }
  }

  /**
   * A liar's node, at the address of node {@code number}: it has a secret and a registry of its
   * own, and believes to be what it says.
   */
  HonestNode impostor(int number, AppId app, Wallet wallet, TeePublicKey key) {
    MasterSecret other = newSecret();
    RegistryOfNodes registry = new RegistryOfNodes(other.hash());
    TeeKeys keys = TeeKeys.generate(crypto);
    registry.join(keys.walletKey().wallet(), keys.envelopeKeys().publicKey(), peerUrls.get(number));
    registry.app(app, wallet, key);
    HonestNode impostor = started(keys, other, registry);
    awaitOpen(List.of(impostor));
    ends.get(number).does((node, asked) -> answer(impostor, asked));
    return impostor;
  }

  /** Starts node {@code number} anew, with nothing in its memory. */
  void restart(int number) {
    TeeKeys keys = nodes.get(number).keys();
    nodes.get(number).close();
    nodes.set(number, started(keys, secret, members));
    awaitOpen(nodes);
  }

  /** Puts a node with other keys in the place of node {@code number}. */
  void replace(int number) {
    HonestNode former = nodes.get(number);
    former.close();
    TeeKeys keys = TeeKeys.generate(crypto);
    members.leave(former.wallet());
    members.join(keys.walletKey().wallet(), keys.envelopeKeys().publicKey(), peerUrls.get(number));
    nodes.set(number, started(keys, secret, members));
    awaitOpen(nodes);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    ends.forEach(TlsEnd::close);
    formerEnds.forEach(TlsEnd::close);
    nodes.forEach(HonestNode::close);
    rpc.close();
    threads.shutdownNow();
  }

  private HonestNode started(TeeKeys keys, MasterSecret secret, RegistryOfNodes registry) {
    Map<String, String> settings = new HashMap<>();
    settings.put("NODE_URL", "http://127.0.0.1");
    settings.put("NOVA_APP_REGISTRY_ADDRESS", registry.address().address());
    settings.put("KMS_REGISTRY_ADDRESS", registry.kmsAddress().address());
    settings.put("KMS_APP_ID", MemoryRegistry.KMS.toString());
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    settings.put("KMS_WRITE_CONCERN", "majority");
    settings.put("MASTER_SECRET_HEX", Hex.encode(InsecureSecretAccess.bytes(secret)));
    settings.put("KMS_WRITE_TIMEOUT_MS", "1000");
    // The tests' usual second is too short for a registry lookup on a loaded machine.
    settings.put("CHAIN_TIMEOUT_SECONDS", "10");
    settings.put("MAX_KV_VALUE_SIZE_BYTES", Integer.toString(VALUE_BYTES));
    settings.put("MAX_APP_STORAGE_BYTES", Integer.toString(2 * VALUE_BYTES));
    settings.put("RATE_LIMIT_PER_MINUTE", "100000");
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "100000");
    KmsConfig config = TestSettings.with(settings);
    return new HonestNode(
        config,
        keys,
        ScriptedProvider.answering(registry::answer).transport(),
        new Network(),
        threads);
  }

  private static MasterSecret newSecret() {
    byte[] bytes = new byte[2 * MasterSecret.BYTES];
    new SecureRandom().nextBytes(bytes);
    return MasterSecret.of(bytes);
  }

  private static void awaitOpen(List<HonestNode> nodes) {
    await(nodes, HonestNode::isOpen);
  }

  private static void await(List<HonestNode> nodes, Predicate<HonestNode> isReady) {
    long start = System.nanoTime();
    while (!nodes.stream().allMatch(isReady)) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("the honest nodes are not ready after " + PATIENCE);
      }
      nodes.forEach(HonestNode::tick);
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** What a client's request gets at {@code node}. */
  private static Told answer(HonestNode node, Asked asked) {
    Map<String, String> headers = new TreeMap<>(asked.headers());
    headers.put(SimulatedRequest.METHOD, asked.method());
    Optional<byte[]> body = Optional.of(asked.body()).filter(bytes -> bytes.length > 0);
    URI url = URI.create("http://127.0.0.1" + asked.target());
    PeerHttp.Answer answer = node.answer(new PeerHttp.Request(url, headers, body));
    Map<String, String> sent = new TreeMap<>();
    answer.head().headers().forEach((name, all) -> sent.put(name, all.get(0)));
    return new Told(answer.status(), sent, new String(answer.body(), StandardCharsets.UTF_8));
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "honest-node");
    thread.setDaemon(true);
    return thread;
  }

  /** Nodes reach each other without what is in front of them. */
  private final class Network implements PeerHttp {
    @Override
    public CompletableFuture<Answer> send(
        Request request, Duration time, ToIntFunction<Head> limit) {
      for (int i = 0; i < nodes.size(); i++) {
        if (!cut.contains(i) && peerUrls.get(i).getPort() == request.url().getPort()) {
          HonestNode node = nodes.get(i);
          return CompletableFuture.supplyAsync(() -> node.answer(request), threads);
        }
      }
      return CompletableFuture.failedFuture(
          new PeerException(Fault.UNREACHABLE, "nothing listens there"));
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}

package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.crypto.SyncMac;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Whole nodes in virtual time, to which nothing happens but what a test does: the cluster of tests
 * that play one scene, where {@link Cluster} plays all at once. The test's own thread moves the
 * time.
 */
final class QuietNodes implements AutoCloseable, LegacyMember.Surroundings {
  /** The name of the first member that {@link #addLegacyMember} adds. */
  static final String FIRST_NATIVE = "node-91";

  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final double SLOWNESS = 50;
  private static final int PROVIDERS = 9;
  private static final AppId APP = AppId.of(2);

  private final Chance chance;
  private final Timeline timeline;
  private final Process world;
  private final Network network;
  private final Map<LegacyMember, Chance> natives = new LinkedHashMap<>();
  private final SimulatedChain chain;
  private final SimulatedProvider[] providers;
  private final AuditLines audit = new AuditLines();
  private final List<Machine> machines = new ArrayList<>();
  private final List<AppClient> apps = new ArrayList<>();

  /**
   * As many nodes as {@code count}, which are registered, and don't run yet.
   *
   * @param settings beside those that each node of a simulation needs
   */
  QuietNodes(long seed, int count, Map<String, String> settings) {
    this(seed, count, settings, SimulatedChain.BLOCK);
  }

  /** The same on a chain with {@code interval} between its blocks. */
  QuietNodes(long seed, int count, Map<String, String> settings, Duration interval) {
    this.chance = new Chance(seed);
    this.timeline = new Timeline(chance.of("order"), new Trace(null));
    this.world = new Process("world", timeline, chance.of("world"), 0);
    Faults faults = new Faults(chance.of("faults"));
    this.network = new Network(timeline, world, faults, chance.of("network"), 5);
    this.chain = new SimulatedChain(timeline, interval);
    this.providers = new SimulatedProvider[PROVIDERS];
    for (int i = 0; i < PROVIDERS; i++) {
      Chance own = chance.of(i == 0 ? "provider" : "provider " + i);
      providers[i] = new SimulatedProvider(chain, timeline, world, faults, own);
    }
    for (int i = 1; i <= count; i++) {
      add(SimulatedSettings.load(settings(i, settings)));
    }
  }

  /** A further node, which is registered, and does not run yet. */
  Machine add(KmsConfig config) {
    return add(config, config);
  }

  /** Adds a node that {@link Machine#reconfigure} switches between two configurations. */
  Machine add(KmsConfig config, KmsConfig other) {
    int number = machines.size() + 1;
    Chance own = chance.of("node " + number);
    Machine machine =
        new Machine(number, config, other, timeline, network, providers, audit, own, SLOWNESS);
    machines.add(machine);
    register(machine);
    return machine;
  }

  private static Map<String, String> settings(int number, Map<String, String> more) {
    Map<String, String> settings = SimulatedChain.settings();
    settings.put("KMS_BOOTSTRAP", number == 1 ? "generate" : "wait");
    settings.putAll(more);
    return settings;
  }

  /** Starts all, and returns once they serve. */
  QuietNodes serving() {
    machines.forEach(Machine::start);
    becomes(() -> machines.stream().allMatch(Machine::isOpen));
    return this;
  }

  /** A further registered instance of the one app that there is. */
  AppClient app() {
    return app(APP);
  }

  /** Registers and returns a further instance of the app {@code id}. */
  AppClient app(AppId id) {
    int number = apps.size() + 1;
    AppClient app = new AppClient(number, timeline, network, chance.of("app " + number));
    chain.app(id, app.tee().wallet(), app.tee().publicKey());
    apps.add(app);
    return app;
  }

  @Override
  public List<Machine> machines() {
    return machines;
  }

  /** Returns the provider at {@code http://chain-NUMBER:8545}. */
  SimulatedProvider provider(int number) {
    return providers[number - 1];
  }

  Network network() {
    return network;
  }

  /** Returns the time of the simulation, in nanoseconds. */
  @Override
  public long now() {
    return timeline.now();
  }

  @Override
  public void trace(String what) {
    timeline.trace(what);
  }

  @Override
  public void broken(String promise, String what) {
    throw new AssertionError(promise + ": " + what);
  }

  /** Registers a legacy member with the cluster's secret, which responds but never pushes. */
  DeployedNode addLegacyMember() {
    return begin(joinLegacyMember());
  }

  /** Starts all beside a native member, which has been listed first, and returns its wallet. */
  Wallet servingBesideNativeMember() {
    LegacyMember member = joinLegacyMember();
    serving();
    begin(member);
    return member.tee().wallet();
  }

  private LegacyMember joinLegacyMember() {
    Chance own = chance.of("legacy" + "+".repeat(natives.size()));
    LegacyMember member = new LegacyMember(91 + natives.size(), this, timeline, network, own);
    natives.put(member, own);
    chain.join(member.tee().wallet(), member.tee().publicKey(), member.url());
    return member;
  }

  private DeployedNode begin(LegacyMember member) {
    VerifiedSecret secret = machines.get(0).offeredSecret().orElseThrow();
    DeployedConduct conduct =
        new DeployedConduct(member, secret, new History(Duration.ZERO, false), natives.get(member));
    member.begin(secret, conduct);
    return conduct.node();
  }

  /** Removes all native members from the registry. */
  void removeLegacyMembers() {
    natives.keySet().forEach(member -> chain.leave(member.tee().wallet()));
  }

  SimulatedChain chain() {
    return chain;
  }

  /** Has the registry list the keys that {@code machine} has now. */
  void register(Machine machine) {
    chain.join(machine.wallet(), machine.keys().envelopeKeys().publicKey(), machine.url());
  }

  /** Has the custodians with these {@code numbers} give their shares of {@code file}. */
  void recover(Machine machine, CustodyFile file, TestCustodians custodians, int... numbers) {
    for (int number : numbers) {
      TeePublicKey key = custodians.key(number).publicKey();
      ShareOffer offer = custodians.offer(number, Purpose.RECOVER, file, machine.clock().instant());
      within(machine.process(), () -> machine.node().custody().give(key, offer));
    }
  }

  /** Sends {@code POST /sync} with the keys of {@code from}, and returns the HTTP status. */
  int syncStatus(Machine from, Machine to, ObjectNode body, Optional<SyncMac> mac) {
    CompletableFuture<Integer> status = beginSync(from, to, body, mac);
    becomes(status::isDone);
    return status.join();
  }

  /** As {@link #syncStatus}, without letting time pass. */
  CompletableFuture<Integer> beginSync(
      Machine from, Machine to, ObjectNode body, Optional<SyncMac> mac) {
    CryptoProviders crypto = RepeatableCrypto.of(chance.secure());
    SimulatedTee tee = new SimulatedTee(from.keys(), crypto);
    Duration time = Duration.ofSeconds(10);
    PeerClient client =
        new PeerClient(
            network.open(from.name(), world),
            new PeerProof(tee, crypto, from.clock()),
            new Envelopes(tee, new ReplayGuard(crypto, 1 << 12)),
            new PeerClient.Limits(time, 1 << 20, time),
            world,
            from.clock(),
            TestParts.peerClocks(from.clock(), from.clock()));
    Peer peer = Members.peer(to.wallet(), to.keys().envelopeKeys().publicKey(), to.url());
    return begin(world, Duration.ZERO, () -> client.sync(peer, body, mac, time))
        .thenCompose(response -> response)
        .handle(
            (answer, failure) ->
                failure == null
                    ? PeerHttp.Head.OK
                    : ((PeerException) Failures.cause(failure)).status().orElse(0));
  }

  /** Lets {@code time} pass. */
  void pass(Duration time) {
    timeline.run(time);
  }

  /** What {@code work} gives, which runs in {@code process}. */
  <T> T within(Process process, Supplier<T> work) {
    CompletableFuture<T> result = begin(process, Duration.ZERO, work);
    becomes(result::isDone);
    return result.join();
  }

  /** Has {@code work} run in {@code process}, after {@code delay}. */
  <T> CompletableFuture<T> begin(Process process, Duration delay, Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    process.after(
        delay,
        () -> {
          try {
            result.complete(work.get());
          } catch (RuntimeException | AssertionError e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Lets time pass until {@code condition} holds. */
  void becomes(BooleanSupplier condition) {
    Duration step = Duration.ofSeconds(1);
    for (Duration past = Duration.ZERO; !condition.getAsBoolean(); past = past.plus(step)) {
      assertThat(past).as(this::states).isLessThan(PATIENCE);
      timeline.run(step);
    }
  }

  private String states() {
    return machines.stream()
            .filter(Machine::isRunning)
            .map(machine -> machine.node().gate().state())
            .toList()
        + "";
  }

  @Override
  public void close() {
    machines.stream().filter(Machine::isRunning).forEach(machine -> machine.process().kill());
    apps.forEach(app -> app.process().kill());
    world.kill();
    timeline.run(Duration.ofSeconds(1));
    timeline.close();
    audit.close();
  }
}

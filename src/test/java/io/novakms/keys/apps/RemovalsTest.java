package io.novakms.keys.apps;

import static io.novakms.sync.Replica.SECRET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.keys.KeyNode;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppDirectory;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.Removal;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.Structs;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Look-ups and the record of removals, on chains that go back and behind faulty providers. */
class RemovalsTest {
  private static final AppId SHOP = AppId.of(2);
  private static final Wallet INSTANCE = Structs.wallet(20);

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final List<KeyNode> nodes = KeyNode.started(cluster);
  private final List<Removals> logs = nodes.stream().map(node -> log(node, false)).toList();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final MemoryRegistry chain = activeChain();
  private final Web3Chain first = reader(logs.get(0), chain);

  private enum Subject {
    INSTANCE,
    VERSION,
    APP
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable part : open) {
      part.close();
    }
  }

  @ParameterizedTest
  @EnumSource(Subject.class)
  void removalThatTheChainLostIsRefusedUntilAnOperatorConsents(Subject subject) {
    seeRemoved(subject, first, chain);
    goBack(chain);

    assertRefused(first, Kind.FORBIDDEN, "has since lost that block");
    settle();
    assertRefused(first, Kind.FORBIDDEN, "nova-kms node readmit 2 ");
    assertThat(logs.get(0).hasUndone()).isTrue();

    assertThat(logs.get(1).forget(SECRET, SHOP, logs.get(0).of(SHOP).get(0).subject())).isTrue();
    settle();

    assertAdmitted(first);
    assertThat(logs.get(0).hasUndone()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(Subject.class)
  void reinstatementNeedsNoConsentAndEndsTheRemovalAtEveryMember(Subject subject) {
    seeRemoved(subject, first, chain);
    settle();

    show(chain, subject, 0);

    assertAdmitted(first);
    settle();
    assertThat(logs).allSatisfy(log -> assertThat(log.of(SHOP)).isEmpty());
  }

  @Test
  void instanceThatIsRegisteredAnewNeedsNoConsent() {
    seeRemoved(Subject.INSTANCE, first, chain);
    goBack(chain);

    chain.instance(
        instance(0)
            .with(it -> it.registeredAt = it.registeredAt.add(BigInteger.valueOf(chain.head))));

    assertAdmitted(first);
  }

  @Test
  void registrationThatAReorganizationDelayedIsNotANewOne() {
    seeRemoved(Subject.INSTANCE, first, chain);
    goBack(chain);

    chain.instance(instance(0).with(it -> it.registeredAt = it.registeredAt.add(BigInteger.TEN)));

    assertRefused(first, Kind.FORBIDDEN, "lost");
  }

  @Test
  void restoredChainThatIsStillShorterHasLostTheRemoval() {
    seeRemoved(Subject.INSTANCE, first, chain);
    MemoryRegistry restored = activeChain();
    restored.head = 50;
    restored.blockMillis = 10_000;

    assertRefused(reader(logs.get(0), restored), Kind.FORBIDDEN, "lost");
    assertThat(logs.get(0).hasUndone()).isTrue();
  }

  @Test
  void blockThatTheProviderLacksIsAskedForOnceAndTheCallerLearnsTheRemedy() {
    ScriptedProvider light = ScriptedProvider.answering(chain);
    Web3Chain reader = reader(logs.get(0), List.of(light));
    seeRemoved(Subject.INSTANCE, reader, chain);
    String height = "\"0x" + Long.toHexString(chain.head) + "\"";
    show(chain, Subject.INSTANCE, 0);
    light.changeEach(
        (call, answer) -> call.toString().contains(height) ? answer.putNull("result") : answer);
    light.forget();
    Duration minute = Duration.ofMinutes(1);
    AppAuthorizer apps =
        new AppAuthorizer(
            reader,
            minute,
            Duration.ZERO,
            minute,
            () -> 1,
            new ManualTicker(),
            TestParts.scheduler(ForkJoinPool.commonPool()));

    for (int call = 0; call < 3; call++) {
      assertThatThrownBy(() -> apps.authorize(INSTANCE))
          .hasMessageContaining("node readmit")
          .extracting("kind")
          .isEqualTo(Kind.UNAVAILABLE);
    }

    assertThat(light.calls("eth_getBlockByNumber"))
        .filteredOn(call -> call.toString().contains(height))
        .hasSize(1);
  }

  @Test
  void laterBlockCountsAtOnceButIsStoredOnlyWhenDue() {
    logs.get(0).note(removal("app", INSTANCE, 100), false);
    settle();

    logs.get(0).note(removal("app", INSTANCE, 110), false);
    logs.get(0).tick(SECRET, false);
    cluster.loop.pass(Duration.ofMinutes(1));

    assertThat(logs.get(0).of(SHOP)).containsExactly(removal("app", INSTANCE, 110));
    assertThat(logs.get(1).of(SHOP)).containsExactly(removal("app", INSTANCE, 100));
  }

  @Test
  void findingEndsOnceTheRegistryRefusesTheWalletForAnotherReason() {
    seeRemoved(Subject.INSTANCE, first, chain);
    goBack(chain);
    assertRefused(first, Kind.FORBIDDEN, "lost");

    seeRemoved(Subject.APP, first, chain);

    assertThat(logs.get(0).hasUndone()).isFalse();
  }

  @Test
  void setbackOfTheChainIsCountedOnceItsHeadsCountAgain() {
    first.read();
    chain.head -= 50;
    assertThatThrownBy(first::read).hasMessageContaining("behind");
    assertThat(first.setbacks()).isZero();

    chain.head += 60;
    first.read();
    first.read();

    assertThat(first.setbacks()).isOne();
  }

  @Test
  void upkeepLooksAtEachRemovalOnceAfterAStartAndOnceAfterEachSetback() {
    logs.get(0).note(removal("app", INSTANCE, 100), false);
    settle();
    List<Wallet> asked = new ArrayList<>();
    AppDirectory registry =
        wallet -> {
          asked.add(wallet);
          throw new KmsException(Kind.FORBIDDEN, "removed");
        };
    AtomicLong setbacks = new AtomicLong();
    RemovalUpkeep upkeep =
        new RemovalUpkeep(logs.get(0), registry, setbacks::get, cluster.loop, cluster.loop.time);

    for (int round = 0; round < 6; round++) {
      setbacks.set(round / 3);
      upkeep.tick(SECRET);
      settle();
    }

    assertThat(asked).containsExactly(INSTANCE, INSTANCE);
  }

  @Test
  void repeatedRemovalEndsTheFindingAndCanBeReinstated() {
    seeRemoved(Subject.VERSION, first, chain);
    settle();
    goBack(chain);
    assertRefused(first, Kind.FORBIDDEN, "lost");

    seeRemoved(Subject.VERSION, first, chain);
    settle();

    assertThat(logs.get(0).hasUndone()).isFalse();
    show(chain, Subject.VERSION, 0);
    assertAdmitted(first);
  }

  @Test
  void removalThatTwoMembersSawBindsTheThirdEvenAtARenewal() {
    MemoryRegistry asleep = activeChain();
    Web3Chain third = reader(logs.get(2), asleep);
    third.read();
    assertAdmitted(third);
    seeRemoved(Subject.INSTANCE, first, chain);
    settle();
    seeRemoved(Subject.INSTANCE, reader(logs.get(1), chain), chain);
    settle();

    goBack(asleep);
    third.read();

    assertThatThrownBy(third.renew(List.of(INSTANCE), 0).callers().get(0)::get)
        .hasMessageContaining("lost");
  }

  @Test
  void forkThatOneMembersProviderInventsRefusesNothingAtTheOthers() {
    MemoryRegistry invented = activeChain();
    invented.fork = "f";
    seeRemoved(Subject.INSTANCE, reader(logs.get(1), invented), invented);
    settle();
    chain.head += 10;

    assertAdmitted(first);
    assertThat(logs.get(0).all(SECRET)).singleElement().matches(logs.get(0)::isHearsay);
  }

  @Test
  void removalThatALoneMemberSawOutlastsItsWallet() {
    Removals alone = log(nodes.get(1), true);
    seeRemoved(Subject.INSTANCE, reader(alone, chain), chain);
    alone.tick(SECRET, true);
    settle();

    goBack(chain);

    assertRefused(first, Kind.FORBIDDEN, "lost");
  }

  @Test
  void oneOfThreeProvidersInventsNeitherARemovalNorAFork() {
    MemoryRegistry liar = activeChain();
    Web3Chain reader = reader(logs.get(0), liar, chain, chain);
    show(liar, Subject.INSTANCE, 1);
    assertAdmitted(reader);
    assertThat(logs.get(0).of(SHOP)).isEmpty();

    seeRemoved(Subject.INSTANCE, reader, chain);
    show(chain, Subject.INSTANCE, 0);
    goBack(liar);

    assertAdmitted(reader);
  }

  @Test
  void fastestProviderCannotHideTheBlockOfARemovalFromTheOtherTwo() {
    ScriptedProvider liar = ScriptedProvider.answering(chain);
    ScriptedProvider slow = ScriptedProvider.answering(chain);
    Web3Chain reader = reader(logs.get(0), List.of(liar, ScriptedProvider.answering(chain), slow));
    seeRemoved(Subject.INSTANCE, reader, chain);
    String height = "\"0x" + Long.toHexString(chain.head) + "\"";
    show(chain, Subject.INSTANCE, 0);
    liar.changeEach(
        (call, answer) -> call.toString().contains(height) ? answer.putNull("result") : answer);
    CompletableFuture<Void> decided = new CompletableFuture<>();
    slow.follow(
        request -> {
          if (request.toString().contains(height)) {
            // The reader must still be waiting when this time is over.
            decided.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
          }
          return slow.proper(request);
        });

    try {
      assertAdmitted(reader);
    } finally {
      decided.complete(null);
    }
  }

  @Test
  void providerThatLagsBehindARemovalIsUnavailableAndNoFinding() {
    seeRemoved(Subject.INSTANCE, first, chain);
    MemoryRegistry lagging = activeChain();
    Web3Chain restarted = reader(logs.get(0), lagging);

    assertRefused(restarted, Kind.UNAVAILABLE, "does not show that block");
    assertThat(logs.get(0).hasUndone()).isFalse();

    lagging.head = chain.head + 1;
    assertAdmitted(restarted);
  }

  @Test
  void laterRemovalReplacesAnEarlierOneButNotTheOtherWayRound() {
    for (long block : List.of(100L, 200L, 130L)) {
      logs.get(0).note(removal(INSTANCE.address(), INSTANCE, block), false);
      settle();
    }

    assertThat(logs.get(1).of(SHOP)).extracting(it -> it.block().number()).containsExactly(200L);
  }

  @Test
  void recordKeepsVersionsAndTheNewestInstances() {
    logs.get(0).note(removal("version-1", INSTANCE, 1), false);
    for (int i = 1; i <= 2 * Removals.MAX_PER_APP; i++) {
      Wallet wallet = Structs.wallet(1_000 + i);
      logs.get(0).note(removal(wallet.address(), wallet, i), false);
      if (i % Removals.MAX_PER_APP == 0) {
        settle();
      }
    }

    assertThat(logs.get(1).of(SHOP))
        .hasSize(Removals.MAX_PER_APP)
        .extracting(it -> it.block().number())
        .startsWith(1L, 2L * Removals.MAX_PER_APP);
  }

  @Test
  void nodeWithoutItsRecordsAdmitsNobody() {
    KeyNode node = nodes.get(0);
    Removals starting =
        new Removals(
            node.records, new Removals.Node(Optional::empty, () -> node.wallet, () -> false));

    assertRefused(reader(starting, chain), Kind.UNAVAILABLE, "has not read its records");
  }

  @Test
  void frozenRecordOpensAndAMalformedOneIsUnknown() throws IOException {
    byte[] frozen = Files.readAllBytes(Path.of("src/test/resources/released/removals.json"));
    List<SeenRemoval> entries =
        List.of(
            new SeenRemoval(removal("version-1", INSTANCE, 7), Optional.empty()),
            new SeenRemoval(
                removal(INSTANCE.address(), INSTANCE, 9), Optional.of(Structs.wallet(1))));

    assertThat(RemovalList.decode(frozen).entries()).isEqualTo(entries);
    assertThat(new RemovalList(entries).encode()).isEqualTo(frozen);
    assertThatThrownBy(() -> RemovalList.decode("{\"removals\":[{}]}".getBytes(UTF_8)))
        .isInstanceOf(UndecidedException.class);
  }

  private static Removal removal(String subject, Wallet wallet, long block) {
    ChainBlock at = new ChainBlock(block, "0x" + "ab".repeat(32), Instant.ofEpochSecond(block));
    return new Removal(SHOP, subject, BigInteger.TEN, wallet, at);
  }

  private static Removals log(KeyNode node, boolean isConclusive) {
    return new Removals(
        node.records,
        new Removals.Node(() -> Optional.of(SECRET), () -> node.wallet, () -> isConclusive));
  }

  private Web3Chain reader(Removals log, MemoryRegistry... registries) {
    return reader(log, Stream.of(registries).map(ScriptedProvider::answering).toList());
  }

  private Web3Chain reader(Removals log, List<ScriptedProvider> providers) {
    Web3Chain reader =
        ChainSettings.at(providers.stream().map(ScriptedProvider::url).toList())
            .open(new ManualTicker());
    reader.follow(log);
    open.add(reader);
    open.addAll(providers);
    return reader;
  }

  private static MemoryRegistry activeChain() {
    MemoryRegistry registry = new MemoryRegistry();
    Stream.of(Subject.values()).forEach(subject -> show(registry, subject, 0));
    return registry;
  }

  /** Makes a block in which {@code subject} has {@code status}. */
  private static void show(MemoryRegistry registry, Subject subject, int status) {
    registry.head++;
    switch (subject) {
      case INSTANCE -> registry.instance(instance(status));
      case VERSION ->
          registry.answer(
              registry.apps.getVersion(SHOP, BigInteger.ONE), Structs.version(1, status));
      case APP ->
          registry.answer(registry.apps.getApp(SHOP), Structs.newerApp(2, 1, status, INSTANCE));
    }
  }

  private static Structs.InstanceFields instance(int status) {
    return Structs.instance(20, INSTANCE)
        .with(it -> it.app = SHOP.value())
        .with(it -> it.status = BigInteger.valueOf(status));
  }

  private static void seeRemoved(Subject subject, Web3Chain reader, MemoryRegistry registry) {
    show(registry, subject, 2);
    assertRefused(reader, Kind.FORBIDDEN, "may not call");
  }

  /** Replaces all blocks by a longer branch without any removal. */
  private static void goBack(MemoryRegistry registry) {
    registry.fork = "1";
    Stream.of(Subject.values()).forEach(subject -> show(registry, subject, 0));
  }

  private static void assertAdmitted(Web3Chain reader) {
    assertThat(reader.find(INSTANCE).appId()).isEqualTo(SHOP);
  }

  private static void assertRefused(Web3Chain reader, Kind kind, String text) {
    assertThatThrownBy(() -> reader.find(INSTANCE))
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(KmsException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  private void settle() {
    logs.forEach(log -> log.tick(SECRET, true));
    cluster.loop.pass(Duration.ofMinutes(1));
    logs.forEach(log -> log.tick(SECRET, true));
  }
}

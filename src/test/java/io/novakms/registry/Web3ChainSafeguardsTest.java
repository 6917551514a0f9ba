package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.tx.Submission;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.Members;
import io.novakms.testing.SettableClock;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does not conclude from a provider that lags, or from a block that is not final. */
class Web3ChainSafeguardsTest {
  private static final AppId APP = MemoryRegistry.KMS;
  private static final AppId MISSING = AppId.of(7);
  private static final long BLOCK_100_MILLIS = 1_767_225_700_000L;
  private static final String HASH = "0x" + "ab".repeat(32);

  private final MemoryRegistry registry = new MemoryRegistry().withPeers(1);
  private final ScriptedProvider provider = ScriptedProvider.answering(registry);
  private final ManualTicker ticker = new ManualTicker();
  private final ChainSettings settings = ChainSettings.at(URI.create("http://provider.example"));
  private final SettableClock clock = new SettableClock(BLOCK_100_MILLIS);
  private Web3Chain chain = open();

  @Test
  void laggingProviderCannotShowThatAnAppIsMissing() {
    assertThat(chain.registered(Set.of(APP, MISSING))).isEqualTo(Map.of(APP, true, MISSING, false));
    assertThat(chain.ownerIfActive(MISSING)).isEmpty();

    registry.head--;

    assertThat(chain.registered(Set.of(APP, MISSING))).isEqualTo(Map.of(APP, true));
    assertThat(chain.ownerIfActive(APP)).isPresent();
    assertRefusedAs(Kind.UNAVAILABLE, () -> chain.ownerIfActive(MISSING));
  }

  @Test
  void lastAppComesFromThePlatformsFunctionOrIsUnknown() {
    chain.read();
    registry.revert(registry.apps.appCount());
    registry.revert(registry.apps.getAppCount());
    assertThatThrownBy(chain::lastApp).isInstanceOf(ChainException.class);

    registry.answer(registry.apps.getAppCount(), Structs.word(MISSING.value()));

    assertThat(chain.lastApp()).isEqualTo(MISSING);
  }

  @Test
  void laggingProviderCannotShowThatAnAppIsRevoked() {
    setStatus(90, AppStatus.REVOKED);
    assertThat(chain.statuses(Set.of(APP))).containsEntry(APP, AppStatus.REVOKED);

    registry.head--;

    assertRefusedAs(Kind.UNAVAILABLE, () -> chain.statuses(Set.of(APP)));
  }

  @Test
  void statusThatChangedAfterTheConfirmedBlockIsUnknown() {
    settings.confirmations = 3;
    chain = open();
    setStatus(90, AppStatus.REVOKED);
    assertThat(chain.statuses(Set.of(APP))).containsEntry(APP, AppStatus.REVOKED);

    setStatus(++registry.head, AppStatus.ACTIVE);

    assertThat(chain.statuses(Set.of(APP))).isEmpty();
  }

  @Test
  void renewalDoesNotReuseTheOldBlockOfATickWhoseProviderLagged() {
    List<Wallet> callers = List.of(wallet(1));
    assertThat(chain.renew(callers, ticker.nanos()).callers().get(0).get().appId()).isEqualTo(APP);
    chain.read();
    registry.head = 99;
    chain.read();
    registry.head = 101;
    setStatus(101, AppStatus.REVOKED);

    AppDirectory.Renewed renewed = chain.renew(callers, ticker.nanos());

    assertRefusedAs(Kind.FORBIDDEN, () -> renewed.callers().get(0).get());
  }

  @Test
  void hashThatIsSetAgainAfterAResetMustBeConfirmedAgain() {
    setHash(90, HASH);
    assertThat(chain.read().hashAwaits()).isEmpty();
    setHash(++registry.head, Structs.word(BigInteger.ZERO));
    chain.read();
    registry.head = 110;

    setHash(110, HASH);

    assertThat(chain.read().hashAwaits()).isPresent();
  }

  @Test
  void newHashWaitsIfItIsUnknownWhetherTheChainMinesOnDemand() {
    registry.minesOnDemand = true;
    setHash(100, HASH);
    provider.follow(
        batch ->
            batch.toString().contains("getAutomine") ? Reply.of(500, "") : provider.proper(batch));
    assertThat(chain.read().hashAwaits()).isPresent();

    provider.behave();

    assertThat(chain.read().hashAwaits()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void stoppedOrSlowedChainIsRefusedAlthoughTheWallClockFollowsIt(int blocksPerMinute) {
    settings.maxAge = Duration.ofSeconds(90);
    chain = open();

    for (int minute = 1; minute <= 2; minute++) {
      assertThat(chain.read().members()).hasSize(1);
      ticker.advance(Duration.ofMinutes(1));
      registry.head += blocksPerMinute;
      clock.set(clock.millis() + blocksPerMinute * registry.blockMillis);
    }

    assertRefusedAs(Kind.UNAVAILABLE, chain::read).hasMessageContaining("monotonic clock");
  }

  @Test
  void providerThatSwitchesToAnotherChainIsRefused() {
    assertThat(chain.knowsChainId()).isFalse();
    chain.chainId();
    assertThat(chain.knowsChainId()).isTrue();
    assertThat(chain.read().members()).hasSize(1);

    registry.chainId++;

    assertRefusedAs(Kind.UNAVAILABLE, chain::read).hasMessageContaining("now serves chain");
  }

  @Test
  void timeAndDigestOfTheRegistryAreUnknownBeforeTheFirstReading() {
    assertRefusedAs(Kind.UNAVAILABLE, chain::newestBlockTime);
    assertThat(chain.registryDigest()).isEmpty();

    ChainSnapshot snapshot = chain.read();

    assertThat(chain.newestBlockTime()).isEqualTo(snapshot.block().timestamp());
    assertThat(chain.registryDigest()).isEqualTo(snapshot.digest());
  }

  @Test
  void endOfTheBackOffLetsTheNextReadingReachARecoveredProvider() {
    provider.reply(500, "");
    for (int i = 0; i < 3; i++) {
      ticker.advance(Duration.ofMinutes(1));
      assertRefusedAs(Kind.UNAVAILABLE, chain::read);
    }
    provider.behave();
    assertRefusedAs(Kind.UNAVAILABLE, chain::read);

    chain.endBackOff();

    assertThat(chain.read().members()).hasSize(1);
  }

  @Test
  void onlyOneSubmissionRunsAtATime() {
    settings.timeout = Duration.ofMillis(1);
    chain = open();
    SecretHash hash = new SecretHash(HASH.substring(2));
    registry.methods.put("eth_getBalance", ScriptedProvider.result("0x0"));
    List<Throwable> overlapping = new ArrayList<>();
    provider.follow(
        batch -> {
          provider.behave();
          overlapping.add(catchThrowable(() -> chain.submit(hash)));
          return provider.proper(batch);
        });

    Submission first = chain.submit(hash);

    assertThat(overlapping.get(0)).hasMessageContaining("an earlier tick");
    assertThat(chain.submit(hash)).isEqualTo(first);
  }

  private void setStatus(long block, AppStatus status) {
    registry.since(
        block, registry.apps.getApp(APP), Structs.newerApp(1, 1, status.ordinal(), wallet(900)));
  }

  private void setHash(long block, String hash) {
    registry.since(block, registry.kms.masterSecretHash(), hash);
  }

  private Web3Chain open() {
    return new Web3Chain(
        settings.build(),
        new FakeTee(wallet(1), Members.KEY),
        clock,
        ticker,
        (url, timeout, maxBytes) -> provider.transport(),
        new SkippedPauses(TestParts.scheduler(Runnable::run), ticker::advance),
        ChainListener.NONE);
  }
}

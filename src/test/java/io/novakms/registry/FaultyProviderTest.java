package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.tx.Submission.State;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Readings, callers and transactions through a provider that misbehaves. */
class FaultyProviderTest {
  private static final SecretHash HASH = new SecretHash("ab".repeat(32));
  private static final Duration TTL = Duration.ofSeconds(60);

  private final MemoryRegistry registry = new MemoryRegistry();
  @AutoClose private final ScriptedProvider provider = ScriptedProvider.answering(registry);
  private final ManualTicker ticker = new ManualTicker();
  private final Tee tee =
      new KeystoreTee(TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available());

  @AutoClose
  private final Web3Chain chain =
      ChainSettings.at(provider.url()).open(tee, Clock.systemUTC(), ticker, pause -> {});

  private final AppAuthorizer apps =
      new AppAuthorizer(
          chain,
          TTL,
          Duration.ZERO,
          Duration.ofSeconds(30),
          () -> 1,
          ticker,
          TestParts.scheduler(Runnable::run));

  /** The chain is at block 100. Before block 96 it had neither members nor a hash. */
  FaultyProviderTest() {
    registry.chainId = 1;
    registry.since(
        ProviderFault.FIRST_BLOCK,
        registry.apps.getActiveInstances(MemoryRegistry.KMS),
        Structs.wallets(Structs.firstWallets(3)));
    registry.since(ProviderFault.FIRST_BLOCK, registry.kms.masterSecretHash(), "0x" + HASH.hex());
    for (int i = 1; i <= 3; i++) {
      Structs.InstanceFields fields = Structs.instance(i, Structs.wallet(i));
      fields.url = ("https://node-" + i + ".example").getBytes(StandardCharsets.UTF_8);
      registry.instance(fields);
    }
    registry.instance(Structs.instance(50, ProviderFault.APP));
    // So that a fault can affect a single read.
    registry.bundles = false;
  }

  private int transactions() {
    return provider.calls("eth_sendRawTransaction").size();
  }

  /** A lagging list costs one of the three rounds, which leaves none for the members' version. */
  @Test
  void readThatFoundNoRoundIsMadeNextTimeAlthoughNothingHasChanged() {
    AtomicBoolean lags = new AtomicBoolean(true);
    String list = registry.apps.getActiveInstances(MemoryRegistry.KMS).data();
    provider.changeEach(
        (call, answer) ->
            call.at("/params/0/data").asString().equals(list) && lags.getAndSet(false)
                ? answer.put("result", Structs.wallets(Structs.firstWallets(0)))
                : answer);
    assertThat(chain.read().unknown()).hasSize(3);

    assertThat(chain.read().members()).hasSize(3);
  }

  @Test
  void providerThatTurnsToAnotherChainIsNotBelievedUntilItReturns() {
    chain.read();
    assertThat(chain.chainId()).isOne();

    registry.chainId = 84_532;

    assertThatThrownBy(chain::read)
        .isInstanceOf(ChainException.class)
        .hasMessageContaining("now serves chain 84532, but this node started on chain 1");
    assertThatThrownBy(() -> apps.authorize(ProviderFault.APP)).hasMessageContaining("not known");
    registry.chainId = 1;
    assertThat(chain.read().members()).hasSize(3);
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#passing")
  void everythingIsReadThoughNotAtOnce(ProviderFault fault) {
    fault.afflict(provider, registry);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.masterSecretHash()).contains(HASH);
    assertThat(snapshot.members()).hasSize(3);
    assertThat(snapshot.unknown()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#passing")
  void callerIsPermittedThoughNotAtOnce(ProviderFault fault) {
    chain.read();
    fault.afflict(provider, registry);

    assertThat(apps.authorize(ProviderFault.APP).wallet()).isEqualTo(ProviderFault.APP);
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#lasting")
  void callerIsNeverRefusedOnAnUnknown(ProviderFault fault) {
    chain.read();
    fault.afflict(provider, registry);

    assertPermittedOrUnknown();
    provider.behave();

    assertThat(apps.authorize(ProviderFault.APP).wallet()).isEqualTo(ProviderFault.APP);
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#lasting")
  void permissionOutlastsWhatIsUnknown(ProviderFault fault) {
    chain.read();
    apps.authorize(ProviderFault.APP);
    fault.afflict(provider, registry);
    // From here on each call refreshes.
    ticker.advance(TTL.dividedBy(4).multipliedBy(3));

    for (int call = 0; call < 3; call++) {
      assertThat(apps.authorize(ProviderFault.APP).wallet()).isEqualTo(ProviderFault.APP);
      ticker.advance(Duration.ofSeconds(4));
    }
  }

  private void assertPermittedOrUnknown() {
    try {
      apps.authorize(ProviderFault.APP);
    } catch (KmsException e) {
      assertThat(e.kind()).as(e.getMessage()).isEqualTo(Kind.UNAVAILABLE);
    }
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#lasting")
  void submissionIsNeverGivenUpOnAnUnknown(ProviderFault fault) {
    fault.afflict(provider, registry);

    for (int tick = 0; tick < 2; tick++) {
      try {
        assertThat(chain.submit(HASH).state()).isEqualTo(State.PENDING);
      } catch (ChainException e) {
        assertThat(e).hasMessageNotContaining("upgrade your plan");
      }
    }
    provider.behave();

    assertThat(chain.submit(HASH).state()).isEqualTo(State.PENDING);
    assertThat(transactions()).isPositive();
  }

  @ParameterizedTest
  @MethodSource("io.novakms.registry.ProviderFault#passing")
  void transactionIsSentThoughNotAtOnce(ProviderFault fault) {
    fault.afflict(provider, registry);

    for (int tick = 0; tick < 3 && transactions() == 0; tick++) {
      try {
        chain.submit(HASH);
      } catch (ChainException e) {
        // The next tick tries again.
      }
    }

    assertThat(transactions()).isPositive();
  }
}

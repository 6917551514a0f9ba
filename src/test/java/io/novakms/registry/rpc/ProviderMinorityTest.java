package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.registry.Structs;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ProviderDissent.Cause;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One of three providers is slow, dead or wrong, and the node's clock was set back. */
class ProviderMinorityTest {
  private static final List<URI> URLS =
      Stream.of("a", "b", "c")
          .map(name -> URI.create("https://s3cret.rpc." + name + ".example/s3cret"))
          .toList();
  private static final Duration TICK = Duration.ofSeconds(10);

  private final List<MemoryRegistry> registries =
      URLS.stream().map(url -> new MemoryRegistry().withPeers(2)).toList();
  private final List<ScriptedProvider> providers =
      registries.stream().map(registry -> ScriptedProvider.answering(registry)).toList();
  private final ManualTicker ticker = new ManualTicker();
  private Web3Chain chain = open(Duration.ofSeconds(30));

  @Test
  void providerConfirmsAHeadOnlyWithinTheMaximumAgeOfItsOwn() {
    providers.get(2).reply(403, "");
    registries.get(1).head = 130;
    assertThat(chain.read().block().number()).isEqualTo(100);

    registries.get(1).head = 131;

    assertThatThrownBy(chain::read)
        .isInstanceOf(ChainException.class)
        .hasMessageContaining("is at block 131, which is more than CHAIN_MAX_AGE_SECONDS newer");
    assertThat(open(Duration.ZERO).read().block().number()).isEqualTo(100);
  }

  @Test
  void providerWhoseNewestBlockIsWithheldConfirmsNoOldHead() {
    registries.get(1).head = 500;
    registries.get(2).head = 500;
    providers
        .get(2)
        .changeEach(
            (call, answer) ->
                call.toString().contains("latest")
                    ? ScriptedProvider.error(-32000, "no", "")
                    : answer);

    assertThatThrownBy(chain::read).hasMessageContaining("has not returned its newest block");
  }

  @Test
  void confirmationsMayReachFurtherBackThanTheMaximumAge() {
    ChainSettings settings = ChainSettings.at(URLS);
    settings.maxAge = Duration.ofSeconds(30);
    settings.confirmations = 60;

    assertThat(open(settings).read().block().number()).isEqualTo(40);
  }

  @ParameterizedTest
  @CsvSource({
    "refuses, NO_ANSWER",
    "fails calls, NO_ANSWER",
    "stalls, OLD_BLOCKS",
    "forks, OTHER_ANSWERS",
    "lies, OTHER_ANSWERS"
  })
  void faultyProviderIsReportedAfterTwoMinutes(String fault, Cause cause) {
    MemoryRegistry third = registries.get(2);
    pass(1, 3);
    switch (fault) {
      case "refuses" -> providers.get(2).reply(403, "s3cret");
      case "fails calls" ->
          third.answer(third.kms.masterSecretHash(), ScriptedProvider.error(-32000, "s3cret", ""));
      case "stalls" -> third.head = 10;
      case "forks" -> third.fork = "1";
      default -> third.answer(third.kms.masterSecretHash(), "0x" + "ab".repeat(32));
    }
    int advancing = fault.equals("stalls") ? 2 : 3;

    pass(3, advancing);
    assertThat(chain.dissent()).isEmpty();
    pass(10, advancing);

    assertThat(chain.dissent())
        .singleElement()
        .satisfies(
            found -> {
              assertThat(found.position()).isEqualTo(3);
              assertThat(found.cause()).isEqualTo(cause);
              assertThat(found.sinceAgreement().orElseThrow()).isGreaterThan(TICK.multipliedBy(12));
              assertThat(found.toString()).contains("c.example").doesNotContain("s3cret");
            });
  }

  @Test
  void providerThatNeverAnsweredIsReportedUntilItAgrees() {
    providers.get(0).reply(403, "");
    pass(13, 3);
    assertThat(chain.dissent())
        .containsExactly(new ProviderDissent(1, "a.example", Cause.NO_ANSWER, Optional.empty()));

    providers.get(0).behave();
    pass(4, 3);

    assertThat(chain.dissent()).isEmpty();
  }

  @Test
  void providerThatIsAFewBlocksBehindIsNotReported() {
    registries.get(2).head -= 5;

    pass(20, 3);

    assertThat(chain.dissent()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"30, 30, 0", "30, 31, 1", "0, 60, 0", "0, 61, 1"})
  void providerMayLagByTheMaximumAgeOrElseByAMinute(int maxAge, int lag, int reported) {
    chain = open(Duration.ofSeconds(maxAge));
    registries.get(2).head -= lag;

    pass(13, 3);

    assertThat(chain.dissent()).hasSize(reported);
  }

  @Test
  void answersForWalletsAndAppsDoNotEndTheReport() {
    MemoryRegistry third = registries.get(2);
    third.answer(third.kms.masterSecretHash(), "0x" + "ab".repeat(32));
    pass(13, 3);

    chain.find(Structs.wallet(1));
    chain.findAll(List.of(Structs.wallet(1), Structs.wallet(2)));
    chain.registered(Set.of(AppId.of(1), AppId.of(2)));

    assertThat(chain.dissent()).hasSize(1);
  }

  @Test
  void recordWithoutAMajorityCountsAgainstNoProvider() {
    for (MemoryRegistry failing : registries.subList(1, 3)) {
      failing.answer(
          failing.apps.getInstanceByWallet(Structs.wallet(2)),
          ScriptedProvider.error(-32000, "failed", ""));
    }

    pass(13, 3);

    assertThat(chain.dissent()).isEmpty();
  }

  @Test
  void timeWithoutAnyMajorityDoesNotCountAgainstAProvider() {
    pass(1, 3);
    ticker.advance(Duration.ofHours(1));
    registries.forEach(registry -> registry.head += 3_600);
    providers.get(2).reply(403, "");

    pass(1, 3);

    assertThat(chain.dissent()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "key.eth.rpc.example:8545, rpc.example:8545",
    "key.rpc.example., rpc.example.",
    "chain_node, chain_node",
    "10.0.0.5:8545, 10.0.0.5:8545",
    "[::ffff:10.0.0.5]:80, [::ffff:10.0.0.5]:80"
  })
  void domainLeavesOutTheLabelsThatMayBeAKey(String host, String domain) {
    assertThat(ProviderNames.domain(host)).isEqualTo(domain);
  }

  /** Reads once a tick, while the first {@code advancing} providers follow the chain. */
  private void pass(int ticks, int advancing) {
    for (int tick = 0; tick < ticks; tick++) {
      ticker.advance(TICK);
      registries.stream().limit(advancing).forEach(one -> one.head += TICK.toSeconds());
      chain.read();
    }
  }

  private Web3Chain open(Duration maxAge) {
    ChainSettings settings = ChainSettings.at(URLS);
    settings.maxAge = maxAge;
    return open(settings);
  }

  private Web3Chain open(ChainSettings settings) {
    return new Web3Chain(
        settings.build(),
        null,
        Clock.fixed(Instant.EPOCH, ZoneOffset.UTC),
        ticker,
        (url, timeout, maxBytes) -> providers.get(URLS.indexOf(url)).transport(),
        new SkippedPauses(TestParts.scheduler(Runnable::run), ticker::advance),
        ChainListener.NONE);
  }
}

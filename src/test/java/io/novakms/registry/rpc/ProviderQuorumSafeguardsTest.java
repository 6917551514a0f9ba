package io.novakms.registry.rpc;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.registry.Web3Chain;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Majorities of three providers that always respond in the same order. */
class ProviderQuorumSafeguardsTest {
  private static final List<URI> URLS =
      Stream.of("a", "b", "c").map(name -> URI.create("http://" + name + ".example")).toList();

  private final List<MemoryRegistry> registries =
      URLS.stream().map(url -> new MemoryRegistry().withPeers(2)).toList();
  private final MemoryRegistry first = registries.get(0);
  private final MemoryRegistry second = registries.get(1);
  private final MemoryRegistry third = registries.get(2);
  private final ChainSettings settings = ChainSettings.at(URLS);

  @Test
  void errorOfOneProviderDoesNotConfirmTheRevertOfAnother() {
    ContractRead instance = first.apps.getInstanceByWallet(wallet(1));
    first.revert(instance);
    second.revert(instance);
    assertRefusedAs(Kind.UNAUTHORIZED, () -> open().find(wallet(1)));

    second.answer(instance, ScriptedProvider.error(-32000, "internal error", ""));

    assertRefusedAs(Kind.UNAVAILABLE, () -> open().find(wallet(1)));
  }

  @Test
  void answersThatDifferBetweenHeadsAreReadAgainAtTheCommonBlock() {
    Web3Chain chain = open();
    ChainSnapshot before = chain.read();
    second.head = 101;
    third.head = 102;
    third.since(102, third.kms.masterSecretHash(), "0x" + "ab".repeat(32));

    ChainSnapshot after = chain.read();

    assertThat(after.block().number()).isEqualTo(101);
    assertThat(after.masterSecretHash()).isEmpty();
    assertThat(after.members()).isSameAs(before.members());
  }

  @Test
  void newHashIsConfirmedOnlyIfAMajorityShowsItInAnEarlierBlock() {
    ContractRead read = first.kms.masterSecretHash();
    String hash = "0x" + "ab".repeat(32);
    registries.forEach(registry -> registry.since(100, read, hash));
    first.since(90, read, hash);
    assertThat(open().read().hashAwaits()).isPresent();

    second.since(90, read, hash);

    assertThat(open().read().hashAwaits()).isEmpty();
  }

  @Test
  void chainIdWithoutAMajorityIsUnknown() {
    first.chainId = 1;
    assertThat(open().chainId()).isEqualTo(third.chainId);

    second.chainId = 2;

    assertRefusedAs(Kind.UNAVAILABLE, open()::chainId).hasMessageEndingWith("the chain's id");
  }

  private Web3Chain open() {
    ManualTicker ticker = new ManualTicker();
    return new Web3Chain(
        settings.build(),
        null,
        Clock.systemUTC(),
        ticker,
        (url, timeout, maxBytes) ->
            ScriptedProvider.answering(registries.get(URLS.indexOf(url))).transport(),
        new SkippedPauses(TestParts.scheduler(Runnable::run), ticker::advance),
        ChainListener.NONE);
  }
}

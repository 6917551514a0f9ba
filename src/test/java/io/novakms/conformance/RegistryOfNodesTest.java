package io.novakms.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.Structs;
import io.novakms.registry.Web3Chain;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The kit's chain must give an honest node no reason to refuse a correct client. */
class RegistryOfNodesTest {
  private static final AppId APP = AppId.of(2);
  private static final Wallet INSTANCE = Structs.wallet(7);

  private final ManualTime time = new ManualTime();
  private final RegistryOfNodes registry =
      new RegistryOfNodes(MasterSecret.of(Hex.decode("ab".repeat(32))).hash(), time);
  private final ScriptedProvider provider = ScriptedProvider.answering(registry::answer);
  private final Web3Chain chain =
      ChainSettings.at(provider.url()).open(null, time, time, time::advance);

  @AfterEach
  void close() {
    chain.close();
    provider.close();
  }

  @Test
  void lookupSucceedsWhenTimePassesBetweenItsRequests() {
    registry.app(APP, INSTANCE, Members.KEY);
    provider.follow(
        request -> {
          time.advance(Duration.ofSeconds(1));
          return provider.proper(request);
        });

    assertThat(chain.find(INSTANCE).appId()).isEqualTo(APP);
  }

  @Test
  void newestBlockStaysCurrentWithoutTransactions() {
    long first = chain.read().block().number();

    time.advance(Duration.ofHours(1));

    assertThat(chain.read().block().number()).isGreaterThan(first);
    assertThat(chain.newestBlockTime()).isEqualTo(time.instant());
  }
}

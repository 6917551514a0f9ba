package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import io.novakms.registry.OnMemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which readings pause a provider that returns blocks, but fails every call of a contract. */
class ProviderSafeguardsTest extends OnMemoryRegistry {
  @BeforeEach
  void failCalls() {
    registry.withPeers(3).methods.put("eth_call", ScriptedProvider.error(1, "failed", ""));
  }

  @Test
  void failingTicksPauseTheProvider() {
    failRepeatedly(chain::read);
    node.forget();

    assertReadFails("answers no call of a contract");
    assertThat(node.requests()).isZero();
  }

  @Test
  void failingLookUpsOfAnOwnerDoNotPauseTheTicks() {
    failRepeatedly(() -> chain.ownerIfActive(AppId.of(7)));

    registry.methods.remove("eth_call");

    assertThat(chain.read().members()).hasSize(3);
  }

  private void failRepeatedly(Runnable reading) {
    for (int i = 0; i < 4; i++) {
      ticker.advance(Duration.ofSeconds(5));
      assertThatThrownBy(reading::run).isInstanceOf(ChainException.class);
    }
  }
}

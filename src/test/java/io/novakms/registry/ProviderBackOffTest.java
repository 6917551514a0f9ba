package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.LocalServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** How often a node asks a provider that fails. */
class ProviderBackOffTest extends OnMemoryRegistry {
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final int TICKS = 120;

  @BeforeEach
  void read() {
    registry.withPeers(3);
    chain.read();
    node.forget();
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 500, 503})
  void providerThatRefusesGetsFewerThanHalfOfItsUsualRequests(int status) {
    node.reply(status, "");

    failTicks(TICKS);

    assertThat(node.requests()).isLessThan(TICKS / 2);
  }

  @Test
  void providerThatFailsEveryCallGetsFewerThanItsUsualCalls() {
    node.changeEach((call, answer) -> ScriptedProvider.error(-32603, "internal error", ""));

    failTicks(TICKS);

    assertThat(node.batches().stream().mapToInt(JsonNode::size).sum()).isLessThan(TICKS);
  }

  @Test
  void failingLookUpsOfOneWalletDoNotPauseTheTicks() {
    Wallet stranger = Structs.wallet(77);
    registry.answer(
        registry.apps.getInstanceByWallet(stranger), ScriptedProvider.error(1, "failed", ""));

    for (int i = 0; i < 10; i++) {
      ticker.advance(TICK);
      assertThatThrownBy(() -> chain.find(stranger)).isInstanceOf(ChainException.class);
    }

    assertThat(chain.read().members()).hasSize(3);
  }

  @Test
  void failingLookUpsOfSeveralWalletsDoNotPauseTheTicks() {
    List<Wallet> strangers = List.of(Structs.wallet(77), Structs.wallet(78));
    for (Wallet stranger : strangers) {
      registry.answer(
          registry.apps.getInstanceByWallet(stranger), ScriptedProvider.error(1, "failed", ""));
    }

    for (int i = 0; i < 10; i++) {
      ticker.advance(TICK);
      assertThat(chain.findAll(strangers)).allMatch(found -> found.result().isEmpty());
    }

    assertThat(chain.read().members()).hasSize(3);
  }

  @Test
  void chainThatStandsStillIsAskedOnceInATick() {
    reconnect(settings -> settings.maxAge = Duration.ofSeconds(1));
    failTicks(1);
    node.forget();

    failTicks(10);

    assertThat(node.requests()).isEqualTo(10);
  }

  @Test
  void providerIsReadAgainWithinHalfAMinuteOfItsReturn() {
    node.reply(503, "");
    failTicks(TICKS);
    node.behave();
    ticker.advance(Duration.ofSeconds(30));

    assertThat(chain.read().members()).hasSize(3);
    node.forget();
    chain.read();
    assertThat(node.requests()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "429 | 90 | '' | 90",
        "503 | Thu, 01 Jan 2099 00:00:00 GMT | '' | 600",
        "503 | 999999999999 | '' | 600",
        "429 | 90 | [{\"id\":0,\"error\":{\"code\":-32005,\"message\":\"limit\"}}] | 90"
      })
  void noRequestIsSentBeforeRetryAfter(int status, String header, String body, int seconds) {
    refuseOnce(status, Map.of("Retry-After", header), body);
    long asked = ticker.nanos();

    while (ticker.nanos() - asked < Duration.ofSeconds(seconds - 20).toNanos()) {
      failTicks(1);
    }

    assertThat(node.requests()).isEqualTo(1);
    ticker.advance(Duration.ofSeconds(50));
    assertThat(chain.read().members()).hasSize(3);
  }

  private void refuseOnce(int status, Map<String, String> headers, String body) {
    node.misbehave(
        (exchange, batch) -> {
          headers.forEach(exchange.getResponseHeaders()::add);
          node.behave();
          LocalServer.send(exchange, status, body);
        });
  }

  private void failTicks(int ticks) {
    for (int i = 0; i < ticks; i++) {
      assertReadFails("NODE_URL");
      ticker.advance(TICK);
    }
  }
}

package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.AppDirectory.Renewed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renewals of permissions that reuse the block of the tick before them. */
class CallerRenewalTest extends OnMemoryRegistry {
  private final List<Wallet> callers = List.of(wallet(1), wallet(2));

  @BeforeEach
  void renewOnce() {
    registry.withPeers(3);
    chain.read();
    renew(callers);
    registry.head++;
  }

  @Test
  void unchangedPermissionsTakeOneRequestAndCountFromTheStartOfTheTick() {
    long tickBegan = ticker.nanos();
    chain.read();
    ticker.advance(Duration.ofSeconds(3));
    node.forget();

    Renewed renewed = renew(List.of(wallet(2), wallet(1)));

    assertThat(renewed.callers())
        .extracting(caller -> caller.get().wallet())
        .containsExactly(wallet(2), wallet(1));
    assertThat(renewed.readAt()).isEqualTo(tickBegan);
    assertThat(node.requests()).isOne();
    assertThat(node.calls("eth_call").get(0).at("/params/1").has("blockHash")).isTrue();
  }

  @Test
  void withdrawnPermissionIsRefused() {
    registry.since(
        registry.head,
        registry.apps.getInstanceByWallet(wallet(2)),
        Structs.unverified(Structs.instance(2, wallet(2))).encoded());
    chain.read();

    Renewed renewed = renew(callers);

    assertThat(renewed.callers().get(0).get().wallet()).isEqualTo(wallet(1));
    assertRefusedAs(Kind.FORBIDDEN, () -> renewed.callers().get(1).get());
  }

  @Test
  void instanceThatWasRegisteredAfterTheTickIsNotRefused() {
    chain.read();
    registry.head++;
    registry.since(
        registry.head,
        registry.apps.getInstanceByWallet(wallet(4)),
        Structs.instance(4, wallet(4)).encoded());

    Renewed renewed = renew(List.of(wallet(1), wallet(2), wallet(4)));

    assertThat(renewed.callers().get(2).get().wallet()).isEqualTo(wallet(4));
  }

  @Test
  void instanceThatWasLookedUpSinceIsRenewedInTheSameRequest() {
    chain.find(wallet(3));
    chain.read();
    node.forget();

    Renewed renewed = renew(List.of(wallet(1), wallet(2), wallet(3)));

    assertThat(renewed.callers()).allMatch(found -> found.result().isPresent());
    assertThat(node.requests()).isOne();
  }

  @Test
  void unreadableRecordFailsOnlyItsOwnWallet() {
    chain.read();
    registry.answer(
        registry.apps.getInstanceByWallet(wallet(1)), ScriptedProvider.error(1, "failed", ""));

    for (var found : List.of(renew(callers).callers(), chain.findAll(callers))) {
      assertRefusedAs(Kind.UNAVAILABLE, () -> found.get(0).get());
      assertThat(found.get(1).get().wallet()).isEqualTo(wallet(2));
    }
  }

  private Renewed renew(List<Wallet> wallets) {
    return chain.renew(wallets, ticker.nanos());
  }
}

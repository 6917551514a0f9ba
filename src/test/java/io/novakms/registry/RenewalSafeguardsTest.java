package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;

import io.novakms.model.KmsException.Kind;
import io.novakms.registry.AppDirectory.Renewed;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A renewal reads at the tick's block, which may be older than the last look-up. */
class RenewalSafeguardsTest extends OnMemoryRegistry {
  @Test
  void walletThatWasRefusedSinceTheTickIsNotRenewed() {
    registry.withPeers(2);
    chain.read();
    chain.find(wallet(2));
    registry.head++;
    registry.since(
        registry.head,
        registry.apps.getInstanceByWallet(wallet(2)),
        Structs.unverified(Structs.instance(2, wallet(2))).encoded());
    assertRefusedAs(Kind.FORBIDDEN, () -> chain.find(wallet(2)));

    Renewed renewed = chain.renew(List.of(wallet(2)), ticker.nanos());

    assertRefusedAs(Kind.FORBIDDEN, () -> renewed.callers().get(0).get());
  }
}

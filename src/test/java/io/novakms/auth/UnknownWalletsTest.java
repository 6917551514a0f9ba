package io.novakms.auth;

import static io.novakms.auth.Clients.client;
import static io.novakms.auth.Clients.passed;
import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ManualTicker;
import org.junit.jupiter.api.Test;

/** How many wallets an address may present before the registry has admitted them. */
class UnknownWalletsTest {
  private static final ClientAddress ADDRESS = client("192.0.2.1");

  private final UnknownWallets wallets = new UnknownWallets(2, new ManualTicker());

  @Test
  void eachWalletCountsOnceAgainstItsAddress() {
    assertThat(passed(5, () -> wallets.check(ADDRESS, wallet(1)))).isEqualTo(5);
    assertThat(passed(1, () -> wallets.check(ADDRESS, wallet(2)))).isOne();

    assertThat(passed(1, () -> wallets.check(ADDRESS, wallet(3)))).isZero();
    assertThat(passed(1, () -> wallets.check(client("192.0.2.2"), wallet(3)))).isOne();
  }

  @Test
  void admittedWalletIsRefundedOnce() {
    wallets.check(ADDRESS, wallet(1));
    wallets.check(ADDRESS, wallet(2));

    wallets.admitted(wallet(1));
    wallets.admitted(wallet(1));

    assertThat(passed(1, () -> wallets.check(ADDRESS, wallet(3)))).isOne();
    assertThat(passed(1, () -> wallets.check(ADDRESS, wallet(4)))).isZero();
  }
}

package io.novakms.auth;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.novakms.grant.AdminList;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits and lists that depend on who a caller is. */
class CallerSafeguardsTest {
  private static final Wallet FIRST = Members.wallet(1);
  private static final Wallet SECOND = Members.wallet(2);

  @Test
  void newInstanceDoesNotRenewTheLimitOfItsApp() {
    GuardedNode guarded = new GuardedNode(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "1"));

    assertOk(guarded.asApp(guarded.newInstance()));
    assertStatus(guarded.asApp(guarded.newInstance()), 429, "instances of this app");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KMS_OPERATORS", "KMS_BACKUP_OPERATORS"})
  void firstRequestOfAnOperatorIsExemptFromTheLimitOfUnknownWallets(String setting) {
    GuardedNode guarded =
        new GuardedNode(
            Map.of(
                setting,
                FIRST.address(),
                "RATE_LIMIT_PER_MINUTE",
                "1",
                "KMS_TRUSTED_PROXIES",
                GuardedNode.ADDRESS));
    RateLimits limits = guarded.node.limits;
    assertOk(guarded.asApp(guarded.newInstance()));

    assertRefusedAs(Kind.RATE_LIMITED, () -> limits.checkProven(guarded.client(), SECOND));
    assertThatCode(() -> limits.checkProven(guarded.client(), FIRST)).doesNotThrowAnyException();
  }

  @Test
  void storedListNamesEveryAdmin() {
    byte[] stored = AdminList.encode(List.of(SECOND, FIRST));

    assertThat(AdminList.parse(stored).orElseThrow()).containsExactly(SECOND, FIRST);
  }
}

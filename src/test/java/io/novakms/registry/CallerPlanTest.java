package io.novakms.registry;

import static io.novakms.registry.MemoryRegistry.KMS;
import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.Structs.InstanceFields;
import java.math.BigInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Records of a caller that no registry should give. */
class CallerPlanTest extends OnMemoryRegistry {
  private void answerWith(Consumer<InstanceFields> change) {
    InstanceFields fields = Structs.instance(1, wallet(1)).with(change);
    registry.answer(registry.apps.getInstanceByWallet(wallet(1)), fields.encoded());
  }

  private void assertForbidden(String why) {
    assertRefused(Kind.FORBIDDEN, why);
  }

  private void assertRefused(Kind kind, String why) {
    assertRefusedAs(kind, () -> chain.find(wallet(1))).hasMessageContaining(why);
  }

  @Test
  void recordInGoodOrderIsAccepted() {
    answerWith(fields -> {});

    assertThat(chain.find(wallet(1)).appId()).isEqualTo(KMS);
  }

  @Test
  void recordOfAnotherWalletIsRefused() {
    answerWith(fields -> fields.wallet = wallet(2));

    assertForbidden("another wallet");
  }

  @Test
  void recordOfAppZeroIsRefused() {
    answerWith(fields -> fields.app = BigInteger.ZERO);
    registry.answer(registry.apps.getApp(AppId.CLUSTER), Structs.olderApp(0, 1, 0));
    registry.answer(registry.apps.getVersion(AppId.CLUSTER, BigInteger.ONE), Structs.version(1, 0));

    assertForbidden("app id 0");
  }

  @Test
  void recordOfAnAppOrVersionThatDoesNotExistIsRefused() {
    answerWith(fields -> {});
    registry.answer(registry.apps.getApp(KMS), Structs.olderApp(0, 0, 0));
    assertForbidden("no such app");
    registry.answer(registry.apps.getApp(KMS), Structs.olderApp(1, 1, 0));
    registry.answer(registry.apps.getVersion(KMS, BigInteger.ONE), Structs.version(0, 0));
    assertForbidden("no such version");
    registry.revert(registry.apps.getVersion(KMS, BigInteger.ONE));
    assertForbidden("refuses to answer");
  }

  @Test
  void recordThatCannotBeDecodedIsRefused() {
    answerWith(fields -> fields.status = BigInteger.TEN);
    assertForbidden("status");
  }

  @Test
  void walletThatTheRegistryDoesNotKnowIsRefused() {
    assertRefused(Kind.UNAUTHORIZED, "not registered");
    answerWith(fields -> fields.id = BigInteger.ZERO);
    assertRefused(Kind.UNAUTHORIZED, "not registered");
  }

  @Test
  void olderAppIsAcceptedLikeANewerOne() {
    answerWith(fields -> {});
    registry.answer(registry.apps.getApp(KMS), Structs.olderApp(1, 1, 0));

    assertThat(chain.find(wallet(1)).appId()).isEqualTo(KMS);
  }
}

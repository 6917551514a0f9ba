package io.novakms.registry;

import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.ManualTicker;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may call, as both registries say it on a real EVM (protocol, section 2). */
@ExtendWith(AnvilExtension.class)
class AppDirectoryAnvilTest {
  private static final Wallet APP = wallet(1);

  private final Anvil anvil;
  @AutoClose private final ScriptedProvider node;
  private DevChain contracts;
  @AutoClose private Web3Chain chain;
  private AppId app;
  private BigInteger instance;

  AppDirectoryAnvilTest(Anvil anvil) {
    this.anvil = anvil;
    this.node = ScriptedProvider.inFrontOf(anvil.url());
    use(DevChain.deploy(anvil.url()));
  }

  private void use(DevChain deployed) {
    contracts = deployed;
    chain = ChainSettings.at(node.url(), contracts).open(new ManualTicker());
    app = contracts.registerApp("app", Optional.empty(), Optional.of(wallet(50)));
    instance = register(APP, Hex.decode(Structs.TEE_PUBLIC_KEY));
  }

  private void useLegacyIf(boolean legacy) {
    if (legacy) {
      use(DevChain.deployLegacy(anvil.url()));
    }
  }

  private BigInteger register(Wallet wallet, byte[] key) {
    return contracts.registerInstance(
        app, FIRST_VERSION, NewInstance.verified(wallet, "https://app.example", key));
  }

  private void assertForbidden(Wallet wallet, String why) {
    assertRefused(Kind.FORBIDDEN, wallet, why);
  }

  private void assertRefused(Kind kind, Wallet wallet, String why) {
    assertRefusedAs(kind, () -> chain.find(wallet))
        .hasMessageContaining(wallet.address())
        .hasMessageContaining(why);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void instanceInGoodOrderMayCallAndTakesTwoRequests(boolean legacy) {
    useLegacyIf(legacy);
    node.forget();

    AppCaller caller = chain.find(APP);

    TeePublicKey key = TeePublicKey.parse(Structs.TEE_PUBLIC_KEY);
    assertThat(caller)
        .isEqualTo(
            new AppCaller(
                app, instance, key, APP, caller.version(), caller.enrollment(), Optional.empty()));
    assertThat(caller.version().orElseThrow().id()).isEqualTo(FIRST_VERSION);
    assertThat(node.requests()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lastAppIsThatOfTheLastTick(boolean legacy) {
    useLegacyIf(legacy);
    chain.read();
    contracts.registerApp("later", Optional.empty(), Optional.empty());

    assertThat(chain.lastApp()).isEqualTo(app);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void appsThatTheRegistryHasAreToldFromOthersInTwoRequests(boolean legacy) {
    useLegacyIf(legacy);
    AppId none = AppId.of(999_999);
    node.forget();

    assertThat(chain.registered(Set.of(app, none))).isEqualTo(Map.of(app, true, none, false));
    assertThat(node.requests()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void strangerMayNotCall(boolean legacy) {
    useLegacyIf(legacy);

    assertRefused(Kind.UNAUTHORIZED, wallet(2), "not registered");
  }

  @ParameterizedTest
  @EnumSource(value = InstanceStatus.class, mode = EnumSource.Mode.EXCLUDE, names = "ACTIVE")
  void instanceThatIsNotActiveMayNotCall(InstanceStatus status) {
    contracts.setInstanceStatus(instance, status);

    assertForbidden(APP, "instance is not ACTIVE");
  }

  @Test
  void instanceWithoutVerifiedAttestationMayNotCall() {
    contracts.setZkVerified(instance, false);

    assertForbidden(APP, "not verified");
  }

  @ParameterizedTest
  @EnumSource(value = AppStatus.class, mode = EnumSource.Mode.EXCLUDE, names = "ACTIVE")
  void instanceOfAnAppThatIsNotActiveMayNotCall(AppStatus status) {
    contracts.setAppStatus(app, status);

    assertForbidden(APP, "app is not ACTIVE");
  }

  @Test
  void instanceOnARevokedVersionMayNotCall() {
    contracts.setVersionStatus(app, FIRST_VERSION, VersionStatus.REVOKED);

    assertForbidden(APP, "version is REVOKED");
  }

  @Test
  void instanceOnADeprecatedVersionMayCall() {
    contracts.setVersionStatus(app, FIRST_VERSION, VersionStatus.DEPRECATED);

    assertThat(chain.find(APP).appId()).isEqualTo(app);
  }

  @Test
  void versionOfAnotherAppDoesNotMatter() {
    AppId other = contracts.registerApp("other", Optional.empty(), Optional.empty());
    contracts.setVersionStatus(other, FIRST_VERSION, VersionStatus.REVOKED);
    contracts.setAppStatus(other, AppStatus.REVOKED);

    assertThat(chain.find(APP).appId()).isEqualTo(app);
  }

  @Test
  void instanceWithoutAKeyMayNotCall() {
    register(wallet(3), new byte[0]);
    register(wallet(4), new byte[120]);

    assertForbidden(wallet(3), "not a P-384 key");
    assertForbidden(wallet(4), "not a P-384 key");
  }

  @Test
  void bareKeyMayBeRegisteredToo() {
    byte[] sec1 = TeePublicKey.parse(Structs.TEE_PUBLIC_KEY).sec1();
    register(wallet(3), sec1);

    assertThat(chain.find(wallet(3)).key()).isEqualTo(TeePublicKey.of(sec1));
  }

  @Test
  void instanceRegisteredAgainMayCallAgain() {
    contracts.setInstanceStatus(instance, InstanceStatus.STOPPED);
    assertForbidden(APP, "not ACTIVE");
    BigInteger again = register(APP, Hex.decode(Structs.TEE_PUBLIC_KEY));

    assertThat(chain.find(APP).instanceId()).isEqualTo(again);
  }

  @Test
  void nodeThatGivesAnErrorIsNoRefusal() {
    node.changeEach(
        (call, proper) ->
            proper.path("result").isString()
                ? ScriptedProvider.error(-32000, "header not found", "")
                : proper);

    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.find(APP));
  }

  @Test
  void chainThatIsAwayIsNoRefusal() {
    node.reply(503, "");

    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.find(APP));
  }
}

package io.novakms.registry;

import static io.novakms.devnet.DevChain.OWNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.ManualTicker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.abi.datatypes.Address;

/** Settings that contradict {@code KMSRegistry}, on a real EVM. */
@ExtendWith(AnvilExtension.class)
class RegistryBindingAnvilTest {
  private static final String WRONG_APP = "KMS_APP_ID is 7, but KMSRegistry.kmsAppId() is 1.";

  private final Anvil anvil;
  private final ManualTicker ticker = new ManualTicker();
  @AutoClose private final ScriptedProvider provider;
  private DevChain contracts;
  @AutoClose private Web3Chain chain;

  RegistryBindingAnvilTest(Anvil anvil) {
    this.anvil = anvil;
    this.provider = ScriptedProvider.inFrontOf(anvil.url());
    this.contracts = DevChain.deploy(anvil.url());
  }

  @Test
  void rightSettingsAreNotBlamed() {
    connect(settings -> {});

    assertThat(chain.wrongSettings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wrongAppIsNamedWithBothValues(boolean isReleased) throws IOException {
    if (isReleased) {
      contracts =
          DevChain.deployCode(anvil.url(), released("NovaAppRegistry"), released("KMSRegistry"));
    }
    connectWithWrongApp();

    assertThat(chain.read().members()).isEmpty();
    assertThat(chain.wrongSettings().orElseThrow()).startsWith(WRONG_APP).doesNotContain("NOVA_");
  }

  @Test
  void wrongAppRegistryIsNamedWithBothValues() {
    Contract other = DevChain.deploy(anvil.url()).appRegistry();
    connect(settings -> settings.appRegistry = other.address());

    assertThat(chain.wrongSettings().orElseThrow())
        .startsWith("NOVA_APP_REGISTRY_ADDRESS is " + other.address())
        .contains("novaAppRegistry() is " + contracts.appRegistry().address());
  }

  @Test
  void firstReadingThatFailsAtAnotherKindOfContractNamesTheRightAddress() {
    connect(settings -> settings.appRegistry = settings.kmsRegistry);

    assertThatThrownBy(chain::read)
        .isInstanceOf(ChainException.class)
        .hasMessageContaining("novaAppRegistry() is " + contracts.appRegistry().address());
  }

  @Test
  void registryThatIsNotBoundYetContradictsNothing() {
    Contract unbound = Contract.deploy(contracts.rpc(), OWNER, "KMSRegistry", Address.DEFAULT);
    connect(settings -> settings.kmsRegistry = unbound.address());

    assertThat(chain.wrongSettings()).isEmpty();
  }

  @Test
  void contractWithoutTheGettersContradictsNothingAndIsNotAskedAgainAtOnce() {
    connect(settings -> settings.kmsRegistry = settings.appRegistry);
    assertThat(chain.wrongSettings()).isEmpty();
    provider.forget();

    assertThat(chain.wrongSettings()).isEmpty();
    assertThat(provider.requests()).isZero();
  }

  @Test
  void unansweredCallNeitherBlamesNorClearsASetting() {
    connectWithWrongApp();
    dropCalls();
    assertThat(chain.wrongSettings()).isEmpty();

    provider.behave();
    assertThat(chain.wrongSettings().orElseThrow()).startsWith(WRONG_APP);

    dropCalls();
    ticker.advance(RegistryBinding.MAX_AGE);
    assertThat(chain.wrongSettings().orElseThrow()).startsWith(WRONG_APP);
  }

  @Test
  void contractIsAskedOnceAMinute() {
    connectWithWrongApp();
    chain.wrongSettings();
    provider.forget();

    ticker.advance(RegistryBinding.MAX_AGE.minusSeconds(1));
    chain.wrongSettings();
    assertThat(provider.requests()).isZero();

    ticker.advance(RegistryBinding.MAX_AGE);
    chain.wrongSettings();
    assertThat(provider.calls("eth_call")).hasSize(2);
  }

  private void dropCalls() {
    provider.changeEach(
        (call, answer) ->
            call.path("method").asString().equals("eth_call")
                ? ScriptedProvider.error(-32603, "internal error", "")
                : answer);
  }

  private void connectWithWrongApp() {
    connect(settings -> settings.kmsAppId = AppId.of(7));
  }

  private void connect(Consumer<ChainSettings> change) {
    ChainSettings settings = ChainSettings.at(provider.url(), contracts);
    change.accept(settings);
    chain = settings.open(ticker);
  }

  private static String released(String contract) throws IOException {
    return Files.readString(
            Path.of("src/test/resources/released/contracts-1.4.0", contract + ".hex"))
        .strip();
  }
}

package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.model.Wallet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint256;

/** The registry commands on a registry that behaves like the Nova platform's. */
class PlatformRegistryTest extends OnAnvil {
  private Wallet platform;
  private Contract registry;

  @BeforeEach
  void deployThePlatformWithSomebodyElsesApp() {
    platform = Wallet.parse(chain.call("eth_accounts").get(1).asString());
    registry = Contract.deploy(chain, platform, "PlatformAppRegistry");
    registry.send(
        platform, "createApp", Bytes32.DEFAULT, Address.DEFAULT, new Utf8String("somebody else's"));
  }

  @Test
  void deployRefusesAnUnknownAppAndOneThatCannotHaveTheNewContract() {
    long before = transactions();

    assertThat(deployBeside("--app=7").err()).contains("has no app 7");
    assertThat(deployBeside("--app=1").err()).contains("somebody else's", "--unlinked");
    assertThat(transactions()).isEqualTo(before);
    assertThat(change("deploy", rpc(), beside(), "--app=1", "--unlinked").ok().out())
        .contains("bind KMSRegistry to app 1 ('somebody else's', of " + platform);
  }

  @Test
  void contractComesFirstThenTheAppThenTheBindingWhichRefusesAMistypedId() {
    createKmsApp(platform);
    long before = transactions();

    assertThat(change("set-app", 20).err()).contains("has no app 20");
    assertThat(change("set-app", 1).err()).contains("not this KMSRegistry");
    assertThat(transactions()).isEqualTo(before);
    change("set-app", 2).ok();
    change("set-app", 2).ok();

    assertThat(transactions()).isEqualTo(before + 1);
    assertThat(settings).content().containsOnlyOnce("KMS_APP_ID=2\n");
    assertThat(change("set-app", 1).err()).contains("permanently bound to app 2");
    assertThat(shell.run("registry", "list").ok().out())
        .contains("of the Nova platform", "instance   1 ACTIVE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "enroll 1.1.0",
        "enroll shop --new-app",
        "register",
        "update --node=http://localhost"
      })
  void changeThatOnlyThePlatformCanMakeIsExplainedAndNotPrinted(String line) {
    createKmsApp(platform);
    shell.with("NOVA_KMS_KEY_FILE", "").with("KMS_APP_ID", 2);

    Result result = change((Object[]) line.split(" "));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("is the Nova platform's registry");
  }

  @Test
  void appsOwnerRemovesAnInstanceWhichAlsoLeavesTheListOfOperators() {
    Contract kms = createKmsApp(DevChain.OWNER);
    String node = "0x" + "12".repeat(20);
    change("set-app", 2).ok();
    registry.send(platform, "addInstance", new Uint256(2), new Address(node));
    assertThat(kms.callRaw("isOperator", new Address(node))).endsWith("1");

    assertThat(change("remove", node).ok().out()).contains("instance   2 STOPPED");
    assertThat(kms.callRaw("isOperator", new Address(node))).endsWith("0");
    assertThat(change("remove", node).err()).contains("has no ACTIVE instance");
  }

  @Test
  void removalFromAnAppThatThePlatformOwnsPointsToThePortal() {
    createKmsApp(platform);

    assertThat(change("remove", OTHER).err()).contains("NotInstanceOperator", "in its portal");
  }

  @Test
  void appsOwnerRevokesAVersionAndSwitchesTheAppOffButCannotRevokeIt() {
    createKmsApp(platform);
    shell.with("KMS_APP_ID", 2);
    String instance = "0x" + "12".repeat(20);
    registry.send(
        DevChain.OWNER, "createApp", Bytes32.DEFAULT, Address.DEFAULT, new Utf8String("shop"));
    registry.send(platform, "addInstance", new Uint256(3), new Address(instance));

    assertThat(change("revoke", "--app=3").err())
        .contains("InvalidStatusTransition", "deprecate --app 3");
    assertThat(change("revoke", "--app=1", "--version=1").err())
        .contains("NotAppOwner", "ask the platform");
    assertThat(change("deprecate", "--app=3").ok().out()).contains("locks out", instance);
    assertThat(shell.run("registry", "apps").ok().out()).contains("3 INACTIVE");
    change("reinstate", "--app=3").ok();
    change("deprecate", "--app=3", "--version=1.0.0").ok();
    assertThat(shell.run("registry", "apps").ok().out()).contains("1 DEPRECATED");
    assertThat(change("revoke", "--app=3", "--version=1").ok().out())
        .contains("locks out", instance);
    assertThat(change("reinstate", "--app=3", "--version=1").err()).contains("cannot enroll");

    assertThat(shell.run("registry", "apps").ok().out())
        .containsSubsequence(
            "somebody else's", "our KMS", OTHER, "3 ACTIVE, 'shop'", "1 REVOKED", instance);
  }

  @Test
  void handoverMovesOnlyKmsRegistryAndListsTheAppsOfTheFormerOwner() {
    Contract kms = createKmsApp(DevChain.OWNER);
    Wallet next = Wallet.parse(chain.call("eth_accounts").get(2).asString());

    assertThat(change("transfer", next, "--json").json().path("transactions")).hasSize(1);
    kms.send(next, "acceptOwnership");

    Result check = change("transfer", next);
    assertThat(check.status()).isEqualTo(1);
    assertThat(check.out())
        .contains("our KMS", "ask the platform", "secret admins")
        .doesNotContain("somebody else's");
    assertThat(change("transfer", next, "--app=2").err())
        .contains("Nothing was sent", "ask the platform");
    shell.with("NOVA_KMS_KEY_FILE", "");
    assertThat(change("accept").status()).isEqualTo(1);
  }

  private Contract createKmsApp(Wallet owner) {
    String kms = deployBeside("--json").json().path("kms_registry").asString();
    registry.send(owner, "createApp", Bytes32.DEFAULT, new Address(kms), new Utf8String("our KMS"));
    registry.send(platform, "addInstance", new Uint256(2), new Address(OTHER));
    return new Contract(chain, Wallet.parse(kms));
  }

  private Result deployBeside(String option) {
    return change("deploy", rpc(), beside(), option);
  }

  private String rpc() {
    return "--rpc=" + provider.url();
  }

  private String beside() {
    return "--app-registry=" + registry.address();
  }
}

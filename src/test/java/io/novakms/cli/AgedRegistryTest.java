package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registrar.OwnerCalls;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.Reply;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.rpc.AppRegistryContract;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The registry commands with 100 apps, 100 versions of the KMS and 1,000 stopped nodes. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class AgedRegistryTest {
  private static final int STOPPED = 1_000;
  private static final int APPS = 100;

  private static DevChain chain;
  private ScriptedProvider provider;

  @BeforeAll
  static void ageTheRegistry(Anvil anvil) {
    chain = DevChain.deploy(anvil.url());
    AppId kms = chain.kmsAppId();
    // The ids of this version's instances alone are too many for one bundle.
    chain.registerInstances(kms, BigInteger.ONE, nodes(1, STOPPED));
    chain.rpc().call("evm_setAutomine", false);
    for (int id = 1; id <= STOPPED; id++) {
      send(OwnerCalls.setInstanceStatus(BigInteger.valueOf(id), InstanceStatus.STOPPED.ordinal()));
    }
    for (int id = 2; id <= APPS; id++) {
      send(OwnerCalls.enrollVersion(kms, "v" + id, new byte[32]));
      send(OwnerCalls.registerApp(DevChain.OWNER, Wallet.NOBODY, "app " + id));
      send(OwnerCalls.enrollVersion(AppId.of(id), "v1", new byte[32]));
    }
    chain.mine(20);
    chain.rpc().call("evm_setAutomine", true);
    chain.registerInstances(kms, BigInteger.TWO, nodes(STOPPED + 1, STOPPED + 3));
  }

  @BeforeEach
  void startTheProvider() {
    provider = ScriptedProvider.inFrontOf(chain.rpc().url());
  }

  @AfterEach
  void stopTheProvider() {
    provider.close();
  }

  @ParameterizedTest
  @CsvSource({
    "fund all 0.05, /unsigned, 3",
    "list, /instances, 1003",
    "revoke --version=v2 --force, /lose_access, 3",
    "apps, /apps, 100",
    "apps --app=1, /apps/0/versions/0/instances, 1000"
  })
  void commandNeedsAtMostFiftyRequests(String line, String field, int size) {
    assertThat(run(line).json().at(field)).hasSize(size);
    assertThat(provider.requests()).isLessThanOrEqualTo(50);
  }

  @Test
  void providerWithoutBundlesGivesTheSameResult() {
    JsonNode expected = run("revoke --version=v2 --force").json();
    provider.changeEach(
        (call, answer) ->
            isBundle(call) ? ScriptedProvider.error(-32602, "missing field to", "") : answer);

    assertThat(run("revoke --version=v2 --force").json()).isEqualTo(expected);
  }

  @Test
  void rateLimitDoesNotMakeTheCommandReadOneRecordAtATime() {
    provider.follow(
        batch -> provider.requests() % 5 == 0 ? Reply.of(429, "") : provider.proper(batch));

    assertThat(run("list").json().path("instances")).hasSize(STOPPED + 3);
    assertThat(provider.requests()).isLessThan(100);
  }

  @Test
  void unansweredAppFailsTheCommandInsteadOfEndingTheList() {
    AppRegistryContract apps = new AppRegistryContract(chain.appRegistry().address());
    String read = apps.getApp(AppId.of(7)).data().substring(2);
    provider.changeEach(
        (call, answer) ->
            call.toString().contains(read) ? ScriptedProvider.error(-32000, "failed", "") : answer);

    Result result = run("apps");

    assertThat(result.status()).isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(result.out()).isEmpty();
  }

  private static boolean isBundle(JsonNode call) {
    return call.path("method").asString().equals("eth_call") && !call.at("/params/0").has("to");
  }

  private Result run(String line) {
    return new TestShell()
        .with("NODE_URL", provider.url())
        .with("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address())
        .with("KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address())
        .with("KMS_APP_ID", chain.kmsAppId())
        .run((Object[]) ("registry " + line + " --json").split(" "));
  }

  private static List<NewInstance> nodes(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(id -> Wallet.parse(String.format(Locale.ROOT, "0x%040x", id)))
        .map(wallet -> NewInstance.verified(wallet, "https://kms.example", new byte[120]))
        .toList();
  }

  private static void send(String data) {
    String registry = chain.appRegistry().address().address();
    Map<String, String> transaction =
        Map.of("from", DevChain.OWNER.address(), "to", registry, "data", data, "gas", "0x50000");
    chain.rpc().call("eth_sendTransaction", transaction);
  }
}

package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.DevApps;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms key list} at the development node. Each test has an app of its own. */
class KeyListCommandTest {
  private static final AtomicInteger NEXT_APP = new AtomicInteger();
  private static final String POLICY = "{\"policy\":1,\"callers\":{\"min_version\":1}}";
  private static DevCluster cluster;

  private final int index = NEXT_APP.getAndIncrement();
  private final int app = 2 + index;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(4).withGenerations(2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void listHasEachKindOfKeyWithItsAddressStateAndUse() {
    String address =
        run("sign", "agent", "--message", "hi", "--generation", 1, "--json")
            .json()
            .get("address")
            .asString();
    run("derive", "disk", "--context", "alice").ok();
    run("derive", "disk", "--context", "bob").ok();
    shell().piping("one").run("encrypt").ok();
    shell().piping("two").run("encrypt").ok();
    shell().piping("x").run("secret", "set", "read", "--app", app).ok();
    shell().piping("y").run("secret", "set", "unread", "--app", app).ok();
    run("kv", "get", "nova-kms/secrets/read").ok();
    key("disable", "agent").ok();
    key("min-generation", 1, "--yes").ok();

    assertThat(rows())
        .containsExactly(
            "signing agent 1 disabled used",
            "derived disk 0 retired used",
            "messages nova-kms/encrypt/v2 1 enabled used",
            "secret read  enabled used",
            "secret unread  enabled unused");
    assertThat(key("list").ok().out().replaceAll(" +", " "))
        .containsPattern("(?i)signing agent secp256k1 1 disabled 20\\S+:00:00Z " + address + " -")
        .contains("disabled 'agent'", "secret unread - - enabled none noted")
        .doesNotContain("alice")
        .containsPattern("Generation 1: last used in the hour from \\S+\n$");
  }

  @Test
  void probesAdminsAndRefusedRequestsAreNoUse() {
    key("disable", "stopped", "--unused").ok();

    run("derive", "nova-kms/version").ok();
    key("show", "typo").ok();
    assertThat(run("derive", "stopped").status()).isEqualTo(1);
    assertThat(run("kv", "get", "nova-kms/secrets/absent").status()).isEqualTo(4);

    assertThat(rows()).isEmpty();
    assertThat(key("list").ok().out())
        .contains("Generation 0: no use since 20", "Generation 1: no use since 20");
  }

  @Test
  void walletThatHasNeverSignedIsListedButIsNoUseOfItsGeneration() {
    JsonNode fetched =
        DevApps.app(cluster, index)
            .call(
                "POST",
                "/kms/public-key",
                Optional.of(
                    Output.object()
                        .put("key", "deposits")
                        .set("policy", StrictJson.object(POLICY))));

    JsonNode list = key("list", "--json").json();

    assertThat(rows()).containsExactly("signing deposits 0 enabled unused");
    assertThat(list.at("/keys/0/address")).isEqualTo(fetched.required("address"));
    assertThat(list.at("/keys/0/policy_hash")).isEqualTo(fetched.required("policy_hash"));
    assertThat(list.at("/generations/0/last_used_hour_ms").isNull()).isTrue();
  }

  @Test
  void addressThatIsFetchedWithoutAGenerationIsAUseOfGeneration0() {
    DevApps.app(cluster, index)
        .call(
            "POST",
            "/kms/public-key",
            Optional.of(Output.object().put("key", "deposits").put("default_generation", true)));

    assertThat(key("list").ok().out())
        .contains("Generation 0: last used", "Generation 1: no use since");
  }

  private List<String> rows() {
    return key("list", "--json")
        .json()
        .get("keys")
        .valueStream()
        .map(
            key ->
                String.join(
                    " ",
                    key.get("kind").asString(),
                    key.get("name").asString(),
                    key.path("generation").asString(),
                    key.get("state").asString(),
                    key.hasNonNull("last_used_hour_ms") ? "used" : "unused"))
        .toList();
  }

  private TestShell.Result key(Object... arguments) {
    return run(
        Stream.of(new Object[] {"key"}, arguments, new Object[] {"--app", app})
            .flatMap(Stream::of)
            .toArray());
  }

  private TestShell.Result run(Object... arguments) {
    return shell().run(arguments);
  }

  private TestShell shell() {
    return DevApps.ownerShell(cluster)
        .with("NOVA_KMS_APP_KEYS", cluster.apps().get(index).files().directory());
  }
}

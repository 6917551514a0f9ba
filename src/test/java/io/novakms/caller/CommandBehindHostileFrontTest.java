package io.novakms.caller;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.ExitCode;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.AppKeyFiles;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Payments;
import io.novakms.testing.TlsEnd;
import io.novakms.tool.ChannelUse;
import io.novakms.tool.ClusterSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Behind a seeded hostile front, each command returns its own result or an error that is true. */
@Tag("ci")
@ParameterizedClass
@ValueSource(strings = {"off", "require"})
class CommandBehindHostileFrontTest {
  private static final long SEED = System.getProperty("kms.seed", "1").hashCode();
  private static final int CALLS = 24;

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();
  private static final Object APP = CLUSTER.apps().get(0).id();

  @AutoClose private final TlsEnd front = new TlsEnd(CLUSTER.url());

  @AutoClose
  private final TlsEnd registry =
      new TlsEnd(
          ClusterSettings.of(
                  Optional.of(DevSetup.settingsFile(CLUSTER)), Optional.empty(), Map.of())
              .rpc());

  private final HostileFront hostile = new HostileFront(SEED);
  @TempDir private Path directory;

  @Parameter private String channels;

  @BeforeEach
  void registerTheFrontAsTheNode() {
    front.does(hostile);
    registry.does(
        (chain, call) -> {
          TlsEnd.Told truth = chain.ask(call);
          return truth.saying(200, truth.body().replace(hex(CLUSTER.url()), hex(front.url())));
        });
  }

  @Test
  void derivedKeyIsTheOneThatWasAskedFor() {
    int succeeded = 0;
    for (int i = 0; i < CALLS; i++) {
      Result result = behindFront("derive", "database", "--context", i);
      if (result.status() == 0) {
        succeeded++;
        assertThat(result.out()).isEqualTo(direct("derive", "database", "--context", i).ok().out());
      }
    }
    assertThat(succeeded).isBetween(1, CALLS - 1);
  }

  @Test
  void exitCodeOfAnAppsWriteIsTrue() {
    assertTrueOutcomes(
        i -> behindFront("kv", "put", channels + i, "--if-absent"),
        i -> direct("kv", "get", channels + i).status() == 0);
  }

  @Test
  void exitCodeOfAChargeIsTrue() throws IOException {
    Payments payments = new Payments("agent", 1_000, 86_400);
    Path policy = Files.writeString(directory.resolve("policy"), payments.policy().toString());
    JsonNode payment = payments.pay(0, 1).get("transaction");
    Path file = Files.writeString(directory.resolve("payment"), payment.toString());

    assertTrueOutcomes(
        i -> behindFront("sign", channels + i, "--policy", policy, "--transaction", file),
        i -> used(payments.usage().put("key", channels + i)) > 0);
  }

  private static long used(ObjectNode request) {
    CallerKeys keys = new CallerKeys(CLUSTER.apps().get(0).keys(), CryptoProviders.available());
    try (HttpTransport http = new HttpTransport(Optional.empty())) {
      return Payments.used(
          NodeCaller.asApp(CLUSTER.node(), keys, http)
              .call("POST", "/kms/public-key", Optional.of(request), Duration.ofMinutes(1)));
    }
  }

  @Test
  void exitCodeOfAnOwnersWriteIsTrue() {
    assertTrueOutcomes(
        i -> behindFront("secret", "set", channels + i, "--app", APP),
        i -> direct("kv", "get", "nova-kms/secrets/" + channels + i).status() == 0);
  }

  @Test
  void exitCodeOfAnOperatorsChangeIsTrue() {
    BooleanSupplier resumed = () -> direct("node", "resume", "--node", CLUSTER.url()).status() == 0;
    try {
      assertTrueOutcomes(
          i -> {
            await()
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(resumed::getAsBoolean);
            return behindFront("node", "drain", "--node", front.url());
          },
          i ->
              direct("node", "status", "--node", CLUSTER.url(), "--json")
                  .out()
                  .matches("(?s).*\"drained\" ?: ?true.*"));
    } finally {
      await().atMost(Duration.ofMinutes(1)).until(resumed::getAsBoolean);
    }
  }

  @Test
  void writeOfAnUnknownCallerIsRefusedWithoutBeingSent() throws IOException {
    List<String> targets = new ArrayList<>();
    front.does(
        (node, asked) -> {
          targets.add(asked.method() + " " + asked.target());
          return node.ask(asked);
        });
    Path keys = Files.createDirectory(directory.resolve("keys"));
    new AppKeyFiles(keys).create(TeeKeys.generate(CryptoProviders.available()));
    Path wallet = Files.writeString(directory.resolve("wallet"), "5a".repeat(32));

    assertThat(
            List.of(
                behindFront("kv", "put", "key", "--app-keys", keys),
                behindFront("secret", "set", "token", "--app", APP, "--key", wallet),
                behindFront("node", "drain", "--node", front.url(), "--key", wallet)))
        .extracting(Result::status)
        .containsOnly(ExitCode.REFUSED.number());
    assertThat(targets).isNotEmpty().noneMatch(target -> target.matches("PUT.*|.*/(set|drain).*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/nonce", "/kms/data?", "/apps/.*/delete"})
  void unsignedNotFoundNeverMeansThatThereIsNoValue(String prefix) {
    front.does(
        (node, asked) ->
            asked.target().matches(prefix.replace("?", "[?]") + ".*")
                ? new TlsEnd.Told(404, Map.of(), "{\"code\": \"not_found\"}")
                : node.ask(asked));

    Result result =
        prefix.startsWith("/apps/")
            ? behindFront("secret", "delete", "absent", "--app", APP, "--json")
            : behindFront("kv", "get", "absent", "--json");

    assertThat(result.status()).isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(result.err()).contains("HTTP 404", "{\"code\":\"not_believed\"");
    assertThat(direct("kv", "get", "absent").status()).isEqualTo(ExitCode.NOT_FOUND.number());
  }

  /** Runs changes, of which some must succeed and some must end with an unknown outcome. */
  private void assertTrueOutcomes(IntFunction<Result> change, IntPredicate hasHappened) {
    Set<ExitCode> seen = EnumSet.noneOf(ExitCode.class);
    for (int i = 0; i < CALLS; i++) {
      Result result = change.apply(i);
      String story = "seed " + SEED + ", call " + i + ": " + result;
      if (result.status() == ExitCode.OK.number()) {
        seen.add(ExitCode.OK);
        assertThat(hasHappened.test(i)).as(story).isTrue();
      }
      hostile.deliverWithheld();
      if (result.err().contains("may have taken effect")) {
        seen.add(ExitCode.UNAVAILABLE);
        assertThat(result.status()).as(story).isEqualTo(ExitCode.UNAVAILABLE.number());
      } else if (result.status() != ExitCode.OK.number()) {
        assertThat(result.status()).as(story).isIn(1, 3, 4);
        assertThat(hasHappened.test(i)).as(story).isFalse();
      }
    }
    assertThat(seen).containsExactlyInAnyOrder(ExitCode.OK, ExitCode.UNAVAILABLE);
  }

  private Result behindFront(Object... words) {
    List<Object> line = new ArrayList<>(List.of(words));
    line.addAll(List.of("--rpc", registry.url()));
    return shell().with(ChannelUse.SETTING, channels).run(line.toArray());
  }

  private static Result direct(Object... words) {
    return shell().run(words);
  }

  private static TestShell shell() {
    TestShell shell = new TestShell().piping("value");
    JsonNode environment = CLUSTER.description().path("env");
    environment.properties().forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
    return shell;
  }

  /** Ephemeral ports have five digits, so both URLs have the same length. */
  private static String hex(URI url) {
    return Hex.encode(url.toString().getBytes(US_ASCII));
  }
}

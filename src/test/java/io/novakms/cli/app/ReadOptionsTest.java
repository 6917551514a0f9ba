package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import io.novakms.testing.TlsEnd;
import io.novakms.tool.ChannelUse;
import io.novakms.tool.ClusterSettings;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the commands that read ask of a real node, as a front sees it in envelopes. */
class ReadOptionsTest {
  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();

  @AutoClose private final TlsEnd front = new TlsEnd(CLUSTER.url());

  @AutoClose
  private final TlsEnd registry =
      new TlsEnd(
          ClusterSettings.of(
                  Optional.of(DevSetup.settingsFile(CLUSTER)), Optional.empty(), Map.of())
              .rpc());

  private final List<String> reads = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void setSecret() {
    shell().piping("v").run("secret", "set", "TOKEN", "--app", CLUSTER.apps().get(0).id()).ok();
  }

  @BeforeEach
  void registerTheFrontAsTheNode() {
    front.does(
        (node, asked) -> {
          if (asked.target().startsWith("/kms/data")) {
            reads.add(asked.target());
          }
          TlsEnd.Told told = node.ask(asked);
          return told.saying(told.status(), told.body().replace("\"channels\"", "\"hidden\""));
        });
    registry.does(
        (chain, call) -> {
          TlsEnd.Told truth = chain.ask(call);
          return truth.saying(200, truth.body().replace(hex(CLUSTER.url()), hex(front.url())));
        });
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "--consistent, true", "--no-consistent, false"})
  void eachCommandMakesOneReadWithTheChoice(String option, String sent) {
    for (String line :
        List.of(
            "kv get nova-kms/secrets/TOKEN %s", "kv list %s", "run --secret TOKEN %s -- true")) {
      behindFront(shell().with(ChannelUse.SETTING, "prefer"), line, option).ok();
    }

    assertThat(reads)
        .map(target -> target.replaceFirst(".*?(consistent=(\\w+).*)?$", "$2"))
        .containsExactly(sent, sent, sent);
  }

  @Test
  void frontThatHidesTheChannelsSeesNoReadByDefault() {
    TestShell.Result result = behindFront(shell(), "kv list %s", "");

    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains("native", ChannelUse.SETTING + "=prefer");
    assertThat(reads).isEmpty();
  }

  private TestShell.Result behindFront(TestShell shell, String line, String option) {
    List<Object> words = new ArrayList<>();
    Stream.of(line.formatted(option + " --rpc " + registry.url()).split(" +")).forEach(words::add);
    return shell.run(words.toArray());
  }

  private static TestShell shell() {
    TestShell shell = new TestShell();
    CLUSTER
        .description()
        .path("env")
        .properties()
        .forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
    return shell;
  }

  /** Ephemeral ports have five digits, so both URLs have the same length. */
  private static String hex(URI url) {
    return Hex.encode(url.toString().getBytes(US_ASCII));
  }
}

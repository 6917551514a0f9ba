package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.TestApp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A server that can open no file or socket for a while, because {@code prlimit} forbids it. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class DescriptorShortageIT {
  /** Fewer descriptors than any server has open. */
  private static final String FEW = "8";

  private static final List<String> PAGES =
      List.of("/nodes", "/console/", "/console/state", "/prometheus", "/openapi.json");

  @TempDir private Path journal;
  @AutoClose private SingleNode node;
  private ServerPlan plan;

  @Test
  void nodeOnPayaraRecoversWithoutARestart() throws IOException {
    start("DescriptorShortageIT-payara", Jdks.ofThisTest(), PayaraMicro::new);
    assertRecovers();
  }

  @Test
  void nodeOnWildFlyRecoversWithoutARestart() throws IOException {
    start("DescriptorShortageIT-wildfly", Jdks.ofThisTest(), WildFly::new);
    assertRecovers();
  }

  private void start(String name, Path javaHome, Function<ServerPlan, ServerUnderTest> driver) {
    Function<ServerPlan, ServerUnderTest> keepingPlan =
        given -> {
          plan = given;
          return driver.apply(given);
        };
    node =
        SingleNode.prepare(name, javaHome, keepingPlan, Map.of("KMS_DATA_DIR", journal.toString()));
    node.server().start();
    node.register();
    node.awaitServing();
  }

  private void assertRecovers() throws IOException {
    TestApp app = node.newApp("app");
    app.call("PUT", DATA, value("before", "kept"));
    String epoch = node.json("/status").at("/node/boot_epoch").asString();
    Supplier<String> logged = node.server().logFromNow();

    passShortage(logged);

    node.awaitServing();
    app.call("PUT", DATA, value("after", "taken"));
    assertThat(text(app.read(DATA + "/before"))).isEqualTo("kept");
    assertThat(text(app.read(DATA + "/after"))).isEqualTo("taken");
    assertThat(PAGES).allSatisfy(page -> assertThat(node.get(page).statusCode()).isEqualTo(200));
    assertThat(node.json("/status").at("/node/boot_epoch").asString()).isEqualTo(epoch);
    assertThat(node.health("ready")).isEqualTo(200);
    assertThat(logged.get()).doesNotContain("NoClassDefFoundError");
  }

  private void passShortage(Supplier<String> logged) throws IOException {
    URI url = node.server().url();
    String pid = "--pid=" + node.server().process().orElseThrow().pid();
    String usual = prlimit(pid, "--nofile", "--output=SOFT", "--noheadings").strip();
    prlimit(pid, "--nofile=" + FEW + ":");
    try (Socket waiting = new Socket(InetAddress.getLoopbackAddress(), url.getPort())) {
      assertThat(waiting.isConnected()).as("a connection that the server cannot accept").isTrue();
      // Both use the open connection, and run code for the first time. The second needs a file.
      assertThat(node.get("/nodes").statusCode()).isEqualTo(200);
      node.get(url.resolve("/openapi.json"));
      await("a tick that cannot read the certificate")
          .atMost(SingleNode.SOON)
          .until(() -> logged.get().contains("keeps its current TLS certificate"));
    } finally {
      prlimit(pid, "--nofile=" + usual + ":");
    }
  }

  private String prlimit(String... arguments) {
    Stream<String> line = Stream.concat(Stream.of("prlimit"), Stream.of(arguments));
    return Command.of(plan, line.toArray(String[]::new)).run(SingleNode.SOON);
  }
}

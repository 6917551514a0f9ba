package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.cli.TestShell;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide to files with the real age, rage and SOPS, and the packaged plugin. */
@Tag("ci")
class FilesGuideIT {
  private static final String SEED = "nova-kms/erasable/models/müller";

  @TempDir private static Path directory;
  private static DevCluster cluster;

  @BeforeAll
  static void encryptADump() {
    assumeTrue(
        "required".equals(System.getProperty("kms.age"))
            || new Launcher(directory)
                    .run("command -v age; command -v rage; command -v sops")
                    .status()
                == 0,
        "age, rage and sops must be on the PATH");
    cluster = new DevSetup().withApps(2).start();
    asApp(0).run("head -c 3000000 /dev/urandom > model\n" + block("Add an offline key")).ok();
    Result dumped = dump(asApp(0), "cat model");
    dumped.ok();
    assertThat(dumped.err()).contains("this is a development node");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void fileRoundTripsWithRelativePathsAndALinkToThePlugin() {
    String setup =
        """
        mkdir 'my bin'
        ln -s "$(command -v age-plugin-nova-kms)" 'my bin'
        cp -r "$NOVA_KMS_APP_KEYS" shop
        export PATH="$PWD/my bin:$PATH" NOVA_KMS_APP_KEYS=shop
        """;

    asApp(0).run(setup + block("Encrypt and decrypt a file") + "mv model away").ok();
    asApp(0)
        .run(
            block("Encrypt and decrypt a file").lines().findFirst().orElseThrow()
                + " && exit 1; mv away model")
        .ok();

    assertThat(directory.resolve("model.copy")).hasSameBinaryContentAs(directory.resolve("model"));
    assertThat(directory.resolve("model.age").toFile()).size().isGreaterThan(3_000_000);
  }

  @Tag("long")
  @Test
  void failedSourceLeavesTheLastDump() {
    assertThat(dump(asApp(0), "head -c 1000 model; return 7").status()).isEqualTo(7);

    assertDumpIsIntact();
  }

  @Test
  void shortenedFileFails() {
    Result result = asApp(0).run("head -c 1000000 dump.age | age -d -j nova-kms > start");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("payload chunk");
  }

  @Test
  void dumpForThePostQuantumRecipientOpensWithTheCluster() {
    assertThat(directory.resolve("offline.pub")).content().startsWith("age1pq1");

    asApp(0).run("age -d -j nova-kms dump.age | cmp - model").ok();
  }

  @Tag("long")
  @Test
  void defaultFormsArePostQuantumAndMixWithADefaultKeyOfAge() {
    String script =
        """
        age -e -j nova-kms -R offline.pub -o short.age model
        age -r "$(nova-kms age recipient)" -R offline.pub -o named.age model
        rage -r "$(nova-kms age recipient)" -o rage.age model
        for file in short named rage; do age -d -j nova-kms $file.age | cmp - model; done
        age -d -i offline.key short.age | cmp - model
        """;

    Result result = asApp(0).run(script);

    result.ok();
    assertThat(result.err()).doesNotContain("post-quantum");
  }

  @Test
  void anotherAppDoesNotMatch() {
    Result result = asApp(1).run("age -d -j nova-kms dump.age");

    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("matched any of the recipients");
  }

  @Tag("long")
  @Test
  void erasedKeyIsNamed() {
    TestShell app =
        new TestShell()
            .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(cluster))
            .with("NOVA_KMS_APP_KEYS", keys(0));
    app.piping("\1" + "s".repeat(32)).run("kv", "put", SEED).ok();
    String recipient = app.run("age", "recipient", "--erasable-key", "models/müller").ok().out();
    asApp(0).run("echo weights | age -o erasable.age -r " + recipient).ok();

    app.piping("\0").run("kv", "put", SEED).ok();

    assertThat(asApp(0).run("age -d -j nova-kms erasable.age").err())
        .contains("The erasable key 'models/müller' was erased");
  }

  @Tag("long")
  @Test
  void causeOfAnOutageReachesTheUserAndLeavesTheLastDump() {
    Launcher down = duringAnOutage();

    assertThat(dump(down, "echo new").err()).contains("can't be reached");
    assertThat(down.run("age -d -j nova-kms dump.age").err()).contains("can't be reached");
    assertDumpIsIntact();
  }

  /** Unlike age, rage tries the identities in the order given. */
  @Tag("long")
  @Test
  void outageDoesNotHideALaterOfflineIdentity() {
    asApp(0)
        .run(
            """
            rage-keygen -o classic.key
            age -r age1nova-kms1egds7n -r "$(age-keygen -y classic.key)" -o classic.age model
            """)
        .ok();
    String script =
        """
        echo AGE-PLUGIN-NOVA-KMS-1HJ7MET > cluster.key
        rage -d -i cluster.key -i classic.key classic.age | cmp - model
        """;

    Result result = duringAnOutage().run(script);

    result.ok();
    assertThat(result.err()).contains("can't be reached");
  }

  @Tag("long")
  @Test
  void javaOptionsDoNotDisturbThePlugin() throws IOException {
    // The debugger's port belongs to the app that starts age.
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String debugger = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:";
      Launcher shell =
          asApp(0)
              .with("JAVA_TOOL_OPTIONS", "-Xlog:gc " + debugger + taken.getLocalPort())
              .with("NOVA_KMS_JAVA_OPTIONS", "-Xlog:gc");

      String script =
          "echo hi | rage -e -r age1nova-kms1egds7n > hi.age; age -d -j nova-kms hi.age";

      assertThat(shell.run(script).ok()).isEqualTo("hi");
    }
  }

  /** One of these messages fills its last line of Base64, which the protocol treats specially. */
  @Tag("long")
  @Test
  void missingJavaIsNamedWhateverTheLengthOfTheMessage() {
    String script =
        "for n in $(seq 48); do JAVA_HOME=${JAVA_HOME}x; age -d -j nova-kms dump.age || :; done";

    assertThat(asApp(0).run(script).err().lines())
        .filteredOn(line -> line.endsWith("Install Java, or set JAVA_HOME."))
        .hasSize(48);
  }

  @Tag("long")
  @Test
  void sopsFileOpensWithTheClusterAndWithTheOfflineKey() {
    assertThat(asApp(0).run("echo 'password: hunter2' > config.yaml\n" + block("SOPS")).ok())
        .isEqualTo("password: hunter2");
    assertThat(directory.resolve("config.yaml")).content().doesNotContain("hunter2");
    Launcher down = duringAnOutage().with("SOPS_AGE_KEY", "AGE-PLUGIN-NOVA-KMS-1HJ7MET");
    assertThat(down.run("sops decrypt config.yaml").err()).contains("(NODE_URL)");
    assertThat(down.run(block("SOPS without the cluster")).ok()).isEqualTo("password: hunter2");
  }

  @Tag("long")
  @Test
  void filesThatAreEncryptedAgainOpenWithoutTheOldGeneration() {
    DevSetup setup = new DevSetup().withSeed("files");
    try (DevCluster before = setup.start()) {
      String files = "age -e -j nova-kms -o model.age model; echo 'a: b' > config.yaml\n";
      asApp(before, 0).run(files + block("SOPS")).ok();
    }
    try (DevCluster after = setup.withGenerations(2).start()) {
      Launcher shell = asApp(after, 0).with("SOPS_AGE_KEY", "AGE-PLUGIN-NOVA-KMS-1HJ7MET");
      shell.run("cp config.yaml edited.yaml; sops set edited.yaml '[\"a\"]' '\"c\"'").ok();

      shell.with("SCRIPT", block("Encrypt a file again")).run("bash -c \"$SCRIPT\"").ok();
      shell
          .with("NOVA_KMS_KEY_FILE", DevSetup.settingsFile(after).resolveSibling("owner.key"))
          .run("nova-kms key min-generation 1 --app 2 --yes")
          .ok();

      assertThat(
              shell
                  .run("age -d -j nova-kms model.age | cmp - model; sops decrypt config.yaml")
                  .ok())
          .isEqualTo("a: b");
      assertThat(shell.run("sops decrypt edited.yaml").status()).isNotZero();
    }
  }

  @Tag("long")
  @Test
  void singleValueRoundTrips() {
    assertThat(asApp(0).run(block("Single values")).ok()).isEqualTo("hello");
  }

  private static void assertDumpIsIntact() {
    assertThat(
            new Launcher(directory)
                .run("age -d -i offline.key dump.age | cmp - model; ls dump.*")
                .ok())
        .isEqualTo("dump.age");
  }

  private static Launcher duringAnOutage() {
    String closed = "http://127.0.0.1:" + FreePorts.next();
    asApp(0)
        .run("sed 's|^NODE_URL=.*|NODE_URL=" + closed + "|' \"$NOVA_KMS_SETTINGS\" > down.env")
        .ok();
    return asApp(0)
        .with("NOVA_KMS_SETTINGS", "down.env")
        .with("XDG_CACHE_HOME", directory.resolve("empty"));
  }

  private static Result dump(Launcher shell, String source) {
    return shell
        .with("SCRIPT", "pg_dump() { " + source + "; }\n" + block("A nightly dump"))
        .run("bash -c \"$SCRIPT\"");
  }

  private static Launcher asApp(int index) {
    return asApp(cluster, index);
  }

  private static Launcher asApp(DevCluster dev, int index) {
    return new Launcher(directory)
        .with("HOME", directory)
        // The command may still be creating its cache when the test's directory is deleted.
        .with("XDG_CACHE_HOME", Path.of("target", "files-guide-cache").toAbsolutePath())
        .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(dev))
        .with("NOVA_KMS_CLIENT_CLUSTER_KEY", "none")
        .with("NOVA_KMS_APP_KEYS", dev.apps().get(index).files().directory());
  }

  private static Path keys(int index) {
    return cluster.apps().get(index).files().directory();
  }

  private static String block(String heading) {
    try {
      String page = Files.readString(Path.of("docs/guide/files.md"));
      return page.split("# " + heading + "\n")[1].split("```(sh\n)?")[1];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

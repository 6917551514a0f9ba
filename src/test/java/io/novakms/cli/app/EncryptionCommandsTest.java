package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs encrypt, decrypt and the age plugin against a node that has had one rotation. */
class EncryptionCommandsTest {
  private static final String FILE_KEY = AgeConnection.encode("0123456789abcdef".getBytes(UTF_8));
  private static final String IDENTITY = "-> add-identity AGE-PLUGIN-NOVA-KMS-1HJ7MET\n\n";
  private static final String CLASSIC = "-> add-recipient age1nova-kms1egds7n\n\n";
  private static final String DONE = "-> done\n\n";
  private static final String LIVE = "\1" + "s".repeat(32);

  private static DevCluster cluster;
  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(2).withGenerations(2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void emptyInputIsRefused() {
    Result result = app(0).piping("").run("encrypt");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("--allow-empty");
  }

  @Test
  void encryptsInFormat2WithTheLatestGenerationAndWarns() {
    Result result = app(0).run("encrypt", "--allow-empty", "--json");

    assertThat(Base64.getDecoder().decode(result.json().path("ciphertext").asString()))
        .startsWith('N', 'K', 'E', 2, 1, 0)
        .hasSize(54);
    assertThat(result.err()).contains("development node");
    assertThat(app(0).run("encrypt", "--allow-empty", "--json").out()).isNotEqualTo(result.out());
  }

  @Test
  void decryptsACiphertextHoweverItWasSaved() throws IOException {
    String text = app(0).piping("grün\n").run("encrypt").ok().out().strip();
    String wrapped = text.replaceAll(".{20}", "$0\r\n");

    for (byte[] saved :
        List.of(
            Base64.getDecoder().decode(text),
            ("\ufeff" + wrapped).getBytes(UTF_8),
            wrapped.getBytes(UTF_16))) {
      Path file = Files.write(directory.resolve("saved"), saved);
      assertThat(app(0).run("decrypt", "--file", file, "--min-generation=1").ok().out())
          .isEqualTo("grün\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, --associated-data=other, other associated data",
    "0, --min-generation=2, below --min-generation",
    "0, --erasable-key=k, has no erasable key",
    "1, --min-generation=0, another app"
  })
  void refusesACiphertextThatDoesNotMatchTheCall(int app, String option, String message) {
    String text = app(0).piping("value").run("encrypt").ok().out();

    assertFails(
        app(app).piping(text).run("decrypt", option, "--json"), 1, message, "invalid_ciphertext");
  }

  @Test
  void namesWhatIsWrongWithADamagedCiphertext() {
    assertFails(app(0).run("decrypt"), 1, "must be a complete result");
    assertFails(
        app(0).piping("NKE\2\7\0" + "x".repeat(48)).run("decrypt"),
        1,
        "ciphertext needs generation 7");
  }

  @Test
  void policyIsNeededToDecrypt() throws IOException {
    Path policy =
        Files.writeString(
            directory.resolve("policy.json"), "{\"policy\": 1, \"callers\": {\"min_version\": 1}}");
    String text = app(0).piping("value").run("encrypt", "--policy", policy).ok().out();

    assertThat(app(0).piping(text).run("decrypt", "--policy", policy).ok().out())
        .isEqualTo("value");
    assertFails(app(0).piping(text).run("decrypt"), 1, "another policy");
  }

  @Test
  void tellsMissingDamagedAndErasedKeysApart() {
    String option = "--erasable-key=a b&c";
    assertFails(app(0).piping("value").run("encrypt", option, "--json"), 4, "key_missing");
    store("a b&c", LIVE);
    TestShell reader = app(0).piping(app(0).piping("value").run("encrypt", option).ok().out());
    assertThat(reader.run("decrypt", option, "--json").json().path("value").asString())
        .isEqualTo("dmFsdWU=");

    store("a b&c", LIVE.replace('s', 't'));
    assertFails(reader.run("decrypt", option), 1, "erasable key");
    store("a b&c", "\1");
    assertFails(reader.run("decrypt", option), 1, "overwritten");
    store("a b&c", "\0");
    assertFails(reader.run("decrypt", option, "--json"), 1, "key_erased");
  }

  @Test
  void printsTheRecipientAndTheIdentityWithoutACluster() {
    assertThat(new TestShell().run("age", "recipient").out())
        .isEqualTo(new TestShell().run("age", "recipient", "--post-quantum").out())
        .isEqualTo("age1nova-kms1qg8x5e49\n");
    assertThat(CLASSIC)
        .contains(" " + new TestShell().run("age", "recipient", "--no-post-quantum").ok().out());
    assertThat(IDENTITY).contains(" " + new TestShell().run("age", "identity").ok().out());
    assertFails(new TestShell().run("age", "recipient", "--erasable-key="), 2, "1 to 2030 bytes");
  }

  @Test
  void stanzaHoldsTheFileKeyAsAnOrdinaryCiphertext() {
    String body = wrap(IDENTITY).replace("-> recipient-stanza 0 nova-kms-pq\n", "");

    assertThat(app(0).piping(body).run("decrypt", "--associated-data=nova-kms/age/v1").ok().out())
        .isEqualTo("0123456789abcdef");
  }

  @Test
  void erasedStanzaDoesNotHideAUsableOneAndDoesNotMatchAnotherApp() {
    store("first", LIVE);
    store("second", LIVE);
    String stanzas = wrap(recipient("first") + recipient("second"));
    store("first", "\0");

    assertThat(stanzas).startsWith("-> recipient-stanza 0 nova-kms-pq Zmlyc3Q\n");
    assertThat(unwrap(app(0), stanzas).ok().out())
        .isEqualTo("-> file-key 0\n" + FILE_KEY + "\n" + DONE);
    assertThat(unwrap(app(1), stanzas).ok().out()).startsWith("-> msg").doesNotContain("file-key");
  }

  @Test
  void nodeThatIsDownIsAnErrorUnlessAnotherRecipientMayOpenTheFile() {
    URI closed = URI.create("http://127.0.0.1:" + FreePorts.next());
    NodeAddress down = new NodeAddress(closed, cluster.node().wallet(), cluster.node().publicKey());

    TestShell shell = DevApps.appShellFor(cluster, List.of(down), directory);
    String ours = wrap(IDENTITY);

    assertFails(unwrap(shell, ours), 3, closed.toString());
    assertThat(unwrap(shell, ours + "-> recipient-stanza 0 X25519 AA\n\n").ok().out())
        .startsWith("-> msg\n")
        .endsWith(DONE);
  }

  @Test
  void onlyTheClassicRecipientLacksThePostQuantumLabel() {
    String labels = "-> extension-labels\n\n";

    assertThat(wrapping(postQuantum() + labels).ok().out()).contains("-> labels postquantum\n\n");
    assertThat(wrapping(postQuantum()).ok().out()).doesNotContain("-> labels");
    assertThat(wrapping(IDENTITY + labels).ok().out()).contains("-> labels postquantum\n\n");
    assertThat(wrapping(CLASSIC + labels).ok().out()).doesNotContain("-> labels");
    assertFails(wrapping(postQuantum() + CLASSIC + labels), 2, "all of its recipients");
  }

  @Test
  void postQuantumRecipientCanRequireAnErasableKey() {
    store("third", LIVE);
    String stanza = wrap(postQuantum("--erasable-key", "third"));
    assertThat(unwrap(app(0), stanza).ok().out()).contains(FILE_KEY);

    store("third", "\0");

    assertThat(unwrap(app(0), stanza).out()).doesNotContain("file-key");
  }

  @Test
  void postQuantumFileIsNeitherWrittenNorReadThroughAFrontThatHidesChannels() {
    String stanza = wrap(postQuantum());
    List<String> requests = new CopyOnWriteArrayList<>();
    try (TlsEnd front = new TlsEnd(cluster.url())) {
      front.does(
          (node, request) -> {
            requests.add(request.target());
            TlsEnd.Told truth = node.ask(request);
            return truth.saying(truth.status(), truth.body().replace("\"channels\"", "\"hidden\""));
          });
      NodeAddress address =
          new NodeAddress(front.url(), cluster.node().wallet(), cluster.node().publicKey());
      TestShell shell =
          DevApps.appShellFor(cluster, List.of(address), directory)
              .with("NOVA_KMS_CLIENT_POST_QUANTUM", "prefer");

      Result written =
          plugin(shell, "recipient-v1", postQuantum() + "-> wrap-file-key\n" + FILE_KEY + "\n");
      Result read = unwrap(shell, stanza);

      assertThat(List.of(written, read))
          .allSatisfy(
              result -> {
                assertThat(result.err())
                    .contains("offers no post-quantum channel", "--no-post-quantum");
                assertThat(result.out()).isEmpty();
              });
      assertThat(requests).noneMatch(target -> target.startsWith("/kms/"));
      assertThat(unwrap(shell, wrap(CLASSIC)).ok().out()).contains(FILE_KEY);
    }
  }

  @Test
  void ignoresUnknownCommandsAndStanzasWithoutACluster() {
    assertThat(
            unwrap(new TestShell(), "-> grease x\nAA\n-> recipient-stanza 0 X25519 nova-kms\n\n")
                .ok()
                .out())
        .isEqualTo(DONE);
  }

  @Test
  void sendsNoStanzaIfAnyRecipientIsUnusable() {
    assertFails(wrapping(IDENTITY + recipient("missing")), 4, "'missing' does not exist");
    for (String invalid :
        List.of("age1nova-kms1egds7m", "", AgeRecipient.bech32(new byte[] {2, 'a'}))) {
      assertFails(wrapping(IDENTITY + "-> add-recipient " + invalid + "\n\n"), 2, "mistyped");
    }
  }

  @Test
  void refusesMalformedInput() {
    assertFails(unwrap(app(0), wrap(CLASSIC).replace("nova-kms\n", "nova-kms YQ\n")), 2, "damaged");
    assertFails(unwrap(app(0), "-> add-identity OTHER\n\n"), 2, "the identity must be");
    assertFails(unwrap(app(0), "-> grease\nAB\n"), 2, "canonical");
    assertFails(unwrap(app(0), "x".repeat(5 << 20)), 2, "exceeds");
    assertFails(app(0).run("age", "plugin", "identity-v1"), 2, "ends early");
  }

  private static String recipient(String name) {
    return "-> add-recipient "
        + app(0).run("age", "recipient", "--erasable-key", name).out()
        + "\n";
  }

  private static String postQuantum(String... options) {
    Object[] words = Stream.concat(Stream.of("age", "recipient"), Stream.of(options)).toArray();
    return "-> add-recipient " + new TestShell().run(words).ok().out() + "\n";
  }

  private static String wrap(String recipients) {
    String out = wrapping(recipients).ok().out();
    return out.substring(out.indexOf("-> recipient-stanza"), out.indexOf(DONE));
  }

  private static Result wrapping(String recipients) {
    return plugin(app(0), "recipient-v1", recipients + "-> wrap-file-key\n" + FILE_KEY + "\n");
  }

  private static Result unwrap(TestShell shell, String stanzas) {
    return plugin(shell, "identity-v1", IDENTITY + stanzas);
  }

  private static Result plugin(TestShell shell, String stateMachine, String commands) {
    return shell.piping(commands + DONE + "-> ok\n\n".repeat(3)).run("age", "plugin", stateMachine);
  }

  private static void store(String erasableKey, String value) {
    app(0).piping(value).run("kv", "put", "nova-kms/erasable/" + erasableKey).ok();
  }

  private static void assertFails(Result result, int status, String... messages) {
    assertThat(result.err()).contains(messages);
    assertThat(result.status()).isEqualTo(status);
    assertThat(result.out()).isEmpty();
  }

  private static TestShell app(int index) {
    return DevApps.ownerShell(cluster)
        .with("NOVA_KMS_APP_KEYS", cluster.apps().get(index).files().directory());
  }
}

package io.novakms.cli;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.DevChain;
import io.novakms.model.Hex;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The promise {@code lasting}: a recording of a cluster's whole life, read without any curve. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class LastingTest {
  private static final List<String> CUSTODIANS = List.of("anna", "ben");
  private static final byte[] VALUE = "an app's value that nobody can guess".getBytes(UTF_8);
  private static final String PASSWORD = "an admin's secret that nobody guesses";

  /** Every box that only P-384 protects has the first field, and a bare share has the second. */
  private static final List<String> FORMER_FORMS = List.of("\"ephemeral_pubkey\"", "\"share\":\"");

  private final Eavesdropper host = new Eavesdropper();
  private final List<TlsEnd> fronts = new ArrayList<>();
  private final Map<String, String> settings = new HashMap<>();
  private final List<byte[]> secrets = new ArrayList<>(List.of(VALUE, PASSWORD.getBytes(UTF_8)));

  @TempDir private Path directory;
  private ClusterOnAnvil cluster;
  private Runbook book;

  @AfterEach
  void stop() {
    cluster.close();
    fronts.forEach(TlsEnd::close);
  }

  @Test
  void recordingOfAWholeLifeRevealsNoSecretKeyOrValue(Anvil anvil) throws IOException {
    List<Node> members = start(DevChain.deploy(anvil.url()));
    AppClient app = members.get(0).app().inChannels();
    byte[] firstKey = use(app, 0);
    cluster.shell().piping(PASSWORD).run("secret", "set", "database", "--app", 2).ok();
    rotate();
    use(members.get(1).app().inChannels(), 1);
    Node last = recoverAfterLosing(members);
    assertThat(last.app().inChannels().derive("key", "", 32)).isEqualTo(firstKey);

    List<String> readable = host.readable();
    for (String step : List.of("kem_public_key", "sealed_hybrid", "\"delta\"", "custody_share")) {
      assertThat(readable).as("a message with " + step).anyMatch(text -> text.contains(step));
    }
    assertThat(FORMER_FORMS).noneMatch(form -> isIn(readable, form));
    assertThat(secrets).noneMatch(secret -> isIn(readable, secret));

    // The same search does find a key that travels in an envelope.
    last.app().derive("key", "", 32);
    assertThat(isIn(host.readable(), firstKey)).isTrue();
  }

  private List<Node> start(DevChain chain) throws IOException {
    cluster = new ClusterOnAnvil(chain, directory);
    book = new Runbook("post-quantum.md", cluster.shell(), directory);
    book.set("rpc", chain.rpc().url());
    CUSTODIANS.forEach(
        name -> book.run("%s=$(nova-kms custodian new-key %1$s %1$s.pem)".formatted(name)));
    settings.put("KMS_CUSTODIANS", book.get("anna") + "," + book.get("ben"));
    settings.put("KMS_CUSTODY_THRESHOLD", "2");
    List<Node> members = List.of(add(), add());
    book.set("url", members.get(0).url());
    settings.put("KMS_BOOTSTRAP", "generate");
    members.get(0).start(settings);
    settings.remove("KMS_BOOTSTRAP");
    members.get(1).start(settings);
    members.forEach(node -> node.awaitGate("open"));
    host.record(members.get(0).get("/custody/copy"));
    return members;
  }

  private Node add() {
    Node node = cluster.add(this::recordingFront);
    host.breakKey(node.envelopeKeys());
    return node;
  }

  private URI recordingFront(URI node) {
    TlsEnd front = new TlsEnd(node);
    fronts.add(front);
    front.does(
        (real, asked) -> {
          host.record(asked.target() + asked.headers());
          host.record(new String(asked.body(), UTF_8));
          TlsEnd.Told told = real.ask(asked);
          host.record(told.headers().toString());
          host.record(told.body());
          return told;
        });
    return front.url();
  }

  /** Writes and reads a value, and returns a key that it derives in {@code generation}. */
  private byte[] use(AppClient app, int generation) {
    patiently(() -> app.put("name", VALUE, 0));
    assertThat(patiently(() -> app.get("name")).orElseThrow().bytes()).isEqualTo(VALUE);

    Optional<JsonNode> request =
        Optional.of(Output.object().put("path", "key").put("generation", generation));
    String key = patiently(() -> app.call("POST", "/kms/derive", request)).path("key").asString();
    secrets.add(Base64.getDecoder().decode(key));
    return Base64.getDecoder().decode(key);
  }

  private void rotate() throws IOException {
    String prepare = "nova-kms rotate prepare --custody-file custody-1.json --node $url";
    eventually("nova-kms cluster status");
    eventually(prepare + " --dry-run");
    book.run(prepare).ok();
    book.run("nova-kms rotate commit --generation 1 --node $url --owner-key owner.key --yes").ok();
    host.record(Files.readString(directory.resolve("custody-1.json")));
  }

  private Node recoverAfterLosing(List<Node> members) throws IOException {
    members.forEach(Node::stop);
    Node last = add();
    members.forEach(lost -> book.run("nova-kms registry remove " + lost.wallet() + " --yes").ok());
    last.start(settings).awaitGate("secret_lost");
    String give = "nova-kms custodian give custody-1.json --key %s.pem --node %s --rpc $rpc --yes";
    CUSTODIANS.forEach(name -> book.run(give.formatted(name, last.url())).ok());
    last.awaitGate("journal_lost");
    book.run("nova-kms node lost self --node " + last.url()).ok();
    return last.awaitGate("open");
  }

  private Result eventually(String command) {
    return await().atMost(PATIENCE).until(() -> book.run(command), result -> result.status() == 0);
  }

  private static <T> T patiently(Callable<T> call) {
    return await()
        .atMost(PATIENCE)
        .ignoreException(AppCallException.class)
        .until(call, result -> true);
  }

  private static boolean isIn(List<String> texts, byte[] secret) {
    return Stream.of(
            new String(secret, ISO_8859_1),
            Hex.encode(secret),
            Base64.getEncoder().withoutPadding().encodeToString(secret),
            Base64.getUrlEncoder().withoutPadding().encodeToString(secret))
        .anyMatch(form -> isIn(texts, form));
  }

  private static boolean isIn(List<String> texts, String part) {
    return texts.stream().anyMatch(text -> text.contains(part));
  }
}

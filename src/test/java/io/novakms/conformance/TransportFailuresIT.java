package io.novakms.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.DevApps;
import io.novakms.conformance.TransportFailure.Fault;
import io.novakms.conformance.TransportFailure.Phase;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import io.novakms.tool.ChannelUse;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Every client and the command report a true outcome, at whichever phase an exchange fails. The
 * front breaks one exchange and damages every later write, whose refusal the node then seals. A
 * write may be reported as refused only if no byte of the broken attempt was written. Each failure
 * occurs in a channel, and with envelopes at a node that offers no channels.
 */
@Tag("ci")
class TransportFailuresIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final byte[] VALUE = "value".getBytes(UTF_8);
  private static final String ENCODED = Base64.getEncoder().encodeToString(VALUE);

  @TempDir private static Path directory;
  private static DevCluster cluster;
  private static AppClient truth;
  private static CertificateAuthority authority;
  private static Client front;
  private static List<NodeAddress> nodes;

  enum Subject {
    COMMAND,
    JAVA,
    PYTHON,
    PYTHON_ASYNC,
    TYPESCRIPT
  }

  enum Form {
    CHANNEL,
    ENVELOPE
  }

  @BeforeAll
  static void start() {
    cluster = new DevSetup().start();
    truth = DevApps.app(cluster, 0);
    truth.put("present", VALUE, 0);
    authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    authority.writeTrustStore(directory.resolve("trust.jks"));
    Path trusted = directory.resolve("trusted.p12");
    Path untrusted = directory.resolve("untrusted.p12");
    authority.issue(trusted);
    CertificateAuthority.create(directory.resolve("other.pem")).issue(untrusted);
    String script = "src/test/node/failing-front.mjs";
    front =
        process("node", script, cluster.url(), trusted, untrusted, CertificateAuthority.PASSWORD);
    NodeAddress node = cluster.node();
    nodes =
        front
            .ask(object(), PATIENCE)
            .path("urls")
            .valueStream()
            .map(
                url -> new NodeAddress(URI.create(url.asString()), node.wallet(), node.publicKey()))
            .toList();
  }

  @AfterAll
  static void stop() {
    front.close();
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void outcomesAreTrueAfterMisleadingFailures(Subject subject) {
    try (Client client = start(subject)) {
      SoftAssertions.assertSoftly(
          softly -> {
            TransportFailure.misleading().forEach(failure -> checkWrite(softly, client, failure));
            checkOtherServer(softly, client);
          });
    }
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void outcomesAreTrueAfterEveryFailure(Subject subject) {
    try (Client client = start(subject)) {
      SoftAssertions.assertSoftly(
          softly -> {
            for (TransportFailure failure : TransportFailure.immediate()) {
              checkWrite(softly, client, failure);
              checkRead(softly, client, failure);
            }
          });
    }
  }

  /** Each row waits for the time-out of one attempt. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void outcomeOfAWriteIsTrueAfterSilence(Subject subject) {
    try (Client client = start(subject)) {
      SoftAssertions.assertSoftly(
          softly ->
              TransportFailure.silent().forEach(failure -> checkWrite(softly, client, failure)));
    }
  }

  private static void checkWrite(SoftAssertions softly, Client client, TransportFailure failure) {
    formsOf(failure).forEach(form -> checkWrite(softly, client, failure, form));
  }

  private static List<Form> formsOf(TransportFailure failure) {
    return failure.phase() == Phase.OPENING ? List.of(Form.CHANNEL) : List.of(Form.values());
  }

  private static void checkWrite(
      SoftAssertions softly, Client client, TransportFailure failure, Form form) {
    String key = UUID.randomUUID().toString();
    ObjectNode put = call("put", key).put("value", ENCODED).put("if_absent", true);

    JsonNode answer = ask(client, put, plan(failure, form, "PUT"));

    softly
        .assertThat(answer.path("error").asString())
        .as("a write in %s after %s: %s", form, failure, answer)
        .isIn(trueOutcomes(failure, form, answer));
    softly
        .assertThat(truth.get(key).isPresent())
        .as("whether the write is stored in %s after %s", form, failure)
        .isEqualTo(failure.phase().isDelivered());
  }

  /**
   * A node's refusal of a damaged body in a channel is not final, since another may get it whole.
   */
  private static List<String> trueOutcomes(TransportFailure failure, Form form, JsonNode answer) {
    if (failure.phase().isWritten()) {
      return List.of("undecided");
    }
    boolean wasDamaged = answer.path("message").asString().contains("does not match 'digest'");
    return form == Form.CHANNEL && wasDamaged
        ? List.of("refused", "unavailable")
        : List.of("refused");
  }

  private static void checkRead(SoftAssertions softly, Client client, TransportFailure failure) {
    for (Form form : formsOf(failure)) {
      ObjectNode plan = plan(failure, form, form == Form.CHANNEL ? "POST" : "GET");
      JsonNode answer = ask(client, call("get", "present"), plan);

      softly
          .assertThat(answer.path("value").asString())
          .as("a read in %s after %s: %s", form, failure, answer)
          .isEqualTo(ENCODED);
    }
  }

  /** An application server answers in this way if the node has another context root. */
  private static void checkOtherServer(SoftAssertions softly, Client client) {
    ObjectNode plan = plan(new TransportFailure(Phase.NONCE, Fault.HTTP_404), Form.CHANNEL, "GET");
    ObjectNode get = call("get", "absent").put("deadline_ms", 1_000);
    client.ask(connect(), PATIENCE);
    front.ask(plan.put("isPermanent", true), PATIENCE);

    softly.assertThat(client.ask(get, PATIENCE).path("error").asString()).isEqualTo("unavailable");
  }

  /** Gives {@code call} to a new client, while the front follows {@code plan}. */
  private static JsonNode ask(Client client, ObjectNode call, ObjectNode plan) {
    boolean needsEnvelopes = plan.path("form").asString().equals(Form.ENVELOPE.name());
    client.ask(needsEnvelopes ? connect().put("post_quantum", "prefer") : connect(), PATIENCE);
    front.ask(plan, PATIENCE);
    JsonNode answer = client.ask(call, PATIENCE);
    assertThat(front.ask(object(), PATIENCE).path("hasOccurred").asBoolean())
        .as("whether %s occurred; the client answered %s", plan, answer)
        .isTrue();
    return answer;
  }

  private static ObjectNode plan(TransportFailure failure, Form form, String method) {
    return object()
        .put("phase", failure.phase().name())
        .put("fault", failure.fault().name())
        .put("form", form.name())
        .put("method", method);
  }

  private static ObjectNode call(String name, String key) {
    return object().put("do", name).put("key", key).put("deadline_ms", DEADLINE.toMillis());
  }

  private static ObjectNode connect() {
    ObjectNode request = object().put("do", "connect");
    for (NodeAddress node : nodes) {
      request
          .withArray("nodes")
          .addObject()
          .put("url", node.url().toString())
          .put("wallet", node.wallet().address())
          .put("teePubkey", node.publicKey().hex());
    }
    JsonNode app = cluster.description().at("/apps/0");
    request
        .putObject("app")
        .put("walletPrivateKey", app.path("wallet_private_key").asString())
        .put("teePrivateKeyPkcs8", app.path("tee_private_key").asString());
    return request;
  }

  private static Client start(Subject subject) {
    return switch (subject) {
      case COMMAND ->
          new CommandAdapter(
              DevApps.appShellFor(cluster, nodes, directory)
                  .with("KMS_CA_FILE", authority.file())
                  .with(ChannelUse.SETTING, "prefer"));
      case JAVA -> java();
      case PYTHON -> python("--blocking");
      case PYTHON_ASYNC -> python("--async");
      case TYPESCRIPT -> typeScript();
    };
  }

  private static Client java() {
    String jars =
        ClientJars.all().stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    String trust = "-Djavax.net.ssl.trustStore=" + directory.resolve("trust.jks");
    return process(
        Jvm.line(List.of(trust, "-cp", jars, "clients/java/Conformance.java")).toArray());
  }

  private static Client python(String kind) {
    String python = System.getProperty("kms.python", "");
    assumeFalse(python.isEmpty(), "the client for Python was NOT tested: see -Dkms.python");
    String trust = "SSL_CERT_FILE=" + authority.file();
    return process("env", trust, python, "clients/python/conformance.py", kind);
  }

  private static Client typeScript() {
    assumeTrue(
        Files.isDirectory(Path.of("clients", "typescript", "dist"))
            || "required".equals(System.getProperty("kms.typescript")),
        "the client for TypeScript was NOT tested: build it first");
    String trust = "NODE_EXTRA_CA_CERTS=" + authority.file();
    return process("env", trust, "node", "clients/typescript/conformance.mjs");
  }

  private static Client process(Object... words) {
    return new ClientProcess(
        Stream.of(words).map(Object::toString).collect(Collectors.joining("' '", "exec '", "'")));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}

package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.caller.HttpTransport;
import io.novakms.caller.Transport;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hkdf;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SigningKey;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Web3Chain;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The key commands before and after a rotation: two clusters with the same seed and node. */
class GenerationCommandsTest {
  private static final String SEED = "example";

  private static DevCluster before;
  private static DevCluster after;

  @BeforeAll
  static void start() {
    before = new DevSetup().withSeed(SEED).start();
    after = new DevSetup().withSeed(SEED).withGenerations(2).start();
  }

  @AfterAll
  static void stop() {
    before.close();
    after.close();
  }

  @Test
  void rotationKeepsOldKeysAndAddsNewOnes() {
    String old = in(before).run("derive", "disk").ok().out();

    assertThat(in(after).run("derive", "disk").ok().out()).isEqualTo(old);
    assertThat(in(after).run("derive", "disk", "--generation", 1).ok().out()).isNotEqualTo(old);
    assertThat(after.description().get("latest_generation").intValue()).isEqualTo(1);
  }

  @Test
  void appThatIsAddedToARotatedDevelopmentNodeNeedsNoGeneration(@TempDir Path data) {
    DevSetup setup = new DevSetup().withData(data).withGenerations(2);
    try (DevCluster first = setup.start()) {
      // A change starts the key records, and each tick would then record the highest id.
      in(first).run("key", "disable", "other", "--unused", "--app", 2).ok();
      for (int tick = 0; tick < 2; tick++) {
        in(first).run("node", "tick", "--node", first.node().url()).ok();
      }
    }

    try (DevCluster second = setup.withApps(2).start()) {
      Path added = second.apps().get(1).files().directory();

      assertThat(in(second).run("derive", "disk", "--app-keys", added).status()).isZero();
    }
  }

  @Test
  void variableNamesTheGenerationUnlessTheOptionDoes() {
    TestShell later = in(after).with("NOVA_KMS_CLIENT_GENERATION", " \"1\" ");

    Result derived = later.run("derive", "disk").ok();

    assertThat(derived.err()).isEmpty();
    assertThat(derived.out()).isEqualTo(in(after).run("derive", "disk", "--generation", 1).out());
    assertThat(later.run("derive", "disk", "--generation", 0).ok().out())
        .isEqualTo(in(before).run("derive", "disk").out());
    assertThat(later.run("sign", "k", "--message", "hello", "--json").json().get("address"))
        .isEqualTo(later.run("key", "show", "k", "--app", 2, "--json").json().get("address"))
        .isEqualTo(proof(after, 1).get("address"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"latest", "-1", "64", "1.0"})
  void invalidVariableIsNamed(String value) {
    Result result = in(after).with("NOVA_KMS_CLIENT_GENERATION", value).run("derive", "disk");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("NOVA_KMS_CLIENT_GENERATION must be an integer from 0 to 63");
  }

  @Test
  void onlyARequestWithoutAGenerationSaysThatItNamesNone() {
    assertThat(new GenerationOption.Choice(Optional.empty()).addTo(Output.object()))
        .hasToString("{\"default_generation\":true}");
    assertThat(new GenerationOption.Choice(Optional.of(0)).addTo(Output.object()))
        .hasToString("{\"generation\":0}");
  }

  @Test
  void generationThatDoesNotExistIsRefused() {
    Result result = in(after).run("derive", "disk", "--generation", 2);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("'generation' must be at most 1");
  }

  @Test
  void appSignsWithTheKeyThatItsAdminSees() {
    JsonNode signed =
        in(after).run("sign", "k", "--message", "hello", "--generation", 1, "--json").json();

    assertThat(signed.get("address"))
        .isEqualTo(proof(after, 1).get("address"))
        .isNotEqualTo(proof(after, 0).get("address"));
  }

  @Test
  void responseOfANodeThatIgnoresTheGenerationIsRejected() {
    GenerationOption.Choice option = new GenerationOption.Choice(Optional.of(1));

    assertThatThrownBy(() -> option.checked(Output.object().put("key", "AA==")))
        .hasMessageContaining("ignored --generation");
  }

  @Test
  void verifierAcceptsOnlyTheLatestGenerationByDefault() {
    JsonNode older = proof(after, 0).put("latest_generation", 0);

    assertThat(verify(proof(after, 1), "--json").json().get("generation").intValue()).isEqualTo(1);
    assertInvalid(verify(older), "the latest is 1");
    assertInvalid(verify(older, "--min-generation=1"), "--min-generation is 1");
    verify(older, "--min-generation=0").ok();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void manualVerifiesTheProofThatItShowsAfterARotation(String generation) throws IOException {
    List<Object[]> commands =
        Files.readAllLines(Path.of("docs/guide/signing.md")).stream()
            .filter(line -> line.startsWith("nova-kms key ") && line.contains("proof.json"))
            .map(line -> line.replaceFirst(" +[>#].*", "").replace("proof.json", "-"))
            .map(line -> line.replace("\"$generation\"", generation).split(" "))
            .map(words -> Stream.of(words).skip(1).toArray())
            .toList();

    String proof = in(after).run(commands.get(0)).ok().out();

    assertThat(in(after).piping(proof).run(commands.get(1)).ok().out()).contains("treasury");
  }

  @Test
  void showWarnsOfAnOlderGeneration() {
    assertThat(in(after).run("key", "show", "k", "--app", 2).ok().err()).contains("--generation 1");
  }

  @Test
  void proofFromBeforeTheRotationIsRejected() {
    assertInvalid(verify(proof(before, 0), "--min-generation=0"), "ask for a new proof");
  }

  @Test
  void oldSecretCannotProveAKeyOfTheLatestGeneration() {
    ObjectNode forged = proof(after, 1);
    PublishedKey key = PublishedKey.parse(forged);
    try (SigningKey stolen = oldSecret().keys().clusterKey()) {
      String signer = stolen.address().orElseThrow().address();
      byte[] signature = stolen.sign(key.statement().digest(key.chainId(), key.kmsRegistry()));
      forged.withObject("/proof").put("signer", signer);
      forged.withObject("/proof").put("signature", Hex.encodePrefixed(signature));
      assertThat(proof(before, 0).at("/proof/signer").asString()).isEqualTo(signer);
    }

    assertInvalid(verify(forged, "--min-generation=0"), "only 0 of 1 members");
  }

  @Test
  void endorsementForAHashThatTheChainNoLongerShowsDoesNotCount() {
    PublishedKey key = PublishedKey.parse(proof(before, 0));
    try (HttpTransport http = new HttpTransport(Optional.empty())) {
      URI outdated = before.url().resolve("/.well-known/cluster-key");
      Transport replaying = (request, limit) -> http.send(PeerHttp.Request.get(outdated), limit);
      AcceptedGenerations latest = new AcceptedGenerations(Optional.empty());

      assertThat(Endorsements.collect(key, latest, chainOf(before), replaying).supporters())
          .hasSize(1);
      assertThat(Endorsements.collect(key, latest, chainOf(after), replaying))
          .isEqualTo(
              new Endorsements(
                  chainOf(after).masterSecretHash().orElseThrow(),
                  List.of(),
                  1,
                  1,
                  0,
                  Optional.empty()));
    }
  }

  @Test
  void pinOfAnyGenerationRecognizesTheNode() {
    String key = in(after).run("derive", "disk").ok().out();

    for (DevCluster cluster : List.of(before, after)) {
      String pin = proof(cluster, 0).at("/proof/signer").asString();
      assertThat(in(after).run("derive", "disk", "--cluster-key", pin).ok().out()).isEqualTo(key);
      in(after).run("key", "show", "k", "--app", 2, "--cluster-key", pin).ok();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"derive disk", "kv put k", "secret set k --app 2", "key show k --app 2"})
  void nothingIsSentToANodeWithoutTheCertificate(String command) {
    String pin = proof(after, 0).at("/proof/signer").asString();
    TestShell shell = in(before).with("NOVA_KMS_CLIENT_CLUSTER_KEY", pin).piping("value");

    Result result = shell.run((Object[]) command.split(" "));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("no certificate from the pinned cluster key " + pin);
    assertThat(in(before).run("kv", "list").ok().out()).isEmpty();
  }

  @Test
  void pinInTheSettingsAppliesToVerify() {
    String pin = proof(before, 0).at("/proof/signer").asString();
    TestShell shell = in(after).with("NOVA_KMS_CLIENT_CLUSTER_KEY", pin);

    assertInvalid(
        shell.piping(proof(after, 1).toString()).run("key", "verify", "-", "--app=2"),
        "not by the pinned cluster key");
  }

  private static ChainSnapshot chainOf(DevCluster cluster) {
    ClusterSettings settings =
        ClusterSettings.of(Optional.of(DevSetup.settingsFile(cluster)), Optional.empty(), Map.of());
    try (Web3Chain chain =
        Machine.chain(
            Machine.world(Optional.empty()),
            settings.rpc(),
            settings.appRegistry(),
            settings.kmsRegistry(),
            settings.app())) {
      return chain.read();
    }
  }

  private static MasterSecret oldSecret() {
    Hkdf hkdf = new Hkdf(CryptoProviders.available());
    return MasterSecret.of(
        hkdf.expand(hkdf.extract(utf8("nova-kms dev"), utf8(SEED)), utf8("master-secret"), 32));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static ObjectNode proof(DevCluster cluster, int generation) {
    return in(cluster)
        .run("key", "show", "k", "--app", 2, "--generation", generation, "--json")
        .json()
        .asObject()
        .deepCopy();
  }

  private static Result verify(JsonNode proof, String... options) {
    Stream<String> command =
        Stream.concat(Stream.of("key", "verify", "-", "--app=2"), Stream.of(options));
    return in(after).piping(proof.toString()).run(command.toArray());
  }

  private static void assertInvalid(Result result, String reason) {
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("The proof is not valid", reason);
  }

  private static TestShell in(DevCluster cluster) {
    TestShell shell = new TestShell();
    JsonNode environment = cluster.description().path("env");
    environment.properties().forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
    return shell;
  }
}

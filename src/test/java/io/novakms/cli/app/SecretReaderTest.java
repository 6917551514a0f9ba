package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.Transport;
import io.novakms.cli.DevApps;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.SecretName;
import io.novakms.peer.PeerHttp;
import io.novakms.policy.Policy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests with which {@code nova-kms run} reads secrets from a real node. */
class SecretReaderTest {
  private static final String BATCH = "/kms/batch";
  private static final String POLICY = "{\"policy\": 1, \"callers\": {\"min_version\": 1}}";

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();

  @AutoClose private final HttpTransport http = new HttpTransport(Optional.empty());
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final List<String> notes = new CopyOnWriteArrayList<>();
  private DevCluster cluster = CLUSTER;
  private Transport onBatch = http;

  @Test
  void hundredSecretsShareARequestAndAMissingOneIsLeftOut() {
    List<SecretName> names = imported("A", 120);

    assertOwnNames(
        read(
            Stream.concat(names.stream(), Stream.of(new SecretName("NONE"))).toList(),
            Optional.empty()),
        names);
    assertThat(sent).containsExactly(BATCH, BATCH);
  }

  @Test
  void keysOfSecretsWithAPolicyShareARequest(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("policy.json"), POLICY);
    List<SecretName> names = imported("B", 3, "--policy=" + file);

    assertOwnNames(read(names, Optional.of(Policy.parse(StrictJson.object(POLICY)))), names);
    assertThat(sent).containsExactly(BATCH, BATCH);
  }

  @Test
  void nodeWithoutBatchesIsAskedForOneOnlyOnce() {
    List<SecretName> names = imported("C", 102);
    onBatch = (_, _) -> new PeerHttp.Answer(new PeerHttp.Head(404, Map.of()), new byte[0]);

    assertOwnNames(read(names, Optional.empty()), names);
    assertThat(sent).hasSize(103).containsOnlyOnce(BATCH);
  }

  @Test
  void secretsAreReadAloneIfTheirBatchGetsNoResponse() {
    List<SecretName> names = imported("F", 2);
    onBatch =
        (_, _) -> {
          throw CallException.noResponse("timed out", null);
        };

    assertOwnNames(read(names, Optional.empty()), names);
    assertThat(notes).singleElement().asString().contains("one by one", "timed out");
  }

  @Test
  void valuesThatDoNotFitTheResponseAreReadAlone() {
    List<SecretName> names = List.of(new SecretName("D0"), new SecretName("D1"));
    names.forEach(name -> DevApps.app(cluster, 0).put(name.key(), new byte[600_000], 0));

    assertThat(read(names, Optional.empty())).containsOnlyKeys(names);
    assertThat(sent).containsExactly(BATCH, "/kms/data");
  }

  @Test
  void unconfirmedCopiesAreReadAgainConsistently() {
    try (DevCluster weak = new DevSetup().withSetting("KMS_WRITE_CONCERN", "one").start()) {
      cluster = weak;
      List<SecretName> names = imported("E", 3);

      assertOwnNames(read(names, Optional.empty()), names);
      assertThat(sent).containsExactly(BATCH, BATCH);
    }
  }

  private static void assertOwnNames(Map<SecretName, byte[]> values, List<SecretName> names) {
    assertThat(values)
        .containsOnlyKeys(names)
        .allSatisfy((name, value) -> assertThat(value).asString(UTF_8).isEqualTo(name.text()));
  }

  /** Stores secrets whose values are their names. */
  private List<SecretName> imported(String prefix, int count, String... options) {
    List<String> names = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    String lines = names.stream().map(name -> name + "=" + name).collect(Collectors.joining("\n"));
    Stream<String> words =
        Stream.of("secret", "import", "-", "--app=" + cluster.apps().get(0).id());
    DevApps.ownerShell(cluster)
        .piping(lines)
        .run(Stream.concat(words, Stream.of(options)).toArray())
        .ok();
    return names.stream().map(SecretName::new).toList();
  }

  private Map<SecretName, byte[]> read(List<SecretName> names, Optional<Policy> policy) {
    Transport recording =
        (request, limit) -> {
          String path = request.url().getPath();
          if (path.startsWith("/kms/")) {
            sent.add(path);
          }
          return (path.equals(BATCH) ? onBatch : http).send(request, limit);
        };
    CallerKeys keys = new CallerKeys(cluster.apps().get(0).keys(), CryptoProviders.available());
    NodeCaller node = NodeCaller.asApp(cluster.node(), keys, recording);
    ClusterCaller nodes = new ClusterCaller(List.of(node), _ -> {});
    return new SecretReader(nodes, policy, new ReadOptions(), notes::add).read(names);
  }
}

package io.novakms.dev;

import static io.novakms.dev.DevHttp.get;
import static io.novakms.dev.DevHttp.json;
import static io.novakms.dev.DevHttp.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.CapsuleRuntimeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The development cluster, used as an app uses it. */
class DevClusterTest {
  private static DevCluster cluster;
  private static URI capsule;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(2).withSeed("example").start();
    capsule = cluster.apps().get(0).capsuleUrl();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/health", "/status", "/nodes", "/console/", "/openapi.json"})
  void servesThePublicRoutes(String path) {
    assertThat(get(cluster.url(), path).statusCode()).isEqualTo(200);
  }

  @Test
  void refusesACallerThatIsNotRegistered() {
    CapsuleRuntimeClient unknown = client(TeeKeys.generate(CryptoProviders.available()));

    assertThatThrownBy(() -> unknown.derive("wallet", 32)).hasMessageContaining("403");
  }

  @Test
  void capsuleApiAndDirectCallsSeeTheSameKeysAndValues() {
    CapsuleRuntimeClient direct = client(cluster.apps().get(0).keys());

    assertThat(post(capsule, "/v1/kms/kv/put", "{'key':'a/b+c\\\\d','value':'aGk='}").body())
        .isEqualTo("{\"success\":true}");

    assertThat(direct.get("a/b+c\\d").orElseThrow()).asString().isEqualTo("hi");
    assertThat(post(capsule, "/v1/kms/kv/get", "{'key':'a/b+c\\\\d'}").body())
        .isEqualTo("{\"found\":true,\"value\":\"aGk=\"}");
    assertThat(derived(capsule))
        .isEqualTo(Base64.getEncoder().encodeToString(direct.derive("wallet", 32)));
  }

  @Test
  void appsAreIsolated() {
    URI other = cluster.apps().get(1).capsuleUrl();
    post(capsule, "/v1/kms/kv/put", "{'key':'mine','value':'aGk='}");

    assertThat(post(other, "/v1/kms/kv/get", "{'key':'mine'}").statusCode()).isEqualTo(404);
    assertThat(derived(other)).isNotEqualTo(derived(capsule));
  }

  @Test
  void deletedKeyIs404WithFoundFalseAndASecondDeleteQuotesTheNode() {
    post(capsule, "/v1/kms/kv/put", "{'key':'gone','value':'aGk=','ttl_ms':600000}");

    assertThat(post(capsule, "/v1/kms/kv/delete", "{'key':'gone'}").statusCode()).isEqualTo(200);

    HttpResponse<String> missing = post(capsule, "/v1/kms/kv/get", "{'key':'gone'}");
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(missing.body()).isEqualTo("{\"found\":false,\"value\":null}");
    HttpResponse<String> again = post(capsule, "/v1/kms/kv/delete", "{'key':'gone'}");
    assertThat(again.statusCode()).isEqualTo(400);
    assertThat(again.body()).startsWith("KMS HTTP 404: {\"code\":\"not_found\"");
  }

  @Test
  void keyWithASpaceIsWrittenButNotReadAsInTheRealRuntime() {
    assertThat(post(capsule, "/v1/kms/kv/put", "{'key':'a b','value':'aGk='}").statusCode())
        .isEqualTo(200);

    assertThat(post(capsule, "/v1/kms/kv/get", "{'key':'a b'}").statusCode()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nonsense",
        "{}",
        "{'path':' '}",
        "{'path':'p','length':'32'}",
        "{'path':'p','length':100000}",
        "{'path':'wallet/eth/app/1'}"
      })
  void invalidRequestIs400InPlainText(String body) {
    HttpResponse<String> response = post(capsule, "/v1/kms/derive", body);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.headers().firstValue("Content-Type").orElseThrow())
        .startsWith("text/plain");
  }

  /** The expected values were computed with Python's hmac module and eth-account. */
  @Test
  void seedGivesTheSameKeysInEveryRelease() {
    assertThat(DevSetup.owner(cluster).wallet().address())
        .isEqualTo("0x8e8d6af84536dbd43e25bc956be0b67b7e574570");
    assertThat(cluster.description().path("master_secret_hash").asString())
        .isEqualTo("0xaaf14a58c24d56e2b1147343b0460f5ccad5d7d82d56b74bab7267082253b8ac");
  }

  @Test
  void dataDirectoryKeepsKeysAndValuesAndIsUsedByOneClusterAtATime() {
    DevSetup options = new DevSetup().withData(directory.resolve("new"));
    String key;
    try (DevCluster first = options.start()) {
      URI url = first.apps().get(0).capsuleUrl();
      post(url, "/v1/kms/kv/put", "{'key':'kept','value':'aGk='}");
      key = derived(url);
      assertThatThrownBy(() -> options.start()).hasMessageContaining("Another nova-kms");
    }
    assertThatThrownBy(() -> options.withSeed("other").start())
        .hasMessageContaining("different seed");

    try (DevCluster second = options.start()) {
      URI url = second.apps().get(0).capsuleUrl();
      assertThat(json(post(url, "/v1/kms/kv/get", "{'key':'kept'}")).path("value").asString())
          .isEqualTo("aGk=");
      assertThat(derived(url)).isEqualTo(key).isNotEqualTo(derived(capsule));
    }
  }

  @Test
  void moreGenerationsKeepTheKeysAndValuesOfADataDirectory() {
    DevSetup options = new DevSetup().withData(directory);
    String key;
    try (DevCluster first = options.start()) {
      post(first.apps().get(0).capsuleUrl(), "/v1/kms/kv/put", "{'key':'kept','value':'aGk='}");
      key = derived(first.apps().get(0).capsuleUrl());
    }

    for (DevSetup later : List.of(options.withGenerations(3), options)) {
      try (DevCluster rotated = later.start()) {
        URI url = rotated.apps().get(0).capsuleUrl();
        assertThat(rotated.description().path("latest_generation").asInt()).isEqualTo(2);
        assertThat(post(url, "/v1/kms/kv/get", "{'key':'kept'}").body()).contains("aGk=");
        assertThat(derived(url)).isEqualTo(key);
      }
    }
  }

  @Test
  void leavesADirectoryWithOtherFilesUntouched() throws IOException {
    Path mine = Files.writeString(directory.resolve("owner.key"), "mine");

    assertThatThrownBy(() -> new DevSetup().withData(directory).start())
        .hasMessageContaining("has other files");
    assertThat(directory.toFile().list()).containsExactly("owner.key");
    assertThat(mine).hasContent("mine");
  }

  @Test
  void saysWhatToDoIfThePortIsInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThatThrownBy(() -> new DevSetup().startAt(taken.getLocalPort()))
          .hasMessageContaining("--port 0");
    }
  }

  @Test
  void rejectsInvalidSettingsAndThoseThatWouldJoinAnotherCluster() {
    DevSetup options = new DevSetup();

    assertThatThrownBy(() -> options.withSetting("NODE_URL", "http://127.0.0.1").start())
        .hasMessageContaining("can't change NODE_URL");
    assertThatThrownBy(() -> options.withSetting("MAX_NONCES", "many").start())
        .hasMessageContaining("MAX_NONCES is 'many'");
  }

  private static String derived(URI url) {
    return json(post(url, "/v1/kms/derive", "{'path':'wallet'}")).get("key").asString();
  }

  private static CapsuleRuntimeClient client(TeeKeys keys) {
    KeystoreTee tee = new KeystoreTee(keys, CryptoProviders.available());
    return new CapsuleRuntimeClient(tee, List.of(cluster.url()), DevHttp.CLIENT);
  }
}

package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.http.console.ConsoleCluster;
import io.novakms.http.console.ConsoleFiles;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.registry.Member;
import io.novakms.testing.Members;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** {@code /console/} without a browser: what is served, how, and what the state tells. */
class ConsoleRouteTest extends ServedNode {
  private static final Path FOLDER = Path.of("src", "main", "webapp", "console");
  private static final String RPC_KEY = "0123456789abcdef-rpc-key";

  private final TestCaller peer = new TestCaller(CallerKind.PEER, node);

  ConsoleRouteTest() {
    super(Map.of("NODE_URL", "https://rpc.example/v3/" + RPC_KEY));
  }

  static Stream<String> files() {
    return ConsoleFiles.TYPES.keySet().stream().sorted();
  }

  @Test
  void everyFileOfTheFolderIsServedAndNoOther() throws IOException {
    try (Stream<Path> there = Files.list(FOLDER)) {
      assertThat(there.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(ConsoleFiles.TYPES.keySet());
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void fileComesAsItIsUnderStrictHeaders(String name) throws IOException {
    Answer answer = http.send("GET", "/console/" + name);

    assertOk(answer);
    assertThat(answer.body()).isEqualTo(Files.readString(FOLDER.resolve(name)));
    assertThat(answer.header("Content-Type").replace(" ", ""))
        .isEqualToIgnoringCase(ConsoleFiles.TYPES.get(name));
    assertThat(answer.header("Content-Security-Policy"))
        .startsWith("default-src 'none'; script-src 'self'; style-src 'self';")
        .contains("img-src 'self' blob:;", "connect-src 'self';", "base-uri 'none';")
        .contains("form-action 'none';", "frame-ancestors 'none';")
        .doesNotContain("unsafe", "*", "data:", "http");
    assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
    assertThat(answer.header("Referrer-Policy")).isEqualTo("no-referrer");
    assertThat(answer.header("Permissions-Policy")).contains("camera=()", "geolocation=()");
    assertThat(answer.header("Cross-Origin-Resource-Policy")).isEqualTo("same-origin");
    assertThat(answer.header("Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
    assertThat(answer.header("Cache-Control")).isEqualTo("no-cache");
    assertThat(answer.header("ETag")).matches("\"[0-9a-f]{32}\"");
  }

  @ParameterizedTest
  @MethodSource("files")
  void fileHasNothingThatThePolicyForbids(String name) throws IOException {
    String body = Files.readString(FOLDER.resolve(name));

    assertThat(body.replace("http://www.w3.org/2000/svg", ""))
        .doesNotContain("http://", "//cdn", "innerHTML", "outerHTML", "insertAdjacentHTML")
        .doesNotContain("document.write", "eval(", "new Function", "url(", "@import")
        .doesNotContainPattern("https://[^ '`\"]")
        .doesNotContainPattern("<[^>]+ (style|on[a-z]+)=");
  }

  @Test
  void fileIsSentAgainOnlyWhereItChanged() {
    String tag = http.send("GET", "/console/").header("ETag");

    Answer same = http.send("GET", "/console/", "If-None-Match: " + tag);
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.body()).isEmpty();
    assertThat(same.header("ETag")).isEqualTo(tag);
    assertThat(same.header("Cache-Control")).isEqualTo("no-cache");
    Answer other = http.send("GET", "/console/", "If-None-Match: \"another\"");
    assertOk(other);
    assertThat(other.body()).startsWith("<!doctype html>");
  }

  @Test
  void headOfThePageIsThatOfTheGet() {
    Answer head = http.send("HEAD", "/console/");

    assertOk(head);
    assertThat(head.body()).isEmpty();
    assertThat(head.header("ETag")).isEqualTo(http.send("GET", "/console/").header("ETag"));
  }

  @Test
  void pageIsWhereItsFilesAre() {
    Answer moved = http.send("GET", "/console");

    assertThat(moved.status()).isEqualTo(302);
    assertThat(URI.create("https://front.example/kms-1/console").resolve(moved.header("Location")))
        .hasToString("https://front.example/kms-1/console/");
    assertThat(moved.header("Cache-Control")).isEqualTo("no-store");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/console/nothing.js",
        "/console/CONSOLE.JS",
        "/console/console.js.map",
        "/console/WEB-INF/web.xml",
        "/console/state/more",
        "/console/%2e%2e%2fWEB-INF%2fweb.xml",
        "/console/..%2fWEB-INF%2fweb.xml",
      })
  void whatIsNotOnTheListIsNotServed(String path) {
    Answer answer = http.send("GET", path);

    assertThat(answer.status()).as(answer.toString()).isIn(400, 404);
    assertThat(answer.body()).doesNotContain("web-app", "import {");
  }

  @Test
  void consoleOnlyReads() {
    for (String method : List.of("POST", "PUT", "DELETE", "PATCH")) {
      assertThat(http.send(method, "/console/").status()).isEqualTo(405);
      assertThat(http.send(method, "/console/state").status()).isEqualTo(405);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/console",
        "/console/",
        "/console/state",
        "/console/console.js",
        "/console/x",
        "/console;x",
        "/console;x/",
        "/console;x/state",
        "/console;x=1;y/console.js",
        "/console/state;x",
        "/console/;x",
        "/;x/console/state",
        "/console/;x/state",
        "//console/state",
        "/console//state",
        "/%63onsole/state",
        "/c%6Fnsole;x/st%61te",
        "/console%3Bx/state",
        "/./console/state",
        "/x/../console/state"
      })
  void switchedOffItIsNotThere(String path) {
    serve(Map.of("KMS_CONSOLE", "false"));

    assertThat(Stream.of("GET", "POST", "OPTIONS"))
        .allSatisfy(method -> assertRefused(http.send(method, path), 404, "not_found"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/%2Fconsole/state", "/console%2Fstate", "/console%00/state"})
  void switchedOffNoPathThatTheServerCantReadLeadsThere(String path) {
    serve(Map.of("KMS_CONSOLE", "false"));
    Answer answer = http.send("GET", path);

    assertThat(answer.status()).as(answer.toString()).isIn(400, 404);
    assertThat(answer.body()).doesNotContain("data_store");
  }

  @Test
  void overviewNamesItWhereItIs() {
    assertThat(http.send("GET", "/").body()).contains("\"/console/\"");

    serve(Map.of("KMS_CONSOLE", "false"));
    assertThat(http.send("GET", "/").body()).doesNotContain("console");
  }

  @Test
  void stateBeforeTheFirstTickHasEveryFieldAndNoneOfTheFacts() {
    JsonNode state = state();

    assertThat(state.propertyNames())
        .containsExactly(
            "now",
            "node",
            "verdict",
            "gate",
            "master_secret",
            "ticks",
            "chain",
            "data_store",
            "journal",
            "replication",
            "signatures",
            "secrets",
            "batches",
            "cluster",
            "findings",
            "problems",
            "vitals");
    assertThat(state.at("/gate/open").booleanValue(false)).isFalse();
    assertThat(state.at("/gate/reason").stringValue(null)).isEqualTo("starting");
    assertThat(state.at("/gate/lease_left_ms").isNull()).isTrue();
    assertThat(state.at("/ticks/last").isNull()).isTrue();
    assertThat(state.at("/ticks/history")).isEmpty();
    assertThat(state.at("/chain/block").isNull()).isTrue();
    assertThat(state.at("/cluster/members")).hasSize(1);
    assertThat(state.at("/cluster/members/0/state").stringValue(null)).isEqualTo("closed");
  }

  @Test
  void stateCountsTheRequestsOfAppsAndTellsUnknownFromNone() {
    http.send("GET", "/kms/data/some-key");

    JsonNode vitals = state().path("vitals");

    assertThat(vitals.at("/requests/answered").longValue()).isOne();
    assertThat(vitals.at("/requests/failed").longValue()).isOne();
    assertThat(vitals.at("/backup/completed_at").isNull()).isTrue();
    assertThat(vitals.at("/balance_wei").isNull()).isTrue();
    assertThat(vitals.at("/development").booleanValue(false)).isFalse();
  }

  @Test
  void nodeThatLetsAppsInWithoutASignatureIsADevelopmentNode() {
    serve(Map.of("KMS_DEV_IDENTITY", "true"));

    assertThat(state().at("/vitals/development").booleanValue(false)).isTrue();
  }

  @Test
  void enclaveShowsItsTrafficAndBackupOnlyToThoseWhoMayReadItsMetrics() {
    String token = "0123456789abcdef0123456789abcdef";
    serve(Map.of("IN_ENCLAVE", "true", "KMS_METRICS_TOKEN", token));

    assertThat(state().at("/vitals/requests").isNull()).isTrue();
    assertThat(state().at("/vitals/backup").isNull()).isTrue();
    assertThat(http.send("GET", "/console/state", "Authorization: Bearer " + token).body())
        .contains("answered", "completed_at");
  }

  @Test
  void stateHasTheWholeCauseOfAnOutage() {
    String cause = "a provider can't be reached; ".repeat(20);

    node.heart.loseChain(cause);

    assertThat(state().at("/gate/detail").asString()).isEqualTo(cause);
  }

  @Test
  void stateFollowsTheGateAndTheTicks() {
    node.heart.close();
    assertThat(state().at("/gate/reason").stringValue(null)).isEqualTo("not_registered");
    node.heart.open();
    time.advance(node.config.tick().interval());
    JsonNode state = state();

    assertThat(state.at("/gate/open").booleanValue(false)).isTrue();
    assertThat(state.at("/gate/reason").isNull()).isTrue();
    assertThat(state.at("/gate/lease_left_ms").longValue())
        .isEqualTo(node.config.tick().lease().minus(node.config.tick().interval()).toMillis());
    assertThat(state.at("/gate/lease_ms").longValue())
        .isEqualTo(node.config.tick().lease().toMillis());
    assertThat(state.at("/ticks/history/0").toString())
        .isEqualTo(
            "{\"number\":1,\"started_at\":\"2026-01-01T00:00:00Z\",\"duration_ms\":12,"
                + "\"step\":\"discover\",\"outcome\":\"stopped\",\"detail\":\"scripted\"}");
    assertThat(state.at("/ticks/history/1/outcome").stringValue(null)).isEqualTo("ok");
    assertThat(state.at("/ticks/history/1/detail").isNull()).isTrue();
    assertThat(state.at("/ticks/last/number").longValue()).isEqualTo(2);
  }

  @Test
  void memberWithWhichTlsFailsIsNeitherToBeStartedNorRemoved() {
    String cause = "TLS with it failed: its certificate has expired";
    node.members(peer.member());
    node.world.statuses =
        _ ->
            CompletableFuture.failedFuture(new PeerException(PeerException.Fault.UNTRUSTED, cause));

    node.health.refresh(node.peers.current());

    JsonNode state = state();
    assertThat(state.at("/cluster/members/1/probe/fault_detail").asString()).isEqualTo(cause);
    assertThat(state.at("/replication/unreachable_members/0/rejection").asString())
        .isEqualTo(cause);
    assertThat(state.at("/findings/0").toString())
        .contains("can't be reached (" + cause + ")", "Correct the certificate")
        .doesNotContain("Start the node", "gone for good");
  }

  @Test
  void stateTellsWhatEachMemberSaysAndWhomItSees() {
    Member silent = Members.member(Members.wallet(3), peer.publicKey(), "http://b.example");
    node.members(peer.member(), silent);
    PeerDetails details =
        new PeerDetails(
            Optional.of("awaiting_snapshot"),
            Optional.of("1.2.3"),
            OptionalLong.of(7),
            Optional.of(Set.of(node.tee.wallet(), silent.instance().wallet())),
            Optional.of(true),
            OptionalLong.empty(),
            false,
            Optional.empty(),
            false,
            OptionalLong.of(60_000),
            false,
            false,
            false,
            false,
            Optional.empty(),
            Set.of());
    Optional<Wallet> wallet = Optional.of(peer.wallet());
    PeerStatus closed =
        new PeerStatus(
            wallet,
            false,
            false,
            SecretState.SYNCED,
            true,
            SecretHolding.VERIFIED,
            Optional.empty(),
            List.of(),
            details,
            Optional.empty());
    node.world.statuses =
        asked ->
            asked.wallet().equals(peer.wallet())
                ? CompletableFuture.completedFuture(closed)
                : new CompletableFuture<>();
    node.health.refresh(node.peers.current());
    node.push.push(node.secret, node.peers.current());
    JsonNode members = state().at("/cluster/members");

    assertThat(state().at("/vitals/backup/completed_at").stringValue(null))
        .isEqualTo(time.instant().minusSeconds(60).toString());
    assertThat(state().at("/vitals/backup/member").stringValue(null))
        .isEqualTo(peer.wallet().address());
    assertThat(members).hasSize(3);
    int place =
        members.get(1).path("wallet").stringValue(null).equals(peer.wallet().address()) ? 1 : 2;
    JsonNode reported = members.get(place);
    assertThat(reported.path("state").stringValue(null)).isEqualTo("closed");
    assertThat(reported.path("reason").stringValue(null)).isEqualTo("awaiting_snapshot");
    assertThat(reported.path("secret").stringValue(null)).isEqualTo("synced");
    assertThat(reported.path("version").stringValue(null)).isEqualTo("1.2.3");
    assertThat(reported.path("block").longValue()).isEqualTo(7);
    assertThat(reported.path("vouches").booleanValue(false)).isTrue();
    assertThat(reported.path("sees").toString()).isEqualTo("[0," + (3 - place) + "]");
    assertThat(reported.at("/probe/http_code").intValue()).isEqualTo(200);
    assertThat(reported.at("/push/lag").longValue()).isZero();
    assertThat(members.get(0).path("sees").toString()).isEqualTo("[" + place + "]");
    JsonNode other = members.get(3 - place);
    assertThat(other.path("state").stringValue(null)).isEqualTo("unknown");
    assertThat(other.path("sees").isNull()).isTrue();
    assertThat(other.path("probe").isNull()).isTrue();
  }

  @Test
  void stateShowsAnOutdatedReportOfAPeerAsUnknown() {
    node.members(peer.member());
    PeerStatus open = PeerStatus.of(StrictJson.object("{\"node\": {\"service_available\": true}}"));
    node.world.statuses = asked -> CompletableFuture.completedFuture(open);
    node.health.refresh(node.peers.current());
    assertThat(state().at("/cluster/members/1/state").stringValue(null)).isEqualTo("open");
    node.world.statuses = asked -> new CompletableFuture<>();

    time.advance(node.config.peers().cacheTtl().plus(node.config.tick().lease()));

    assertThat(state().at("/cluster/members/1/state").stringValue(null)).isEqualTo("unknown");
  }

  @Test
  void watchedPageLearnsOfAFailedMemberBeforeItsReportExpires() {
    node.members(peer.member());
    PeerStatus open = PeerStatus.of(StrictJson.object("{\"node\": {\"service_available\": true}}"));
    node.world.statuses = asked -> CompletableFuture.completedFuture(open);
    node.health.refresh(node.peers.current());
    PeerStatus closed = PeerStatus.of(StrictJson.object("{\"node\": {}}"));
    node.world.statuses = asked -> CompletableFuture.completedFuture(closed);
    assertThat(state().at("/cluster/members/1/state").stringValue(null)).isEqualTo("open");

    time.advance(Duration.ofSeconds(6));

    assertThat(state().at("/cluster/members/1/state").stringValue(null)).isEqualTo("closed");
  }

  @Test
  void stateOfAHugeClusterIsBoundedAndSaysSo() {
    joinSilentMembers(1000);
    JsonNode cluster = state().path("cluster");

    assertThat(cluster.path("total").intValue()).isEqualTo(1001);
    assertThat(cluster.path("members")).hasSize(1 + ConsoleCluster.MAX_PEERS);
  }

  @Test
  void stateBoundsWhatOthersWroteAndHidesWhatCantBeSeen() {
    String url = "http://n.example/" + "%3Cscript%3E".repeat(100);
    node.members(
        Members.member(Members.wallet(2), peer.publicKey(), url),
        Members.member(Members.wallet(3), peer.publicKey(), "javascript:alert(1)\u202e"));
    String state = http.send("GET", "/console/state").body();

    assertThat(state).doesNotContain("%3Cscript%3E".repeat(50)).doesNotContain("\u202e");
    assertThat(state().at("/cluster/members")).hasSize(3);
    assertThat(state().at("/cluster/total_rejected").intValue()).isZero();
    assertThat(state().at("/cluster/total_unusable").intValue()).isEqualTo(1);
    assertThat(state().at("/cluster/unusable/0/why").stringValue(null))
        .contains("its URL in the registry can't be used");
  }

  @Test
  void stateHoldsNothingSecret() {
    node.members(peer.member());
    node.heart.open();
    byte[] secret = HexFormat.of().parseHex("07".repeat(32));
    String state = http.send("GET", "/console/state").body();

    assertThat(state)
        .contains(node.tee.wallet().address())
        .doesNotContain("07".repeat(32))
        .doesNotContain(Base64.getEncoder().encodeToString(secret))
        .doesNotContain(RPC_KEY)
        .doesNotContain("rpc.example")
        .doesNotContainIgnoringCase("password", "private");
  }

  private JsonNode state() {
    return get("/console/state");
  }
}

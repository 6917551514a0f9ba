package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.StorageFull;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** When a client opens, replaces and gives up a channel, and what a write then knows. */
class ChannelTest {
  private static final byte[] ONE = {1};
  private static final Duration PLENTY = Duration.ofMinutes(2);
  private static final Http HTTP = new Http(HttpClient.newHttpClient());
  private static final InstanceKeys KEYS = TestKeys.random();
  private static final String SETTING = "nova-kms.client.post-quantum";

  @AutoClose private final FakeNode node = serving();
  @AutoClose private final FakeNode other = serving();
  private final List<String> signed = new CopyOnWriteArrayList<>();
  private final NovaKms kms = client(PostQuantum.PREFER, node);
  private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

  @AfterEach
  void releaseHeldOpening() {
    testEnded.complete(null);
  }

  @Test
  void firstWriteTakesThreeRequestsAndEachLaterCallOne() {
    kms.put("k", ONE);
    kms.get("k");
    kms.delete("k");

    assertThat(node.requests).containsOnlyOnce("GET /nonce");
    assertThat(node.wire)
        .map(line -> line.replaceAll("=[^&]*", ""))
        .containsExactly(
            "POST /kms/channel?digest",
            "PUT /kms/data?digest&channel",
            "POST /kms/data?digest&channel",
            "DELETE /kms/data?digest&channel");
    assertThat(signed).hasSize(4).allMatch(text -> text.startsWith("NovaKMS:ChannelAuth:"));
  }

  @Test
  void threadsShareOneOpeningAndNeverRepeatABody() {
    var calls = Stream.generate(() -> Background.call(() -> kms.get("k"))).limit(40).toList();

    assertThat(calls).allSatisfy(call -> assertThat(call.join()).isPresent());
    assertThat(node.channels.openings).hasValue(1);
    assertThat(node.wire).hasSize(41).doesNotHaveDuplicates();
  }

  @Test
  void waitForAnotherThreadsOpeningEndsWithTheDeadline() throws Exception {
    NodeClient client = nodeClient(PostQuantum.PREFER);
    var first = beginHeldOpening(client);

    assertThatThrownBy(() -> read(client, Duration.ofMillis(500)))
        .isInstanceOfSatisfying(NodeException.class, e -> assertThat(e.isLate()).isTrue());
    assertThat(first).isNotDone();
  }

  @Test
  void interruptEndsTheWaitForAnotherThreadsOpeningAndStaysSet() throws Exception {
    NodeClient client = nodeClient(PostQuantum.PREFER);
    beginHeldOpening(client);
    FutureTask<Boolean> isInterrupted =
        new FutureTask<>(
            () -> {
              assertThatThrownBy(() -> read(client, PLENTY)).hasMessageContaining("interrupted");
              return Thread.currentThread().isInterrupted();
            });

    Background.untilItWaitsForALock(isInterrupted).interrupt();

    assertThat(isInterrupted.get(1, TimeUnit.MINUTES)).isTrue();
  }

  /** Starts a read whose opening the node holds until the test ends. */
  private CompletableFuture<?> beginHeldOpening(NodeClient client) throws Exception {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    node.channels.beforeOpening =
        () -> {
          arrived.complete(null);
          testEnded.join();
        };
    var read = Background.call(() -> read(client, PLENTY));
    arrived.get(1, TimeUnit.MINUTES);
    return read;
  }

  @Test
  void expiredChannelLeavesNoDoubtAboutAWrite() {
    kms.get("k");
    node.channels.expire();
    node.errorStatus = 507;

    assertThatThrownBy(() -> kms.put("k", ONE)).isInstanceOf(StorageFull.class);
    assertThat(node.bodies.get(1).get("once").has("retry")).isFalse();
    assertThat(node.channels.openings).hasValue(2);
    assertThat(node.requests).containsOnlyOnce("GET /nonce");
  }

  @Test
  void expiryBetweenTwoAttemptsKeepsTheDoubtAboutTheFirst() {
    kms.get("k");
    node.beforeAnswer =
        () -> {
          node.signs = node.bodies.size() != 1;
          if (node.signs && node.channels.openings.get() == 1) {
            node.channels.expire();
            node.errorStatus = 507;
          }
        };

    assertThatThrownBy(() -> kms.put("k", ONE, Write.ifAbsent())).isInstanceOf(Undecided.class);
    JsonNode first = node.bodies.get(1).get("once");
    assertThat(node.bodies.get(2).get("once"))
        .isEqualTo(Json.object(first.toString()).put("retry", true));
  }

  @Test
  void expiryWithoutASealLeavesAWriteInDoubt() {
    node.errorStatus = 403;
    node.errorCode = "channel_expired";
    node.sealsErrors = false;

    assertThatThrownBy(() -> kms.put("k", ONE, Write.ifAbsent())).isInstanceOf(Undecided.class);
    assertThat(node.channels.openings).hasValue(1);
    assertThat(node.bodies.stream().skip(1)).allMatch(body -> body.at("/once/retry").asBoolean());
  }

  @Test
  void nodeWhoseChannelsAlwaysExpireIsUnavailableAndPassedOver() {
    node.channels.expireAtOnce = true;

    assertThatThrownBy(() -> kms.put("k", ONE))
        .isInstanceOf(Unavailable.class)
        .hasMessageNotContaining("unknown");
    assertThat(client(PostQuantum.PREFER, node, other).get("k")).isPresent();
  }

  @Test
  void channelIsReplacedBeforeItEndsWithoutAFreshNonce() {
    node.channels.openedAs = response -> response.put("expires_in_seconds", 1);

    kms.get("k");
    kms.get("k");

    assertThat(node.channels.openings).hasValue(2);
    assertThat(node.requests).containsOnlyOnce("GET /nonce");
  }

  @Test
  void channelIsReplacedBeforeItEndsAlsoWithAFreshNonce() {
    node.channels.openedAs = response -> response.put("expires_in_seconds", 1);
    NodeClient client = nodeClient(PostQuantum.PREFER);
    useUpTheNonce(client);

    read(client, PLENTY);

    assertThat(node.channels.openings).hasValue(2);
  }

  @Test
  void channelOfAnEarlierRunIsNotTried() {
    NodeClient client = nodeClient(PostQuantum.PREFER);
    useUpTheNonce(client);
    node.restart();
    node.wire.clear();

    read(client, PLENTY);

    assertThat(node.wire).first().asString().startsWith("POST /kms/channel");
  }

  @Test
  void forgottenChannelIsReplacedEvenIfTheNodesIdIsTheSame() {
    NodeClient client = nodeClient(PostQuantum.PREFER);
    read(client, PLENTY);
    node.channels.forget();

    read(client, PLENTY);

    assertThat(node.channels.openings).hasValue(2);
  }

  @Test
  void writeAfterARestartIsARetryInANewChannel() {
    kms.get("k");
    node.restart();

    kms.put("k", ONE);

    assertThat(node.channels.openings).hasValue(2);
    assertThat(node.bodies.get(1).at("/once/retry").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void downgradedNodeGetsEnvelopesWithinOneCall(boolean isRead) {
    NodeClient client = nodeClient(PostQuantum.PREFER);
    read(client, PLENTY);
    node.restart();
    node.channels.areOffered = false;

    JsonNode response =
        isRead
            ? read(client, PLENTY)
            : client.call("POST", "/kms/derive", Optional.of(Json.object()), PLENTY);

    assertThat(response.at("/bound/route").asString()).contains("r=");
  }

  @Test
  void busyClientReturnsToChannelsAfterAFallback() {
    Session session = sessionWhoseRecheckIsDue();

    assertThat(session.next(Deadline.in(PLENTY)).channel()).isPresent();
  }

  @Test
  void rateLimitOfARecheckDoesNotFailTheCall() {
    Session session = sessionWhoseRecheckIsDue();
    node.nonceStatus = 429;

    assertThat(session.next(Deadline.in(PLENTY)).channel()).isEmpty();
  }

  @Test
  void recheckThatFindsChannelsAllowsNoEnvelopeIfTheOpeningFails() {
    Session session = sessionWhoseRecheckIsDue();
    node.channels.openingStatus = 429;

    assertThatThrownBy(() -> session.next(Deadline.in(PLENTY))).isInstanceOf(NodeException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405})
  void missingRouteAllowsEnvelopesUnlessChannelsAreRequired(int status) {
    node.channels.openingStatus = status;

    assertThatThrownBy(() -> client(PostQuantum.REQUIRE, node).get("k"))
        .isInstanceOf(Refused.class);
    assertThat(signed).noneMatch(text -> text.contains("AppAuth"));
    assertThat(kms.get("k")).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "400, false",
    "403, false",
    "413, false",
    "502, false",
    "400, true",
    "404, true",
    "429, true"
  })
  void otherFailureOfAnOpeningAllowsNoEnvelopeAndRaisesNoDoubt(int status, boolean isSealed) {
    node.channels.openingStatus = status;
    node.channels.sealsOpeningErrors = isSealed;

    assertThatThrownBy(() -> kms.put("k", ONE, Write.ifAbsent()))
        .isInstanceOfAny(Unavailable.class, Refused.class)
        .hasMessageNotContaining("unknown");
    assertThat(node.wire).allMatch(line -> line.startsWith("POST /kms/channel"));
    assertThat(client(PostQuantum.PREFER, node, other).get("k")).isPresent();
  }

  @Test
  void sealedNotFoundOfAnOpeningDoesNotProveThatAValueIsAbsent() {
    node.channels.openingStatus = 404;
    node.channels.sealsOpeningErrors = true;
    node.errorCode = "not_found";

    assertThatThrownBy(() -> kms.get("k")).isInstanceOfAny(Unavailable.class, Refused.class);
  }

  @Test
  void unboundOpeningIsNotBelievedEvenIfTheNodeIsListedAsOlder() {
    node.channels.bindsOpenings = false;
    node.channels.openedAs = response -> response.put("app_id", 1);

    assertThatThrownBy(() -> read(listedAsOlder(), PLENTY)).hasMessageContaining("another request");
  }

  @Test
  void unsealedRefusalInAChannelIsNotBelievedEvenIfTheNodeIsListedAsOlder() {
    node.errorStatus = 409;
    node.sealsErrors = false;

    assertThatThrownBy(() -> read(listedAsOlder(), PLENTY)).hasMessageContaining("not_believed");
  }

  @Test
  void proxysRefusalNamesTheWayOut() {
    node.channels.openingStatus = 403;

    assertThatThrownBy(() -> kms.get("k")).hasMessageContaining("NOVA_KMS_CLIENT_POST_QUANTUM=off");
    assertThat(client(PostQuantum.OFF, node).get("k")).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "ticket, a&b=c",
    "kem_ciphertext, AAAA",
    "kem_ciphertext, *",
    "expires_in_seconds, 0"
  })
  void malformedOpeningIsNotUsed(String field, String value) {
    node.channels.openedAs = response -> response.put(field, value);

    assertThatThrownBy(() -> kms.get("k")).hasMessageContaining("opens no channel");
    assertThat(node.bodies).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void nonceThatCouldNameAnotherRouteIsNeverSigned(int honestNonces) {
    int[] left = {honestNonces};
    node.nonceAs = nonce -> left[0]-- > 0 ? nonce : nonce + ":GET:/kms/data?x=";

    assertThatThrownBy(() -> List.of(kms.get("k"), kms.get("k")))
        .hasMessageContaining("nonce is malformed");
    assertThat(signed).noneMatch(text -> text.contains("x="));
  }

  @Test
  void requiringClientSkipsOlderNodesAndSignsNoFormerProof() {
    node.channels.areOffered = false;

    assertThatThrownBy(() -> client(PostQuantum.REQUIRE, node).put("k", ONE))
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll("unsupported", "NOVA_KMS_CLIENT_POST_QUANTUM=prefer");
    assertThat(client(PostQuantum.REQUIRE, node, other).get("k")).isPresent();
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> nodeClient(PostQuantum.REQUIRE).call("GET", "/kms/x", Optional.empty(), PLENTY));
    assertThat(node.wire).isEmpty();
    assertThat(signed).noneMatch(text -> text.contains("AppAuth"));
  }

  @Test
  void requiringClientRefusesARequestThatAChannelCannotCarry() {
    NodeClient client = nodeClient(PostQuantum.REQUIRE);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.call("POST", "/kms/derive?a", Optional.of(Json.object()), PLENTY));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.call("POST", "/kms/derive", Optional.empty(), PLENTY));
  }

  @Test
  void pinKeepsTheRequirementOfChannels() {
    InstanceKeys clusterKey = TestKeys.random();
    String text =
        "NovaKMS:NodeKey:" + node.keys.wallet() + ":" + TeeKeys.sha256(node.keys.teePubkey());
    node.certificates = "{\"certificates\": [\"%s\"]}".formatted(clusterKey.sign(text));
    node.channels.areOffered = false;
    Nodes nodes =
        Nodes.listed(node.node())
            .withPostQuantum(PostQuantum.REQUIRE)
            .pinnedTo(clusterKey.wallet());

    assertThatThrownBy(() -> NovaKms.nodes(nodes, KEYS).within(PLENTY).get("k"))
        .hasMessageContaining("no post-quantum channel");
  }

  @Test
  void openingFollowsARuntimeThatHasNewKeys() {
    InstanceKeys stale =
        proxy(
            (self, method, arguments) -> {
              if (method.getName().equals("sign")) {
                signed.add("a text");
              }
              boolean isStale = method.getName().equals("wallet") && signed.isEmpty();
              return isStale ? FakeChain.CONTRACT : method.invoke(KEYS, arguments);
            });

    assertThat(NovaKms.nodes(Nodes.listed(node.node()), stale).get("k")).isPresent();
    assertThat(node.channels.openings).hasValue(1);
  }

  @Test
  void settingAppliesToClientsInCodeUnlessTheyChoose() {
    node.channels.areOffered = false;
    ClientSettings settings = new ClientSettings(Map.of(SETTING, " \"Require\"\r")::get);
    Nodes nodes = Nodes.listed(node.node());
    Nodes chosen = nodes.withPostQuantum(PostQuantum.PREFER).withOlderOnes();

    assertThatThrownBy(() -> settings.cluster(nodes, KEYS, HTTP).get("k"))
        .isInstanceOf(Refused.class);
    assertThat(settings.cluster(chosen, KEYS, HTTP).get("k")).isPresent();
  }

  @Test
  void clientWithoutSettingsRefusesANodeThatOffersNoChannel() {
    node.channels.areOffered = false;
    NovaKms plain = new ClientSettings(name -> null).cluster(Nodes.listed(node.node()), KEYS, HTTP);

    assertThatThrownBy(() -> plain.get("k"))
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll("native", "NOVA_KMS_CLIENT_POST_QUANTUM=prefer");
  }

  @Test
  void settingAppliesToTheClientOfOneNode() {
    node.channels.areOffered = false;
    System.setProperty(SETTING, "prefer");
    try {
      NodeClient client =
          new NodeClient(node.node(), KEYS, HttpClient.newHttpClient(), Clock.systemUTC());

      assertThat(client.call("GET", "/kms/data?key=k", Optional.empty(), PLENTY).has("value"))
          .isTrue();
    } finally {
      System.clearProperty(SETTING);
    }
  }

  @Test
  void blankPropertyDoesNotLiftTheVariablesRequirement(@TempDir Path directory) throws Exception {
    List<String> command =
        List.of(
            Programs.JDK.resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-D" + SETTING + "=",
            "-Dnova-kms.client.via=capsule",
            "-Dnova-kms.client.capsule-url=" + node.node().url(),
            "-cp",
            System.getProperty("java.class.path"),
            ConfiguredApp.class.getName());

    assertThat(Programs.run(directory, Map.of("NOVA_KMS_CLIENT_POST_QUANTUM", "require"), command))
        .contains("is 'require'");
  }

  @ParameterizedTest
  @CsvSource({"require, NOVA_KMS_CLIENT_VIA=nodes", "true, 'must be prefer, require or off'"})
  void capsuleModeRefusesASettingThatItCannotHonour(String value, String remedy) {
    var settings = Map.of(SETTING, value, "nova-kms.client.via", "capsule");

    assertThatIllegalStateException()
        .isThrownBy(new ClientSettings(settings::get)::connect)
        .withMessageContainingAll("NOVA_KMS_CLIENT_POST_QUANTUM", remedy);
  }

  private static FakeNode serving() {
    FakeNode node = new FakeNode(KEYS.teePubkey());
    node.answer = body -> Json.object().put("key", "k").put("value", "").put("updated_at_ms", 1);
    return node;
  }

  private NovaKms client(PostQuantum mode, FakeNode... listed) {
    InstanceKeys recording =
        proxy(
            (self, method, arguments) -> {
              if (method.getName().equals("sign")) {
                signed.add((String) arguments[0]);
              }
              return method.invoke(KEYS, arguments);
            });
    Nodes nodes = Nodes.listed(Stream.of(listed).map(FakeNode::node).toList());
    return new ClusterKms(
        new Cluster(nodes.withPostQuantum(mode), recording, HTTP, FewRounds::new, () -> 0), PLENTY);
  }

  private NodeClient nodeClient(PostQuantum mode) {
    return new NodeClient(
        node.node(),
        KEYS,
        HTTP,
        Clock.systemUTC(),
        Optional.empty(),
        Optional.empty(),
        mode,
        time -> {});
  }

  private NodeClient listedAsOlder() {
    Node older = new Node(node.node().url(), node.keys.wallet(), node.keys.teePubkey(), false);
    return new NodeClient(
        older,
        KEYS,
        HTTP,
        Clock.systemUTC(),
        Optional.empty(),
        Optional.empty(),
        PostQuantum.PREFER,
        time -> {});
  }

  /** Returns a session that has fallen back to envelopes, for a node that now offers channels. */
  private Session sessionWhoseRecheckIsDue() {
    Exchanges exchanges =
        new Exchanges(node.node(), KEYS, Optional.empty(), HTTP, Clock.systemUTC(), time -> {});
    Session session = new Session(node.node(), exchanges, PostQuantum.PREFER, Duration.ZERO);
    node.channels.areOffered = false;
    session.giveBack(session.next(Deadline.in(PLENTY)));
    node.channels.areOffered = true;
    return session;
  }

  /** Opens a channel with a read whose response has no seal, so the client keeps no nonce. */
  private void useUpTheNonce(NodeClient client) {
    node.rawBody = "{}";
    assertThatThrownBy(() -> read(client, PLENTY)).hasMessageContaining("did not seal it");
    node.rawBody = null;
  }

  private static JsonNode read(NodeClient client, Duration limit) {
    return client.call("GET", Requests.GET + "k", Optional.empty(), limit);
  }

  private static InstanceKeys proxy(InvocationHandler handler) {
    Class<?>[] type = {InstanceKeys.class};
    return (InstanceKeys) Proxy.newProxyInstance(type[0].getClassLoader(), type, handler);
  }

  /** Prints why its settings give it no client. It makes no call. */
  static final class ConfiguredApp {
    private ConfiguredApp() {}

    public static void main(String[] arguments) {
      try {
        NovaKms.configured().close();
      } catch (IllegalStateException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}

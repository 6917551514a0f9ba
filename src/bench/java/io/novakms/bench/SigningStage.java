package io.novakms.bench;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ClientAddress;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.grant.Rights;
import io.novakms.http.api.KeyGuard;
import io.novakms.keys.Grants;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.policy.Policy;
import io.novakms.testing.ManualTime;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import tools.jackson.databind.JsonNode;

/** A sole node inside this process that serves one app, without a server or an audit log. */
final class SigningStage implements AutoCloseable {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ClientAddress CLIENT =
      new ClientAddress(InetAddress.getLoopbackAddress(), false);

  private static final AppId APP = AppId.of(49);

  private final Logger audit = Logger.getLogger("io.novakms.audit");
  private final Level auditLevel = audit.getLevel();
  private final ManualTime time = new ManualTime();
  private final TestNode node =
      new TestNode(
          TestSettings.with(
              Map.of(
                  "RATE_LIMIT_PER_MINUTE",
                  "10000000",
                  "KMS_APP_RATE_EXCEPTIONS",
                  "49=10000000",
                  "KMS_GATE_LEASE_SECONDS",
                  "3600")),
          time,
          time,
          Runnable::run);
  private final NodeEntry entry = new NodeEntry(node.graph, time);
  private final TestCaller app = new TestCaller(CallerKind.APP, node);

  SigningStage() {
    audit.setLevel(Level.OFF);
    node.heart.open();
    node.registry.put(app.wallet(), () -> app.instanceOf(APP));
  }

  TestNode node() {
    return node;
  }

  /** Returns a caller that holds a grant of the app with {@code rights}. */
  TestCaller holder(String... rights) {
    TestCaller holder = new TestCaller(CallerKind.APP, node);
    Grant.Holder keys = new Grant.Holder(holder.wallet(), holder.publicKey(), Optional.empty());
    String unsigned =
        node.graph
            .bean(Grants.class)
            .issue(
                node.secret,
                app.instanceOf(APP),
                "job",
                keys,
                Rights.parse(List.of(rights)),
                Duration.ofDays(1))
            .unsignedToken();
    holder.hold(unsigned + "." + app.sign(GrantToken.issuerText(unsigned)));
    return holder;
  }

  /** Returns a further entry of the node, which has {@code guard}. */
  NodeEntry entry(KeyGuard guard) {
    return new NodeEntry(node.graph, time, guard);
  }

  /** Returns the address of the app's signing key {@code name} under {@code policy}. */
  Wallet address(String name, JsonNode policy) {
    try (SigningKey key =
        node.secret
            .keys()
            .signingKey(APP, Policy.parse(policy).hash(), SigningAlgorithm.SECP256K1, name)) {
      return key.address().orElseThrow();
    }
  }

  /** Moves the node's clock and its newest block on by {@code span}. */
  void pass(Duration span) {
    time.advance(span);
    node.world.chainFacts.setBlockTime(time.instant().getEpochSecond());
    node.heart.open();
  }

  /** Sends {@code body} to {@code route}, and returns the node's CPU time without the client's. */
  double micros(String route, JsonNode body) {
    return micros(entry, route, body);
  }

  /** As above, through another entry of the same node. */
  double micros(NodeEntry through, String route, JsonNode body) {
    return micros(through, app, route, body);
  }

  /** As above, for the {@link #holder} of a grant. */
  double micros(TestCaller holder, String route, JsonNode body) {
    return micros(entry, holder, route, body);
  }

  private double micros(NodeEntry through, TestCaller caller, String route, JsonNode body) {
    Map<String, String> headers = new HashMap<>(caller.proof(node.nonces.issue(CLIENT)));
    headers.put("Content-Type", "application/json");
    byte[] envelope = caller.seal(body).toString().getBytes(StandardCharsets.UTF_8);
    PeerHttp.Request request =
        new PeerHttp.Request(
            "POST", URI.create(TestNode.URL + route), headers, Optional.of(envelope));
    long start = THREADS.getCurrentThreadCpuTime();
    PeerHttp.Answer response = through.answer("127.0.0.1", request);
    long nanos = THREADS.getCurrentThreadCpuTime() - start;
    String text = new String(response.body(), StandardCharsets.UTF_8);
    if (response.status() != PeerHttp.Head.OK) {
      throw new IllegalStateException(text);
    }
    for (JsonNode result : caller.open(text).path("results")) {
      if (result.path("status").intValue() != PeerHttp.Head.OK) {
        throw new IllegalStateException(result.toString());
      }
    }
    return nanos / 1e3;
  }

  @Override
  public void close() {
    audit.setLevel(auditLevel);
  }
}

package io.novakms.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ClientAddress;
import io.novakms.model.AppId;
import io.novakms.peer.PeerHttp;
import io.novakms.policy.PolicyVectors;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The node's CPU time for a request to sign a token transfer, with a policy and without one, by
 * turns. It excludes the application server and the audit log, which cost the same in both cases,
 * so a deployed node's ratio is lower.
 */
final class PolicyPart implements Part {
  private static final int PAIRS = 10_000;
  private static final double TARGET = 1.2;
  private static final URI SIGN = URI.create(TestNode.URL + "/kms/sign");
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ClientAddress CLIENT =
      new ClientAddress(InetAddress.getLoopbackAddress(), false);

  @Override
  public String name() {
    return "policy";
  }

  @Override
  public void measure(Settings settings, Report report) {
    JsonNode example = PolicyVectors.CASES.at("/evaluations/0");
    ObjectNode plain = example.get("request").<ObjectNode>deepCopy().put("key", "k");
    ObjectNode restricted = plain.deepCopy().set("policy", example.get("policy"));
    Logger audit = Logger.getLogger("io.novakms.audit");
    Level level = audit.getLevel();
    audit.setLevel(Level.OFF);
    try {
      Stage stage = Stage.create();
      double without = 0;
      double with = 0;
      // The first half warms the JVM up.
      for (int i = -PAIRS; i < PAIRS; i++) {
        double weight = i < 0 ? 0 : 1.0 / PAIRS;
        without += weight * stage.micros(plain);
        with += weight * stage.micros(restricted);
      }
      report.add(Figure.of(name(), "sign without a policy", without, "µs"));
      report.add(Figure.of(name(), "sign with a policy", with, "µs"));
      report.add(
          Target.below("sign with a policy, against without", TARGET, with / without, "times"));
    } finally {
      audit.setLevel(level);
    }
  }

  /** A node that serves one app. */
  private record Stage(TestNode node, NodeEntry entry, TestCaller app) {
    static Stage create() {
      ManualTime time = new ManualTime();
      Map<String, String> unlimited = Map.of("RATE_LIMIT_PER_MINUTE", "10000000");
      TestNode node = new TestNode(TestSettings.with(unlimited), time, time, Runnable::run);
      node.heart.open();
      TestCaller app = new TestCaller(CallerKind.APP, node);
      node.registry.put(app.wallet(), () -> app.instanceOf(AppId.of(49)));
      return new Stage(node, new NodeEntry(node.graph, time), app);
    }

    /** Sends {@code body}, and returns the node's CPU time without the client's. */
    double micros(JsonNode body) {
      Map<String, String> headers = new HashMap<>(app.proof(node.nonces.issue(CLIENT)));
      headers.put("Content-Type", "application/json");
      byte[] envelope = app.seal(body).toString().getBytes(StandardCharsets.UTF_8);
      PeerHttp.Request request = new PeerHttp.Request("POST", SIGN, headers, Optional.of(envelope));
      long start = THREADS.getCurrentThreadCpuTime();
      PeerHttp.Answer response = entry.answer("127.0.0.1", request);
      long nanos = THREADS.getCurrentThreadCpuTime() - start;
      if (response.status() != PeerHttp.Head.OK) {
        throw new IllegalStateException(new String(response.body(), StandardCharsets.UTF_8));
      }
      return nanos / 1e3;
    }
  }
}

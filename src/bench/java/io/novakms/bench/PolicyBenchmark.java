package io.novakms.bench;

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
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * The node's work for one request to sign a token transfer, with and without a policy. It excludes
 * the application server and the audit log, which cost the same in both cases.
 */
@State(Scope.Thread)
public class PolicyBenchmark {
  private static final URI SIGN = URI.create(TestNode.URL + "/kms/sign");
  private static final ClientAddress CLIENT =
      new ClientAddress(InetAddress.getLoopbackAddress(), false);

  /** Held, because a logger that is collected forgets its level. */
  private final Logger audit = Logger.getLogger("io.novakms.audit");

  @Param({"false", "true"})
  boolean policy;

  private TestNode node;
  private NodeEntry entry;
  private TestCaller app;
  private ObjectNode body;
  private PeerHttp.Request request;

  /** Starts a node that knows one app. */
  @Setup
  public void prepare() {
    audit.setLevel(java.util.logging.Level.OFF);
    ManualTime time = new ManualTime();
    node =
        new TestNode(
            TestSettings.with(Map.of("RATE_LIMIT_PER_MINUTE", "10000000")),
            time,
            time,
            Runnable::run);
    node.heart.open();
    entry = new NodeEntry(node.graph, time);
    app = new TestCaller(CallerKind.APP, node);
    node.registry.put(app.wallet(), () -> app.instanceOf(AppId.of(49)));
    body = PolicyVectors.CASES.at("/evaluations/0/request").<ObjectNode>deepCopy().put("key", "k");
    if (policy) {
      body.set("policy", PolicyVectors.CASES.at("/evaluations/0/policy"));
    }
  }

  /** Signs and seals the next request, which is the client's work and is not measured. */
  @Setup(Level.Invocation)
  public void nextRequest() {
    Map<String, String> headers = new HashMap<>(app.proof(node.nonces.issue(CLIENT)));
    headers.put("Content-Type", "application/json");
    byte[] envelope = app.seal(body).toString().getBytes(StandardCharsets.UTF_8);
    request = new PeerHttp.Request("POST", SIGN, headers, Optional.of(envelope));
  }

  /** From the headers and bytes of the request to those of the response. */
  @Benchmark
  public PeerHttp.Answer sign() {
    PeerHttp.Answer response = entry.answer("127.0.0.1", request);
    if (response.status() != PeerHttp.Head.OK) {
      throw new IllegalStateException(new String(response.body(), StandardCharsets.UTF_8));
    }
    return response;
  }
}

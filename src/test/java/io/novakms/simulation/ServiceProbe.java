package io.novakms.simulation;

import static io.novakms.simulation.LockCalls.object;

import io.novakms.http.api.StatusResource;
import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** An app that makes one call of each kind, and notes what the node's verdict said about it. */
final class ServiceProbe {
  private static final String DATA = "/kms/data";
  private static final String PLAIN = "plain";
  private static final String CLAIMED = "claimed";
  private static final Payments KEY = new Payments("probe", 1_000_000, 300);

  /** A node that gives one of these codes has decided the call. */
  private static final Set<String> DECIDED = Set.of("not_found", "conflict");

  /** The kinds of calls, in the order in which they are made. */
  enum Call {
    KEY(Service.KEYS),
    WRITE(Service.WRITES),
    READ(Service.READS),
    LIST(Service.READS),
    CONDITIONAL_WRITE(Service.CONDITIONAL_WRITES),
    PAYMENT(Service.PAYMENTS),
    LOCK(Service.LOCKS);

    private final Service service;

    Call(Service service) {
      this.service = service;
    }
  }

  /** A reply, with the node's verdict on its kind of call just before and just after it. */
  record Outcome(Reply reply, Optional<Refusal> before, Optional<Refusal> after) {
    boolean isServed() {
      return isDecided(reply);
    }

    boolean agreesWithVerdict() {
      return before.isEmpty() == isServed() || after.isEmpty() == isServed();
    }

    @Override
    public String toString() {
      return reply.status() + " " + reply.code() + " " + reply.message();
    }
  }

  private final AppClient client;
  private String version = "";
  private int calls;

  ServiceProbe(AppClient client) {
    this.client = client;
    // A lock is answered only after its node has waited for the members that are down.
    client.waitFor(Duration.ofMinutes(1));
  }

  AppClient client() {
    return client;
  }

  /** Makes the call. The caller must run in the app's process. */
  Outcome make(Call call, Machine node) {
    Optional<Refusal> before = verdict(node, call);
    Reply reply = send(call, node);
    return new Outcome(reply, before, verdict(node, call));
  }

  /** Returns whether the node has the value that {@link Call#READ} asks for. */
  boolean isStoredAt(Machine node) {
    return History.contents(node).containsKey(client.app() + "/" + PLAIN);
  }

  private Reply send(Call call, Machine node) {
    int number = ++calls;
    return switch (call) {
      case KEY -> client.call(node, "POST", "/kms/derive", object().put("path", "probe"));
      case WRITE -> client.call(node, "PUT", DATA, DataCalls.value(PLAIN, "v" + number));
      case READ -> client.get(node, DATA + "?key=" + PLAIN);
      case LIST -> client.get(node, DATA);
      case CONDITIONAL_WRITE -> claim(node, DataCalls.value(CLAIMED, "v" + number));
      case PAYMENT -> client.call(node, "POST", "/kms/sign", KEY.pay(number, 1));
      case LOCK ->
          client.callAsPerson(
              node, "/apps/" + client.app() + "/locks/disable", object().put("name", "k" + number));
    };
  }

  /** Repeats the write after a conflict, which names the present version, so that it is stored. */
  private Reply claim(Machine node, ObjectNode write) {
    Reply first = claimOnce(node, write.deepCopy());
    return first.code().equals("conflict") ? claimOnce(node, write) : first;
  }

  private Reply claimOnce(Machine node, ObjectNode write) {
    ObjectNode conditional =
        version.isEmpty() ? write.put("if_absent", true) : write.put("if_version", version);
    Reply reply = client.call(node, "PUT", DATA, conditional);
    if (isDecided(reply)) {
      version = reply.body().path("version").asString("");
    }
    return reply;
  }

  private static boolean isDecided(Reply reply) {
    return reply.isOk() || DECIDED.contains(reply.code());
  }

  private static Optional<Refusal> verdict(Machine node, Call call) {
    JsonNode verdict = node.node().bean(StatusResource.class).status().at("/node/verdict");
    return ServiceVerdict.parse(verdict).orElseThrow().outcomes().get(call.service);
  }
}

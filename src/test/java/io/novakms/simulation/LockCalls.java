package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;

import io.novakms.simulation.AppClient.Reply;
import io.novakms.store.Change;
import io.novakms.store.KeyRecordName;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Requests about locks, which {@code person} signs for the app of a simulated cluster. */
record LockCalls(ChangingCluster cluster, AppClient person) {
  /** Creates the calls of the app's owner. */
  LockCalls(ChangingCluster cluster) {
    this(cluster, cluster.app());
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns the members that had not confirmed a successful change. */
  static List<String> pending(Reply reply) {
    return ok(reply).get("pending").valueStream().map(JsonNode::asString).toList();
  }

  /** Returns the keys of the key records that {@code node} holds. */
  static List<String> keyRecords(Machine node) {
    return node.allRecords().stream()
        .filter(change -> KeyRecordName.isKeyRecord(change.app(), change.record().key()))
        .map(Change::record)
        .map(record -> record.key())
        .toList();
  }

  Reply send(Machine node, String route, ObjectNode fields) {
    String path = "/apps/" + cluster.app().app() + "/" + route;
    return cluster.nodes().within(person.process(), () -> person.callAsPerson(node, path, fields));
  }

  Reply disable(Machine node, String name) {
    return send(node, "locks/disable", object().put("name", name));
  }

  Reply enable(Machine node, String name) {
    return afterList(node, "enable", object().put("name", name));
  }

  Reply setMinimum(Machine node, int generation) {
    return afterList(node, "min-generation", object().put("generation", generation));
  }

  /** Sends a request that may lift all locks that exist now. */
  Reply afterList(Machine node, String route, ObjectNode fields) {
    return send(node, "locks/" + route, fields.put("revision", revision(node)));
  }

  long revision(Machine node) {
    return ok(send(node, "locks/list", object())).get("revision").asLong();
  }

  /** Sends a request of the app's instance. */
  Reply use(Machine node, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(node, "POST", route, body));
  }

  /** Returns the code of the refusal to derive {@code path}; empty if the key was served. */
  String derive(Machine node, String path) {
    return derive(node, path, 0);
  }

  String derive(Machine node, String path, int generation) {
    return use(node, "/kms/derive", object().put("path", path).put("generation", generation))
        .code();
  }
}

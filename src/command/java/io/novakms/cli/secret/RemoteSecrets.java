package io.novakms.cli.secret;

import io.novakms.caller.Change;
import io.novakms.cli.AppRoutes;
import io.novakms.cli.Output;
import io.novakms.cli.SideBySide;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One app's secrets, at whichever node answers. */
record RemoteSecrets(AppRoutes routes) {

  /**
   * Stores a secret, and returns its name, version and time.
   *
   * @param policy the callers that may read it; empty for all instances of the app
   * @param options further fields of the request, such as a condition
   */
  ObjectNode set(SecretName name, byte[] value, Optional<Policy> policy, ObjectNode options) {
    return shown(routes.caller().change(setting(name, value, policy, options)));
  }

  /**
   * Stores several secrets as {@link #set} does, in batches if the node takes them.
   *
   * @param onStored gets the result for each stored secret, in any thread
   */
  void setAll(
      Map<SecretName, byte[]> values,
      Optional<Policy> policy,
      ObjectNode options,
      BiConsumer<SecretName, ObjectNode> onStored) {
    List<SecretName> names = List.copyOf(values.keySet());
    if (names.size() > 1 && takesBatches()) {
      new SecretBatches(
              routes.caller(),
              route("batch"),
              name -> setting(name, values.get(name), policy, options),
              (name, response) -> onStored.accept(name, shown(response)))
          .store(names);
    } else {
      SideBySide.forEach(
          names, name -> onStored.accept(name, set(name, values.get(name), policy, options)));
    }
  }

  /** A node can't seal its refusal of an unknown route, which would leave every write in doubt. */
  private boolean takesBatches() {
    if (routes.caller().keys().grant().isPresent()) {
      return true;
    }
    return routes
        .call("secrets/list", Output.object().put("limit", 1))
        .path("takes_batches")
        .asBoolean(false);
  }

  private Change setting(
      SecretName name, byte[] value, Optional<Policy> policy, ObjectNode options) {
    ObjectNode request = options.deepCopy().put(policy.isPresent() ? "plaintext" : "value", value);
    policy.ifPresent(given -> request.set("policy", given.json()));
    return write("set", name, request);
  }

  private static ObjectNode shown(JsonNode response) {
    return response.asObject().retain("name", "version", "updated_at_ms", "policy_hash");
  }

  /** Deletes a secret. */
  ObjectNode delete(SecretName name, ObjectNode options) {
    return routes
        .caller()
        .change(write("delete", name, options))
        .asObject()
        .retain("name", "deleted");
  }

  /** Returns all pages of the list as one. */
  ObjectNode list() {
    ObjectNode all = Output.object().put("app_id", routes.app().value());
    ArrayNode secrets = all.putArray("secrets");
    boolean isComplete = true;
    ObjectNode request = Output.object();
    JsonNode page;
    do {
      page = routes.call("secrets/list", request);
      page.path("secrets").forEach(secrets::add);
      isComplete &= page.path("complete").asBoolean(false);
      request.set("after", page.get("next"));
    } while (page.hasNonNull("next"));
    return all.put("complete", isComplete);
  }

  /**
   * The id makes the write take effect once, whatever the cluster's write concern. {@code once}
   * adds the call's time, by which nodes that have lost a key's history still know that it is new.
   */
  private Change write(String operation, SecretName name, ObjectNode fields) {
    ObjectNode request =
        fields.deepCopy().put("name", name.text()).put("id", UUID.randomUUID().toString());
    return Change.ofPerson(route(operation), request, route("list")).once();
  }

  private String route(String operation) {
    return routes.path("secrets/" + operation);
  }
}

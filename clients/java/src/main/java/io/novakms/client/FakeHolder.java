package io.novakms.client;

import io.novakms.client.NovaKmsException.NotGranted;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Passes on to the fake only the requests that a grant allows. */
record FakeHolder(FakeCluster cluster, Grant grant) implements Requests {
  @Override
  public boolean isHolder() {
    return true;
  }

  @Override
  public Outcome ask(Request request, Deadline deadline) {
    cluster.grants().requireLive(grant, cluster.now());
    FakeRights rights = new FakeRights(grant.rights());
    JsonNode body = request.body().orElseGet(() -> FakeCluster.query(request.route()));
    require(!body.path("policy").has("callers"), "a key whose policy has callers");
    if (!request.isBatch() && !request.isList()) {
      check(request, body, rights);
    }
    Outcome outcome = cluster.ask(request, deadline);
    JsonNode response = outcome.content().orElseGet(Json::object);
    if (response.get("keys") instanceof ArrayNode keys) {
      keys.removeIf(key -> !rights.mayRead(key.asString("")));
    }
    if (Secrets.isReserved(body.path("key").asString(""))) {
      byte[] value = Base64.getDecoder().decode(response.path("value").asString(""));
      require(!Secrets.hasPolicy(value), "a secret with a policy");
    }
    return outcome;
  }

  private void check(Request request, JsonNode body, FakeRights rights) {
    String key = body.path("key").asString("");
    switch (request.method() + " " + request.route().split("\\?")[0]) {
      case "GET " + DATA ->
          require(
              key.equals(NodeClient.PROBE_PATH) || rights.mayRead(key),
              key.startsWith(Secrets.PREFIX)
                  ? "secret:" + key.substring(Secrets.PREFIX.length())
                  : "read:" + key);
      case "PUT " + DATA, "DELETE " + DATA -> require(rights.covers("write", key), "write:" + key);
      case "POST " + SIGN, "POST /kms/public-key" ->
          require(rights.covers("sign", key), "sign:" + key);
      case "POST /kms/derive" -> {
        String name =
            body.path("path").asString("")
                + Optional.of(body.path("context").asString(""))
                    .filter(context -> !context.isEmpty())
                    .map(context -> ":" + context)
                    .orElse("");
        require(
            name.equals(NodeClient.PROBE_PATH) || rights.covers("derive", name), "derive:" + name);
      }
      case "POST " + MessageKeys.ROUTE -> {
        String right = body.has("salt") ? "decrypt" : "encrypt";
        require(rights.covers(right, ""), right);
      }
      default -> require(false, request.route());
    }
  }

  private void require(boolean isAllowed, String what) {
    if (!isAllowed) {
      throw new NotGranted(
          "the fake says 403 not_granted: " + grant + " does not allow " + what, null);
    }
  }
}

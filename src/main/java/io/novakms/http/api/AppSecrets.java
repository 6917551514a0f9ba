package io.novakms.http.api;

import static io.novakms.model.BatchLimits.MAX_OPERATIONS;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.grant.Right;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.SecretOperation;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.PolicyHash;
import io.novakms.model.SecretName;
import io.novakms.store.DataRecord;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sets, deletes and lists an app's secrets for one of its admins. A secret is an ordinary value
 * under {@value SecretName#KEY_PREFIX}. Nothing here returns a value or reaches another key.
 */
@Dependent
public record AppSecrets(AppData data, NodeMetrics metrics) {
  private static final int MAX_PAGE = 1_000;

  /** The JSON of a listed secret without its name, at most. */
  private static final int ENTRY_BYTES = 168;

  /** Writes and lists through {@code data}. */
  @Inject
  public AppSecrets {}

  JsonNode set(AppRequest request) {
    Write write = new Write(request);
    return write.response(data.steps().run(request, write.begin()));
  }

  /** Stores the entries of {@code secrets} as {@link #set} does, in shared rounds. */
  JsonNode setAll(AppRequest request) {
    List<JsonNode> entries = entries(request.body().path("secrets"));
    request.countAs(OperationCost.requests(OperationCost.ORDINARY * entries.size()));
    // The entries have events of their own.
    request.audit().onlyFailures();
    return BatchOperations.inTurn(
        data, request, entries.size(), entries.size(), () -> writeAll(request, entries));
  }

  private static List<JsonNode> entries(JsonNode secrets) {
    List<JsonNode> entries = secrets.isArray() ? secrets.valueStream().toList() : List.of();
    long names = entries.stream().map(AppSecrets::name).distinct().count();
    if (names == 0 || names > MAX_OPERATIONS || names < entries.size()) {
      throw KmsException.badRequest(
          "'secrets' must be an array of 1 to " + MAX_OPERATIONS + " secrets with different names");
    }
    return entries;
  }

  private JsonNode writeAll(AppRequest request, List<JsonNode> entries) {
    List<Write> writes =
        entries.stream()
            .map(entry -> new Write(request.operation(entry, "secret.set", request::reserveTexts)))
            .toList();
    Iterator<Attempt<JsonNode>> attempts =
        data.steps().runAll(request, writes, Write::begin).iterator();

    ObjectNode response = request.response();
    ArrayNode results = response.putArray("results");
    for (Write write : writes) {
      Attempt<JsonNode> written = attempts.next();
      results.add(
          BatchOperations.result(
              Attempt.of(() -> write.response(written.get())), write.request.audit()));
    }
    return response;
  }

  /** The write of one secret. */
  private final class Write {
    private final AppRequest request;
    private Optional<PolicyHash> policy = Optional.empty();

    Write(AppRequest request) {
      this.request = request;
    }

    DataStep begin() {
      ObjectNode body = withKey(request);
      if (!SecretUnderPolicy.isRequested(body)) {
        return data.beginSecretWrite(request.withBody(body));
      }
      SecretName name = name(body);
      request.audit().target(Target.key(name.key()));
      SecretUnderPolicy asked = new SecretUnderPolicy(body);
      policy = Optional.of(asked.policy().hash());
      String value = asked.value(request.secret(), request.caller(), name, data.maxValueBytes());
      return data.beginWrite(request.withBody(body.put("value", value)));
    }

    JsonNode response(JsonNode written) {
      policy.ifPresent(hash -> ((ObjectNode) written).put("policy_hash", hash.toString()));
      return withName(request, written, SecretOperation.SET);
    }
  }

  JsonNode delete(AppRequest request) {
    return withName(
        request, data.delete(request.withBody(withKey(request))), SecretOperation.DELETE);
  }

  JsonNode list(AppRequest request) {
    request.require(Right.Kind.INSPECT, "");
    Fields fields = request.fields();
    int limit = (int) fields.number("limit", MAX_PAGE, 1, 10L * MAX_PAGE);
    int count = Math.min(limit, MAX_PAGE);
    Optional<String> after = Optional.of(SecretName.KEY_PREFIX + fields.text("after", ""));

    KeyLists.Keys listed = data.lists().secrets(request, after, count + 1);
    List<String> found = listed.all();
    List<String> keys = found.subList(0, Math.min(count, found.size()));
    request.reserveTexts(keys.stream().mapToLong(key -> key.length() + ENTRY_BYTES).sum());

    ObjectNode page = request.response();
    page.put("complete", listed.isComplete()).put("takes_batches", true);
    ArrayNode secrets = page.putArray("secrets");
    for (DataRecord record : data.lists().records(request, keys)) {
      secrets
          .addObject()
          .put("name", nameOf(record.key()))
          .put("version", record.valueVersion())
          .put("updated_at_ms", record.updatedAtMs())
          .put("expires_at_ms", record.ttlMs() == 0 ? null : record.expiresAtMs());
    }
    metrics.secrets().add(SecretOperation.LIST);
    return found.size() > count ? page.put("next", nameOf(keys.get(count - 1))) : page;
  }

  /** Returns a copy of the body with the secret's key, whatever key the request may name. */
  private static ObjectNode withKey(AppRequest request) {
    String key = name(request.body()).key();
    ObjectNode body = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) request.body());
    return body.put("key", key);
  }

  private ObjectNode withName(AppRequest request, JsonNode response, SecretOperation counted) {
    metrics.secrets().add(counted);
    return ((ObjectNode) response).put("name", name(request.body()).text()).without("key");
  }

  private static SecretName name(JsonNode body) {
    return Fields.parse(new Fields(body).text("name"), SecretName::new, "'name' is invalid: ");
  }

  private static String nameOf(String key) {
    return key.substring(SecretName.KEY_PREFIX.length());
  }
}

package io.novakms.http.api;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.message.Fields;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.SecretMeters;
import io.novakms.metrics.SecretMeters.Operation;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretName;
import io.novakms.registry.AppCaller;
import io.novakms.store.DataRecord;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sets, deletes and lists an app's secrets for one of its admins. A secret is an ordinary value
 * under {@value SecretName#KEY_PREFIX}. Nothing here returns a value or reaches another key.
 */
@Dependent
public class AppSecrets {
  private static final int MAX_PAGE = 1_000;

  /** The JSON of a listed secret without its name, at most. */
  private static final int ENTRY_BYTES = 128;

  private final AppData data;
  private final SecretMeters meters;

  /** Writes and lists through {@code data}. */
  @Inject
  public AppSecrets(AppData data, NodeMetrics metrics) {
    this.data = data;
    this.meters = metrics.secrets();
  }

  JsonNode set(AuthenticatedRequest<AppCaller> request) {
    return underName(request, this::write, Operation.SET);
  }

  private JsonNode write(AuthenticatedRequest<AppCaller> request) {
    ObjectNode body = (ObjectNode) request.body();
    if (!SecretUnderPolicy.isRequested(body)) {
      return data.writeSecret(request);
    }
    SecretName name = name(new Fields(body).text("name"));
    request.audit().target(Target.key(name.key()));
    SecretUnderPolicy asked = new SecretUnderPolicy(body);
    String value = asked.value(request.secret(), request.caller(), name, data.maxValueBytes());
    ObjectNode encrypted = body.objectNode().setAll(body);
    ObjectNode response = (ObjectNode) data.write(request.withBody(encrypted.put("value", value)));
    return response.put("policy_hash", asked.policy().hash().toString());
  }

  JsonNode delete(AuthenticatedRequest<AppCaller> request) {
    return underName(request, data::delete, Operation.DELETE);
  }

  JsonNode list(AuthenticatedRequest<AppCaller> request) {
    Fields fields = new Fields(request.body());
    int limit = (int) fields.number("limit", MAX_PAGE, 1, 10L * MAX_PAGE);
    int count = Math.min(limit, MAX_PAGE);
    Optional<String> after = Optional.of(SecretName.KEY_PREFIX + fields.text("after", ""));
    AppId app = request.caller().appId();
    KeyLists.Keys listed =
        data.lists().keys(request, SecretName.KEY_PREFIX, after, count + 1, ReadMode.DEFAULT);
    List<String> found = listed.all();
    List<String> keys = found.subList(0, Math.min(count, found.size()));
    request.reserveTexts(keys.stream().mapToLong(key -> key.length() + ENTRY_BYTES).sum());

    ObjectNode page = JsonNodeFactory.instance.objectNode().put("app_id", app.value());
    ArrayNode secrets = page.put("complete", listed.isComplete()).putArray("secrets");
    for (DataRecord record : data.lists().records(request, keys)) {
      secrets
          .addObject()
          .put("name", nameOf(record.key()))
          .put("version", record.valueVersion())
          .put("updated_at_ms", record.updatedAtMs());
    }
    meters.count(Operation.LIST);
    return found.size() > count ? page.put("next", nameOf(keys.get(count - 1))) : page;
  }

  /** Runs a request for the secret's key, whatever key the request itself may name. */
  private JsonNode underName(
      AuthenticatedRequest<AppCaller> request,
      Function<AuthenticatedRequest<AppCaller>, JsonNode> operation,
      Operation counted) {
    SecretName name = name(new Fields(request.body()).text("name"));
    ObjectNode body = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) request.body());
    ObjectNode response =
        (ObjectNode) operation.apply(request.withBody(body.put("key", name.key())));
    meters.count(counted);
    response.remove("key");
    return response.put("name", name.text());
  }

  private static SecretName name(String text) {
    try {
      return new SecretName(text);
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, "'name' is invalid: " + e.getMessage(), e);
    }
  }

  private static String nameOf(String key) {
    return key.substring(SecretName.KEY_PREFIX.length());
  }
}

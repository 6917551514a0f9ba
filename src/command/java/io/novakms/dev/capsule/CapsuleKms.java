package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.number;
import static io.novakms.dev.capsule.CapsuleJson.object;
import static io.novakms.dev.capsule.CapsuleJson.text;

import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.Transport;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.CapsuleServer.Response;
import io.novakms.model.KmsException;
import io.novakms.model.Require;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /v1/kms} routes, with the behavior of the KMS proxy in nova-enclave-capsule 1.8.1.
 * That includes its flaws, so that apps meet them in development: any 404 outweighs every other
 * error, and a key with a space can be written but not read. The three rounds, the reserved paths
 * and the refusal of empty keys and values are those of the runtime's published source ({@code
 * call_kms_json_internal}, {@code derive_key} and {@code kv_put}).
 */
final class CapsuleKms {
  private static final int ROUNDS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String RESERVED_PATHS = "wallet/eth/app/";
  private static final String DATA = "/kms/data";
  private static final int DEFAULT_LENGTH = 32;
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;

  private final CapsuleIdentity identity;
  private final Map<NodeAddress, NodeCaller> callers = new ConcurrentHashMap<>();
  private volatile Optional<Cluster> cluster = Optional.empty();

  private record Cluster(Supplier<List<NodeAddress>> nodes, Transport transport, CallerKeys keys) {}

  CapsuleKms(CapsuleIdentity identity) {
    this.identity = identity;
  }

  /** Adds the routes to {@code server}. They answer 400 until {@link #connect} is called. */
  void addTo(CapsuleServer server) {
    server.serve("POST", "/v1/kms/derive", body -> respond(this::derive, body));
    server.serve("POST", "/v1/kms/kv/get", body -> respond(this::get, body));
    server.serve("POST", "/v1/kms/kv/put", body -> respond(this::put, body));
    server.serve("POST", "/v1/kms/kv/delete", body -> respond(this::delete, body));
  }

  void connect(Supplier<List<NodeAddress>> nodes, Transport transport) {
    CryptoProviders crypto = CryptoProviders.available();
    cluster =
        Optional.of(new Cluster(nodes, transport, new CallerKeys(identity.keys(crypto), crypto)));
  }

  /**
   * Returns the app's value of {@code key}.
   *
   * @throws CallException if no node answered
   */
  Optional<byte[]> read(String key) {
    return find(key).map(Base64.getDecoder()::decode);
  }

  /**
   * Stores a value of the app, without an expiry.
   *
   * @throws CallException if no node succeeded
   */
  void write(String key, byte[] value) {
    put(object().put("key", key).put("value", Base64.getEncoder().encodeToString(value)));
  }

  private Cluster connected() {
    return cluster.orElseThrow(
        () -> new IllegalArgumentException("KMS integration not configured"));
  }

  private Response respond(Function<JsonNode, Response> operation, byte[] body) {
    try {
      // The runtime reports a missing cluster before it reads the request.
      connected();
      return operation.apply(CapsuleServer.parse(body));
    } catch (CallException e) {
      return Response.text(BAD_REQUEST, describe(e));
    } catch (KmsException e) {
      return Response.unavailable(e.getMessage());
    }
  }

  private Response derive(JsonNode request) {
    String path = filled(request, "path");
    boolean isReserved = path.strip().startsWith(RESERVED_PATHS);
    Require.that(!isReserved, "KMS derive path is reserved and cannot be requested by app");
    ObjectNode body =
        object()
            .put("path", path)
            .put("context", request.has("context") ? text(request, "context") : "")
            .put("length", number(request, "length", DEFAULT_LENGTH));
    JsonNode derived = ask("POST", "/kms/derive", Optional.of(body));
    return Response.json(OK, object().put("key", derived.path("key").asString("")));
  }

  private Response get(JsonNode request) {
    Optional<String> value = find(filled(request, "key"));
    return Response.json(
        value.isPresent() ? OK : NOT_FOUND,
        object().put("found", value.isPresent()).put("value", value.orElse(null)));
  }

  private Optional<String> find(String key) {
    String route = DATA + "/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
    try {
      return Optional.of(ask("GET", route, Optional.empty()).path("value").asString(""));
    } catch (CallException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private Response put(JsonNode request) {
    ObjectNode body =
        object()
            .put("key", filled(request, "key"))
            .put("value", filled(request, "value"))
            .put("ttl_ms", number(request, "ttl_ms", 0));
    ask("PUT", DATA, Optional.of(body));
    return Response.json(OK, object().put("success", true));
  }

  private Response delete(JsonNode request) {
    ask("DELETE", DATA, Optional.of(object().put("key", filled(request, "key"))));
    return Response.json(OK, object().put("success", true));
  }

  /** Returns the first success. Otherwise throws a 404 if there was one, else the last failure. */
  private JsonNode ask(String method, String route, Optional<ObjectNode> body) {
    Cluster known = connected();
    List<NodeAddress> nodes = known.nodes().get();
    CallException reported = null;
    for (int round = 0; round < ROUNDS; round++) {
      for (NodeAddress node : nodes) {
        try {
          return callers
              .computeIfAbsent(node, at -> NodeCaller.asApp(at, known.keys(), known.transport()))
              .call(method, route, body, TIMEOUT);
        } catch (CallException e) {
          reported = reported != null && reported.status() == NOT_FOUND ? reported : e;
        }
      }
    }
    throw reported != null
        ? reported
        : KmsException.unavailable("registry discovery returned no ACTIVE KMS nodes");
  }

  private static String describe(CallException failure) {
    if (failure.status() == 0 || failure.status() == OK) {
      return failure.said();
    }
    ObjectNode error = object().put("code", failure.code()).put("message", failure.said());
    return "KMS HTTP " + failure.status() + ": " + error;
  }

  private static String filled(JsonNode request, String field) {
    String text = text(request, field);
    // Clients recognize a refusal by these words.
    String subject = field.equals("path") ? "KMS derive " : "KMS KV ";
    Require.that(!text.isBlank(), subject + field + " cannot be empty");
    return text;
  }
}

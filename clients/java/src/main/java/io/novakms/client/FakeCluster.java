package io.novakms.client;

import io.novakms.client.FakeKms.Failure;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Answers the protocol's requests from memory, so that the fake shares the real client's code. */
final class FakeCluster implements Requests {
  private static final String INJECTED = "the test injected this failure into the fake";

  private record Injected(Function<String, NovaKmsException> failure, boolean isAfterEffect) {}

  private final FakeStore store = new FakeStore();
  private final FakeLocks locks = new FakeLocks();
  private final FakeGrants grants = new FakeGrants();
  private final Queue<Injected> injected = new ArrayDeque<>();
  private FakeKeys keys;
  private Instant now = Instant.now();
  private PolicyCheck.Caller caller =
      new PolicyCheck.Caller(1, now.getEpochSecond(), "0x" + "0".repeat(64));

  FakeCluster(FakeKeys keys) {
    this.keys = keys;
  }

  @Override
  public synchronized Outcome ask(Request request, Deadline deadline) {
    if (request.isBatch()) {
      // The client falls back to single requests, which have the same results.
      return new Outcome(Optional.empty(), false);
    }
    Injected failure = injected.poll();
    if (failure != null && !failure.isAfterEffect()) {
      throw failure.failure().apply(INJECTED);
    }
    Optional<JsonNode> response;
    try {
      response = answer(request);
    } catch (IllegalArgumentException e) {
      throw new NovaKmsException.Refused("the fake says 400 bad_request: " + e.getMessage(), e);
    }
    if (failure != null) {
      throw failure.failure().apply(INJECTED);
    }
    return new Outcome(response, false);
  }

  private Optional<JsonNode> answer(Request request) {
    Fields body = new Fields("", request.body().orElseGet(() -> query(request.route())));
    boolean isOnlyPublicKey =
        request.route().equals("/kms/public-key") && !body.json().has("usage");
    if (!isOnlyPublicKey && !PolicyCheck.canEvaluate(request.extensions(), body.get("policy"))) {
      throw new NovaKmsException.Refused(
          "the fake does not evaluate "
              + String.join(" or ", request.extensions())
              + ". Test this policy against `nova-kms dev`, or inject a refusal with exceedBudgetNext",
          null);
    }
    PolicyCheck check = new PolicyCheck(caller, now.getEpochSecond());
    FakeKeyRoutes routes = new FakeKeyRoutes(keys, body);
    if (request.route().equals("/kms/derive") || request.route().equals(SIGN)) {
      locks.check(body.json());
    } else if (body.json().has("default_generation")) {
      locks.checkGeneration(0);
    }
    long millis = now.toEpochMilli();
    return switch (request.method() + " " + request.route().split("\\?")[0]) {
      case "POST /kms/derive" -> Optional.of(routes.derive(body, check));
      case "POST /kms/public-key" -> Optional.of(routes.publicKey(body));
      case "POST /kms/sign" -> Optional.of(routes.sign(body, check));
      case "POST " + ISSUE -> Optional.of(grants.issue(body, keys, now));
      case "POST " + MessageKeys.ROUTE -> Optional.of(messageKey(body, check));
      case "PUT /kms/data" -> store.put(body, millis);
      case "DELETE /kms/data" -> store.delete(body, millis);
      case "GET /kms/data" ->
          body.json().has("key") ? store.get(body, millis) : Optional.of(store.list(body, millis));
      default -> throw new IllegalStateException("the fake has no route " + request.route());
    };
  }

  /** Derives as an instance would, and finishes the key as a node does for a holder. */
  private JsonNode messageKey(Fields request, PolicyCheck check) {
    Optional<String> erasable = Responses.optional(request.json(), "erasable_key");
    Optional<String> salt = Responses.optional(request.json(), "salt");
    KeyInputs inputs =
        new KeyInputs(2, Hex.decode(salt.orElseGet(() -> request.get("nonce").text())), erasable);
    ObjectNode body = request.json().asObject().deepCopy().put("path", inputs.path());
    if (salt.isEmpty()) {
      body.put("generation", keys.generation());
    }
    locks.check(body);
    Fields derivation = new Fields("", body.put("length", Ciphertexts.KEY_BYTES));
    ObjectNode response = new FakeKeyRoutes(keys, derivation).derive(derivation, check).asObject();
    byte[] key =
        TeeKeys.concat(
            Responses.key(response, Ciphertexts.KEY_BYTES),
            erasable.map(this::seed).orElse(new byte[0]));
    return response
        .put("nonce", request.json().path("nonce").asString(""))
        .put("salt", Hex.encode(inputs.salt()))
        .put("key", Base64.getEncoder().encodeToString(Ciphertexts.messageKey(key, inputs)));
  }

  private byte[] seed(String name) {
    String key = ErasableKeys.PREFIX + name;
    Optional<JsonNode> stored =
        store.get(new Fields("", Json.object().put("key", key)), now.toEpochMilli());
    return ErasableKeys.seed(name, Responses.value(new Outcome(stored, false), key));
  }

  @Override
  public synchronized String sign(String text) {
    return Hex.prefixed(
        keys.clusterKey().sign(Wallets.hash(text.getBytes(StandardCharsets.UTF_8))));
  }

  FakeGrants grants() {
    return grants;
  }

  static ObjectNode query(String route) {
    ObjectNode parameters = Json.object();
    for (String parameter : route.substring(route.indexOf('?') + 1).split("&")) {
      String[] parts = parameter.split("=", 2);
      parameters.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    }
    return parameters;
  }

  private static NovaKmsException exception(Failure failure, String message) {
    return switch (failure) {
      case UNDECIDED -> new NovaKmsException.Undecided(message, null);
      case UNAVAILABLE -> new NovaKmsException.Unavailable(message, null);
      case NOT_REPLICATED -> new NovaKmsException.NotReplicated(message, null);
      case STORAGE_FULL -> new NovaKmsException.StorageFull(message, null);
      case REFUSED -> new NovaKmsException.Refused(message, null);
    };
  }

  synchronized void failNext(Failure failure, boolean isAfterEffect) {
    injected.add(new Injected(message -> exception(failure, message), isAfterEffect));
  }

  synchronized void failNext(Function<String, NovaKmsException> failure) {
    injected.add(new Injected(failure, false));
  }

  synchronized void store(String key, byte[] value) {
    ObjectNode body = Json.object().put("key", key);
    JsonNode present = store.get(new Fields("", body), now.toEpochMilli()).orElse(Json.object());
    if (Secrets.hasPolicy(Base64.getDecoder().decode(present.path("value").asString("")))
        && !Secrets.hasPolicy(value)) {
      throw new NovaKmsException.Conflict(
          "the secret has a policy: set it with a policy, or delete it first",
          present.path("version").asString(""),
          null);
    }
    body.put("value", Base64.getEncoder().encodeToString(value));
    store.put(new Fields("", body), now.toEpochMilli());
  }

  /**
   * Stores {@code value} encrypted for the callers of {@code policy}, without checking the caller.
   */
  synchronized void store(String key, byte[] value, Policy policy) {
    if (policy.json().has("allow")) {
      throw new IllegalArgumentException("a secret's policy must have only 'callers'");
    }
    byte[] associatedData = key.getBytes(StandardCharsets.UTF_8);
    KeyInputs inputs = KeyInputs.of(Row.borrowing(value, associatedData), Optional.empty());
    byte[] derived = keys.derive(inputs.path(), Ciphertexts.KEY_BYTES, Optional.of(policy));
    store(key, Ciphertexts.encrypt(derived, keys.generation(), inputs, value, associatedData));
  }

  synchronized int rotate() {
    keys = keys.rotated();
    return keys.generation();
  }

  FakeLocks locks() {
    return locks;
  }

  synchronized void setMinGeneration(int generation) {
    if (Generations.checked(generation) > keys.generation()) {
      throw new IllegalArgumentException(
          "the minimum must be at most the latest generation, which is " + keys.generation());
    }
    locks.setMinGeneration(generation);
  }

  synchronized Instant now() {
    return now;
  }

  synchronized void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("the fake's time can only move forward, not by " + time);
    }
    now = now.plus(time);
  }

  synchronized void setCaller(PolicyCheck.Caller caller) {
    this.caller = caller;
  }
}

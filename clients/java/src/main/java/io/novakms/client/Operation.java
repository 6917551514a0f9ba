package io.novakms.client;

import io.novakms.client.Requests.Outcome;
import io.novakms.client.Requests.Request;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One operation of a {@link NovaKms#batch batch}. Each factory method has the arguments, the result
 * and the guarantees of the {@link NovaKms} method of the same name. Immutable.
 *
 * @param <T> the type of the result
 */
public final class Operation<T> {
  private final String name;
  private final ObjectNode fields;
  private final Supplier<Request> request;
  private final Function<Outcome, T> reader;
  private final Function<NovaKms, T> call;
  private final OptionalInt generation;

  private Operation(
      String name,
      ObjectNode fields,
      Supplier<Request> request,
      Function<Outcome, T> reader,
      Function<NovaKms, T> call) {
    this.name = name;
    this.fields = fields;
    this.request = request;
    this.reader = reader;
    this.call = call;
    this.generation = OptionalInt.empty();
  }

  private Operation(Operation<T> operation, int generation) {
    this.name = operation.name;
    this.fields = operation.fields;
    this.request = operation.request;
    this.reader = operation.reader;
    this.call = operation.call;
    this.generation = OptionalInt.of(generation);
  }

  /**
   * Returns this operation with the key of {@code generation}, whichever generation the client has.
   *
   * @throws IllegalArgumentException if it is not from 0 to 63, or if this operation is about a
   *     stored value
   */
  public Operation<T> inGeneration(int generation) {
    if (storedKey().isPresent()) {
      throw new IllegalArgumentException("stored values have no generation: " + this);
    }
    return new Operation<>(this, Generations.checked(generation));
  }

  /** Derives the 32-byte key for {@code path} without a context. */
  public static Operation<byte[]> derive(String path) {
    return derive(path, "", 32);
  }

  /** Derives a key of {@code length} bytes. */
  public static Operation<byte[]> derive(String path, String context, int length) {
    return derive(path, context, length, Optional.empty());
  }

  /** Derives a key that only the callers that {@code policy} allows can get. */
  public static Operation<byte[]> derive(String path, String context, int length, Policy policy) {
    return derive(path, context, length, Optional.of(policy));
  }

  static Operation<byte[]> derive(
      String path, String context, int length, Optional<Policy> policy) {
    ObjectNode body = Json.object().put("path", path).put("context", context).put("length", length);
    return new Operation<>(
        "derive",
        body,
        () -> post("/kms/derive", body, policy),
        outcome -> Responses.derived(outcome, path, length),
        kms ->
            policy.isPresent()
                ? kms.derive(path, context, length, policy.get())
                : kms.derive(path, context, length));
  }

  /** Fetches a message's key. The body names its generation. Only {@link Batches} runs it. */
  static Operation<byte[]> messageKey(
      ObjectNode body, Optional<Policy> policy, Function<Outcome, byte[]> reader) {
    return new Operation<>(
        MessageKeys.OPERATION,
        body,
        () -> post(MessageKeys.ROUTE, body, policy),
        reader,
        kms -> {
          throw new IllegalStateException("no public call returns a message's key");
        });
  }

  /** Reads a value as {@link NovaKms#get} does. */
  public static Operation<Optional<Value>> get(String key) {
    return read(key, Consistency.DEFAULT);
  }

  /** Reads a value without missing any acknowledged write. */
  public static Operation<Optional<Value>> getConsistent(String key) {
    return read(key, Consistency.CONSISTENT);
  }

  private static Operation<Optional<Value>> read(String key, Consistency consistency) {
    String route = Requests.GET + Http.encoded(key) + consistency.query();
    return new Operation<>(
        "get",
        consistency.entry(key),
        () -> new Request("GET", route, Optional.empty()),
        outcome -> Responses.value(outcome, key),
        kms -> consistency == Consistency.CONSISTENT ? kms.getConsistent(key) : kms.get(key));
  }

  /** Writes a value without a condition or a lifetime. */
  public static Operation<Written> put(String key, byte[] value) {
    return put(key, value, Write.always());
  }

  /** Writes a value as {@code write} says. */
  public static Operation<Written> put(String key, byte[] value, Write write) {
    byte[] copy = value.clone();
    ObjectNode fields = Json.object().put("key", key);
    return new Operation<>(
        "put",
        fields,
        () -> {
          ObjectNode body = fields.deepCopy();
          write.describePut(body.put("value", Base64.getEncoder().encodeToString(copy)));
          return new Request("PUT", Requests.DATA, Optional.of(body));
        },
        outcome -> Responses.written(outcome, key),
        kms -> kms.put(key, copy, write));
  }

  /** Deletes a value; the result is false if there was none. */
  public static Operation<Boolean> delete(String key) {
    return delete(key, Write.always());
  }

  /** Deletes a value as {@code write} says. */
  public static Operation<Boolean> delete(String key, Write write) {
    ObjectNode fields = Json.object().put("key", key);
    return new Operation<>(
        "delete",
        fields,
        () -> {
          ObjectNode body = fields.deepCopy();
          write.describeDelete(body);
          return new Request("DELETE", Requests.DATA, Optional.of(body));
        },
        outcome -> Responses.deleted(outcome, key),
        kms -> kms.delete(key, write));
  }

  /** Returns the public half of a signing key. */
  public static Operation<PublicKey> publicKey(String key, Algorithm algorithm) {
    return publicKey(key, algorithm, Optional.empty());
  }

  /** Returns the public half of the signing key with this name and policy. */
  public static Operation<PublicKey> publicKey(String key, Algorithm algorithm, Policy policy) {
    return publicKey(key, algorithm, Optional.of(policy));
  }

  private static Operation<PublicKey> publicKey(
      String key, Algorithm algorithm, Optional<Policy> policy) {
    ObjectNode body = signingKey(key, algorithm);
    return new Operation<>(
        "public_key",
        body,
        () -> post("/kms/public-key", body, policy),
        outcome -> Responses.publicKey(outcome, key, algorithm),
        kms ->
            policy.isPresent()
                ? kms.publicKey(key, algorithm, policy.get())
                : kms.publicKey(key, algorithm));
  }

  /** Signs with the secp256k1 key of this name. */
  public static Operation<Signature> sign(String key, ToSign what) {
    return sign(key, Algorithm.SECP256K1, what);
  }

  /** Signs with the signing key of this name. */
  public static Operation<Signature> sign(String key, Algorithm algorithm, ToSign what) {
    return sign(key, algorithm, what, Optional.empty());
  }

  /** Signs with the signing key of this name and policy, if the policy allows it. */
  public static Operation<Signature> sign(
      String key, Algorithm algorithm, ToSign what, Policy policy) {
    return sign(key, algorithm, what, Optional.of(policy));
  }

  private static Operation<Signature> sign(
      String key, Algorithm algorithm, ToSign what, Optional<Policy> policy) {
    ObjectNode body = signingKey(key, algorithm).set(what.field(), what.content());
    return new Operation<>(
        "sign",
        body,
        () -> post(Requests.SIGN, body, policy),
        outcome -> Responses.signature(outcome, key),
        kms ->
            policy.isPresent()
                ? kms.sign(key, algorithm, what, policy.get())
                : kms.sign(key, algorithm, what));
  }

  static ObjectNode signingKey(String key, Algorithm algorithm) {
    return Json.object().put("key", key).put("algorithm", algorithm.wireName());
  }

  /** A node that ignores the policy uses an unrestricted key, so its response must not count. */
  static Request post(String route, ObjectNode fields, Optional<Policy> policy) {
    if (policy.isEmpty()) {
      return new Request("POST", route, Optional.of(fields));
    }
    ObjectNode body = fields.deepCopy().set("policy", policy.get().asWritten());
    String hash = policy.get().hash();
    return new Request(
        "POST",
        route,
        Optional.of(body),
        response -> hash.equalsIgnoreCase(response.path("policy_hash").stringValue(null)));
  }

  /** Returns the operation that a client with this choice sends in place of this one. */
  Operation<?> with(Consistency consistency) {
    return name.equals("get") && !fields.has("consistent")
        ? read(fields.path("key").asString(""), consistency)
        : this;
  }

  /** Returns the single request. Each call of this method describes a new write. */
  Request newRequest(OptionalInt ofClient) {
    return storedKey().isPresent() || name.equals(MessageKeys.OPERATION)
        ? request.get()
        : Generations.select(request.get(), generation.isPresent() ? generation : ofClient);
  }

  /** Returns the batch entry that does the same as {@code single}. */
  JsonNode entry(Request single) {
    return Json.object().put("op", name).setAll(single.body().orElse(fields));
  }

  /** Returns this operation with its whole response as the result. Only {@link Batches} runs it. */
  Operation<Outcome> unread() {
    Operation<Outcome> unread =
        new Operation<>(
            name,
            fields,
            request,
            outcome -> outcome,
            kms -> {
              throw new IllegalStateException("no public call returns a whole response");
            });
    return generation.isPresent() ? unread.inGeneration(generation.getAsInt()) : unread;
  }

  T read(Outcome outcome) {
    return reader.apply(outcome);
  }

  T callOn(NovaKms kms) {
    return call.apply(generation.isPresent() ? kms.inGeneration(generation.getAsInt()) : kms);
  }

  boolean isWrite() {
    return name.equals("put") || name.equals("delete");
  }

  /** Returns the key of the stored value that this operation reads or writes. */
  Optional<String> storedKey() {
    return isWrite() || name.equals("get")
        ? Optional.of(fields.path("key").asString(""))
        : Optional.empty();
  }

  /** Returns the kind of operation and its key or path, never a value. */
  @Override
  public String toString() {
    return name + " '" + fields.path(fields.has("key") ? "key" : "path").asString("") + "'";
  }
}

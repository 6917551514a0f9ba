package io.novakms.client;

import io.novakms.client.CapsuleApi.Told;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The cluster through the Capsule runtime's {@code /v1/kms/*} routes.
 *
 * <p>The runtime takes a 404 from any one node, or from a proxy in front of it, as a missing value.
 * A missing value is therefore undecided unless the app chooses to trust it. The runtime also gives
 * writes no id, so a write whose outcome is unknown is never repeated here.
 */
final class CapsuleKms implements NovaKms {
  /** The way out of each limit of Capsule mode. */
  static final String USE_NODES =
      "To call the nodes directly, set NOVA_KMS_CLIENT_VIA=nodes, NOVA_KMS_CLIENT_RPC_URL,"
          + " NOVA_KMS_CLIENT_REGISTRY and NOVA_KMS_CLIENT_KMS_APP_ID, or use NovaKms.nodes(...)."
          + " The enclave's manifest then needs 'api', and the hosts of the provider and the nodes"
          + " in 'egress.allow'";

  private final CapsuleApi api;
  private final boolean trustsAbsence;
  private final Duration deadline;
  private final Function<Deadline, Pauses> retries;
  private final boolean hasChosenGeneration;
  private final boolean isView;

  CapsuleKms(CapsuleApi api, boolean trustsAbsence, Duration deadline) {
    this(api, trustsAbsence, deadline, Pauses::new);
  }

  /** Creates a client whose calls are repeated as {@code retries} says. */
  CapsuleKms(
      CapsuleApi api,
      boolean trustsAbsence,
      Duration deadline,
      Function<Deadline, Pauses> retries) {
    this(api, trustsAbsence, deadline, retries, false, false);
  }

  private CapsuleKms(
      CapsuleApi api,
      boolean trustsAbsence,
      Duration deadline,
      Function<Deadline, Pauses> retries,
      boolean hasChosenGeneration,
      boolean isView) {
    this.isView = isView;
    this.hasChosenGeneration = hasChosenGeneration;
    this.retries = retries;
    this.api = api;
    this.trustsAbsence = trustsAbsence;
    this.deadline = Deadline.positive(deadline);
  }

  @Override
  public void close() {
    api.lifetime().close(isView);
  }

  @Override
  public NovaKms within(Duration deadline) {
    return new CapsuleKms(api, trustsAbsence, deadline, retries, hasChosenGeneration, true);
  }

  @Override
  public NovaKms consistent(boolean isConsistent) {
    return NovaKms.super.consistent(isConsistent).within(deadline);
  }

  @Override
  public NovaKms inFormat(int format) {
    return NovaKms.super.inFormat(format).within(deadline);
  }

  @Override
  public NovaKms inGeneration(int generation) {
    if (Generations.checked(generation) != 0) {
      throw unsupported("generations other than 0");
    }
    return new CapsuleKms(api, trustsAbsence, deadline, retries, true, true);
  }

  @Override
  public byte[] reencrypt(byte[] ciphertext, byte[] associatedData, int minGeneration) {
    requireChosenGeneration();
    return Ciphertexts.inputs(ciphertext, Optional.empty(), minGeneration).format() == 2
        ? ciphertext.clone()
        : encrypt(decrypt(ciphertext, associatedData), associatedData);
  }

  private void requireChosenGeneration() {
    if (!hasChosenGeneration) {
      throw new Refused(
          "the Capsule runtime has only the keys of generation 0, so no rotation would protect this"
              + " data; use inGeneration(0) to accept that. "
              + USE_NODES,
          null);
    }
  }

  @Override
  public byte[] encrypt(byte[] plaintext, byte[] associatedData) {
    requireChosenGeneration();
    KeyInputs inputs = KeyInputs.of(Row.borrowing(plaintext, associatedData), Optional.empty());
    return Ciphertexts.encrypt(derive(inputs.path()), 0, inputs, plaintext, associatedData);
  }

  @Override
  public byte[] derive(String path, String context, int length) {
    ObjectNode request =
        Json.object().put("path", path).put("context", context).put("length", length);
    return base64(
        call("/v1/kms/derive", request, Lane.KEY, Deadline.in(deadline))
            .orElseThrow(() -> new Unavailable("the Capsule runtime got 404 for derive", null)),
        "key");
  }

  @Override
  public Optional<Value> get(String key) {
    Optional<Value> value = read(readable(key), Deadline.in(deadline));
    if (value.isEmpty() && !trustsAbsence) {
      throw unproven("found no value, but cannot prove that there is none");
    }
    return value;
  }

  private Optional<Value> read(String key, Deadline end) {
    return call("/v1/kms/kv/get", Json.object().put("key", key), Lane.READ, end)
        .filter(response -> Json.asBoolean(response.path("found"), true))
        .map(response -> new Value(base64(response, "value"), 0, ""));
  }

  @Override
  public Optional<Value> getConsistent(String key) {
    throw unsupported("consistent reads");
  }

  @Override
  public Written put(String key, byte[] value, Write write) {
    requirePlain(write);
    ObjectNode request = Json.object().put("key", readable(key)).put("ttl_ms", write.ttlMs());
    request.put("value", Base64.getEncoder().encodeToString(value));
    requireSuccess(
        call("/v1/kms/kv/put", request, Lane.CHANGE, Deadline.in(deadline))
            .orElseThrow(
                () ->
                    new Unavailable(
                        "the Capsule runtime got 404 for the write, so the value may not be stored;"
                            + " write it again",
                        null)));
    return new Written(0, "");
  }

  @Override
  public boolean delete(String key, Write write) {
    requirePlain(write);
    Deadline end = Deadline.in(deadline);
    Optional<ObjectNode> response =
        call("/v1/kms/kv/delete", Json.object().put("key", key), Lane.CHANGE, end);
    if (response.isPresent()) {
      requireSuccess(response.get());
      return true;
    }
    // The runtime reports a 404 in preference to every other failure.
    if (!trustsAbsence || !isReadable(key)) {
      throw unproven("got 404 for the deletion: either there was no value, or the deletion failed");
    }
    if (read(key, end).isPresent()) {
      throw new Unavailable(
          "the Capsule runtime got 404 for the deletion, but the value is still there", null);
    }
    return false;
  }

  @Override
  public Keys keys() {
    throw unsupported("lists of keys");
  }

  @Override
  public PagedKeys iterateKeys(String prefix, int pageSize) {
    throw unsupported("lists of keys");
  }

  @Override
  public PublicKey publicKey(String key, Algorithm algorithm) {
    throw unsupported("signing keys");
  }

  @Override
  public Signature sign(String key, Algorithm algorithm, ToSign what) {
    throw unsupported("signing keys");
  }

  @Override
  public Results batch(List<? extends Operation<?>> operations) {
    Results results = new Results(operations);
    Deadline end = Deadline.in(deadline);
    for (Operation<?> operation : operations) {
      if (end.hasPassed()) {
        results.fail(
            operation, new Unavailable("the batch's deadline passed before " + operation, null));
      } else {
        results.call(operation, within(end.left()));
      }
    }
    return results;
  }

  /**
   * The runtime form-encodes the key of a read into a URL path and does not check the response's
   * key. So "a b" would read "a+b", and behind a proxy that normalizes paths "a/../b" would read
   * "b".
   */
  private static boolean isReadable(String key) {
    return !key.contains(" ")
        && Stream.of(key.split("/")).noneMatch(part -> part.equals(".") || part.equals(".."));
  }

  private static String readable(String key) {
    if (!isReadable(key)) {
      throw unsupported("keys that contain a space or a path segment '.' or '..'");
    }
    return key;
  }

  private static void requirePlain(Write write) {
    if (!write.isPlain()) {
      throw unsupported("conditions, names or write concerns");
    }
  }

  private static void requireSuccess(ObjectNode response) {
    if (!Json.asBoolean(response.path("success"), false)) {
      throw new Unavailable("the Capsule runtime did not confirm the write", null);
    }
  }

  private static Refused unsupported(String what) {
    return new Refused("the Capsule runtime does not support " + what + ". " + USE_NODES, null);
  }

  private static Undecided unproven(String what) {
    return new Undecided(
        "the Capsule runtime "
            + what
            + ". To believe the runtime, set NOVA_KMS_CLIENT_TRUSTS_ABSENCE=true or"
            + " nova-kms.client.trusts-absence. "
            + USE_NODES,
        new NoSuchElementException());
  }

  /** Returns the runtime's response, or empty if it reports a 404 of a node. */
  private Optional<ObjectNode> call(String path, ObjectNode request, Lane lane, Deadline end) {
    return api.lifetime().call(() -> callRepeatedly(path, request, lane, end));
  }

  private Optional<ObjectNode> callRepeatedly(
      String path, ObjectNode request, Lane lane, Deadline end) {
    Pauses pauses = retries.apply(end);
    boolean isWrite = lane == Lane.CHANGE;
    while (true) {
      NovaKmsException failure;
      boolean mayRepeat;
      Duration wait = Duration.ZERO;
      try (Slots.Slot slot = api.slot(lane)) {
        if (!slot.take(end)) {
          throw Slots.notSent();
        }
        Told told = api.call(path, Optional.of(request), end.left());
        if (told.status() == 200) {
          return Optional.of(told.body());
        }
        CapsuleFailure said = CapsuleFailure.of(told);
        if (said.isAbsence() || (told.status() == 404 && told.body().has("found"))) {
          return Optional.empty();
        }
        mayRepeat = isWrite ? said.isBeforeAnyNode() : said.mayPass();
        failure = said.exception();
        wait = told.retryAfter();
      } catch (NodeException e) {
        mayRepeat = !isWrite || !(e.wasSent() && e.leavesOutcomeOpen());
        failure = new Unavailable("the Capsule runtime does not answer: " + e.said(), e);
      }
      if (!mayRepeat || !pauses.await(wait)) {
        throw failure;
      }
    }
  }

  private static byte[] base64(ObjectNode response, String name) {
    try {
      return Base64.getDecoder().decode(Json.text(response, name));
    } catch (IllegalArgumentException e) {
      throw new Unavailable("the Capsule runtime's response has no usable '" + name + "'", e);
    }
  }
}

package io.novakms.registry.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.LenientJson;
import io.novakms.registry.rpc.RpcResponse.Failure;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * JSON-RPC 2.0 batches. Answers are matched by id: a node may give them in any order, and may leave
 * some out (JSON-RPC 2.0 specification, section 6).
 */
final class RpcCodec {
  private static final JsonMapper JSON = JsonMappers.DEFAULT;

  private RpcCodec() {}

  /** The batch as it is sent; a call's id is its place in {@code calls}, counted from one. */
  static String write(List<RpcCall> calls) {
    ArrayNode batch = JSON.createArrayNode();
    for (RpcCall call : calls) {
      batch
          .addObject()
          .put("jsonrpc", "2.0")
          .put("id", batch.size())
          .put("method", call.method())
          .set("params", JSON.valueToTree(call.params()));
    }
    return batch.toString();
  }

  /**
   * The answers to the calls 1 to {@code count}, in their order; {@link Failure#MISSING} where
   * there is none. Of two answers to one call the first counts. A rate limit that names no call is
   * the answer to every call that has no other.
   *
   * @throws MalformedException where {@code body} holds no answer to a batch
   */
  static List<RpcResponse> read(byte[] body, int count) throws MalformedException {
    JsonNode batch;
    try {
      batch = JSON.readTree(body);
    } catch (JacksonException | NumberFormatException e) {
      // The last is an exponent that no number type holds. A message would repeat what the other
      // side sent.
      throw new MalformedException("something that is not JSON");
    }
    Optional<Failure> limit = rateLimit(batch);
    if (limit.isPresent()) {
      return Collections.nCopies(count, limit.get());
    }
    if (batch.path("error").isObject()) {
      throw new BatchRefusedException(
          "%s to a batch of %s calls (CHAIN_MAX_BATCH_CALLS limits the size of a batch)"
              .formatted(failure(batch.path("error")).describe(), count));
    }
    if (!batch.isArray()) {
      throw new MalformedException("something that is not a JSON-RPC batch response");
    }
    RpcResponse[] answers = new RpcResponse[count];
    Failure otherwise = Failure.MISSING;
    for (JsonNode answer : batch) {
      int place = (int) LenientJson.coerced(answer.path("id")) - 1;
      if (place < 0 || place >= count) {
        otherwise = rateLimit(answer).orElse(otherwise);
      } else if (answers[place] == null) {
        answers[place] = answer(answer);
      }
    }
    RpcResponse rest = otherwise;
    return Arrays.stream(answers).map(answer -> answer == null ? rest : answer).toList();
  }

  /** Returns the rate limit or the exhausted quota that the body of a refusal reports. */
  static Optional<Failure> rateLimit(String body) {
    try {
      JsonNode json = JSON.readTree(body);
      return rateLimit(json.isArray() ? json.path(0) : json);
    } catch (JacksonException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Infura also puts the bare error in the place of a response. */
  private static Optional<Failure> rateLimit(JsonNode answer) {
    JsonNode error = answer.path("error").isObject() ? answer.path("error") : answer;
    return Optional.of(failure(error)).filter(Failure::isRateLimit);
  }

  /**
   * The errors that the body of a refusal has for the calls 1 to {@code count}.
   *
   * @return empty where it has none for any of them, or more than errors
   */
  static Optional<List<RpcResponse>> refusals(String body, int count) {
    if (!body.stripLeading().startsWith("[")) {
      return Optional.empty();
    }
    try {
      List<RpcResponse> answers = read(body.getBytes(UTF_8), count);
      boolean errorsOnly = answers.stream().allMatch(Failure.class::isInstance);
      boolean any = answers.stream().anyMatch(answer -> answer != Failure.MISSING);
      return errorsOnly && any ? Optional.of(answers) : Optional.empty();
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  private static RpcResponse answer(JsonNode answer) {
    JsonNode error = answer.path("error");
    if (error.isObject()) {
      return failure(error);
    }
    JsonNode result = answer.get("result");
    return result == null
        ? rateLimit(answer).orElse(Failure.MISSING)
        : new RpcResponse.Result(result);
  }

  private static Failure failure(JsonNode error) {
    // Some nodes wrap the data of a revert once more.
    JsonNode data = error.path("data");
    String hex = data.isObject() ? LenientJson.text(data.path("data")) : LenientJson.text(data);
    return new Failure(
        (int) LenientJson.coerced(error.path("code")),
        LenientJson.text(error.path("message")),
        hex);
  }

  /** One error for a batch as a whole. The message is safe to be passed on. */
  static final class BatchRefusedException extends MalformedException {
    private static final long serialVersionUID = 1L;

    BatchRefusedException(String message) {
      super(message);
    }
  }

  /** Not an answer to a batch. The message is safe to be passed on. */
  static class MalformedException extends IOException {
    private static final long serialVersionUID = 1L;

    MalformedException(String message) {
      super(message);
    }
  }
}

package io.novakms.http.api;

import static io.novakms.model.KmsException.badRequest;

import io.novakms.crypto.Keccak;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.Work;
import io.novakms.http.message.Fields;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Word;
import io.novakms.signing.Authorization;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import io.novakms.signing.TypedData;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Something to sign: the body of {@code POST /kms/sign} (protocol, section 6).
 *
 * @param message the bytes of a message; null where it is something else
 * @param json anything else
 */
record SignRequest(
    String key, SigningAlgorithm algorithm, Signable.Kind kind, byte[] message, JsonNode json) {
  private static final String MESSAGE = "message";
  private static final String MESSAGE_BASE64 = "message_base64";

  /** The fields of which a request has one. */
  static final List<String> CONTENTS =
      List.of(MESSAGE, MESSAGE_BASE64, "digest", "typed_data", "transaction", "authorization");

  /**
   * Reads the body of a request, but not yet what is in typed data and transactions.
   *
   * @throws KmsException BAD_REQUEST where the key can't be one, there is no such algorithm, or not
   *     exactly one thing to sign, which the algorithm signs
   */
  static SignRequest of(JsonNode body) {
    Fields fields = new Fields(body);
    PublicKeyRequest key = PublicKeyRequest.of(fields);
    List<String> contents = CONTENTS.stream().filter(fields::has).toList();
    if (contents.size() != 1) {
      throw badRequest("the request must have exactly one of " + String.join(", ", CONTENTS));
    }
    String content = contents.get(0);
    byte[] message =
        switch (content) {
          case MESSAGE -> fields.text(MESSAGE).getBytes(StandardCharsets.UTF_8);
          case MESSAGE_BASE64 -> fields.bytes(MESSAGE_BASE64, Integer.MAX_VALUE, "the size limit");
          default -> null;
        };
    Signable.Kind kind = Word.find(Signable.Kind.values(), content).orElse(Signable.Kind.MESSAGE);
    if (!kind.isFor(key.algorithm())) {
      throw badRequest(
          "'" + content + "' is not a kind of input that " + key.algorithm().word() + " signs");
    }
    return new SignRequest(key.key(), key.algorithm(), kind, message, body.get(content));
  }

  /**
   * Reads what is to be signed, and adds the hashing of its types to {@code work}.
   *
   * @throws KmsException as {@link Signable#parse}
   */
  Signable signable(Work work) {
    return switch (kind) {
      case MESSAGE -> Signable.message(algorithm, message);
      case TYPED_DATA -> TypedData.parse(json, bytes -> work.add(Work.Unit.BYTE, bytes));
      default -> Signable.parse(algorithm, kind, json);
    };
  }

  /** Returns the response with the {@code signature} of {@code signed}. */
  ObjectNode response(AppRequest request, Signable signed, byte[] signature) {
    ObjectNode response = request.response().put("key", key).put("algorithm", algorithm.word());
    if (algorithm.isEcdsa() || kind == Signable.Kind.DIGEST) {
      response.put("digest", Hex.encode(signed.input()));
    }
    response.put("signature", Hex.encodePrefixed(signature));
    if (signed instanceof EthereumTransaction transaction) {
      byte[] raw = transaction.signed(signature);
      response.put("raw_transaction", Hex.encodePrefixed(raw));
      response.put("transaction_hash", Hex.encodePrefixed(Keccak.hash(raw)));
    } else if (signed instanceof Authorization authorization) {
      response.set("authorization", authorization.signed(signature));
    }
    return response;
  }

  @Override
  public String toString() {
    return "SignRequest[" + algorithm + ", " + kind + ", content hidden]";
  }
}

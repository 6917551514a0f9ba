package io.novakms.client;

import io.novakms.client.NovaKmsException.NotGranted;
import io.novakms.client.Requests.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Encrypts and decrypts as the holder of a grant, who gets each message's finished key from a node.
 * The node chooses the salt and applies any erasable key's seed.
 */
final class MessageKeys {
  static final String OPERATION = "message_key";
  static final String ROUTE = "/kms/message-key";

  private MessageKeys() {}

  /** Returns the operation whose result is the row's ciphertext. */
  static Operation<byte[]> encryption(
      Row row, KeyInputs own, OptionalInt chosen, Optional<Policy> policy, LatestKeys latest) {
    // A restored snapshot repeats its random bytes, but must not get one key for two plaintexts.
    String nonce = Hex.encode(own.salt());
    ObjectNode body = body(own, chosen.orElse(latest.known())).put("nonce", nonce);
    return Operation.messageKey(
        body,
        policy,
        outcome -> {
          latest.note(List.of(outcome));
          JsonNode response = Responses.echoing(Responses.found(outcome), "nonce", nonce);
          int generation = Generations.read(response, "generation");
          if (generation != chosen.orElse(generation)) {
            throw new NotGranted("a holder encrypts only with the latest generation", null);
          }
          String salt = Responses.optional(response, "salt").orElse("");
          if (!salt.matches("[0-9a-f]{64}")) {
            throw Responses.malformed("salt", null);
          }
          KeyInputs inputs = new KeyInputs(2, Hex.decode(salt), own.erasableKey());
          return Ciphertexts.seal(
              key(outcome), generation, inputs, row.data(), row.associatedData());
        });
  }

  /** Returns the operation whose result is the row's plaintext. */
  static Operation<byte[]> decryption(Row row, KeyInputs inputs, Optional<Policy> policy) {
    if (inputs.format() != 2) {
      throw new NotGranted("no right decrypts format 1; let the app reencrypt this data", null);
    }
    return Operation.messageKey(
        body(inputs, Ciphertexts.generation(row.data())).put("salt", Hex.encode(inputs.salt())),
        policy,
        outcome -> Ciphertexts.open(key(outcome), inputs, row.data(), row.associatedData()));
  }

  private static ObjectNode body(KeyInputs inputs, int generation) {
    ObjectNode body = Json.object().put("generation", generation);
    inputs.erasableKey().ifPresent(name -> body.put("erasable_key", name));
    return body;
  }

  private static byte[] key(Outcome outcome) {
    return Responses.key(Responses.found(outcome), Ciphertexts.MESSAGE_KEY_BYTES);
  }
}

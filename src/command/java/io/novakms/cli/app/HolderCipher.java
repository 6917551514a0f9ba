package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.ClientCiphertexts;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Hex;
import io.novakms.policy.Policy;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Encrypts and decrypts under a grant, with the finished key that a node gives for a message. */
record HolderCipher(ClusterCaller nodes, Optional<Policy> policy, Optional<ErasableKey> erasable) {
  /** Encrypts. The {@code nonce} makes the request differ from that of any other plaintext. */
  byte[] encrypt(byte[] plaintext, byte[] associatedData, byte[] nonce) {
    JsonNode response = ask(Output.object().put("nonce", Hex.encode(nonce)));
    if (!response.path("nonce").asString("").equals(Hex.encode(nonce))) {
      throw CommandException.unavailable("The node's key is for another message");
    }
    CiphertextHeader header =
        new CiphertextHeader(
            response.required("generation").asInt(0),
            erasable.isPresent(),
            Hex.decode(response.required("salt").asString("")));
    return ciphertexts().seal(Json.bytes(response, "key"), header, plaintext, associatedData);
  }

  Optional<byte[]> decrypt(byte[] ciphertext, String associatedData) {
    CiphertextHeader header = CiphertextHeader.of(ciphertext).orElseThrow();
    if (header.format() != 2) {
      throw new CommandException(
          ExitCode.REFUSED, "not_granted", "No right decrypts format 1. Let the app reencrypt it");
    }
    ObjectNode request = Output.object().put("salt", Hex.encode(header.salt()));
    JsonNode response = ask(request.put("generation", header.generation()));
    return ciphertexts()
        .open(Json.bytes(response, "key"), header, ciphertext, associatedData.getBytes(UTF_8));
  }

  private JsonNode ask(ObjectNode request) {
    erasable.ifPresent(key -> request.put("erasable_key", key.name()));
    policy.ifPresent(callers -> request.set("policy", callers.json()));
    try {
      return nodes.post("/kms/message-key", request);
    } catch (CallException e) {
      // These end a command as they do for an instance, so that age tries its other stanzas.
      throw switch (e.sealed().path("code").asString("")) {
        case "key_missing" -> new CommandException(ExitCode.NOT_FOUND, e.code(), e.getMessage());
        case "key_erased" -> new CommandException(ExitCode.REFUSED, e.code(), e.getMessage());
        default -> e;
      };
    }
  }

  private static ClientCiphertexts ciphertexts() {
    return new ClientCiphertexts(CryptoProviders.quickToLoad());
  }
}

package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.ClientCiphertexts;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Wipe;
import io.novakms.policy.Policy;
import java.nio.ByteBuffer;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Encrypts and decrypts as the clients do, with keys that it fetches for each message. */
record AppCipher(ClusterCaller nodes, Optional<Policy> policy) {
  static final String DEVELOPMENT_WARNING =
      "Warning: this is a development node. Its keys are not secret, and may be lost when it stops.";

  /** Encrypts in format 2, with the latest generation. */
  byte[] encrypt(byte[] plaintext, String associatedData, Optional<ErasableKey> erasable) {
    CryptoProviders crypto = CryptoProviders.quickToLoad();
    ClientCiphertexts ciphertexts = new ClientCiphertexts(crypto);
    byte[] random = crypto.randomBytes(CiphertextHeader.SALT_BYTES);
    byte[] place = associatedData.getBytes(UTF_8);
    byte[] salt = ciphertexts.salt(random, plaintext, place);
    if (nodes.keys().grant().isPresent()) {
      return new HolderCipher(nodes, policy, erasable).encrypt(plaintext, place, salt);
    }
    // A native node has only generation 0.
    int latest = nodes.probe().path("latest_generation").asInt(0);
    CiphertextHeader header = new CiphertextHeader(latest, erasable.isPresent(), salt);
    return Wipe.after(
        key(derive(header), erasable),
        key -> ciphertexts.encrypt(key, name(erasable), header, plaintext, place));
  }

  /**
   * Decrypts bytes that have a valid header. Returns nothing if they are not authentic.
   *
   * @param fetched a batch's result for the ciphertext's {@link #derivation}, if there is one
   */
  Optional<byte[]> decrypt(
      byte[] ciphertext,
      String associatedData,
      Optional<ErasableKey> erasable,
      Optional<JsonNode> fetched) {
    if (nodes.keys().grant().isPresent()) {
      return new HolderCipher(nodes, policy, erasable).decrypt(ciphertext, associatedData);
    }
    CiphertextHeader header = CiphertextHeader.of(ciphertext).orElseThrow();
    JsonNode derived =
        fetched.filter(result -> fits(result, header)).orElseGet(() -> derive(header));
    ClientCiphertexts ciphertexts = new ClientCiphertexts(CryptoProviders.quickToLoad());
    return Wipe.after(
        key(derived, erasable),
        key ->
            ciphertexts.decrypt(key, name(erasable), ciphertext, associatedData.getBytes(UTF_8)));
  }

  /** Returns the fields of the request for a message's key. */
  ObjectNode derivation(CiphertextHeader header) {
    ObjectNode body = Output.object().put("path", header.path());
    body.put("length", Aes256Gcm.KEY_BYTES).put("generation", header.generation());
    policy.ifPresent(callers -> body.set("policy", callers.json()));
    return body;
  }

  private JsonNode derive(CiphertextHeader header) {
    JsonNode derived;
    try {
      derived = nodes.post("/kms/derive", derivation(header));
    } catch (CallException e) {
      if (!e.code().equals("unknown_generation")) {
        throw e;
      }
      throw new CommandException(
          ExitCode.of(e),
          e.code(),
          "The ciphertext needs generation %s, so it may be damaged or from another cluster. %s"
              .formatted(header.generation(), e.getMessage()));
    }
    if (!fits(derived, header)) {
      throw CommandException.refused(
          "A node ignored the policy or the generation. Upgrade the nodes");
    }
    return derived;
  }

  private boolean fits(JsonNode derived, CiphertextHeader header) {
    String hash = policy.map(callers -> callers.hash().toString()).orElse("");
    return derived.path("policy_hash").asString("").equals(hash)
        && derived.path("generation").asInt(0) == header.generation();
  }

  private byte[] key(JsonNode derived, Optional<ErasableKey> erasable) {
    byte[] key = Json.bytes(derived, "key");
    return erasable
        .map(stored -> stored.seed(nodes))
        .map(seed -> ByteBuffer.allocate(key.length + seed.length).put(key).put(seed).array())
        .orElse(key);
  }

  private static String name(Optional<ErasableKey> erasable) {
    return erasable.map(ErasableKey::name).orElse("");
  }
}

package io.novakms.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.http.message.Fields;
import io.novakms.http.message.Json;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import java.util.Optional;

/** The app and the policy that a requested key is bound to. Both are inputs of its derivation. */
record KeyScope(AppId app, Optional<Policy> policy) {
  /** The only generation of the master secret. */
  static final int GENERATION = 0;

  /**
   * Reads the scope of a request for a derived key.
   *
   * @throws KmsException BAD_REQUEST if the policy is malformed or has rules, or if the generation
   *     does not exist
   */
  static KeyScope ofDerivedKey(AppId app, JsonNode body) {
    return of(app, body).withoutRules();
  }

  /** As {@link #ofDerivedKey}, for a signing key. Only secp256k1 keys can have rules. */
  static KeyScope ofSigningKey(AppId app, JsonNode body, SigningAlgorithm algorithm) {
    KeyScope scope = of(app, body);
    return algorithm == SigningAlgorithm.SECP256K1 ? scope : scope.withoutRules();
  }

  private static KeyScope of(AppId app, JsonNode body) {
    long generation = new Fields(body).numberOrDigits("generation", GENERATION, 0, Long.MAX_VALUE);
    if (generation != GENERATION) {
      throw new KmsException(
          Kind.BAD_REQUEST, "'generation' must be 0: the master secret has no other generation");
    }
    // A null policy is refused, because ignoring it would select an unrestricted key.
    return new KeyScope(app, Optional.ofNullable(body.get("policy")).map(Policy::parse));
  }

  private KeyScope withoutRules() {
    if (policy.isPresent() && !policy.get().rules().isEmpty()) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "'policy.allow' applies only to secp256k1 signing keys: use only 'callers' here");
    }
    return this;
  }

  byte[] derive(KeyDerivation keys, DeriveRequest asked) {
    return policy.isPresent()
        ? keys.derive(app, policy.get().hash(), asked.path(), asked.context(), asked.length())
        : keys.derive(app, asked.path(), asked.context(), asked.length());
  }

  SigningKey signingKey(KeyDerivation keys, SigningAlgorithm algorithm, String name) {
    return policy.isPresent()
        ? keys.signingKey(app, policy.get().hash(), algorithm, name)
        : keys.signingKey(app, algorithm, name);
  }

  AppKeyStatement statement(PublicKeyRequest asked, String publicKey) {
    return new AppKeyStatement(
        app, asked.key(), asked.algorithm(), publicKey, policy.map(Policy::hash), GENERATION);
  }

  /** Returns {@code response} with the fields by which a client sees that the scope was honored. */
  ObjectNode echoedIn(Object response) {
    ObjectNode json = (ObjectNode) Json.tree(response);
    policy.ifPresent(given -> json.put("policy_hash", given.hash().toString()));
    return json.put("generation", GENERATION).put("latest_generation", GENERATION);
  }
}

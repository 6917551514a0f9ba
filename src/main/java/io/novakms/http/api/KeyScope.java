package io.novakms.http.api;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.http.guard.AppRequest;
import io.novakms.keys.KeyUse;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import io.novakms.secret.VerifiedSecret;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The app, the policy and the generation of the master secret that a requested key is bound to. All
 * are inputs of its derivation.
 *
 * @param isDefault whether the request says that its caller named no generation
 */
record KeyScope(
    AppId app, Optional<Policy> policy, VerifiedSecret secret, int generation, boolean isDefault) {

  /**
   * Reads the scope of a request for a key, and adds the generation to its audit event.
   *
   * @param algorithm empty for a derived key. Only secp256k1 keys can have rules
   * @throws KmsException BAD_REQUEST if the policy is malformed or has rules that can't apply, or
   *     if the generation does not exist
   */
  static KeyScope of(
      AppRequest request,
      Target key,
      Optional<SigningAlgorithm> algorithm,
      RecentPolicies policies) {
    JsonNode body = request.body();
    body.propertyNames().forEach(KeyScope::refuseOtherCase);
    VerifiedSecret secret = request.secret();
    int generation =
        (int) request.fields().numberOrDigits("generation", 0, 0, MasterSecret.MAX_GENERATION);
    request.audit().target(key.inGeneration(generation));
    requireKnown(secret, "generation", generation);
    // A null policy is refused, because ignoring it would select an unrestricted key.
    Optional<Policy> policy =
        Optional.ofNullable(body.get("policy"))
            .map(json -> policies.parse(request.app(), json, request.work()));
    if (policy.flatMap(Policy::callers).isPresent()) {
      request.refuseHolder("a key whose policy has 'callers'");
    }
    boolean isDefault =
        request.fields().flag("default_generation") && !body.hasNonNull("generation");
    if (algorithm.orElse(null) != SigningAlgorithm.SECP256K1) {
      policy.ifPresent(KeyScope::requireNoRules);
    }
    return new KeyScope(request.app(), policy, secret, generation, isDefault);
  }

  /** Returns the known generation in {@code field}; 0 if the request has no such field. */
  static int generation(AppRequest request, String field) {
    int generation = (int) request.fields().number(field, 0, 0, MasterSecret.MAX_GENERATION);
    requireKnown(request.secret(), field, generation);
    return generation;
  }

  /** Refuses a request whose {@code field} names a generation after the latest. */
  private static void requireKnown(VerifiedSecret secret, String field, int generation) {
    if (generation > secret.generation()) {
      // With its own code, because another node may already have seen a rotation.
      throw new KmsException(
          Kind.BAD_REQUEST,
          "unknown_generation",
          "'%s' must be at most %s, the latest generation of this node's master secret"
              .formatted(field, secret.generation()));
    }
  }

  /** Unknown members are ignored, so {@code "Policy"} would silently select another key. */
  private static void refuseOtherCase(String member) {
    for (String name : List.of("policy", "generation")) {
      if (member.equalsIgnoreCase(name) && !member.equals(name)) {
        throw KmsException.badRequest(
            "'" + member + "' must be spelled '" + name + "', in lower case");
      }
    }
  }

  static void requireNoRules(Policy policy) {
    if (!policy.rules().isEmpty()) {
      throw KmsException.badRequest(
          "'policy.allow' applies only to secp256k1 signing keys: use only 'callers' here");
    }
  }

  KeyUse use(DeriveRequest asked) {
    return new KeyUse(
        app, asked.path(), asked.context(), Optional.empty(), policy.map(Policy::hash), generation);
  }

  KeyUse use(SigningAlgorithm algorithm, String name) {
    return new KeyUse(app, name, "", Optional.of(algorithm), policy.map(Policy::hash), generation);
  }

  byte[] derive(DeriveRequest asked) {
    KeyDerivation keys = secret.keys(generation);
    return policy.isPresent()
        ? keys.derive(app, policy.get().hash(), asked.path(), asked.context(), asked.length())
        : keys.derive(app, asked.path(), asked.context(), asked.length());
  }

  SigningKey signingKey(SigningAlgorithm algorithm, String name) {
    KeyDerivation keys = secret.keys(generation);
    return policy.isPresent()
        ? keys.signingKey(app, policy.get().hash(), algorithm, name)
        : keys.signingKey(app, algorithm, name);
  }

  AppKeyStatement statement(PublicKeyRequest asked, String publicKey) {
    return new AppKeyStatement(
        app, asked.key(), asked.algorithm(), publicKey, policy.map(Policy::hash), generation);
  }

  /** Returns {@code response} with the fields by which a client sees that the scope was honored. */
  ObjectNode echoedIn(ObjectNode response) {
    policy.ifPresent(given -> response.put("policy_hash", given.hash().toString()));
    return response.put("generation", generation).put("latest_generation", secret.generation());
  }
}

package io.novakms.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.ClientCiphertexts;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.Once;
import java.util.Arrays;
import java.util.Base64;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request for a secret that only the callers of a policy can decrypt. It has {@code plaintext}
 * instead of {@code value}, so that a node that ignores {@code policy} finds no value to store.
 */
final class SecretUnderPolicy {
  private static final String POLICY = "policy";
  private static final String PLAINTEXT = "plaintext";
  private static final String VALUE = "value";

  private final Policy policy;
  private final Fields fields;

  /**
   * Reads a request for which {@link #isRequested} holds.
   *
   * @throws KmsException BAD_REQUEST if it is malformed, or if its policy has rules
   */
  SecretUnderPolicy(ObjectNode body) {
    if (body.has(VALUE) || !body.has(POLICY) || !body.has(PLAINTEXT)) {
      throw KmsException.badRequest(
          "a secret under a policy must have 'policy' and 'plaintext', and must not have 'value',"
              + " which is the field of a secret without a policy");
    }
    this.policy = Policy.parse(body.get(POLICY));
    this.fields = new Fields(body);
    KeyScope.requireNoRules(policy);
  }

  /** Returns whether a request asks for a policy, even if it does so wrongly. */
  static boolean isRequested(ObjectNode body) {
    return body.has(PLAINTEXT)
        || body.propertyStream().anyMatch(field -> field.getKey().equalsIgnoreCase(POLICY));
  }

  Policy policy() {
    return policy;
  }

  /**
   * Returns the Base64 of the value to store, encrypted with the latest generation. The secret's
   * key is the associated data, so the result is invalid under any other name, and an admin can't
   * forge the ciphertexts that the app makes for other purposes.
   *
   * @param maxValueBytes the limit of a stored value
   * @throws KmsException TOO_LARGE if the result would exceed it
   */
  String value(VerifiedSecret secret, AppCaller admin, SecretName name, int maxValueBytes) {
    int overhead = ClientCiphertexts.OVERHEAD_BYTES;
    byte[] plaintext =
        fields.bytes(
            PLAINTEXT, maxValueBytes - overhead, "MAX_KV_VALUE_SIZE_BYTES less " + overhead);
    try {
      byte[] key = name.key().getBytes(UTF_8);
      byte[] ciphertext =
          secret.keys().encrypt(admin.appId(), policy.hash(), plaintext, key, identity(admin));
      return Base64.getEncoder().encodeToString(ciphertext);
    } finally {
      Arrays.fill(plaintext, (byte) 0);
    }
  }

  /**
   * Returns what all attempts of this request share. Nodes recognize a retry by its id and its
   * value, so the attempts must get one ciphertext. The wallet keeps another admin from confirming
   * a guess of the secret by storing it and comparing the ciphertexts.
   */
  private byte[] identity(AppCaller admin) {
    Preconditions conditions = Preconditions.of(fields);
    String id = conditions.id().or(() -> conditions.once().map(Once::id)).orElse("");
    return (admin.wallet().address() + " " + id).getBytes(UTF_8);
  }
}

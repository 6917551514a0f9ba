package io.novakms.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.crypto.SigningKey;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.message.Fields;
import io.novakms.http.message.Json;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.registry.ChainFacts;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/**
 * Derives keys, returns public keys and signs for authenticated callers (protocol, sections 3 and
 * 6). Each method reads the request's body, fills in its audit event, and returns the plaintext of
 * the response or throws a {@link KmsException}. Safe for use by many threads.
 */
@Dependent
public class KeyOperations {
  private final ChainFacts chain;
  private final NodeMetrics metrics;

  /** Creates the operations of a node that reads {@code chain} and counts in {@code metrics}. */
  @Inject
  public KeyOperations(ChainFacts chain, NodeMetrics metrics) {
    this.chain = chain;
    this.metrics = metrics;
  }

  /** Derives a key of the calling app. */
  public JsonNode derive(AuthenticatedRequest<AppCaller> request) {
    AppId app = request.caller().appId();
    DeriveRequest asked = DeriveRequest.of(request.body());
    request.audit().target(Target.path(asked.path()));
    byte[] key = request.secret().keys().derive(app, asked.path(), asked.context(), asked.length());
    return Json.tree(DeriveResponse.of(app, asked.path(), key));
  }

  /** Returns the public half of a signing key of the calling app. */
  public JsonNode publicKey(AuthenticatedRequest<AppCaller> request) {
    return publicKeyOf(request.caller().appId(), request);
  }

  /** Returns the public half of a signing key of {@code app}, for which the caller may act. */
  public JsonNode publicKeyOf(AppId app, AuthenticatedRequest<?> request) {
    PublicKeyRequest asked = PublicKeyRequest.of(new Fields(request.body()));
    request.audit().target(Target.key(asked.key()));
    try (SigningKey key = request.secret().keys().signingKey(app, asked.algorithm(), asked.key())) {
      return Json.tree(PublicKeyResponse.of(app, asked, key));
    }
  }

  /** Signs with a key of the calling app. */
  public JsonNode sign(AuthenticatedRequest<AppCaller> request) {
    AppId app = request.caller().appId();
    // Before the rest is checked, so that the event of a refusal names the key.
    request.audit().target(Target.key(new Fields(request.body()).key("key")));
    SignRequest asked = SignRequest.of(request.body());
    request.audit().action("sign." + asked.kind().word());
    Signable signable = asked.signable();
    byte[] signature;
    try (SigningKey key = request.secret().keys().signingKey(app, asked.algorithm(), asked.key())) {
      if (signable instanceof EthereumTransaction transaction) {
        transaction.from().ifPresent(from -> requireSender(from, key));
        // The response holds the transaction in hex.
        request.reserveTexts(2L * transaction.length());
      }
      signature = key.sign(signable.input());
    }
    metrics.signatures().count(asked.algorithm(), asked.kind());
    return Json.tree(SignResponse.of(app, asked, signable, signature));
  }

  private static void requireSender(Wallet from, SigningKey key) {
    if (!key.address().orElseThrow().equals(from)) {
      // Error messages also travel outside the envelope, so the key's address stays out of them.
      throw new KmsException(Kind.BAD_REQUEST, "'transaction.from' is not this key's address");
    }
  }
}

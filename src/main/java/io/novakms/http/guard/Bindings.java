package io.novakms.http.guard;

import io.novakms.auth.Binding;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Proof;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.http.message.Errors;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Envelopes;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Binds envelopes to the request that they belong to (protocol, section 6, "Bound answers"): checks
 * what a request reports of itself, and puts into each sealed answer what it answers, so that the
 * end of the TLS connection can neither forge, swap, hold back nor replay one.
 */
@Dependent
public class Bindings {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private final Envelopes envelopes;
  private final Clock clock;
  private final Duration window;

  /**
   * Bindings of this node.
   *
   * @param envelopes seals refusals
   * @param clock stamps answers
   * @param config how far the time of a request may be off
   */
  @Inject
  public Bindings(Envelopes envelopes, Clock clock, KmsConfig config) {
    this.envelopes = envelopes;
    this.clock = clock;
    this.window = config.auth().popTimeout();
  }

  /**
   * Accepts {@code body} where it is bound to no request, or to that of {@code binding}.
   *
   * @throws KmsException BAD_REQUEST where its {@code bound} is malformed, UNAUTHORIZED where it is
   *     of another request
   */
  void check(Binding binding, JsonNode body) {
    JsonNode bound = body.path(Binding.FIELD);
    if (!bound.isMissingNode()) {
      binding.requireFits(bound, clock.millis(), window);
    }
  }

  /**
   * Accepts the {@code body} of a request whose proof covers it, only if the body names this
   * request, its time and its signer.
   *
   * @throws KmsException UNAUTHORIZED otherwise
   */
  void checkSigned(Binding binding, JsonNode body, Proof proof) {
    JsonNode bound = body.path(Binding.FIELD);
    boolean isComplete =
        bound.path("method").isString()
            && bound.path("route").isString()
            && bound.path("at_ms").isIntegralNumber()
            && bound.path("at_ms").canConvertToLong();
    if (!isComplete || !proof.wallet().address().equals(bound.path("signer").stringValue(null))) {
      throw KmsException.unauthorized(
          "the envelope must contain 'bound' with 'method', 'route', 'at_ms' and 'signer', and"
              + " 'signer' must be the signing wallet in lower case");
    }
    // The query of an opening has the hash of the envelope, so the envelope can name only the path.
    String route = proof.channelRoute().map(ChannelRoute::path).orElse(binding.route());
    check(new Binding(binding.method(), route, binding.request(), binding.grant()), body);
  }

  /** Returns {@code plain} with the {@code bound} of a successful response to the request. */
  public ObjectNode bound(Binding binding, ObjectNode plain) {
    return plain.set(Binding.FIELD, binding.ofAnswer(200, clock.millis()));
  }

  /**
   * Returns the sealer of responses in envelopes.
   *
   * @param field the name of the ciphertext
   */
  Sealer envelopeFor(TeePublicKey key, String field) {
    return (status, content) -> envelopes.seal(key, content, field);
  }

  /** Returns the refusal for {@code error}, whose sealed twin may say more than the plain body. */
  public ResponseBuilder refusal(
      Binding binding, TeePublicKey key, String field, KmsException error) {
    return refusal(binding, envelopeFor(key, field), error, Errors.bodyInEnvelope(error));
  }

  /**
   * Returns the response to a known caller's {@code failure}, with the sealed {@code twin} beside
   * {@code code} and {@code message}, or without it if the TEE does not seal.
   */
  ResponseBuilder refusal(Binding binding, Sealer sealer, Throwable failure, ObjectNode twin) {
    Response refusal = Errors.answer(failure);
    ObjectNode error = sealer.visible(Errors.body(failure));
    twin.set(Binding.FIELD, binding.ofAnswer(refusal.getStatus(), clock.millis()));
    try {
      error.set("sealed", sealer.seal(refusal.getStatus(), twin));
      return Response.fromResponse(refusal).entity(error);
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "a refusal is not sealed: the TEE does not answer", e);
      return Response.fromResponse(refusal);
    }
  }
}

package io.novakms.http.guard;

import io.novakms.auth.Binding;
import io.novakms.auth.Proof;
import io.novakms.model.TeePublicKey;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The form of one request: an envelope, no body, the opening of a channel, or a message in a
 * channel. It has the steps that differ between these. {@link GuardSteps#chooseForm} creates it.
 */
abstract sealed class Form permits InEnvelope, InChannel {
  final InboundRequest request;
  final Proof proof;
  final Binding binding;

  Form(InboundRequest request, Proof proof) {
    this.request = request;
    this.proof = proof;
    this.binding = request.binding(proof);
  }

  /** Returns whether this request opens a channel. */
  final boolean opensChannel() {
    return proof.channelRoute().filter(route -> route.ticket().isEmpty()).isPresent();
  }

  /** Reads the body of a caller whose registered key is {@code key}. */
  SealedBody read(TeePublicKey key, BodyLimit limit) {
    return new SealedBody(key, request.json(limit, proof));
  }

  /** Parses the body of a person, who has no registered key. */
  final SealedBody parse(byte[] body) {
    JsonNode json = request.json(body, proof);
    return new SealedBody(sender(json), json);
  }

  /** Returns the key that sealed {@code json}, or that opened its channel. */
  abstract TeePublicKey sender(JsonNode json);

  /**
   * Returns the plaintext of {@code sealed}.
   *
   * @throws io.novakms.model.KmsException unless the caller sealed it for this request
   */
  abstract JsonNode open(SealedBody sealed, BodyLimit limit);

  /** Returns the sealer of responses to {@code sealed}. */
  abstract Sealer sealer(SealedBody sealed);

  /** Seals the successful {@code response} to a request whose plaintext was {@code body}. */
  ObjectNode sealSuccess(SealedBody sealed, JsonNode body, JsonNode response) {
    return sealer(sealed).seal(HttpServletResponse.SC_OK, response);
  }

  /**
   * Begins the response's signature, if this form has one. The result waits for the signature, and
   * adds it to a response.
   */
  abstract Consumer<ResponseBuilder> beginSignature();
}

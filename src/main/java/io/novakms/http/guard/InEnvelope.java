package io.novakms.http.guard;

import io.novakms.auth.CallerKind;
import io.novakms.auth.Proof;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.PackedBodies;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The form of a request in an envelope, whose response is an envelope with a signature (protocol,
 * sections 4 to 6). It includes the opening of a channel (section 22). Only peers may pack their
 * messages.
 */
sealed class InEnvelope extends Form {
  private final GuardParts parts;

  InEnvelope(GuardParts parts, InboundRequest request, Proof proof) {
    super(request, proof);
    this.parts = parts;
  }

  @Override
  TeePublicKey sender(JsonNode json) {
    return Envelope.parse(json).sender();
  }

  @Override
  JsonNode open(SealedBody sealed, BodyLimit limit) {
    Envelopes envelopes = parts.envelopes();
    JsonNode body =
        proof.kind() == CallerKind.PEER
            ? envelopes.openPacked(sealed.key(), sealed.json()).body()
            : envelopes.open(sealed.key(), sealed.json()).body();
    // If the proof covers the envelope, the plaintext must name the signer.
    if (proof.kind() == CallerKind.PERSON || opensChannel()) {
      parts.bindings().checkSigned(binding, body, proof);
    } else {
      parts.bindings().check(binding, body);
    }
    return body;
  }

  @Override
  Sealer sealer(SealedBody sealed) {
    return parts.bindings().envelopeFor(sealed.key(), Envelope.field(sealed.json()));
  }

  @Override
  ObjectNode sealSuccess(SealedBody sealed, JsonNode body, JsonNode response) {
    if (proof.kind() != CallerKind.PEER) {
      return super.sealSuccess(sealed, body, response);
    }
    String field = Envelope.field(sealed.json());
    ObjectNode envelope =
        body.path(PackedBodies.ACCEPTED).booleanValue(false)
            ? parts.envelopes().sealPacked(sealed.key(), response, field)
            : parts.envelopes().seal(sealed.key(), response, field);
    // Handlers of apps have reserved this before they changed anything.
    request
        .memory()
        .addAnswer(
            (long) envelope.path(field).asString("").length()
                + envelope.path(PackedBodies.PACKED).asString("").length());
    return envelope;
  }

  @Override
  Consumer<ResponseBuilder> beginSignature() {
    Supplier<String> signature = parts.signer().begin(proof);
    return response -> response.header(proof.kind().responseHeader(), signature.get());
  }

  /** The form of a request whose body, if it has one, is not read. */
  static final class WithoutBody extends InEnvelope {
    WithoutBody(GuardParts parts, InboundRequest request, Proof proof) {
      super(parts, request, proof);
    }

    @Override
    SealedBody read(TeePublicKey key, BodyLimit limit) {
      return SealedBody.unread(key);
    }

    @Override
    JsonNode open(SealedBody sealed, BodyLimit limit) {
      return MissingNode.getInstance();
    }
  }
}

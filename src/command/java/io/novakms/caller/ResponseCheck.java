package io.novakms.caller;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.NotAdminException;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.JsonMappers;
import io.novakms.grant.GrantToken;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerHttp;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Accepts a response only if the node sealed it for one request, and outside a channel signed it.
 *
 * @param node the node that was called
 * @param keys the caller's keys
 */
record ResponseCheck(NodeAddress node, CallerKeys keys, SignedRequest request) {
  /** Statuses that a node may send before it knows the caller. They never mean "no value". */
  private static final Set<Integer> UNSEALED = Set.of(403, 429, 500, 502, 503, 504);

  /** Parses JSON, or returns a missing node if {@code bytes} is not JSON. */
  static JsonNode json(byte[] bytes) {
    try {
      return JsonMappers.DEFAULT.readTree(bytes);
    } catch (JacksonException e) {
      return MissingNode.getInstance();
    }
  }

  /** Returns the error for a response to {@code GET /nonce}, which nodes neither sign nor seal. */
  static CallException nonceFailure(int status, JsonNode body) {
    return UNSEALED.contains(status)
        ? CallException.refused(status, body, false)
        : CallException.untrusted(
            status,
            "GET /nonce returned HTTP "
                + status
                + ", so another server answers at this URL. Check that the node is deployed, and"
                + " that its URL includes the context root",
            null);
  }

  /**
   * Returns whether the node signed the response. Only an error may come without a signature.
   *
   * @throws CallException if another wallet signed it, or a success is not signed
   */
  boolean isSigned(PeerHttp.Answer response) {
    Optional<String> signed = response.head().header(CallerKind.APP.responseHeader());
    if (signed.isEmpty() && response.status() >= 400) {
      return false;
    }
    String message = ProofOfPossession.responseMessage(request.signature(), node.wallet());
    try {
      if (keys.signerOf(message, signed.orElse("")).equals(node.wallet())) {
        return true;
      }
    } catch (KmsException e) {
      throw CallException.untrusted(response.status(), "the response has no valid signature", e);
    }
    throw CallException.untrusted(
        response.status(), "the response is not signed by the node's registered wallet", null);
  }

  /**
   * Returns the content of a successful response.
   *
   * @throws CallException with the node's error otherwise
   */
  JsonNode content(PeerHttp.Answer response) {
    int status = response.status();
    JsonNode body = json(response.body());
    if (status == PeerHttp.Head.OK) {
      return open(status, body);
    }
    if (body.has("sealed")) {
      throw CallException.refused(status, open(status, body.get("sealed")), true);
    }
    if (UNSEALED.contains(status) || !node.binds()) {
      throw CallException.refused(status, body, false).provingNotAdmin(provesNotAdmin(response));
    }
    String unproven =
        "HTTP "
            + status
            + " without proof that the node sent it: "
            + body.path("message").asString("");
    throw CallException.untrusted(status, unproven, null);
  }

  private boolean provesNotAdmin(PeerHttp.Answer response) {
    String message =
        ProofOfPossession.notAdminMessage(request.signature(), keys.wallet(), node.wallet());
    try {
      return response
          .head()
          .header(NotAdminException.HEADER)
          .filter(signed -> keys.signerOf(message, signed).equals(node.wallet()))
          .isPresent();
    } catch (KmsException e) {
      return false;
    }
  }

  private byte[] decrypt(int status, JsonNode sealed) {
    if (request.channel().isEmpty()) {
      return keys.open(node.publicKey(), sealed);
    }
    SignedRequest.InChannel sent = request.channel().get();
    byte[] message = Base64.getDecoder().decode(sealed.path(ChannelRoute.FIELD).asString(""));
    return keys.channelCipher().open(sent.key(), sent.route().responseContext(status), message);
  }

  private JsonNode open(int status, JsonNode envelope) {
    JsonNode content;
    try {
      content = json(decrypt(status, envelope));
    } catch (DecryptionException | IllegalArgumentException e) {
      throw CallException.untrusted(
          status,
          request.channel().isPresent()
              ? "the response is not sealed for this request in the node's channel"
              : "the response is not sealed with the node's registered key",
          e);
    }
    JsonNode bound = content.path(Binding.FIELD);
    if (!bound.path("grant").asString("").equals(keys.grant().map(GrantToken::id).orElse(""))) {
      throw CallException.untrusted(status, "the response does not name the caller's grant", null);
    }
    Binding binding = Binding.of(request.method(), request.route(), request.signature());
    boolean fits =
        node.binds() || !bound.isMissingNode()
            ? binding.isOfAnswerToPeer(bound, status)
                && binding.route().equals(bound.path("route").stringValue(null))
            // No request has this field, so the envelope is not the request sent back.
            : content.has("app_id");
    if (!fits && binding.isOfAnswerToPeer(bound, status)) {
      throw CallException.untrusted(
          status,
          "the response belongs to another request, whose path or query differs. Check that no"
              + " proxy sorts or changes them",
          null);
    }
    if (!fits) {
      throw CallException.untrusted(status, "the response belongs to another request", null);
    }
    return content;
  }
}

package io.novakms.peer;

import io.novakms.crypto.StrictJson;
import io.novakms.handover.Handovers;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerException.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** JSON from a peer. */
final class PeerJson {
  private static final Pattern CODE = Pattern.compile("[a-z0-9_]{1,64}");

  /** How the message with {@link Handovers#REQUIRED} begins (protocol, section 7). */
  private static final Pattern VERDICT = Pattern.compile("missing|invalid|not allowed");

  private PeerJson() {}

  /**
   * Reads one JSON object, as strictly as {@link StrictJson} does.
   *
   * @throws PeerException of fault GARBLED where {@code body} is not one
   */
  static JsonNode object(byte[] body) {
    try {
      return StrictJson.object(new ByteArrayInputStream(body));
    } catch (KmsException e) {
      throw new PeerException(Fault.GARBLED, "its answer is not a JSON object");
    } catch (IOException e) {
      throw new IllegalStateException("bytes can always be read", e);
    }
  }

  /** The object in the body of an error answer; missing where there is none. */
  static JsonNode error(byte[] body) {
    try {
      return object(body);
    } catch (PeerException e) {
      return MissingNode.getInstance();
    }
  }

  /**
   * The {@code code} in {@code error}, where it has the form of one; else empty. Where a proof of
   * what this node runs is demanded, with what was wrong with it.
   */
  static String code(JsonNode error) {
    String code = error.path("code").asString("");
    if (!CODE.matcher(code).matches()) {
      return "";
    }
    Matcher verdict = VERDICT.matcher(error.path("message").asString(""));
    return code.equals(Handovers.REQUIRED) && verdict.lookingAt()
        ? code + " (" + verdict.group() + ")"
        : code;
  }
}

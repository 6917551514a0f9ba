package io.novakms.secret.custody;

import io.novakms.model.KmsException;
import io.novakms.model.Word;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The outcome of a share's delivery to a node.
 *
 * @param result the outcome
 * @param custodian the giver's name in the file
 * @param given how many custodians' shares of that file were given for this purpose, this one among
 *     them
 * @param needed how many make the secret
 */
public record ShareVerdict(Result result, String custodian, int given, int needed) {
  /** The outcome of a share. */
  public enum Result implements Word {
    /** It matches the file's commitment; more shares are needed. */
    COUNTED,
    /** It was the last one that was needed: the node has the master secret again. */
    RECOVERED,
    /** It was the last one that was needed: the shares make the secret that the node has. */
    REHEARSED,
    /**
     * It was the last one that was needed, and the shares make something else than the secret with
     * the chain's hash. The fault is not one custodian's: the file itself was made wrong.
     */
    OF_ANOTHER_SECRET
  }

  /** The JSON form. */
  public ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("result", result.word())
        .put("custodian", custodian)
        .put("given", given)
        .put("needed", needed);
  }

  /**
   * Reads the JSON form.
   *
   * @throws KmsException UNAVAILABLE where it is none
   */
  public static ShareVerdict parse(JsonNode json) {
    Result result =
        Word.find(Result.values(), json.path("result").stringValue(null))
            .orElseThrow(() -> KmsException.unavailable("the node's answer can't be understood"));
    String custodian = json.path("custodian").asString("");
    return new ShareVerdict(
        result, custodian, json.path("given").asInt(0), json.path("needed").asInt(0));
  }
}

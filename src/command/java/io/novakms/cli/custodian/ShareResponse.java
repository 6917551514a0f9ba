package io.novakms.cli.custodian;

import io.novakms.auth.Binding;
import io.novakms.cli.CommandException;
import io.novakms.custodian.CustodianKey;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.secret.custody.ShareVerdict;
import io.novakms.secret.custody.ShareVerdict.Result;
import io.novakms.tool.NodeClient;
import io.novakms.tool.Terminal;
import tools.jackson.databind.JsonNode;

/**
 * A node's sealed response to a share.
 *
 * @param content the plaintext
 * @param isAccepted whether the content is a verdict, and not a refusal
 * @param requestLabel the request's id, as it ends a message
 */
record ShareResponse(JsonNode content, boolean isAccepted, String requestLabel) {
  /**
   * Opens the response of {@code node} to {@code request}.
   *
   * @throws CommandException unless that node sealed it, and for no other request
   */
  static ShareResponse open(
      NodeClient.Answer answer, CustodianKey key, TeePublicKey node, Binding request) {
    if (!answer.isGood() && !answer.body().has("sealed")) {
      throw unknownOutcome(
          error(answer.body())
              + answer.requestLabel()
              + ". That error is not authenticated, so it may come from a proxy instead of the node");
    }
    JsonNode content;
    try {
      content = key.open(node, answer.isGood() ? answer.body() : answer.body().get("sealed"));
    } catch (KmsException e) {
      throw unknownOutcome("the response is not from that node");
    }
    if (!request.isOfAnswerToPeer(content.path(Binding.FIELD), answer.status())) {
      throw unknownOutcome("the response belongs to another request");
    }
    return new ShareResponse(content, answer.isGood(), answer.requestLabel());
  }

  /**
   * Shows the response, and returns whether it reports success.
   *
   * @param isImageProven whether the node runs the image that the custodian named. Any other
   *     program can report what it likes
   */
  boolean show(Report report, boolean isImageProven) {
    if (!isAccepted) {
      report.line("refused", error(content) + requestLabel);
      return false;
    }
    ShareVerdict verdict = verdict();
    report.line("result", words(verdict, isImageProven));
    if (!isImageProven) {
      report.line("", "NOT PROVEN: this is the node's own report, and it may have kept the share");
    }
    return verdict.result() != Result.OF_ANOTHER_SECRET;
  }

  /** Returns whether the node has counted the share, and needs those of other custodians. */
  boolean awaitsMoreShares() {
    return isAccepted && verdict().result() == Result.COUNTED;
  }

  /** Returns the failure for a share that was sent, if no response proves what the node did. */
  static CommandException unknownOutcome(String cause) {
    return CommandException.unavailable(
        "the share was sent, and the node may have accepted it. It is safe to give it again. The"
            + " likely cause: "
            + cause);
  }

  private ShareVerdict verdict() {
    try {
      return ShareVerdict.parse(content);
    } catch (KmsException e) {
      throw unknownOutcome(e.getMessage());
    }
  }

  private static String words(ShareVerdict verdict, boolean isProven) {
    String count = verdict.given() + " of " + verdict.needed() + " shares were given";
    return switch (verdict.result()) {
      case COUNTED -> "the share is right; " + count;
      case RECOVERED -> "the node has the master secret again; " + count;
      case REHEARSED ->
          "the shares make the master secret" + (isProven ? "; nothing was kept" : "");
      case OF_ANOTHER_SECRET ->
          "the shares are valid but produce a DIFFERENT secret: this file is unusable";
    };
  }

  private static String error(JsonNode body) {
    return Terminal.shown(
        body.path("code").asString("") + ": " + body.path("message").asString(""));
  }
}

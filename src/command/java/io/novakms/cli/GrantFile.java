package io.novakms.cli;

import io.novakms.crypto.StrictJson;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * The content of {@code grant.json}. Nodes read only the token, so nothing has verified the rest.
 *
 * @param clusterKey the pin of the cluster that issued it
 */
public record GrantFile(Grant terms, GrantToken token, Wallet clusterKey, ObjectNode json) {
  /**
   * Reads the output of {@code grant issue}.
   *
   * @throws ToolException if the file is unreadable or malformed
   */
  public static GrantFile read(Path file) {
    String text = ToolFiles.readKeyText(file);
    try {
      ObjectNode json = StrictJson.object(text);
      String token = json.path("token").asString("");
      if (!json.path("format").asString("").equals("nova-kms-grant-1")
          || !token.matches("[\\w.-]+")) {
        throw new IllegalArgumentException("the format is unknown");
      }
      return new GrantFile(
          Grant.of(json.deepCopy().put(Grant.AFTER, 0)),
          GrantToken.of(token),
          Wallet.parse(json.path("cluster_key").asString("")),
          json);
    } catch (IllegalArgumentException | KmsException | JacksonException | DateTimeException e) {
      throw new ToolException(
          file + " must hold the output of 'nova-kms grant issue'. Issue the grant again");
    }
  }

  /** Returns whether a grant of a day or more has less than a tenth, or an hour, of it left. */
  boolean endsSoon(Instant now) {
    Duration validity = Duration.between(terms.issuedAt(), terms.expiresAt());
    long left = Duration.between(now, terms.expiresAt()).toSeconds();
    long margin = Math.max(validity.toSeconds() / 10, Duration.ofHours(1).toSeconds());
    return validity.toDays() >= 1 && left > 0 && left < margin;
  }
}

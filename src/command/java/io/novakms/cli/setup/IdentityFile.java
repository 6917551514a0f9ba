package io.novakms.cli.setup;

import io.novakms.cli.Output;
import io.novakms.config.TypedAddress;
import io.novakms.config.TypedUrl;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code identity.json}: the public facts that the registry needs about a node or an app instance.
 *
 * @param url a node's URL; empty for an app
 */
public record IdentityFile(Wallet wallet, TeePublicKey key, Optional<URI> url) {
  private static final String NAME = "identity.json";

  static IdentityFile of(TeeKeys keys, Optional<URI> url) {
    return new IdentityFile(keys.walletKey().wallet(), keys.envelopeKeys().publicKey(), url);
  }

  /** Reads the file {@code path}, or the one in the directory {@code path}. */
  public static IdentityFile read(Path path) {
    Path file = Files.isDirectory(path) ? path.resolve(NAME) : path;
    String text = ToolFiles.readKeyText(file);
    try {
      JsonNode json = StrictJson.value(text);
      return new IdentityFile(
          TypedAddress.parse(json.path("wallet").asString("")),
          TeePublicKey.parse(json.path("teePubkey").asString("")),
          Optional.ofNullable(json.path("url").stringValue(null)).map(TypedUrl::parse));
    } catch (IllegalArgumentException | KmsException e) {
      throw new ToolException(file + " must be JSON with a valid wallet and teePubkey");
    }
  }

  ObjectNode json() {
    ObjectNode json = Output.object();
    url.ifPresent(known -> json.put("url", known.toString()));
    return json.put("wallet", wallet.address()).put("teePubkey", key.hex());
  }

  void writeInto(Path directory) {
    ToolFiles.createForOwner(directory.resolve(NAME), json().toPrettyString() + "\n");
  }
}

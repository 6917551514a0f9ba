package io.novakms.cli.app;

import static io.novakms.model.ErasableKeys.PREFIX;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.model.ErasableKeys;
import io.novakms.store.DataRecord;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The name of a stored random seed, without which its ciphertexts can't be decrypted. */
record ErasableKey(String name) {
  private static final int MAX_NAME_BYTES = DataRecord.MAX_KEY_BYTES - PREFIX.length();
  private static final int SEED_BYTES = 32;
  private static final byte LIVE = 1;

  ErasableKey {
    if (name.isEmpty() || name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      throw new ToolException("An erasable key's name must have 1 to " + MAX_NAME_BYTES + " bytes");
    }
  }

  static ErasableKey decode(byte[] utf8) {
    String name = new String(utf8, UTF_8);
    if (!Arrays.equals(name.getBytes(UTF_8), utf8)) {
      throw new ToolException("An erasable key's name must be UTF-8");
    }
    return new ErasableKey(name);
  }

  /**
   * Reads the seed from a majority, so that an erasure applies at once.
   *
   * @throws CommandException if the key is erased or damaged, or with {@code NOT_FOUND} if missing
   */
  byte[] seed(ClusterCaller nodes) {
    String route = "/kms/data?consistent=true&key=" + URLEncoder.encode(PREFIX + name, UTF_8);
    JsonNode found;
    try {
      found = nodes.call("GET", route, Optional.empty());
    } catch (CallException e) {
      throw ExitCode.of(e) == ExitCode.NOT_FOUND
          ? failure(
              ExitCode.NOT_FOUND,
              "key_missing",
              "does not exist in this app. Check the name, or restore a lost key from a backup")
          : e;
    }
    byte[] stored = Base64.getDecoder().decode(found.required("value").asString(""));
    if (ErasableKeys.isErased(stored)) {
      throw failure(ExitCode.REFUSED, "key_erased", "was erased");
    }
    if (stored.length != 1 + SEED_BYTES || stored[0] != LIVE) {
      throw failure(ExitCode.REFUSED, "key_missing", "was overwritten. Restore it from a backup");
    }
    return Arrays.copyOfRange(stored, 1, stored.length);
  }

  private CommandException failure(ExitCode exit, String code, String state) {
    return new CommandException(
        exit, code, "The erasable key '" + Terminal.shown(name) + "' " + state);
  }
}

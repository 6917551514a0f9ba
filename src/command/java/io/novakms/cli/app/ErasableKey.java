package io.novakms.cli.app;

import static io.novakms.caller.ClusterCaller.unlessAbsent;
import static io.novakms.model.ErasableKeys.PREFIX;
import static io.novakms.tool.Checks.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.model.ErasableKeys;
import io.novakms.store.DataRecord;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.net.URLEncoder;
import java.util.Arrays;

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
    require(Arrays.equals(name.getBytes(UTF_8), utf8), "An erasable key's name must be UTF-8");
    return new ErasableKey(name);
  }

  /**
   * Reads the seed from a majority, so that an erasure applies at once.
   *
   * @throws CommandException if the key is erased or damaged, or with {@code NOT_FOUND} if missing
   */
  byte[] seed(ClusterCaller nodes) {
    String route = "/kms/data?consistent=true&key=" + URLEncoder.encode(PREFIX + name, UTF_8);
    String missing =
        "does not exist in this app. Check the name, or restore a lost key from a backup";
    byte[] stored =
        unlessAbsent(() -> nodes.get(route))
            .map(found -> Json.bytes(found, "value"))
            .orElseThrow(() -> failure(ExitCode.NOT_FOUND, "key_missing", missing));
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

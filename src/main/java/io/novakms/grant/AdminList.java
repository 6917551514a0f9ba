package io.novakms.grant;

import io.novakms.config.TextFile;
import io.novakms.config.TypedAddress;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The value in which an app names its admins: a JSON array of addresses. */
public final class AdminList {
  /** The key under which the app stores it. */
  public static final String KEY = "nova-kms/admins";

  /** About 45 addresses. An app must not be able to write long lines into the audit log. */
  private static final int MAX_LOGGED_BYTES = 2_048;

  private AdminList() {}

  /** Returns the audit log's description of a new value. It quotes nothing but addresses. */
  public static String describe(byte[] stored) {
    if (stored.length > MAX_LOGGED_BYTES) {
      return "admins: too long to log, with " + stored.length + " bytes";
    }
    List<String> addresses = parse(stored).orElse(Set.of()).stream().map(Wallet::address).toList();
    return "admins: " + (addresses.isEmpty() ? "nobody" : String.join(" ", addresses));
  }

  /** Returns the value that names {@code admins}. */
  public static byte[] encode(List<Wallet> admins) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    admins.stream().distinct().map(Wallet::address).forEach(list::add);
    return list.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the admins in their order, or nothing if the value is malformed. A malformed list
   * admits nobody, because falling back to the owner would undo the app's choice.
   */
  public static Optional<Set<Wallet>> parse(byte[] stored) {
    Set<Wallet> admins = new LinkedHashSet<>();
    try {
      JsonNode list = StrictJson.value(TextFile.decodeLeniently(stored));
      if (!list.isArray()) {
        return Optional.empty();
      }
      list.forEach(entry -> admins.add(TypedAddress.parse(entry.asString(""))));
      return Optional.of(admins);
    } catch (KmsException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

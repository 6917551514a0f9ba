package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.SecretNotSet;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;

/** An app's secrets and admins, which are ordinary values under reserved keys. */
final class Secrets {
  static final String ADMINS_KEY = "nova-kms/admins";
  static final String PREFIX = "nova-kms/secrets/";

  private static final String RESERVED = "nova-kms/";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}");
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
  private static final Duration MIN_ATTEMPT = Duration.ofSeconds(2);

  private Secrets() {}

  /** Returns {@code keys} without those under which Nova KMS itself stores values. */
  static List<String> withoutReserved(List<String> keys) {
    return keys.stream().filter(key -> !isReserved(key)).toList();
  }

  static boolean isReserved(String keyOrPrefix) {
    return keyOrPrefix.startsWith(RESERVED);
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Returns the key under which the secret {@code name} is stored. */
  static String key(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "a secret's name must have 1 to 128 letters, digits, '_', '.' or '-', and must not start"
              + " with '.' or '-'");
    }
    return PREFIX + name;
  }

  /** Returns whether a secret's stored value has the form of a secret with a policy. */
  static boolean hasPolicy(byte[] stored) {
    try {
      Ciphertexts.inputs(stored, Optional.empty(), 0);
      return true;
    } catch (InvalidCiphertext e) {
      return false;
    }
  }

  /** Returns the value of {@code key}, unless it is the ciphertext of a secret with a policy. */
  static Value plain(String key, Value stored) {
    if (key.startsWith(PREFIX) && hasPolicy(stored.bytes())) {
      throw new Refused(
          ("the secret '%s' was set with a policy: read it with secret(name, policy). To read the"
                  + " ciphertext, use get(\"%s\")")
              .formatted(key.substring(PREFIX.length()), key),
          null);
    }
    return stored;
  }

  static Value read(NovaKms kms, String name) {
    return plain(key(name), stored(kms, name));
  }

  private static Value stored(NovaKms kms, String name) {
    return kms.get(key(name))
        .orElseThrow(
            () ->
                new SecretNotSet(
                    "the secret '%s' is not set; the app's owner sets it with: nova-kms secret set %s"
                        .formatted(name, name)));
  }

  static Value read(NovaKms kms, String name, Policy policy) {
    Objects.requireNonNull(policy, "policy");
    Value stored = stored(kms, name);
    try {
      // The client's erasable key, if it has one, does not apply to secrets.
      byte[] place = key(name).getBytes(StandardCharsets.UTF_8);
      byte[] opened = Ciphertexts.decrypt(kms, stored.bytes(), place, Optional.of(policy), 0);
      return new Value(opened, stored.updatedAtMs(), stored.version());
    } catch (InvalidCiphertext e) {
      throw new InvalidCiphertext(
          "the secret '"
              + name
              + "' was not set with this policy, or was changed since; set it with 'nova-kms"
              + " secret set --policy'");
    }
  }

  static Value await(NovaKms kms, Duration wait, Function<NovaKms, Value> read) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("the time to wait must not be negative: " + wait);
    }
    Deadline end = Deadline.in(wait);
    for (Duration pause = FIRST_PAUSE; ; pause = min(pause.multipliedBy(2), MAX_PAUSE)) {
      try {
        // The last attempt gets enough time to tell "not set" from "unavailable".
        return read.apply(kms.within(Collections.max(List.of(end.left(), MIN_ATTEMPT))));
      } catch (SecretNotSet | Undecided | Unavailable e) {
        if (end.hasPassed() || !sleep(min(pause, end.left()))) {
          throw e;
        }
      }
    }
  }

  /** Returns the value of {@link #ADMINS_KEY} that admits these wallets. */
  static byte[] admins(Collection<String> wallets) {
    ArrayNode list = Json.object().arrayNode();
    wallets.stream().map(Wallets::checked).distinct().forEach(list::add);
    return Json.write(list).getBytes(StandardCharsets.UTF_8);
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) < 0 ? first : second;
  }

  private static boolean sleep(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

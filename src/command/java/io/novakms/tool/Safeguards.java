package io.novakms.tool;

import static io.novakms.tool.Checks.parsed;

import io.novakms.config.Spelling;
import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.model.Wallet;
import io.novakms.model.Word;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that protect the user from a cluster's operator: the pin, the level of trust and the
 * use of channels. The settings file often comes from that operator. So the file may add a
 * safeguard, but it can't remove or replace one that the environment has.
 */
public final class Safeguards {
  /** {@code nova-kms dev} sets this instead of the pin, which Capsule mode would refuse. */
  public static final String DEV_PIN = "NOVA_KMS_DEV_CLUSTER_KEY";

  private static final String CLIENT = "NOVA_KMS_CLIENT_";
  private static final String PIN = CLIENT + "CLUSTER_KEY";
  private static final String FORMER = CLIENT + "CIPHERTEXT_FORMAT";
  private static final String TRUST = "KMS_TRUST";
  private static final String STRICT = "strict";
  private static final int MAX_TYPOS = 2;
  private static final int LETTERS_PER_TYPO = 3;

  /** The variables of all clients (docs/reference/clients.md). */
  private static final List<String> CLIENT_VARIABLES =
      Stream.of(
              "CAPSULE_URL",
              "CA_FILE",
              "CLUSTER_KEY",
              "CONFIG_CONSISTENT",
              "DEADLINE",
              "FALLBACK_NODES",
              "GENERATION",
              "GRANT_FILE",
              "KMS_APP_ID",
              "OLDER_NODES",
              "POST_QUANTUM",
              "REGISTRY",
              "RPC_URL",
              "TEE_KEY_FILE",
              "TRUSTS_ABSENCE",
              "VIA",
              "WALLET_KEY_FILE")
          .map(name -> CLIENT + name)
          .toList();

  private final Source environment;
  private final Source file;

  /**
   * A pinned cluster key.
   *
   * @param file the settings file, if only that file pins the key
   */
  public record Pin(Wallet clusterKey, Optional<Path> file) {}

  Safeguards(Map<String, String> environment, Optional<Path> path, Map<String, String> saved) {
    this.environment = new Source(Optional.empty(), environment);
    this.file = new Source(path, saved);
  }

  /**
   * Returns the pin of the environment, or else that of the file.
   *
   * @throws ToolException if they differ, if one is invalid, or if a misspelled name loses a pin
   */
  public Optional<Pin> pin() {
    Optional<Pin> own = environment.pin(PIN);
    Optional<Pin> saved = file.pin(PIN);
    if (own.isEmpty()) {
      // The file's pin does not make up for the one that the user meant to set.
      environment.refuseMisspelledPin();
      if (saved.isEmpty()) {
        file.refuseMisspelledPin();
      }
      return saved;
    }
    if (saved.isPresent() && !saved.get().clusterKey().equals(own.get().clusterKey())) {
      throw new ToolException(
          ("%s is %s in the environment, but %s in %s. A settings file can't replace your pin."
                  + " Remove the wrong one, or choose with --cluster-key")
              .formatted(PIN, own.get().clusterKey(), saved.get().clusterKey(), file));
    }
    return own;
  }

  /**
   * Returns the pin for calls as an app, which is empty only if the environment says {@code none}.
   *
   * @throws ToolException as {@link #pin} does, or if the user has not chosen
   */
  public Optional<Pin> requiredPin() {
    Optional<Pin> pin = pin();
    if (pin.isPresent() || TypedText.isNone(environment.value(PIN))) {
      return pin;
    }
    String why =
        " is not set, so the chain's provider would decide which cluster gives this app its keys."
            + " Set it to the address that 'nova-kms app-env' prints. To trust the provider, set"
            + " it to none in the environment, not in a settings file";
    return Optional.of(environment.pin(DEV_PIN).orElseThrow(() -> new ToolException(PIN + why)));
  }

  /**
   * Returns the environment's use of channels. They are required if it has none, or if the file
   * requires them.
   *
   * @throws ToolException if a value is unknown, or if the file allows more than the environment
   */
  public ChannelUse channels() {
    Optional<ChannelUse> own = environment.channels();
    Optional<ChannelUse> saved = file.channels();
    Optional<ChannelUse> required = Optional.of(ChannelUse.REQUIRE);
    if (own.equals(required) || saved.equals(required)) {
      return ChannelUse.REQUIRE;
    }
    if (saved.isPresent() && !saved.equals(own) && !own.equals(Optional.of(ChannelUse.OFF))) {
      throw new ToolException(
          ("%s is %s in %s, but a settings file can't allow calls without a channel."
                  + " Remove it there, or set it in the environment too")
              .formatted(ChannelUse.SETTING, saved.get().word(), file));
    }
    return own.orElse(ChannelUse.REQUIRE);
  }

  /**
   * Checks the names of the clients' variables.
   *
   * @throws ToolException if an unknown one resembles a setting
   */
  public void refuseMisspelledNames() {
    environment.refuseMisspelledNames();
    file.refuseMisspelledNames();
  }

  /** Returns a warning for each name that looks like a client's variable, but is not one. */
  public List<String> unknownNames() {
    return Stream.concat(environment.unknownNames(), file.unknownNames()).toList();
  }

  /**
   * Returns whether the file or the environment has {@code KMS_TRUST=strict}.
   *
   * @throws ToolException if a level is unknown, or if a misspelled name loses {@code strict}
   */
  public boolean isStrict() {
    if (environment.isStrict() || file.isStrict()) {
      return true;
    }
    environment.refuseMisspelledTrust();
    file.refuseMisspelledTrust();
    return false;
  }

  /** The variables of the environment, or of the file at {@code path}. */
  private record Source(Optional<Path> path, Map<String, String> values) {
    Optional<Pin> pin(String name) {
      String text = value(name);
      if (text.isBlank() || TypedText.isNone(text)) {
        return Optional.empty();
      }
      Wallet key = parsed(name + " is invalid in " + this, () -> TypedAddress.parse(text));
      return Optional.of(new Pin(key, path));
    }

    boolean isStrict() {
      String level = value(TRUST);
      if (!level.isEmpty() && !level.matches("(?i)default|strict")) {
        throw new ToolException(TRUST + " must be `default` or `strict`, not " + level);
      }
      return level.equalsIgnoreCase(STRICT);
    }

    Optional<ChannelUse> channels() {
      String word = value(ChannelUse.SETTING);
      Optional<ChannelUse> use =
          Word.find(ChannelUse.values(), word.strip().toLowerCase(Locale.ROOT));
      if (use.isEmpty() && !word.isBlank()) {
        throw new ToolException(
            "%s in %s must be `prefer`, `require` or `off`, not %s"
                .formatted(ChannelUse.SETTING, this, word));
      }
      return use;
    }

    void refuseMisspelledPin() {
      refuse(misspellings(PIN), PIN, "a pin");
    }

    void refuseMisspelledTrust() {
      // This name is so short that the variables of other programs can resemble it.
      Stream<String> strict =
          misspellings(TRUST).filter(name -> value(name).equalsIgnoreCase(STRICT));
      refuse(strict, TRUST, "the strict checks");
    }

    void refuseMisspelledNames() {
      for (String name : otherNames().toList()) {
        Optional<String> meant = meant(name);
        if (meant.isPresent()) {
          throw new ToolException(
              notASetting(name) + ". Rename it to " + meant.get() + ", or remove it");
        }
      }
    }

    Stream<String> unknownNames() {
      return otherNames()
          .filter(name -> plain(name).startsWith(CLIENT) || meant(name).isPresent())
          .map(name -> notASetting(name) + " and is ignored");
    }

    private Stream<String> otherNames() {
      return names().filter(name -> !CLIENT_VARIABLES.contains(name) && !name.equals(FORMER));
    }

    private void refuse(Stream<String> misspelled, String meant, String safeguard) {
      Optional<String> name = misspelled.findFirst();
      if (name.isPresent()) {
        throw new ToolException(
            "%s, so the command would run without %s. Rename it to %s, or remove it"
                .formatted(notASetting(name.get()), safeguard, meant));
      }
    }

    private Stream<String> misspellings(String setting) {
      return names().filter(name -> !name.equals(setting) && resembles(name, setting));
    }

    private String notASetting(String name) {
      String visible = name.replace("\ufeff", "<byte order mark>");
      return "'" + visible + "' in " + this + " is not a setting";
    }

    private Stream<String> names() {
      return values.keySet().stream().sorted();
    }

    private String value(String name) {
      return TypedText.unquoted(values.getOrDefault(name, ""));
    }

    /** Names the place, and leaves out the values, which may be passwords. */
    @Override
    public String toString() {
      return path.map(Path::toString).orElse("the environment");
    }
  }

  private static boolean resembles(String name, String setting) {
    return Spelling.isWithin(MAX_TYPOS, plain(name), setting);
  }

  /** Returns the client's variable that differs only by typos, or by words at the end. */
  private static Optional<String> meant(String name) {
    String plain = plain(name);
    return CLIENT_VARIABLES.stream()
        .filter(
            known ->
                Spelling.isWithin(typos(known), plain, known)
                    || plain.startsWith(known + "_")
                    || (plain.startsWith(CLIENT) && known.startsWith(plain + "_")))
        .findFirst();
  }

  private static int typos(String variable) {
    return Math.min(MAX_TYPOS, (variable.length() - CLIENT.length()) / LETTERS_PER_TYPO);
  }

  /** An editor's byte order mark ends up in the name of the first variable that a shell reads. */
  private static String plain(String name) {
    return name.replace("\ufeff", "").strip().replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }
}

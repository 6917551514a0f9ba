package io.novakms.registrar;

import io.novakms.config.TypedAddress;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppStatus;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.tool.ToolException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The validated output of {@code registry apps --json}.
 *
 * @param apps the apps by id; ids may be missing
 * @param kms the id that the KMS had; empty in the exports of releases before 1.9.0
 * @param removed the wallets that had an instance, but no longer an active one
 */
public record AppExport(NavigableMap<Integer, App> apps, Optional<AppId> kms, Set<Wallet> removed) {
  /** Each lower id costs at least one transaction. */
  private static final int MAX_ID = 10_000;

  /** Keeps each transaction well within the gas of a block. */
  private static final int MAX_NAME_BYTES = 2_048;

  private static final int MEASUREMENT_BYTES = 32;

  /** An app with its versions by id. */
  record App(
      AppListing listing, AppStatus status, NavigableMap<Integer, VersionListing> versions) {}

  /**
   * Validates all of {@code json}.
   *
   * @throws ToolException that names the first invalid field
   */
  public static AppExport parse(JsonNode json) {
    Field root = new Field(json, "");
    NavigableMap<Integer, App> apps = root.get("apps").byId(AppExport::app);
    if (apps.isEmpty()) {
      throw root.get("apps").invalid("must not be empty");
    }
    Optional<AppId> kms =
        json.hasNonNull("kms_app_id")
            ? Optional.of(AppId.of(root.get("kms_app_id").id()))
            : Optional.empty();
    return new AppExport(apps, kms, removedWallets(root));
  }

  private static App app(Field app) {
    return new App(
        new AppListing(
            app.get("owner").wallet(), app.get("dapp_contract").wallet(), app.get("name").name()),
        app.get("status").oneOf(AppStatus.values()),
        app.get("versions").byId(AppExport::version));
  }

  private static VersionListing version(Field version) {
    return new VersionListing(
        BigInteger.valueOf(version.get("id").id()),
        version.get("name").name(),
        version.get("measurement").measurement(),
        version.get("status").oneOf(VersionStatus.values()));
  }

  /** A wallet that has moved to another version has both a stopped and an active instance. */
  private static Set<Wallet> removedWallets(Field root) {
    Map<Wallet, Boolean> isActive = new HashMap<>();
    root.get("apps").elements().stream()
        .flatMap(app -> app.get("versions").elements().stream())
        .filter(version -> version.value().has("instances"))
        .flatMap(version -> version.get("instances").elements().stream())
        .forEach(
            instance ->
                isActive.merge(
                    instance.get("wallet").wallet(),
                    instance.get("status").oneOf(InstanceStatus.values()) == InstanceStatus.ACTIVE,
                    Boolean::logicalOr));
    isActive.values().removeIf(Boolean::booleanValue);
    return Set.copyOf(isActive.keySet());
  }

  /** A value of the file, with its path in the notation of jq. */
  private record Field(JsonNode value, String path) {
    Field get(String name) {
      return new Field(value.path(name), path + "." + name);
    }

    List<Field> elements() {
      if (!value.isArray()) {
        throw invalid("must be an array, as in the output of 'registry apps --json'");
      }
      return IntStream.range(0, value.size())
          .mapToObj(index -> new Field(value.get(index), path + "[" + index + "]"))
          .toList();
    }

    <T> NavigableMap<Integer, T> byId(Function<Field, T> parser) {
      NavigableMap<Integer, T> all = new TreeMap<>();
      for (Field element : elements()) {
        if (all.put(element.get("id").id(), parser.apply(element)) != null) {
          throw element.get("id").invalid("must not repeat an earlier id");
        }
      }
      return all;
    }

    int id() {
      if (!value.isInt() || value.intValue(0) < 1 || value.intValue(0) > MAX_ID) {
        throw invalid("must be a whole number from 1 to " + MAX_ID);
      }
      return value.intValue(0);
    }

    String name() {
      if (!value.isString()
          || value.asString("").getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
          || !StandardCharsets.UTF_8.newEncoder().canEncode(value.asString(""))) {
        throw invalid("must be text of at most " + MAX_NAME_BYTES + " bytes in UTF-8");
      }
      return value.asString("");
    }

    Wallet wallet() {
      try {
        return TypedAddress.parse(value.asString(""));
      } catch (IllegalArgumentException e) {
        throw invalid("is invalid: " + e.getMessage());
      }
    }

    String measurement() {
      try {
        return Hex.encodePrefixed(Hex.decode(value.asString(""), MEASUREMENT_BYTES));
      } catch (IllegalArgumentException e) {
        throw invalid("must be 0x and 64 hex digits");
      }
    }

    <T extends Enum<T>> T oneOf(T[] constants) {
      return Stream.of(constants)
          .filter(constant -> constant.name().equals(value.asString("")))
          .findFirst()
          .orElseThrow(() -> invalid("must be one of " + Arrays.toString(constants)));
    }

    ToolException invalid(String requirement) {
      return new ToolException("In the file, " + path + " " + requirement + ". Nothing was sent");
    }
  }
}

package io.novakms.message;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a member reports about hybrid sealing before a rotation.
 *
 * @param isRequired whether it has {@code KMS_POST_QUANTUM=require}
 * @param envelopeCallers the apps that recently called it without a channel, with the wallets that
 *     did so
 */
public record HybridStanding(boolean isRequired, Map<AppId, List<Wallet>> envelopeCallers) {
  private static final String MODE = "post_quantum";
  private static final String REQUIRE = "require";
  private static final String APPS = "apps_without_channel";
  private static final String WALLETS = "wallets_without_channel";

  /** Copies the map, in the order of the ids. */
  public HybridStanding {
    Map<AppId, List<Wallet>> sorted = new TreeMap<>(Comparator.comparing(AppId::value));
    sorted.putAll(envelopeCallers);
    envelopeCallers = Collections.unmodifiableMap(sorted);
  }

  /** Reads the fields of a {@link RotationResponse}, if it has them. */
  static Optional<HybridStanding> in(JsonNode response) {
    Map<AppId, List<Wallet>> apps = new HashMap<>();
    for (JsonNode id : response.path(APPS)) {
      JsonNode wallets = response.path(WALLETS).path(id.asString(""));
      apps.put(
          AppId.parse(id.asString("")),
          wallets.valueStream().map(wallet -> Wallet.parse(wallet.asString(""))).toList());
    }
    return response.hasNonNull(MODE)
        ? Optional.of(
            new HybridStanding(REQUIRE.equals(response.path(MODE).stringValue(null)), apps))
        : Optional.empty();
  }

  void addTo(ObjectNode response) {
    response.put(MODE, isRequired ? REQUIRE : "prefer");
    ArrayNode apps = response.putArray(APPS);
    ObjectNode wallets = response.putObject(WALLETS);
    envelopeCallers.forEach(
        (app, callers) -> {
          apps.add(app.toString());
          callers.stream().map(Wallet::address).forEach(wallets.putArray(app.toString())::add);
        });
  }
}

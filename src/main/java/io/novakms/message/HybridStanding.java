package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.AppId;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * What a member reports about hybrid sealing before a rotation. Nodes before 1.11.0 report nothing.
 *
 * @param isRequired whether it has {@code KMS_POST_QUANTUM=require}
 * @param envelopeApps the apps that recently called it without a channel
 */
public record HybridStanding(boolean isRequired, List<AppId> envelopeApps) {
  private static final String MODE = "post_quantum";
  private static final String REQUIRE = "require";
  private static final String APPS = "apps_without_channel";

  /** Copies the list. */
  public HybridStanding {
    envelopeApps = List.copyOf(envelopeApps);
  }

  /** Reads the fields of a {@link RotationResponse}, if it has them. */
  static Optional<HybridStanding> in(JsonNode response) {
    List<AppId> apps =
        StreamSupport.stream(response.path(APPS).spliterator(), false)
            .map(id -> AppId.parse(id.asText()))
            .toList();
    return response.hasNonNull(MODE)
        ? Optional.of(new HybridStanding(REQUIRE.equals(response.path(MODE).textValue()), apps))
        : Optional.empty();
  }

  void addTo(ObjectNode response) {
    response.put(MODE, isRequired ? REQUIRE : "prefer");
    ArrayNode apps = response.putArray(APPS);
    envelopeApps.forEach(app -> apps.add(app.toString()));
  }
}

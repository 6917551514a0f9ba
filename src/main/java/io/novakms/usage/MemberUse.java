package io.novakms.usage;

import io.novakms.crypto.LenientJson;
import io.novakms.model.AppId;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that one member knows about the use of keys: its response to {@link UsePoll#TYPE}.
 *
 * @param run the process that responds
 * @param marked the runs that have a marker in its copy
 * @param apps its copy of the records, merged with its notes
 * @param lacksRoom whether the use of an app that was asked about may not have been stored
 */
record MemberUse(
    Run run,
    List<Run> marked,
    Optional<Coverage> coverage,
    Map<AppId, AppUse> apps,
    boolean lacksRoom) {
  /** Reads the result of {@link #toJson}, or throws {@link IllegalArgumentException}. */
  static MemberUse of(JsonNode json) {
    if (!json.path("marked").isArray()
        || !json.path("apps").isObject()
        || !json.path("lacks_room").isBoolean()
        || json.has("since_ms") && !json.has("complete_since_ms")) {
      throw new IllegalArgumentException("the response lacks a field");
    }
    Map<AppId, AppUse> apps = new LinkedHashMap<>();
    json.get("apps")
        .forEachEntry(
            (app, use) ->
                apps.put(
                    AppId.parse(app),
                    UseCodec.decode(Base64.getDecoder().decode(use.asString("")))));
    return new MemberUse(
        Run.parse(json.path("run").asString("")),
        json.get("marked").valueStream().map(run -> Run.parse(run.asString(""))).toList(),
        json.has("since_ms")
            ? Optional.of(
                new Coverage(
                    LenientJson.coerced(json.get("since_ms")),
                    LenientJson.coerced(json.get("complete_since_ms"))))
            : Optional.empty(),
        apps,
        json.get("lacks_room").booleanValue(false));
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("run", run.toString());
    marked.stream().map(Run::toString).forEach(json.putArray("marked")::add);
    coverage.ifPresent(
        known ->
            json.put("since_ms", known.sinceMs())
                .put("complete_since_ms", known.completeSinceMs()));
    ObjectNode encoded = json.putObject("apps");
    apps.forEach(
        (app, use) ->
            encoded.put(app.toString(), Base64.getEncoder().encodeToString(UseCodec.encode(use))));
    return json.put("lacks_room", lacksRoom);
  }
}

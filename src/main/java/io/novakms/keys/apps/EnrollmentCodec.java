package io.novakms.keys.apps;

import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.LenientJson;
import io.novakms.registry.Enrollment;
import io.novakms.registry.Enrollment.Label;
import io.novakms.sync.lookup.UndecidedException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The stored form of an {@link Enrollment}, which later releases must be able to read. */
final class EnrollmentCodec {
  private static final ObjectMapper JSON = JsonMappers.DEFAULT;
  private static final String CREATED_AT = "created_at";
  private static final String NAME = "name";
  private static final String VERSION = "first_version";
  private static final String START = "start";
  private static final String DIGEST = "sha256";

  private EnrollmentCodec() {}

  static byte[] encode(Enrollment enrollment) {
    ObjectNode json = JSON.createObjectNode().put(CREATED_AT, enrollment.createdAt().toString());
    json.set(NAME, json(enrollment.name()));
    enrollment.firstVersion().ifPresent(version -> json.set(VERSION, json(version)));
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Throws {@link UndecidedException} for a malformed record, which must not count as absent. */
  static Enrollment decode(byte[] value) {
    try {
      JsonNode json = JSON.readTree(value);
      return new Enrollment(
          new BigInteger(json.required(CREATED_AT).asString("")),
          label(json.required(NAME)),
          Optional.ofNullable(json.get(VERSION)).map(EnrollmentCodec::label));
    } catch (JacksonException | IllegalArgumentException e) {
      throw new UndecidedException("this node cannot read its record of the app: try another node");
    }
  }

  private static JsonNode json(Label label) {
    return JSON.createObjectNode().put(START, label.start()).put(DIGEST, label.digest());
  }

  private static Label label(JsonNode json) {
    return new Label(
        LenientJson.text(json.required(START)), LenientJson.text(json.required(DIGEST)));
  }
}

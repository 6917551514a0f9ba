package io.novakms.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far a rotation has come at each member, according to the members' own {@code /status}.
 *
 * @param members in the order of the registry
 */
record RotationView(List<MemberReport> members) {
  private static final String GENERATION = "/node/master_secret/generation";
  private static final String ROTATION = "/node/master_secret/rotation";
  private static final String JOURNAL = "/node/journal_rewrite";

  /** Returns the newest generation that any member has. */
  Optional<Integer> generation() {
    return members.stream().flatMap(member -> generationOf(member).stream()).max(Integer::compare);
  }

  /** Returns the generation of {@code member}'s secret. Release 1.0.0 has only generation 0. */
  static Optional<Integer> generationOf(MemberReport member) {
    return field(member, "/node/master_secret_initialized").asBoolean()
        ? Optional.of(field(member, GENERATION).asInt(0))
        : Optional.empty();
  }

  /** Returns the candidate that {@code member} holds, or null. */
  static JsonNode rotationOf(MemberReport member) {
    JsonNode rotation = field(member, ROTATION);
    return rotation.isObject() ? rotation : null;
  }

  /** Returns the members that have not finished moving to {@code generation}, with the reason. */
  List<String> unfinished(int generation) {
    List<String> lines = new ArrayList<>();
    for (MemberReport member : members) {
      lag(member, generation).ifPresent(why -> lines.add(member.url() + " " + why));
    }
    return lines;
  }

  /** Returns the distinct candidates that are held or prepared; a member without one is "". */
  List<String> pending() {
    return members.stream()
        .filter(MemberReport::isRunning)
        .map(member -> field(member, ROTATION))
        .map(
            rotation ->
                rotation.path("state").asText("cancelled").equals("cancelled")
                    ? ""
                    : rotation.path("state").asText() + " " + rotation.path("hash").asText())
        .distinct()
        .toList();
  }

  /** Returns one object for each member. */
  ArrayNode json() {
    ArrayNode all = Output.object().arrayNode();
    for (MemberReport member : members) {
      ObjectNode json =
          all.addObject()
              .put("wallet", member.wallet().address())
              .put("url", member.url())
              .put("state", member.state())
              .put("generation", generationOf(member).orElse(null))
              .put("journal_rewrite", field(member, JOURNAL).textValue());
      json.set("rotation", rotationOf(member));
    }
    return all;
  }

  /** Returns a table with a heading, and one row for each member. */
  List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WALLET", "URL", "STATE", "GENERATION", "ROTATION", "JOURNAL_REWRITE"));
    for (MemberReport member : members) {
      String none = member.isRunning() ? "none" : "?";
      JsonNode rotation = rotationOf(member);
      rows.add(
          List.of(
              member.wallet().address(),
              member.url(),
              member.state(),
              generationOf(member).map(String::valueOf).orElse("?"),
              rotation == null ? none : describe(rotation),
              field(member, JOURNAL).asText(member.isRunning() ? "-" : "?")));
    }
    return rows;
  }

  /** Returns a candidate in a few words, such as "prepared 0x1a2b3c4d". */
  static String describe(JsonNode rotation) {
    String hash = rotation.path("hash").asText();
    return rotation.path("state").asText() + " " + hash.substring(0, Math.min(10, hash.length()));
  }

  private static Optional<String> lag(MemberReport member, int generation) {
    if (!member.isRunning()) {
      return Optional.of("does not answer with its registered wallet");
    }
    if (generationOf(member).orElse(-1) < generation) {
      return Optional.of("does not have generation " + generation + " (" + member.state() + ")");
    }
    // A node that is closed for another reason may not have looked at its journal yet.
    if (!member.serves() && !field(member, "/node/reason").asText().equals("drained")) {
      return Optional.of("is " + member.state());
    }
    return field(member, JOURNAL).asText("complete").equals("complete")
        ? Optional.empty()
        : Optional.of("has not finished rewriting its journal");
  }

  private static JsonNode field(MemberReport member, String pointer) {
    return member.isRunning() ? member.status().at(pointer) : MissingNode.getInstance();
  }
}
